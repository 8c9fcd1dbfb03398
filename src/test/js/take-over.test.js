// SPDX-License-Identifier: Apache-2.0
/** `takeOver` of a `keepLock`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inWorld } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";

const TERMS = { noticeSeconds: 5, reason: "print" };
const busy = (cause) => ({ retryable: true, detail: { cause } });

/** A page that waits for the lock. `seen`: the fencing tokens, and the codes of the errors, that it was told. */
const whileWaiting = (story) => inWorld(async (world) => {
  const seen = [];
  const kept = (await world.page()).client().lock.keepLock(LOCK, (grant, reason) => seen.push(grant?.fencingToken ?? reason?.errorCode));
  await turn();
  await world.last.welcome();
  await story({ world, service: world.last, kept, seen, wait: world.last.expect("acquireLock", { takeOver: undefined }) });
});

async function assertNextWaitIsPlain({ world, service }, fencingToken) {
  await service.lockLost("REVOKED", fencingToken);
  await world.time.advance(1000);
  service.expect("acquireLock", { takeOver: undefined });
  service.expectNothing();
}

test("takeOver_changesTheWait_andTakesTheLockOnlyOnce", whileWaiting(async (given) => {
  const { service, kept, seen, wait } = given;
  for (let press = 0; press < 2; press++) {
    kept.takeOver(TERMS);
    await service.reply(service.expect("changeWait", { ...LOCK, acquireId: wait.id, takeOver: TERMS }));
  }
  await service.grant(wait, 8);
  assert.deepEqual(seen, [8]);
  kept.takeOver();
  await assertNextWaitIsPlain(given, 8);
}));

test("takeOver_thatCrossesTheGrant_hasNoLaterEffect", whileWaiting(async (given) => {
  const { service, kept, seen, wait } = given;
  kept.takeOver(TERMS);
  await service.grant(wait, 8);
  await service.refuse(service.expect("changeWait"), -14007, busy("NOT_WAITING"));
  assert.deepEqual(seen, [8]);
  await assertNextWaitIsPlain(given, 8);
}));

for (const [errorCode, more] of [[-14010, {}], [-10014, { operation: "RTMChangeWaitOperation" }], [-14007, busy("OTHER_MODE")]])
  test(`takeOver_refusedWith${-errorCode}_saysSo_andKeepsThePlace`, whileWaiting(async ({ world, service, kept, seen, wait }) => {
    kept.takeOver();
    await service.refuse(service.expect("changeWait"), errorCode, more);
    await world.time.advance(5000);
    service.expectNothing();
    await service.grant(wait, 8);
    assert.deepEqual(seen, [errorCode, 8]);
  }));

test("takeOver_beforeItsAcquireHasArrived_isTriedAgain", whileWaiting(async ({ world, service, kept }) => {
  kept.takeOver(TERMS);
  await service.refuse(service.expect("changeWait"), -14007, busy("NOT_WAITING"));
  await world.time.advance(1000);
  service.expect("changeWait", { takeOver: TERMS });
}));

test("takeOver_beforeTheLogin_goesWithTheAcquire_whichWaitsPlainlyAfterARefusal", inWorld(async (world) => {
  const seen = [];
  (await world.page()).client().lock.keepLock(LOCK, (_, reason) => seen.push(reason.errorCode)).takeOver();
  await turn();
  await world.last.welcome();
  await world.last.refuse(world.last.expect("acquireLock", { takeOver: {} }), -14010, { retryable: false });
  assert.deepEqual(seen, [-14010]);
  world.last.expect("acquireLock", { takeOver: undefined });
}));

test("takeOver_ofASharedLock_isRefused_andKeepsThePlace", inWorld(async (world) => {
  const seen = [];
  const rtm = await (await world.page()).loggedIn();
  rtm.lock.keepLock({ ...LOCK, mode: "shared" }, (_, reason) => seen.push(reason.detail.cause)).takeOver();
  await turn();
  world.last.expect("acquireLock", { takeOver: undefined });
  assert.deepEqual(seen, ["OTHER_MODE"]);
}));
