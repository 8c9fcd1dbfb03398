// SPDX-License-Identifier: Apache-2.0
/** Promises that other code settles. */
import { startTimer } from "./clock.js";

export const ignore = () => {};

/** A promise together with the functions that settle it. @returns {any} */
export function deferred() {
  const ends = {};
  const promise = new Promise((resolve, reject) => Object.assign(ends, { resolve, reject }));
  return { promise, ...ends };
}

/**
 * Waits for a deferred promise, and rejects it on a signal or a time-out. Leaves neither a listener nor a timer behind.
 * @param {any} wait
 * @param {unknown} timeoutError
 * @param {{ signal?: AbortSignal, timeoutMs?: number }} limits
 */
export async function settleBy({ promise, reject }, timeoutError, { signal, timeoutMs = Infinity }) {
  const onAbort = () => reject(signal?.reason);
  const timer = startTimer(reject, timeoutMs, timeoutError);
  signal?.addEventListener("abort", onAbort);
  try {
    return await promise;
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", onAbort);
  }
}
