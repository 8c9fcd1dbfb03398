// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the digits of numbers that JavaScript rounds, such as 64-bit IDs. The app sees the rounded
 * number, and a save writes the original digits wherever it finds that number again.
 * @format
 */
/** @import { Json } from "../base/internal.js" */

/**
 * @typedef {object} Place
 * @property {string} digits
 * @property {string} field the rounded number and its path, without the positions in lists
 * @property {string} row the JSON of the object that contains it
 */

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|(-?\d[\d.eE+-]*)/g;
/** Every shorter number survives JavaScript. */
const LONG = /\d[\d.]{15}/;
/**
 * Limits the memory of a long-running program. The document that has been unused longest is
 * forgotten.
 */
const DOCUMENTS_MAX = 10_000;

/**
 * The long numbers by URL. They are kept here because a component calls `documentAt` again in each
 * render.
 * @type {Map<string, Place[]>}
 */
const documents = new Map();

/** Lists the numbers of a JSON text. @param {string} text */
function placesIn(text) {
  /**
   * @param {Json} parent
   * @param {Json} quoted the same, with the numbers as strings
   * @param {string} path
   * @returns {Place[]}
   */
  const visit = (parent, quoted, path, row = "") =>
    Object.entries(parent).flatMap(([key, value]) => {
      const field = `${path}/${Array.isArray(parent) ? "" : key}`;
      if (typeof value === "number")
        return {
          digits: quoted[key],
          field: `${field} ${value}`,
          row: (row ||= JSON.stringify(parent)),
        };
      return value && typeof value === "object" ? visit(value, quoted[key], field) : [];
    });
  return visit(
    [JSON.parse(text)],
    [
      JSON.parse(
        text.replace(STRING_OR_NUMBER, (token, number) => (number ? `"${token}"` : token)),
      ),
    ],
    "",
  );
}

/** @template Key @param {Place[]} places @param {(place: Place) => Key} keyOf */
function groupBy(places, keyOf) {
  /** @type {Map<Key, Place[]>} */
  const groups = new Map(places.map((place) => [keyOf(place), []]));
  for (const place of places) groups.get(keyOf(place))?.push(place);
  return groups;
}

const isId = (/** @type {Place} */ { digits }) =>
  Math.abs(Number(digits)) > Number.MAX_SAFE_INTEGER;
const isRounded = (/** @type {Place} */ { digits }) =>
  digits.replace(/(\.\d*?)0+$/, "$1").replace(/\.$/, "") !== `${Number(digits)}`;
const cellsOf = (/** @type {string} */ row) =>
  Object.entries(JSON.parse(row))
    .filter(([, value]) => typeof value !== "boolean")
    .map((cell) => JSON.stringify(cell));

/**
 * Gives numbers that look the same, as neighbouring IDs do, their original digits. An unchanged row
 * has its own. The changed rows keep their order, unless one of them has a value of another,
 * because it may then have moved.
 * @param {Place[]} places
 * @param {Place[]} originals
 */
function restore(places, originals) {
  const copy = (/** @type {Place[]} */ to, /** @type {Place[]} */ from) =>
    to.forEach((place, i) => (place.digits = (from[i] ?? from[0] ?? place).digits));
  if (originals.every(({ digits }) => digits === originals[0].digits))
    return copy(places, originals);
  const [before, after] = [originals, places].map((all) => groupBy(all, ({ row }) => row));
  for (const [row, group] of after) {
    if (before.get(row)?.length !== group.length) continue;
    copy(group, before.get(row) ?? []);
    for (const rows of [before, after]) rows.delete(row);
  }
  const left = originals.filter(({ row }) => before.has(row));
  const changed = places.filter(({ row }) => after.has(row));
  const cells = [...before.keys()].map((row) => new Set(cellsOf(row)));
  const allCells = new Set(cells.flatMap((some) => [...some]));
  const mayHaveMoved = [...after.keys()].some((row, i) =>
    cellsOf(row).some((cell) => allCells.has(cell) && !cells[i]?.has(cell)),
  );
  if (changed.length && (changed.length !== left.length || mayHaveMoved)) {
    throw new RangeError(
      `the document has several numbers that JavaScript reads as ${changed[0].digits}: ` +
        "let the backend send them as strings",
    );
  }
  copy(changed, left);
}

/** @param {string} url @param {string} text the document as it is stored */
export function rememberDigits(url, text) {
  const isLong = (/** @type {Place} */ place) =>
    LONG.test(place.digits) && (isId(place) || isRounded(place));
  const places = LONG.test(text) ? placesIn(text).filter(isLong) : [];
  // An ID that is gone may return with an undo or a draft.
  const present = new Set(places.map(({ digits }) => digits));
  const all = [
    ...places,
    ...(documents.get(url) ?? [])
      .filter((place) => isId(place) && !present.has(place.digits))
      .map((place) => ({ ...place, field: "" })),
  ];
  documents.delete(url);
  if (all.some(isRounded)) documents.set(url, all);
  if (documents.size > DOCUMENTS_MAX) documents.delete([...documents.keys()][0]);
}

/**
 * Puts the original digits into the result of `JSON.stringify`, or throws if it cannot tell which
 * they are.
 * @param {string} url
 * @param {string} text
 */
export function restoreDigits(url, text) {
  const known = documents.get(url);
  if (!known) return text;
  const places = placesIn(text);
  const byField = groupBy(known, ({ field }) => field);
  const byNumber = groupBy(known, ({ digits }) => Number(digits));
  for (const [field, group] of groupBy(places, (place) => place.field)) {
    const here = byField.get(field) ?? [];
    // An ID may have come from another field. A short decimal in a new place is more likely to have
    // been typed.
    const hasMoved = here.length < group.length && isId(group[0]);
    restore(group, (hasMoved && byNumber.get(Number(group[0].digits))) || here);
  }
  let index = 0;
  return text.replace(STRING_OR_NUMBER, (token, number) =>
    number ? places[index++].digits : token,
  );
}
