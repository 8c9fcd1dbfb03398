// SPDX-License-Identifier: Apache-2.0
/** Converts the options of a claim into the form that the state machine uses, and into the fields of an acquire request. */
/** @import { ClaimOptions, Fields } from "../base/internal.js" */
/** @import { Claim } from "./lock-turns.js" */

/**
 * Serializes the time limits in the options. The string `terms` (below) is this text followed by the note, so comparing its prefix shows
 * whether the limits have changed or only the note.
 */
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
  const { signal, onWaiting, onWanted, message, withTicket, lockName, lockNames, ...fields } = options;
  return {
    ...fields,
    ...(refs.length > 1 ? { lockNames: refs.map((ref) => ref.lockName) } : { lockName: refs[0].lockName }),
    ...(onWaiting && { withPosition: true }),
    ...(onWanted && { withWaiters: true }),
    ...claim.policy.fieldsOf(claim, options),
  };
};
