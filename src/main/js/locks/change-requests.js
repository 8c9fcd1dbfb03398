// SPDX-License-Identifier: Apache-2.0
/**
 * Sends the changes of a running `keepLock` or handle that claim-changes.js has decided on, and
 * reports their outcomes to the state machine.
 * @format
 */
import { startTimer } from "../base/clock.js";
import { acquireFieldsOf } from "./claim-options.js";
import { PAUSE_MS } from "./claim-timers.js";
import { isDone, keepsReservation } from "./claim.js";
import { mayChangeLater } from "./refusals.js";
/** @import { AcquireReply, ClaimOptions } from "../base/internal.js" */
/** @import { RtmError, TakeOver } from "../rtm-locks.js" */
/** @import { Request } from "../transport/requests.js" */
/** @import { PendingChange } from "./claim-changes.js" */
/** @import { Claim } from "./claim.js" */

/**
 * @param {import("./claims.js").ClaimParts} parts
 * @param {import("./lock-machine.js").LockMachine} machine
 * @param {import("./step-loop.js").StepLoop} loop
 * @param {import("./acquire-replies.js").AcquireReplies} replies
 */
export function createChangeRequests({ start }, machine, loop, replies) {
  const report = loop.input(machine.onChanged);

  /** @param {Claim} claim @param {PendingChange} change @param {() => Request} startRequest */
  async function send(claim, change, startRequest) {
    try {
      await loop.inFlight(claim.request.refs[0], () => startRequest().promise);
      report(claim, change);
    } catch (thrown) {
      const error = /** @type {RtmError} */ (thrown);
      const willBeRepeated = mayChangeLater(error) && !isDone(claim);
      if (willBeRepeated) startTimer(report, PAUSE_MS, claim, change, error);
      else report(claim, change, error);
    }
  }

  return {
    /**
     * Adds, changes or removes the take-over of a waiting acquire.
     * @param {Claim} claim
     * @param {{ takeOver: TakeOver | undefined }} change
     * @param {number} [acquireId]
     */
    changeWait(claim, change, acquireId) {
      const fields = { ...claim.request.refs[0], acquireId, takeOver: change.takeOver };
      send(claim, change, () => start("changeWait", fields));
    },

    /**
     * Changes the time limits or the note of a grant by acquiring the lock again. If the lock was
     * lost meanwhile, the reply may be a new grant.
     * @param {Claim} claim
     * @param {{ options: ClaimOptions }} change
     * @param {boolean} renew whether the time limits restart
     */
    changeTerms(claim, change, renew) {
      const note = change.options.note ?? "";
      const fields = { ...acquireFieldsOf(claim), note, retry: false, renew };
      /** @param {AcquireReply} reply @param {Request} request */
      const onReply = (reply, request) => {
        const [lock] = replies.record(reply, request);
        machine.onUnclaimedGrant(lock, keepsReservation(claim));
        loop.run();
      };
      send(claim, change, () => start("acquireLock", fields, { onReply }));
    },
  };
}
