// SPDX-License-Identifier: Apache-2.0
/**
 * Notices a field that a framework writes just after the app has passed its form object to `edit`.
 * With `<form @input="edit(form)">`, Vue writes a checkbox, a select or composed text only in the
 * event that follows `input`.
 *
 * The app may also refill that object with another record before the handle hears of the switch. So
 * only the field that the control explains is added to the edit, and nothing is if the other
 * changes look like another record.
 * @format
 */
import { startTimer } from "../../base/clock.js";
import { tryTo } from "../../base/storage.js";
import { warnOnce } from "../../base/warnings.js";
import { contentOf, hasSameHidden, isBlank, isObject } from "../content.js";
import { listenForInput } from "./controls.js";
/** @import { Json } from "../../base/internal.js" */
/** @import { Content } from "../content.js" */
/** @import { Control } from "./controls.js" */

/** @typedef {{ path: string[], before: unknown, now: unknown, isExplained: boolean }} Change */

const NOT_RECORDED =
  "several fields changed just after edit(form), so none of them is saved. " +
  "Unless it now shows another record, call edit again.";

const hasFields = (/** @type {unknown} */ value) =>
  isObject(value) &&
  !("toJSON" in value) &&
  !(value instanceof Blob) &&
  Object.keys(value).length > 0;

/** JSON does not show what a `File` or a `Set` holds. @param {unknown} value */
const isEmpty = (value) => isBlank(value) && !contentOf(value).hasTypes;

/**
 * Lists the innermost fields that differ. A list or an object that the control explains as a whole
 * counts as one field.
 * @param {Control} control
 * @param {Json} before
 * @param {Json} now
 * @param {string[]} path
 * @returns {Change[]}
 */
function changesOf(control, before, now, path = []) {
  if (Object.is(before, now)) return [];
  const isExplained = control.explains(before, now);
  const isWhole = isExplained && (path.length > 0 || Array.isArray(now));
  const isOneField = !hasFields(before) || !hasFields(now) || isWhole;
  if (!isOneField) {
    return Object.keys({ ...before, ...now }).flatMap((key) =>
      changesOf(control, before[key], now[key], [...path, key]),
    );
  }
  const [old, latest] = [before, now].map(contentOf);
  return old.json === latest.json && hasSameHidden(old, latest)
    ? []
    : [{ path, before, now, isExplained }];
}

/**
 * Whether the app may have put another record into the form. A watcher may reset a dependent field
 * or update a total, but a select that overwrites other fields cannot be told from one that picks a
 * record.
 * @param {Control} control
 * @param {Change[]} changes
 */
function mayBeRefill({ isChoice, isCheckbox }, changes) {
  const [explained, others] = [true, false].map((wanted) =>
    changes.filter(({ isExplained }) => isExplained === wanted),
  );
  const hasOtherId = changes.some(({ path }) => path.join() === "id");
  const ticksOneList =
    isCheckbox && explained.every(({ path }) => path[0] === explained[0].path[0]);
  const isAmbiguous = explained.length > 1 && !ticksOneList;
  const emptiesField = !isCheckbox && explained.some(({ now }) => isEmpty(now));
  const mayBeCleared = emptiesField && (!isChoice || others.length > 0);
  const overwrites = others
    .filter(({ before, now }) => !isEmpty(before) && !isEmpty(now))
    .some(({ now }) => isChoice || typeof now === "string");
  return hasOtherId || isAmbiguous || mayBeCleared || overwrites;
}

/**
 * The edit as it would be if these changes had been made before it was taken.
 * @param {Content} edited
 * @param {Change[]} changes
 */
function withChanges(edited, changes) {
  const fields = changes.map(({ path, now }) => ({ path, content: contentOf(now) }));
  /** @type {Content["copy"]} */
  const copy = (visit) => {
    const value = edited.copy(visit);
    for (const { path, content } of fields) {
      const parent = path.slice(0, -1).reduce((part, key) => part[key], Object(value));
      parent[path[path.length - 1]] = content.copy(visit);
    }
    return value;
  };
  return { ...contentOf(copy()), value: edited.value, copy };
}

/**
 * @param {Control} control
 * @param {Content} edited
 * @returns {Content | undefined} the edit with the control's field, if that is new
 */
function completed(control, edited) {
  const json = tryTo(() => JSON.stringify(edited.value));
  const mayHaveChanged = json !== edited.json || edited.hasTypes;
  if (!json || !mayHaveChanged) return undefined;
  const changes = changesOf(control, edited.copy(), edited.value);
  const explained = changes.filter(({ isExplained }) => isExplained);
  if (!explained.length) return undefined;
  if (mayBeRefill(control, changes)) return void warnOnce(NOT_RECORDED);
  return explained.length === changes.length
    ? contentOf(edited.value)
    : withChanges(edited, explained);
}

/** @param {(content: Content) => void} record makes the content an edit */
export function createLateInput(record) {
  /** @type {{ control: Control, edited: Content } | undefined} */
  let watched;
  /** @type {import("../../base/internal.js").Timer} */
  let timer;
  listenForInput();

  /**
   * Ends the watch. A change that is found while the `input` event is still being dispatched is the
   * app's, not the framework's.
   */
  function settle() {
    const taken = watched;
    watched = undefined;
    clearTimeout(timer);
    const content =
      taken && !taken.control.event.eventPhase && completed(taken.control, taken.edited);
    if (content) record(content);
  }

  return {
    settle,

    /**
     * Watches an edit that was made in an `input` event. Any edit ends the watch of the one before.
     */
    follow(/** @type {Content} */ edited, /** @type {Control | undefined} */ control) {
      clearTimeout(timer);
      watched = control && isObject(edited.value) ? { control, edited } : undefined;
      if (watched) timer = startTimer(settle, 0);
    },
  };
}
