// SPDX-License-Identifier: Apache-2.0
/** Handles with random options, whose app and backend misbehave. @format */
import { PAGE_GLOBALS, UnrulyApp, installWindow } from "../../simulation/unruly-editors.js";
import { recordInMemory } from "../recording.js";

const sdkOf = recordInMemory(PAGE_GLOBALS, (_, sdk) => sdk);

export async function handles(seed, recorder) {
  // The client's modules use the globals of the process, and look for the window's methods while they load.
  const window = installWindow();
  const { warn } = console;
  console.warn = (message) => recorder.write(`the client warns: ${message}`);
  try {
    return await new UnrulyApp(seed, sdkOf(seed, recorder), recorder.write, window).run();
  } finally {
    console.warn = warn;
    window.remove();
  }
}
