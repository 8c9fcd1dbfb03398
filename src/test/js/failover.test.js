// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { setMaxListeners } from "node:events";
import { test } from "node:test";
import { FailoverSimulation } from "./simulation/simulated-failover.js";
import { sdkOfPage } from "./simulation/simulated-tab.js";
import { inWorld } from "./support/page.js";
import { mulberry32 } from "./support/random.js";
import { LOCK, turn } from "./support/scripted-server.js";
import { FAILOVER_SEEDS, forEachSeed } from "./support/seeds.js";

/** When a client tries another node. FailoverTest has the same cases for the Java client. RTM_TRACE=1 prints a simulation's events. */

const URLS = ["ws://one/rtm", "ws://two/rtm"];
const HELD = { held: [{ ...LOCK, fencingToken: 7 }] };

test("anyOneNodeFails_noGrantEnds_andNoPlaceIsLost", () =>
  forEachSeed(FAILOVER_SEEDS, (seed) => new FailoverSimulation(seed, sdkOfPage, process.env.RTM_TRACE && console.log).run()));

async function owner(world, url = URLS, ttl = 10) {
  const rtm = await (await world.page()).loggedIn({ url });
  const acquired = rtm.lock.acquireLock(LOCK);
  await turn();
  await world.last.grant(world.last.expect("acquireLock"), 7, { ttl });
  return { rtm, grant: await acquired };
}

/** The spare that opens after exactly this time. */
async function spareAfter({ time, server: { spares } }, ms) {
  const { length } = spares;
  await time.advance(ms - 1);
  assert.equal(spares.length, length);
  await time.advance(1);
  assert.equal(spares.length, length + 1);
  return spares.at(-1);
}

async function loginOf(world, spare) {
  await spare.accept();
  await world.time.advance(250);
  return spare.expect("login", { resumeToken: "r1" });
}

const resume = (spare, login, held = HELD) =>
  spare.reply(login, { resumed: true, resumeToken: "r2", heartbeatMs: 5000, offlineAfterMs: 15_000, waiting: [], ...held });

test("ownerAtASilentNode_movesAtHalfOfItsValidity", inWorld(async (world) => {
  const { rtm, grant } = await owner(world);
  const spare = await spareAfter(world, 4900);
  const login = await loginOf(world, spare);
  assert.deepEqual([spare.url, world.last.closedWith], [URLS[1], undefined]);
  await resume(spare, login);
  assert.deepEqual([rtm.linkState, world.last.closedWith, grant.validForMs()], ["CONNECTED", 4000, 9550]);
}));

test("nodeThatCatchesUp_getsNoLogin", inWorld(async (world) => {
  await owner(world, URLS[0]);
  const spare = await spareAfter(world, 4900);
  await spare.accept();
  await world.last.reply(world.last.expect("getLock"), { locks: [{ lockName: "l", fencingToken: 7, ownerOnline: true }] });
  await world.time.advance(250);
  assert.deepEqual([spare.received, spare.closedWith, world.last.closedWith], [[], 4000, undefined]);
}));

async function viewer(world) {
  const page = await world.page();
  const rtm = await page.loggedIn({ url: URLS });
  await world.time.advance(3000);
  return { page, rtm };
}

test("onlineAgain_socketIsDead_movesAfterASecond", inWorld(async (world) => {
  const { page, rtm } = await viewer(world);
  const old = world.last;
  page.fire("online");
  old.expect("ping");
  const spare = await spareAfter(world, 1000);
  await resume(spare, await loginOf(world, spare), { held: [] });
  assert.deepEqual([rtm.linkState, old.closedWith], ["CONNECTED", 4000]);
  await world.time.advance(10_000);
  assert.equal(world.server.spares.length, 1, "the new socket is not under test");
}));

test("onlineAgain_socketAnswers_opensNoSpare", inWorld(async (world) => {
  const { page } = await viewer(world);
  page.fire("online");
  await world.time.advance(900);
  await world.last.reply(world.last.expect("ping"));
  await world.time.advance(10_000);
  assert.equal(world.server.spares.length, 0);
}));

test("onlineAgain_socketIsSlow_staysInUse", inWorld(async (world) => {
  const { page } = await viewer(world);
  page.fire("online");
  const spare = await spareAfter(world, 1000);
  await world.time.advance(2000);
  await spare.accept();
  await world.last.reply(world.last.expect("ping"));
  await world.time.advance(5000);
  assert.deepEqual([spare.received, spare.closedWith, world.last.closedWith], [[], 4000, undefined]);
}));

test("onlineAgain_otherFramesArrive_onlyPostponeTheMove", inWorld(async (world) => {
  const { page, rtm } = await viewer(world);
  const calls = [1, 2, 3, 4].map(() => (rtm.ping(), world.last.expect("ping")));
  page.fire("online");
  for (const call of calls) {
    await world.time.advance(900);
    await world.last.reply(call);
  }
  assert.equal(world.server.spares.length, 0);
  // The measured round trip has grown to its maximum of a second.
  await spareAfter(world, 2000);
}));

