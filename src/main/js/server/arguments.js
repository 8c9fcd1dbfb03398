// SPDX-License-Identifier: Apache-2.0
/** Checks the app's arguments. A missing or misspelled argument must never switch a check off or widen a token. */
import { asName } from "../base/values.js";

/** @param {string} option @param {unknown} value @returns {string} the name as the SDK in the page would send it */
export function requireName(option, value) {
  const name = asName(value);
  if (!name || typeof name !== "string") throw new TypeError(`'${option}' must be a non-empty string or an integer, but is ${value}`);
  return name;
}

/** @param {string} option @param {number} value @param {number} min */
export function requireSeconds(option, value, min) {
  if (!Number.isInteger(value) || value < min) throw new TypeError(`'${option}' must be an integer of at least ${min}, but is ${value}`);
}

/** @param {string} call @param {object} others the options that the call has not read */
export function refuseUnknown(call, others) {
  const [name] = Object.keys(others);
  if (name) throw new TypeError(`unknown option '${name}' of ${call}`);
}
