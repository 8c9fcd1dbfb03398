// SPDX-License-Identifier: Apache-2.0
/** `rtm-locks/testing`, as the test of an app uses it. ServiceInMemoryTest compares its frames with those of a node. */
import assert from "node:assert/strict";
import { mock, test } from "node:test";
import RTM from "../../main/js/rtm-locks.js";
import { LockService } from "../../main/js/testing/index.js";
import { estimateOf } from "../../main/js/testing/queue-notifier.js";

const SEAT = { channel: "room", lockName: "seat-12", create: true };

/** Runs a test with a service of its own. */
const withService = (options, story) => async () => {
  const service = new LockService(options);
  try {
    await story(service);
  } finally {
    await service.stop();
  }
};

const withClock = (story) => withService({ fakeTimers: true }, story);

const causeOf = ({ signal }) => signal.aborted && signal.reason.detail.cause;

test("revoke_takesTheLock_andTheNextWaiterHasIt", withService({}, async (service) => {
  const [alice, bob] = await Promise.all([service.login("alice"), service.login("bob")]);
  const first = await alice.lock.acquireLock(SEAT);
  const waiting = bob.lock.acquireLock({ ...SEAT, retry: true });

  await service.revoke(SEAT);

  assert.equal(causeOf(first), "REVOKED");
  assert.ok((await waiting).fencingToken > first.fencingToken);
}));

test("commit_insideWithLock_writesBeforeTheNextOwnerStarts", withService({}, async (service) => {
  const alice = await service.login("alice");
  const increment = () => alice.lock.withLock(SEAT, async (grant) => {
    const { metadata } = await alice.storage.getChannelMetadata({ channel: "room" });
    await alice.lock.commitLock({ ...grant, storage: [{ key: "count", value: `${Number(metadata.count?.value ?? 0) + 1}` }] });
    assert.equal(causeOf(grant), "RELEASED");
  });

  await Promise.all([increment(), increment(), increment()]);

  assert.equal((await alice.storage.getChannelMetadata({ channel: "room" })).metadata.count.value, "3");
}));

test("commit_ofSeveralLocks_removesThem_orReleasesThemIfItIsRefused", withService({}, async (service) => {
  const [alice, bob] = await Promise.all([service.login("alice"), service.login("bob")]);
  const seats = { channel: "room", lockNames: ["a", "b"], create: true, retry: true };
  const sale = { storage: [{ key: "sold", value: "a b" }], then: "remove" };
  const first = await alice.lock.acquireLock(seats);

  await assert.rejects(alice.lock.commitLock({ ...first, ...sale, majorRevision: 7 }), { errorCode: -12014 });
  const second = await bob.lock.acquireLock(seats);
  await bob.lock.commitLock({ ...second, ...sale });

  assert.deepEqual([first, second].map(causeOf), ["RELEASED", "RELEASED"]);
  assert.deepEqual((await alice.lock.getLock({ channel: "room" })).locks, []);
}));

test("expire_takesTheLock_withoutTime", withService({}, async (service) => {
  const alice = await service.login("alice");
  const grant = await alice.lock.acquireLock(SEAT);
  await service.expire(SEAT);
  assert.equal(causeOf(grant), "OFFLINE");
  await assert.rejects(service.expire(SEAT), /nobody owns the lock 'seat-12'/);
}));

test("disconnect_startsTheTtl_andReconnectInTimeKeepsTheLock", withClock(async (service) => {
  const [alice, bob] = await Promise.all([service.login("alice"), service.login("bob")]);
  const grant = await alice.lock.acquireLock(SEAT);

  await service.disconnect("alice");
  assert.equal(alice.linkState, "DISCONNECTED");
  await service.advance(9000);
  await service.reconnect("alice");

  assert.equal(alice.linkState, "CONNECTED");
  assert.equal(grant.signal.aborted, false);
  await service.disconnect("alice");
  await service.advance(10_000);
  assert.equal(causeOf(grant), "UNCERTAIN");
  assert.equal((await bob.lock.acquireLock(SEAT)).owner, "bob");
}));

