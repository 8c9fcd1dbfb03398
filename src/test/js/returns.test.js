// SPDX-License-Identifier: Apache-2.0
import { test } from "node:test";
import { RETURN_SEEDS, forEachSeed } from "./seeds.js";
import { ReturnSimulation } from "./simulated-returns.js";
import { sdkOfPage } from "./simulated-tab.js";

/**
 * Owners keep their locks over slow reloads, visits to other pages, restarts of the service and failing tokens, though others wait for
 * them. RTM_TRACE=1 prints the events of a run.
 */
test("ownersThatReturn_keepTheirLocks", () =>
  forEachSeed(RETURN_SEEDS, (seed) => new ReturnSimulation(seed, sdkOfPage, process.env.RTM_TRACE && console.log).run()));
