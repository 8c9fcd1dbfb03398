// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { ReturnSimulation } from "./simulated-returns.js";
import { loadSdk } from "./simulated-tab.js";
import { freshSeed } from "./simulation.js";
import { IS_FULL, testSize } from "./test-size.js";

/**
 * Owners keep their locks over slow reloads, visits to other pages, restarts of the service and failing tokens, though others wait for
 * them.
 * RTM_JS_SECONDS=… searches among new seeds for as long, RTM_JS_SEED=… runs one again, RTM_JS_TRACE=1 tells all of it.
 */
const { RTM_JS_SEED, RTM_JS_SECONDS, RTM_JS_TRACE } = process.env;

/** So many run in every build, and find each of the faults. */
const SEEDS = testSize(3, 20);

const LOST = "ownersThatReturnKeepTheirLocks";

/** What is broken in the SDK, and the promise that breaks by it. */
const FAULTS = {
  aPageDoesNotSayHowSlowItIs: ["loadedInMs = busyMs < LOADING_MS_MAX ? busyMs : scriptAtMs;", "loadedInMs = 0;", LOST],
  aPageThatReturnsBeginsAnew: ["takingUp = storedSession.takeUpAgain();", "", LOST],
  ownersTryAgainSeldom: ["isUrgent ? URGENT_RETRY_MS_MAX : RETRY_MS_MAX, RETRY_MS", "60_000, 60_000", "everybodyIsBack"],
  aRefusedTokenIsTheEnd: ["needsToken = !!getToken;\n    return needsToken;", "return false;", "everybodyIsBack"],
};

async function run(seed, Sdk) {
  try {
    await new ReturnSimulation(seed, Sdk, RTM_JS_TRACE && console.log).run();
  } catch (error) {
    error.message += `\nRTM_JS_SEED=${seed} node --test src/test/js/returns.test.js`;
    throw error;
  }
}

if (RTM_JS_SEED) test("theSeed_keepsAllLocks", () => run(Number(RTM_JS_SEED), loadSdk()));
else {
  test("ownersThatReturn_keepTheirLocks", async () => {
    const Sdk = loadSdk();
    const end = performance.now() + (RTM_JS_SECONDS ?? 0) * 1000;
    for (let seed = -SEEDS; seed <= SEEDS; seed++) await run(seed, Sdk);
    while (performance.now() < end) await run(freshSeed(), Sdk);
  });

  for (const [name, [right, wrong, promise]] of Object.entries(IS_FULL ? FAULTS : {}))
    test(`fault_${name}_isFound`, async () => {
      const Sdk = loadSdk((text) => {
        assert.equal(text.split(right).length, 2, `once in the SDK: ${right}`);
        return text.replace(right, wrong);
      });
      const runAll = async () => {
        for (let seed = 1; seed <= SEEDS; seed++) await run(seed, Sdk);
      };
      await assert.rejects(runAll, { promise });
    });
}