test("freeze_isNoticedAfter15Seconds_andThawTellsWhatWasLost", withClock(async (service) => {
  const [alice, bob] = await Promise.all([service.login("alice"), service.login("bob")]);
  const lost = [];
  alice.addEventListener("lockLost", ({ cause }) => lost.push(cause));
  await alice.lock.acquireLock(SEAT);
  const start = Date.now();
  const waiting = bob.lock.acquireLock({ ...SEAT, retry: true }).then(() => Date.now() - start);

  await service.freeze("alice");
  await service.advance(60_000);
  assert.equal(await waiting, 25_000);
  assert.deepEqual(lost, []);
  await service.thaw("alice");
  await service.advance(20_000);

  assert.deepEqual(lost, ["OFFLINE"]);
  assert.equal(alice.linkState, "CONNECTED");
}));

test("revoke_saysWhoAndWhy", withService({}, async (service) => {
  const alice = await service.login("alice");
  const grant = await alice.lock.acquireLock(SEAT);
  await service.revoke({ ...SEAT, revokedBy: "Ms Lee", reason: "the exam is over" });
  assert.deepEqual(grant.signal.reason.detail, { cause: "REVOKED", revokedBy: "Ms Lee", reason: "the exam is over" });
}));

test("waiterAsks_andTheOwnerHandsTheLockOver", withClock(async (service) => {
  const [alice, bob, carol] = await Promise.all(["alice", "bob", "carol"].map((user) => service.login(user)));
  const heard = [];
  const onWanted = ({ next, queue }) => heard.push([next, ...queue.map(({ message }) => message)]);
  const grant = await alice.lock.acquireLock({ ...SEAT, onWanted });
  bob.lock.acquireLock({ ...SEAT, retry: true }).catch(() => {});
  const waiting = carol.lock.acquireLock({ ...SEAT, retry: true });
  await carol.lock.askForLock({ ...SEAT, message: "May I?" });
  await service.advance(1000);
  assert.deepEqual(heard.at(-1), ["bob", undefined, "May I?"]);

  await assert.rejects(grant.handOver("dave"), { detail: { cause: "NOT_WAITING", owner: "alice", since: grant.timestamp, waiters: 2 } });
  assert.equal(grant.signal.aborted, false);
  await grant.handOver("carol");
  assert.equal((await waiting).owner, "carol");
  assert.equal(causeOf(grant), "RELEASED");
}));

for (const [to, endsInMs] of [["alice", 40_000], ["bob", 100_000]]) {
  test(`handOver_fromAliceTo_${to}_leaves${endsInMs}MsOfTheMaximumHoldTime`, withClock(async (service) => {
    const [first, second] = await Promise.all([service.login("alice"), service.login(to)]);
    await first.lock.setLock({ channel: SEAT.channel, lockName: SEAT.lockName, maxHoldSeconds: 100 });
    const grant = await first.lock.acquireLock(SEAT);
    const waiting = second.lock.acquireLock({ ...SEAT, retry: true });
    await service.advance(60_000);

    await grant.handOver(to);

    assert.equal((await waiting).endsInMs, endsInMs);
  }));
}

test("handOver_ofALockWithoutALimit_givesTheSameUserTheTimeThatItAskedFor", withClock(async (service) => {
  const [first, second] = await Promise.all([service.login("alice"), service.login("alice")]);
  const grant = await first.lock.acquireLock({ ...SEAT, maxHoldSeconds: 100 });
  const waiting = second.lock.acquireLock({ ...SEAT, retry: true, maxHoldSeconds: 200 });
  await service.advance(60_000);

  await grant.handOver("alice");

  assert.equal((await waiting).endsInMs, 200_000);
}));

test("takeOver_givesTheOwnerTime_andTheLockToTheCaller", withClock(async (service) => {
  const [alice, bob, carol] = await Promise.all(["alice", "bob", "carol"].map((userId) => service.login(userId)));
  const told = [];
  alice.addEventListener("session", ({ type, endsInMs, revokedBy, reason }) => told.push([type, endsInMs, revokedBy, reason]));
  const grant = await alice.lock.acquireLock(SEAT);
  const waiting = bob.lock.acquireLock({ ...SEAT, retry: true });
  const takeOver = () =>
    carol.lock.acquireLock({ ...SEAT, retry: true, takeOver: { noticeSeconds: 20, reason: "It goes to print." } });

  const given = takeOver();
  await service.advance(5000);
  await carol.lock.cancelAcquire(SEAT);
  await assert.rejects(given, ({ detail }) => detail.cause === "CANCELLED");
  const taken = takeOver();
  await service.advance(15_000);
  await service.disconnect("carol");
  await service.advance(5000);
  assert.equal(grant.signal.aborted, true);
  assert.equal((await bob.lock.getLock(SEAT)).locks[0].owner, "alice");
  await service.reconnect("carol");

  assert.equal((await taken).owner, "carol");
  assert.equal(causeOf(grant), "REVOKED");
  const ending = ["LOCK_ENDING", 20_000, "carol", "It goes to print."];
  const lost = ["LOCK_LOST", undefined, "carol", "It goes to print."];
  assert.deepEqual(told, [ending, ["LOCK_KEPT", undefined, undefined, undefined], ending, lost]);
  await carol.lock.releaseLock(SEAT);
  assert.equal((await waiting).owner, "bob");
}));

