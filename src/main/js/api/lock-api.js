// SPDX-License-Identifier: Apache-2.0
/**
 * The calls for locks and for the storage of channels. Each takes one object, with the lock in `lockName` or several of a channel in
 * `lockNames`, and resolves to the service's reply. After `acquireLock`, the app has to release the lock itself, whereas `withLock`
 * releases it automatically.
 */
import { readClaim, readCommit, readReleases, readRequest, readWrite } from "../base/arguments.js";
import { startTimer } from "../base/clock.js";
import { BUSY, LockLostError, inUse, refusal, requireFunction, waitsForItself } from "../base/errors.js";
import { deferred, ignore, reasonOf } from "../base/promises.js";
import { CALL, TASK } from "../locks/claim-policies.js";
import { isHolding } from "../locks/claim.js";
import { blockerOf } from "../locks/lock-turns.js";
/** @import { ClaimOptions, Fields, Ref, Timer } from "../base/internal.js" */
/** @import { ClaimPolicy } from "../locks/claim-policies.js" */
/** @import { Claim } from "../locks/claim.js" */
/** @import { AcquireOptions, Grant, Reply } from "../rtm-locks.js" */

/**
 * @typedef {(grant: Grant) => unknown} Work
 * @typedef {{ policy: ClaimPolicy, isAwaitedBy?: (holder: Claim) => boolean, onClaim?: (claim: Claim) => void }} TaskOptions
 */

/** A nested `withLock` is refused as a deadlock once it has waited this long for the outer `withLock`, whose function is awaiting it. */
const NESTED_MS = 2000;
/** If a call has waited this long for another call of the same client, the console warns of a possible deadlock. */
const SUSPICIOUS_MS = 10_000;

