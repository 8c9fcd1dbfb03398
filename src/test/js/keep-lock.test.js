// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { DOC, inMemory } from "./support/in-memory.js";
import { inWorld } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";

/** What becomes of a lock that a page keeps, and of its list of owners: the rows of the table in lock-machine.js. */

const HELD = { ...LOCK, fencingToken: 7 };

/** A page that keeps the lock. `seen`: the fencing tokens that it was told, and why each of them ended. */
async function keeping(world, { options, lock = {} } = {}) {
  const page = await world.page();
  const rtm = page.client(options);
  const seen = [];
  const end = rtm.lock.keepLock({ ...LOCK, ...lock }, (grant, reason) => seen.push(grant?.fencingToken ?? reason?.detail?.cause ?? reason));
  await turn();
  return { page, rtm, seen, end };
}

/** The same, when the page has the lock. */
async function owning(world, given) {
  const keeper = await keeping(world, given);
  await world.last.welcome();
  await world.last.grant(world.last.expect("acquireLock", { retry: true, create: true }), 7);
  assert.deepEqual(keeper.seen, [7]);
  return keeper;
}

test("keepLock_logsInByItself_andReleasesWhenTheAppEndsIt", inWorld(async (world) => {
  const { seen, end } = await owning(world);
  end();
  await turn();
  world.last.expect("releaseLock", HELD);
  assert.deepEqual(seen, [7, undefined], "the app's own end is no loss");
}));

test("keepLock_endedBecauseOfALoss_reportsThatLoss", inWorld(async (world) => {
  const { rtm, seen, end } = await owning(world);
  rtm.addEventListener("lockLost", end);
  await world.last.lockLost("REVOKED", 7);
  assert.deepEqual(seen, [7, "REVOKED"]);
}));

test("keepLock_endedWhileItWaits_leavesTheQueue", inWorld(async (world) => {
  const { seen, end } = await keeping(world);
  await world.last.welcome();
  world.last.expect("acquireLock");
  end();
  await turn();
  world.last.expect("cancelAcquire");
  assert.deepEqual(seen, []);
}));

test("keepLock_beforeTheServiceIsUp_hasTheLockWhenItIs", inWorld(async (world) => {
  const error = console.error;
  console.error = (problem) => assert.fail(problem);
  const { seen } = await keeping(world);
  for (let ms = 0; ms < 60_000; ms += 500) {
    if (!world.last.readyState) await world.last.hangUp(1006);
    await world.time.advance(500);
  }
  while (world.last.readyState) await world.time.advance(100);
  await world.last.welcome();
  await world.last.grant(world.last.expect("acquireLock"), 7);
  assert.deepEqual(seen, [7]);
  console.error = error;
}));

test("keepLock_lockRemovedWhileItWaits_waitsForTheNewOne", inWorld(async (world) => {
  const { seen } = await keeping(world);
  await world.last.welcome();
  await world.last.refuse(world.last.expect("acquireLock"), -14008, { retryable: false, detail: { cause: "REMOVED" } });
  await world.last.grant(world.last.expect("acquireLock"), 9);
  assert.deepEqual(seen, [9]);
}));

test("keepLock_revoked_saysSo_andWaitsBehindTheOthers", inWorld(async (world) => {
  const { seen } = await owning(world);
  await world.last.lockLost("REVOKED", 7);
  assert.deepEqual(seen, [7, "REVOKED"]);
  world.last.expectNothing();
  await world.time.advance(1000);
  await world.last.grant(world.last.expect("acquireLock"), 9);
  assert.deepEqual(seen, [7, "REVOKED", 9]);
}));

test("keepLock_networkGoneForLongerThanTheTtl_asksForItsLockBeforeAnybodyElseHasIt", inWorld(async (world) => {
  const { seen } = await owning(world);
  await world.last.hangUp(1006);
  for (let ms = 0; ms < 31_000; ms += 500) {
    await world.time.advance(500);
    if (!world.last.readyState) await world.last.hangUp(1006);
  }
  assert.deepEqual(seen, [7, "UNCERTAIN"]);
  while (world.last.readyState) await world.time.advance(100);
  await world.last.comeBack({ held: [HELD] });
  const { received } = world.last;
  assert.deepEqual(received.map(({ op }) => op), ["acquireLock"], "no release");
  await world.last.grant(world.last.expect("acquireLock"), 7);
  assert.deepEqual(seen, [7, "UNCERTAIN", 7]);
}));

