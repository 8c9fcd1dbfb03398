// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { createInheritedLocks } from "../../main/js/locks/inherited-locks.js";
import { Page, TabStorage, inWorld } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";

test("reload_saysThatThePageLeft_andResumesTheSession", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn();
  const before = world.last;
  const after = await page.reload();
  assert.equal(before.closedWith, 4001, "which leaves time to come back");
  const rtm = after.client();
  const login = rtm.login();
  const frame = await world.last.comeBack({ held: [{ ...LOCK, fencingToken: 7 }] });
  assert.equal(frame.resumeToken, "r1");
  assert.deepEqual((await login).held, [{ ...LOCK, fencingToken: 7 }]);
}));

test("reload_neverUsesARequestIdAgain", inWorld(async (world) => {
  let page = await world.page();
  const used = new Set();
  for (let reloads = 0; reloads < 4; reloads++) {
    const rtm = page.client();
    rtm.login();
    const frames = [await world.last.comeBack()];
    for (let i = 0; i < 50; i++) rtm.ping();
    await turn();
    frames.push(...world.last.received);
    for (const { id } of frames) {
      assert.ok(Number.isSafeInteger(id) && id >= 1);
      assert.ok(!used.has(id), `${id} was used before the reload`);
      used.add(id);
    }
    world.time.freeze(20);
    page = await page.reload();
  }
}));

const UNTOUCHED = { hasBeenActive: false, isActive: false };
const TOUCHED = { hasBeenActive: true, isActive: false };
const CLICKED = { hasBeenActive: true, isActive: true };

/** The script runs after 1 s, the app logs in 2 s later, and the connection takes 4 s. */
for (const [name, atScript, atLogin, loadMs] of [
  ["loginAtLoad", UNTOUCHED, UNTOUCHED, 7000],
  ["loginAtLoadAfterAClickOnThePageBefore", TOUCHED, TOUCHED, 7000],
  ["loginAfterAClick", UNTOUCHED, TOUCHED, 5000],
  ["loginAfterClicksOnBothPages", TOUCHED, CLICKED, 5000],
])
  test(`reloadMs_${name}_countsAllButTheWaitForTheUser`, (context) => inWorld(async (world) => {
    const own = Object.getOwnPropertyDescriptor(globalThis, "navigator") ?? { value: undefined };
    context.after(() => Object.defineProperty(globalThis, "navigator", own));
    const userActivation = { ...atScript };
    Object.defineProperty(globalThis, "navigator", { value: { userActivation }, configurable: true });
    globalThis.document = {};
    const page = await world.page();
    world.time.freeze(2000);
    Object.assign(userActivation, atLogin);
    page.client().login();
    world.time.freeze(4000);

    assert.equal((await world.last.comeBack()).reloadMs, 1.5 * loadMs);
  })());

test("reloadMs_clockThatAnAppsTestSetsBack_isNotNegative", (context) => inWorld(async (world) => {
  const own = Object.getOwnPropertyDescriptor(globalThis, "navigator") ?? { value: undefined };
  context.after(() => Object.defineProperty(globalThis, "navigator", own));
  Object.defineProperty(globalThis, "navigator", { value: { userActivation: CLICKED }, configurable: true });
  globalThis.document = {};
  const page = await world.page();
  world.time.freeze(5000);
  page.client().login();
  world.time.freeze(-4000);

  assert.equal((await world.last.comeBack()).reloadMs, 0);
})());

