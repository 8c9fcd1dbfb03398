// SPDX-License-Identifier: Apache-2.0
/** The invariants of save-machine.js hold in every order of events, and the search finds the faults that are planted in it. @format */
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { createOwnTextExplorer } from "./simulation/own-text-explorer.js";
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
  mergedResponses: { backend: "normalizing", autosave: true, cancels: true, merges: true },
};

const OWN_TEXT_APPS = {
  touch: { touches: true },
  isCurrent: { touches: true, checks: true },
  isCurrentAndRecheck: { touches: true, checks: true, cancels: true, rechecks: true },
  savesItself: { savesItself: true, cancels: true },
  noVersions: { hasNoVersions: true, cancels: true },
};

const ALL_APPS = { ...APPS, ...OWN_TEXT_APPS };

function explore(loadModule, app, depth) {
  const create = Object.values(APPS).includes(app) ? createExplorer : createOwnTextExplorer;
  return create(loadModule, app)(depth);
}

for (const [name, app] of Object.entries(ALL_APPS)) {
  test(`invariants_holdInEveryOrder: ${name}`, (context) => {
    const depth = app.cancels ? DEPTH_WITH_CANCEL : DEPTH;
    context.diagnostic(`${explore(sdkModules()(), app, depth)} states within ${depth} events`);
  });
}

test("withoutRecheck_aDiscardedSaveThatArrivesLate_isNotShown", () => {
  const message = /^1: an old text.* cancel.* load storeOldest$/;
  assert.throws(() => createOwnTextExplorer(sdkModules()(), { touches: true, cancels: true })(7), { message });
});

test("search_sendsEveryEventOfTheMachine", () => {
  const loadModule = sdkModules([], (file) => sourceOf(file).replace("const TRANSITIONS =", "export $&"))();
  const machine = loadModule("handle/save-machine.js");
  const [unsent, { step }] = [new Set(Object.keys(machine.TRANSITIONS)), machine];
  machine.step = (state, event, situation) => (unsent.delete(event.type), step(state, event, situation));
  for (const app of Object.values(ALL_APPS)) explore(loadModule, app, 5);
  assert.deepEqual([...unsent], []);
});

/** Each has the app that shows it, the message, and the change to the source. */
const FAULTS = {
  ownSaveEatsSpaces: [APPS.redirectingBackend, /^3: her own save/, "? content : shown,", "? content : content,"],
  valueIsNotCopied: [APPS.autosave, /^2/, "if (fields && isPlain) return fields;", "return () => value;"],
  sameValueIsAnEdit: [APPS.autosave, /^5/, "if (!isUnchanged) return state;", "return state;"],
  emptyEditorIsAnEdit: [APPS.autosave, /^[45]/, "if (isEmptyEditorOpening(", "if (false && isEmptyEditorOpening("],
  reloadForgetsItsLastSave: [APPS.autosave, /^[13].* reload /, "if (!backup?.sent ||", "if (true ||"],
  saveFailsSilently: [APPS.saveButton, /^1: save\(\) is false/, "isNews(state, context) || hasCallers", "isNews(state, context)"],
  conflictLeavesNoDoubt: [APPS.normalizingBackend, /^[13]/, "doubtsAfter(state, dispute)", "state.doubts"],
  timeoutDoesNotAbort: [APPS.autosave, /^1: a save competes/, /context.emit\(\{ type: "abort".*/, ""],
  invalidValueIsSentAgain: [APPS.autosave, /^1: an invalid/, "return isValueInvalid &&", "return false &&"],
  undoIgnoresTheRunningSave: [APPS.autosave, /^1: an edit is lost/, "base.stored) && !hasOpenDoubts(state)", "base.stored)"],
  anyChangeIsOverwritten: [APPS.autosave, /^4: somebody/, "isBaseStored(evidence) && !mayBeReverted(doubts, evidence)", "true"],
  cancelForgetsALateSave: [APPS.cancelButton, /^1: an old text.* cancel /, "return hasDiscardedDoubt(state) &&", "return false &&"],
  loadedValueIsSavedAgain: [APPS.saveButton, /^5: the loaded value/, "&& !base.isOwn", ""],
  echoedPreviewIsAnEdit: [
    APPS.previews,
    /^5.* echoPreview/,
    "const isPreview = base.isOffered &&",
    "if (base.isOffered) return false; const isPreview =",
  ],
  loadReplacesTextUnannounced: [OWN_TEXT_APPS.touch, /^1: an edit is lost/, "? conflict(state, context) : state", "? state : state"],
  ownSaveIsAConflict: [OWN_TEXT_APPS.savesItself, /^3/, "sentByApp(state) {", "sentByApp(state) { return state;"],
  lateSaveIsNotRepaired: [
    OWN_TEXT_APPS.noVersions,
    /^1: an old text/,
    "overwritten: (state, _,",
    "overwritten: (state) => state, unused: (state, _,",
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