test("onlineTwice_onlyTheFirstPingIsAnswered_moves", inWorld(async (world) => {
  const { page } = await viewer(world);
  page.fire("online");
  const first = world.last.expect("ping");
  page.fire("online");
  await world.last.reply(first);
  await spareAfter(world, 1000);
}));

for (const shuffleUrls of [undefined, false])
  test(`listOfUrls_${shuffleUrls === false ? "inOrder_clientsStartWithTheFirst" : "byDefault_clientsSpread"}`, inWorld(async (world) => {
    const url = Object.freeze([...URLS, "ws://three/rtm"]);
    const page = await world.page();
    setMaxListeners(0, page.window);
    const { random } = Math;
    Math.random = mulberry32(1);
    for (let i = 0; i < 90; i++) page.client({ url, shuffleUrls, userId: `user-${i}` }).login().catch(() => {});
    Math.random = random;
    await turn();
    const counts = url.map((each) => world.server.connections.filter((connection) => connection.url === each).length);
    if (shuffleUrls !== false) assert.ok(Math.min(...counts) >= 20, `${counts}`);
    else assert.deepEqual(counts, [90, 0, 0]);
  }));

test("behindOneUrl_attemptsThatHangAreReplaced", inWorld(async (world) => {
  await owner(world, URLS[0]);
  const unopened = await spareAfter(world, 4900);
  const unanswered = await spareAfter(world, 500);
  assert.equal((await loginOf(world, unanswered)).attempt, 1);
  assert.equal((await loginOf(world, await spareAfter(world, 2000))).attempt, 2);
  assert.deepEqual([unopened.closedWith, unanswered.closedWith, world.last.closedWith], [4000, 4000, undefined]);
}));

test("newNetworkIsSlowerThanTheOldOne_secondAttemptHasTimeToOpen", inWorld(async (world) => {
  const { grant } = await owner(world, URLS[0]);
  await spareAfter(world, 4900);
  const slow = await spareAfter(world, 500);
  await world.time.advance(1800);
  const login = await loginOf(world, slow);
  await world.time.advance(600);
  await resume(slow, login);
  assert.deepEqual([world.server.spares.length, grant.validForMs()], [2, 7150]);
}));

test("longAttemptHangsToo_theNextOnesGetHalfOfTheTimeLeft", inWorld(async (world) => {
  await owner(world, URLS[0]);
  for (const ms of [4900, 500, 2000, 1200, 600, 500]) await spareAfter(world, ms);
}));

test("grantOutlastsTheSession_attemptsLeaveTimeToMoveWhileItIsOnline", inWorld(async (world) => {
  await owner(world, URLS[0], 60);
  for (const ms of [7500, 500, 2000, 2500, 1250, 625]) await spareAfter(world, ms);
}));

test("muchTimeIsLeft_attemptsDouble", inWorld(async (world) => {
  (await world.page()).client({ url: URLS[0] }).lock.acquireLock(LOCK);
  await turn();
  await world.last.welcome({ offlineAfterMs: 60_000 });
  await world.last.grant(world.last.expect("acquireLock"), 7, { ttl: 60 });
  for (const ms of [7500, 500, 2000, 4000, 8000, 10_000]) await spareAfter(world, ms);
}));

// A spare opens in three round trips, and its login takes a fourth.
for (const [ttl, deadSpares, roundTripMs] of [[10, 0, 660], [10, 2, 200], [10, 2, 380], [10, 3, 180], [10, 4, 80], [15, 0, 800]])
  test(`ttlOf${ttl}_${deadSpares}SparesMeetADeadNode_ownerKeepsItsGrantWithRoundTripsOf${roundTripMs}`, inWorld(async (world) => {
    const { grant } = await owner(world, URLS[0], ttl);
    const { spares } = world.server;
    for (let openingMs = 0; spares.length <= deadSpares || openingMs < 3 * roundTripMs;) {
      const { length } = spares;
      await world.time.advance(10);
      openingMs = spares.length === length ? openingMs + 10 : 0;
      assert.equal(grant.signal.aborted, false);
    }
    const login = await loginOf(world, spares.at(-1));
    await world.time.advance(roundTripMs);
    await resume(spares.at(-1), login);
    assert.ok(grant.validForMs() > 0);
  }));

test("attemptsThatAreRefused_doNotUseUpTheLongOne", inWorld(async (world) => {
  await owner(world, URLS[0]);
  await (await spareAfter(world, 4900)).hangUp(1006);
  await spareAfter(world, 500);
  await (await spareAfter(world, 500)).hangUp(1006);
  await spareAfter(world, 500);
  await spareAfter(world, 2000);
}));

test("onlyTokenIsRefusedOnASpare_clientFails", inWorld(async (world) => {
  const { rtm } = await owner(world);
  const spare = await spareAfter(world, 4900);
  const old = world.last;
  const states = [];
  rtm.addEventListener("linkState", ({ currentState }) => states.push(currentState));
  await spare.refuse(await loginOf(world, spare), -10009);
  assert.deepEqual([states[0], old.closedWith], ["FAILED", 4000]);
}));