test("keepLock_pageInTheCacheAndBack_hasTheLockAgain", inWorld(async (world) => {
  const { page, seen } = await owning(world);
  await page.follow("https://other.example/");
  await turn();
  assert.equal(world.server.connections.length, 1, "a page in the cache stays away");
  assert.deepEqual(seen, [7, "PAGE_HIDDEN"]);
  page.fire("pageshow", { persisted: true });
  await world.last.comeBack({ held: [HELD] });
  await world.last.grant(world.last.expect("acquireLock"), 7);
  await world.last.reply(world.last.expect("getLock"), { locks: [{ ...HELD, owner: "alice", ownerOnline: true }] });
  assert.deepEqual(seen, [7, "PAGE_HIDDEN", 7]);
}));

test("keepLock_withoutTheRight_endsWithTheError", inWorld(async (world) => {
  const { seen } = await keeping(world);
  await world.last.welcome();
  await world.last.refuse(world.last.expect("acquireLock"), -14010, { retryable: false });
  assert.equal(seen[0].errorCode, -14010);
  await world.time.advance(10_000);
  world.last.expectNothing();
}));

/** Refuses the token of each login for so long. */
async function refuseTokens(world, forMs) {
  for (let ms = 0; ms < forMs; ms += 500) {
    if (!world.last.readyState) {
      await world.last.accept();
      await world.last.refuse(world.last.expect("login"), -10005, { retryable: false });
    }
    await world.time.advance(500);
  }
}

async function nextConnection(world) {
  while (world.last.readyState) await world.time.advance(100);
  return world.last;
}

const WITH_TOKENS = { options: { getToken: () => "token" } };
const codesOf = (seen) => seen.map((each) => each.errorCode ?? each);

test("keepLock_tokensRefusedAgainAndAgain_saysSoOnce_andHasTheLockWithAGoodOne", inWorld(async (world) => {
  const { seen } = await keeping(world, WITH_TOKENS);
  await refuseTokens(world, 1);
  assert.deepEqual(seen, [], "the next token may be good");
  await refuseTokens(world, 60_000);
  assert.deepEqual(seen.map(({ errorCode, retryable }) => [errorCode, retryable]), [[-10005, true]]);
  await (await nextConnection(world)).welcome();
  await world.last.grant(world.last.expect("acquireLock"), 7);
  assert.deepEqual(codesOf(seen), [-10005, 7]);
}));

test("keepLock_tokensOfAnOwnerRefused_saysSoWhenTheLockIsGone_andOutlastsTheSuspension", inWorld(async (world) => {
  const { seen } = await owning(world, WITH_TOKENS);
  await world.last.hangUp(4401);
  await refuseTokens(world, 20_000);
  assert.deepEqual(seen, [7], "the grant is still valid");
  await refuseTokens(world, 200_000);
  assert.deepEqual(codesOf(seen), [7, "UNCERTAIN", -10005]);
  await (await nextConnection(world)).comeBack();
  await world.time.advance(1000);
  await world.last.grant(world.last.expect("acquireLock"), 9);
  assert.deepEqual(codesOf(seen), [7, "UNCERTAIN", -10005, 9]);
}));

test("keepLock_afterALogout_isOver_andAnotherOneLogsInAgain", inWorld(async (world) => {
  const { rtm, seen } = await owning(world);
  const out = rtm.logout();
  rtm.lock.keepLock(LOCK, (grant) => seen.push(grant.fencingToken));
  await world.last.reply(world.last.expect("logout"));
  await out;
  await turn();
  await world.last.welcome({ sessionId: "s2" });
  await world.last.grant(world.last.expect("acquireLock"), 9);
  world.last.expectNothing();
  assert.deepEqual(seen, [7, "LOGOUT", 9]);
}));

test("keepLock_listenerThatThrows_disturbsNobody", inWorld(async (world) => {
  const { error } = console;
  const reported = [];
  console.error = (problem) => reported.push(problem.message);
  const page = await world.page();
  const end = page.client().lock.keepLock(LOCK, () => {
    throw new Error("a mistake of the app");
  });
  await turn();
  await world.last.welcome();
  await world.last.grant(world.last.expect("acquireLock"), 7);
  end();
  await turn();
  console.error = error;
  world.last.expect("releaseLock");
  assert.deepEqual(reported, ["a mistake of the app", "a mistake of the app"]);
}));

