// SPDX-License-Identifier: Apache-2.0
/**
 * Works out what restoring a draft makes of a form's field that has changed since. Text and multiple choices are merged like the drafts of
 * a handle. Any other value can only be replaced as a whole, because a mixture of two may be invalid.
 * @format
 */
import { differencesOf, mergeDraft } from "./draft-merge.js";
import { textOfHtml } from "./dom.js";
/** @import { Diff, Difference } from "./draft-merge.js" */
/** @import { Edit, Reading } from "./ledger.js" */

/** @typedef {{ value: unknown, differences?: Difference[] }} Restored it has `differences` if it would undo a later change */

const TEXT_KINDS = ["text", "textarea"];
const LIST_KINDS = ["checkbox", "select-multiple"];

/** A native field's value is a list, and a widget's may be a string. @param {string} kind @param {unknown} value */
function stringIn(kind, value) {
  const isNativeText = TEXT_KINDS.includes(kind) && Array.isArray(value) && value.length === 1;
  const content = isNativeText ? value[0] : value;
  return typeof content === "string" ? content : undefined;
}

/**
 * @param {Diff | undefined} diff absent if the library could not be loaded
 * @param {Pick<Edit, "kind" | "before" | "value" | "text">} draft
 * @param {Pick<Reading, "value" | "text">} field
 * @returns {Restored}
 */
export function restoredField(diff, { kind, before, value, text }, field) {
  const sides = [before, value, field.value];
  const [base, mine, theirs] = sides.map((side) => stringIn(kind, side));
  const isText = [base, mine, theirs].every((side) => side !== undefined);
  if (diff && isText) {
    const merged = mergeDraft(diff, base, mine, theirs);
    const result = Array.isArray(value) ? [merged.value] : merged.value;
    if (!merged.overlaps) return { value: result };
    const isHtml = field.text() !== theirs;
    const [from, to] = [`${theirs}`, `${merged.value}`].map((each) => (isHtml ? textOfHtml(each) : each));
    return { value: result, differences: differencesOf(diff, from, to) };
  }

  const isList = LIST_KINDS.includes(kind) && sides.every(Array.isArray);
  const merged = diff && isList ? mergeDraft(diff, before, value, field.value) : undefined;
  if (merged && !merged.overlaps) return { value: merged.value };
  return { value, differences: differencesOf(diff, field.text().trimEnd(), text) };
}
