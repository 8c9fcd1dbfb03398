// SPDX-License-Identifier: Apache-2.0
/**
 * Decides whose turn it is among the *claims* of one client, which are the app's requests for locks. The service sees a client as a single
 * owner, so the client itself has to keep its claims apart. A *reader* is a claim for one lock in shared mode, and a *writer* is an
 * exclusive claim. A *basic call* comes from `acquireLock`, a *task* from `withLock` or Web Locks, and a *page claim* from `keepLock` or a
 * handle. A *steal* is a Web Locks request with `steal`.
 *
 * | a claim | starts |
 * | --- | --- |
 * | a basic call, or a steal | at once; but a reader that would wait starts only after the wait of another reader is answered |
 * | a guest: a task that uses the grant of a page claim | when the guests before it have left, or share the lock with it |
 * | a reader that does not wait, while the acquire in flight may be waiting | like any other claim, but without waiting for that acquire |
 * | a reader that would send the same acquire as the one in flight (a *rider*) | with the outcome of that acquire |
 * | a writer whose place at the service is kept by a stand-in (stand-in.js) | like any other, once the stand-in has the lock |
 * | any other | when the claims before it and those under way have left or share the lock with it, and no request is in flight |
 *
 * A claim for several locks is called a *list*. It joins all their queues in one step, so no two claims wait for each other. But a task
 * that holds lock A and then asks for B would deadlock with a list that waits for A and B. The service avoids that by letting the owner
 * overtake the list. A client cannot tell which task makes a claim, so a list that is waiting for an earlier claim is *open*: any claim may
 * overtake it. Once only such overtakers are in its way, the list is *closed*, so that it cannot starve. However, an overtaker may need
 * another lock of the list in order to finish. After a delay that doubles each time, the list therefore opens again until the current
 * owners are done. `TurnOrder.java` has the same rule.
 *
 * Three kinds of claim do not wait for the request in flight. That request could take hours: the service does not acknowledge a wait, so
 * the client cannot tell an acquire that is about to be answered from one that is queued. The first kind is basic calls. They promise the
 * service's own answer and keep their order among other requests, and a release in a `pagehide` listener is sent at once or never. The
 * second is a steal, which has to end this client's own grant or wait. The third is a reader that does not wait, because the lock may be
 * free for both readers. releases.js makes it safe for these requests to race with a release.
 */
/** @import { Grant, LockRef, TakeOver } from "../rtm-locks.js" */
/** @import { ClaimPolicy } from "./claim-policies.js" */

/**
 * This client's state of one lock.
 * @typedef {object} Lock
 * @property {LockRef} ref
 * @property {Claim[]} claims in the order of their turns
 * @property {Set<Claim>} users the claims that are asking or holding
 * @property {number} [token] the fencing token of the grant that the service has, or may have, for this session; `Infinity` if unknown
 * @property {Grant} [grant] the grant of `keepLock` or a handle, which `withLock` calls may share as its *guests*
 * @property {Set<unknown>} inFlight the releases, cancellations and changes that have no outcome yet; an acquire is a claim that is ASKING
 * @property {boolean} [isReserved] the grant outlives its session
 * @property {boolean} [staysReserved] the lock stays reserved for the user after its release
 * @property {boolean} [isUsed] a claim that held the current grant has ended
 * @property {boolean} [isLeftToApp] no claim has the grant, and it is up to the app to release it
 *
 * What the app has asked for in a claim.
 * @typedef {object} ClaimRequest
 * @property {ClaimPolicy} policy
 * @property {LockRef[]} refs
 * @property {boolean} isShared
 * @property {boolean} waits
 * @property {boolean} [creates]
 * @property {boolean} [mayJoin] it may use the grant of a page claim, as a guest
 * @property {boolean} [steals]
 * @property {TakeOver} [takeOver] set on a page claim or on a task with a stand-in, until the claim has the lock
 * @property {boolean} [isPostponed] a second session (its stand-in, see stand-in.js) is still waiting at the service on its behalf
 * @property {string} [terms] the options of a page claim that can change while it has the lock, as text
 * @property {string} [readerKey] equal for shared tasks that can use the same acquire request
 *
 * The state of a claim.
 * @typedef {object} Progress
 * @property {"QUEUED" | "ASKING" | "HOLDING" | "PAUSED" | "DONE"} phase
 * @property {Lock[]} locks
 * @property {number} arrival a sequence number, assigned when the claim joins the queues
 * @property {Claim[]} [awaited] for a claim for several locks: the claims that were using its locks when it last allowed overtaking again
 * @property {boolean} [opensLater] a timer is running after which others may overtake this claim for several locks again
 * @property {boolean} [isDeadlocked] the service has found its wait in a deadlock
 * @property {boolean} [hasGivenWay] it has cancelled a deadlocked wait, to let the claims behind it go first
 * @property {boolean} [hasGrant] it has the lock's grant, is about to join it, or is a page claim that has lost it and wants it back
 * @property {number} [token] the fencing token of its latest grant
 * @property {boolean} [staysReserved] it was withdrawn, and its kept lock stays reserved for the user
 * @property {Claim[]} [riders] the readers with the same `readerKey` that were queued when it asked
 * @property {boolean} [isGuest]
 * @property {boolean} [isYielding] a reader that lets other clients go first
 * @property {boolean} [hasCleared] it has released those of its locks that the session already owned, to ask for all of them together
 * @property {boolean} [isLast] this page claim does not ask again when this grant reaches its latest end
 * @property {TakeOver} [askedTakeOver] the take-over that its acquire asked for
 * @property {TakeOver} [sentTakeOver] the take-over that the service has now
 * @property {string} [sentTerms]
 * @property {boolean} [isChanging] a change of its wait or of its terms is in flight
 * @property {boolean} [isUnchangeable] the service does not know `changeWait`, and counts each one as a malformed frame
 * @property {boolean} [isReplacing] its wait is being cancelled, so that the next acquire has other terms
 *
 * @typedef {ClaimRequest & Progress} Claim
 */

