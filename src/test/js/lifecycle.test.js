// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { inWorld } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";

/** What becomes of a session and its locks when pages come and go: the rows of the table in lifecycle.js. */

const PAGE_LEFT = 4001;
const HELD = { ...LOCK, fencingToken: 7 };

/** A page whose client holds the lock with fencing token 7. */
async function holding(world, { ttl = 30, ...options } = {}) {
  const page = await world.page();
  const rtm = await page.loggedIn(options);
  const acquire = rtm.lock.acquireLock({ ...LOCK, retry: true });
  await turn();
  await world.last.grant(world.last.expect("acquireLock"), 7, { ttl });
  return { page, rtm, grant: await acquire };
}

/** The next page of the tab logs in, and the service resumes the session. */
async function resumes(world, page, places) {
  const rtm = page.client();
  const login = rtm.login();
  const { resumeToken } = await world.last.comeBack(places);
  assert.equal(resumeToken, "r1");
  return { rtm, reply: await login };
}

test("linkFollowed_pageInTheCache_closesAsATabThatIsClosed", inWorld(async (world) => {
  const { page, rtm, grant } = await holding(world);
  await page.follow("https://other.example/");
  assert.equal(world.last.closedWith, PAGE_LEFT);
  assert.equal(grant.signal.reason.detail.cause, "PAGE_HIDDEN");
  await world.time.advance(60_000);
  assert.equal(world.server.connections.length, 1, "it does not come back by itself");
  assert.equal(rtm.linkState, "DISCONNECTED");
  world.last.expectNothing();
}));

test("backFromTheCache_toANewSession_tellsWhatWasLost_andWaitsAnew", inWorld(async (world) => {
  const { page, rtm } = await holding(world);
  const lost = [];
  rtm.addEventListener("lockLost", ({ lockName }) => lost.push(lockName));
  const wait = rtm.lock.acquireLock({ ...LOCK, lockName: "m", retry: true });
  await turn();
  world.last.expect("acquireLock", { lockName: "m" });
  await page.follow("https://other.example/");
  await world.time.advance(60_000);
  page.fire("pageshow", { persisted: true });
  await world.last.welcome({ sessionId: "s2" });
  assert.deepEqual(lost, ["l"]);
  await world.last.grant(world.last.expect("acquireLock", { lockName: "m" }), 9);
  assert.equal((await wait).fencingToken, 9);
}));

/** Grants what the client asks for next. A page before it may have unsubscribed, so it asks whether the ttl runs. */
async function isGranted(world, fields, fencingToken) {
  const request = world.last.expect("acquireLock", fields);
  await world.last.grant(request, fencingToken);
  const question = world.last.received.findIndex(({ op }) => op === "getLock");
  const [getLock] = world.last.received.splice(question, 1);
  await world.last.reply(getLock, { locks: [{ ...LOCK, lockName: request.lockName, fencingToken, owner: "alice", ownerOnline: true }] });
}

test("backFromTheCache_inTime_hasItsLockAndItsPlaceAgain", inWorld(async (world) => {
  const { page, rtm } = await holding(world);
  const lost = [];
  rtm.addEventListener("lockLost", ({ lockName, cause }) => lost.push([lockName, cause]));
  const wait = rtm.lock.acquireLock({ ...LOCK, lockName: "m", retry: true });
  await turn();
  const { id } = world.last.expect("acquireLock", { lockName: "m" });
  await page.follow("https://other.example/");
  page.fire("pageshow", { persisted: true });
  const waiting = [{ ...LOCK, lockName: "m", requestId: id, position: 1, mode: "exclusive" }];
  assert.equal((await world.last.comeBack({ held: [HELD], waiting })).resumeToken, "r1");
  assert.deepEqual(lost, [["l", "PAGE_HIDDEN"]]);
  const again = rtm.lock.acquireLock(LOCK);
  await turn();
  await isGranted(world, { id, lockName: "m" }, 9);
  assert.equal((await wait).fencingToken, 9);
  await isGranted(world, { lockName: "l" }, 7);
  assert.equal((await again).signal.aborted, false);
}));

