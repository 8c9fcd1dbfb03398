// SPDX-License-Identifier: Apache-2.0
/**
 * Makes the requests that change a lock take effect in the order in which the app made them, although the service refuses some for the
 * moment. Requests leave without waiting for each other, unless this table says otherwise.
 *
 * | a request | waits while an earlier request for its lock |
 * | --- | --- |
 * | a cancellation | is a commit |
 * | a release | is a removal, a revocation, a commit, or a refused release |
 * | a guarded write | is a removal, a revocation or a commit, or an acquire or release that is refused or waiting |
 * | a removal, a revocation or a commit | may still be refused |
 * | an acquire of several locks | is a release, which could later free a part of its grant; or as in the next row |
 * | any other, and any repeat | is refused, or is waiting too |
 *
 * Admitting, moving or dropping a waiter counts as a revocation. The removal of a channel waits while any earlier request of the channel
 * may still be refused, and all later ones wait for its reply.
 *
 * A channel's storage is shared by its locks. So its reads, writes and commits also wait for a commit to it that is refused or waiting. A
 * read or write that waits is overtaken neither by them, nor by a request that frees a lock of the channel.
 *
 * Writes of the same key keep their order too. A write waits for such a write that is being retried, and is repeated if it has overtaken
 * it. Reads and requests that free a lock wait for a resent write that may have to be repeated. A commit cannot be repeated, so of a
 * commit and a write of the same key, the later one waits for the reply to the earlier one.
 *
 * A `getLock` must not show an owner whose release is only held back. Until it is sent, it counts as a request for each lock of its channel
 * that a held-back request frees.
 *
 * An urgent request passes its urgency on to those that it waits for (pacing.js). A flushed one waits for nothing (last-calls.js).
 *
 * A request counts as refused from a temporary refusal until its reply. An acquire with `retry` may be queued for hours, so it counts as
 * refused only until it has been sent again. The service does not acknowledge a wait either. But a node refuses a request before it answers
 * a later ping, so that answer shows that the acquire has been admitted.
 *
 * A request that has overtaken an earlier one is repeated in its turn if it had no effect, or if the earlier one may undo it (`UNDONE_BY`).
 * If the refusal was lost with the connection, the replies to the resent requests show the same by their timestamps.
 * Removals, revocations and commits never overtake, because they must not happen twice: somebody else may have the lock by then. An
 * admitted acquire can still end with an unknown outcome, so after a removal, the retry of an earlier acquire does not create the lock.
 *
 * The Java client keeps the same order in `LockOrder`.
 * @format
 */
import { BUSY, causeOf } from "../base/errors.js";
import { channelKeyOf, keysOf } from "../base/lock-ref.js";
import { dequeue, enqueue, isAny } from "../base/queue.js";
/** @import { Json } from "../base/internal.js" */
/** @import { Queue } from "../base/queue.js" */
/** @import { Request } from "./requests.js" */

/**
 * The operations that change a lock, each with those that undo its success if they take effect afterwards.
 * @type {Record<string, string[]>}
 */
const UNDONE_BY = {
  setLock: ["setLock", "removeLock"],
  removeLock: [],
  acquireLock: ["releaseLock", "commitLock", "removeLock", "revokeLock", "dropWaiter"],
  releaseLock: ["acquireLock"],
  cancelAcquire: ["acquireLock"],
  changeWait: ["changeWait"],
  askForLock: ["askForLock"],
  revokeLock: [],
  commitLock: [],
  admitWaiter: [],
  moveWaiter: [],
  dropWaiter: [],
  removeChannel: [],
};

const UNREPEATABLE = ["removeLock", "revokeLock", "commitLock", "admitWaiter", "moveWaiter", "dropWaiter"];
const URGENT = ["releaseLock", "cancelAcquire"];
const FREEING = ["releaseLock", ...UNREPEATABLE];

/** The causes with which an acquire is refused, instead of being queued, because of what the session owns. */
const OWNS_OTHERWISE = ["PARTLY_OWNED", "OTHER_MODE"];