export const isHolding = (/** @type {Claim} */ { phase }) => phase === "HOLDING";

export const isQueued = (/** @type {Claim} */ { phase }) => phase === "QUEUED";

export const isAsking = (/** @type {Claim} */ { phase }) => phase === "ASKING";

const isReader = (/** @type {Claim} */ { isShared, isYielding }) => isShared && !isYielding;

const takesTurns = (/** @type {Claim} */ { policy, steals }) => policy.isManaged && !steals;

export const isWaitingList = (/** @type {Claim} */ claim) => claim.locks.length > 1 && isQueued(claim);

/** The claims that have one of the locks of this claim, or are asking for it. @param {Claim} claim */
export const usersOf = ({ locks }) => locks.flatMap(({ users }) => [...users]);

/** Whether this is a queued claim for several locks that later claims may currently overtake. @param {Claim} claim */
const isOpenList = (claim) =>
  isWaitingList(claim) && usersOf(claim).some((user) => user.arrival < claim.arrival || claim.awaited?.includes(user));

/** The first claim that waits for its turn and cannot be overtaken. @param {Lock} lock */
export const firstOf = ({ claims }) => claims.find((claim) => isQueued(claim) && !claim.isGuest && !isOpenList(claim));

/**
 * Finds a claim for several locks that should cancel its wait, because the service has reported it in a deadlock. The cause may be a
 * `withLock` call of this client that holds one lock, and is queued behind that claim for another. The service would let the call go first,
 * but cannot see the client's own queue. A claim does not cancel for the sake of claims that have already done so themselves
 * (`hasGivenWay`).
 * @param {Lock} lock
 */
export const listInTheWayOf = ({ users, claims }) =>
  [...users].find((user) => user.isDeadlocked && !user.isReplacing && isAsking(user) && user.locks.length > 1 && takesTurns(user)
    && claims.some((claim) => isQueued(claim) && !claim.hasGivenWay));

/** @param {Claim} other @param {Claim} claim @param {boolean} isEarlier whether the other one comes first */
const blocks = (other, claim, isEarlier) => {
  const isSharing = isReader(other) && isReader(claim);
  if (claim.isGuest) return other.isGuest && !isSharing && (isEarlier || isHolding(other));
  return other.isGuest || (!isSharing && ((isEarlier && !isOpenList(other)) || isAsking(other) || isHolding(other)));
};

/**
 * Returns another lock request of this client that the given one must wait for in the client's own queue, if there is any.
 * @param {Claim} claim
 */
export function blockerOf(claim) {
  if (!takesTurns(claim)) return undefined;
  for (const { claims } of claim.locks) {
    const place = claims.indexOf(claim);
    const blocker = claims.find((other, i) => other !== claim && blocks(other, claim, i < place));
    if (blocker) return blocker;
  }
  return undefined;
}

/** @param {Lock} lock */
export const isQuiet = ({ inFlight, claims }) => !inFlight.size && !claims.some(isAsking);

/**
 * The claim whose acquire may be queued at the service. The client cannot be sure, because the service sends no reply when it queues a
 * request.
 * @param {Lock} lock
 */
const waiterOf = ({ claims }) => (claims.some(isHolding) ? undefined : claims.find((claim) => isAsking(claim) && claim.waits));

/** The claim for this lock that can start now, if any. @param {Lock} lock */
export function nextInTurn(lock) {
  const waiter = waiterOf(lock);
  const queued = lock.claims.filter(isQueued);
  // The service lets a session wait for a lock only once, so hold back a second shared call that would wait.
  const calls = queued.filter((claim) => !takesTurns(claim) && !(waiter?.isShared && claim.isShared && claim.waits));
  const guest = queued.find(({ isGuest }) => isGuest);
  const tries = waiter && !lock.inFlight.size ? queued.filter(({ isShared, waits }) => isShared && !waits) : [];
  const first = firstOf(lock);
  const isReady = first?.locks.every(isQuiet) && !first.isPostponed;
  return [...calls, guest, ...tries, isReady ? first : undefined].find((claim) => claim && !blockerOf(claim));
}

/**
 * The queued claims in shared mode that use the reply to this claim's acquire, instead of sending an identical request.
 * @param {Claim} claim
 */
export const ridersOf = ({ riders = [] }) => riders.filter((rider) => isQueued(rider) && !rider.isGuest && !blockerOf(rider));

/**
 * While `keepLock` or a handle holds the lock, lets the client's queued `withLock` calls use the same grant, as its *guests*.
 * @param {Lock} lock
 */
export function admitGuests({ claims }) {
  const host = claims.find((claim) => claim.policy.admitsGuests && isHolding(claim));
  if (!host) return;
  for (const claim of claims)
    if (claim.mayJoin && isQueued(claim) && (claim.isShared || !host.isShared)) claim.isGuest = claim.hasGrant = true;
}

/**
 * Whether the session has a grant that no claim wants. A claim with an unanswered acquire counts as wanting it, because the reply may be
 * this very grant. However, a pending `acquireLock` does not count once the grant's holder has finished (`isUsed`). Otherwise, calling
 * `acquireLock` inside `withLock` would keep `withLock` from releasing the lock.
 * @param {Lock} lock
 */
export const isUnwanted = ({ token, isLeftToApp, isUsed, claims }) =>
  !!token && !isLeftToApp && !claims.some((claim) => claim.hasGrant || (isAsking(claim) && (takesTurns(claim) || !isUsed)));
