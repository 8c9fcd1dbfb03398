// SPDX-License-Identifier: Apache-2.0
/**
 * Classifies the service's refusals of a claim's acquire, and of changes to it.
 * @format
 */
import { NOT_LOGGED_IN, UNDECIDED, WAITS_ALREADY, causeOf, isNotWaiting } from "../base/errors.js";
/** @import { RtmError, TakeOver } from "../rtm-locks.js" */

/**
 * Whether only the take-over of an acquire was refused, so that the claim may still get the lock as
 * an ordinary waiter.
 * @param {TakeOver | undefined} takeOver
 * @param {RtmError} error
 */
export function isTakeOverRefused(takeOver, error) {
  if (!takeOver) return false;
  if (takeOver.own && causeOf(error) === "BUSY") return true;
  return !error.retryable && ![WAITS_ALREADY, NOT_LOGGED_IN].includes(error.errorCode);
}

/**
 * Whether a refused change to a waiting acquire, or to a grant's time limits or note, may succeed
 * if it is sent again. For example, the acquire may not have arrived yet.
 * @param {RtmError} error
 */
export function mayChangeLater(error) {
  if (causeOf(error) === "UPGRADING") return false;
  return isNotWaiting(error) || [...UNDECIDED, WAITS_ALREADY].includes(error.errorCode);
}
