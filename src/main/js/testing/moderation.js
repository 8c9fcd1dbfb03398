// SPDX-License-Identifier: Apache-2.0
/**
 * The rules of a moderated lock, and the operations with which a host runs a queue.
 * @format
 */
import { Refusal } from "./requests.js";
import { queuesChanged } from "./waiter.js";
/** @import { Lock } from "./lock.js" */
/** @import { Waiter } from "./waiter.js" */

const SHARED_ONLY = "it has several seats, so request it in 'shared' mode";

/** @param {Lock} lock @param {string} rule */
export const refuseAsModerated = (lock, rule) => lock.refusal(-14007, `the lock is moderated: ${rule}`, "MODERATED");

/** @param {Lock} lock @param {Waiter} waiter */
const wantsAllSeats = (lock, { isShared }) => lock.isModerated && lock.seats > 1 && !isShared;

/** Throws if `setLock` would change whether a lock is moderated. @param {Lock} lock @param {any} request */
export function checkModeration({ isModerated, ref }, { moderated = isModerated }) {
  if (moderated === isModerated) return;
  const reason = `the lock '${ref.lockName}' is already set, and is ${isModerated ? "" : "not "}moderated`;
  throw new Refusal(-14004, reason, { cause: isModerated ? "MODERATED" : "NOT_MODERATED" });
}

/** Throws if a moderated lock does not allow this acquire. @param {Waiter} waiter @param {boolean} isOwner */
export function checkMayAsk(waiter, isOwner) {
  const lock = waiter.locks.find(({ isModerated }) => isModerated);
  if (!lock) return;
  if (waiter.request.lockNames) throw refuseAsModerated(lock, "request it on its own");
  if (!isOwner && wantsAllSeats(lock, waiter)) throw refuseAsModerated(lock, SHARED_ONLY);
}

/** Call this when the number of seats may have grown. @param {Lock} lock */
export function endExclusiveWaits(lock) {
  for (const waiter of lock.waiters) {
    if (wantsAllSeats(lock, waiter)) waiter.refuse("MODERATED", `the lock is moderated: ${SHARED_ONLY}`);
  }
}

/** @param {import("./channel.js").Channel} channel @param {string} lockName */
function moderatedLock(channel, lockName) {
  const lock = channel.lock(lockName);
  if (!lock.isModerated) throw lock.refusal(-14007, "the lock is not moderated", "NOT_MODERATED");
  return lock;
}

/** @param {Lock} lock @param {string} userId */
const waitersOf = (lock, userId) => lock.waiters.filter(({ session }) => session.userId === userId);

/** @param {Lock} lock @param {string} userId */
const seatOf = (lock, userId) => lock.owners.find(({ session }) => session.userId === userId);

/** The users whom positions count: those who wait and do not own the lock. @param {Lock} lock */
const waitingUsers = (lock) => [...new Set(lock.waiters.map(({ session }) => session.userId))].filter((userId) => !seatOf(lock, userId));

/** @type {Record<string, import("./operations.js").Operation>} */
export const HOST_OPERATIONS = {
  admitWaiter(session, request, channel) {
    const { lockName, userId } = request;
    const lock = moderatedLock(channel, lockName);
    if (!seatOf(lock, userId)) {
      const waiter = waitersOf(lock, userId).find((each) => each.session.isOnline);
      if (!waiter) throw lock.refusal(-14007, `'${userId}' is offline or is not waiting for the lock`, "NOT_WAITING");
      if (!lock.hasRoom(waiter)) throw lock.refusal(-14007, lock.ownerText(), "BUSY");
      waiter.grantFromQueue();
    }
    session.reply(request, { owner: userId, fencingToken: seatOf(lock, userId)?.token });
  },

  moveWaiter(session, request, channel) {
    const { lockName, userId, position } = request;
    const lock = moderatedLock(channel, lockName);
    const users = waitingUsers(lock);
    if (!users.includes(userId)) throw lock.refusal(-14007, `'${userId}' is not waiting for the lock`, "NOT_WAITING");
    const follower = users.filter((each) => each !== userId)[position - 1];
    const moved = waitersOf(lock, userId);
    const others = lock.waiters.filter((waiter) => !moved.includes(waiter));
    const index = others.findIndex((waiter) => waiter.session.userId === follower);
    others.splice(index < 0 ? others.length : index, 0, ...moved);
    // The waiters exchange their numbers of arrival, so that a take-over returns to its new place.
    const arrivals = others.map(({ arrival }) => arrival).sort((a, b) => a - b);
    for (const [i, waiter] of others.entries()) waiter.arrival = arrivals[i];
    const takeOvers = lock.waiters.filter(({ isAhead }) => isAhead);
    lock.waiters = [...takeOvers, ...others.filter(({ isAhead }) => !isAhead)];
    session.reply(request, { position: waitingUsers(lock).indexOf(userId) + 1 });
    queuesChanged([lock]);
  },

  dropWaiter(session, request, channel) {
    const { lockName, userId, all, reason } = request;
    const lock = channel.lock(lockName);
    const dropped = all ? lock.waiters : waitersOf(lock, userId);
    const detail = { droppedBy: session.userId, reason: reason || undefined };
    for (const waiter of dropped) waiter.fail("DROPPED", `'${session.userId}' has dropped you from the queue`, detail);
    queuesChanged([...new Set(dropped.flatMap(({ locks }) => locks))]);
    session.reply(request, { dropped: dropped.length });
  },
};
