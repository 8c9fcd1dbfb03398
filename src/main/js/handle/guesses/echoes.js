// SPDX-License-Identifier: Apache-2.0
/**
 * Tells the user's edits from *echoes*: the values that an editor or a framework's watcher passes
 * to `edit` only because it has opened, or has been given a preview or a loaded value.
 * @format
 */
import { isRecord, isSameContent, recordsOf } from "../comparison.js";
import { isBlank, isObject, isSameEdit } from "../content.js";
/** @import { Json } from "../../base/internal.js" */
/** @import { Content } from "../content.js" */
/** @import { Abilities, Base, Edited, Situation, State, Transition } from "../save-state.js" */

/** An edit this soon after a value was shown is a watcher's. No user reorders anything so fast. */
const ECHO_MS = 1000;

/** Unlike `isBlank`, this includes "0.00" and tags with attributes. @param {unknown} value */
const isEmpty = (value) =>
  typeof value === "string" ? Number(value.replace(/<[^<>]*>/g, "")) === 0 : isBlank(value);

/**
 * Whether a field at any depth is present but empty, although it is filled in the original.
 * @type {(value: Json, original: Json) => boolean}
 */
function emptiesField(value, original) {
  const areRecords = isRecord(value) && isRecord(original);
  const isConvertedToFlag = typeof value === "boolean" && typeof original === "string";
  if (!areRecords && isEmpty(value)) return !isEmpty(original) && !isConvertedToFlag;
  const haveFields = [value, original].every(isObject);
  return haveFields && Object.keys(value).some((key) => emptiesField(value[key], original[key]));
}

/**
 * Whether a field or a row of the original is missing at any depth.
 * @type {(value: Json, original: Json) => boolean}
 */
function lacksField(value, original) {
  const haveFields = [value, original].every(isObject);
  if (!haveFields || Array.isArray(value) !== Array.isArray(original)) return false;
  const isLacking = (/** @type {string} */ key) =>
    !(key in value) || lacksField(value[key], original[key]);
  return Object.keys(original).some(isLacking);
}

/**
 * How much of a preview an edit passes back, perhaps converted. A form that still has its empty
 * defaults has not seen the preview.
 * @param {Content} edit
 * @param {Content} preview
 * @returns {"none" | "part" | "whole"}
 */
function echoOf(edit, preview) {
  const [value, original] = recordsOf(edit.json, preview.json);
  if (emptiesField(value, original)) return "none";
  if (!lacksField(value, original)) return "whole";
  return edit.hidden?.length ? "none" : "part";
}

/**
 * Rich-text editors report their empty content when they open, before there is a document to edit.
 * @param {State} state
 * @param {Abilities} can
 * @param {Edited} event
 */
function isEmptyEditorOpening({ base, edit }, can, { content, hasOwnValue }) {
  const getsValueFromLoad = can.load && !can.check && !hasOwnValue;
  const isOpening = getsValueFromLoad && base.read?.token === undefined && !edit;
  if (!isOpening || !content.json) return false;
  return !content.isOpaque && isBlank(JSON.parse(content.json));
}

/**
 * Keeps the echoes that must not be saved from the transition `edited`.
 * @param {Transition<Edited & { mayBeEcho: boolean }>} edited
 * @returns {Transition<Edited>}
 */
export const ignoringEchoes = (edited) => (state, context, event) => {
  if (isEmptyEditorOpening(state, context.can, event)) return state;

  const hasOnlyEchoed = !state.edit || state.base.isEchoed;
  const mayEchoPreview = state.base.isGlimpse && hasOnlyEchoed && !event.isTyped;
  const echo = mayEchoPreview ? echoOf(event.content, state.base.content) : undefined;
  const base = echo ? { ...state.base, isEchoed: echo !== "none" } : state.base;
  // Saving only a part of the preview would remove the other fields.
  if (echo === "part") return { ...state, base };

  const isJustShown = context.now < (base.shownAt ?? -Infinity) + ECHO_MS;
  return edited({ ...state, base }, context, { ...event, mayBeEcho: isJustShown && !state.edit });
};

/** The keys of a value at any depth, in their order. @param {Content} content */
function keysIn({ json = "null" }) {
  /** @type {string[]} */
  const keys = [];
  JSON.parse(json, (key) => void keys.push(key));
  return JSON.stringify(keys);
}

/**
 * A load has replaced this edit. If the backend has other keys or another order than the form, a
 * watcher may pass the base back reordered. Saving that would make the backend set its fields
 * again, and so on without end.
 * @param {State} state
 * @param {Situation} situation
 * @param {Content} edit
 * @returns {State}
 */
export function expectingEcho(state, { now }, edit) {
  const hasSameKeys = keysIn(edit) === keysIn(state.base.content);
  return hasSameKeys ? state : { ...state, base: { ...state.base, shownAt: now } };
}

/**
 * Whether an edit changes nothing. A form that passes a preview or a loaded value back may have its
 * own order of keys.
 * @param {Content} edit
 * @param {Base} base
 * @param {Situation} situation
 * @param {boolean} mayBeEcho
 */
export function equalsBase(edit, base, { can, lock }, mayBeEcho) {
  const isPreview = base.isOffered && can.load && lock !== "holding";
  const isSame = isPreview || mayBeEcho ? isSameContent : isSameEdit;
  return isSame(edit, base.content);
}
