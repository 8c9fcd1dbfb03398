// SPDX-License-Identifier: Apache-2.0
// node simulation-search.mjs COUNT [SEED…]: runs the given seeds and so many fresh ones, and counts the failures by cause.
import { loadSdk } from "./simulated-tab.js";
import { Simulation, freshSeed } from "./simulation.js";

// A run makes thousands of errors, and a seed can be run again for the stack of one.
Error.stackTraceLimit = 0;

const [count, ...given] = process.argv.slice(2).map(Number);
const seeds = [...given, ...Array.from({ length: count }, freshSeed)];
const Sdk = loadSdk();
const failures = new Map();
for (const seed of seeds)
  await new Simulation(seed, Sdk).run().catch(({ promise = "error", message }) => {
    failures.set(promise, (failures.get(promise) ?? 0) + 1);
    console.log(`${seed} ${message}`);
  });
const { user, system } = process.cpuUsage();
const overHttp = seeds.filter((seed) => seed < 0).length;
console.log(`${seeds.length} seeds, ${overHttp} over HTTP, ${Math.round((user + system) / 1e6)} s of CPU:`, Object.fromEntries(failures));
process.exitCode = failures.size ? 1 : 0;
