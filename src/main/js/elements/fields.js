// SPDX-License-Identifier: Apache-2.0
/** Finds, reads and writes the native fields of an `<rtm-lock>`. Fields with the same name are treated as one widget. */
import { isSecretName } from "./secrets.js";
/** @import { Widget } from "../elements.js" */

/** @typedef {HTMLInputElement | HTMLTextAreaElement | HTMLSelectElement} Field */

export const TICKET_FIELD = "lock_ticket";
export const VERSION_FIELD = "lock_version";

/**
 * Whether the element is a form. Check this before calling `element.matches(…)`: in a form with a field named "matches", that property is
 * the field instead of the method.
 * @param {Element} element
 */
export const isForm = (element) => element instanceof HTMLFormElement;

/** @param {Element} element @returns {Element | null} */
export function formOf(element) {
  // Do not read `form.form`, which would return a field named "form".
  if (isForm(element)) return element;
  const form = Reflect.get(element, "form");
  return form instanceof Element ? form : element.closest("form");
}

/** Whether an element is inside the host, and not inside a nested `<rtm-lock>`. @param {Element} host @param {Element} element */
export const isInside = (host, element) => element.closest("rtm-lock") === host;

/**
 * Whether `data-rtm-ignore` excludes an element from the `<rtm-lock>` given as `host`. The attribute does not count if it is on the host
 * itself or on one of its ancestors, because it is then meant for an outer `<rtm-lock>`.
 * @param {Element} host @param {Element} element
 */
export function isIgnoredBy(host, element) {
  const part = element.closest("[data-rtm-ignore]");
  return !!part && part !== host.closest("[data-rtm-ignore]");
}

/** @param {Element} host @param {Element} element */
export function isGuardedBy(host, element) {
  const owner = element.closest("rtm-lock") ?? formOf(element)?.closest("rtm-lock");
  return owner === host && !isIgnoredBy(host, element);
}

/**
 * The controls that an `<rtm-lock>` guards, including fields elsewhere in the page whose attribute `form` names one of its forms.
 * @param {Element} host
 */
export function controlsOf(host) {
  // Use the prototype's getter, because a field named "elements" shadows that property of its form.
  const listed = [...host.querySelectorAll("form")].flatMap((form) => [...Reflect.get(HTMLFormElement.prototype, "elements", form)]);
  const all = new Set([...host.querySelectorAll("input, textarea, select, button, iframe, [contenteditable]"), ...listed]);
  return [...all].filter((control) => isGuardedBy(host, control));
}

/** The controls that hold the app's data: all but buttons, the ticket and the version. @param {Element} host */
export const fieldsOf = (host) => /** @type {Field[]} */ (controlsOf(host)).filter((field) => field.matches("input, textarea, select")
  && !/^(submit|image|reset|button)$/.test(field.type) && field.name !== TICKET_FIELD && field.name !== VERSION_FIELD);

/** Whether a field holds a credential, payment data or a file, which a draft must not store. @param {Element} field */
export const isSecret = (field) => field.matches("[type=password], [type=file], [autocomplete*=cc- i]")
  || ["autocomplete", "name", "id"].some((attribute) => isSecretName(field.getAttribute(attribute) ?? ""));

/**
 * Whether the user may have edited a field before this script ran. `:user-valid` and `:user-invalid` match an edited field only once the
 * user has left it, so a field that still has the focus counts too.
 * @param {Field} field
 */
export const wasChangedByUser = (field) =>
  field.matches(":is(:user-valid, :user-invalid)") || (field.matches(":focus") && !!navigator.userActivation?.hasBeenActive);

export const isVisible = (/** @type {Field} */ field) => field.type !== "hidden";

/** @param {Field} field @returns {field is HTMLInputElement} */
export const isChoice = (field) => field.type === "checkbox" || field.type === "radio";

/**
 * Groups fields by name, without the hidden field that some frameworks add to a checkbox.
 * @param {Field[]} fields @returns {Map<string, Field[]>}
 */
export function groupByName(fields) {
  /** @type {Map<string, Field[]>} */
  const groups = new Map();
  for (const field of fields) if (field.name && !groups.get(field.name)?.push(field)) groups.set(field.name, [field]);
  return new Map([...groups].map(([name, all]) => [name, all.some(isVisible) ? all.filter(isVisible) : all]));
}

/**
 * The initial value as the browser normalizes it: a slider or a colour always has a value, and a time omits zero seconds.
 * @param {Field} field
 */
function impliedValueOf(field) {
  const probe = document.createElement("input");
  for (const { name, value } of field.attributes) if (/^(min|max|step|value)$/.test(name)) probe.setAttribute(name, value);
  return Object.assign(probe, { type: field.type }).value;
}