test("waiter_isToldHowLongItTakes_fromTheTimesOfTheLastOwners", withClock(async (service) => {
  const [alice, bob] = await Promise.all([service.login("alice"), service.login("bob")]);
  const heard = [];
  for (let i = 0; i < 4; i++) {
    const grant = await alice.lock.acquireLock(SEAT);
    const waiting = bob.lock.acquireLock({ ...SEAT, retry: true, onWaiting: ({ expectedWaitMs }) => heard.push(expectedWaitMs) });
    await service.advance(10_000);
    await alice.lock.releaseLock(grant);
    const next = await waiting;
    await service.advance(10_000);
    await bob.lock.releaseLock(next);
  }
  assert.deepEqual(heard, [undefined, undefined, 10_000, 10_000]);

  await alice.lock.acquireLock(SEAT);
  bob.lock.acquireLock({ ...SEAT, retry: true, onWaiting: ({ expectedWaitMs }) => heard.push(expectedWaitMs) }).catch(() => {});
  await service.advance(30_000);
  assert.deepEqual(heard.slice(4), [10_000, undefined], "alice keeps it longer than anybody before");
}));

test("estimate_endingWithinAMillisecond_isValidForAWholeOne", () =>
  assert.equal(estimateOf([10, 10, 10], { since: 0 }, 10.999).validMs, 1));

test("writeWithAnEmptyTicket_isRefused", withService({}, async (service) => {
  const backend = await service.login("backend");
  const write = backend.storage.setChannelMetadata({ channel: "room", data: [{ key: "title", value: "Hamlet" }], ticket: "" });
  await assert.rejects(write, { errorCode: -12008, message: "the ticket was refused: it is empty" });
}));

test("refuseNext_refusesOnce", withService({}, async (service) => {
  const alice = await service.login("alice");
  service.refuseNext("setLock", -14010);
  service.refuseNext("setLock", -14001, "TOO_MANY_LOCKS");
  await assert.rejects(alice.lock.setLock(SEAT), { errorCode: -14010, retryable: false, operation: "RTMSetLockOperation" });
  await assert.rejects(alice.lock.setLock(SEAT), { errorCode: -14001, detail: { cause: "TOO_MANY_LOCKS" } });
  await alice.lock.setLock(SEAT);
}));

test("settings_areThoseOfANode", withService({ settings: { "limits.waitersPerLock": 0 } }, async (service) => {
  const [alice, bob] = await Promise.all([service.login("alice"), service.login("bob")]);
  await alice.lock.acquireLock(SEAT);
  await assert.rejects(bob.lock.acquireLock({ ...SEAT, retry: true }), ({ detail }) => detail.cause === "QUEUE_FULL");
  const message = /unknown setting waitersPerLock; expected one of .*limits.waitersPerLock/;
  assert.throws(() => new LockService({ settings: { waitersPerLock: 0 } }), message);
}));

test("advance_withoutFakeTimers_saysWhatToDo", withService({}, async (service) => {
  await assert.rejects(service.advance(1), /fakeTimers: true/);
}));

test("fakeTimers_moveTheAppsOwn_untilStop", async () => {
  const real = { setTimeout, setInterval, Date, now: performance.now };
  const service = new LockService({ fakeTimers: true });
  const ran = [];
  const interval = setInterval((what) => ran.push(what), 1000, "interval");
  const timer = setTimeout(() => ran.push("never"), 1500);
  setTimeout(() => clearTimeout(timer), 1000).unref();
  const start = new Date();

  await service.advance(2000);
  clearInterval(interval);
  await service.advance(2000);

  assert.deepEqual(ran, ["interval", "interval"]);
  assert.equal(new Date() - start, 4000);
  assert.ok(new Date(0) instanceof Date && typeof Date() === "string");
  await service.stop();
  assert.deepEqual({ setTimeout, setInterval, Date, now: performance.now }, real);
});

