// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { loadSdk } from "./simulated-tab.js";
import { Simulation, freshSeed } from "./simulation.js";

/**
 * Whatever the network, the machines, the service and the users do, the SDK keeps its promises. Every build runs the same seeds.
 * RTM_JS_SECONDS=… searches among new ones for as long, RTM_JS_SEED=… runs one again, RTM_JS_TRACE=1 tells all of it.
 */
const { RTM_JS_SEED, RTM_JS_SECONDS, RTM_JS_TRACE } = process.env;

const SEEDS_THAT_FOUND_A_DEFECT = [135, 176, 1019, 1044, 6227, 6335, 10137, 11011, 40378, 1549129824];

/** Each a mistake that was made in the SDK, what is broken by it, and the first seed that finds it soon, if that is not 1. */
const FAULTS = {
  aValidityThatNeverEnds: ["grant.awayUntil) - now();", "grant.awayUntil) - grant.base;", "everyTrustedGrantIsOurs"],
  lossesAreNotHeard: ['if (type === "LOCK_LOST")', 'if (type === "")', "aLossThatIsHeardAborts"],
  whatNobodyWaitsForAnyMoreIsKept: ["if (isAbandoned) return giveBack(reply);", "if (isAbandoned) return;", "nothingIsLeftBehind", 5],
  unsubscribedIsAsGoodAsOnline: ["lock.ownerOnline ?? !unsubscribed.has(channelKeyOf(lock))", "true", "everyTrustedGrantIsOurs", 35],
  whatWasUnansweredIsForgotten: ["unanswered.forEach(requests.transmit);", "", "everyPromiseSettles"],
  theEndLeavesATimer: ["clearTimeout(timer);\n    socket = undefined;", "socket = undefined;", "noTimerIsLeft"],
  aReloadUsesIdsAgain: ["nextId = Math.max(Date.now() * IDS_PER_MS, stored.nextId);", "", "noIdIsUsedAgain"],
  aCopiedTabTakesTheSessionToo: ["if (redeemed.includes(ticket)) return false;", "", "aSessionHasOnePage", 7],
  attemptsDoNotWait: ["RETRY_MS * 2 ** failures++", "0", "nothingSpins"],
  subscriptionsAreNotRenewed: ["subscriptions.renewAll();", "", "everySubscriberIsUpToDate"],
  aProofNeedsNoMajority: ["if (quorum && acknowledgedAt", "if (acknowledgedAt", "everyTrustedGrantIsOurs", 182],
};

/** So many run in every build, and find each of the faults. */
const SEEDS_MAX = 60;

async function run(seed, Sdk, tell = RTM_JS_TRACE && console.log) {
  const simulation = new Simulation(seed, Sdk, tell);
  try {
    await simulation.run();
  } catch (error) {
    error.message += `\nRTM_JS_SEED=${seed} node --test src/test/js/simulation.test.js`;
    throw error;
  }
}

if (RTM_JS_SEED) test("theSeed_breaksNoPromise", () => run(Number(RTM_JS_SEED), loadSdk()));
else {
  test("noTrouble_breaksAPromise", async () => {
    const Sdk = loadSdk();
    const start = process.hrtime.bigint();
    const seconds = () => Number(process.hrtime.bigint() - start) / 1e9;
    let runs = 0;
    if (RTM_JS_SECONDS) {
      do await run(freshSeed(), Sdk);
      while (++runs && seconds() < RTM_JS_SECONDS);
    } else while (runs < SEEDS_MAX) await run(++runs, Sdk);
    console.log(`simulation: ${runs} seeds in ${seconds().toFixed(1)} s`);
  });

  test("noTroubleOverHttp_breaksAPromise", async () => {
    const Sdk = loadSdk();
    for (let seed = 1; seed <= SEEDS_MAX / 3; seed++) await run(-seed, Sdk);
  });

  for (const seed of SEEDS_THAT_FOUND_A_DEFECT) test(`seed${seed}_thatFoundADefect_findsNone`, () => run(seed, loadSdk()));

  /** Otherwise a seed would say nothing. */
  test("theSameSeed_isTheSameRun", async () => {
    const told = [[], []];
    for (const lines of told) await run(1, loadSdk(), (line) => lines.push(line));
    assert.ok(told[0].length > 500);
    assert.deepEqual(told[0], told[1]);
  });

  for (const [name, [right, wrong, promise, firstSeed = 1]] of Object.entries(FAULTS))
    test(`fault_${name}_isFound`, async () => {
      const Sdk = loadSdk((text) => {
        assert.equal(text.split(right).length, 2, `once in the SDK: ${right}`);
        return text.replace(right, wrong);
      });
      const found = [];
      for (let seed = firstSeed; seed < firstSeed + SEEDS_MAX && !found.includes(promise); seed++)
        await run(seed, Sdk).catch((error) => found.push(error.promise ?? error.stack));
      assert.ok(found.includes(promise), `found only ${found}`);
    });
}
