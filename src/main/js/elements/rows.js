// SPDX-License-Identifier: Apache-2.0
/** Identifies and labels the rows of a list in a form, such as the lines of an order. */
import { groupByName, hashOf, isForm, isVisible, textOf } from "./fields.js";
/** @import { Field } from "./fields.js" */

/** @typedef {{ position: number, title?: string }} Row */

/** Matches the row in a field's name: `items-0-` in Django, `order[items][0]` in Rails and PHP, `items[0]` in Spring. */
const ROW = /^.*[-_.[]\d+[-_.\]](?=.)/;
const TITLE_LENGTH_MAX = 60;

/** The prefix of a field's name that identifies its row, if the field is in a list. @param {string} name */
export const rowIn = (name) => ROW.exec(name)?.[0];

/**
 * Identifies each row of a list by the values of its hidden fields, such as the ID of its record. The values are hashed, because they
 * become part of a draft's key in `sessionStorage`, where hidden values must not be stored.
 * @param {Field[]} fields @returns {Map<string | undefined, number[]>} by row
 */
export function identitiesOfRows(fields) {
  const rows = new Map();
  for (const [name, [first]] of groupByName(fields)) {
    const row = rowIn(name);
    if (row && !isVisible(first)) rows.set(row, [...(rows.get(row) ?? []), hashOf(first.value)]);
  }
  return rows;
}

/**
 * The title of a field's row: the first cell if the row is in a table, and otherwise the row's heading.
 * @param {Element} field @param {Field[]} others the fields outside that row
 */
function titleOf(field, others) {
  const isOwn = (/** @type {Element | null} */ box) => !!box && !isForm(box) && !others.some((other) => box.contains(other));
  let box = field;
  while (!box.matches("tr") && isOwn(box.parentElement)) box = box.parentElement ?? box;
  const title = box.querySelector(box.matches("tr") ? "th, td" : "legend, h2, h3, h4, h5, h6");
  return title?.querySelector("input:not([type=hidden]), select, textarea") ? undefined : textOf(title)?.slice(0, TITLE_LENGTH_MAX);
}

/** @param {Element} field @param {Field[]} fields all fields of the `<rtm-lock>` @returns {Row | undefined} */
export function rowOf(field, fields) {
  const row = rowIn(field.getAttribute("name") ?? "");
  if (!row) {
    const line = /** @type {HTMLTableRowElement | null} */ (field.closest("thead ~ tbody > tr"));
    return line ? { position: line.sectionRowIndex + 1, title: titleOf(field, []) } : undefined;
  }
  const listOf = (/** @type {string | undefined} */ each) => each?.replace(/\d+.$/, "");
  const rows = [...new Set(fields.map(({ name }) => rowIn(name)))].filter((each) => listOf(each) === listOf(row));
  return { position: rows.indexOf(row) + 1, title: titleOf(field, fields.filter(({ name }) => !name.startsWith(row))) };
}