/** The values as the server has rendered them. @param {Field} field */
export function defaultsOf(field) {
  if (/^(range|color|datetime-local)$/.test(field.type)) return [impliedValueOf(field)];
  if (!("options" in field)) return isChoice(field) && !field.defaultChecked ? [] : [isChoice(field) ? field.value : field.defaultValue];
  const selected = [...field.options].filter((option) => option.defaultSelected);
  const implied = field.multiple || field.size > 1 ? [] : [...field.options].filter((option) => !option.disabled).slice(0, 1);
  return (selected.length ? selected : implied).map((option) => option.value);
}

/** @param {Field} field */
export function valuesOf(field) {
  if ("options" in field) return [...field.selectedOptions].map((option) => option.value);
  return isChoice(field) && !field.checked ? [] : [field.value];
}

export const hashOf = (/** @type {string} */ text) =>
  text.split("").reduce((hash, char) => (Math.imul(hash, 31) + char.charCodeAt(0)) | 0, 0);

/** @param {Element | null | undefined} label */
export function textOf(label) {
  const copy = /** @type {Element | undefined} */ (label?.cloneNode(true));
  copy?.querySelectorAll("select, textarea, [contenteditable], .select2").forEach((control) => control.remove());
  return copy?.textContent?.replace(/\s+/g, " ").replace(/[\s:*]+$/, "").trim();
}

export const legendOf = (/** @type {Element} */ element) => textOf(element.closest("fieldset")?.querySelector("legend"));

/** The label of a field or a widget, or an empty string if it has none. @param {Element} element @returns {string} */
export function labelOf(element) {
  const root = /** @type {Document} */ (element.getRootNode());
  const cell = element.closest("td");
  const labelledBy = element.getAttribute("aria-labelledby")?.split(" ").map((id) => textOf(root.getElementById?.(id)));
  return textOf(element.closest("label") ?? (element.id ? root.querySelector(`label[for=${JSON.stringify(element.id)}]`) : null))
    || labelledBy?.join(" ").trim()
    || element.getAttribute("aria-label")
    || (cell && textOf(cell.closest("table")?.tHead?.rows[0]?.cells[cell.cellIndex]))
    || element.getAttribute("placeholder")
    || element.getAttribute("title")
    || "";
}

/** The values as the user sees them. @param {Field} field */
function textsOf(field) {
  if ("options" in field) return [...field.selectedOptions].map((option) => option.text);
  return isChoice(field) ? valuesOf(field).map((value) => `✓ ${labelOf(field) || value}`) : valuesOf(field);
}

/** Fires the events that a change by the user would fire, so that the app's listeners run. @param {Element} field */
export function announceChange(field) {
  for (const type of ["input", "change"]) field.dispatchEvent(new Event(type, { bubbles: true }));
}

/**
 * Whether the field is hidden from the user, usually because an unknown widget is shown in its place. A draft written into the field would
 * not appear in that widget.
 * @param {Field} field
 */
export const isCovered = (field) => field.matches("[aria-hidden=true], [tabindex='-1']") || getComputedStyle(field).display === "none";

/**
 * The adapter for native fields. It needs no `setReadOnly` or `onEdit`, because `<rtm-lock>` locks and observes native controls itself.
 * @param {Field[]} fields of one name
 * @returns {Widget}
 */
export const nativeWidget = (fields) => ({
  field: fields[0],
  read: () => fields.flatMap(valuesOf),
  text: () => fields.flatMap(textsOf).join("\n"),

  canWrite(/** @type {string[]} */ values) {
    if (fields.some((field) => !isVisible(field) || (!isChoice(field) && isCovered(field)))) return false;
    const choices = [...fields.flatMap((field) => ("options" in field ? [...field.options] : [])), ...fields.filter(isChoice)];
    if (fields.every(isChoice) || (fields.length === 1 && "options" in fields[0]))
      return values.every((value) => choices.some((choice) => choice.value === value && !choice.disabled));
    return !choices.length && values.length === fields.length;
  },

  write(/** @type {string[]} */ values) {
    fields.forEach((field, i) => {
      if (field.type === "radio" && !values.includes(field.value)) return;
      const before = `${valuesOf(field)}`;
      if ("options" in field) for (const option of field.options) option.selected = values.includes(option.value);
      // React notices a change of a checkbox or radio button only through a click, which also fires `input` and `change`.
      else if (isChoice(field) && field.checked !== values.includes(field.value)) return field.click();
      // Call the native setter of `value`. React wraps that setter to track the value, and would ignore the `input` event below if it had
      // already seen the new value.
      else if (!isChoice(field)) Reflect.set(Object.getPrototypeOf(field), "value", values[i], field);
      if (`${valuesOf(field)}` !== before) announceChange(field);
    });
  },
});
