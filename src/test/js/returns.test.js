// SPDX-License-Identifier: Apache-2.0
import { test } from "node:test";
import { ReturnSimulation } from "./simulated-returns.js";
import { sdkOfPage } from "./simulated-tab.js";
import { freshSeed } from "./simulation.js";
import { testSize } from "./test-size.js";

/**
 * Owners keep their locks over slow reloads, visits to other pages, restarts of the service and failing tokens, though others wait for
 * them.
 * RTM_JS_SECONDS=… searches among new seeds for as long, RTM_JS_SEED=… runs one again, RTM_JS_TRACE=1 tells all of it.
 */
const { RTM_JS_SEED, RTM_JS_SECONDS, RTM_JS_TRACE } = process.env;

/** For each transport. */
const SEEDS = testSize(3, 8);

async function run(seed) {
  try {
    await new ReturnSimulation(seed, sdkOfPage, RTM_JS_TRACE && console.log).run();
  } catch (error) {
    error.message += `\nRTM_JS_SEED=${seed} node --test src/test/js/returns.test.js`;
    throw error;
  }
}

if (RTM_JS_SEED) test("theSeed_keepsAllLocks", () => run(Number(RTM_JS_SEED)));
else
  test("ownersThatReturn_keepTheirLocks", async () => {
    const end = performance.now() + (RTM_JS_SECONDS ?? 0) * 1000;
    for (let seed = -SEEDS; seed <= SEEDS; seed++) await run(seed);
    while (performance.now() < end) await run(freshSeed());
  });
