// SPDX-License-Identifier: Apache-2.0

const SIZES = ["quick", "full", "deep"];

/** How much work the tests do. Maven passes `-Drtm.size` on in this variable; see TestSize.java. */
export const SIZE = process.env.RTM_SIZE ?? "quick";
if (!SIZES.includes(SIZE)) throw new Error(`RTM_SIZE is "${SIZE}", but must be one of: ${SIZES.join(", ")}`);

/**
 * How many seeds or rounds a test runs.
 * @param {number} quick in `mvn verify`
 * @param {number} full in `mvn verify -Pall`
 * @param {number} [deep] in `.ci/deep`
 */
export const testSize = (quick, full, deep = full) => ({ quick, full, deep })[SIZE];
