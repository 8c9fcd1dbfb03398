// SPDX-License-Identifier: Apache-2.0
/** Pages that take a few locks in every way. The time of each line includes the number of its microtask. @format */
import { ContendingPages, PAGE_GLOBALS } from "../../simulation/contending-pages.js";
import { recordInMemory } from "../recording.js";

export function claims(seed, recorder) {
  const subject = recordInMemory(PAGE_GLOBALS, (_, sdk) => {
    const world = new ContendingPages(seed, sdk);
    recorder.now = () => `${Date.now()}+${world.microtasks}`;
    return world.run().finally(() => (recorder.now = () => "end"));
  });
  return subject(seed, recorder);
}