/** Node's move `Date` and timers, but not `performance.now`: to the SDK that looks like a machine that slept. */
test("timersOfTheTestTool_moveTheService", async () => {
  mock.timers.enable({ apis: ["setTimeout", "Date"], now: Date.now() });
  const service = new LockService();
  const [alice, bob] = await Promise.all([service.login("alice"), service.login("bob")]);
  const grant = await alice.lock.acquireLock(SEAT);
  const waiting = bob.lock.acquireLock({ ...SEAT, retry: true });
  await service.disconnect("alice");
  mock.timers.tick(10_000);
  assert.equal((await waiting).owner, "bob");
  assert.equal(grant.signal.aborted, true);
  await service.stop();
  mock.timers.reset();
});

test("stop_endsClientsForGood", async () => {
  const service = new LockService();
  const alice = await service.login("alice");
  await service.stop();
  assert.equal(alice.linkState, "FAILED");
});

for (const fault of ["disconnect", "freeze"]) {
  test(`stop_after_${fault}_endsTheClientToo`, withService({}, async (service) => {
    const alice = await service.login("alice");
    await service[fault]("alice");
    await service.stop();
    assert.equal(alice.linkState, "FAILED");
  }));
}

test("stop_endsAClientOfTheApp_atItsNextAttemptToReconnect", withClock(async (clock) => {
  const service = new LockService();
  const alice = new RTM({ url: "ws://app.test/rtm", userId: "alice", WebSocket: service.WebSocket });
  await alice.login();
  await service.disconnect("alice");
  await service.stop();
  await clock.advance(60_000);
  assert.equal(alice.linkState, "FAILED");
}));

test("stop_endsADisconnectedClient_whoseSessionIsForgotten", withClock(async (clock) => {
  const service = new LockService({ settings: { "session.rememberedMs": 30_000 } });
  const alice = await service.login("alice");
  await service.disconnect("alice");
  await clock.advance(60_000);
  await service.stop();
  assert.equal(alice.linkState, "FAILED");
}));

test("stop_calledAgain_leavesTheClockOfALaterServiceAlone", async () => {
  const first = new LockService({ fakeTimers: true });
  await first.stop();
  await withClock(async (second) => {
    const start = Date.now();
    await first.stop();
    await second.advance(60_000);
    assert.equal(Date.now() - start, 60_000);
  })();
});

test("stop_ofTwoServicesInTheOrderOfTheirCreation_restoresTheRealTimers", async () => {
  const real = { setTimeout, Date, now: performance.now };
  const services = [new LockService({ fakeTimers: true }), new LockService({ fakeTimers: true })];
  for (const service of services) await service.stop();
  assert.deepEqual({ setTimeout, Date, now: performance.now }, real);
});

test("advance_byAFractionOfAMillisecond_leavesTimesAndTokensWhole", withClock(async (service) => {
  const alice = await service.login("alice");
  await service.advance(1000 / 60);
  const grant = await alice.lock.acquireLock(SEAT);
  assert.deepEqual([grant.fencingToken % 1, grant.timestamp % 1], [0, 0]);
  await alice.lock.releaseLock(grant);
}));

test("advance_withoutANumber_isRefused_andLeavesTheClockAlone", withClock(async (service) => {
  const start = Date.now();
  await assert.rejects(service.advance(), /number of milliseconds/);
  assert.equal(Date.now(), start);
}));

// Frames that the SDK hides from an app

const { channel, lockName } = SEAT;

/** A connection without the SDK. `ask` returns the reply, or nothing while the request waits. */
const connect = async (service, userId, login = {}) => {
  const socket = new service.WebSocket("ws://memory/rtm");
  const frames = [];
  let lastId = 0;
  const ask = async (op, fields = {}) => {
    const { id = ++lastId } = fields;
    socket.send(JSON.stringify({ id, op, channel, ...(!fields.lockNames && { lockName }), create: true, ...fields }));
    await service.advance(0);
    return frames.find((frame) => frame.id === id);
  };
  socket.onmessage = ({ data }) => frames.push(JSON.parse(data));
  socket.onclose = ({ code }) => frames.push({ closedWith: code });
  await service.advance(0);
  const events = (type) => frames.filter((frame) => (frame.type ?? frame.event) === type);
  return { socket, frames, ask, events, login: await ask("login", { userId, ...login }) };
};