for (const isAcquiredAfterAll of [false, true])
  test(`reload_acquiringInTheOtherMode_${isAcquiredAfterAll ? "thenInItsOwn_keepsTheLock" : "givesTheLockBack"}`, inWorld(async (world) => {
    const page = await world.page();
    await page.loggedIn();
    const rtm = (await page.reload()).client();
    rtm.login();
    await world.last.comeBack({ held: [{ ...LOCK, fencingToken: 7 }] });
    const refused = assert.rejects(rtm.lock.acquireLock({ ...LOCK, mode: "shared" }));
    await turn();
    await world.last.refuse(world.last.expect("acquireLock"), -14007, { ...LOCK, detail: { cause: "OTHER_MODE" } });
    await refused;
    await world.last.reply({ id: 1 }, { ...LOCK, locks: [{ ...LOCK, fencingToken: 7 }] });
    if (isAcquiredAfterAll) {
      rtm.lock.acquireLock(LOCK);
      await turn();
      await world.last.grant(world.last.expect("acquireLock"), 7, { ttl: 300 });
    }

    await world.time.advance(10_000);

    assert.equal(world.last.received.some(({ op }) => op === "releaseLock"), !isAcquiredAfterAll);
  }));

test("reload_acquiringAgain_takesTheOldPlaceInTheQueue", inWorld(async (world) => {
  const page = await world.page();
  const first = await page.loggedIn();
  first.lock.acquireLock({ ...LOCK, retry: true });
  await turn();
  const { id } = world.last.expect("acquireLock");
  const rtm = (await page.reload()).client();
  const login = rtm.login();
  await world.last.comeBack({ waiting: [{ ...LOCK, requestId: id, position: 2, mode: "exclusive" }] });
  assert.equal((await login).waiting[0].position, 2);
  const places = [];
  const acquire = rtm.lock.acquireLock({ ...LOCK, channelType: 1, retry: true, onWaiting: ({ position }) => places.push(position) });
  await turn();
  const again = world.last.expect("acquireLock", { id });
  await world.last.say({ event: "session", type: "WAITING", requestId: id, ...LOCK, position: 1, waiters: 1 });
  await world.last.grant(again, 7);
  assert.equal((await acquire).fencingToken, 7);
  assert.deepEqual(places, [1]);
}));

test("reload_appAsksBeforeTheLoginIsAnswered_hasItsLockAndItsPlaceAsWell", inWorld(async (world) => {
  const page = await world.page();
  (await page.loggedIn()).lock.acquireLock({ ...LOCK, lockName: "m", retry: true });
  const rtm = (await page.reload()).client();
  rtm.login();
  const held = rtm.lock.acquireLock({ ...LOCK, retry: true });
  const awaited = rtm.lock.acquireLock({ ...LOCK, lockName: "m", retry: true });
  await turn();
  const waiting = [{ ...LOCK, lockName: "m", requestId: 2, position: 1, mode: "exclusive" }];
  await world.last.comeBack({ held: [{ ...LOCK, fencingToken: 7 }], waiting });
  const requests = [world.last.expect("acquireLock", { lockName: "l" }), world.last.expect("acquireLock", { id: 2, lockName: "m" })];
  await world.last.grant(requests[0], 7);
  await world.last.grant(requests[1], 8);
  const locks = [["l", 7], ["m", 8]].map(([lockName, fencingToken]) => ({ lockName, fencingToken, owner: "alice", ownerOnline: true }));
  for (const lock of locks) await world.last.reply(world.last.expect("getLock", { only: lock.lockName }), { locks: [lock] });
  assert.deepEqual([await held, await awaited].map(({ fencingToken }) => fencingToken), [7, 8]);
  await world.time.advance(12_000);
  world.last.expectNothing();
}));

test("reload_placeGrantedBeforeAnybodyAsked_isNotTakenForAWaitAnyMore", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn();
  const rtm = (await page.reload()).client();
  rtm.login();
  await world.last.comeBack({ waiting: [{ ...LOCK, requestId: 2, position: 1, mode: "exclusive" }] });
  await world.last.grant({ id: 2, ...LOCK }, 7);
  const acquire = rtm.lock.acquireLock({ ...LOCK, retry: true });
  await turn();
  const request = world.last.expect("acquireLock");
  assert.notEqual(request.id, 2);
  await world.last.grant(request, 7);
  assert.equal((await acquire).fencingToken, 7, "the owner is answered with its own lock");
}));