test("backToThePageBefore_hasTheLocksOfTheNextOne_andUsesNoIdAgain", inWorld(async (world) => {
  const { page, rtm } = await holding(world);
  const wait = rtm.lock.acquireLock({ ...LOCK, lockName: "m", retry: true });
  await turn();
  const { id } = world.last.expect("acquireLock", { lockName: "m" });
  const next = await page.follow("https://shop.example/doc/2");
  await resumes(world, next, { held: [HELD] });
  // In another process, so it hears of it later.
  page.fire("pageshow", { persisted: true });
  await world.time.advance(100);
  next.fire("pagehide", { persisted: true });
  await world.time.advance(50);
  assert.equal((await world.last.comeBack({ held: [HELD] })).resumeToken, "r2");
  const again = world.last.expect("acquireLock", { lockName: "m" });
  assert.ok(again.id > id, "the session has seen that id");
  world.last.received.unshift(again);
  await isGranted(world, {}, 9);
  assert.equal((await wait).fencingToken, 9);
}));

test("pageGoingIntoTheCache_isToldThatItIsHidden_andStaysAway", inWorld(async (world) => {
  const { page } = await holding(world);
  globalThis.document = { visibilityState: "hidden" };
  await page.follow("https://other.example/");
  page.fire("visibilitychange");
  page.fire("freeze");
  assert.equal(world.server.connections.length, 1);
  assert.equal(world.last.closedWith, PAGE_LEFT);
}));

test("login_saysHowLongThePageTakesToBeBack", inWorld(async (world) => {
  globalThis.document = {};
  const page = await world.page();
  await world.time.advance(3000);
  page.client().login();
  assert.equal((await world.last.welcome()).reloadMs, 1.5 * 4000);
  await world.last.hangUp(1006);
  await world.time.advance(1000);
  assert.equal((await world.last.comeBack()).reloadMs, 1.5 * 4000, "a later login is no load");
}));

test("login_longAfterThePageWasLoaded_saysWhatItsScriptTook", inWorld(async (world) => {
  globalThis.document = {};
  const page = await world.page();
  await world.time.advance(60_000);
  page.client().login();
  assert.equal((await world.last.welcome()).reloadMs, 1.5 * 1000);
}));

test("frozenTab_isOffline_andResumesItsSessionWhenItWakes", inWorld(async (world) => {
  const { page, grant } = await holding(world);
  page.fire("freeze");
  assert.equal(world.last.closedWith, 4000, "the ttl runs, and nothing is released");
  world.time.freeze(8000);
  page.fire("resume");
  assert.equal((await world.last.comeBack({ held: [HELD] })).resumeToken, "r1");
  assert.equal(grant.signal.aborted, false);
}));

test("frozenTab_discarded_isResumedByThePageThatIsLoadedAnew", inWorld(async (world) => {
  const { page } = await holding(world);
  page.fire("freeze");
  await resumes(world, await world.page(page.storage), { held: [HELD] });
}));

test("frozenTab_whoseCopyWasQuicker_beginsASessionOfItsOwn", inWorld(async (world) => {
  const { page, grant } = await holding(world);
  page.fire("freeze");
  await resumes(world, await page.open(), { held: [HELD] });
  page.fire("resume");
  assert.equal((await world.last.welcome({ sessionId: "s2" })).resumeToken, undefined);
  assert.equal(grant.signal.aborted, true);
}));

test("frozenTab_whoseCopyWasQuicker_trustsNoGrant_evenIfItCannotConnect", inWorld(async (world) => {
  const { page, rtm, grant } = await holding(world);
  const causes = [];
  grant.signal.addEventListener("abort", () => causes.push(`signal ${grant.signal.reason.detail.cause}`));
  rtm.addEventListener("lockLost", ({ cause }) => causes.push(`event ${cause}`));
  page.fire("freeze");
  assert.equal(grant.signal.aborted, false);
  await resumes(world, await page.open(), { held: [HELD] });
  assert.equal(grant.validForMs(), 0, "a timer may run before the page is told that it runs");

  page.fire("resume");
  await turn();
  assert.deepEqual(causes, ["signal SESSION_LOST", "event SESSION_LOST"]);
  await world.last.welcome({ sessionId: "s2" });
  assert.equal(causes.length, 2);
  world.last.expectNothing();
}));

test("frozenTab_whoseCopyWasQuicker_doesNotLogOutThatCopy", inWorld(async (world) => {
  const { page, rtm } = await holding(world);
  page.fire("freeze");
  await resumes(world, await page.open(), { held: [HELD] });
  rtm.logout();
  assert.equal((await world.last.welcome({ sessionId: "s2" })).resumeToken, undefined);
}));

