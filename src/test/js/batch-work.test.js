// SPDX-License-Identifier: Apache-2.0
/** Each call of a batch costs the same, however large the batch is. @format */
import assert from "node:assert/strict";
import { test } from "node:test";
import { takeSteps } from "./support/step-counter.js";

// A static import would load the SDK before the counter is installed.
const { DOC, inMemory } = await import("./support/in-memory.js");

const [SMALL, LARGE] = [1200, 3600];
const GROWTH_MAX = 1.25;
const ONE = { ...DOC, create: true };
const SHARED = { ...ONE, mode: "shared" };
const row = (i) => ({ channel: `rows${i % 10}`, lockName: `${i}`, create: true });
const transfer = (i) => ({ channel: "accounts", lockNames: [`${i % 5}`, `${5 + (i % 3)}`], create: true });
const nothing = () => {};

async function workPerCall(context, count, call, prepare = nothing) {
  let work;
  await inMemory(async (world) => {
    await prepare(world);
    await world.advance(100);
    takeSteps();
    const calls = Array.from({ length: count }, (_, i) => call(world.alice, i));
    const inLoop = takeSteps();
    let isOver = false;
    const outcome = Promise.all(calls).finally(() => (isOver = true));
    while (!isOver) await world.advance(100);
    await outcome;
    work = { inLoop: inLoop / count, total: (inLoop + takeSteps()) / count };
    world.service.stop();
  })(context);
  return work;
}

const keep = (lock) => (world) => world.alice.lock.keepLock(lock, nothing);
const heldByBob = (world) => world.bob.lock.acquireLock(ONE);

const BATCHES = {
  withLock_forRows: [(rtm, i) => rtm.lock.withLock(row(i), nothing)],
  withLock_forOneLock: [(rtm) => rtm.lock.withLock(ONE, nothing)],
  sharedWithLock: [(rtm) => rtm.lock.withLock(SHARED, nothing)],
  sharedWithLock_thatAllHoldTheLock: [(rtm) => rtm.lock.withLock(SHARED, () => new Promise((resolve) => setTimeout(resolve, 500)))],
  sharedWithLock_withDifferentOptions: [(rtm, i) => rtm.lock.withLock({ ...SHARED, timeoutMs: 100_000 + i }, nothing)],
  sharedAndExclusiveInTurn: [(rtm, i) => rtm.lock.withLock(i % 2 ? SHARED : ONE, nothing)],
  withLock_besideKeepLock: [(rtm) => rtm.lock.withLock(ONE, nothing), keep(ONE)],
  sharedWithLock_besideKeepLock: [(rtm) => rtm.lock.withLock(SHARED, nothing), keep(SHARED)],
  webLocks_forOneLock: [(rtm) => rtm.locks(DOC.channel).request(DOC.lockName, nothing)],
  setLock_forOneLock: [(rtm) => rtm.lock.setLock({ ...DOC, ifExists: "keep" })],
  acquireLock_forOneLock: [(rtm) => rtm.lock.acquireLock(ONE)],
  withLock_forOneList: [(rtm) => rtm.lock.withLock(transfer(0), nothing)],
  withLock_forListsThatOverlap: [(rtm, i) => rtm.lock.withLock(transfer(i), nothing)],
  withLock_forListsWithOneCommonLock: [(rtm, i) => rtm.lock.withLock({ ...transfer(i), lockNames: ["bank", `${i}`] }, nothing)],
  waits_thatTimeOut: [(rtm) => rtm.lock.acquireLock({ ...ONE, retry: true, timeoutMs: 300 }).catch(nothing), heldByBob],
  acquireAndRelease_ofOneLock: [(rtm) => Promise.allSettled([rtm.lock.acquireLock(ONE), rtm.lock.releaseLock(DOC)])],
  revokeLock_forOneLock: [(rtm) => rtm.lock.revokeLock({ ...DOC, owner: "nobody" }).catch(nothing), heldByBob],
  cancelAcquire_forOneLock: [(rtm) => rtm.lock.cancelAcquire(DOC), heldByBob],
  askForLock_forOneLock: [(rtm) => rtm.lock.askForLock({ ...DOC, message: "please" }).catch(nothing), heldByBob],
  removeChannel_forOneRoom: [(rtm) => rtm.removeChannel("room")],
};

function testGrowth(name, batch, growthMax) {
  test(`${name}_costsTheSameForEachCall`, async (context) => {
    const [small, large] = [await workPerCall(context, SMALL, ...batch), await workPerCall(context, LARGE, ...batch)];
    assert.ok(large.total < growthMax * small.total, `${large.total} steps for each call, against ${small.total} in a small batch`);
  });
}

for (const [name, batch] of Object.entries(BATCHES)) testGrowth(name, batch, GROWTH_MAX);
// This is so cheap that the first calls, which do not wait in the backlog, lower the average of a small batch.
testGrowth("removeChannel_forRooms", [(rtm, i) => rtm.removeChannel(`room${i}`)], 1.5);

test("askForLock_costsTheSameForEachCall_onceItsLockIsCrowded", async (context) => {
  const workOf = async (count) => count * (await workPerCall(context, count, ...BATCHES.askForLock_forOneLock)).total;
  const [small, medium, large] = [await workOf(SMALL), await workOf(2 * SMALL), await workOf(3 * SMALL)];
  assert.ok(large - medium < GROWTH_MAX * (medium - small), `${[small, medium, large]} steps`);
});

test("furtherCallOfALoop_costsLittleMoreThanCheckingItsArguments", async (context) => {
  const inLoop = async (count, call) => count * (await workPerCall(context, count, call)).inLoop;
  const workOf = async (call) => ((await inLoop(LARGE, call)) - (await inLoop(SMALL, call))) / (LARGE - SMALL);
  const checking = await workOf((rtm, i) => rtm.lock.withLock({ ...row(i), signal: AbortSignal.abort() }, nothing).catch(nothing));
  const calling = await workOf((rtm, i) => rtm.lock.withLock(row(i), nothing));
  assert.ok(calling < 1.5 * checking, `${calling} steps, of which ${checking} check the arguments`);
});

test("queuingAListOfLocks_costsTheSameForEachCall", async (context) => {
  const LIST = { channel: DOC.channel, lockNames: ["a", "b"], create: true };
  const perCall = [];
  for (const count of [300, 900]) {
    await inMemory(async ({ service, alice }) => {
      await alice.lock.acquireLock(LIST);
      takeSteps();
      for (let i = 0; i < count; i++) alice.lock.withLock(LIST, nothing).catch(nothing);
      perCall.push(takeSteps() / count);
      service.stop();
    })(context);
  }
  assert.ok(perCall[1] < GROWTH_MAX * perCall[0], `${perCall} steps for each call`);
});
