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
  ends.promise = new Promise((resolve, reject) => {
    ends.resolve = resolve;
    ends.reject = reject;
  });
  return ends;
}

const hasReason = (/** @type {AbortSignal} */ signal) => Reflect.has(signal, "reason");

/** @param {AbortController} controller @param {unknown} reason */
export const abort = (controller, reason) => {
  if (!hasReason(controller.signal)) Object.defineProperty(controller.signal, "reason", { value: reason });
  controller.abort(reason);
};

/** @type {WeakMap<AbortSignal, { listeners: Set<() => void>, tellAll: () => void }>} */
const watches = new WeakMap();

/**
 * Listens to a signal that a whole batch may share. `addEventListener` would compare each new listener with all earlier ones.
 * @param {AbortSignal} signal @param {() => void} listener
 * @returns {() => void} removes the listener
 */
export function onAbort(signal, listener) {
  const known = watches.get(signal);
  const listeners = known?.listeners ?? new Set();
  const tellAll = known?.tellAll ?? (() => listeners.forEach((each) => each()));
  watches.set(signal, { listeners, tellAll });
  if (listeners.add(listener).size === 1) signal.addEventListener("abort", tellAll);
  return () => {
    if (listeners.delete(listener) && !listeners.size) signal.removeEventListener("abort", tellAll);
  };
}

/** @param {AbortSignal} signal one that is aborted @returns {unknown} */
export const reasonOf = (signal) => (hasReason(signal) ? signal.reason : domError("AbortError", "the call was aborted"));
