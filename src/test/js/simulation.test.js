// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { sdkOfPage } from "./simulated-tab.js";
import { Simulation, freshSeed } from "./simulation.js";
import { IS_FULL, testSize } from "./test-size.js";

/**
 * Whatever the network, the machines, the service and the users do, the SDK keeps its promises. Every build runs the same seeds.
 * RTM_JS_SECONDS=… searches among new ones for as long, RTM_JS_SEED=… runs one again, RTM_JS_TRACE=1 tells all of it.
 * simulation-search.mjs goes on after a failure, and counts them.
 */
const { RTM_JS_SEED, RTM_JS_SECONDS, RTM_JS_TRACE } = process.env;

/** For each transport. */
const SEEDS = testSize(2, 12);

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

async function run(seed, { tell = RTM_JS_TRACE && console.log, onRequest } = {}) {
  const simulation = Object.assign(new Simulation(seed, sdkOfPage, tell), { onRequest });
  try {
    await simulation.run();
  } catch (error) {
    error.message += `\nRTM_JS_SEED=${seed} node --test src/test/js/simulation.test.js`;
    throw error;
  }
}

if (RTM_JS_SEED) test("theSeed_breaksNoPromise", () => run(Number(RTM_JS_SEED)));
else if (RTM_JS_SECONDS)
  test("noFreshSeed_breaksAPromise", async () => {
    const end = performance.now() + RTM_JS_SECONDS * 1000;
    let runs = 0;
    for (; performance.now() < end; runs++) await run(freshSeed());
    console.log(`simulation: ${runs} seeds in ${RTM_JS_SECONDS} s`);
  });
else {
  test("noTrouble_breaksAPromise_andEveryFieldOfTheProtocolIsSent", async () => {
    const unsent = fieldsOfRequests();
    assert.ok(unsent.has("acquireLock.takeOver.noticeSeconds") && unsent.has("login.reloadMs"), "the schema is read");
    const onRequest = ({ op, ...fields }) => {
      for (const field of Object.keys(fields)) unsent.delete(`${op}.${field}`);
      for (const part of Object.keys(fields.takeOver ?? {})) unsent.delete(`${op}.takeOver.${part}`);
    };
    for (let seed = -SEEDS; seed <= SEEDS; seed++) await run(seed, { onRequest });
    if (IS_FULL) assert.deepEqual([...unsent], NEVER_SENT);
  });

  /** Otherwise a seed would say nothing. */
  test("theSameSeed_isTheSameRun", async () => {
    const told = [[], []];
    for (const lines of told) await run(1, { tell: (line) => lines.push(line) });
    assert.ok(told[0].length > 500);
    assert.deepEqual(told[0], told[1]);
  });
}