test("frozenTab_whoseFirstLoginTimesOutBeforeItResumes_leavesTheSessionKeyToItsCopy", inWorld(async (world) => {
  const page = await world.page();
  const rtm = page.client({ connectTimeoutMs: 1000 });
  const failure = assert.rejects(rtm.login(), /could not log in/);
  await turn();
  await world.last.accept();
  const { sessionKey } = world.last.expect("login");
  page.fire("freeze");
  const copy = (await page.open()).client();
  copy.login();
  assert.equal((await world.last.welcome({ sessionId: "s1" })).sessionKey, sessionKey);
  await world.time.advance(1000);
  await failure;

  rtm.login();
  assert.notEqual((await world.last.welcome({ sessionId: "s2" })).sessionKey, sessionKey);
}));

test("discardedTab_withoutAWarning_resumesItsSession", inWorld(async (world) => {
  const { page } = await holding(world);
  globalThis.document = { wasDiscarded: true };
  await resumes(world, await world.page(page.storage), { held: [HELD] });
}));

test("anotherPageOfTheSite_givesBackWhatItDoesNotAskFor_asSoonAsAClosedTabWould", inWorld(async (world) => {
  const { page } = await holding(world);
  const next = await page.follow("https://shop.example/doc/2");
  const waiting = [{ ...LOCK, lockName: "w", requestId: 3, position: 1, mode: "exclusive" }];
  const places = { held: [HELD, { ...HELD, lockName: "m", fencingToken: 8 }], waiting };
  const { rtm, reply } = await resumes(world, next, places);
  assert.deepEqual(reply.held, places.held);
  rtm.lock.acquireLock({ ...LOCK, lockName: "m", retry: true });
  await turn();
  world.last.expect("acquireLock", { lockName: "m" });
  await world.time.advance(1999);
  world.last.expectNothing();
  await world.time.advance(1);
  world.last.expect("releaseLock", HELD);
  world.last.expect("cancelAcquire", { lockName: "w" });
  world.last.expectNothing();
}));

test("inheritedWait_grantedBeforeItIsCancelled_isGivenBack", inWorld(async (world) => {
  const { page } = await holding(world);
  const next = await page.follow("https://shop.example/doc/2");
  await resumes(world, next, { waiting: [{ ...LOCK, requestId: 3, position: 1, mode: "exclusive" }] });
  await world.time.advance(2000);
  world.last.expect("cancelAcquire");
  await world.last.grant({ id: 3, ...LOCK }, 9);
  world.last.expect("releaseLock", { fencingToken: 9 });
}));

test("inheritedWait_granted_andNotAskedFor_isReleased", inWorld(async (world) => {
  const { page } = await holding(world);
  const next = await page.follow("https://shop.example/doc/2");
  await resumes(world, next, { waiting: [{ ...LOCK, requestId: 3, position: 1, mode: "exclusive" }] });
  await world.last.grant({ id: 3, ...LOCK }, 9);
  await world.time.advance(2000);
  world.last.expect("releaseLock", { fencingToken: 9 });
}));

test("reload_givesBackWhatIsNotAskedFor_afterTheTtl", inWorld(async (world) => {
  const { page } = await holding(world);
  await resumes(world, await page.reload(), { held: [HELD] });
  await world.time.advance(9999);
  world.last.expectNothing();
  await world.time.advance(1);
  world.last.expect("releaseLock", HELD);
}));

test("reload_ofAnAppThatOnlyReadsHeld_releasesTheLock_andReportsThat", inWorld(async (world) => {
  const { page } = await holding(world);
  const other = { ...HELD, lockName: "m", fencingToken: 8 };
  const { rtm, reply } = await resumes(world, await page.reload(), { held: [HELD, other] });
  const connection = world.last;
  const lost = [];
  rtm.addEventListener("lockLost", ({ lockName, cause }) => lost.push([lockName, cause]));
  assert.deepEqual(reply.held, [HELD, other]);
  reply.held[0].lockName = "changed by the app";
  rtm.lock.acquireLock({ ...LOCK, lockName: "m", retry: true });
  await world.time.advance(10_000);
  connection.expect("acquireLock", { lockName: "m" });
  connection.expect("releaseLock", HELD);
  assert.deepEqual(lost, [["l", "UNCLAIMED"]]);
  connection.expectNothing();
}));

test("inheritedLock_thatIsRevoked_isReportedOnce", inWorld(async (world) => {
  const { page } = await holding(world);
  const { rtm } = await resumes(world, await page.reload(), { held: [HELD] });
  const lost = [];
  rtm.addEventListener("lockLost", ({ cause }) => lost.push(cause));
  await world.last.say({ event: "session", type: "LOCK_LOST", cause: "REVOKED", ...HELD });
  await world.time.advance(10_000);
  assert.deepEqual(lost, ["REVOKED"]);
}));