const connectAll = (service, ...users) => Promise.all(users.map((userId) => connect(service, userId)));
const viewOf = async ({ ask }, name = lockName) => (await ask("getLock", { withQueue: true })).locks.find((lock) => lock.lockName === name);
const queueOf = async (client) => (await viewOf(client)).queue.map(({ userId }) => userId);

const DAY_MS = 86_400_000;
const RARE_HEARTBEATS = { "session.heartbeatMs": DAY_MS, "session.offlineAfterMs": 3 * DAY_MS };

test("maximumHoldTime_longerThanATimerCanWait_ends", withService({ fakeTimers: true, settings: RARE_HEARTBEATS }, async (service) => {
  const alice = await connect(service, "alice");
  await alice.ask("acquireLock", { maxHoldSeconds: (60 * DAY_MS) / 1000 });
  await service.advance(60 * DAY_MS - 1);
  assert.deepEqual(alice.events("LOCK_LOST"), []);
  await service.advance(1);
  assert.equal(alice.events("LOCK_LOST")[0]?.cause, "MAX_HOLD");
}));

const THREE_LOCKS = { fakeTimers: true, settings: { "limits.locksPerChannel": 3 } };

test("fullChannel_dropsItsLongestUnusedLock", withService(THREE_LOCKS, async (service) => {
  const alice = await connect(service, "alice");
  const names = async () => (await alice.ask("getLock")).locks.map((lock) => lock.lockName);
  for (const name of ["a", "b", "c"]) await alice.ask("acquireLock", { lockName: name });
  for (const name of ["c", "b", "a"]) await alice.ask("releaseLock", { lockName: name });

  assert.equal((await alice.ask("acquireLock", { lockNames: ["c", "d"] })).errorCode, 0);
  assert.deepEqual(await names(), ["a", "c", "d"]);
  assert.equal((await alice.ask("acquireLock", { lockNames: ["e", "f"] })).detail.cause, "TOO_MANY_LOCKS");
  assert.deepEqual(await names(), ["a", "c", "d"]);
}));

const ONE_IN_FLIGHT = { fakeTimers: true, settings: { "limits.inFlightPerSession": 1 } };

test("limitOfRequestsInFlight_refusesNothingThatKeepsOrFreesALock", withService(ONE_IN_FLIGHT, async (service) => {
  const [alice, bob] = await connectAll(service, "alice", "bob");
  await alice.ask("acquireLock");
  await bob.ask("acquireLock", { lockName: "own" });
  await bob.ask("acquireLock", { retry: true });

  assert.equal((await bob.ask("acquireLock", { lockName: "other" })).errorCode, -10021);
  assert.equal((await bob.ask("acquireLock", { lockName: "own" })).errorCode, 0);
  assert.equal((await bob.ask("releaseLock", { lockName: "own" })).errorCode, 0);
  assert.equal((await bob.ask("cancelAcquire")).cancelled, true);
}));

test("grantsAndWaits_stateTheirModeAndLatestEnd", withClock(async (service) => {
  const [alice, bob] = await connectAll(service, "alice", "bob");
  const grant = await alice.ask("acquireLock", { mode: "shared", maxHoldSeconds: 100 });
  const list = await alice.ask("acquireLock", { lockNames: ["a", "b"], maxHoldSeconds: 50 });
  assert.deepEqual([grant.mode, grant.endsInMs, list.mode, list.locks[1].endsInMs], ["shared", 100_000, "exclusive", 50_000]);
  await bob.ask("acquireLock", { lockName: "a", retry: true, timeoutMs: 9000, takeOver: { noticeSeconds: 20 } });
  await service.advance(1000);

  assert.equal((await viewOf(bob)).holders[0].endsInMs, 99_000);
  assert.equal((await alice.ask("getTicket", { lockName: "b" })).endsInMs, 49_000);
  const [{ held }, { waiting }] = await Promise.all([alice, bob].map(async ({ login: { userId, resumeToken } }) =>
    (await connect(service, userId, { resumeToken })).login));
  assert.deepEqual(held.map(({ mode, endsInMs }) => [mode, endsInMs]), [["shared", 99_000], ["exclusive", 19_000], ["exclusive", 49_000]]);
  assert.deepEqual(waiting.map(({ mode, endsInMs, takeOver }) => [mode, endsInMs, takeOver]), [["exclusive", 8000, true]]);
}));

