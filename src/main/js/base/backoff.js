// SPDX-License-Identifier: Apache-2.0
/** The length of pauses: exponential backoff without jitter, and the limit of timers. @format */

/** The longest delay of `setTimeout`. With a longer one, the timer fires immediately. */
export const TIMER_MS_MAX = 2 ** 31 - 1;

/**
 * A pause that doubles with each failure.
 * @param {number} firstMs
 * @param {number} earlierFailures
 */
export const backoffMs = (firstMs, earlierFailures, maxMs = Infinity) => Math.min(maxMs, firstMs * 2 ** earlierFailures);
