// SPDX-License-Identifier: Apache-2.0
/**
 * Measures the SDK on virtual time, as `ClientTimes.java` measures the Java client, and prints the fields of that record as JSON. The
 * argument has the times of the service, also as JSON.
 */
import assert from "node:assert/strict";
import { inWorld } from "../support/page.js";
import { LOCK, turn } from "../support/scripted-server.js";

const { heartbeatMs, offlineAfterMs, ttl, restartMs } = JSON.parse(process.argv[2]);
const STEP_MS = 10;
const WAIT_MS_MAX = 120_000;
/** No failover interferes with the reconnects of an owner with this ttl. */
const LONG_TTL = 300;
const times = {};

/** Lets a client ask for a lock. The promise of its grant is wrapped, so that `await` does not wait for it. */
async function waiter(world) {
  const rtm = await (await world.page()).loggedIn({ url: ["ws://one/rtm", "ws://two/rtm"] }, { heartbeatMs, offlineAfterMs });
  const acquired = rtm.lock.acquireLock({ ...LOCK, retry: true });
  await turn();
  return { acquired };
}

async function owner(world, seconds) {
  const { acquired } = await waiter(world);
  await world.last.grant(world.last.expect("acquireLock"), 7, { ttl: seconds });
  return acquired;
}

/** The time until the client adds something to a list of the scripted server. */
async function msUntilNext({ time }, list) {
  const { length } = list;
  let ms = 0;
  for (; list.length === length; ms += STEP_MS) {
    assert.ok(ms < WAIT_MS_MAX, "the client has given up");
    await time.advance(STEP_MS);
  }
  return ms;
}

await inWorld(async (world) => {
  const { spares } = world.server;
  times.trustMillis = (await owner(world, ttl)).validForMs();
  times.ownerPatienceMillis = await msUntilNext(world, spares);
  const openMs = await msUntilNext(world, spares);
  await spares.at(-1).accept();
  const pauseMs = await msUntilNext(world, spares.at(-1).received);
  times.moveMillis = openMs + pauseMs + await msUntilNext(world, spares);
})();

await inWorld(async (world) => {
  await waiter(world);
  times.waiterPatienceMillis = await msUntilNext(world, world.server.spares);
})();

await inWorld(async (world) => {
  Math.random = () => 1 - Number.EPSILON;
  await owner(world, LONG_TTL);
  times.retryMillis = 0;
  for (let downMs = 0; downMs < restartMs;) {
    await world.last.hangUp();
    const delayMs = await msUntilNext(world, world.server.connections);
    times.retryMillis = Math.max(times.retryMillis, delayMs);
    downMs += delayMs;
  }
})();

console.log(JSON.stringify(times));