/**
 * @typedef {object} Place
 * @property {string[]} keys the locks that the request changes, or that guard it
 * @property {Set<Request>} followers the requests that wait for it because of the channel's storage or removal
 * @property {boolean} isRefused
 * @property {boolean} isHeldBack it is due, and waits for an earlier request
 * @property {boolean} keepsTurn it has been sent before, so it does not overtake again, even if it is urgent
 * @property {{ isAnswered: boolean }} [ping] for an acquire with `retry`: the ping behind its latest attempt
 * @property {Set<Request>} overtaken the earlier requests that may take effect after the attempts under its current id
 * @property {Set<Request>} [resentEarlier] the earlier requests that were resent with this one, and have taken effect
 * @property {Request[]} [undoers] for a `setLock` or a write that has succeeded: the earlier requests because of which it is repeated
 * @property {boolean} [isRetriedWrite] it has been answered, and is sent again
 * @property {boolean} [mayBeRepeated] it is a write that has been resent behind another of the same key
 */

/** @typedef {import("../base/queue.js").Kind<Request>} Kind */

const wasSent = (/** @type {Request} */ { sends }) => sends > 0;
const mayBeQueued = (/** @type {Request} */ { op, fields }) => op === "acquireLock" && !!fields.retry;
const isFreeing = (/** @type {Request} */ { op }) => FREEING.includes(op);
const isAcquire = (/** @type {Request} */ { op }) => op === "acquireLock";
const isRelease = (/** @type {Request} */ { op }) => op === "releaseLock";
export const isRemoval = (/** @type {{ op: string }} */ { op }) => op === "removeChannel";
export const isStorageCall = (/** @type {{ op: string }} */ { op }) => op.endsWith("ChannelMetadata");
const commitsToStorage = (/** @type {Request} */ { op, fields }) => op === "commitLock" && !!Object(fields).storage;
const removesLocks = (/** @type {Request} */ { op, fields }) => op === "removeLock" || Object(fields).then === "remove";
const usesStorage = (/** @type {Request} */ request) => isStorageCall(request) || commitsToStorage(request);
const isWrite = (/** @type {Request} */ request) => isStorageCall(request) && request.op !== "getChannelMetadata";

/** Whether both write or commit the same key. A removal without `data` writes all keys. @param {Request} a @param {Request} b */
function writeSameKey(a, b) {
  if (![a, b].every((each) => isWrite(each) || commitsToStorage(each))) return false;
  /** @type {({ key: string }[] | undefined)[]} */
  const [items, others] = [a, b].map((each) => Object(each.fields)[isWrite(each) ? "data" : "storage"]);
  if (!items || !others) return true;
  const keys = new Set(items.map(({ key }) => key));
  return others.some(({ key }) => keys.has(key));
}

/** @param {Request} request */
const lockKeysOf = (request) => (isStorageCall(request) && !request.fields.lockName ? [] : [...new Set(keysOf(request.fields))]);

/** Whether this reply says that its request has changed nothing. @param {Json} reply */
export const hadNoEffect = (reply) => !!reply.errorCode || reply.cancelled === false;

/**
 * @param {(request: Request) => void} transmit sends a request that was held back
 * @param {() => Promise<unknown>} sendPing
 * @param {(request: Request) => void} hurry called if an urgent request has to wait for this one
 */
