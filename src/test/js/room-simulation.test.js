// SPDX-License-Identifier: Apache-2.0
/** @format */
import { test } from "node:test";
import { RoomSimulation } from "./simulation/simulated-room.js";
import { sdkOfPage } from "./simulation/simulated-tab.js";
import { ROOM_SEEDS, forEachSeed } from "./support/seeds.js";

/** RTM_TRACE=1 prints the events of a run. */
test("stageAndQueue_areWhatTheHostHasDecided", () =>
  forEachSeed(ROOM_SEEDS, (seed) => new RoomSimulation(seed, sdkOfPage, process.env.RTM_TRACE && console.log).run()));
