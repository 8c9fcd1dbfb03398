// SPDX-License-Identifier: Apache-2.0
/** Checks the app's arguments. A missing or misspelled argument must never switch a check off or widen a token. */
import { toHttp } from "../base/urls.js";
import { asName } from "../base/values.js";
/** @import { BackendOptions } from "../server.js" */

/** @param {string} option @param {unknown} value @returns {string} the name as the SDK in the page would send it */
export function requireName(option, value) {
  const name = asName(value);
  if (!name || typeof name !== "string") throw new TypeError(`'${option}' must be a non-empty string or an integer, but is ${value}`);
  return name;
}

/** @param {string} option @param {number} value @param {number} min */
export function requireInteger(option, value, min) {
  if (!Number.isInteger(value) || value < min) throw new TypeError(`'${option}' must be an integer of at least ${min}, but is ${value}`);
}

/** @param {string} call @param {object} others the options that the call has not read */
export function refuseUnknown(call, others) {
  const [name] = Object.keys(others);
  if (name) throw new TypeError(`unknown option '${name}' of ${call}`);
}

/** @param {string | URL | undefined} url of a node, with or without the `/rtm` that pages use */
function nodeUrlOf(url) {
  // Removes the path `/rtm`, but not the host name in `http://rtm`.
  const base = toHttp(`${url}`.trim()).replace(/((?<!\/)\/rtm)?\/?$/, "");
  if (!/^https?:\/\/[^/]/.test(base)) throw new TypeError(`'url' must be that of a node, such as http://localhost:8080, but is ${url}`);
  return base;
}

/** @param {BackendOptions["url"]} url @returns {string[]} */
export const nodeUrlsOf = (url) =>
  (Array.isArray(url) && url.length ? url : [/** @type {string | URL | undefined} */ (url)]).map(nodeUrlOf);
