// SPDX-License-Identifier: Apache-2.0
/**
 * Tells the fields of a record that a save has written from those that the backend has set, and
 * recognizes a written field after the backend has normalized it.
 * @format
 */
import {
  changedFields,
  isRecord,
  isSameJson,
  isSameTrimmed,
  isSameValue,
  recordsOf,
  sortedJson,
} from "../comparison.js";
import { contentOf } from "../content.js";
/** @import { Content } from "../content.js" */
/** @import { Base } from "../save-state.js" */

/** @typedef {{ key: string, before: unknown, sent: unknown, now: unknown }} WrittenField */

/** @param {unknown} value */
const withSingleSpaces = (value) => JSON.stringify(value)?.replace(/ +/g, " ");

/** @param {unknown} a @param {unknown} b */
export const isSameExceptForSpace = (a, b) =>
  isSameTrimmed(withSingleSpaces(a), withSingleSpaces(b));

/**
 * Reduces a value to its letters and digits, to ignore a backend's changes to white space, case and
 * markup.
 * @param {unknown} value
 */
const lettersOf = (value) =>
  `${sortedJson(value)}`.toLowerCase().replace(/\\[nrt]|<[^<>]*>|&#?\w+;|[^\p{L}\p{N}]/gu, "");

/**
 * Lists the fields that a save changes, each as it was stored before, as it was sent, and as it is
 * now.
 * @param {Base} base
 * @param {string | undefined} sentJson
 * @param {string | undefined} storedJson
 * @returns {WrittenField[]}
 */
export function writtenFields(base, sentJson, storedJson) {
  const { json } = base.content;
  const [shown, origin, before, sent, now] = recordsOf(
    json,
    base.origin ?? json,
    base.stored ?? json,
    sentJson,
    storedJson,
  );
  // A form that sends a value that the backend has set keeps no old copy.
  const sendsBackendsValue = (/** @type {string} */ key) =>
    key in sent &&
    isSameValue(shown[key], sent[key]) &&
    lettersOf(origin[key]) !== lettersOf(sent[key]);
  const isUpToDate = changedFields(origin, shown).some(sendsBackendsValue);
  return changedFields(shown, sent)
    .filter((key) => key in sent && (isUpToDate || !isSameValue(origin[key], sent[key])))
    .map((key) => ({ key, before: before[key], sent: sent[key], now: now[key] }));
}

/** @param {WrittenField} field */
export const hasChanged = ({ before, now }) => !isSameValue(before, now);

/** @param {WrittenField} field */
export const isStoredTrimmed = ({ sent, now }) =>
  isSameTrimmed(JSON.stringify(sent), JSON.stringify(now));

/** @param {WrittenField} field */
export function isStoredRewritten(field) {
  if (isSameExceptForSpace(field.sent, field.now)) return true;
  return hasChanged(field) && lettersOf(field.sent) === lettersOf(field.now);
}

/**
 * The base's `origin` once a save is stored, or nothing if it equals what is stored.
 * @param {Base} base
 * @param {string | undefined} sentJson
 * @param {string | undefined} storedJson
 */
export function originAfter(base, sentJson, storedJson) {
  const beforeJson = base.origin ?? base.content.json;
  sentJson ??= beforeJson;
  const before = JSON.parse(beforeJson ?? "null");
  const sent = JSON.parse(sentJson ?? "null");
  if (!isRecord(before) || !isRecord(sent)) return undefined;
  const written = writtenKeys(base, sentJson, storedJson);
  const fields = Object.keys(sent).map((key) => [key, (written.has(key) ? sent : before)[key]]);
  const origin = JSON.stringify(Object.fromEntries(fields));
  return isSameJson(origin, storedJson) ? undefined : origin;
}

/** @type {(...save: Parameters<typeof writtenFields>) => Set<string>} */
const writtenKeys = (...save) => new Set(writtenFields(...save).map(({ key }) => key));

/**
 * Copies the fields that the backend has set during a save, such as a timestamp, into the edit, so
 * that the next save does not revert them.
 * @param {Base} base
 * @param {{ json?: string }} sent
 * @param {Content} stored
 * @param {Content} edit
 * @param {boolean} [hasOtherHidden] whether the user has since changed a part such as a `File`.
 *   JSON cannot show in which field.
 * @param {boolean} [isOnlyWrite] whether the version shows that nobody else has written
 * @returns {Content | undefined} nothing if the user has changed one of those fields too
 */
export function carryOver(base, { json }, stored, edit, hasOtherHidden, isOnlyWrite) {
  const written = writtenKeys(base, json, stored.json);
  const [before, origin, sent, now, mine] = recordsOf(
    base.stored ?? base.content.json,
    base.origin ?? json,
    json,
    stored.json,
    edit.json,
  );
  const isSetByBackend = (/** @type {string} */ key) =>
    !written.has(key) && !isSameExceptForSpace(sent[key], now[key]);
  const mayBeEdited = (/** @type {string} */ key) =>
    hasOtherHidden && !!contentOf(Object(edit.copy())[key]).hidden?.length;
  // The user may have set the field back, or her form keeps an old copy. Either way, the edit can
  // keep its value.
  const isSetBack = (/** @type {string} */ key) =>
    isOnlyWrite && isSameValue(origin[key], mine[key]) && !isSameValue(sent[key], mine[key]);
  const keys = changedFields(before, now).filter(
    (key) => isSetByBackend(key) && !mayBeEdited(key) && !isSetBack(key),
  );
  if (!keys.length) return edit;

  const merged = edit.copy();
  const theirs = Object(stored.copy());
  // The edit may already have the stored value, such as an ID that the app's `save` has added.
  const isContested = (/** @type {string} */ key) =>
    !isSameValue(sent[key], mine[key]) && !isSameValue(now[key], mine[key]);
  if (!isRecord(merged) || !isRecord(stored.value) || keys.some(isContested)) return undefined;

  // A copy of an object with private fields would be empty.
  const isUncopyable = "toJSON" in merged && JSON.stringify({ ...merged }) !== edit.json;
  if (isUncopyable) return json === edit.json ? stored : undefined;
  return contentOf({ ...merged, ...Object.fromEntries(keys.map((key) => [key, theirs[key]])) });
}