test("reload_secondAcquireOfTheSameLock_isARequestOfItsOwn", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn();
  const rtm = (await page.reload()).client();
  rtm.login();
  await world.last.comeBack({ waiting: [{ ...LOCK, requestId: 2, position: 1, mode: "exclusive" }] });
  rtm.lock.acquireLock({ ...LOCK, retry: true });
  const second = assert.rejects(rtm.lock.acquireLock({ ...LOCK, retry: true }), { errorCode: -14003 });
  await turn();
  world.last.expect("acquireLock", { id: 2 });
  const request = world.last.expect("acquireLock");
  assert.notEqual(request.id, 2);
  await world.last.refuse(request, -14003);
  await second;
}));

test("reload_acquireWithoutWaiting_givesTheOldPlaceUp", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn();
  const rtm = (await page.reload()).client();
  rtm.login();
  await world.last.comeBack({ waiting: [{ ...LOCK, requestId: 2, position: 1, mode: "exclusive" }] });
  const refused = assert.rejects(rtm.lock.acquireLock(LOCK), { detail: { cause: "BUSY" } });
  await turn();
  world.last.expect("cancelAcquire", LOCK);
  const request = world.last.expect("acquireLock", LOCK);
  assert.notEqual(request.id, 2);
  await world.last.refuse(request, -14007, { detail: { cause: "BUSY" } });
  await refused;
}));

test("reload_resumeRefused_isANewSession", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn();
  const rtm = (await page.reload()).client();
  const login = rtm.login();
  await world.last.welcome({ resumed: false, sessionId: "s2" });
  assert.equal((await login).sessionId, "s2");
}));

test("reload_afterTheTokenExpired_resumesTheSession", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn({ token: "old" });
  await world.last.hangUp(4401);
  (await page.reload()).client({ token: "new" }).login();
  assert.equal((await world.last.comeBack()).resumeToken, "r1");
}));

test("duplicatedTab_isASessionOfItsOwn_andTheOriginalKeepsItsOwn", inWorld(async (world) => {
  const original = await world.page();
  await original.loggedIn();
  const copy = await world.page(original.storage.copy());
  copy.client().login();
  assert.equal((await world.last.welcome({ sessionId: "s2", resumeToken: "copy" })).resumeToken, undefined);
  const reloaded = await original.reload();
  reloaded.client().login();
  assert.equal((await world.last.comeBack()).resumeToken, "r1");
  const copyReloaded = await copy.reload();
  copyReloaded.client().login();
  assert.equal((await world.last.comeBack()).resumeToken, "copy", "and the copy, reloaded, its own");
}));

test("secondClientOfTheSameUserInOnePage_isASessionOfItsOwn_alsoAfterAReload", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn({}, { resumeToken: "first" });
  const second = page.client();
  second.login();
  assert.equal((await world.last.welcome({ resumeToken: "second" })).resumeToken, undefined);
  const after = await page.reload();
  for (const expected of ["first", "second"]) {
    after.client().login();
    assert.equal((await world.last.comeBack()).resumeToken, expected);
  }
}));

test("otherUserOrServer_doesNotGetTheSession", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn();
  const after = await page.reload();
  for (const options of [{ userId: "bob" }, { url: "ws://other/rtm" }]) {
    after.client(options).login();
    assert.equal((await world.last.welcome()).resumeToken, undefined);
  }
}));

test("urlsInAnotherOrder_areTheSameService_andGetTheSession", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn({ url: ["ws://one/rtm", "ws://two/rtm"] });
  (await page.reload()).client({ url: ["ws://two/rtm", "ws://one/rtm"] }).login();
  assert.equal(world.last.url, "ws://two/rtm", "the order is still the client's");
  assert.equal((await world.last.comeBack()).resumeToken, "r1");
}));

test("reconnectWithinThePage_keepsTheNewestTokenForAReload", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn();
  await world.last.hangUp(1001);
  await world.time.advance(0);
  await world.last.comeBack({ resumeToken: "r2" });
  (await page.reload()).client().login();
  assert.equal((await world.last.comeBack()).resumeToken, "r2");
}));

