// SPDX-License-Identifier: Apache-2.0

/**
 * Runs code that uses a browser's storage, which may be missing, full or forbidden, or contain anything.
 * @template T
 * @param {() => T} run
 * @returns {T | undefined} nothing if it throws
 */
export const tryTo = (run) => {
  try {
    return run();
  } catch {}
};
