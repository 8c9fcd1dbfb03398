// SPDX-License-Identifier: Apache-2.0
/** Reads what the app's `load`, `preview` and `save` return or throw. */
import { ignore } from "../base/promises.js";
import { tryTo } from "../base/storage.js";

/** The header in which a backend and a page exchange the version of a document. */
export const VERSION_HEADER = "Document-Version";

const NOT_MODIFIED = 304;
const ERROR_STATUS = /^[45]\d\d$/;
/** Request Timeout, Too Many Requests, and the server errors. */
const TEMPORARY_STATUS = /^(408|429|5\d\d)$/;

/**
 * @typedef {{ status: number, body: unknown, redirected: boolean, hasMoved: boolean }} SaveResponse `hasMoved` means that the request was
 *   redirected to another path, for example to add a trailing slash
 *
 * @typedef {object} Call what a handle and `documentAt` tell each other about a load or a save, even if the app has wrapped the functions
 * @property {AbortSignal} signal aborts at the time limit, with `LAST_SAVE` as its reason if the request should go on
 * @property {import("../base/promises.js").Deferred<void>} leaving resolves when the page is being left
 * @property {Record<string, string>} [headers] what the app's `headers` returned for this call, or until then for an earlier one
 * @property {boolean} [isRepeatable] whether the save has a version and is small, so that a second attempt can run beside it
 * @property {boolean} [wasResent]
 * @property {string} [url]
 * @property {SaveResponse} [response]
 * @property {() => unknown} [readRecord] parses the response to a save, for a handle that merges it
 */

export const LAST_SAVE = "LAST_SAVE";

/** By grant. @type {WeakMap<object, Call>} */
export const runningCalls = new WeakMap();

/**
 * Whether a retry may succeed. `fetch` reports a network failure as a `TypeError`, and a timeout as a `TimeoutError`.
 * @param {unknown} error
 */
export function isTemporary(error) {
  const { retryable, status, name } = Object(error);
  const isNetworkFailure = name === "TypeError" || name === "TimeoutError";
  return !!(retryable ?? (isNetworkFailure || TEMPORARY_STATUS.test(`${status}`)));
}

/** Whether the status reports a version conflict: Conflict or Precondition Failed. @param {unknown} error */
export const isConflict = (error) => [409, 412].includes(Object(error).status);

/** Whether the backend objects to the value itself: Content Too Large or Unprocessable Content. @param {unknown} error */
export const isInvalid = (error) => [413, 422].includes(Object(error).status);

/** Whether the backend has not stored a save. A conflict does not show that, because browsers resend requests. @param {unknown} error */
export const isRefusal = (error) => /^4\d\d$/.test(`${Object(error).status}`) && !isConflict(error);

/** The body of a response: parsed if it is JSON, and otherwise its text. @param {Response} response @param {string} text */
export const bodyOf = ({ headers }, text) =>
  /** @type {unknown} */ (tryTo(() => (headers.get("Content-Type")?.includes("json") ? JSON.parse(text) : text)) ?? text);

/** Unlike `instanceof`, this accepts a response from an iframe or a library. @param {unknown} result @returns {result is Response} */
const isResponse = (result) => typeof Object(result).ok === "boolean" && typeof Object(result).status === "number"
  && !!Object(result).headers;

/**
 * Whether a callback's result is a failed HTTP response. Some HTTP libraries report a failure with only `ok` and `status`, which is enough
 * to fail a save. The test for a load is stricter, because a loaded record may have columns with these names.
 * @param {string} name of the callback @param {unknown} result
 */
function isFailure(name, result) {
  const { ok, status, value, version } = Object(result);
  if (ok !== false || typeof status !== "number") return false;
  if (name === "save") return true;
  if (isResponse(result)) return status !== NOT_MODIFIED;
  return ERROR_STATUS.test(`${status}`) && value === undefined && version === undefined;
}

/**
 * Throws if a callback has returned a response with an error status. `fetch` does not throw when the backend refuses a request.
 * @param {"load" | "preview" | "save"} name of the callback @param {unknown} result
 */
export async function requireSuccess(name, result) {
  if (!isFailure(name, result)) return result;
  const { status, body: given } = Object(result);
  const read = async (/** @type {Response} */ response) => bodyOf(response, await response.clone().text());
  const body = isResponse(result) && "clone" in result ? await read(result).catch(ignore) : given;
  throw Object.assign(new Error(`${name} failed with status ${status}`), { status, body });
}

/** @param {unknown} result of `load` or `preview` @param {"value" | "version"} name */
export const fieldOf = (result, name) => Object.getOwnPropertyDescriptor(Object(result), name)?.value;

/**
 * Whether the result of `load` looks like a mistake, such as a bare text or a database row. This is a guess, so use it only for a warning.
 * @param {unknown} result
 */
export function isMisshapen(result) {
  if (result === undefined || result === null) return false;
  if ("value" in Object(result)) return !("value" in (Object.getOwnPropertyDescriptor(result, "value") ?? {}));
  return Object.prototype.toString.call(result) !== "[object Object]" || Object.keys(result).some((key) => key !== "version");
}

/**
 * Whether the result of `save` looks like a failure, such as `{ errors }`, or does not look like a version. This is a guess, so use it only
 * for a warning.
 * @param {unknown} result @param {unknown} version the one that `save` was given
 */
export function looksLikeFailure(result, version) {
  if (!result || typeof result !== "object" || isResponse(result)) return result === false;
  const { error, errors, ok, success } = Object(result);
  const hasError = error || errors || result instanceof Error;
  const deniesSuccess = ok === false || success === false;
  return !!hasError || deniesSuccess || /string|number/.test(typeof version);
}

/** The version that a successful `save` has returned, if any. @param {unknown} result */
export const versionOf = (result) => (isResponse(result) ? result.headers?.get?.(VERSION_HEADER) : result);

/**
 * The stored record and its version, from the result of a `save` that returns both.
 * @param {unknown} result @param {Call} call @returns {Promise<{ value: unknown, version: unknown }>}
 */
export async function storedBy(result, { readRecord }) {
  if (fieldOf(result, "value") !== undefined) return { value: fieldOf(result, "value"), version: fieldOf(result, "version") };
  const read = async () => (readRecord ? readRecord() : isResponse(result) ? result.clone().json() : undefined);
  return { value: await read().catch(ignore), version: versionOf(result) };
}
