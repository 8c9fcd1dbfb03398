// SPDX-License-Identifier: Apache-2.0
import { test } from "node:test";
import { SavingSimulation } from "./simulation/simulated-saving.js";
import { sdkOfPage } from "./simulation/simulated-tab.js";
import { SAVING_SEEDS, forEachSeed } from "./support/seeds.js";

test("everyEdit_isStoredOrVisiblyUnsaved", () =>
  forEachSeed(SAVING_SEEDS, (seed) => new SavingSimulation(seed, sdkOfPage, process.env.RTM_TRACE && console.log).run()));