/** Firefox drops what a frame of another site stores when it hides. */
test("reloadInAFrame_passesTheSessionOnBeforeThePageHides", inWorld(async (world) => {
  globalThis.window = { top: {} };
  const page = await world.page();
  await page.loggedIn();
  page.fire("beforeunload");
  (await world.page(page.storage)).client().login();
  assert.equal((await world.last.comeBack()).resumeToken, "r1");
  delete globalThis.window;
}));

test("frameWhosePageStaysAfterAll_keepsItsSession", inWorld(async (world) => {
  globalThis.window = { top: {} };
  const page = await world.page();
  await page.loggedIn();
  page.fire("beforeunload");
  await world.time.advance(2000);
  (await world.page(page.storage.copy())).client().login();
  assert.equal((await world.last.welcome()).resumeToken, undefined, "a copied tab");
  delete globalThis.window;
}));

test("reload_afterAnUpdateOfTheSdk_resumesTheSession", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn();
  const { entries } = page.storage;
  const [[place]] = entries;
  for (const [stored, resumeToken] of [[{ ticket: "1,2" }, "old"], [{}, undefined]]) {
    entries.set(place, JSON.stringify({ resumeToken: "old", nextId: 5, ...stored }));
    (await world.page(page.storage)).client().login();
    assert.equal((await world.last.welcome()).resumeToken, resumeToken, "only what was left");
  }
}));

test("withoutSessionStorage_theSessionLivesAsLongAsThePage", inWorld(async (world) => {
  const page = await new Page(world, undefined).load();
  await page.loggedIn();
  await world.last.hangUp(1001);
  await world.time.advance(0);
  assert.equal((await world.last.comeBack()).resumeToken, "r1");
}));

test("sessionStorageThatThrows_doesNoHarm", inWorld(async (world) => {
  const storage = new TabStorage();
  storage.setItem = storage.getItem = () => {
    throw new Error("quota");
  };
  const page = await world.page(storage);
  const rtm = await page.loggedIn();
  assert.equal(rtm.linkState, "CONNECTED");
}));

test("replyWithLocks_withoutAnOpenClaim_isNotWalked", () => {
  const inherited = createInheritedLocks({ releaseUnclaimed: assert.fail });
  const locks = { [Symbol.iterator]: () => assert.fail("the list of a `getLock` may have thousands of locks") };
  inherited.onReply({ id: 1, errorCode: 0, locks });
});

/** Logs in a page of a tab. @returns the page, and the token of the session that it has resumed */
async function openIn(world, storage, address, { isFrame, resumeToken }) {
  const page = await world.page(storage);
  Object.assign(globalThis, { location: { href: address }, window: isFrame ? { top: {} } : undefined });
  page.client().login();
  const login = await world.last.welcome({ resumeToken });
  delete globalThis.window;
  const leave = () => {
    globalThis.location = { href: address };
    page.fire("pagehide", { persisted: false });
  };
  return { leave, resumed: login.resumeToken };
}

test("frames_resumeTheirOwnSessions_inAnyOrder", inWorld(async (world) => {
  const storage = new TabStorage();
  const openAll = async (names) => {
    const pages = [];
    for (const name of names) pages.push(await openIn(world, storage, `/${name}`, { isFrame: name !== "top", resumeToken: name }));
    for (const page of pages) page.leave();
    return pages.map(({ resumed }) => resumed);
  };
  assert.deepEqual(await openAll(["top", "note", "panel"]), [undefined, undefined, undefined]);
  assert.deepEqual(await openAll(["panel", "note", "top"]), ["panel", "note", "top"]);
}));

test("frame_takesItsSessionToAnotherAddress_butNotThatOfALivingFrame", inWorld(async (world) => {
  const storage = new TabStorage();
  const open = (address, resumeToken) => openIn(world, storage, address, { isFrame: true, resumeToken });
  await open("/list", "living");
  const [closed, moving] = [await open("/dialog", "closed"), await open("/edit", "moving")];
  closed.leave();
  await world.time.advance(1000);
  moving.leave();
  assert.equal((await open("/list", "moving")).resumed, "moving");
}));