// Its id is above that of the login, so the new node takes it for a first copy.
test("requestAfterTheLoginIsRefusedAtTheNewNode_itsOutcomeIsUnknown", inWorld(async (world) => {
  const { rtm } = await owner(world);
  const spare = await spareAfter(world, 4900);
  const login = await loginOf(world, spare);
  let code;
  rtm.lock.removeLock({ ...LOCK, lockName: "m" }).catch((error) => (code = error.code));
  await turn();
  assert.ok(world.last.received.find(({ op }) => op === "removeLock").id > login.id);
  await resume(spare, login);
  while (!code) {
    for (const frame of spare.received.splice(0)) await spare.refuse(frame, -14009);
    await world.time.advance(100);
  }
  assert.equal(code, -14002);
}));

test("clientsOfACrowdedNode_giveEachAttemptLonger", inWorld(async (world) => {
  await owner(world, URLS[0]);
  await world.last.say({ event: "heartbeat", n: 1, acked: 0, quorum: true, spreadMs: 4000 });
  await spareAfter(world, 4900);
  await spareAfter(world, 2000);
}));

test("waiterOnASlowNetwork_givesEachAttemptLonger_thoughItHasHadNoReply", inWorld(async (world) => {
  const rtm = (await world.page()).client({ url: URLS[0] });
  rtm.lock.acquireLock({ ...LOCK, retry: true });
  await world.time.advance(900);
  await world.last.welcome();
  await spareAfter(world, 7500);
  await spareAfter(world, 1800);
}));

test("waiterWhoseLoginHasStalledOnce_waitsAtMostFourSecondsForTheNextOne", inWorld(async (world) => {
  const rtm = (await world.page()).client({ url: URLS[0] });
  rtm.lock.acquireLock({ ...LOCK, retry: true });
  await world.time.advance(1500);
  await world.last.welcome();
  await loginOf(world, await spareAfter(world, 7500));
  await spareAfter(world, 4000);
}));

test("ownerOnASlowNetwork_waitsFourBaseTimeoutsForALogin", inWorld(async (world) => {
  const rtm = (await world.page()).client({ url: URLS[0] });
  rtm.lock.acquireLock(LOCK);
  await world.time.advance(800);
  await world.last.welcome();
  await world.time.advance(200);
  await world.last.grant(world.last.expect("acquireLock"), 7, { ttl: 60 });
  await loginOf(world, await spareAfter(world, 7500));
  await spareAfter(world, 4000);
}));

test("waiterReconnectsToAFrozenNode_triesOthersWhileItHasItsPlace", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn({ url: URLS });
  rtm.lock.acquireLock({ ...LOCK, retry: true });
  await world.last.hangUp(1006);
  assert.equal((await spareAfter(world, 5000)).url, URLS[0]);
  for (const ms of [1000, 2000, 1000]) await spareAfter(world, ms);
}));

test("ownLoginThatClosesTheOldConnection_endsNoGrant", inWorld(async (world) => {
  const { rtm, grant } = await owner(world);
  const spare = await spareAfter(world, 4900);
  const login = await loginOf(world, spare);
  await world.last.hangUp(4409);
  await resume(spare, login);
  assert.deepEqual([rtm.linkState, grant.signal.aborted], ["CONNECTED", false]);
  await spare.hangUp(4409);
  assert.equal(rtm.linkState, "FAILED", "this one was another client's");
}));

test("afterALoginWithoutAReply_oldHeartbeatsProveNothing_andTheMoveGoesOn", inWorld(async (world) => {
  const { grant } = await owner(world);
  const spare = await spareAfter(world, 4900);
  await loginOf(world, spare);
  await spare.hangUp(1006);
  await world.last.beat(1, 0);
  await world.last.beat(2, 1);
  assert.equal(grant.validForMs(), 4650);
  await spareAfter(world, 250);
  await world.last.hangUp(4409);
  await world.time.advance(0);
  await world.last.comeBack(HELD);
  assert.equal(grant.validForMs(), 9800);
}));

test("reconnectOnASlowNetwork_isNotCutShortByItsSpares", inWorld(async (world) => {
  const { grant } = await owner(world);
  await world.last.hangUp(1001);
  await spareAfter(world, 4900);
  await world.time.advance(4000);
  await world.last.comeBack(HELD);
  assert.equal(grant.signal.aborted, false);
  assert.ok(world.server.spares.every(({ closedWith }) => closedWith));
}));

for (const [who, ms] of [["waiter", 7500], ["idleClient", 15_000]])
  test(`${who}_atANodeWithoutQuorum_movesAfterTheOwners`, inWorld(async (world) => {
    const rtm = await (await world.page()).loggedIn({ url: URLS });
    if (who === "waiter") rtm.lock.acquireLock({ ...LOCK, retry: true });
    await world.last.beat(1, 0, false);
    await world.time.advance(5000);
    await world.last.beat(2, 1, true);
    await world.time.advance(5000);
    await world.last.beat(3, 2, false);
    assert.equal((await spareAfter(world, ms - 5000)).url, URLS[1]);
  }));
