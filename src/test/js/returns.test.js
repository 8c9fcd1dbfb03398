// SPDX-License-Identifier: Apache-2.0
import { test } from "node:test";
import { ReturnSimulation } from "./simulation/simulated-returns.js";
import { sdkOfPage } from "./simulation/simulated-tab.js";
import { RETURN_SEEDS, forEachSeed } from "./support/seeds.js";

/**
 * Owners keep their locks over slow reloads, visits to other pages, restarts of the service and failing tokens, though others wait for
 * them. RTM_TRACE=1 prints the events of a run.
 */
test("ownersThatReturn_keepTheirLocks", () =>
  forEachSeed(RETURN_SEEDS, (seed) => new ReturnSimulation(seed, sdkOfPage, process.env.RTM_TRACE && console.log).run()));
