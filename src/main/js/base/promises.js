// SPDX-License-Identifier: Apache-2.0
/** Helpers for deferred promises and abort signals. They also support React Native's older signals, which have no `reason`. */
import { domError } from "./errors.js";

export const ignore = () => {};

/**
 * @template T
 * @typedef {{ promise: Promise<T>, resolve: (value: T) => void, reject: (error: unknown) => void }} Deferred
 */

/** A promise together with the functions that settle it. @template T @returns {Deferred<T>} */
export function deferred() {
  const ends = /** @type {Deferred<T>} */ ({});
  ends.promise = new Promise((resolve, reject) => Object.assign(ends, { resolve, reject }));
  return ends;
}

const hasReason = (/** @type {AbortSignal} */ signal) => Reflect.has(signal, "reason");

/** @param {AbortController} controller @param {unknown} reason */
export const abort = (controller, reason) => {
  if (!hasReason(controller.signal)) Object.defineProperty(controller.signal, "reason", { value: reason });
  controller.abort(reason);
};

/** @param {AbortSignal} signal one that is aborted @returns {unknown} */
export const reasonOf = (signal) => (hasReason(signal) ? signal.reason : domError("AbortError", "the call was aborted"));
