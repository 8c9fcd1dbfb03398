// SPDX-License-Identifier: Apache-2.0
/** How the calls of one client get along: the rows of the table in lock-turns.js. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { lockHandle } from "../../main/js/handle.js";
import { holdLock } from "../../main/js/using.js";
import { DOC, inMemory, sleep } from "./support/in-memory.js";

const LOCK = { ...DOC, create: true };
const READ = { ...LOCK, mode: "shared" };

const task = (log, name, ms = 100) => async () => {
  log.push(`${name} begins`);
  await sleep(ms);
  log.push(`${name} ends`);
};

test("tasks_joinTheHoldOfTheirPage_oneAtATime_andDelayItsRelease", inMemory(async ({ advance, alice, bob, ops }) => {
  const log = [];
  const end = alice.lock.keepLock(DOC, () => {});
  await advance(1);
  bob.lock.withLock(DOC, task(log, "bob"));
  ops();
  for (const name of ["one", "two"]) alice.lock.withLock(DOC, task(log, name));
  await assert.rejects(alice.lock.withLock({ ...DOC, retry: false }, assert.fail), { errorCode: -14007 });
  end();
  alice.lock.withLock(DOC, task(log, "late"));
  await advance(1000);
  assert.deepEqual(log, ["one", "two", "bob", "late"].flatMap((name) => [`${name} begins`, `${name} ends`]));
  assert.deepEqual(ops(), ["releaseLock", "acquireLock", "releaseLock"]);
}));

test("borrowers_ofAHoldThatIsLost_waitUntilThePageHasItAgain", inMemory(async ({ service, advance, alice }) => {
  alice.lock.keepLock(DOC, () => {});
  await advance(1);
  const first = assert.rejects(alice.lock.withLock(DOC, () => sleep(100)), { message: /REVOKED/ });
  const second = alice.lock.withLock(DOC, ({ signal }) => signal.aborted);
  await service.revoke(DOC);
  await advance(2000);
  await first;
  assert.equal(await second, false);
}));

test("holdLock_takesTurns", inMemory(async ({ advance, alice }) => {
  const log = [];
  for (const name of ["one", "two"])
    holdLock(alice, LOCK).then((grant) => task(log, name)().then(grant[Symbol.asyncDispose]));
  await advance(1000);
  assert.deepEqual(log, ["one begins", "one ends", "two begins", "two ends"]);
}));

test("grantOfSeveralLocks_namesThem", inMemory(async ({ alice, ownerNow }) => {
  const grant = await alice.lock.acquireLock({ channel: DOC.channel, lockNames: ["7", "8", "7"], create: true });
  assert.deepEqual(grant.lockNames, ["7", "8"]);
  await alice.lock.releaseLock(grant);
  assert.equal(await ownerNow(), "");
}));

test("namesWithSlashes_areDifferentLocks", inMemory(async ({ alice }) => {
  const inner = () => alice.lock.withLock({ channel: "a", lockName: "b/c", create: true }, () => "done");
  assert.equal(await alice.lock.withLock({ channel: "a/b", lockName: "c", create: true }, inner), "done");
}));

test("nestedCall_thatIsAwaited_isRefused_andOneThatIsNotRunsAfterwards", inMemory(async ({ advance, alice }) => {
  const { withLock } = alice.lock;
  for (const outer of [() => withLock(LOCK, assert.fail), async () => void (await withLock(LOCK, assert.fail))]) {
    const refused = assert.rejects(withLock(LOCK, outer), { detail: { cause: "WAITS_FOR_ITSELF" }, message: /pass its grant on/ });
    await advance(2000);
    await refused;
  }
  const log = [];
  withLock(LOCK, () => (withLock(LOCK, task(log, "next")).catch(assert.fail), sleep(5000)));
  await advance(6000);
  assert.deepEqual(log, ["next begins", "next ends"]);
}));

test("nestedCall_afterAnAwait_isNamedInTheConsole", inMemory(async ({ advance, alice, context }) => {
  const { mock } = context.mock.method(console, "warn", () => {});
  alice.lock.withLock(LOCK, () => sleep(1).then(() => alice.lock.withLock(LOCK, () => {}))).catch(() => {});
  await advance(11_000);
  assert.match(mock.calls[0].arguments[0], /waits for the lock "7"/);
}));

test("readers_thatHaveToWait_allGetTheLock", inMemory(async ({ advance, alice, bob }) => {
  const log = [];
  bob.lock.withLock(LOCK, task(log, "bob"));
  await advance(1);
  const readers = ["one", "two"].map((name) => alice.lock.withLock(READ, task(log, name)));
  await advance(1000);
  await Promise.all(readers);
  assert.deepEqual(log, ["bob begins", "bob ends", "one begins", "two begins", "one ends", "two ends"]);
}));

test("reader_doesNotOvertakeAWriterOfAnotherPage_whenTheReaderBeforeItEndsMeanwhile", inMemory(async ({ advance, alice, bob }) => {
  const log = [];
  const first = await holdLock(alice, READ);
  bob.lock.withLock(LOCK, task(log, "writer"));
  await advance(1);
  alice.lock.withLock(READ, task(log, "reader"));
  first[Symbol.asyncDispose]();
  await advance(1000);
  assert.deepEqual(log, ["writer begins", "writer ends", "reader begins", "reader ends"]);
}));

test("basicReader_thatWaitsBehindAnotherReader_getsTheSameGrant", inMemory(async ({ advance, alice, bob }) => {
  bob.lock.withLock(LOCK, () => sleep(100));
  await advance(1);
  const grants = Promise.all([1, 2, 3].map(() => alice.lock.acquireLock({ ...READ, retry: true })));
  await advance(100);
  assert.equal(new Set((await grants).map(({ fencingToken }) => fencingToken)).size, 1);
}));

for (const retry of [true, false])
  test(`equalReaders_that${retry ? "Wait" : "DoNotWait"}_shareOneAcquire`, inMemory(async ({ advance, alice, ops }) => {
    const log = [];
    const readers = Array.from({ length: 100 }, () => alice.lock.withLock({ ...READ, retry }, task(log, "reader")));
    await advance(1000);
    await Promise.all(readers);
    assert.deepEqual([log.indexOf("reader ends"), ops()], [100, ["acquireLock", "acquireLock", "releaseLock"]]);
  }));

test("equalReaders_shareARefusal", inMemory(async ({ alice, bob, ops }) => {
  await bob.lock.acquireLock(LOCK);
  const read = () => assert.rejects(alice.lock.withLock({ ...READ, retry: false }, assert.fail), { errorCode: -14007 });
  await Promise.all(Array.from({ length: 100 }, read));
  assert.deepEqual(ops(), ["acquireLock", "acquireLock"]);
}));

for (const [name, options] of [
  ["theDefaultChannelType", { ...READ, channelType: "MESSAGE" }],
  ["theOrderOfTheirOptions", { mode: "shared", ...LOCK, channelType: undefined }],
]) test(`readers_thatDifferOnlyIn_${name}_shareAnAcquire`, inMemory(async ({ advance, alice, ops }) => {
  for (const each of [LOCK, { ...READ, channelType: undefined }, options]) alice.lock.withLock(each, () => sleep(100));
  await advance(1000);
  assert.deepEqual(ops(), ["acquireLock", "releaseLock", "acquireLock", "releaseLock"]);
}));

test("readers_thatHaveLetAWriterGoFirst_runTogether", inMemory(async ({ advance, alice, bob }) => {
  const log = [];
  alice.lock.withLock(READ, () => sleep(100));
  await advance(1);
  bob.lock.withLock(LOCK, task(log, "bob"));
  await advance(1);
  for (const name of ["one", "two"]) alice.lock.withLock(READ, task(log, name));
  await advance(1000);
  assert.deepEqual(log, ["bob begins", "bob ends", "one begins", "two begins", "one ends", "two ends"]);
}));

test("reader_thatDoesNotWait_isAnswered_whileAnotherOneWaits", inMemory(async ({ alice, bob }) => {
  await bob.lock.acquireLock(LOCK);
  alice.lock.withLock(READ, () => {}).catch(() => {});
  await assert.rejects(alice.lock.withLock({ ...READ, retry: false }, assert.fail), { errorCode: -14007 });
}));

test("handlesAndTasks_haveOneChangingRequestInFlight", inMemory(async ({ service, advance, bob }) => {
  const [inFlight, seen, overlaps] = [new Map(), new Set(), []];
  const onFrame = (way, text) => {
    const { id, op, acquireId } = JSON.parse(text);
    if (way === "in") return inFlight.delete(id);
    if (!/acquireLock|releaseLock|cancelAcquire/.test(op)) return;
    // A cancellation belongs to the acquire that it ends.
    const others = [...inFlight].filter(([other]) => op !== "cancelAcquire" || other !== acquireId);
    if (others.length) overlaps.push(`${op} beside ${others}`);
    if (op !== "cancelAcquire") inFlight.set(id, op);
    seen.add(op);
  };
  const carol = await service.login("carol", { onFrame });
  const options = { ...DOC, manual: true };
  const handle = lockHandle(carol, options);
  let notes = 0;
  const attempt = (lock, ms) => {
    const leaving = new AbortController();
    carol.lock.withLock({ ...lock, signal: leaving.signal }, () => sleep(ms)).catch(() => {});
    return () => leaving.abort();
  };
  const steps = [
    handle.acquire, handle.release, () => handle.update({ ...options, note: `note ${notes++}` }),
    () => attempt(READ, 1), () => attempt(LOCK, 0)(), () => void bob.lock.withLock(LOCK, () => sleep(1)).catch(() => {}),
    () => undefined,
  ];
  for (let n = 0; n < steps.length ** 3; n++) {
    for (const place of [0, 1, 2]) await void steps[Math.floor(n / steps.length ** place) % steps.length]();
    await advance(n % 3);
  }
  assert.deepEqual([overlaps, seen.size], [[], 3]);
}));

test("keepLock_mayHandOverInItsCallback", inMemory(async ({ advance, alice, bob, ownerNow }) => {
  const seen = [];
  const first = await bob.lock.acquireLock(LOCK);
  alice.lock.keepLock(DOC, (grant, reason) => seen.push(grant ? (grant.handOver("bob"), "mine") : reason.detail.to));
  await advance(1);
  bob.lock.releaseLock(first);
  bob.lock.acquireLock({ ...LOCK, retry: true });
  await advance(2000);
  assert.deepEqual([seen, await ownerNow()], [["mine", "bob"], "bob"]);
}));

test("keepLock_withATakeOver_takesOverOnlyOnce", inMemory(async ({ advance, alice, bob, ownerNow }) => {
  alice.lock.keepLock({ ...DOC, takeOver: {} }, () => {});
  await advance(1);
  await bob.lock.acquireLock({ ...LOCK, takeOver: {} });
  await advance(5000);
  assert.equal(await ownerNow(), "bob");
}));

test("keepLock_takesALockAgainAfterItsLongestTime_butNotASeat", inMemory(async ({ advance, alice }) => {
  const grants = { lock: 0, seat: 0 };
  alice.lock.keepLock({ ...DOC, maxHoldSeconds: 5 }, (grant) => (grants.lock += !!grant));
  alice.lock.keepLock({ ...DOC, lockName: "seat", maxHoldSeconds: 5, keepSeconds: 5 }, (grant) => (grants.seat += !!grant));
  await advance(8000);
  assert.deepEqual(grants, { lock: 2, seat: 1 });
}));

test("releaseLock_insideWithLock_isTheOnlyRelease", inMemory(async ({ alice, ops }) => {
  await alice.lock.withLock(LOCK, (grant) => alice.lock.releaseLock(grant));
  assert.deepEqual(ops(), ["acquireLock", "releaseLock"]);
}));

test("grant_saysWhetherTheLockHasChangedHands", inMemory(async ({ alice, bob }) => {
  const changes = [];
  for (const rtm of [alice, alice, bob, alice, alice]) await rtm.lock.withLock(LOCK, ({ changedHands }) => changes.push(changedHands));
  assert.deepEqual(changes, [true, false, true, true, false]);
}));

for (const user of ["bob", "alice"])
  test(`writer_thatWaitsForAReaderOfItsPage_isNotOvertakenBy_${user}`, inMemory(async ({ service, advance, alice, look }) => {
    const log = [];
    const [own, other] = [alice, await service.login(user)].map((rtm) => rtm.locks(DOC.channel));
    const write = ({ fencingToken }) => alice.storage.setChannelMetadata({ ...DOC, fencingToken, data: [{ key: "k", value: "v" }] });
    own.request(DOC.lockName, { mode: "shared" }, task(log, "first reader", 1000));
    await advance(1);
    const written = own.request(DOC.lockName, (lock) => write(lock).then(task(log, "writer")));
    assert.deepEqual((await own.query()).pending, [{ name: DOC.lockName, mode: "exclusive", clientId: "alice" }]);
    other.request(DOC.lockName, { mode: "shared" }, task(log, "later reader"));
    await advance(2000);
    await written;
    assert.deepEqual(log, ["first reader", "writer", "later reader"].flatMap((name) => [`${name} begins`, `${name} ends`]));
    assert.deepEqual([(await look()).owner, (await look()).waiters], ["", 0]);
  }));

test("writer_thatGivesUpWaitingForAReaderOfItsPage_letsOtherReadersIn", inMemory(async ({ advance, alice, bob }) => {
  const [log, leaving] = [[], new AbortController()];
  alice.lock.withLock(READ, () => sleep(5000));
  await advance(1);
  const gaveUp = assert.rejects(alice.locks(DOC.channel).request(DOC.lockName, { signal: leaving.signal }, assert.fail), /abort/);
  await advance(1);
  bob.lock.withLock(READ, task(log, "reader"));
  await advance(1000);
  log.push("writer leaves");
  leaving.abort();
  await advance(1000);
  await gaveUp;
  assert.deepEqual(log, ["writer leaves", "reader begins", "reader ends"]);
}));

test("writer_whosePlaceholderIsRefused_stillGetsTheLock", inMemory(async ({ service, advance, alice }) => {
  const log = [];
  alice.lock.withLock(READ, () => sleep(1000));
  await advance(1);
  service.refuseNext("acquireLock", -14001);
  alice.locks(DOC.channel).request(DOC.lockName, task(log, "writer"));
  await advance(2000);
  assert.deepEqual(log, ["writer begins", "writer ends"]);
}));

test("writer_whoseMoveIsRefused_doesNotWaitForItsPlaceholder", inMemory(async ({ service, advance, alice, look }) => {
  const log = [];
  alice.lock.withLock(READ, () => sleep(1000));
  await advance(1);
  alice.locks(DOC.channel).request(DOC.lockName, task(log, "writer"));
  await advance(500);
  service.refuseNext("acquireLock", -14007, "BUSY");
  await advance(2000);
  assert.deepEqual(log, ["writer begins", "writer ends"]);
  assert.equal((await look()).owner, "");
}));

test("timeout_coversTheWaitInThePage_andThatAtTheService", inMemory(async ({ advance, alice, bob }) => {
  alice.lock.withLock(LOCK, () => sleep(900));
  await advance(1);
  bob.lock.acquireLock({ ...LOCK, retry: true });
  let cause;
  alice.lock.withLock({ ...LOCK, timeoutMs: 1000 }, assert.fail).catch(({ detail }) => (cause = detail.cause));
  await advance(990);
  assert.equal(cause, undefined);
  await advance(20);
  assert.equal(cause, "TIMEOUT");
}));

test("reader_thatCameLater_doesNotShareTheTimeoutOfAnEqualOne", inMemory(async ({ advance, alice, bob }) => {
  alice.lock.withLock(LOCK, () => sleep(900));
  await advance(1);
  bob.lock.withLock(LOCK, () => sleep(400));
  const read = () => alice.lock.withLock({ ...READ, timeoutMs: 1000 }, () => "read").catch(({ detail }) => detail.cause);
  const first = read();
  await advance(800);
  const second = read();
  await advance(1000);
  assert.deepEqual([await first, await second], ["TIMEOUT", "read"]);
}));

test("taskBehindAClosedList_starts_asSoonAsAnEarlierTaskOpensIt", inMemory(async ({ advance, alice }) => {
  const [a, b] = ["a", "b"].map((lockName) => ({ ...LOCK, lockName }));
  const order = [];
  let overtaker;
  const overtake = () => (overtaker = alice.lock.withLock(b, () => order.push("b")));
  alice.lock.withLock(a, ({ signal }) => signal.addEventListener("abort", overtake));
  alice.lock.withLock(a, () => overtaker);
  alice.lock.withLock({ ...LOCK, lockName: undefined, lockNames: ["a", "b"] }, () => order.push("list"));
  await advance(100);
  assert.deepEqual(order, ["b", "list"]);
}));

test("taskThatDoesNotWait_andHasOvertakenAList_keepsItsTurn_whenTheListCloses", inMemory(async ({ service, advance, alice }) => {
  const log = [];
  const other = { ...LOCK, lockName: "8" };
  alice.lock.withLock(LOCK, () => sleep(300));
  alice.lock.withLock({ ...LOCK, lockName: undefined, lockNames: [LOCK.lockName, other.lockName] }, task(log, "list"));
  alice.lock.withLock(other, () => sleep(100));
  await advance(50);
  // The replies to both releases are delayed.
  await service.freeze("alice");
  await advance(150);
  alice.lock.withLock({ ...other, retry: false }, task(log, "try"));
  await advance(200);
  await service.thaw("alice");
  await advance(1000);
  assert.deepEqual(log, ["try begins", "try ends", "list begins", "list ends"]);
}));
