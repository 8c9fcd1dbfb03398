// SPDX-License-Identifier: Apache-2.0
/** Reads the options of a handle, and separates its own from those of its acquire. */
import { NEXT_RENDER } from "../api/handle-port.js";
import { asRef } from "../base/values.js";
/** @import { ClaimOptions } from "../base/internal.js" */
/** @import { HandleOptions, LockRef, RtmError } from "../rtm-locks.js" */

/**
 * @typedef {object} HandleSettings
 * @property {LockRef} lock
 * @property {HandleOptions} options
 * @property {ClaimOptions | RtmError} acquire its options, or why they are refused
 */

const CALLBACKS = ["isCurrent", "load", "preview", "save", "onLost", "onConflict", "onDraft", NEXT_RENDER];
const DURATIONS = ["idleMs", "idleWarningMs", "saveAfterMs"];
const FLAGS = ["autosave", "manual", "wait"];
const OWN = [...CALLBACKS, ...DURATIONS, ...FLAGS, "value"];

/** @param {import("../api/handle-port.js").HandlePort} port @param {import("../base/internal.js").Json} given @returns {HandleSettings} */
export function readHandleOptions({ readDuration, readPageClaim }, given) {
  const lock = asRef(given);
  const options = { ...lock };
  // The app's object may have getters, and methods that use `this`.
  const define = (/** @type {string | symbol} */ name, /** @type {() => unknown} */ get) => Object.defineProperty(options, name, { get });
  define("value", () => given.value);
  for (const name of CALLBACKS) define(name, () => given[name]?.bind?.(given) ?? (given[name] || undefined));
  for (const name of DURATIONS) define(name, () => readDuration(name, given[name]));
  for (const name of FLAGS) define(name, () => given[name] !== "false" && (given[name] ?? undefined));
  const fields = Object.fromEntries(Object.entries(given).filter(([name]) => !OWN.includes(name)));
  if (!fields.keepSeconds && !fields.minHoldSeconds) fields.keepSeconds = fields.minHoldSeconds = undefined;
  return { lock, options, acquire: readPageClaim(fields) };
}
