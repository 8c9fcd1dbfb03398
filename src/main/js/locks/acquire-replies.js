// SPDX-License-Identifier: Apache-2.0
/**
 * Turns the successful reply to an acquire into the grant that the app sees. A lock that must not
 * become a grant is left to the state machine, which releases it.
 * @format
 */
import { readReleases } from "../base/arguments.js";
import { BUSY, FAILED, LockLostError, refusal } from "../base/errors.js";
import { lockRefOf, modeOf, repliesIn } from "../base/lock-ref.js";
import { abort } from "../base/promises.js";
import { keepsReservation } from "./claim.js";
import { askingSignal } from "./grants.js";
/** @import { Acquired, AcquireReply } from "../base/internal.js" */
/** @import { Grant } from "../rtm-locks.js" */
/** @import { Request } from "../transport/requests.js" */
/** @import { Claim } from "./claim.js" */

/** @typedef {Grant & { locks?: Grant[] }} JointGrant has `locks` if `lockNames` was given */

/** A node that does not state the mode of a grant does not say when it ends either. */
const NODE_TOO_OLD = "this node is too old for this SDK: upgrade the service to 1.4.0 or later";

/** The grant of each single lock. @param {JointGrant} grant */
export const grantsIn = (grant) => grant.locks ?? [grant];

/**
 * Combines the grants of several locks into one, which ends as soon as any of them ends.
 * @param {AcquireReply} reply
 * @param {Grant[]} locks
 */
function jointGrantOf(reply, locks) {
  const ending = new AbortController();
  for (const { signal } of locks) {
    if (signal.reason) abort(ending, signal.reason);
    signal.addEventListener("abort", () => abort(ending, signal.reason));
  }
  return {
    ...reply,
    locks,
    lockNames: locks.map(({ lockName }) => lockName),
    signal: askingSignal(ending, () => locks.some(({ signal }) => signal.aborted)),
    validForMs: () => Math.min(...locks.map((lock) => lock.validForMs())),
  };
}

/**
 * @param {import("./claims.js").ClaimParts} parts
 * @param {import("./lock-machine.js").LockMachine} machine
 * @param {import("./step-loop.js").StepLoop} loop
 * @param {import("./release-requests.js").ReleaseRequests} releases
 */
export function createAcquireReplies(
  { grants, inherited, ownTokens, confirmer },
  machine,
  loop,
  releases,
) {
  /**
   * Records the fencing tokens and time limits in a reply. This is needed for every reply, because
   * acquiring a lock that the session already holds can change when the existing grant ends.
   * @param {AcquireReply} reply
   * @param {Request} request
   * @returns one reply for each lock
   */
  function record(reply, { sentAt = 0 }) {
    const locks = repliesIn(reply);
    grants.onAcquired(locks, sentAt);
    for (const lock of locks) {
      inherited.forget(lock);
      ownTokens.add(lock);
    }
    return locks;
  }

  /**
   * Why the app must not get this lock, if there is a reason.
   * @param {Acquired} lock
   * @param {Request} request
   */
  function objectionTo(lock, request) {
    if (!lock.mode) return refusal("acquireLock", FAILED, NODE_TOO_OLD);
    if (lock.mode !== modeOf(request.fields)) {
      const reason = `the previous page was waiting in "${lock.mode}" mode: try again`;
      return refusal("acquireLock", BUSY, reason, "OTHER_MODE");
    }
    const isLost = request.isAbandoned || releases.crosses(lock, request);
    return isLost ? new LockLostError({ cause: "LOST" }) : undefined;
  }

  /**
   * Turns one lock of a reply into a grant.
   * @param {Acquired} lock
   * @param {Request} request
   * @param {boolean | undefined} keep whether a kept lock stays reserved if it has to be released
   */
  async function accept(lock, request, keep) {
    const objection = objectionTo(lock, request);
    if (objection) {
      machine.onUnclaimedGrant(lock, keep);
      throw objection;
    }

    const granted = {
      ...lock,
      changedHands: true,
      ticket: () => confirmer.getTicket(lockRefOf(lock)),
      /** @param {unknown} to */
      async handOver(to) {
        const [fields] = readReleases({ ...lockRefOf(lock), to: to ?? "" });
        await releases.release(fields);
      },
    };
    const { sentAt = 0, onWanted, firstTicket } = request;
    return grants.add(granted, sentAt, {
      onWanted,
      onAdded: () => machine.onAnswer(lock),
      firstTicket,
    });
  }

  return {
    record,

    /** @param {Claim} claim @param {AcquireReply} reply @param {Request} request */
    async toGrant(claim, reply, request) {
      const { lockNames } = claim.request.options;
      const keep = claim.policy.isStanding && keepsReservation(claim);
      const accepted = record(reply, request).map((lock) => accept(lock, request, keep));
      loop.run();
      const locks = await Promise.all(accepted);
      return lockNames ? jointGrantOf(reply, locks) : locks[0];
    },
  };
}

/** @typedef {ReturnType<typeof createAcquireReplies>} AcquireReplies */