test("keepLock_endedAndAskedForAgain_isANewRequestAfterTheRelease", inWorld(async (world) => {
  const { rtm, end } = await owning(world);
  end();
  const again = rtm.lock.acquireLock(LOCK);
  await turn();
  await world.last.reply(world.last.expect("releaseLock", HELD));
  await world.last.grant(world.last.expect("acquireLock"), 8);
  assert.equal((await again).fencingToken, 8);
}));

test("keepLock_besideAnotherCallThatWaits_triesAgain", inWorld(async (world) => {
  const { seen } = await keeping(world);
  await world.last.welcome();
  await world.last.refuse(world.last.expect("acquireLock"), -14003, { retryable: false });
  await world.time.advance(1000);
  await world.last.grant(world.last.expect("acquireLock"), 8);
  assert.deepEqual(seen, [8]);
}));

test("keepLock_endedWhileItDoesNotTrustItsLock_givesItBack", inWorld(async (world) => {
  const { seen, end } = await owning(world);
  await world.last.hangUp(1006);
  await world.time.advance(30_000);
  assert.deepEqual(seen, [7, "UNCERTAIN"]);
  end();
  await turn();
  await world.last.comeBack({ held: [HELD] });
  world.last.expect("releaseLock", HELD);
}));

test("keepLock_endedWhileItTakesOver_reportsNothing", inWorld(async (world) => {
  const { seen, end } = await keeping(world, { lock: { takeOver: { noticeSeconds: 5 } } });
  await world.last.welcome();
  world.last.expect("acquireLock");
  end();
  await turn();
  world.last.expect("cancelAcquire");
  assert.deepEqual(seen, []);
}));

/** A document whose content a script replaces, as Turbo does. */
function documentOf(...elements) {
  globalThis.document = { body: { children: elements.map(() => ({ isConnected: true })) } };
  return () => {
    for (const each of document.body.children) each.isConnected = false;
    document.body.children = elements.map(() => ({ isConnected: true }));
  };
}

test("keepLock_anotherPageByScript_releasesTheLockOfTheFormerOne", inWorld(async (world) => {
  globalThis.location = { href: "https://shop.example/doc/1", origin: "https://shop.example" };
  const replaceContent = documentOf("h1", "main");
  const { seen } = await owning(world);
  globalThis.location = { href: "https://shop.example/doc/1?tab=2" };
  await world.time.advance(3000);
  assert.deepEqual(seen, [7], "the content is still there");
  replaceContent();
  await world.time.advance(1000);
  world.last.expect("releaseLock", HELD);
  assert.deepEqual(seen, [7, "RELEASED"]);
}));

test("keepLock_theSamePageAgainByScript_takesTheLockOver", inWorld(async (world) => {
  globalThis.location = { href: "https://shop.example/doc/1", origin: "https://shop.example" };
  const replaceContent = documentOf("h1");
  const { rtm, seen } = await owning(world);
  replaceContent();
  await world.time.advance(3000);
  assert.deepEqual(seen, [7], "an app may replace its own content");
  rtm.lock.keepLock(LOCK, (grant) => seen.push(grant.fencingToken));
  await turn();
  await world.last.reply(world.last.expect("releaseLock", HELD));
  await world.last.grant(world.last.expect("acquireLock"), 9);
  assert.deepEqual(seen, [7, "RELEASED", 9]);
}));

test("watchOwners_beforeTheServiceIsUp_showsAllOfThemWhenItIs", inWorld(async (world) => {
  const shown = [];
  const rtm = (await world.page()).client({ connectTimeoutMs: 1000 });
  const end = rtm.lock.watchOwners("c", (owners) => shown.push(owners));
  await turn();
  for (let ms = 0; ms < 5000; ms += 100) {
    if (!world.last.readyState) await world.last.hangUp(1006);
    await world.time.advance(100);
  }
  while (world.last.readyState) await world.time.advance(100);
  await world.last.welcome();
  await world.last.refuse(world.last.expect("subscribe"), -14009, { retryable: true });
  await world.time.advance(3000);
  await world.last.reply(world.last.expect("subscribe", { channel: "c" }), { seq: 1 });
  const event = { event: "lock", channel: "c", channelType: "MESSAGE" };
  await world.last.say({ ...event, eventType: "SNAPSHOT", snapshot: [{ lockName: "a", owner: "bob" }, { lockName: "b", owner: "" }] });
  await world.last.say({ ...event, eventType: "ACQUIRED", lockName: "b", owner: "carol" });
  await world.last.say({ ...event, eventType: "QUEUE", lockName: "b", waiters: 1, queue: [] });
  await world.last.say({ ...event, channel: "d", eventType: "ACQUIRED", lockName: "b", owner: "dave" });
  end();
  await world.last.say({ ...event, eventType: "RELEASED", lockName: "b", owner: "" });
  assert.deepEqual(shown, [{ a: "bob", b: "" }, { a: "bob", b: "carol" }]);
}));

