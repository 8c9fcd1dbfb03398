// SPDX-License-Identifier: Apache-2.0
/**
 * The rules of a moderated lock, and the operations with which a host runs a queue (`lock/Moderation.java`).
 * @format
 */
import { Refusal } from "./requests.js";
import { queuesChanged } from "./waiter.js";
/** @import { Lock } from "./lock.js" */
/** @import { Waiter } from "./waiter.js" */

/** @param {Lock} lock @param {string} advice */
export const refuseAsModerated = (lock, advice) => lock.refusal(-14007, `the lock is moderated: ${advice}`, "MODERATED");

/** @param {Lock} lock @param {Waiter} waiter */
const wantsAllSeats = (lock, { isShared }) => lock.isModerated && lock.seats > 1 && !isShared;

/** Throws if `setLock` would change whether a lock is moderated. @param {Lock} lock @param {any} request */
export function checkModeration({ isModerated, ref }, { moderated = isModerated }) {
  if (moderated === isModerated) return;
  const reason = `the lock '${ref.lockName}' exists and is ${isModerated ? "" : "not "}moderated: remove it first`;
  throw new Refusal(-14004, reason, { cause: isModerated ? "MODERATED" : "NOT_MODERATED" });
}

/** Throws if a moderated lock does not allow this acquire. @param {Waiter} waiter @param {boolean} isOwner */
export function checkMayAsk(waiter, isOwner) {
  const lock = waiter.locks.find(({ isModerated }) => isModerated);
  if (!lock) return;
  if (waiter.request.lockNames) throw refuseAsModerated(lock, "ask for it with 'lockName', not in a list");
  const hasSeat = isOwner || lock.keptFor(waiter.session);
  if (!hasSeat && wantsAllSeats(lock, waiter)) throw refuseAsModerated(lock, "it has several seats, so ask for the mode 'shared'");
}

/** Call this when the number of seats may have grown. @param {Lock} lock */
export function endExclusiveWaits(lock) {
  for (const waiter of lock.waiters) {
    if (wantsAllSeats(lock, waiter)) waiter.refuse("MODERATED", "the lock has got several seats: ask for the mode 'shared'");
  }
}

/** @param {import("./channel.js").Channel} channel @param {string} lockName */
function moderatedLock(channel, lockName) {
  const lock = channel.lock(lockName);
  if (!lock.isModerated) throw lock.refusal(-14007, "the lock is not moderated, so its queue serves waiters in order", "NOT_MODERATED");
  return lock;
}

/** @param {Lock} lock @param {string} userId */
const waitersOf = (lock, userId) => lock.waiters.filter(({ session }) => session.userId === userId);

/** A lock that is only waiting for its minimum hold time to pass is nobody's seat. @param {Lock} lock @param {string} userId */
const seatOf = (lock, userId) => lock.owners.find(({ session, isLeft, keep }) => session.userId === userId && (!isLeft || keep?.isForUser));

/** The users whom positions count: those who wait and have no seat. @param {Lock} lock */
const waitingUsers = (lock) => [...new Set(lock.waiters.map(({ session }) => session.userId))].filter((userId) => !seatOf(lock, userId));

/**
 * Moves waiters in front of another one, or to the end. All waiters then swap their numbers of arrival, so that a take-over which is
 * withdrawn later returns to the right place.
 * @param {Lock} lock @param {Waiter[]} moved @param {Waiter} [next]
 */
function move(lock, moved, next) {
  const byArrival = [...lock.waiters].sort((a, b) => a.arrival - b.arrival);
  const arrivals = byArrival.map(({ arrival }) => arrival);
  const order = byArrival.filter((waiter) => !moved.includes(waiter));
  order.splice(next ? order.indexOf(next) : order.length, 0, ...moved);
  for (const [i, waiter] of order.entries()) waiter.arrival = arrivals[i];
  lock.waiters = [...lock.waiters.filter(({ isAhead }) => isAhead), ...order.filter(({ isAhead }) => !isAhead)];
}

/** @type {Record<string, import("./operations.js").Operation>} */
export const HOST_OPERATIONS = {
  admitWaiter(session, request, channel) {
    const { lockName, userId } = request;
    const lock = moderatedLock(channel, lockName);
    if (!seatOf(lock, userId)) {
      const waiter = waitersOf(lock, userId).find((each) => each.session.isOnline);
      if (!waiter) throw lock.refusal(-14007, `'${userId}' is offline or is not waiting for this lock`, "NOT_WAITING");
      if (!lock.hasRoom(waiter)) throw lock.refusal(-14007, `no seat is free: ${lock.ownerText()}`, "BUSY");
      waiter.grantFromQueue();
    }
    session.reply(request, { owner: userId, fencingToken: seatOf(lock, userId)?.token });
  },

  moveWaiter(session, request, channel) {
    const { lockName, userId, position } = request;
    const lock = moderatedLock(channel, lockName);
    const users = waitingUsers(lock);
    if (!users.includes(userId)) throw lock.refusal(-14007, `'${userId}' owns this lock or is not waiting for it`, "NOT_WAITING");
    const behind = users.filter((each) => each !== userId).slice(position - 1);
    const moved = waitersOf(lock, userId).filter(({ isAhead }) => !isAhead);
    const next = lock.waiters.find((waiter) => !waiter.isAhead && behind.includes(waiter.session.userId));
    move(lock, moved, next);
    session.reply(request, { position: waitingUsers(lock).indexOf(userId) + 1 });
    queuesChanged([lock]);
  },

  dropWaiter(session, request, channel) {
    const { lockName, userId, all, reason } = request;
    const lock = channel.lock(lockName);
    const dropped = all ? lock.waiters : waitersOf(lock, userId);
    const detail = { cause: "DROPPED", droppedBy: session.userId, reason: reason || undefined };
    const refusal = new Refusal(-14007, `'${session.userId}' has dropped you from the queue`, detail, lockName);
    for (const waiter of dropped) {
      waiter.dequeue();
      waiter.session.refuse(waiter.request, refusal);
    }
    queuesChanged([...new Set(dropped.flatMap(({ locks }) => locks))]);
    session.reply(request, { dropped: dropped.length });
  },
};
