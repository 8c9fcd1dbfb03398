// SPDX-License-Identifier: Apache-2.0
/**
 * What has gone wrong with a handle's lock, and how the app learns of it: `lost` and `error` in the state, and `onLost` and `onConflict`.
 * The failures of loads and saves are in save-machine.js.
 */
import { guarded } from "../base/events.js";
/** @import { Grant, HandleOptions, HandleState, LockLostError, RtmError } from "../rtm-locks.js" */

/** @param {() => HandleOptions} options @param {() => boolean} hasEditedValue whether unsaved edits can become a draft */
export function createProblems(options, hasEditedValue) {
  /** @type {Pick<HandleState, "lost" | "error">} */
  let current = {};
  /** The latest grant of the handle, even after it has ended. @type {Grant | undefined} */
  let latestGrant;
  let isTellingConflict = false;

  /**
   * Calls the app's `onLost`. If there is no such callback, the reason normally appears only in the state. But if edits are lost
   * (`costsEdits`) and no draft preserves them, this logs a warning and calls `onConflict`, so that the loss is noticed.
   * @param {RtmError} reason
   */
  const tellLost = (reason, costsEdits = false) => {
    const { onLost } = options();
    if (onLost) return guarded(onLost)(reason);
    if (!costsEdits || hasEditedValue()) return;
    console.warn(reason);
    const { onConflict } = options();
    if (onConflict && latestGrant) guarded(onConflict)(latestGrant);
  };

  return {
    tellLost,
    lost: () => current.lost,
    error: () => current.error,
    /** Whether the app's callback for a conflict is running. If it calls `touch`, that must not clear or repeat the conflict. */
    isTellingConflict: () => isTellingConflict,

    setError: (/** @type {HandleState["error"]} */ error) => void (current = { ...current, error }),
    clearError: () => void (current = { lost: current.lost }),
    setLoss: (/** @type {LockLostError} */ lost) => void (current = { ...current, lost }),
    /** Sets the loss and clears the error. */
    replaceWithLoss: (/** @type {LockLostError} */ lost) => void (current = { lost }),

    /** A new grant clears the loss and the error. @param {Grant} grant */
    onGrant(grant) {
      latestGrant = grant;
      current = {};
    },

    /** Calls `onConflict`, or `onLost` if the app has only that. @param {Grant} under @param {RtmError} error */
    tellConflict(under, error) {
      const { onConflict } = options();
      isTellingConflict = true;
      if (onConflict) guarded(onConflict)(under);
      else tellLost(error, true);
      isTellingConflict = false;
    },
  };
}

/** @typedef {ReturnType<typeof createProblems>} Problems */
