// SPDX-License-Identifier: Apache-2.0
/** The invariants of save-machine.js hold in every order of events, and the search finds the faults that are planted in it. @format */
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { createExplorer } from "./simulation/save-explorer.js";
import { SDK, sdkModules, sourceOf } from "./support/sdk-modules.js";
import { testSize } from "./support/test-size.js";

const DEPTH = testSize(6, 8, 10);
/** Cancel multiplies the number of states. */
const DEPTH_WITH_CANCEL = testSize(6, 8, 9);

const APPS = {
  autosave: { backend: "exact", autosave: true },
  normalizingBackend: { backend: "normalizing", autosave: true },
  redirectingBackend: { backend: "normalizing", autosave: true, redirects: true },
  formWithACopy: { backend: "normalizing", autosave: true, redirects: true, keepsCopy: true },
  saveButton: { backend: "normalizing", autosave: false },
  saveButtonAndRedirect: { backend: "normalizing", autosave: false, redirects: true },
  cancelButton: { backend: "normalizing", autosave: false, cancels: true },
  previews: { backend: "normalizing", autosave: true, cancels: true, previews: true },
  mergedResponses: { backend: "normalizing", autosave: true, cancels: true, returnsRecord: true },
  namedSaves: { backend: "normalizing", autosave: true, namesSaves: true, returnsRecord: true },
  namedSavesAndRedirect: { backend: "normalizing", autosave: false, namesSaves: true, redirects: true },
  savesInTasks: { backend: "normalizing", autosave: false, hasTasks: true },
  namedSavesAndTasks: { backend: "normalizing", autosave: false, namesSaves: true, hasTasks: true },
  noLoadAndNoVersions: { backend: "exact", autosave: true, isBare: true },
};

const explore = (loadModule, app, depth) => createExplorer(loadModule, app)(depth);

for (const [name, app] of Object.entries(APPS)) {
  test(`invariants_holdInEveryOrder: ${name}`, (context) => {
    const depth = app.cancels ? DEPTH_WITH_CANCEL : DEPTH;
    context.diagnostic(`${explore(sdkModules()(), app, depth)} steps in orders of up to ${depth} events`);
  });
}

test("search_sendsEveryEventOfTheMachine", () => {
  const loadModule = sdkModules([], (file) => sourceOf(file).replace("const TRANSITIONS =", "export $&"))();
  const machine = loadModule("handle/save-machine.js");
  const [unsent, { step }] = [new Set(Object.keys(machine.TRANSITIONS)), machine];
  machine.step = (state, event, situation) => (unsent.delete(event.type), step(state, event, situation));
  for (const app of Object.values(APPS)) explore(loadModule, app, 5);
  assert.deepEqual([...unsent], []);
});

/** Each has the app that shows it, the message, and the change to the source. */
const FAULTS = {
  ownSaveEatsSpaces: [APPS.redirectingBackend, /^3: her own save/, "? stored.content : content,", "? stored.content : stored.content,"],
  valueIsNotCopied: [APPS.autosave, /^2/, "if (fields && isPlain) return fields;", "return () => value;"],
  sameValueIsAnEdit: [APPS.autosave, /^5/, "if (!isUnchanged) return state;", "return state;"],
  emptyEditorIsAnEdit: [APPS.autosave, /^[45]/, "if (isOpening &&", "if (false &&"],
  reloadForgetsItsLastSave: [APPS.autosave, /^[13].* reload /, "if (!backup?.sent ||", "if (true ||"],
  saveFailsSilently: [APPS.saveButton, /^1: save\(\) is false/, "isNews(state, context) || hasCallers", "isNews(state, context)"],
  conflictIsForgotten: [APPS.normalizingBackend, /^[13]/, 'unconfirmedAfter(state, "disputed", isAccepted)', "state.unconfirmed"],
  timeoutDoesNotAbort: [APPS.autosave, /^1: a save competes/, /context.emit\(\{ type: "abort".*/, ""],
  invalidValueIsSentAgain: [APPS.autosave, /^1: an invalid/, "return isValueInvalid &&", "return false &&"],
  undoIgnoresTheRunningSave: [APPS.autosave, /^1: an edit is lost/, "base.stored) && !hasUnresolvedSaves(state)", "base.stored)"],
  anyChangeIsOverwritten: [
    APPS.autosave,
    /^4: somebody/,
    "isBase && !(mayHaveLanded && hasRoomForRevert)",
    "isBase || unconfirmed.length > 0",
  ],
  cancelForgetsALateSave: [APPS.cancelButton, /^1: an old text.* cancel /, "return hasDiscardedSave(state) &&", "return false &&"],
  loadedValueIsSavedAgain: [{ ...APPS.saveButton, returnsRecord: true }, /^5: the loaded value/, "&& !base.isOwn", ""],
  echoedPreviewIsAnEdit: [APPS.previews, /^5.* echoPreview/, "const isUnchanged =", "const isUnchanged = !!base.read &&"],
  anySaveIdIsHers: [APPS.namedSaves, /^[14]/, "({ id }) => id === stored.saveId", "() => true"],
  saveIdIsIgnored: [APPS.namedSaves, /^3/, "const namesSaves = stored.saveId !== undefined", "const namesSaves = false"],
  saveOfATaskIsForgotten: [APPS.savesInTasks, /^[13].* saveInTask/, "if (!state.edit || !can.load) return state;", "return state;"],
  lateSaveIsNotRepaired: [
    APPS.noLoadAndNoVersions,
    /^1.* overtake$/,
    "overtaken: (state, _,",
    "overtaken: (state) => state, x: (state, _,",
  ],
};

const HANDLE_FILES = readdirSync(join(SDK, "handle"), { recursive: true }).filter((name) => name.endsWith(".js"));

for (const [name, [app, message, right, wrong]] of Object.entries(FAULTS)) {
  test(`plantedFault_isFound: ${name}`, () => {
    const matches = HANDLE_FILES.flatMap((file) => sourceOf(`handle/${file}`).split(right).slice(1));
    assert.equal(matches.length, 1, `the source must contain ${right} exactly once`);
    const loadModule = sdkModules([], (file) => sourceOf(file).replace(right, wrong))();
    assert.throws(() => explore(loadModule, app, 10), { message });
  });
}
