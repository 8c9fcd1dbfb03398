// SPDX-License-Identifier: Apache-2.0

/** Whether this is the full run (`mvn verify -Pall`, or `RTM_ALL=true`), which has all fixed seeds and the mutation tests. */
export const IS_FULL = process.env.RTM_ALL === "true";

/**
 * How many seeds or rounds a randomized test runs.
 * @param {number} quick in every build
 * @param {number} full in the full run
 */
export const testSize = (quick, full) => (IS_FULL ? full : quick);
