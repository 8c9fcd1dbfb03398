// SPDX-License-Identifier: Apache-2.0
/**
 * The calls for locks and for the storage of channels. Each takes one object, with the lock in
 * `lockName` or several of a channel in `lockNames`, and resolves to the service's reply. After
 * `acquireLock`, the app has to release the lock itself, whereas `withLock` releases it
 * automatically.
 * @format
 */
import { readClaim, readCommit, readReleases, readRequest, readWrite } from "../base/arguments.js";
import { startTimer } from "../base/clock.js";
import {
  BUSY,
  LockLostError,
  inUse,
  refusal,
  requireFunction,
  waitsForItself,
} from "../base/errors.js";
import { deferred, ignore, onAbort, reasonOf } from "../base/promises.js";
import { CALL, TASK } from "../locks/claim-policies.js";
import { isHolding } from "../locks/claim.js";
import { blockerOf } from "../locks/lock-turns.js";
/** @import { ClaimOptions, Fields, Ref, Timer } from "../base/internal.js" */
/** @import { ClaimPolicy } from "../locks/claim-policies.js" */
/** @import { Claim } from "../locks/claim.js" */
/** @import { AcquireOptions, Grant, Reply } from "../rtm-locks.js" */

/** @typedef {(grant: Grant) => unknown} Work */

/**
 * @typedef {object} HowToAcquire
 * @property {ClaimPolicy} policy
 * @property {(holder: Claim) => boolean} [isAwaitedBy] whether the holder's function awaits it
 * @property {(claim: Claim) => void} [onClaim] called once the claim has begun
 * @property {() => void} [onRefusal] its take-over was refused, so it queues like any other
 */

/**
 * A nested `withLock` is refused as a deadlock once it has waited this long for the outer
 * `withLock`, whose function is awaiting it.
 */
const NESTED_MS = 2000;
/**
 * If a call has waited this long for another call of the same client, the console warns of a
 * possible deadlock.
 */
const SUSPICIOUS_MS = 10_000;

/**
 * The promise of a `withLock` call that was made inside another one. It detects whether it is being
 * awaited: `await`, `return` and `Promise.all` all pass both callbacks to `then`.
 * @template T
 * @extends {Promise<T>}
 */
class NestedPromise extends Promise {
  isAwaited = false;

  /** @type {Promise<T>["then"]} */
  then(onValue, onError) {
    if (onValue && onError) this.isAwaited = true;
    return super.then(onValue, onError);
  }
}

