// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the requests that change a lock in the order in which the app made them, although the service refuses some and they are retried.
 * Requests leave without waiting for each other as long as none is refused.
 *
 * A request is *postponed* from its refusal until its reply. An acquire with `retry` may be queued for hours, so it is postponed only until
 * it has been sent again.
 *
 * | a later request for the same lock | what happens to it |
 * | --- | --- |
 * | has not been sent yet | It is held back, and so is postponed too. |
 * | frees the lock or ends a wait | It is sent at once, and so overtakes the postponed request. |
 * | has overtaken, and had no effect | It is repeated in its turn, and its caller gets the second reply. |
 * | has overtaken, and succeeded | It is repeated in its turn if the postponed request may undo it (`UNDONE_BY`). |
 * | is a `setLock` that waits for that repeat | It is dropped if the postponed request ends without effect. |
 *
 * The Java client has the same rules in `LockOrder`.
 * @format
 */
import { BUSY, causeOf } from "../base/errors.js";
import { keysOf } from "../base/lock-ref.js";
/** @import { Json } from "../base/internal.js" */
/** @import { Request } from "./requests.js" */

/**
 * The operations that change a lock, each with those that undo its success if they take effect afterwards. A removal, a revocation or a
 * commit must not happen twice, because somebody else may have the lock by then. If an acquire undoes a commit, crossings.js rejects its
 * grant.
 * @type {Record<string, string[]>}
 */
const UNDONE_BY = {
  setLock: ["setLock", "removeLock"],
  removeLock: [],
  acquireLock: ["releaseLock", "commitLock", "removeLock", "revokeLock"],
  releaseLock: ["acquireLock"],
  cancelAcquire: ["acquireLock"],
  changeWait: ["changeWait"],
  askForLock: ["askForLock"],
  revokeLock: [],
  commitLock: [],
};

/** The causes with which an acquire is refused, instead of being queued, because of what the session owns. */
const OWNS_OTHERWISE = ["PARTLY_OWNED", "OTHER_MODE"];

/**
 * @typedef {object} Place
 * @property {string[]} keys the locks that the request changes
 * @property {boolean} isPostponed
 * @property {boolean} isHeldBack it is sent as soon as no earlier request is postponed
 * @property {Set<Request>} overtaken the earlier requests that may take effect after the attempts under its current id
 * @property {Request[]} [undoers] for a `setLock` that has succeeded: the earlier requests because of which it is repeated
 */

const freesLock = (/** @type {Request} */ { op }) => op === "releaseLock" || op === "commitLock";

const mayBeQueued = (/** @type {Request} */ { op, fields }) => op === "acquireLock" && !!fields.retry;

/** Whether this reply says that its request has changed nothing. @param {Json} reply */
export const hadNoEffect = (reply) => !!reply.errorCode || reply.cancelled === false;

/** @param {(request: Request) => void} transmit sends a request that was held back */
export function createLockOrder(transmit) {
  /** @type {Map<Request, Place>} */
  const places = new Map();
  /** The pending requests of each lock, oldest first. @type {Map<string, Request[]>} */
  const queues = new Map();

  /** @param {Request} request @param {(queue: Request[], index: number) => Request[]} pick */
  const neighbours = (request, pick) => {
    const ownQueues = (places.get(request)?.keys ?? []).map((key) => queues.get(key) ?? []);
    return [...new Set(ownQueues.flatMap((queue) => pick(queue, queue.indexOf(request))))];
  };

  const before = (/** @type {Request} */ request) => neighbours(request, (queue, index) => queue.slice(0, index));
  const after = (/** @type {Request} */ request) => neighbours(request, (queue, index) => queue.slice(index + 1));

  const isPostponed = (/** @type {Request} */ request) => !!places.get(request)?.isPostponed;
  const isHeldBack = (/** @type {Request} */ request) => !!places.get(request)?.isHeldBack;

  /** Lets the next request that is held back for each of its locks try again, once the reply at hand has been handled. */
  const resumeAfter = (/** @type {Request} */ request) => {
    const next = neighbours(request, (queue, index) =>
      queue
        .slice(index + 1)
        .filter(isHeldBack)
        .slice(0, 1),
    );
    for (const each of next) queueMicrotask(() => isHeldBack(each) && transmit(each));
  };

  return {
    before,
    after,
    isPostponed,

    /** @param {Request} request */
    add(request) {
      if (request.mayBeOvertaken || !(request.op in UNDONE_BY)) return;
      const keys = [...new Set(keysOf(request.fields))];
      places.set(request, { keys, isPostponed: false, isHeldBack: false, overtaken: new Set() });
      for (const key of keys) queues.set(key, [...(queues.get(key) ?? []), request]);
    },

    /** @param {Request} request */
    remove(request) {
      if (isPostponed(request)) resumeAfter(request);
      for (const key of places.get(request)?.keys ?? []) {
        const rest = queues.get(key)?.filter((each) => each !== request) ?? [];
        if (rest.length) queues.set(key, rest);
        else queues.delete(key);
      }
      places.delete(request);
    },

    /** Decides whether a request that is due has to wait for an earlier one. If not, the caller sends it. @param {Request} request */
    holdsBack(request) {
      const place = places.get(request);
      if (!place) return false;
      const postponed = before(request).filter(isPostponed);
      const isUrgent = request.op === "cancelAcquire" || (freesLock(request) && !postponed.some(freesLock));
      const mayOvertake = isUrgent && !place.isHeldBack;
      place.isHeldBack = postponed.length > 0 && !mayOvertake;
      place.isPostponed ||= place.isHeldBack;
      if (!place.isHeldBack) for (const earlier of postponed) place.overtaken.add(earlier);
      return place.isHeldBack;
    },

    /** @param {Request} request */
    onSent(request) {
      const place = places.get(request);
      if (!place?.isPostponed || !mayBeQueued(request)) return;
      place.isPostponed = false;
      resumeAfter(request);
    },

    /** The service has refused a request, which will be sent again. @param {Request} request */
    postpone(request) {
      const place = places.get(request);
      if (!place) return;
      place.isPostponed = true;
      if (!request.sends) place.overtaken.clear();
      for (const later of after(request)) if (later.sends) places.get(later)?.overtaken.add(request);
    },

    /** Makes a postponed request wait for its turn, even if it frees a lock. @param {Request} request */
    holdBack(request) {
      const place = places.get(request);
      if (place) place.isHeldBack = true;
    },

    /** Whether this final reply came out of turn, so that the request has to be repeated. @param {Request} request @param {Json} reply */
    needsRepeat(request, reply) {
      const overtaken = [...(places.get(request)?.overtaken ?? [])];
      const isEndOfWait =
        mayBeQueued(request) && (reply.waitedMs > 0 || (reply.errorCode === BUSY && !OWNS_OTHERWISE.includes(causeOf(reply))));
      if (hadNoEffect(reply)) return overtaken.length > 0 && !isEndOfWait;
      const undoers = overtaken.filter((earlier) => UNDONE_BY[request.op].includes(earlier.op) && (!isEndOfWait || isPostponed(earlier)));
      const place = places.get(request);
      if (place && request.op === "setLock") place.undoers = undoers;
      return undoers.length > 0;
    },

    /** Whether nothing has undone a request, so that its repeat could only undo the changes of others. @param {Request} request */
    isNeedless: (request) => !request.sends && !!places.get(request)?.undoers?.every((earlier) => earlier.endedWithoutEffect),
  };
}
