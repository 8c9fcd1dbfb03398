// SPDX-License-Identifier: Apache-2.0
/** The invariants of save-machine.js hold in every order of events, and the search finds the faults that are planted in it. @format */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createExplorer } from "./simulation/save-explorer.js";
import { sdkModules, sourceOf } from "./support/sdk-modules.js";
import { testSize } from "./support/test-size.js";

const DEPTH = testSize(6, 8, 10);

const APPS = {
  autosave: { backend: "exact", autosave: true },
  normalizingBackend: { backend: "normalizing", autosave: true },
  redirectingBackend: { backend: "normalizing", autosave: true, redirects: true },
  formWithACopy: { backend: "normalizing", autosave: true, redirects: true, keepsCopy: true },
  saveButton: { backend: "normalizing", autosave: false },
};

for (const [name, app] of Object.entries(APPS)) {
  test(`invariants_holdInEveryOrder: ${name}`, (context) => {
    context.diagnostic(`${createExplorer(sdkModules()(), app)(DEPTH)} states within ${DEPTH} events`);
  });
}

/** Each has the app that shows it, the message, and the change to the source. */
const FAULTS = {
  ownSaveEatsSpaces: [APPS.redirectingBackend, /^3: her own save/, "? content : shown,", "? content : content,"],
  valueIsNotCopied: [APPS.autosave, /^2/, "if (fields && isPlain) return fields;", "return () => value;"],
  sameValueIsAnEdit: [APPS.autosave, /^5/, "if (!isUnchanged) return state;", "return state;"],
  emptyEditorIsAnEdit: [APPS.autosave, /^[45]/, "if (isOpening &&", "if (false &&"],
  reloadForgetsItsLastSave: [APPS.autosave, /^[13].* reload /, "if (!backup?.sent ||", "if (true ||"],
  saveFailsSilently: [APPS.saveButton, /^1: save\(\) is false/, "isNews || callers.length ?", "isNews ?"],
  conflictLeavesNoDoubt: [APPS.normalizingBackend, /^[13]/, "doubtsAfter(state, dispute)", "state.doubts"],
  timeoutDoesNotAbort: [APPS.autosave, /^1: a save competes/, /context.emit\(\{ type: "abort".*/, ""],
  invalidValueIsSentAgain: [APPS.autosave, /^1: an invalid/, "!isInvalid(error)", "true"],
  undoIgnoresTheRunningSave: [APPS.autosave, /^1: an edit is lost/, "base.stored) && !openDoubts(state).length", "base.stored)"],
  anyChangeIsOverwritten: [APPS.autosave, /^4: somebody/, "(isBase && !mayBeReverted)", "true"],
};

for (const [name, [app, message, right, wrong]] of Object.entries(FAULTS)) {
  test(`plantedFault_isFound: ${name}`, () => {
    const loadModule = sdkModules([], (file) => sourceOf(file).replace(right, wrong))();
    assert.throws(() => createExplorer(loadModule, app)(10), { message });
  });
}
