// SPDX-License-Identifier: Apache-2.0
/** Classifies the service's errors for the transitions in lock-machine.js. */
import { NOT_LOGGED_IN, UNDECIDED, WAITS_ALREADY, causeOf, isNotWaiting } from "../base/errors.js";
/** @import { RtmError } from "../rtm-locks.js" */
/** @import { Claim } from "./lock-turns.js" */

/** Whether the service is too old for the request. It names an unknown operation "RTMOperation" in its refusal. @param {RtmError} error */
export const isEarlierRelease = (error) => error.operation === "RTMOperation" || causeOf(error) === "UPGRADING";

/**
 * Whether only the take-over was refused, so that the claim may still get the lock as an ordinary waiter.
 * @param {Claim} claim @param {RtmError} error
 */
export const isTakeOverRefused = ({ askedTakeOver }, error) => {
  const cause = causeOf(error);
  if (askedTakeOver?.own && (cause === "BUSY" || cause === "UPGRADING")) return true;
  return !!askedTakeOver && !error.retryable && error.errorCode !== WAITS_ALREADY && error.errorCode !== NOT_LOGGED_IN;
};

/**
 * Whether a refused change to a waiting acquire, or to a grant's time limits or note, may succeed if it is sent again. For example, the
 * acquire may not have arrived yet.
 * @param {RtmError} error
 */
export const mayChangeLater = (error) =>
  causeOf(error) !== "UPGRADING" && (isNotWaiting(error) || UNDECIDED.includes(error.errorCode) || error.errorCode === WAITS_ALREADY);
