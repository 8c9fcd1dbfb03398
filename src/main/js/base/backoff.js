// SPDX-License-Identifier: Apache-2.0
/** Exponential backoff without jitter. @format */

/**
 * A pause that doubles with each failure.
 * @param {number} firstMs
 * @param {number} earlierFailures
 */
export const backoffMs = (firstMs, earlierFailures, maxMs = Infinity) => Math.min(maxMs, firstMs * 2 ** earlierFailures);
