// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when other claims of this client may overtake a list, which is a claim for several locks.
 *
 * A list joins the queues of all its locks in one step, so no two claims wait for each other. But a
 * `withLock` call that holds lock A and then asks for B would deadlock with a list that waits for A
 * and B. The service avoids that by letting the owner overtake the list. A client cannot tell which
 * code makes a claim, so it lets any claim overtake, but not for so long that the list starves.
 *
 * | a list that is | what happens                                         | is then               |
 * | -------------- | ---------------------------------------------------- | --------------------- |
 * | (new)          | it has to wait for an earlier claim                  | open to overtaking    |
 * | open           | only claims that have overtaken it are in its way    | closed                |
 * | closed         | a delay is over, which doubles each time             | open                  |
 * | asking         | the service reports a deadlock, and claims follow it | queued last           |
 *
 * A list reopens because a claim that has overtaken it may need another of its locks to finish.
 * Of the queued lists with the same locks, only the first can close, so that a search need not
 * visit the others. `TurnOrder.java` has the same rule.
 * @format
 */
import { keyOf } from "../base/lock-ref.js";
import { Queue } from "../base/queue.js";
import { byTurn, isActive, isAsking, isQueued, takesTurns, waits } from "./claim.js";
import { move, reindex } from "./lock-table.js";
/** @import { AskingClaim, Claim } from "./claim.js" */
/** @import { Step } from "./lock-machine.js" */
/** @import { Lock } from "./lock-table.js" */

/**
 * A list's state. No other file reads or changes it.
 * @typedef {object} Overtaking
 * @property {Claim[]} [awaited] the claims that were in its way when it last reopened
 * @property {boolean} [opensLater] the timer for that is running
 * @property {boolean} [wasVictim] it has cancelled its wait to resolve a deadlock
 * @property {boolean} [isObstacle] it was found closed, so other claims may be waiting for it to open
 * @property {Queue<Claim>} [twins] while it is queued: the queued lists with the same locks
 */

/** @param {Claim} claim */
export const isList = (claim) => claim.locks.length > 1;

/** @param {Claim} claim */
const isQueuedList = (claim) => isList(claim) && isQueued(claim);

/** Whether this is a queued list behind another one with the same locks. @param {Claim} claim */
export const isLaterTwin = (claim) => (claim.overtaking.twins?.find() ?? claim) !== claim;

/** @param {Claim} claim */
const isLeadingList = (claim) => isQueuedList(claim) && !isLaterTwin(claim);

/** @returns {(claim: Claim) => void} must be called when a claim joins or leaves its queues, or changes its phase */
export function createTwinFinder() {
  /** @type {Map<string, Queue<Claim>>} */
  const byLocks = new Map();

  return (claim) => {
    const isTwin = isQueuedList(claim) && takesTurns(claim) && waits(claim);
    if (isTwin === !!claim.overtaking.twins) return;
    const key = claim.request.refs.map(keyOf).sort().join("\n");
    const twins = byLocks.get(key) ?? new Queue(byTurn);
    const formerFirst = twins.find();
    if (isTwin) twins.add(claim);
    else twins.delete(claim);
    claim.overtaking.twins = isTwin ? twins : undefined;
    if (twins.size) byLocks.set(key, twins);
    else byLocks.delete(key);
    for (const first of [formerFirst, twins.find()]) if (first) reindex(first);
  };
}

/**
 * Whether a claim that passes the test has one of the list's locks, or is asking for it.
 * @param {Claim} list
 * @param {(other: Claim) => boolean} [test]
 */
const isInTheWayOf = (list, test) => list.locks.some(({ claims }) => claims.find(isActive, test));

/** Whether this is a queued list that later claims may overtake right now. @param {Claim} claim */
export function isOpenList(claim) {
  if (!isLeadingList(claim)) return isLaterTwin(claim);
  const { awaited = [] } = claim.overtaking;
  return isInTheWayOf(claim, (other) => other.arrival < claim.arrival || awaited.includes(other));
}

/** The first queued list of a lock that later claims may not overtake. @param {Lock} lock */
export function firstClosedList({ claims }) {
  // All lists that came after an active claim are open, so the search can stop at the first.
  const activeArrival = claims.find(isActive)?.arrival ?? Infinity;
  const list = claims.find(isLeadingList, (each) => each.rank > activeArrival || !isOpenList(each));
  return list && !isOpenList(list) ? list : undefined;
}

/** @param {Claim} claim */
const isObstacle = (claim) => claim.overtaking.isObstacle;

/** @param {Claim} claim @param {boolean} isNow */
function setObstacle(claim, isNow) {
  claim.overtaking.isObstacle = isNow;
  reindex(claim);
}

/** Remembers a claim that keeps another from starting, if it is a list. @param {Claim | undefined} claim */
export function noteObstacle(claim) {
  if (claim && isQueuedList(claim)) setObstacle(claim, true);
}

/** Returns and forgets the lists in a lock's queue that have kept others from starting. @param {Lock} lock */
export function takeObstacles({ claims }) {
  const lists = claims.list(isObstacle);
  for (const list of lists) setObstacle(list, false);
  return lists;
}

/** Opens a list until the claims that are in its way now have finished. @param {Claim} list */
export function reopen(list) {
  list.overtaking.opensLater = false;
  list.overtaking.awaited = list.locks.flatMap(({ claims }) => claims.list(isActive));
}

/**
 * Returns the step that starts the timer of a closed list, unless that timer is running.
 * @param {Claim | undefined} first the first queued claim of a lock that cannot be overtaken
 * @returns {Step | undefined}
 */
export function scheduleReopening(first) {
  if (!first || !isQueuedList(first)) return undefined;
  if (!isInTheWayOf(first) || first.overtaking.opensLater) return undefined;
  first.overtaking.opensLater = true;
  return { type: "OPEN_LATER", claim: first };
}

/** @param {Claim} claim @returns {claim is AskingClaim} */
function isDeadlockedList(claim) {
  const isDeadlocked = isAsking(claim) && claim.state.wait === "DEADLOCKED";
  return isDeadlocked && isList(claim) && takesTurns(claim);
}

/**
 * Returns the step that cancels the wait of a list which the service has found in a deadlock. The
 * cause may be a `withLock` call of this client that holds one lock, and is queued behind the list
 * for another. The service would let that call go first, but cannot see the client's own queue. A
 * list does not cancel for the sake of earlier victims, or two lists would keep swapping places.
 * @param {Lock} lock
 * @returns {Step | undefined}
 */
export function cancelDeadlockVictim({ claims }) {
  const victim = /** @type {AskingClaim | undefined} */ (claims.find(isDeadlockedList));
  if (!victim) return undefined;
  const wouldHelp = claims.find(isQueued, (claim) => !claim.overtaking.wasVictim);
  if (!wouldHelp) return undefined;
  victim.state.wait = "CANCELLING";
  victim.overtaking.wasVictim = true;
  return { type: "CANCEL", claim: victim };
}

/**
 * Moves a claim without `retry` ahead of the queued lists. They let it pass at the moment, but may
 * close before its acquire is sent. It would then have to wait, which such a claim must not do.
 * @param {Claim} claim
 */
export function moveAheadOfLists(claim) {
  const ranks = claim.locks.map(({ claims }) => claims.find(isLeadingList)?.rank ?? Infinity);
  const firstListRank = Math.min(...ranks);
  if (firstListRank < claim.rank) move(claim, firstListRank - 0.5);
}