/** @param {import("../session/session.js").Session} session */
export function createLockApi(session) {
  const { backlog, claims, requests, writers } = session;
  /**
   * The claim of the `withLock` or Web Locks call whose callback is running right now, which is
   * used to detect nested calls. It is set only until the callback's first `await`, because a
   * browser cannot trace later code back to the callback.
   * @type {Claim | undefined}
   */
  let running;
  let isWarned = false;

  /** @param {ClaimOptions} options */
  function warnOnce(options) {
    if (isWarned) return;
    const { reason } = waitsForItself(options);
    console.warn(`rtm-locks: a call has waited for ${SUSPICIOUS_MS} ms. ${reason}`);
    isWarned = true;
  }

  /**
   * Requests a lock, and waits until it is granted. Returns the grant and the claim, which is the
   * client's record of the request.
   * @param {ClaimOptions} options
   * @param {HowToAcquire} how
   * @returns {Promise<{ claim: Claim, grant: Grant }>}
   */
  function acquire(options, how) {
    const { signal } = options;
    if (signal?.aborted) return Promise.reject(reasonOf(signal));
    if (how.policy.steals) return beginClaim(options, how);
    const needs = { op: "acquireLock", fields: options, signal };
    return backlog.run(needs, (calledAt) => beginClaim(options, how, calledAt));
  }

  /**
   * @param {ClaimOptions} options
   * @param {HowToAcquire} how
   * @param {number} [calledAt] if the call has waited in the backlog
   */
  async function beginClaim(options, { policy, isAwaitedBy, onClaim, onRefusal }, calledAt) {
    const { signal, timeoutMs = Infinity } = options;
    /** @type {import("../base/promises.js").Deferred<Grant>} */
    const { promise, resolve, reject } = deferred();
    /** They run while the claim waits inside this client. @type {Timer[]} */
    const timers = [];
    const stopTimers = () => timers.splice(0).forEach((timer) => clearTimeout(timer));

    /** @param {unknown} error */
    const giveUp = (error) => {
      reject(error);
      if (!isHolding(claim)) claims.withdraw(claim);
    };

    const onQueued = () => {
      const blocker = blockerOf(claim);
      timers.push(startTimer(() => giveUp(inUse()), claims.timeLeftMs(claim)));
      const mayWaitForever = blocker && timeoutMs === Infinity;
      if (!mayWaitForever) return;
      const refuseIfDeadlocked = () => {
        if (isHolding(blocker) && isAwaitedBy?.(blocker)) giveUp(waitsForItself(options));
      };
      const warnIfStillBlocked = () => {
        if (isHolding(blocker)) warnOnce(options);
      };
      if (isAwaitedBy) timers.push(startTimer(refuseIfDeadlocked, NESTED_MS));
      if (!isWarned) timers.push(startTimer(warnIfStillBlocked, SUSPICIOUS_MS));
    };

    const listener = { onQueued, onAsk: stopTimers, onRefusal, onGrant: resolve, onEnd: reject };
    const claim = claims.create(options, policy, listener);
    const stopListening = signal && onAbort(signal, () => giveUp(reasonOf(signal)));
    claims.begin(claim, calledAt);
    onClaim?.(claim);
    try {
      return { claim, grant: await promise };
    } finally {
      stopTimers();
      stopListening?.();
    }
  }

  /** @param {Claim} claim @param {() => unknown} work */
  function runAs(claim, work) {
    running = claim;
    try {
      return work();
    } finally {
      running = undefined;
    }
  }

  /**
   * Acquires the lock, runs `work`, and releases the lock even if `work` throws. If the lock is
   * lost meanwhile, other calls can get it without waiting for `work` to finish.
   * @param {ClaimOptions} options
   * @param {Work} work
   * @param {HowToAcquire} how
   */
  async function runTask(options, work, how) {
    const mayWrite = options.mode !== "shared" && !writers.isInCallback();
    const { claim, grant } = await acquire(options, how);
    const { refs } = claim.request;
    const { signal } = grant;
    /** @type {import("../base/promises.js").Deferred<void>} */
    const turn = deferred();
    const endTurn = () => {
      signal.removeEventListener("abort", endTurn);
      if (mayWrite) for (const lock of refs) writers.noteWrite(lock);
      turn.resolve();
    };
    if (mayWrite) signal.addEventListener("abort", endTurn);
    let result;
    let releaseRefusal;
    try {
      const mayWriteBesideHandle = mayWrite && claim.isBorrowing;
      const turnBegins = mayWriteBesideHandle && writers.turnOfTask(grant, turn.promise);
      if (turnBegins) await turnBegins;
      signal.throwIfAborted();
      result = await runAs(claim, () => work(grant));
      // If `work` has started a hand-over to another user, wait for the reply. Only then is it
      // known whether the grant has ended.
      await requests.matching("releaseLock", grant)[0]?.promise.catch(ignore);
      // Read `aborted` before `reason`: the getter of `aborted` ends the grant if it has expired,
      // which sets `reason`.
      const ending = signal.aborted && (signal.reason?.detail ?? { cause: "UNCERTAIN" });
      if (ending && ending.cause !== "RELEASED") throw new LockLostError(ending, { result });
    } finally {
      endTurn();
      claims.withdraw(claim);
      releaseRefusal = await claims.released(refs);
    }
    if (releaseRefusal) throw releaseRefusal;
    return result;
  }

  /**
   * @param {ClaimOptions} lock
   * @param {AcquireOptions | Work} options
   * @param {Work} [work]
   * @returns {Promise<unknown>}
   */
  const withLock = (lock, options, work = /** @type {Work} */ (options)) => {
    const outer = running;
    /** @param {HowToAcquire["isAwaitedBy"]} [isAwaitedBy] */
    const call = async (isAwaitedBy) => {
      requireFunction(work);
      const given = { ...lock, ...(options !== work && options) };
      const all = readClaim(given, { retry: lock?.retry ?? true });
      return runTask(all, work, { policy: TASK, isAwaitedBy });
    };
    if (!outer) return call();

    /** @param {Claim} holder */
    const isAwaitedBy = (holder) => holder === outer && nested.isAwaited;
    /** @type {NestedPromise<unknown>} */
    const nested = new NestedPromise((resolve, reject) => call(isAwaitedBy).then(resolve, reject));
    return nested;
  };

  /** @param {ClaimOptions} given */
  const acquireLock = async (given) => {
    const { claim, grant } = await acquire(readClaim(given), { policy: CALL });
    if (!session.grants.hasEnded(grant)) return grant;
    claims.giveBack(claim, grant);
    throw grant.signal.reason;
  };

  /**
   * Several locks are released one by one, because the service refuses a whole list if one of its
   * grants has ended.
   * @param {Ref} given
   */
  const releaseLock = async (given) => {
    const [reply] = await Promise.all(readReleases(given).map(claims.release));
    return reply;
  };

  /** @param {Ref} given */
  const commitLock = (given) => {
    const fields = readCommit(given);
    return backlog.run({ op: "commitLock", fields }, () => claims.commit(fields));
  };

  /** @param {Ref} fields */
  const removeChannel = (fields) =>
    backlog.run({ op: "removeChannel", fields }, () => claims.removeChannel(fields));

  /** @param {Ref} lock */
  const cancel = async (lock) => {
    const wasQueued = claims.cancel(lock, refusal("acquireLock", BUSY, "cancelled", "CANCELLED"));
    const reply = await session.start("cancelAcquire", lock).promise;
    return wasQueued ? { ...reply, cancelled: true } : reply;
  };

  /**
   * Sends a waiter's message to the lock's owner. If the acquire is still queued behind another
   * call of this client, the message is stored, and sent together with the acquire.
   * @param {Ref & { message: string }} fields
   */
  const ask = async (fields) => {
    const isOnlyHere = claims.leaveMessage(fields) && !requests.has(fields, "acquireLock");
    return isOnlyHere ? {} : session.start("askForLock", fields).promise;
  };

  /**
   * Creates a call that checks its options at once, and begins in its turn.
   * @template {Fields} F
   * @param {string} op
   * @param {(op: string, given: F) => F} read
   * @param {(fields: F) => Promise<Reply>} begin by default, it sends the request of the same name
   */
  function callOf(op, read, begin = (fields) => session.start(op, fields).promise) {
    return async (/** @type {F} */ given) => {
      const fields = read(op, given);
      return backlog.run({ op, fields }, () => begin(fields));
    };
  }

  /** @param {string[]} ops */
  const requestsFor = (ops, read = readRequest) =>
    Object.fromEntries(ops.map((op) => [op, callOf(op, read)]));

  const lock = {
    ...requestsFor(["setLock", "revokeLock", "getLock", "removeLock"]),
    ...requestsFor(["admitWaiter", "moveWaiter", "dropWaiter"]),
    acquireLock,
    cancelAcquire: callOf("cancelAcquire", readRequest, cancel),
    releaseLock,
    commitLock,
    askForLock: callOf("askForLock", readRequest, ask),
  };
  const storage = {
    ...requestsFor(
      ["setChannelMetadata", "updateChannelMetadata", "removeChannelMetadata"],
      readWrite,
    ),
    ...requestsFor(["getChannelMetadata"]),
  };
  return { lock, storage, withLock, removeChannel, runTask };
}

/** @typedef {ReturnType<typeof createLockApi>} LockApi */
