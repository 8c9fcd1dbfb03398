// SPDX-License-Identifier: Apache-2.0
/** Converts the options of a claim into the form that the state machine uses, and into the fields of an acquire request. */
/** @import { ClaimOptions, Fields } from "../base/internal.js" */
/** @import { Claim } from "./lock-turns.js" */

/** Serializes a claim's time limits. They come first in its `terms`, so comparing that prefix shows whether only the note has changed. */
export const timesOf = (/** @type {ClaimOptions} */ { maxHoldSeconds, keepSeconds, minHoldSeconds }) =>
  `${[maxHoldSeconds, keepSeconds, minHoldSeconds]} `;

/**
 * The options that the app can change while `keepLock` or a handle is running, in the form that the state machine uses.
 * @param {ClaimOptions} options
 */
export const changeablePartOf = (options) =>
  ({ waits: !!options.retry, creates: options.create, terms: timesOf(options) + (options.note ?? "") });

/** The fields of an acquire. @param {ClaimOptions} options @param {Claim} claim @returns {Fields} */
export const fieldsOf = (options, claim) => {
  const { refs } = claim;
  const { signal, onWaiting, onWanted, message, lockName, lockNames, ...fields } = options;
  return {
    ...fields,
    ...(refs.length > 1 ? { lockNames: refs.map((ref) => ref.lockName) } : { lockName: refs[0].lockName }),
    ...(onWaiting && { withPosition: true }),
    ...(onWanted && { withWaiters: true }),
    ...claim.policy.fieldsOf(claim, options),
  };
};
