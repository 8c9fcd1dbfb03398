// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whose turn it is among the claims of one client. The service sees a client as a single
 * owner, so the client itself has to keep its claims apart. Their order in a lock's queue is set by
 * `add` and `queueLast` in lock-machine.js, and by list-overtaking.js.
 *
 * A claim normally starts when all earlier and all active claims have left or share the lock with
 * it, and no request for the lock is in flight. These are the exceptions:
 *
 * | a claim                                | starts                                               |
 * | -------------------------------------- | ---------------------------------------------------- |
 * | of `acquireLock`, or a Web Locks steal | at once, unless it would be a second shared waiter   |
 * | that borrows a grant                   | when earlier borrowers have left or share with it    |
 * | that is shared and does not wait       | even while another claim's acquire may be waiting    |
 * | that is coalesced with an acquire      | never: it gets the outcome of that acquire           |
 * | that is deferred                       | only after its caller lets it proceed                |
 * | behind a claim for several locks       | possibly before that claim; see list-overtaking.js   |
 *
 * Waiting for an acquire in flight could take hours. The service does not acknowledge a wait, so
 * the client cannot tell an acquire that is about to be answered from one that is queued.
 * `acquireLock` skips that wait because it promises the service's own answer and keeps its order
 * among other requests, and a release in a `pagehide` listener is sent at once or never. A shared
 * claim without `retry` skips it because the lock may be free for both claims. crossings.js makes
 * it safe for these acquires to race with a release.
 * @format
 */
import { isActive, isAsking, isHolding, isQueued, isShared, takesTurns, waits } from "./claim.js";
import { isList, isOpenList } from "./list-overtaking.js";
import { findIn, isHeld, isQuiet, specialClaimsOf } from "./lock-table.js";
/** @import { AskingClaim, Claim, QueuedClaim } from "./claim.js" */
/** @import { Lock } from "./lock-table.js" */

/**
 * Whether a new claim may do more than wait for its turn, hold one lock and leave. A claim also
 * becomes special when it borrows a grant.
 * @param {Claim} claim
 */
export const isSpecial = (claim) =>
  !takesTurns(claim) || !waits(claim) || !!claim.policy.isStanding || isList(claim);

/** @param {Claim} claim */
const isWillingToShare = (claim) => isShared(claim) && !claim.isYielding;

/**
 * Whether `claim` has to wait for `other`.
 * @param {Claim} other
 * @param {Claim} claim
 * @param {boolean} isEarlier whether `other` comes first in the queue
 */
function blocks(other, claim, isEarlier) {
  const canShare = isWillingToShare(other) && isWillingToShare(claim);
  if (claim.isBorrowing) {
    const isAhead = isEarlier || isHolding(other);
    return other.isBorrowing && isAhead && !canShare;
  }
  if (other.isBorrowing) return true;
  if (canShare) return false;
  return isActive(other) || (isEarlier && !isOpenList(other));
}

/**
 * Returns another claim of this client that the given one must wait for, if there is any.
 * @param {Claim} claim
 */
export function blockerOf(claim) {
  if (!takesTurns(claim)) return undefined;
  const blocksFromBehind = (/** @type {Claim} */ other) =>
    other !== claim && blocks(other, claim, false);
  for (const { claims, active, special } of claim.locks) {
    const first = claims.find((other) => other === claim || blocks(other, claim, true));
    if (first !== claim) return first;
    const blocker = findIn(active, blocksFromBehind) ?? findIn(special, blocksFromBehind);
    if (blocker) return blocker;
  }
  return undefined;
}

/** @param {Claim} claim */
const waitsInLine = (claim) => isQueued(claim) && !claim.isBorrowing && !isOpenList(claim);

/** The first claim that waits for a grant of its own and cannot be overtaken. @param {Lock} lock */
export const firstInLine = (lock) =>
  /** @type {QueuedClaim | undefined} */ (lock.claims.find(waitsInLine));

/** The claim whose acquire may be in the service's queue. @param {Lock} lock */
function possibleWaiterOf(lock) {
  if (isHeld(lock)) return undefined;
  return findIn(lock.active, (claim) => isAsking(claim) && waits(claim));
}

/**
 * The queued claims that need not wait until the lock is quiet, in the order of their priority.
 * @param {Lock} lock
 */
function earlyStartersOf(lock) {
  const queued = specialClaimsOf(lock).filter(isQueued);
  const waiter = possibleWaiterOf(lock);

  // The service lets a session wait for a lock only once.
  const hasSharedWaiter = !!waiter && isShared(waiter);
  /** @param {Claim} claim */
  const wouldWaitTwice = (claim) => hasSharedWaiter && isShared(claim) && waits(claim);
  const immediate = queued.filter((claim) => !takesTurns(claim) && !wouldWaitTwice(claim));

  const firstBorrower = queued.filter((claim) => claim.isBorrowing).slice(0, 1);

  const isOnlyWaitInFlight = !!waiter && !lock.inFlight.size;
  const sharedWithoutRetry = queued.filter(
    (claim) => isOnlyWaitInFlight && isShared(claim) && !waits(claim),
  );

  return [...immediate, ...firstBorrower, ...sharedWithoutRetry];
}

/** @param {QueuedClaim} claim */
const isReady = (claim) => claim.locks.every(isQuiet) && !claim.state.isDeferred;

/** The claim for this lock that can start now, if any. @param {Lock} lock */
export function nextInTurn(lock) {
  const candidates = earlyStartersOf(lock);
  const first = firstInLine(lock);
  if (first && isReady(first)) candidates.push(first);
  return candidates.find((claim) => !blockerOf(claim));
}

/** The other queued claims that would send the same acquire as this one. @param {Claim} claim */
export function duplicatesOf(claim) {
  const { coalescingKey } = claim.request;
  if (!coalescingKey) return [];
  const others = claim.locks[0].claims.filter((other) => other !== claim && isQueued(other));
  return others.filter((other) => other.request.coalescingKey === coalescingKey);
}

/**
 * The claims that are coalesced with this claim's acquire, and can use its outcome now.
 * @param {AskingClaim} claim
 */
export const readyCoalescedOf = (claim) =>
  claim.state.coalesced.filter(
    (other) => isQueued(other) && !other.isBorrowing && !blockerOf(other),
  );

/** A grant covers one lock, so a claim with `lockNames` cannot borrow it. @param {Claim} claim */
export const mayBorrow = (claim) => claim.policy.borrowsGrant && !claim.request.options.lockNames;

/**
 * While `keepLock` or a handle holds the lock, lets the queued `withLock` calls borrow its grant.
 * @param {Lock} lock
 */
export function admitBorrowers({ claims, special }) {
  const lender = findIn(special, (claim) => claim.policy.isStanding && isHolding(claim));
  if (!lender) return;
  for (const claim of claims.filter(isQueued)) {
    const isModeCovered = isShared(claim) || !isShared(lender);
    if (!mayBorrow(claim) || !isModeCovered) continue;
    claim.isBorrowing = true;
    special.add(claim);
  }
}