/**
 * The promise of a `withLock` call that was made inside another one. It detects whether it is being awaited: `await`, `return` and
 * `Promise.all` all pass both callbacks to `then`.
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
  const { claims, requests, writers } = session;
  /**
   * The claim of the `withLock` or Web Locks call whose callback is running right now, which is used to detect nested calls. It is set only
   * until the callback's first `await`, because a browser cannot trace later code back to the callback.
   * @type {Claim | undefined}
   */
  let running;
  let isWarned = false;

  /** @param {ClaimOptions} options */
  const warnOnce = (options) => {
    if (!isWarned) console.warn(`rtm-locks: a call has waited for ${SUSPICIOUS_MS} ms. ${waitsForItself(options).reason}`);
    isWarned = true;
  };

  /**
   * Requests a lock, and waits until it is granted. Returns the grant and the claim, which is the client's record of the request.
   * @param {ClaimOptions} options
   * @param {TaskOptions} how
   * @returns {Promise<{ claim: Claim, grant: Grant }>}
   */
  const acquire = async (options, { policy, isAwaitedBy, onClaim }) => {
    const { signal, timeoutMs = Infinity } = options;
    if (signal?.aborted) throw reasonOf(signal);
    /** @type {import("../base/promises.js").Deferred<Grant>} */
    const { promise, resolve, reject } = deferred();
    /** @type {Timer[]} */
    const timers = [];
    const stopTimers = () => timers.splice(0).forEach((timer) => clearTimeout(timer));
    const giveUp = (/** @type {unknown} */ error) => {
      reject(error);
      if (!isHolding(claim)) claims.withdraw(claim);
    };
    const onQueued = () => {
      const blocker = blockerOf(claim);
      const ifBlocked = (/** @type {(holder: Claim) => void} */ act) => () => blocker && isHolding(blocker) && act(blocker);
      timers.push(startTimer(() => giveUp(inUse()), claims.timeLeftMs(claim)));
      if (!blocker || timeoutMs < Infinity) return;
      if (isAwaitedBy) timers.push(startTimer(ifBlocked((holder) => isAwaitedBy(holder) && giveUp(waitsForItself(options))), NESTED_MS));
      if (!isWarned) timers.push(startTimer(ifBlocked(() => warnOnce(options)), SUSPICIOUS_MS));
    };
    const claim = claims.create(options, policy, { onQueued, onAsk: stopTimers, onGrant: resolve, onEnd: reject });
    const onAbort = () => signal && giveUp(reasonOf(signal));
    signal?.addEventListener("abort", onAbort);
    claims.begin(claim);
    onClaim?.(claim);
    try {
      return { claim, grant: await promise };
    } finally {
      stopTimers();
      signal?.removeEventListener("abort", onAbort);
    }
  };

  /** @param {Claim} claim @param {() => unknown} work */
  const runAs = (claim, work) => {
    running = claim;
    try {
      return work();
    } finally {
      running = undefined;
    }
  };

  /**
   * Acquires the lock, runs `work`, and releases the lock even if `work` throws. If the lock is lost meanwhile, other calls can get it
   * without waiting for `work` to finish.
   * @param {ClaimOptions} options
   * @param {Work} work
   * @param {TaskOptions} how
   */
  const runTask = async (options, work, how) => {
    const mayWrite = options.mode !== "shared" && !writers.isInCallback();
    const { claim, grant } = await acquire(options, how);
    const { signal } = grant;
    /** @type {import("../base/promises.js").Deferred<void>} */
    const turn = deferred();
    const endTurn = () => {
      signal.removeEventListener("abort", endTurn);
      if (mayWrite) for (const lock of claim.request.refs) writers.noteWrite(lock);
      turn.resolve();
    };
    if (mayWrite) signal.addEventListener("abort", endTurn);
    try {
      const turnBegins = mayWrite && claim.isBorrowing && writers.turnOfTask(grant, turn.promise);
      if (turnBegins) await turnBegins;
      signal.throwIfAborted();
      const result = await runAs(claim, () => work(grant));
      // If `work` has started a hand-over to another user, wait for the reply. Only then is it known whether the grant has ended.
      await requests.matching("releaseLock", grant)[0]?.promise.catch(ignore);
      // Read `aborted` before `reason`: the getter of `aborted` ends the grant if it has expired, which sets `reason`.
      const end = signal.aborted && (signal.reason?.detail ?? { cause: "UNCERTAIN" });
      if (end && end.cause !== "RELEASED") throw new LockLostError(end, { result });
      return result;
    } finally {
      endTurn();
      claims.withdraw(claim);
      await claims.released(claim.request.refs);
    }
  };

  /** @param {ClaimOptions} lock @param {AcquireOptions | Work} options @param {Work} [work] @returns {Promise<unknown>} */
  const withLock = (lock, options, work = /** @type {Work} */ (options)) => {
    const outer = running;
    const isAwaitedBy = outer && ((/** @type {Claim} */ holder) => holder === outer && !!nested?.isAwaited);
    const call = async () => {
      requireFunction(work);
      const all = readClaim({ ...lock, ...(options !== work && options) }, { retry: lock?.retry ?? true });
      return runTask(all, work, { policy: TASK, isAwaitedBy });
    };
    /** @type {NestedPromise<unknown> | undefined} */
    const nested = outer && new NestedPromise((resolve, reject) => call().then(resolve, reject));
    return nested ?? call();
  };

  const acquireLock = async (/** @type {ClaimOptions} */ given) => {
    const { claim, grant } = await acquire(readClaim(given), { policy: CALL });
    if (!session.grants.hasEnded(grant)) return grant;
    claims.giveBack(claim, grant);
    throw grant.signal.reason;
  };

  const cancelAcquire = async (/** @type {Ref} */ given) => {
    const lock = readRequest("cancelAcquire", given);
    const wasQueued = claims.cancel(lock, refusal("acquireLock", BUSY, "cancelled", "CANCELLED"));
    const reply = await session.start("cancelAcquire", lock).promise;
    return wasQueued ? { ...reply, cancelled: true } : reply;
  };

  /**
   * Sends a waiter's message to the lock's owner. If the acquire is still queued behind another call of this client, the message is stored,
   * and sent together with the acquire.
   */
  const askForLock = async (/** @type {Ref & { message: string }} */ given) => {
    const ask = readRequest("askForLock", given);
    const isOnlyHere = claims.leaveMessage(ask) && !requests.matching("acquireLock", ask).length;
    return isOnlyHere ? {} : session.start("askForLock", ask).promise;
  };

  /** Creates calls that simply send the request of the same name. @returns {Record<string, (fields: Fields) => Promise<Reply>>} */
  const requestsFor = (/** @type {string[]} */ ops, read = readRequest) =>
    Object.fromEntries(ops.map((op) => [op, async (/** @type {Fields} */ given) => session.start(op, read(op, given)).promise]));

  const lock = {
    ...requestsFor(["setLock", "revokeLock", "getLock", "removeLock"]),
    acquireLock,
    cancelAcquire,
    releaseLock: (/** @type {Ref} */ given) => claims.release(readReleases(given)),
    commitLock: (/** @type {Ref} */ given) => claims.commit(readCommit(given)),
    askForLock,
  };
  const storage = {
    ...requestsFor(["setChannelMetadata", "updateChannelMetadata", "removeChannelMetadata"], readWrite),
    ...requestsFor(["getChannelMetadata"]),
  };
  return { lock, storage, withLock, runTask };
}

/** @typedef {ReturnType<typeof createLockApi>} LockApi */
