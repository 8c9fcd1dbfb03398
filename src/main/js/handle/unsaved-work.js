// SPDX-License-Identifier: Apache-2.0
/**
 * What one handle has not saved: its edit, its drafts, and text that was lost without a draft. A
 * handle that ends with unsaved edits tells the app once, and stays listed in unsaved.js until they
 * are discarded.
 * @format
 */
import { guarded } from "../base/events.js";
import { ignore } from "../base/promises.js";
import { createDraftList } from "./draft-list.js";
import { isSurelyUnsaved, owesSave } from "./saver.js";
import { reportSaved, reportUnsaved } from "./unsaved.js";

/**
 * @param {import("./drafts.js").Drafts} drafts
 * @param {import("./options.js").LatestSettings} settings
 * @param {import("./saver.js").Saver} saver
 * @param {import("./problems.js").Problems} problems
 * @param {import("./public-state.js").PublicState} publicState
 * @param {{ isClosed: () => boolean, onChange: () => void }} handle
 */
export function createUnsavedWork(drafts, settings, saver, problems, publicState, handle) {
  const { lock, options, waits } = settings;
  const { dispatch, recordPendingEdits, usesEdit } = saver;
  const draftList = createDraftList(drafts, (draft) => guarded(options().onDraft ?? ignore)(draft));
  /**
   * Whether edits reported with `touch` have been given up since the last save. The handle does not
   * have their text, so they leave no draft.
   */
  let hasLostText = false;
  /** The latest edit whose loss the app has been told about. @type {object | undefined} */
  let reportedEdit;
  /** The result of the latest `save`. @type {Promise<boolean> | undefined} */
  let latestSave;

  const save = () => {
    recordPendingEdits();
    /** @type {Promise<boolean>} */
    const result = new Promise((caller) => dispatch({ type: "asked", caller }));
    latestSave = result;
    handle.onChange();
    return result;
  };

  const discard = () => {
    recordPendingEdits();
    if (isSurelyUnsaved(saver)) problems.clearError();
    dispatch({ type: "discarded" });
    hasLostText = false;
    draftList.discardAll();
    handle.onChange();
  };

  /** @type {import("./unsaved.js").Source} */
  const source = {
    save: async () => (options().autosave === false ? latestSave : owesSave(saver) && save()),
    forgetLostText: () => void (hasLostText = false),
    describe() {
      const shown = draftList.get();
      const hasEnded = handle.isClosed() && publicState.status() === "idle";
      const isPending = isSurelyUnsaved(saver) && !hasEnded;
      const hasGivenUp = hasLostText || shown.length > 0;
      if (!isPending && !hasGivenUp) return undefined;
      const stage = isPending ? "pending" : "givenUp";
      const error = publicState.shownError() ?? problems.lost();
      return { lock, userId: drafts.userId, stage, drafts: shown, error, discard };
    },
  };

  return {
    save,
    discard,
    drafts: draftList.get,

    /**
     * Stops trying to save the edits. A value that was passed to `edit` becomes a draft. Edits that
     * were reported with `touch` are still in the app's editor, so they continue to count as
     * unsaved, unless the handle has `wait: false`.
     * @returns whether there are edits that the app has not been told about
     */
    giveUp() {
      if (!isSurelyUnsaved(saver)) return false;
      const isNews = reportedEdit !== saver.state().edit;
      reportedEdit = saver.state().edit;
      if (usesEdit() || !waits()) dispatch({ type: "abandoned" });
      hasLostText = !usesEdit();
      draftList.show();
      return isNews;
    },

    onConflict() {
      hasLostText = !!options().save && !usesEdit();
    },

    onSaved() {
      hasLostText = false;
      reportSaved(lock);
    },

    /** Tells the app about new drafts, and the page about everything that is unsaved. */
    report() {
      // The first `load` may show that a draft was saved after all, so hide the drafts until then.
      const awaitsLoad = options().load && ["connecting", "loading"].includes(publicState.phase());
      if (!awaitsLoad) draftList.show();
      if (draftList.isShown() && options().onDraft) queueMicrotask(draftList.report);
      reportUnsaved(source);
    },
  };
}
