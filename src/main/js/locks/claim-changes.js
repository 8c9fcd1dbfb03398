// SPDX-License-Identifier: Apache-2.0
/**
 * Decides how to bring the service up to date when the app changes a running `keepLock` or handle.
 * A claim has at most one pending change. This file is pure, and change-requests.js does the
 * sending.
 *
 * | phase   | what differs from `sent`            | step                                          |
 * | ------- | ----------------------------------- | --------------------------------------------- |
 * | ASKING  | the take-over                       | `CHANGE_WAIT`: it keeps its place in line     |
 * | HOLDING | the time limits or the note         | `CHANGE_TERMS`                                |
 * @format
 */
import { termsOf, timeLimitsOf } from "./claim-options.js";
import { isActive, isAsking, isHolding, isStanding } from "./claim.js";
import { isQuiet } from "./lock-table.js";
import { mayChangeLater } from "./refusals.js";
/** @import { ClaimOptions } from "../base/internal.js" */
/** @import { RtmError, TakeOver } from "../rtm-locks.js" */
/** @import { AskingClaim, Claim, HoldingClaim } from "./claim.js" */
/** @import { Step } from "./lock-machine.js" */
/** @import { Lock } from "./lock-table.js" */

/**
 * What the service has of a claim, as far as the client knows.
 * @typedef {{ options: ClaimOptions, takeOver?: TakeOver }} Sent
 */

/**
 * The part of `Sent` that a request is changing. Its outcome may arrive in a later phase.
 * @typedef {{ options: ClaimOptions } | { takeOver: TakeOver | undefined }} PendingChange
 */

/** @param {Claim} claim @returns {claim is AskingClaim | HoldingClaim} */
function needsChange(claim) {
  if (claim.pendingChange) return false;
  if (isHolding(claim)) return termsOf(claim.request.options) !== termsOf(claim.state.sent.options);
  if (!isAsking(claim)) return false;
  return claim.state.wait !== "CANCELLING" && claim.takeOver !== claim.state.sent.takeOver;
}

/** The claim of this lock whose change can be sent now, if any. @param {Lock} lock */
export function nextToChange(lock) {
  const claim = /** @type {AskingClaim | HoldingClaim | undefined} */ (
    lock.claims.find(isStanding, needsChange)
  );
  if (!claim) return undefined;
  const isLockFree = isHolding(claim) ? isQuiet(lock) : !lock.inFlight.size;
  return isLockFree ? claim : undefined;
}

/** @param {HoldingClaim} claim @returns {Step} */
function changeTerms(claim) {
  const { options } = claim.request;
  const renew = timeLimitsOf(options) !== timeLimitsOf(claim.state.sent.options);
  claim.pendingChange = { options };
  return { type: "CHANGE_TERMS", claim, change: claim.pendingChange, renew };
}

/** @param {AskingClaim | HoldingClaim} claim @returns {Step} */
export function beginChange(claim) {
  if (isHolding(claim)) return changeTerms(claim);
  claim.pendingChange = { takeOver: claim.takeOver };
  return { type: "CHANGE_WAIT", claim, change: claim.pendingChange };
}

/**
 * Records the outcome of a change. After a temporary error, the change is due again at once.
 * @param {Claim} claim
 * @param {PendingChange} change
 * @param {RtmError} [error]
 * @returns {RtmError | undefined} the refusal to report to the app, if any
 */
export function endChange(claim, change, error) {
  claim.pendingChange = undefined;
  if (error && mayChangeLater(error)) return undefined;
  if (error && "takeOver" in change) return onWaitUnchanged(claim, change.takeOver, error);
  // Refused terms count as sent too, so that they are not sent again.
  if (isActive(claim)) Object.assign(claim.state.sent, change);
  return error;
}

/**
 * @param {Claim} claim
 * @param {TakeOver | undefined} refused
 * @param {RtmError} error
 * @returns {RtmError | undefined} the error, if the app still wants what was refused
 */
function onWaitUnchanged(claim, refused, error) {
  if (!isAsking(claim) || claim.takeOver !== refused) return undefined;
  claim.takeOver = claim.state.sent.takeOver;
  return error;
}
