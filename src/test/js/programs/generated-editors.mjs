// SPDX-License-Identifier: Apache-2.0
/**
 * No generated editor loses a word without a warning. This is a plain program, because the hooks of `node:test` slow down its many
 * promises.
 * @format
 */
import assert from "node:assert/strict";
import { LockService } from "../../../main/js/testing/index.js";
import { PAGE_GLOBALS, drawProgram, runProgram } from "../simulation/generated-editor.js";
import { mulberry32 } from "../support/random.js";
import { sdkModules } from "../support/sdk-modules.js";
import { forEachSeed } from "../support/seeds.js";

const sdk = { LockService, newModules: sdkModules(PAGE_GLOBALS) };

const counts = { programs: 0, storedWhole: 0 };
await forEachSeed({ quick: 500, full: 3000 }, async (seed) => {
  const program = drawProgram(mulberry32(seed));
  const { typed, stored, faults } = await runProgram(sdk, program);
  assert.deepEqual(faults, [], `${faults}: ${Object.values(program).join(" ")}`);
  counts.programs++;
  counts.storedWhole += typed === stored;
}).finally(() => console.log(counts));