export function createLockOrder(transmit, sendPing, hurry) {
  /** @type {Map<Request, Place>} */
  const places = new Map();
  /** The pending requests of each lock, oldest first. @type {Map<string, Queue<Request>>} */
  const queues = new Map();
  /** The pending requests that use the storage of each channel, oldest first. @type {Map<string, Queue<Request>>} */
  const storageUses = new Map();
  /** The pending requests of each channel, oldest first. @type {Map<string, Queue<Request>>} */
  const channels = new Map();

  /** @param {Request} request */
  const queuesOf = (request) => (places.get(request)?.keys ?? []).map((key) => /** @type {Queue<Request>} */ (queues.get(key)));

  /** The earlier requests for the same locks. @param {Request} request @param {Kind} kind */
  const before = (request, kind) => queuesOf(request).flatMap((queue) => queue.list(kind, ({ serial }) => serial < request.serial));

  /** The later requests for the same locks. @param {Request} request @param {Kind} kind */
  const after = (request, kind) => queuesOf(request).flatMap((queue) => queue.list(kind).filter(({ serial }) => serial > request.serial));

  /** @param {Request} request */
  const storageUsesOf = ({ fields }) => storageUses.get(channelKeyOf(fields));

  /** The later requests that have been sent, and that this one may undo or cause to fail. @param {Request} request */
  const sentAfter = (request) => {
    if (!isStorageCall(request)) return after(request, wasSent);
    const all = storageUsesOf(request)?.list() ?? [];
    return all.filter((later) => later.serial > request.serial && wasSent(later) && writeSameKey(request, later));
  };

  /** The oldest earlier request of this kind for each of its locks. @param {Request} request @param {Kind} kind */
  const firstBefore = (request, kind) =>
    queuesOf(request)
      .flatMap((queue) => queue.find(kind) ?? [])
      .filter(({ serial }) => serial < request.serial);

  /** The next request of this kind for each of its locks. @param {Request} request @param {Kind} kind */
  const nextAfter = (request, kind) =>
    queuesOf(request).flatMap((queue) => queue.find(kind, ({ serial }) => serial > request.serial) ?? []);

  /** Call this after a change of a request's flags or `sends`. @param {Request} request */
  const reindex = (request) => queuesOf(request).forEach((queue) => queue.update(request));

  /** @param {Request} request @param {Partial<Place>} flags */
  const setFlags = (request, flags) => {
    Object.assign(places.get(request) ?? {}, flags);
    reindex(request);
  };

  const isRefused = (/** @type {Request} */ request) => !!places.get(request)?.isRefused;
  const isHeldBack = (/** @type {Request} */ request) => !!places.get(request)?.isHeldBack;
  const isPostponed = (/** @type {Request} */ request) => isRefused(request) || isHeldBack(request);
  const mayBeRefused = (/** @type {Request} */ request) => isPostponed(request) || !places.get(request)?.ping?.isAnswered;

  /** Lets a request try again if it is held back. @param {Request} request */
  const resume = (request) => queueMicrotask(() => isHeldBack(request) && transmit(request));

  /** Lets the next request that is held back for each of its locks try again, once the reply at hand has been handled. */
  const resumeAfter = (/** @type {Request} */ request) => {
    const followers = places.get(request)?.followers;
    // A release would overtake the requests for its lock that are still held back, so they try first.
    const inTurn = [...(followers ?? [])].flatMap((each) => (isRelease(each) ? [...before(each, isHeldBack), each] : each));
    for (const each of new Set([...nextAfter(request, isHeldBack), ...inTurn])) resume(each);
    followers?.clear();
  };

  /** Finds out whether the service has admitted an acquire that may be queued. @param {Request} acquire */
  const pingBehind = (acquire) => {
    const place = places.get(acquire);
    if (!place || place.ping || !acquire.sends || isPostponed(acquire)) return;
    const ping = { isAnswered: false };
    place.ping = ping;
    const onAnswer = () => (ping.isAnswered = true);
    const onFailure = () => place.ping === ping && (place.ping = undefined);
    sendPing()
      .then(onAnswer, onFailure)
      .then(() => resumeAfter(acquire));
  };

  /** The table at the top. @param {Request} request @param {Place} place @returns {(earlier: Request) => boolean} */
  const blockerTestOf = (request, { keepsTurn }) => {
    const { op } = request;
    if (isStorageCall(request))
      return (earlier) =>
        UNREPEATABLE.includes(earlier.op) || (["acquireLock", "releaseLock"].includes(earlier.op) && isPostponed(earlier));
    if (UNREPEATABLE.includes(op)) return (earlier) => !isStorageCall(earlier) && mayBeRefused(earlier);
    if (!URGENT.includes(op) || keepsTurn) return isPostponed;
    if (op === "cancelAcquire") return (earlier) => earlier.op === "commitLock";
    return (earlier) => UNREPEATABLE.includes(earlier.op) || (earlier.op === op && isRefused(earlier));
  };

  /** The earlier requests for its locks for which this one has to wait. @param {Request} request @param {Place} place */
  const lockBlockersOf = (request, place) => {
    const releases = request.op === "acquireLock" && request.fields.lockNames ? firstBefore(request, isRelease) : [];
    if (releases.length) return releases;
    const blocks = blockerTestOf(request, place);
    if (blocks !== isPostponed || request.isUrgent) return before(request, isAny).filter(blocks);
    // A batch has many such blockers, and none needs a ping or has to hurry. So the first stands for all.
    return firstBefore(request, isPostponed);
  };

  /** The latest request for which this one has to wait because of the channel's storage. @param {Request} request */
  const storageBlockerOf = (request) => {
    if (!usesStorage(request) && !isFreeing(request)) return undefined;
    /** @param {Request} other */
    const blocks = (other) => {
      if (other.serial >= request.serial) return false;
      if (isPostponed(other)) return usesStorage(request) || isStorageCall(other);
      const isOneACommit = commitsToStorage(request) !== commitsToStorage(other);
      if (isOneACommit && writeSameKey(other, request)) return true;
      const { isRetriedWrite, mayBeRepeated } = places.get(other) ?? {};
      return isWrite(request) ? isRetriedWrite && !request.sends && writeSameKey(other, request) : mayBeRepeated;
    };
    return storageUsesOf(request)?.findLast(blocks, request);
  };

  /** @param {Request} request */
  const channelOf = ({ fields }) => channels.get(channelKeyOf(fields));

  /** A request for which this one has to wait because one of the two removes their channel. @param {Request} request */
  const removalBlockerOf = (request) => {
    const first = channelOf(request)?.find(isRemoval(request) ? isAny : isRemoval, mayBeRefused);
    return first && first.serial < request.serial ? first : undefined;
  };

  /** The locks that held-back requests will free in the channel of this request. @param {Request} request */
  const keysToBeFreed = (request) => [...new Set(channelOf(request)?.list(isFreeing).filter(isHeldBack).flatMap(lockKeysOf))];

  /** @param {Request} request */
  const remove = (request) => {
    resumeAfter(request);
    for (const key of places.get(request)?.keys ?? []) dequeue(queues, key, request);
    if (!places.delete(request)) return;
    for (const byChannel of [channels, storageUses]) dequeue(byChannel, channelKeyOf(request.fields), request);
  };

  return {
    before,
    after,
    firstBefore,
    nextAfter,
    reindex,
    isPostponed,
    resume,
    remove,

    /** @param {Request} request */
    add(request) {
      const awaitedKeys = request.op === "getLock" && !request.isPatient ? keysToBeFreed(request) : [];
      if (request.mayBeOvertaken || !(request.op in UNDONE_BY || isStorageCall(request) || awaitedKeys.length)) return;
      const keys = isRemoval(request) || request.op === "getLock" ? awaitedKeys : lockKeysOf(request);
      const flags = { isRefused: false, isHeldBack: false, keepsTurn: false };
      places.set(request, { keys, ...flags, overtaken: new Set(), followers: new Set() });
      for (const key of keys) enqueue(queues, key, request);
      enqueue(channels, channelKeyOf(request.fields), request);
      if (usesStorage(request)) enqueue(storageUses, channelKeyOf(request.fields), request);
    },

    /** Decides whether a request that is due has to wait for an earlier one. If not, the caller sends it. @param {Request} request */
    holdsBack(request) {
      const place = places.get(request);
      if (!place) return false;
      if (request.isFlushed) return (place.isHeldBack = false);
      const channelBlocker = removalBlockerOf(request) ?? storageBlockerOf(request);
      if (channelBlocker) places.get(channelBlocker)?.followers.add(request);
      // The queues of its locks, which may be long, matter only once that request has gone ahead.
      const blockers = channelBlocker ? [channelBlocker] : lockBlockersOf(request, place);
      setFlags(request, { isHeldBack: blockers.length > 0 });
      if (!place.isHeldBack) for (const each of before(request, isPostponed)) place.overtaken.add(each);
      blockers.filter(mayBeQueued).forEach(pingBehind);
      if (request.isUrgent) blockers.forEach(hurry);
      return place.isHeldBack;
    },

    /** @param {Request} request */
    onSent(request) {
      const place = places.get(request);
      if (!place) return;
      if (request.op === "getLock") return remove(request);
      place.ping = undefined;
      if (mayBeQueued(request)) place.isRefused = false;
      const isRival = (/** @type {Request} */ other) => other !== request && writeSameKey(other, request);
      place.mayBeRepeated = request.sends > 1 && isWrite(request) && !!storageUsesOf(request)?.findLast(isRival, request);
      reindex(request);
      resumeAfter(request);
    },

    /**
     * A request has been answered, but will be sent again.
     * @param {Request} request
     * @param {boolean} wasRefused false if it is repeated because it has overtaken another
     */
    postpone(request, wasRefused) {
      const place = places.get(request);
      if (!place) return;
      setFlags(request, isStorageCall(request) ? { isRetriedWrite: isWrite(request) } : { isRefused: wasRefused });
      if (!request.sends) for (const earlier of [place.overtaken, place.resentEarlier]) earlier?.clear();
      for (const later of sentAfter(request)) places.get(later)?.overtaken.add(request);
    },

    /** A request has its final reply. @param {Request} request @param {Json} reply */
    onAnswered(request, reply) {
      // The timestamp of a grant after a wait, or of a reply that is not cached, does not say when the request first arrived.
      const tellsItsTime = !reply.waitedMs && request.op !== "askForLock";
      if (request.sends < 2 || hadNoEffect(reply) || !tellsItsTime) return;
      request.effectAt = reply.timestamp;
      for (const later of sentAfter(request)) {
        const place = /** @type {Place} */ (places.get(later));
        (place.resentEarlier ??= new Set()).add(request);
      }
    },

    /** The earlier acquires of the locks that this request removes. @param {Request} request */
    acquiresRemovedBy(request) {
      if (!isRemoval(request)) return removesLocks(request) ? before(request, isAcquire) : [];
      return channelOf(request)?.list(isAcquire, ({ serial }) => serial < request.serial) ?? [];
    },

    /** A request whose turn has come has to wait for another reason. @param {Request} request */
    delay: (request) => setFlags(request, { isHeldBack: true }),

    /** Makes a postponed request wait for its turn, even if it frees a lock. @param {Request} request */
    holdBack: (request) => setFlags(request, { isHeldBack: true, keepsTurn: true }),

    /** Whether this final reply came out of turn, so that the request has to be repeated. @param {Request} request @param {Json} reply */
    needsRepeat(request, reply) {
      const place = places.get(request);
      const executedLater = [...(place?.resentEarlier ?? [])].filter(({ effectAt = 0 }) => effectAt > reply.timestamp);
      const concernsIt = (/** @type {Request} */ earlier) => !isStorageCall(request) || writeSameKey(earlier, request);
      const overtaken = [...(place?.overtaken ?? []), ...executedLater].filter(concernsIt);
      const isEndOfWait =
        mayBeQueued(request) && (reply.waitedMs > 0 || (reply.errorCode === BUSY && !OWNS_OTHERWISE.includes(causeOf(reply))));
      if (hadNoEffect(reply)) return overtaken.length > 0 && !isEndOfWait;
      const mayUndo = (/** @type {Request} */ earlier) => isWrite(request) || UNDONE_BY[request.op].includes(earlier.op);
      const undoers = overtaken.filter((earlier) => mayUndo(earlier) && (!isEndOfWait || isPostponed(earlier)));
      if (place && (request.op === "setLock" || isWrite(request))) {
        place.undoers = undoers;
        request.succeededAt = reply.timestamp;
      }
      return undoers.length > 0;
    },

    /** Whether nothing has undone a request, so that its repeat could only undo the changes of others. @param {Request} request */
    isNeedless(request) {
      // If only the repeat of an earlier request had no effect, the time of its first success counts.
      const isHarmless = (/** @type {Request} */ { endedWithoutEffect, succeededAt = 0, effectAt = Infinity }) =>
        (endedWithoutEffect ? succeededAt : effectAt) <= (request.succeededAt ?? 0);
      return !request.sends && !!places.get(request)?.undoers?.every(isHarmless);
    },
  };
}
