// SPDX-License-Identifier: Apache-2.0
/** Reads a frame as a request with its defaults, or refuses it as a gateway does (protocol/README.md). */
import { isRetryable } from "../base/errors.js";
import { CHECKS, Refusal, isObject, malformed, mismatch, operationOf, withoutNulls } from "../base/request-rules.js";

export { Refusal };

/** Maps three error codes of lock operations to the codes that storage operations use for the same errors. */
const STORAGE_CODES = /** @type {Record<number, number>} */ ({ [-14002]: -12018, [-14009]: -12019, [-14010]: -12020 });
/** These operations accept `lockNames`, in which case the first name serves as `lockName`. */
const LIST_OPERATIONS = ["acquireLock", "releaseLock", "commitLock"];

/** A refusal that a real node makes in its gateway, where clients connect. Unlike other error replies, it names no channel or lock. */
export class GatewayRefusal extends Refusal {}

const isOperation = (/** @type {unknown} */ op) => typeof op === "string" && Object.hasOwn(CHECKS, op);

/** The fields that every error reply has. @param {any} request @param {any} refusal */
export const refusalFrame = ({ id, op }, { errorCode, reason, detail }) => {
  const operation = isOperation(op) ? operationOf(op) : "RTMOperation";
  const code = operation.includes("ChannelMetadata") ? STORAGE_CODES[errorCode] ?? errorCode : errorCode;
  const retryable = isRetryable(code, detail?.cause);
  return { id, errorCode: code, operation, reason, detail, retryable };
};

/** Parses a frame, or throws a refusal. @param {string} frame @returns {any} */
export const parse = (frame) => {
  let parsed;
  try {
    parsed = JSON.parse(frame.replace(/^\ufeff/, ""));
  } catch {
    throw malformed("the frame is not JSON");
  }
  if (!isObject(parsed)) throw malformed("a frame must be a single JSON object");
  // A null field normally counts as absent. Keep a null `data` or `ticket`, so that validation refuses it: without `data`, a removal would
  // remove every key, and without `ticket` or `lockName`, a write would check no lock.
  return withoutNulls(parsed, "lockName" in parsed ? ["data"] : ["data", "ticket"]);
};

/** Throws unless the frame has a known `op` and, if it needs one, a valid `id`. @param {any} frame */
export const checkShape = ({ id, op }) => {
  if (!isOperation(op)) throw malformed("'op' is not a known operation");
  if (op !== "heartbeat" && !(Number.isSafeInteger(id) && id >= 1)) throw mismatch("'id' must be an integer from 1 to 2^53-1", id);
};

/** Validates a request and adds its defaults. Throws at the first invalid field. @param {any} frame @returns {any} */
export const readRequest = (frame) => {
  const request = { ...frame };
  for (const check of CHECKS[frame.op]) check(request);
  if (LIST_OPERATIONS.includes(frame.op)) request.lockName ??= request.lockNames[0];
  return request;
};
