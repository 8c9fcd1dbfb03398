// SPDX-License-Identifier: Apache-2.0
/**
 * The client paces a large batch of calls.
 * @format
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { DOC, inMemory } from "./support/in-memory.js";
import { inWorld } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";

const WINDOW = 256;
const rows = (count) => Array.from({ length: count }, (_, i) => ({ channel: "rows", lockName: `${i}`, create: true }));

test(
  "batch_leavesAWindowAtATime_andPausesWhenThrottled",
  inWorld(async (world) => {
    const rtm = await (await world.page()).loggedIn();
    for (const row of rows(1000)) rtm.lock.acquireLock(row).catch(() => {});
    const [first, second, third, ...rest] = world.last.received.splice(0);
    assert.equal(rest.length + 3, WINDOW);
    await world.last.refuse(first, -14007);
    await turn();
    world.last.expect("acquireLock", { lockName: `${WINDOW}` });
    await world.last.refuse(second, -10021, { retryAfterMs: 5000 });
    await world.last.refuse(third, -14007);
    await world.time.advance(1100);
    world.last.expectNothing();
    await world.time.advance(500);
    world.last.expect("acquireLock", { lockName: `${WINDOW + 1}` });
    world.last.expectNothing();
  }),
);

test(
  "callsUnderAHeldLock_doNotWaitBehindBatches",
  inWorld(async (world) => {
    const rtm = await (await world.page()).loggedIn();
    const acquired = rtm.lock.acquireLock(LOCK);
    await world.last.reply(world.last.expect("acquireLock"), { ...LOCK, fencingToken: 7, ttl: 10, mode: "exclusive", waitedMs: 0 });
    const grant = await acquired;
    for (const row of rows(1000)) for (const op of ["acquireLock", "setLock"]) rtm.lock[op](row).catch(() => {});
    world.last.received.length = 0;
    for (const call of [rtm.lock.acquireLock(LOCK), grant.ticket(), rtm.lock.releaseLock(grant)]) call.catch(() => {});
    await turn();
    assert.deepEqual(
      world.last.received.map(({ op }) => op),
      ["acquireLock", "getTicket", "releaseLock"],
    );
  }),
);

test(
  "waits_makeRoomForTheRestOfTheBatch",
  inMemory(async ({ advance, alice, bob }) => {
    const all = rows(600);
    await Promise.all(all.map((row) => bob.lock.acquireLock(row)));
    const waits = all.map((row) => alice.lock.withLock(row, () => {}));
    const last = alice.lock.acquireLock({ ...DOC, create: true });
    await advance(1000);
    await last;
    await bob.logout();
    await Promise.all(waits);
  }),
);

test(
  "callsForOneLock_keepTheirOrder_inABatch",
  inMemory(async ({ advance, alice, bob }) => {
    const calls = rows(400).flatMap((row) => [alice.lock.acquireLock(row), alice.lock.releaseLock(row)]);
    const outcomes = Promise.allSettled(calls);
    await advance(5000);
    await outcomes;
    const { locks } = await bob.lock.getLock({ channel: "rows" });
    assert.deepEqual([locks.length, locks.filter(({ owner }) => owner)], [400, []]);
  }),
);