test("setLock_thatChangesTheLongestHold_tellsTheOwner", withClock(async (service) => {
  const alice = await connect(service, "alice");
  await alice.ask("acquireLock");
  for (const maxHoldSeconds of [0, 100, 0]) await alice.ask("setLock", { ifExists: "update", maxHoldSeconds });
  assert.deepEqual(alice.events("LOCK_KEPT").map(({ endsInMs }) => endsInMs), [100_000, undefined]);
}));

test("acquireId_keepsAReleaseAndACancelFromEndingSomethingLater", withClock(async (service) => {
  const [alice, bob] = await connectAll(service, "alice", "bob");
  await alice.ask("acquireLock", { id: 20 });
  await alice.ask("acquireLock", { id: 21 });
  await bob.ask("acquireLock", { id: 20, retry: true });

  assert.equal((await bob.ask("cancelAcquire", { acquireId: 19 })).cancelled, false);
  assert.equal((await bob.ask("cancelAcquire", { acquireId: 20 })).cancelled, true);
  assert.equal((await alice.ask("releaseLock", { acquireId: 20 })).errorCode, -14006);
  assert.equal((await alice.ask("releaseLock", { acquireId: 21 })).errorCode, 0);
}));

test("login_withALowerAttempt_isRefusedAndDisturbsNothing", withClock(async (service) => {
  const { resumeToken } = (await connect(service, "alice")).login;
  const second = await connect(service, "alice", { resumeToken, attempt: 2 });
  const late = await connect(service, "alice", { resumeToken, attempt: 1 });

  assert.deepEqual([late.login.errorCode, late.login.detail.cause, late.frames.at(-1).closedWith], [-14009, "OUTDATED_LOGIN", 1013]);
  assert.equal((await second.ask("ping")).errorCode, 0);
  assert.equal((await connect(service, "alice", { resumeToken: second.login.resumeToken, attempt: 1 })).login.resumed, true);
}));

test("request_repeatedAfterALongOutage_getsItsFirstReply", withClock(async (service) => {
  const alice = await connect(service, "alice");
  await alice.ask("setLock", { id: 20 });
  alice.socket.break();
  await service.advance(120_000);
  const again = await connect(service, "alice", { resumeToken: alice.login.resumeToken });
  assert.equal((await again.ask("setLock", { id: 20 })).errorCode, 0);
}));

for (const [code, announcesLeave, keptMs] of [[1000, true, 10_000], [1001, true, 10_000], [4001, true, 2000], [1001, false, 2000]])
  test(`closeWith${code}_${announcesLeave ? "with" : "without"}AnnouncesLeave_keepsTheLockFor${keptMs}Ms`, withClock(async (service) => {
    const [alice, bob] = [await connect(service, "alice", { announcesLeave }), await connect(service, "bob")];
    await alice.ask("acquireLock");
    alice.socket.close(code);
    await service.advance(keptMs - 1);
    assert.equal((await viewOf(bob)).owner, "alice");
    await service.advance(1);
    assert.equal((await viewOf(bob)).owner, "");
  }));

test("heartbeat_withHeld_listsTheGrants_andComesMoreOftenToAnOwner", withClock(async (service) => {
  const [alice, bob] = [await connect(service, "alice", { withHeld: true }), await connect(service, "bob")];
  const { fencingToken } = await alice.ask("acquireLock");
  await service.advance(5000);
  await bob.ask("revokeLock");
  await service.advance(5000);
  const owned = [{ channel, channelType: "MESSAGE", lockName, fencingToken }];
  assert.deepEqual(alice.events("heartbeat").map(({ held }) => held), [owned, owned, owned, []]);
  assert.equal(bob.events("heartbeat")[0].held, undefined);
}));

