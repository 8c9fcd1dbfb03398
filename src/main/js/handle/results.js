// SPDX-License-Identifier: Apache-2.0
/** Reads what the app's `load`, `preview` and `save` return. */

/** The header in which a backend and a page exchange the version of a document. */
export const VERSION_HEADER = "Document-Version";

const NOT_MODIFIED = 304;
const ERROR_STATUS = /^[45]\d\d$/;

/** Unlike `instanceof`, this accepts a response from an iframe or a library. @param {unknown} result @returns {result is Response} */
const isResponse = (result) => typeof Object(result).ok === "boolean" && typeof Object(result).status === "number"
  && !!Object(result).headers;

/**
 * Some HTTP libraries report a failure with only `ok` and `status`. A save with such a result must never count as stored, whereas a loaded
 * record may have columns with these names.
 * @param {string} name of the callback @param {unknown} result
 */
function isFailure(name, result) {
  const { ok, status, value, version } = Object(result);
  if (ok !== false || typeof status !== "number") return false;
  if (name === "save") return true;
  return isResponse(result) ? status !== NOT_MODIFIED : ERROR_STATUS.test(`${status}`) && value === undefined && version === undefined;
}

/**
 * Throws if a callback has returned a response with an error status. `fetch` does not throw when the backend refuses a request.
 * @param {"load" | "preview" | "save"} name of the callback @param {unknown} result
 */
export function requireSuccess(name, result) {
  if (!isFailure(name, result)) return result;
  const { status } = Object(result);
  throw Object.assign(new Error(`${name} failed with status ${status}`), { status });
}

/** @param {unknown} result of `load` or `preview` @param {"value" | "version"} name */
export const fieldOf = (result, name) => Object.getOwnPropertyDescriptor(Object(result), name)?.value;

/**
 * Whether the result of `load` looks like a mistake, such as a bare text or a database row. This is a guess, so it may only warn.
 * @param {unknown} result
 */
export function isMisshapen(result) {
  if (result === undefined || result === null) return false;
  if ("value" in Object(result)) return !("value" in (Object.getOwnPropertyDescriptor(result, "value") ?? {}));
  return Object.prototype.toString.call(result) !== "[object Object]" || Object.keys(result).some((key) => key !== "version");
}

/** The version that a successful `save` has returned, if any. @param {unknown} result */
export const versionOf = (result) => (isResponse(result) ? result.headers?.get?.(VERSION_HEADER) : result);
