// SPDX-License-Identifier: Apache-2.0
/** The options of a claim, as the state machine sees them and as an acquire carries them. */
/** @import { ClaimOptions, Fields } from "../base/internal.js" */
/** @import { Claim } from "./lock-turns.js" */

/** The terms of a page begin with this. */
export const timesOf = (/** @type {ClaimOptions} */ { maxHoldSeconds, keepSeconds, minHoldSeconds }) =>
  `${[maxHoldSeconds, keepSeconds, minHoldSeconds]} `;

/** What the machine needs to know of the options that a page can change. @param {ClaimOptions} options */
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
