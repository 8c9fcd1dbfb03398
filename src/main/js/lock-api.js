// SPDX-License-Identifier: Apache-2.0
/**
 * The calls for locks and for the storage of channels. Each takes one object, with the lock in `lockName` or several of a channel in
 * `lockNames`, and resolves to the service's reply. The caller of `acquireLock` releases the lock; `withLock` does both.
 */
import { TIMER_MS_MAX, inItsZone } from "./clock.js";
import { BUSY, LockLostError, NO_SUCH_LOCK, refusal, requireFunction } from "./errors.js";
import { askingSignal } from "./grants.js";
import { createLocalQueue } from "./local-queue.js";
import { lockRefOf, locksIn, modeOf, repliesIn } from "./lock-ref.js";
import { ignore, settleBy } from "./promises.js";

/** @typedef {import("./requests.js").Request} Request */

/** The page before has left some of the locks to this one, but not all. */
const PARTLY_OWNED = "PARTLY_OWNED";

/** One grant of several locks, which ends with the first of them. @param {any} reply @param {any[]} locks */
const jointGrant = (reply, locks) => {
  const ending = new AbortController();
  const isOver = () => locks.some(({ signal }) => signal.aborted);
  for (const { signal } of locks) signal.addEventListener("abort", () => ending.abort(signal.reason));
  const validForMs = () => Math.min(...locks.map((lock) => lock.validForMs()));
  return { ...reply, locks, signal: askingSignal(ending, isOver), validForMs };
};

