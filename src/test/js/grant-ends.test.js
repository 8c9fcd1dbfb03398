// SPDX-License-Identifier: Apache-2.0
/** A grant is trusted until the earliest end that the client knows of, and while the heartbeats list it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { now } from "../../main/js/base/clock.js";
import { createGrants } from "../../main/js/locks/grants.js";
import { inWorld, standing } from "./support/page.js";
import { LOCK, granted, turn } from "./support/scripted-server.js";

const HELD = { ...LOCK, fencingToken: 7 };
const STATED = { mode: "exclusive", ttl: 300 };
const event = (type, more) => ({ event: "session", type, ...HELD, ...more });
const listed = (more) => ({ locks: [{ ...HELD, ownerOnline: true, ...more }] });

const loggedIn = (story) => inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn({}, { offlineAfterMs: 1e9 });
  const service = world.last;
  const acquire = async (reply, options) => {
    const acquired = rtm.lock.acquireLock({ ...LOCK, ...options });
    const [grant] = await Promise.all([acquired, service.grant(service.expect("acquireLock"), 7, reply)]);
    return grant;
  };
  await story({ world, time: world.time, rtm, service, acquire });
});

test("longestTimeToHold_endsTheGrantInSilence_andWithLockGivesItBack", loggedIn(async ({ time, rtm, service }) => {
  const held = rtm.lock.withLock(LOCK, ({ signal }) => new Promise((resolve) => signal.addEventListener("abort", resolve)));
  const outcome = assert.rejects(held, { detail: { cause: "MAX_HOLD" } });
  await service.grant(service.expect("acquireLock"), 7, { ...STATED, endsInMs: 3000 });
  await time.advance(2539);
  service.expectNothing();
  await time.advance(1);
  await service.reply(service.expect("releaseLock", HELD));
  await outcome;
}));

test("grantNearItsEnd_asksTheShardNothing", loggedIn(async ({ service, acquire }) => {
  await acquire({ ...STATED, endsInMs: 3000 });
  await service.beat(1, 0);
  service.expect("heartbeat");
  service.expectNothing();
}));

test("nodeThatStatesNoMode_isTooOld_andGetsItsLockBack", loggedIn(async ({ service, acquire }) => {
  await assert.rejects(acquire({ mode: undefined }), { errorCode: -14001, retryable: false, message: /upgrade the service to 1.4.0/ });
  service.expect("releaseLock", HELD);
}));

test("notice_endsTheGrant_asRevoked_alsoWhenItComesBeforeTheReply", loggedIn(async ({ time, rtm, service }) => {
  const acquired = rtm.lock.acquireLock(LOCK);
  await time.advance(100);
  const notice = event("LOCK_ENDING", { endsInMs: 3000, revokedBy: "bob", reason: "print" });
  await service.say(notice, granted(service.expect("acquireLock"), 7, { ...STATED, endsInMs: 3200 }));
  const grant = await acquired;
  assert.equal(grant.validForMs(), 2540);
  await time.advance(2540);
  assert.deepEqual(grant.signal.reason.detail, { cause: "REVOKED", revokedBy: "bob", reason: "print" });
}));

test("withdrawnNotice_withoutAnotherEnd_leavesTheTtl", loggedIn(async ({ service, acquire }) => {
  const grant = await acquire(STATED);
  await service.say(event("LOCK_ENDING", { endsInMs: 3000, revokedBy: "bob" }), event("LOCK_KEPT"));
  assert.equal(grant.validForMs(), 294_000);
  service.expectNothing();
}));

test("eventThatStatesALaterEnd_mayBeOld_soTheShardIsAsked", loggedIn(async ({ service, acquire }) => {
  const grant = await acquire({ ...STATED, endsInMs: 60_000 });
  await service.say(event("LOCK_ENDING", { endsInMs: 3000, revokedBy: "bob" }), event("LOCK_KEPT", { endsInMs: 60_000 }));
  assert.equal(grant.validForMs(), 2540);
  await service.reply(service.expect("getLock"), listed({ endsInMs: 40_000 }));
  assert.equal(grant.validForMs(), 38_800);
}));

test("withdrawnNotice_whoseEndComesBeforeTheShardAnswers_isNoMaxHold", loggedIn(async ({ time, service, acquire }) => {
  const grant = await acquire({ ...STATED, endsInMs: 60_000 });
  await service.say(event("LOCK_ENDING", { endsInMs: 3000, revokedBy: "bob" }), event("LOCK_KEPT", { endsInMs: 60_000 }));
  await time.advance(3000);
  assert.equal(grant.signal.reason.detail.cause, "UNCERTAIN");
}));

test("grantWhoseEndHasPassedWhenItArrives_isRefused_alsoAfterALongSilence", loggedIn(async ({ time, rtm, service }) => {
  const refused = assert.rejects(rtm.lock.acquireLock(LOCK), { detail: { cause: "MAX_HOLD" }, retryable: true });
  await time.advance(2000);
  await service.grant(service.expect("acquireLock"), 7, { ...STATED, endsInMs: 300, waitedMs: 2000 });
  await refused;
}));

test("replyToAnEarlierRequest_doesNotMoveTheEndLater", loggedIn(async ({ time, rtm, service, acquire }) => {
  const grant = await acquire(STATED);
  rtm.lock.acquireLock(LOCK);
  await time.advance(100);
  await service.say(event("LOCK_ENDING", { endsInMs: 3000, revokedBy: "bob" }));
  await service.grant(service.expect("acquireLock"), 7, STATED);
  assert.equal(grant.validForMs(), 2540);
}));

test("acquireOfTheOwner_capsTheEnd_fromWhenItIsSent_alsoWhenItIsGivenUp", loggedIn(async ({ rtm, service, acquire }) => {
  const grant = await acquire(STATED);
  const leaving = new AbortController();
  rtm.lock.acquireLock({ ...LOCK, maxHoldSeconds: 5, signal: leaving.signal }).catch(() => {});
  assert.equal(grant.validForMs(), 4500);
  leaving.abort();
  await service.grant(service.expect("acquireLock"), 7, { ...STATED, endsInMs: 5000 });
  assert.equal(grant.validForMs(), 4500);
}));

test("shortHoldAfterALongWait_isHandedOut_withTheBoundOfTheShard", loggedIn(async ({ time, rtm, service }) => {
  const acquired = rtm.lock.acquireLock({ ...LOCK, retry: true, mode: "shared" });
  await time.advance(200_000);
  await service.grant(service.expect("acquireLock"), 7, { ...STATED, mode: "shared", waitedMs: 200_000, endsInMs: 3000 });
  assert.equal((await standing(acquired)).state, "open");
  const holders = [{ fencingToken: 6, online: true }, { fencingToken: 7, online: true, endsInMs: 2000 }];
  await service.reply(service.expect("getLock"), listed({ fencingToken: 6, endsInMs: 90_000, holders }));
  assert.equal((await acquired).validForMs(), 1560);
}));

test("loginAndTicket_stateTheEnd", loggedIn(async ({ world, time, service, acquire }) => {
  const grant = await acquire(STATED);
  await service.hangUp(1001);
  await time.advance(0);
  await world.last.comeBack({ held: [{ ...HELD, mode: "exclusive", endsInMs: 5000 }] });
  assert.equal(grant.validForMs(), 4500);
  grant.ticket();
  await world.last.reply(world.last.expect("getTicket"), { ticket: "t", endsInMs: 10_000 });
  assert.equal(grant.validForMs(), 9400);
}));

test("heartbeat_endsAGrantThatItsListLacks_andSaysNothingWithoutAList", loggedIn(async ({ service, acquire }) => {
  const grant = await acquire(STATED);
  const beat = (n, held) => service.say({ event: "heartbeat", n, acked: n - 1, quorum: true, held });
  await beat(1, [HELD]);
  await beat(2, undefined);
  assert.equal(grant.signal.aborted, false);
  await beat(3, [{ ...HELD, lockName: "other" }]);
  assert.equal(grant.signal.aborted, true);
}));

test("cancelOfAnAbortedAcquire_namesIt", loggedIn(async ({ rtm, service }) => {
  const leaving = new AbortController();
  rtm.lock.acquireLock({ ...LOCK, retry: true, signal: leaving.signal }).catch(() => {});
  const { id } = service.expect("acquireLock");
  leaving.abort();
  service.expect("cancelAcquire", { acquireId: id });
}));

for (const errorCode of [0, -14006])
  test(`listBehindARepeatedRelease_answered${-errorCode}_isGranted`, loggedIn(async ({ world, time, rtm, service }) => {
    rtm.lock.releaseLock(LOCK).catch(() => {});
    const release = service.expect("releaseLock");
    const acquired = rtm.lock.acquireLock({ channel: "c", lockNames: ["first", "l"], retry: true });
    await service.refuse(release, -14009);
    await time.advance(1000);
    await service.hangUp(1001);
    await time.advance(0);
    await world.last.comeBack();
    await world.last.refuse(world.last.expect("releaseLock", { acquireId: release.id }), errorCode);
    const locks = [{ lockName: "first", fencingToken: 6, ttl: 30 }, { lockName: "l", fencingToken: 7, ttl: 30 }];
    const reply = { channel: "c", channelType: "MESSAGE", mode: "exclusive", waitedMs: 500, locks };
    await world.last.reply(world.last.expect("acquireLock"), reply);
    assert.deepEqual((await acquired).locks.map(({ signal }) => signal.aborted), [false, false]);
    await turn();
    world.last.expectNothing();
  }));

test("releaseOfAnOldGrant_doesNotHideThatAReleaseByNameCrossedTheAcquire", loggedIn(async ({ rtm, service }) => {
  const outcome = assert.rejects(rtm.lock.acquireLock(LOCK), { detail: { cause: "LOST" } });
  const acquire = service.expect("acquireLock");
  for (const fencingToken of [undefined, 6]) {
    rtm.lock.releaseLock({ ...LOCK, fencingToken });
    await service.reply(service.expect("releaseLock"));
  }
  await service.grant(acquire, 7);
  await outcome;
}));

test("smallJumpOfTheClock_delaysTheAbort_byNoMoreThanTheJump", loggedIn(async ({ time, acquire }) => {
  const { signal } = await acquire({ ttl: 10 });
  let isTold = false;
  signal.addEventListener("abort", () => (isTold = true));
  await time.advance(9000);
  time.sleep(250);
  await time.advance(800);
  assert.equal(isTold, true);
}));

test("grantsAndFrames_doNotWalkTheOtherGrants", () => inWorld(async () => {
  const COUNT = 200;
  const login = { heartbeatMs: () => 5000, roundTripMs: () => 0, isLoginPartial: () => false };
  const grants = createGrants({ ...login, askShard: async () => {}, isLeaving: () => false, acquires: () => [], onEnd: assert.fail });
  const acquire = (lockName) => {
    const reply = { ...HELD, ...STATED, lockName, waitedMs: 0 };
    grants.check();
    grants.onAcquired([reply], now());
    grants.add(reply, now());
  };
  acquire("first");
  const first = grants.get({ ...HELD, lockName: "first" });
  const { base } = first;
  let looks = 0;
  Object.defineProperty(first, "base", { get: () => (looks++, base) });

  for (let i = 0; i < COUNT; i++) acquire(`cell ${i}`);

  assert.ok(looks <= 1, `${looks} looks at the first grant`);
}));
