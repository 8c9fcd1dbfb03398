// SPDX-License-Identifier: Apache-2.0
/** Compares JSON values. The order of an object's keys never matters, because databases change it. */
/** @import { Json } from "../base/internal.js" */

/** @param {unknown} value @returns {value is Record<string, unknown>} */
export const isRecord = (value) => !!value && typeof value === "object" && !Array.isArray(value);

/** @param {string} _key @param {unknown} value */
const sortKeys = (_key, value) => (isRecord(value) ? Object.fromEntries(Object.keys(value).sort().map((key) => [key, value[key]])) : value);

/** @param {unknown} a @param {unknown} b */
export const isSameValue = (a, b) => JSON.stringify(a, sortKeys) === JSON.stringify(b, sortKeys);

/** @param {string | undefined} a @param {string | undefined} b */
export const isSameJson = (a, b) => a === b || (!!a && a.length === b?.length && isSameValue(JSON.parse(a), JSON.parse(b)));

/** @param {Record<string, unknown>} before @param {Record<string, unknown>} after */
export const changedFields = (before, after) => Object.keys({ ...before, ...after }).filter((key) => !isSameValue(before[key], after[key]));

/** Parses JSON, and normalizes the line ends and the surrounding space of each string. @returns {Json} */
const parseTrimmed = (json = "null") =>
  JSON.parse(json, (_key, value) => (typeof value === "string" ? value.replaceAll("\r\n", "\n").trim() : value));

/**
 * Whether the stored data is the result of a save that got no answer. The comparison allows for a backend that trims strings. Fields that
 * the save did not change, such as a timestamp, may differ only if a version counter shows that there was no other write.
 * @param {string | undefined} sentJson
 * @param {{ json?: string, version: unknown }} base what the save was based on
 * @param {{ json?: string, version: unknown }} stored
 */
export function isResultOf(sentJson, base, stored) {
  const [before, sent, after] = [base.json, sentJson, stored.json].map(parseTrimmed);
  if (isSameValue(sent, after)) return true;
  const isOnlyWrite = Number(stored.version) - Number(base.version) === 1;
  if (!isOnlyWrite || ![before, sent, after].every(isRecord)) return false;
  const written = changedFields(before, sent).filter((key) => key in sent);
  return written.length > 0 && written.every((key) => isSameValue(sent[key], after[key]));
}

/** Like `parseTrimmed`, but also collapses repeated spaces. */
const parseCollapsed = (json = "null") => parseTrimmed(json.replace(/ +/g, " "));

/** @param {string | undefined} a @param {string | undefined} b */
export const isSameExceptForSpace = (a, b) => isSameValue(parseCollapsed(a), parseCollapsed(b));

/**
 * Copies the fields that the backend changed during a save into the user's newer edits, so that the next save does not revert them.
 * @param {string | undefined} sentJson @param {string | undefined} storedJson
 * @param {unknown} edited @returns {unknown} the merged value, or undefined if the user has changed one of those fields too
 */
export function carryOver(sentJson, storedJson, edited) {
  const [sent, stored, mine] = [sentJson, storedJson, JSON.stringify(edited)].map(parseTrimmed);
  if (isSameValue(sent, stored)) return edited;
  const fields = changedFields(sent, stored);
  if (!isRecord(edited) || fields.some((key) => !isSameValue(sent[key], mine[key]))) return undefined;
  const exact = JSON.parse(storedJson ?? "{}");
  return { ...edited, ...Object.fromEntries(fields.map((key) => [key, exact[key]])) };
}

/**
 * Reduces a value to its letters and digits, so that a comparison ignores the backend's changes to whitespace, case or markup.
 * @param {unknown} value
 */
const lettersOf = (value) =>
  `${JSON.stringify(value, sortKeys)}`.toLowerCase().replace(/\\[nrt]|<[^<>]*>|&#?\w+;|[^\p{L}\p{N}]/gu, "");

/**
 * Whether the document in the response to a redirected save lacks the changes that were sent. That is the case if a changed field still has
 * its old value, or has other text than was sent. After a redirect to another path (`hasMoved`), only the old value counts: the save has
 * most likely arrived at that path, and the backend may have rewritten the text.
 * @param {{ body?: unknown, hasMoved?: boolean }} response @param {string | undefined} baseJson @param {string | undefined} sentJson
 */
export function lacksChanges({ body, hasMoved }, baseJson, sentJson) {
  const values = [baseJson, sentJson, JSON.stringify(body)].map(parseCollapsed);
  if (!body || typeof body !== typeof values[1]) return false;
  /** @type {Record<string, unknown>[]} */
  const [before, sent, shown] = values.every(isRecord) ? values : values.map((value) => ({ value }));
  return changedFields(before, sent).filter((key) => key in sent && key in shown)
    .some((key) => isSameValue(before[key], shown[key]) || (!hasMoved && lettersOf(sent[key]) !== lettersOf(shown[key])));
}
