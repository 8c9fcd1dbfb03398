// SPDX-License-Identifier: Apache-2.0
/**
 * Finds the same row in two versions of a list, in which rows may have been added, removed, changed
 * or sorted.
 * @format
 */
import { isPlainRecord } from "../content.js";

/** @typedef {Record<string, unknown>} Row @typedef {{ row: Row, index: number }} Place */

/** @param {unknown} value @returns {value is Row[]} */
export const isRows = (value) => Array.isArray(value) && [...value].every(isPlainRecord);

export const hasId = (/** @type {Row} */ { id }) => id !== undefined && id !== null;
const trimmed = (/** @type {unknown} */ value) =>
  typeof value === "string" ? value.trim() : value;
const cellsOf = (/** @type {Row} */ row) =>
  Object.keys(row).filter((key) => typeof row[key] !== "object");

/** @param {Row} a @param {Row} b */
const countEqualCells = (a, b) =>
  cellsOf(a).filter((key) => trimmed(a[key]) === trimmed(b[key])).length;

/** Leaves out an ID that several rows share, such as a placeholder. @param {Row[]} rows */
function byUniqueId(rows) {
  /** @type {Map<unknown, Row | undefined>} */
  const byId = new Map();
  for (const row of rows.filter(hasId)) byId.set(row.id, byId.has(row.id) ? undefined : row);
  return byId;
}

/**
 * The row with the most equal cells, and of those the nearest.
 * @param {Place} place
 * @param {Place[]} candidates
 * @param {(row: Row) => boolean} hasFinalId
 */
function mostSimilar({ row, index }, candidates, hasFinalId) {
  let best;
  let bestScore = -Infinity;
  for (const candidate of candidates) {
    if (hasFinalId(row) && hasFinalId(candidate.row)) continue;
    const equalCells = countEqualCells(row, candidate.row);
    const isUnrelated = equalCells === 0 && hasId(row) && hasId(candidate.row);
    if (isUnrelated) continue;
    const score = equalCells + 1 / (2 + Math.abs(index - candidate.index));
    if (score > bestScore) [best, bestScore] = [candidate, score];
  }
  return best;
}

/**
 * Pairs rows by their `id`, then those that are unchanged in place, then those that are most
 * similar to each other.
 * @param {Row[]} rows
 * @param {Row[]} others
 * @param {(row: Row) => boolean} hasFinalId two such rows are only the same if their IDs are
 * @returns {Map<Row, Row>} the partner of each row that has one
 */
export function pairRows(rows, others, hasFinalId) {
  /** @type {Map<Row, Row>} */
  const partners = new Map();
  const unpaired = new Set(others);
  const pair = (/** @type {Row} */ row, /** @type {Row | undefined} */ other) => {
    if (!other || partners.has(row)) return;
    if (unpaired.delete(other)) partners.set(row, other);
  };

  const otherById = byUniqueId(others);
  for (const [id, row] of byUniqueId(rows)) if (row) pair(row, otherById.get(id));

  rows.forEach((row, index) => {
    const other = others[index];
    if (other && countEqualCells(row, other) === cellsOf(row).length) pair(row, other);
  });

  const placesIn = (/** @type {Row[]} */ list) => list.map((row, index) => ({ row, index }));
  const left = placesIn(rows).filter(({ row }) => !partners.has(row));
  const right = placesIn(others).filter(({ row }) => unpaired.has(row));
  for (const place of left) {
    const best = mostSimilar(place, right, hasFinalId);
    if (best && mostSimilar(best, left, hasFinalId) === place) pair(place.row, best.row);
  }
  return partners;
}