test("changeWait_promotesAndDemotes_withoutLosingThePlace", withClock(async (service) => {
  const [alice, bob, carol, dave] = await connectAll(service, "alice", "bob", "carol", "dave");
  for (const client of [alice, bob, carol]) await client.ask("acquireLock", { id: 20, retry: true });
  await dave.ask("acquireLock", { retry: true, mode: "shared" });
  assert.equal((await dave.ask("changeWait", { takeOver: {} })).detail.cause, "OTHER_MODE");
  assert.equal((await carol.ask("changeWait", { takeOver: {}, acquireId: 19 })).detail.cause, "NOT_WAITING");

  for (const noticeSeconds of [20, 30, 10]) await carol.ask("changeWait", { takeOver: { noticeSeconds } });
  assert.deepEqual(await queueOf(alice), ["carol", "bob", "dave"]);
  assert.deepEqual(alice.events("LOCK_ENDING").map(({ endsInMs }) => endsInMs), [20_000, 20_000, 10_000]);
  await carol.ask("changeWait");
  await service.advance(11_000);
  assert.deepEqual(await queueOf(alice), ["bob", "carol", "dave"]);
  assert.equal(alice.events("LOCK_KEPT").length, 1);

  const { id } = await carol.ask("changeWait", { takeOver: {} });
  assert.deepEqual(carol.frames.slice(-2).map((frame) => [frame.id, frame.owner]), [[id, undefined], [20, "carol"]]);
}));

test("releaseOfAList_withAKeptLock_servesTheWaitingSessionOfTheUser", withClock(async (service) => {
  const [closed, first, third] = await connectAll(service, "alice", "alice", "alice");
  const lockNames = ["a", "b"];
  await closed.ask("acquireLock", { lockName: "b", keepSeconds: 900 });
  await closed.ask("logout");
  await first.ask("acquireLock", { lockName: "a" });
  await third.ask("acquireLock", { id: 20, lockNames, retry: true });

  assert.equal((await first.ask("releaseLock", { lockNames })).errorCode, 0);

  const { locks } = third.frames.find(({ id }) => id === 20);
  assert.deepEqual(locks.map(({ keptMs }) => keptMs), [undefined, undefined], "the release has ended the keep");
  assert.equal((await third.ask("releaseLock", { lockNames })).errorCode, 0);
}));

test("wait_onACircleOfListsOverFreeLocks_passesThem", withClock(async (service) => {
  const [alice, bob, carol, dave] = await connectAll(service, "alice", "bob", "carol", "dave");
  await alice.ask("acquireLock", { lockName: "a" });
  await bob.ask("acquireLock", { lockNames: ["a", "b"], retry: true });
  await carol.ask("acquireLock", { lockNames: ["b", "c"], retry: true });

  assert.equal(await dave.ask("acquireLock", { lockName: "c", retry: true }), undefined, "nobody waits for dave");
  assert.equal((await alice.ask("acquireLock", { lockName: "c", retry: true })).owner, "alice");
}));

for (const [mode, isDeadlock] of [["exclusive", true], ["shared", false]])
  test(`circleThroughOneOfTwoSharedOwners_is${isDeadlock ? "A" : "No"}Deadlock_for_${mode}`, withClock(async (service) => {
    const [alice, bob, carol, dave] = await connectAll(service, "alice", "bob", "carol", "dave");
    for (const client of [alice, bob]) await client.ask("acquireLock", { mode: "shared", maxHolders: 2 });
    await carol.ask("acquireLock", { lockName: "a" });
    await carol.ask("acquireLock", { mode, retry: true });
    for (const client of [bob, dave]) await client.ask("acquireLock", { lockName: "a", retry: true });

    const told = [alice, bob, carol, dave].map(({ events }) => events("DEADLOCK").map(({ owner }) => owner).join());
    assert.deepEqual(told, isDeadlock ? ["", "carol", "bob", ""] : ["", "", "", ""]);
    assert.deepEqual((await viewOf(alice, "a")).queue.map(({ deadlock }) => !!deadlock), [isDeadlock, isDeadlock]);
  }));

test("rulesThatANodeRefuses_areRefusedAtOnce", () => {
  for (const rules of ["room=get", ["room"], ["=get"], ["room="], ["room/=get"], ["a/b/c=get"], ["room=get,"], ["room=get, set"]])
    assert.throws(() => new LockService({ allow: { bob: rules } }), TypeError);
});
