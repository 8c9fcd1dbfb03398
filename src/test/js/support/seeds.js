// SPDX-License-Identifier: Apache-2.0
import { randomInt } from "node:crypto";
import { relative } from "node:path";
import { SIZE, testSize } from "./test-size.js";

/**
 * The seeds of randomized tests, as in Seeds.java. They are fixed, except in the deep run. RTM_SEEDS=N runs N fresh ones, and RTM_SEED=N
 * runs one seed again. Half of them are negative, which makes the pages of a simulation use HTTP.
 */
const { RTM_SEED, RTM_SEEDS } = process.env;

const ARE_FIXED = !RTM_SEED && !RTM_SEEDS && SIZE !== "deep";

/** Whether all fixed seeds run, so that a test may assert that they reach rare cases. */
export const SEEDS_REACH_RARE_CASES = ARE_FIXED && SIZE === "full";

/** @typedef {{ quick: number, full: number, deep?: number }} Seeds the number of seeds at each size */

/** The rarest defects of mutation.test.js show in about one run of forty. */
export const SIMULATION_SEEDS = { quick: 5, full: 200 };
export const SAVING_SEEDS = { quick: 5, full: 25, deep: 400 };
export const RETURN_SEEDS = { quick: 7, full: 17, deep: 41 };
export const ORDER_SEEDS = { quick: 5, full: 41, deep: 1001 };
export const ROOM_SEEDS = { quick: 5, full: 21, deep: 401 };
export const FAILOVER_SEEDS = { quick: 5, full: 21, deep: 201 };

/**
 * The seeds of the full run, among which a planted defect has to be found: 0, 1, -1, 2, -2 and so on.
 * @param {Seeds} seeds
 */
export const fixedSeeds = ({ full }) => Array.from({ length: full }, (_, i) => (i % 2 ? (i + 1) / 2 : 0 - i / 2));

/** @param {Seeds} seeds */
function seedsOfThisRun(seeds) {
  if (RTM_SEED) return [Number(RTM_SEED)];
  const length = Number(RTM_SEEDS ?? testSize(seeds.quick, seeds.full, seeds.deep));
  return ARE_FIXED ? fixedSeeds(seeds).slice(0, length) : Array.from({ length }, () => randomInt(-(2 ** 31), 2 ** 31));
}

/**
 * Runs a test with each seed, also after one has failed. Rejects with all failures, and the commands that repeat them.
 * @param {Seeds} seeds
 * @param {(seed: number) => unknown} run
 */
export async function forEachSeed(seeds, run) {
  const failures = [];
  let cause;
  for (const seed of seedsOfThisRun(seeds)) {
    const command = `RTM_SIZE=${SIZE} RTM_SEED=${seed} node ${relative(".", process.argv[1])}`;
    if (!ARE_FIXED) console.log(`Seed ${seed}: ${command}`);
    try {
      await run(seed);
    } catch (error) {
      cause ??= error;
      failures.push(`${error.message}\n${command}`);
    }
  }
  if (failures.length) throw new Error(failures.join("\n\n"), { cause });
}
