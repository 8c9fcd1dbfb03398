// SPDX-License-Identifier: Apache-2.0
/**
 * Merges the record from a save's response into the user's value. A field takes the response's
 * value if the backend has changed it and the user has not, neither for this save nor since. The
 * rule applies at any depth, and within the rows of a list.
 * @format
 */
import { isSameValue } from "./comparison.js";
import { contentOf, hasSameHidden, isBlank, isPlainRecord } from "./content.js";
import { hasId, isRows, pairRows } from "./guesses/rows.js";
/** @import { Content } from "./content.js" */
/** @import { Row } from "./guesses/rows.js" */
/** @import { Base } from "./save-state.js" */

/**
 * @typedef {object} Sides one field at five points
 * @property {unknown} shown before the user's edit
 * @property {unknown} sent in the save
 * @property {unknown} mine in her latest edit
 * @property {unknown} before in the backend before the save
 * @property {unknown} now in the response
 */

/** @param {unknown} a @param {unknown} b */
function isSame(a, b) {
  if (a === b) return true;
  const hasSameJson = isSameValue(a ?? null, b ?? null);
  return hasSameJson && hasSameHidden(contentOf(a), contentOf(b));
}

/** @param {Sides} sides */
function isOnlyChangedByBackend({ shown, sent, mine, before, now }) {
  const isPlaceholder = shown === undefined && !sent;
  const isUntouched = isSame(mine, sent) && (isPlaceholder || isSame(sent, shown));
  return isUntouched && !isSameValue(before, now);
}

/** @param {Sides} sides */
function mergeFields({ shown, sent, mine, before, now }) {
  const fields = Object.keys({ ...Object(mine), ...Object(now) }).map((key) => {
    const at = (/** @type {unknown} */ record) => Object(record)[key];
    return [
      key,
      merge({ shown: at(shown), sent: at(sent), mine: at(mine), before: at(before), now: at(now) }),
    ];
  });
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}

/**
 * The user's rows, in her order. If she has not touched the list, the backend may also add, remove
 * and sort.
 * @param {Sides} sides
 */
function mergeRows(sides) {
  const rowsOf = (/** @type {unknown} */ list) => (isRows(list) ? list : []);
  const idsOf = (/** @type {Row[]} */ list) => new Set(list.filter(hasId).map(({ id }) => id));
  const [shown, sent, mine, before, now] = [
    sides.shown,
    sides.sent,
    sides.mine,
    sides.before,
    sides.now,
  ].map(rowsOf);
  const [sentIds, storedIds] = [sent, [...before, ...now]].map(idsOf);
  // Any other ID, such as 0 or "tmp-1", is a placeholder that the backend has replaced.
  const hasStoredId = (/** @type {Row} */ { id }) => storedIds.has(id);
  const withoutDeleted = (/** @type {Row[]} */ list) =>
    list.filter((row) => !hasStoredId(row) || sentIds.has(row.id));
  const [shownOf, beforeOf, nowOf] = [withoutDeleted(shown), withoutDeleted(before), now].map(
    (list) => pairRows(sent, list, hasStoredId),
  );
  const sentOf = pairRows(mine, sent, hasStoredId);
  const rows = mine.map((row) => {
    const key = sentOf.get(row);
    const stored = key && nowOf.get(key);
    if (!stored) return { merged: row };
    const merged = mergeFields({
      shown: shownOf.get(key),
      sent: key,
      mine: row,
      before: beforeOf.get(key),
      now: stored,
    });
    const isIdReplaced = hasId(stored) && row.id === key.id;
    return { stored, merged: isIdReplaced ? { ...merged, id: stored.id } : merged };
  });
  if (!isOnlyChangedByBackend(sides)) return rows.map(({ merged }) => merged);
  const mergedOf = new Map(rows.map(({ stored, merged }) => [stored, merged]));
  return now.map((row) => mergedOf.get(row) ?? row);
}

/** @param {Sides} sides @returns {unknown} */
function merge(sides) {
  const { sent, mine, now } = sides;
  // A response may leave out relations. A backend that clears a field answers with null.
  if (now === undefined) return mine;
  if ([sent, mine, now].every(isPlainRecord)) return mergeFields(sides);
  if ([sent, mine, now].every(isRows)) return mergeRows(sides);
  return isOnlyChangedByBackend(sides) ? now : mine;
}

/**
 * Whether a response can be the stored form of what was sent. Merging `{ ok: true }` would add a
 * field to the record.
 * @param {Content} sent
 * @param {unknown} returned
 */
export function isWholeRecord(sent, returned) {
  const value = JSON.parse(sent.json ?? "null");
  if (Array.isArray(value)) return Array.isArray(returned);
  if (!isPlainRecord(value) || !isPlainRecord(returned)) return false;
  const expected = Object.keys(value).filter((key) => !isBlank(value[key]));
  return 2 * expected.filter((key) => key in returned).length >= expected.length;
}

/**
 * @param {Content} mine the value that was sent, or a later edit
 * @param {{ base: Base, sent: Content, returned: Content }} save
 * @returns {Content} the same object if nothing is taken
 */
export function mergeResponse(mine, { base, sent, returned }) {
  const latestStored = base.returned ?? base.stored ?? base.content.json;
  const before = JSON.parse(latestStored ?? "null");
  const merged = contentOf(
    merge({
      shown: base.content.copy(),
      sent: sent.copy(),
      mine: mine.copy(),
      before,
      now: returned.copy(),
    }),
  );
  return merged.json === mine.json ? mine : merged;
}