/** A page that watches the channel `c`, where Bob has the lock `a`. */
async function watching(world) {
  const shown = [];
  const rtm = (await world.page()).client();
  rtm.lock.watchOwners("c", (owners, users) => shown.push({ owners, users }));
  await turn();
  await world.last.welcome();
  await world.last.reply(world.last.expect("subscribe"), { seq: 1 });
  const say = (fields) => world.last.say({ event: "lock", channel: "c", channelType: "MESSAGE", ...fields });
  await say({ eventType: "SNAPSHOT", snapshot: [{ lockName: "a", owner: "bob" }] });
  return { rtm, say, shown: () => shown.splice(0) };
}

test("watchOwners_aLockThatGoesToTheNextOwner_isNeverShownAsFree", inWorld(async (world) => {
  const { say, shown } = await watching(world);
  shown();
  await say({ eventType: "RELEASED", lockName: "a", owner: "" });
  await world.time.advance(200);
  await say({ eventType: "ACQUIRED", lockName: "a", owner: "carol" });
  await world.time.advance(1000);
  assert.deepEqual(shown().map(({ owners }) => owners), [{ a: "carol" }]);
  await say({ eventType: "RELEASED", lockName: "a", owner: "" });
  await world.time.advance(1000);
  assert.deepEqual(shown().map(({ owners }) => owners), [{ a: "" }]);
}));

test("watchOwners_ofASharedLock_showsAllItsUsers_alsoAfterItsSettingsHaveChanged", inWorld(async (world) => {
  const { say, shown } = await watching(world);
  const holders = [{ userId: "bob" }, { userId: "carol" }];
  await say({ eventType: "ACQUIRED", lockName: "a", owner: "bob", mode: "shared", holderCount: 2, holders });
  await say({ eventType: "SET", lockName: "a", owner: "bob", maxHolders: 3 });
  await say({ eventType: "SET", lockName: "b", owner: "" });
  assert.deepEqual(shown().map(({ users }) => users), [{ a: ["bob"] }, { a: ["bob", "carol"] }, { a: ["bob", "carol"], b: [] }]);
}));

test("watchOwners_afterALogout_isOver_andBringsNobodyBack", inWorld(async (world) => {
  const { rtm, say, shown } = await watching(world);
  shown();
  const { last } = world;
  const out = rtm.logout();
  await last.reply(last.expect("logout"));
  await out;
  await world.time.advance(5000);
  await say({ eventType: "ACQUIRED", lockName: "a", owner: "carol" });
  assert.deepEqual([shown(), world.server.connections.length], [[], 1]);
}));

test("sharedLock_ofTwoKeepLocks_isWaitedForOnce_andReleasedByTheLast", inWorld(async (world) => {
  const { rtm, end } = await keeping(world, { lock: { mode: "shared" } });
  await world.last.welcome();
  const wait = world.last.expect("acquireLock");
  const endSecond = rtm.lock.keepLock({ ...LOCK, mode: "shared" }, () => {});
  await turn();
  world.last.expectNothing();
  await world.last.grant(wait, 7);
  await world.last.grant(world.last.expect("acquireLock", { renew: false }), 7);
  end();
  world.last.expectNothing();
  endSecond();
  world.last.expect("releaseLock", HELD);
}));

test("grantThatRunsOutAfterAnUnsubscribe_isAskedForAtMostOnceASecond_untilItIsReplaced", inMemory(async ({ advance, alice, ops }) => {
  const tokens = [];
  await alice.subscribe(DOC.channel);
  alice.lock.keepLock({ ...DOC, ttl: 300 }, (grant) => tokens.push(grant?.fencingToken));
  await advance(1900);
  await alice.unsubscribe(DOC.channel);
  await advance(290_000);
  ops();

  await advance(12_000);

  assert.ok(ops().filter((op) => op === "acquireLock").length <= 12);
  assert.equal(tokens.length, 3);
  assert.ok(tokens[2] > tokens[0]);
}));
