// SPDX-License-Identifier: Apache-2.0
/** How a page says that it leaves, and on which terms the next one goes on with its logins and waits. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { linesOf } from "./simulation/simulated-proxy.js";
import { inWorld } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";

const WAIT = { id: 5, ...LOCK };

/** The next page asks for the lock, before or after its login, and the page before waits for it. */
async function inheriting(world, wait, options, isEarly) {
  const page = await world.page();
  (await page.loggedIn()).lock.acquireLock({ ...LOCK, retry: true });
  const rtm = (await page.reload()).client();
  const acquire = () => rtm.lock.acquireLock({ ...LOCK, retry: true, ...options }).catch((error) => error);
  const early = isEarly ? acquire() : void rtm.login();
  await world.last.comeBack({ waiting: [{ ...LOCK, requestId: WAIT.id, position: 1, mode: "exclusive", ...wait }] });
  return { outcome: early ?? acquire() };
}

for (const [when, isEarly] of Object.entries({ beforeTheLogin: true, afterTheLogin: false })) {
  test(`waitInAnotherMode_${when}_isCancelled_andItsGrantGivenBack`, inWorld(async (world) => {
    await inheriting(world, { mode: "shared" }, {}, isEarly);
    world.last.expect("cancelAcquire", { acquireId: WAIT.id });
    const own = world.last.expect("acquireLock");
    assert.notEqual(own.id, WAIT.id);
    await world.last.grant(WAIT, 7, { mode: "shared" });
    await world.last.refuse(own, -14007, { detail: { cause: "OTHER_MODE" } });
    world.last.expect("releaseLock", { fencingToken: 7 });
  }));

  test(`takeOverThatThisPageDoesNotAskFor_${when}_becomesAPlainWait`, inWorld(async (world) => {
    await inheriting(world, { mode: "exclusive", takeOver: true }, {}, isEarly);
    world.last.expect("changeWait", { acquireId: WAIT.id, takeOver: undefined });
    world.last.expect("acquireLock", { id: WAIT.id });
  }));

  test(`takeOverThatThisPageAsksFor_${when}_changesTheWait_orFailsTheCall`, inWorld(async (world) => {
    const { outcome } = await inheriting(world, { mode: "exclusive" }, { takeOver: { noticeSeconds: 5 } }, isEarly);
    const change = world.last.expect("changeWait", { acquireId: WAIT.id, takeOver: { noticeSeconds: 5 } });
    world.last.expect("acquireLock", { id: WAIT.id });
    await world.last.refuse(change, -14010);
    assert.equal((await outcome).errorCode, -14010);
    world.last.expect("cancelAcquire", { acquireId: WAIT.id });
  }));
}

test("grantInAnotherMode_ofAnInheritedWait_isGivenBack", inWorld(async (world) => {
  const { outcome } = await inheriting(world, {}, {});
  await world.last.grant(world.last.expect("acquireLock", { id: WAIT.id }), 7, { mode: "shared" });
  assert.equal((await outcome).detail.cause, "OTHER_MODE");
  world.last.expect("releaseLock", { fencingToken: 7 });
}));

test("inheritedWait_doesNotCountItsWaitedTimeTowardsTheEnd", inWorld(async (world) => {
  const { outcome } = await inheriting(world, { mode: "exclusive" }, {});
  await world.last.grant(world.last.expect("acquireLock"), 7, { mode: "exclusive", waitedMs: 60_000, endsInMs: 5000 });
  await world.last.refuse(world.last.expect("getLock"), -14010);
  await world.last.refuse(world.last.expect("getTicket"), -14010);
  assert.ok((await outcome).validForMs() < 5000);
}));

test("inheritedLock_whoseAcquireFails_isGivenBack", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn();
  (await page.reload()).client().lock.acquireLock(LOCK).catch(() => {});
  await world.last.comeBack({ held: [{ ...LOCK, fencingToken: 7 }] });
  await world.last.refuse(world.last.expect("acquireLock"), -14009);
  await world.time.advance(10_000);
  world.last.expect("releaseLock", { fencingToken: 7 });
}));

test("attempt_countsTheLoginsOfOneToken_overPages", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn();
  await world.last.hangUp(1001);
  await world.time.advance(0);
  await world.last.accept();
  world.last.expect("login", { resumeToken: "r1", attempt: 1, withHeld: true, announcesLeave: true });
  (await page.reload()).client().login();
  assert.equal((await world.last.comeBack()).attempt, 2);
  await world.last.hangUp(1001);
  await world.time.advance(0);
  await world.last.accept();
  world.last.expect("login", { resumeToken: "r2", attempt: 1 });
}));

