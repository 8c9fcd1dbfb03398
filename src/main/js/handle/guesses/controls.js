// SPDX-License-Identifier: Apache-2.0
/**
 * Reads the form control whose `input` event is being dispatched, and tells whether it explains the
 * change of a field.
 * @format
 */
import { isSameValue } from "../comparison.js";
import { contentOf, isObject } from "../content.js";
/** @import { Json } from "../../base/internal.js" */

/**
 * @typedef {object} Control
 * @property {Event} event
 * @property {boolean} isChoice whether it is a select or a radio button, with which an app may also
 *   let the user pick another record
 * @property {boolean} isCheckbox
 * @property {(before: unknown, now: unknown) => boolean} explains whether a field has changed to
 *   what the control held in that event
 */

/** `window.event` is not set for a listener in a shadow tree. @type {Event | undefined} */
let latestInput;
const noteInput = (/** @type {Event} */ event) => void (latestInput = event);

export const listenForInput = () =>
  globalThis.addEventListener?.("input", noteInput, { capture: true });

/**
 * The DOM has only strings, so Vue and Svelte keep a bound value in a property of their own.
 * @param {Json} element
 */
const boundValueOf = (element) =>
  element[["_value", "__value", "value"].find((key) => key in element) ?? "value"];

/**
 * Allows for a binding that trims the text, or parses it as a number.
 * @param {unknown} field
 * @param {unknown} value
 */
function isValue(field, value) {
  if (typeof value !== "string" || isObject(field)) return isSameValue(field, value);
  return typeof field === "number"
    ? field === parseFloat(value)
    : `${field ?? ""}`.trim() === value.trim();
}

/** @param {unknown} field @returns {unknown[] | undefined} */
const membersOf = (field) =>
  Array.isArray(field) || field instanceof Set ? [...field] : undefined;

/** @param {unknown} field @param {unknown} value */
const hasMember = (field, value) => membersOf(field)?.some((member) => isValue(member, value));

/**
 * @param {Json} element
 * @returns {(field: unknown) => boolean} whether a field holds what the control holds now
 */
function matcherOf(element) {
  const { type, checked } = element;
  const value = ["checkbox", "radio"].includes(type)
    ? boundValueOf(element)
    : (element.value ?? element.textContent);
  if (type === "checkbox") {
    const custom = checked ? element._trueValue : element._falseValue;
    const states = custom === undefined ? [checked, Number(checked)] : [custom];
    return (field) =>
      membersOf(field)
        ? hasMember(field, value) === checked
        : states.some((state) => isSameValue(field, state));
  }
  if (type === "file") {
    const files = [...element.files];
    const isPicked = (/** @type {unknown} */ part) =>
      files.some((file) => part === file || part === file.name);
    return (field) =>
      [field, ...(membersOf(field) ?? []), ...(contentOf(field).hidden ?? [])].some(isPicked) ||
      field === element.files;
  }
  const selected = element.selectedOptions
    ? [...element.selectedOptions].map(boundValueOf)
    : [value];
  if (type === "select-multiple") {
    return (field) =>
      membersOf(field)?.length === selected.length &&
      selected.every((each) => hasMember(field, each));
  }
  return (field) => isValue(field, selected[0]);
}

/** @returns {Control | undefined} */
export function activeControl() {
  const event = latestInput?.eventPhase ? latestInput : globalThis.event;
  if (event?.type !== "input") return undefined;
  const element = Object(event.composedPath?.()[0] ?? event.target);
  const matches = matcherOf(element);
  const { value } = element;
  /**
   * A new space is a change, although both texts match once they are trimmed.
   * @type {Control["explains"]}
   */
  const isNewSpelling = (before, now) => now === value && before !== value;
  return {
    event,
    isChoice: /^(radio|select)/.test(element.type),
    isCheckbox: element.type === "checkbox",
    explains: (before, now) => matches(now) && (!matches(before) || isNewSpelling(before, now)),
  };
}
