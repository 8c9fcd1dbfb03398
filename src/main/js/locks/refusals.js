// SPDX-License-Identifier: Apache-2.0
/** What a refusal means for a claim: the conditions of the transitions in lock-machine.js. */
import { NOT_LOGGED_IN, UNDECIDED, WAITS_ALREADY, causeOf, isNotWaiting } from "../base/errors.js";
/** @import { RtmError } from "../rtm-locks.js" */
/** @import { Claim } from "./lock-turns.js" */

/** A refusal names an operation that the service does not know "RTMOperation". @param {RtmError} error */
export const isEarlierRelease = (error) => error.operation === "RTMOperation" || causeOf(error) === "UPGRADING";

/** Whether the claim may still get the lock as an ordinary waiter. @param {Claim} claim @param {RtmError} error */
export const isTakeOverRefused = ({ askedTakeOver }, error) => {
  const cause = causeOf(error);
  if (askedTakeOver?.own && (cause === "BUSY" || cause === "UPGRADING")) return true;
  return !!askedTakeOver && !error.retryable && error.errorCode !== WAITS_ALREADY && error.errorCode !== NOT_LOGGED_IN;
};

/** Whether a change of a wait or of terms was refused for the moment. The wait may not have arrived yet. @param {RtmError} error */
export const mayChangeLater = (error) =>
  causeOf(error) !== "UPGRADING" && (isNotWaiting(error) || UNDECIDED.includes(error.errorCode) || error.errorCode === WAITS_ALREADY);
