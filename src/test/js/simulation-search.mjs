// SPDX-License-Identifier: Apache-2.0
// node simulation-search.mjs COUNT [SEED…]: runs the given seeds and so many fresh ones, and counts the failures by cause.
import { sdkOfPage } from "./simulated-tab.js";
import { Simulation, freshSeed } from "./simulation.js";

const SEEDS_PER_REPORT = 100;

// A run makes thousands of errors, and a seed can be run again for the stack of one.
Error.stackTraceLimit = 0;

const [count, ...given] = process.argv.slice(2).map(Number);
const seeds = [...given, ...Array.from({ length: count }, freshSeed)];
const failures = new Map();
let overHttp = 0;
for (const [i, seed] of seeds.entries()) {
  await new Simulation(seed, sdkOfPage).run().catch(({ promise = "error", message }) => {
    failures.set(promise, (failures.get(promise) ?? 0) + 1);
    console.log(`${seed} ${message}`);
  });
  if (seed < 0) overHttp++;
  const done = i + 1;
  const isDue = done % SEEDS_PER_REPORT === 0 || done === seeds.length;
  if (isDue) console.log(`${done} seeds, ${overHttp} over HTTP, failures:`, Object.fromEntries(failures));
}
process.exitCode = failures.size ? 1 : 0;
