// SPDX-License-Identifier: Apache-2.0
/**
 * Sends, cancels and abandons the acquire of each claim, and reports its outcome.
 * acquire-replies.js turns a successful reply into a grant.
 * @format
 */
import { lockRefOf } from "../base/lock-ref.js";
import { ignore } from "../base/promises.js";
import { acquireFieldsOf } from "./claim-options.js";
import { isAsking, isShared } from "./claim.js";
/** @import { AcquireReply } from "../base/internal.js" */
/** @import { RtmError } from "../rtm-locks.js" */
/** @import { Request } from "../transport/requests.js" */
/** @import { JointGrant } from "./acquire-replies.js" */
/** @import { AskingClaim, Claim } from "./claim.js" */
/** @import { ClaimParts } from "./claims.js" */

/**
 * @param {ClaimParts} parts
 * @param {import("./lock-machine.js").LockMachine} machine
 * @param {import("./step-loop.js").StepLoop} loop
 * @param {import("./acquire-replies.js").AcquireReplies} replies
 * @param {(claim: AskingClaim, grant: JointGrant) => void} onGrant an input of the machine
 */
export function createAcquireRequests(
  { requests, start, inherited, confirmer },
  machine,
  loop,
  replies,
  onGrant,
) {
  /** The latest acquire of each claim. @type {WeakMap<Claim, Request>} */
  const acquires = new WeakMap();
  /**
   * Called if a withdrawn claim is granted after all.
   * @type {WeakMap<Claim, (reply: AcquireReply) => void>}
   */
  const lateGrantListeners = new WeakMap();

  /** @param {Claim} claim @param {number} timeoutMs */
  function startAcquire(claim, timeoutMs) {
    const { onWaiting, onWanted, isManual, retry } = claim.request.options;
    const fields = acquireFieldsOf(claim, timeoutMs < Infinity ? timeoutMs : undefined);
    // Only one acquire for an owned lock may skip the window, or a batch of them would flood the node.
    const [lock] = claim.request.refs;
    const isOnlyRenewal = !!machine.tokenOf(lock) && !requests.has(lock, "acquireLock");
    return start("acquireLock", fields, {
      ...inherited.claim(fields),
      waitMs: retry || fields.retry ? timeoutMs : 0,
      isManual,
      isRenewal: claim.lastToken !== undefined || isOnlyRenewal,
      onWaiting,
      onWanted,
      /** @param {AcquireReply} reply @param {Request} request */
      onReply(reply, request) {
        lateGrantListeners.get(claim)?.(reply);
        return replies.toGrant(claim, reply, request);
      },
      /**
       * The machine keeps such a grant while the claim is asking, and releases it if the claim ends
       * without it.
       * @param {AcquireReply} reply
       * @param {Request} request
       */
      onEarlyGrant(reply, request) {
        for (const lock of replies.record(reply, request)) machine.onUnclaimedGrant(lock);
      },
    });
  }

  return {
    /** @param {Claim} claim */
    idOf: (claim) => acquires.get(claim)?.id,

    /**
     * Sends the acquire, and behind it the requests that its options ask for.
     * @param {Claim} claim
     * @param {number} timeoutMs
     */
    send(claim, timeoutMs) {
      const { message, withTicket, lockNames } = claim.request.options;
      /** @param {JointGrant} grant */
      const onSuccess = (grant) => {
        if (isAsking(claim)) loop.input(onGrant)(claim, grant);
      };
      /** @param {RtmError} error */
      const onFailure = (error) => {
        if (isAsking(claim)) loop.input(machine.onRefusal)(claim, error);
      };

      try {
        const acquire = startAcquire(claim, timeoutMs);
        acquires.set(claim, acquire);
        acquire.promise.then(onSuccess, onFailure);

        const wantsTicket = withTicket && !isShared(claim) && !lockNames;
        if (wantsTicket) acquire.firstTicket = confirmer.askBehind(acquire);
        if (message) {
          start("askForLock", { ...lockRefOf(acquire.fields), message }).promise.catch(ignore);
        }
      } catch (error) {
        onFailure(/** @type {RtmError} */ (error));
      }
    },

    /** Cancels the claim's wait. The service then refuses its acquire. @param {Claim} claim */
    cancel(claim) {
      const acquire = acquires.get(claim);
      if (acquire) requests.cancel(acquire.fields, acquire.id);
    },

    /**
     * Gives up an acquire. If it has to be cancelled at the service, later requests for its locks
     * are held back until the cancellation is answered or the lock is granted after all.
     * @param {Claim} claim
     */
    abandon(claim) {
      const acquire = acquires.get(claim);
      if (!acquire) return;
      requests.abandon(acquire, "withdrawn");
      const cancellation = requests.matching("cancelAcquire", acquire.fields).at(-1);
      if (!cancellation) return;
      const outcome = new Promise((resolve) => {
        lateGrantListeners.set(claim, resolve);
        cancellation.promise.then(resolve, resolve);
      });
      for (const lock of claim.request.refs) loop.inFlight(lock, () => outcome);
    },
  };
}
