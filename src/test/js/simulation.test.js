// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { sdkOfPage } from "./simulation/simulated-tab.js";
import { Simulation } from "./simulation/simulation.js";
import { SEEDS_REACH_RARE_CASES, SIMULATION_SEEDS, forEachSeed } from "./support/seeds.js";

/** Whatever the network, the machines, the service and the users do, the SDK keeps its promises. RTM_TRACE=1 prints the events. */

/** The SDK releases the locks of a list one by one. */
const NEVER_SENT = ["releaseLock.lockNames"];

/** Each field of a request in the protocol's schema, as `op.field` or `op.field.part`. */
function fieldsOfRequests() {
  const schema = readFileSync(new URL("../../docs/reference/asyncapi.yaml", import.meta.url), "utf8");
  const fields = new Set();
  for (const [, op, properties] of schema.matchAll(/^ {10}op: \{const: (\w+)\}\n((?: {10}.*\n)*)/gm))
    for (const [, field, nested] of properties.matchAll(/^ {10}(\w+):.*\n((?: {12}.*\n)*)/gm)) {
      fields.add(`${op}.${field}`);
      if (field === "takeOver") for (const [, part] of nested.matchAll(/^ {14}(\w+):/gm)) fields.add(`${op}.${field}.${part}`);
    }
  return fields;
}

const run = (seed, { tell = process.env.RTM_TRACE && console.log, onRequest } = {}) =>
  Object.assign(new Simulation(seed, sdkOfPage, tell), { onRequest }).run();

test("noTrouble_breaksAPromise_andEveryFieldOfTheProtocolIsSent", async () => {
  const unsent = fieldsOfRequests();
  assert.ok(unsent.has("acquireLock.takeOver.noticeSeconds") && unsent.has("login.reloadMs"), "the schema is read");
  const onRequest = ({ op, ...fields }) => {
    for (const field of Object.keys(fields)) unsent.delete(`${op}.${field}`);
    for (const part of Object.keys(fields.takeOver ?? {})) unsent.delete(`${op}.takeOver.${part}`);
  };
  await forEachSeed(SIMULATION_SEEDS, (seed) => run(seed, { onRequest }));
  if (SEEDS_REACH_RARE_CASES) assert.deepEqual([...unsent], NEVER_SENT);
});

test("witness_hearsTheOldConnection_whileThePageTriesAnotherNode", async () => {
  const world = new Simulation(1, sdkOfPage);
  world.isCalm = world.server.isCalm = true;
  const { page, rtm, witness } = world.open("page", "alice");
  page.run(() => rtm.lock.keepLock({ channel: "c", lockName: "b" }, () => {}));
  await world.advance(5000);
  const old = page.latestSender;
  world.hang(page, old);
  while (page.latestSender === old && world.now < 60_000) await world.advance(1);
  assert.deepEqual([old.readyState, page.connections.size], [1, 2]);
  page.hears({ type: "LOCK_LOST", cause: "DEADLINE", fencingToken: 7 }, old);
  assert.deepEqual([...witness.expired], [7]);
});

/** Otherwise a seed would say nothing. */
test("theSameSeed_isTheSameRun", async () => {
  const told = [[], []];
  for (const lines of told) await run(1, { tell: (line) => lines.push(line) });
  assert.ok(told[0].length > 500);
  assert.deepEqual(told[0], told[1]);
});
