// SPDX-License-Identifier: Apache-2.0
/**
 * Notices the changes that an app has made without passing them to `edit`. The handle saves only
 * what `edit` was given, so it reports these as an error until the next edit.
 * @format
 */
import { startTimer } from "../base/clock.js";
import { tryTo } from "../base/storage.js";
import { warnOnce } from "../base/warnings.js";
import { contentOf, hasSameHidden, isObject } from "./content.js";
/** @import { Content } from "./content.js" */

const WRITTEN_LATE =
  "the object changed just after it was passed to edit, and that change is not saved: " +
  "call edit after the field is written, for example in the change event too";
const ONLY_TOUCHED = "touch does not save anything: pass each change to edit";

/** The latest `input` event. `window.event` does not show one in a shadow tree. @type {Event} */
let latestInput;
const noteInput = (/** @type {Event} */ event) => void (latestInput = event);

export const isInInputEvent = () => globalThis.event?.type === "input" || !!latestInput?.eventPhase;

/** Whether the running code handles a key, a click or the like. */
export const isInUserEvent = () => isInInputEvent() || "view" in Object(globalThis.event);

/** @param {Content} content whose object the app may have changed since */
function hasChanged(content) {
  const now = tryTo(() => contentOf(content.value));
  if (now?.json !== content.json) return true;
  const isComparable = hasSameHidden(content, contentOf(content.copy()));
  return isComparable && !hasSameHidden(content, now ?? {});
}

/** @param {import("./editing.js").Handle} handle @param {import("./saver.js").Machine} machine */
export function createUnrecorded(handle, { state, errorOf }) {
  /** @type {{ error: Error, replacements: number } | undefined} */
  let problem;
  let hasHadEdit = false;
  /** @type {import("../base/internal.js").Timer} */
  let timer;
  globalThis.addEventListener?.("input", noteInput, true);

  /** @param {string} reason */
  function report(reason, { replacements } = state()) {
    if (handle.isClosed()) return;
    warnOnce(reason);
    problem = { error: errorOf("NOT_RECORDED", reason), replacements };
    handle.onChange();
  }

  function clear() {
    clearTimeout(timer);
    problem = undefined;
  }

  /** The error ends when the editor gets another value. */
  const error = () => (problem?.replacements === state().replacements ? problem.error : undefined);

  return {
    clear,
    error,

    /** Vue writes a checkbox or a select only after the `input` event. @param {Content} content */
    onEdit(content) {
      clear();
      hasHadEdit = true;
      if (!isInInputEvent() || !isObject(content.value)) return;
      const atEdit = state();
      timer = startTimer(() => hasChanged(content) && report(WRITTEN_LATE, atEdit), 0);
    },

    onTouch() {
      if (!hasHadEdit && !error()) report(ONLY_TOUCHED);
    },
  };
}
