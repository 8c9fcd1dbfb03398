// SPDX-License-Identifier: Apache-2.0
/** Prints warnings for the app's developer in the console, each only once. */

const WARNINGS_MAX = 100;

/** @type {Set<string>} */
const warnings = new Set();

/** @param {string} text @param {string} [kind] identifies the mistake, if the text has details that vary */
export function warnOnce(text, kind = text) {
  if (warnings.has(kind) || warnings.size >= WARNINGS_MAX) return;
  warnings.add(kind);
  console.warn(`rtm-locks: ${text}`);
}
