// SPDX-License-Identifier: Apache-2.0
/**
 * Wherever the SDK of a release stores what the user has typed, today's does too. And in no program does it lose a word without a warning,
 * whatever the releases do. They come from the Git history. This is a plain program, because the hooks of `node:test` slow down its many
 * promises.
 * @format
 */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { PAGE_GLOBALS, REGRESSIONS, REGRESSIONS_OF_1_3, drawProgram, runProgram } from "../simulation/generated-editor.js";
import { DOC } from "../support/in-memory.js";
import { TabStorage } from "../support/page.js";
import { mulberry32 } from "../support/random.js";
import { SDK, sdkModules } from "../support/sdk-modules.js";
import { forEachSeed } from "../support/seeds.js";

async function sdkIn(folder) {
  const { LockService } = await import(pathToFileURL(join(folder, "testing/index.js")));
  return { LockService, newModules: sdkModules(PAGE_GLOBALS, (name) => readFileSync(join(folder, name), "utf8")) };
}

async function sdkOf(commit) {
  const folder = mkdtempSync(join(tmpdir(), "rtm-locks-"));
  process.on("exit", () => rmSync(folder, { recursive: true }));
  const input = execFileSync("git", ["archive", commit, "package.json", "src/main/js"], { maxBuffer: Infinity });
  execFileSync("tar", ["-x", "-C", folder], { input });
  return { ...(await sdkIn(join(folder, "src/main/js"))), hasRecipe: false };
}

const TODAY = await sdkIn(SDK);
const RELEASES = { "1.1.0": await sdkOf("8f203dc7"), "1.2.0": await sdkOf("dad90913"), "1.3.0": await sdkOf("60c69e81") };

/** The end alone proves too little: an undo can happen to remove the word that an SDK has lost, or all the words that it had to save. */
const isWhole = ({ typed, stored, hasNewText, wasAlwaysShown, faults }) =>
  hasNewText && wasAlwaysShown && typed === stored && !faults.length;
const stores = (sdk, program) => runProgram(sdk, program).then(isWhole);

for (const [name, program] of Object.entries(REGRESSIONS)) {
  const results = [await stores(RELEASES["1.1.0"], program), await stores(RELEASES["1.2.0"], program), await stores(TODAY, program)];
  assert.deepEqual(results, [true, false, true], name);
}

for (const [name, program] of Object.entries(REGRESSIONS_OF_1_3)) {
  const results = [await stores(RELEASES["1.2.0"], program), await stores(RELEASES["1.3.0"], program), await stores(TODAY, program)];
  assert.deepEqual(results, [true, false, true], name);
}

for (const [version, release] of Object.entries(RELEASES)) {
  const service = new TODAY.LockService({ fakeTimers: true });
  const options = { ...DOC, load: () => ({ value: { text: "first" }, version: 1 }), save: () => 2, autosave: false };
  const open = async ({ newModules }, sessionStorage) => {
    const handle = newModules({ sessionStorage, setTimeout, console })("handle.js").lockHandle(service.client("alice"), options);
    await service.advance(500);
    return handle;
  };
  const storage = new TabStorage();
  const earlier = await open(release, storage);
  earlier.edit({ text: "given up" });
  await earlier.release();
  earlier.edit({ text: "backed up" });
  const atReload = storage.copy();
  earlier.update(null);
  const { state } = await open(TODAY, atReload);
  assert.deepEqual(
    [state, ...state.drafts].map(({ value }) => value.text),
    ["first", "given up", "backed up"],
    `drafts of ${version}`,
  );
  await service.stop();
}

const counts = { programs: 0, today: 0 };
await forEachSeed({ quick: 500, full: 3000 }, async (seed) => {
  const program = drawProgram(mulberry32(seed));
  const today = await runProgram(TODAY, program);
  assert.deepEqual(today.faults, [], `${today.faults}: ${Object.values(program).join(" ")}`);
  counts.programs++;
  counts.today += isWhole(today);
  for (const [version, sdk] of Object.entries(RELEASES)) {
    if (!(await stores(sdk, program))) continue;
    counts[version] = (counts[version] ?? 0) + 1;
    assert.ok(isWhole(today), `${version} loses nothing, and today ${JSON.stringify(today)}: ${Object.values(program).join(" ")}`);
  }
}).finally(() => console.log("Stored whole:", counts));
