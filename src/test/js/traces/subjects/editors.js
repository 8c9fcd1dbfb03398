// SPDX-License-Identifier: Apache-2.0
/** Generated editors in every style of app. @format */
import { PAGE_GLOBALS, drawProgram, runProgram } from "../../simulation/generated-editor.js";
import { mulberry32 } from "../../support/random.js";
import { recordInMemory } from "../recording.js";

export const editors = recordInMemory(PAGE_GLOBALS, (seed, sdk) => runProgram(sdk, drawProgram(mulberry32(seed))));