/** A page with a grant, whose beacons are collected. */
const owning = (reply, story) => inWorld(async (world) => {
  const beacons = [];
  const { navigator } = Object.getOwnPropertyDescriptors(globalThis);
  Object.defineProperty(globalThis, "navigator", { value: { sendBeacon: (...args) => beacons.push(args) }, configurable: true });
  try {
    const page = await world.page();
    const rtm = await page.loggedIn();
    const grant = rtm.lock.acquireLock(LOCK);
    await world.last.grant(world.last.expect("acquireLock"), 7, reply);
    await story({ world, page, rtm, grant: await grant, beacons });
  } finally {
    delete globalThis.navigator;
    if (navigator) Object.defineProperty(globalThis, "navigator", navigator);
  }
});

test("pageThatGoes_endsItsGrants_andCloses_afterTheListenersOfTheApp", owning({ mode: "exclusive" }, async (given) => {
  const { world, page, rtm, grant, beacons } = given;
  page.window.addEventListener("pagehide", () => void rtm.ping());
  await world.last.beat(1, 0);
  world.last.expect("heartbeat");
  page.fire("pagehide", { persisted: false });
  world.last.expect("ping");
  assert.deepEqual([world.last.closedWith, grant.signal.reason.detail.cause, beacons], [4001, "PAGE_HIDDEN", []]);
}));

test("pageWhoseBrowserHasClosedTheSocket_saysByABeaconThatItLeft", owning({ mode: "exclusive" }, async ({ world, page, beacons }) => {
  await world.last.hangUp(1001);
  page.fire("pagehide", { persisted: false });
  const [[url, body]] = beacons;
  const [envelope, { op, resumeToken, attempt }] = linesOf(body).split("\n").map((line) => JSON.parse(line));
  assert.deepEqual([url, envelope, op, resumeToken, attempt], ["http://one/rtm", { received: 0, close: 4001 }, "login", "r1", 1]);
}));

test("beacon_leavesBeforeAnythingElseRuns_becauseFirefoxMayAbortTheScript", owning({ mode: "exclusive" }, async (given) => {
  const { world, page, rtm, beacons } = given;
  await world.last.hangUp(1001);
  await world.time.advance(0);
  const beaconsAtClose = [];
  rtm.addEventListener("linkState", () => beaconsAtClose.push(beacons.length));
  page.fire("pagehide", { persisted: false });
  assert.deepEqual(beaconsAtClose, [1]);
}));

test("logoutWithoutAReply_closesWith4001_becauseAProxyCanCause1000", owning({}, async ({ world, rtm }) => {
  const out = rtm.logout();
  await turn();
  await world.time.advance(2000);
  await out;
  assert.equal(world.last.closedWith, 4001);
}));

test("unsubscribeAfterASubscribe_wins_alsoWhenThePageWasInTheCacheMeanwhile", inWorld(async (world) => {
  const page = await world.page();
  const rtm = await page.loggedIn();
  await world.last.hangUp(1006);
  rtm.subscribe("c");
  rtm.unsubscribe("c");
  page.fire("pagehide", { persisted: true });
  page.fire("pageshow", { persisted: true });
  await world.last.comeBack();
  for (const op of ["subscribe", "unsubscribe"]) await world.last.reply(world.last.expect(op));
  await world.last.hangUp(1001);
  await world.time.advance(0);
  await world.last.comeBack();
  world.last.expectNothing();
}));

test("loginOfAFrozenPage_beforeItIsToldThatItRuns_takesTheSessionBackFromLaterCopies", inWorld(async (world) => {
  const page = await world.page();
  const rtm = await page.loggedIn();
  page.fire("freeze");
  rtm.login();
  page.fire("resume");
  await world.last.comeBack();
  (await page.open()).client().login();
  assert.equal((await world.last.welcome()).resumeToken, undefined);
}));

test("grantOfAWaitThatWasGivenUp_isGivenBack_alsoWhenItsReplyIsLost", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn();
  (await page.reload()).client().login();
  await world.last.comeBack({ waiting: [{ ...LOCK, requestId: WAIT.id, position: 1, mode: "exclusive" }] });
  await world.time.advance(10_000);
  await world.last.reply(world.last.expect("cancelAcquire"), { cancelled: false });
  await world.last.hangUp(1001);
  await world.time.advance(0);
  await world.last.comeBack({ held: [{ ...LOCK, fencingToken: 7 }] });
  world.last.expect("releaseLock", { fencingToken: 7 });
}));
