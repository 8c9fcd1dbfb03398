// SPDX-License-Identifier: Apache-2.0
/** Turns the packed frames of a `compact` subscription back into ordinary events (protocol/channels.md, "Compact events"). */

/** @typedef {Record<string, import("../base/internal.js").Json>} Frame */

/**
 * Objects that have the same fields, stored column by column.
 *
 * @typedef {object} Group
 * @property {number} count
 * @property {Frame} same the fields that have one value in all objects
 * @property {Record<string, unknown[] | string>} each the cells of each other field, or the name of a field that has the same values
 */

/**
 * @typedef {object} Packed
 * @property {Group[]} groups
 * @property {number[]} [order] the group of each object; absent if there is only one group
 */

/**
 * A packed string omits the prefix that it shares with the previous string of its column. Its first character is the length of that prefix,
 * as a digit in this base.
 */
const SHARED_LENGTH_RADIX = 36;

/** @param {unknown[]} cells */
function valuesOf(cells) {
  let number = 0;
  let text = "";
  return cells.map((cell) => {
    if (typeof cell === "number") return (number += cell);
    if (typeof cell === "string") return (text = text.slice(0, parseInt(cell[0], SHARED_LENGTH_RADIX)) + cell.slice(1));
    return cell;
  });
}

/** @param {Group} group @returns {Frame[]} */
function objectsOf({ count, same, each }) {
  const objects = Array.from({ length: count }, () => ({ ...same }));
  for (const [field, column] of Object.entries(each)) {
    const values = typeof column === "string" ? objects.map((object) => object[column]) : valuesOf(column);
    values.forEach((value, row) => (objects[row][field] = value));
  }
  return objects;
}

/** @param {Packed} packed @returns {Frame[]} */
function listOf({ groups, order }) {
  const lists = groups.map(objectsOf);
  const taken = groups.map(() => 0);
  return order?.map((group) => lists[group][taken[group]++]) ?? lists.flat();
}

/**
 * @param {Frame} frame any frame of the service
 * @returns {Frame[]} the ordinary frames that it stands for, in order
 */
export function unpack(frame) {
  if (!frame?.packed) return [frame];
  const { packed, ...fields } = frame;
  return frame.event === "batch" ? listOf(packed) : [{ ...fields, snapshot: listOf(packed) }];
}