/** React's StrictMode mounts, cleans up and mounts again, in one go. */
test("mountCleanUpMount_afterAReload_isTheSameSession", inWorld(async (world) => {
  let { page } = await holding(world);
  for (let reloads = 0; reloads < 3; reloads++) {
    page = await page.reload();
    const first = page.client();
    const refused = assert.rejects(first.login(), { errorCode: -14009 });
    const out = first.logout();
    const { rtm } = await resumes(world, page, { held: [HELD], resumeToken: "r1" });
    await Promise.all([refused, out]);
    assert.equal(first.linkState, "IDLE");
    assert.equal(rtm.linkState, "CONNECTED");
  }
}));

test("logout_beforeTheLoginIsAnswered_leavesTheSessionAsAClosedTabDoes", inWorld(async (world) => {
  const { page } = await holding(world);
  const rtm = (await page.reload()).client();
  rtm.login().catch(() => {});
  await world.last.accept();
  const out = rtm.logout();
  assert.equal(world.last.closedWith, PAGE_LEFT);
  await out;
  rtm.login();
  await turn();
  assert.equal((await world.last.comeBack()).resumeToken, "r1");
}));

test("logout_andANewClientAtOnce_isFoundByTheNextReload", inWorld(async (world) => {
  const { page, rtm } = await holding(world);
  const out = rtm.logout();
  const loggingOut = world.last;
  const next = await page.loggedIn({}, { resumeToken: "r2" });
  await loggingOut.reply(loggingOut.expect("logout"));
  await out;
  assert.equal(next.linkState, "CONNECTED");
  (await page.reload()).client().login();
  assert.equal((await world.last.comeBack()).resumeToken, "r2");
}));

test("twoTabsOpenedFromAPageThatLeftTheApp_haveASessionEach", inWorld(async (world) => {
  const { page } = await holding(world);
  const help = await page.follow("https://shop.example/help");
  const tabs = [await help.open(), await help.open()];
  await resumes(world, tabs[0]);
  tabs[1].client().login();
  assert.equal((await world.last.welcome()).resumeToken, undefined);
}));

test("withoutLocalStorage_aReloadStillResumes", inWorld(async (world) => {
  delete globalThis.localStorage;
  const { page } = await holding(world);
  await resumes(world, await page.reload());
}));

/** A module that makes a client when it runs, in the scripts of a bundler. */
function appModule() {
  const folder = mkdtempSync(join(tmpdir(), "app-"));
  const load = async (script) => {
    const [name, query = ""] = script.split("?");
    writeFileSync(join(folder, name), "export const client = (RTM, options) => new RTM(options);\n");
    return (await import(`${pathToFileURL(join(folder, name))}?${query}`)).client;
  };
  return { load, remove: () => rmSync(folder, { recursive: true }) };
}

const AFTER_AN_EDIT = { vite: "client.mjs?t=1700000000000", webpack: "client.0a1b2c.hot-update.mjs", next: "hmr-client_1a2b.mjs" };
for (const [bundler, script] of Object.entries(AFTER_AN_EDIT)) {
  test(`hotReloadBy_${bundler}_theNewClientTakesOverTheSession`, inWorld(async (world) => {
    const { load, remove } = appModule();
    const page = await world.page();
    globalThis.sessionStorage = page.storage;
    const options = { url: "ws://one/rtm", userId: "alice", WebSocket: world.server.WebSocket };
    const before = (await load("client.mjs"))(page.RTM, options);
    const after = (await load(script))(page.RTM, options);
    remove();
    before.login();
    const first = world.last;
    await first.welcome();
    const acquire = before.lock.acquireLock(LOCK);
    await turn();
    await first.grant(first.expect("acquireLock"), 7);
    const grant = await acquire;

    after.login();
    assert.equal(first.closedWith, PAGE_LEFT);
    first.expectNothing();
    assert.equal(grant.signal.reason.detail.cause, "TAKEN_OVER");
    assert.equal(before.linkState, "FAILED");
    assert.equal((await world.last.comeBack({ held: [HELD] })).resumeToken, "r1");
  }));
}

test("secondClientOfOneUser_madeByTheSameModule_isNoHotReload", inWorld(async (world) => {
  const page = await world.page();
  const first = await page.loggedIn();
  await page.loggedIn();
  assert.equal(first.linkState, "CONNECTED");
}));