/** @param {import("./session.js").Session} session */
export function createLockApi(session) {
  const { grants, requests, inherited, releases, getTicket } = session;
  const { release, giveBack } = releases;
  const localQueue = createLocalQueue();

  // Acquire

  /** Acquires for this client. Knows nothing of its other calls: see `acquireLock` and `withLock`. */
  const acquire = async (/** @type {any} */ wish) => {
    const { signal, onWaiting, onWanted, message, timeoutMs = Infinity, lockName, lockNames, ...fields } = wish;
    const names = locksIn(wish).map((lock) => lock.lockName);
    Object.assign(fields, names.length > 1 ? { lockNames: names } : { lockName: names[0] });
    // More than a timer can wait means no time-out.
    if (timeoutMs <= TIMER_MS_MAX) fields.timeoutMs = timeoutMs;
    if (onWaiting) fields.withPosition = true;
    if (onWanted) fields.withWaiters = true;
    signal?.throwIfAborted();
    const request = session.start("acquireLock", fields, {
      ...inherited.claim(fields),
      waitMs: fields.retry ? timeoutMs : 0,
      onWaiting: inItsZone(onWaiting),
      onWanted: inItsZone(onWanted),
      onReply: (/** @type {any} */ reply, /** @type {Request} */ request) => onAcquired(reply, request, !!lockNames),
    });
    if (message) session.start("askForLock", { ...lockRefOf(fields), message }).promise.catch(ignore);
    const onAbort = () => {
      request.reject(signal.reason);
      if (requests.get(request.id)) requests.abandon(request, "");
      else release(fields).catch(ignore);
    };
    signal?.addEventListener("abort", onAbort);
    return request.promise.finally(() => signal?.removeEventListener("abort", onAbort));
  };

  /** @param {any} reply @param {Request} request @param {boolean} isList */
  const onAcquired = (reply, request, isList) => {
    const replies = repliesIn(reply);
    grants.onAcquired(replies, request.sentAt ?? 0);
    return isList ? acceptAll(reply, replies, request) : accept(replies[0], request);
  };

  /** Makes one lock of a reply a grant, or gives it back. @param {any} reply @param {Request} request */
  const accept = (reply, request) => {
    const { isAbandoned, sentAt = 0, onWanted, fields } = request;
    inherited.forget(reply);
    if (isAbandoned) return giveBack(reply);
    if (reply.mode && reply.mode !== modeOf(fields)) {
      giveBack(reply);
      throw refusal("acquireLock", BUSY, `the previous page was waiting in "${reply.mode}" mode: try again`, "OTHER_MODE");
    }
    if (releases.crosses(reply, request)) {
      giveBack(reply);
      throw new LockLostError({ cause: "LOST" });
    }
    const ticket = () => getTicket(lockRefOf(reply));
    const handOver = (to = "") => release({ ...reply, to });
    return grants.add({ ...reply, ticket, handOver }, sentAt, onWanted);
  };

  /**
   * When one of the locks has ended already, the others are given back.
   * @param {any} reply @param {any[]} replies @param {Request} request
   */
  const acceptAll = async (reply, replies, request) => {
    try {
      const granted = await Promise.all(replies.map(async (each) => accept(each, request)));
      return request.isAbandoned ? undefined : jointGrant(reply, granted);
    } catch (error) {
      release({ locks: replies.filter(grants.get) }).catch(ignore);
      throw error;
    }
  };

  const acquireLock = async (/** @type {any} */ wish) => {
    const known = grants.get(wish)?.controller.signal;
    const call = localQueue.enter(wish);
    call.isRunning = true;
    try {
      const grant = await acquire(wish);
      const signals = (grant.locks ?? [grant]).map((/** @type {any} */ { signal }) => signal);
      const leaveAtEnd = () =>
        signals.every((/** @type {AbortSignal} */ signal) => signal === known || signal.aborted) && localQueue.leave(call);
      for (const signal of signals) signal.addEventListener("abort", leaveAtEnd);
      leaveAtEnd();
      return grant;
    } catch (error) {
      localQueue.leave(call);
      throw error;
    }
  };

  const cancelAcquire = async (/** @type {any} */ fields) => {
    const wasWaiting = localQueue.cancel(fields, refusal("acquireLock", BUSY, "cancelled", "CANCELLED"));
    const reply = await session.start("cancelAcquire", fields).promise;
    return wasWaiting ? { ...reply, cancelled: true } : reply;
  };

  /** Calls in the local queue send the message as soon as they wait at the service. */
  const askForLock = async (/** @type {any} */ fields) => {
    const isOnlyHere = localQueue.ask(fields) && !requests.matching("acquireLock", fields).length;
    return isOnlyHere ? {} : session.start("askForLock", fields).promise;
  };

  // Hold

  const inUse = () => refusal("acquireLock", BUSY, "the lock is in use by another call", "TIMEOUT");

  /**
   * Waits for its turn among this client's calls, and acquires. While other clients wait, it does not join the calls that share the lock.
   * A lock that the call makes is made again when somebody removes it meanwhile.
   * @param {any} wish @param {any} call of the local queue
   */
  const acquireInTurn = async (wish, call) => {
    for (;;) {
      if (!call.isRunning) await settleBy(call.turn, inUse(), wish);
      try {
        const grant = await acquire(wish);
        if (!grant.wanted || !localQueue.unshare(call)) return grant;
      } catch (/** @type {any} */ error) {
        if (wish.retry && wish.create && error?.errorCode === NO_SUCH_LOCK) continue;
        if (error?.detail?.cause === PARTLY_OWNED) {
          await Promise.allSettled(locksIn(wish).map(release));
          continue;
        }
        // Calls that have ended meanwhile left the lock to this one.
        if (call.isShared && grants.get(wish)) releaseUnshared(wish, call);
        throw error;
      }
      if (!wish.retry) throw inUse();
      localQueue.yield(call);
    }
  };

  /**
   * Acquires in its turn, runs the function, and releases whatever happens.
   * @param {any} wish
   * @param {(grant: any) => any} run
   * @param {boolean} [isFirst] does not wait for a turn
   */
  const hold = async (wish, run, isFirst) => {
    wish.signal?.throwIfAborted();
    if (!wish.retry && !isFirst && localQueue.isBusy(wish)) throw inUse();
    const call = localQueue.enter(wish, isFirst);
    try {
      return await runWith(await acquireInTurn(wish, call), run, call);
    } finally {
      localQueue.leave(call);
    }
  };

  /** The last call of this client that shares a lock releases it. Never rejects. */
  const releaseUnshared = async (/** @type {any} */ lock, /** @type {any} */ call) =>
    localQueue.unshare(call) || release(lock).catch(ignore);

  /** A function that goes on without the lock does not keep it, nor the calls that wait for it. */
  const runWith = async (/** @type {any} */ grant, /** @type {(grant: any) => any} */ run, /** @type {any} */ call) => {
    const { signal } = grant;
    /** @type {any} */
    let released;
    const releaseOnce = () => void (released ??= releaseUnshared(grant, call).then(() => localQueue.leave(call)));
    signal.addEventListener("abort", releaseOnce);
    try {
      signal.throwIfAborted();
      const result = await run(grant);
      // The service may refuse to hand the lock over.
      await requests.matching("releaseLock", grant)[0]?.promise.catch(ignore);
      // Looks at the clocks first.
      const how = signal.aborted && (signal.reason?.detail ?? { cause: "UNCERTAIN" });
      if (how && how.cause !== "RELEASED") throw new LockLostError(how, { result });
      return result;
    } finally {
      signal.removeEventListener("abort", releaseOnce);
      releaseOnce();
      await released;
    }
  };

  const withLock = async (/** @type {any} */ lock, /** @type {any} */ options, run = options) => {
    requireFunction(run);
    return hold({ retry: true, ...lock, ...options }, run);
  };

  // `rtm.lock` and `rtm.storage`

  /** Calls that are the request of the same name. @returns {Record<string, (fields: any) => Promise<any>>} */
  const requestsFor = (/** @type {string[]} */ ...ops) =>
    Object.fromEntries(ops.map((op) => [op, async (/** @type {any} */ fields) => session.start(op, fields).promise]));

  const lock = {
    ...requestsFor("setLock", "revokeLock", "getLock", "removeLock"),
    acquireLock,
    cancelAcquire,
    releaseLock: release,
    askForLock,
  };
  const storage = requestsFor("setChannelMetadata", "updateChannelMetadata", "removeChannelMetadata", "getChannelMetadata");
  return { lock, storage, withLock, hold, acquireInTurn, releaseUnshared, localQueue };
}

/** @typedef {ReturnType<typeof createLockApi>} LockApi */
