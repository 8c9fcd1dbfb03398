// SPDX-License-Identifier: Apache-2.0
/**
 * `rtm.locks(channel)`: the API of `navigator.locks`, for locks that work across devices.
 *
 * The option `steal` is normally sent as an acquire with `takeOver`. That is not possible if this
 * page itself has the lock or is waiting for it, or if the login token allows removing locks but
 * not revoking them. The SDK then removes the lock and immediately acquires it again, and repeats
 * both steps if somebody else was quicker.
 * @format
 */
import { readClaim, readRequest } from "../base/arguments.js";
import {
  BUSY,
  FORBIDDEN,
  LockLostError,
  NO_SUCH_LOCK,
  causeOf,
  codeOf,
  domError,
  forbidsRetry,
  requireFunction,
} from "../base/errors.js";
import { keyOf, lockRefOf, locksIn, modeOf } from "../base/lock-ref.js";
import { abort, ignore } from "../base/promises.js";
import { STEAL, WEB_LOCK } from "../locks/claim-policies.js";
import { isActive, isQueued } from "../locks/claim.js";
/** @import { ClaimOptions, Fields } from "../base/internal.js" */
/** @import { Claim } from "../locks/claim.js" */
/** @import { ChannelRef, Grant, LockListReply, LockMode } from "../rtm-locks.js" */
/** @import { WebLock, WebLockFields, WebLockInfo, WebLocks } from "../rtm-locks.js" */
/** @import { Work } from "./lock-api.js" */

/** @typedef {(lock: WebLock | null) => unknown} Callback */

const EXCLUSIVE = "exclusive";
const SHARED = "shared";

/** Whether an acquire has failed because of another owner. A logout has the same code. @param {unknown} error */
const isTaken = (error) => codeOf(error) === BUSY && causeOf(Object(error)) !== "LOGOUT";

/** @param {WebLockFields} options */
function checkOptions({ mode = EXCLUSIVE, ifAvailable, steal, signal }) {
  if (mode !== EXCLUSIVE && mode !== SHARED) throw new TypeError(`unknown mode: ${mode}`);
  const isInvalidSteal = steal && (mode === SHARED || ifAvailable);
  const hasNoWaitToAbort = signal && (ifAvailable || steal);
  if (isInvalidSteal || hasNoWaitToAbort) {
    throw domError("NotSupportedError", "this combination of options is not supported");
  }
}

/**
 * Runs the callback, and settles when the callback does or the lock is lost, whichever comes first.
 * A hand-over by the callback does not count as a loss.
 * @param {Grant} grant
 * @param {Callback} callback
 * @param {LockMode} mode
 */
function runUntilLost(grant, callback, mode = EXCLUSIVE) {
  const result = callback({ ...grant, name: grant.lockName, mode });
  const { signal } = grant;
  const lost = new Promise((_, reject) => {
    signal.addEventListener("abort", () => {
      const isHandOver = signal.reason.detail.to;
      if (!isHandOver) reject(signal.reason);
    });
  });
  return Promise.race([result, lost]);
}

/**
 * @param {import("../session/session.js").Session} session
 * @param {import("./lock-api.js").LockApi} lockApi
 * @param {import("./web-lock-placeholders.js").Placeholders} placeholders
 * @param {string} userId
 * @returns {(channel: ChannelRef) => WebLocks}
 */
export function createWebLocks(
  { backlog, claims, requests, start },
  { runTask },
  placeholders,
  userId,
) {
  /**
   * For each lock, the latest steal by removal that is still waiting for its grant.
   * @type {Map<string, AbortController>}
   */
  const steals = new Map();

  /** @param {ClaimOptions} lock @param {Work} work @param {() => boolean} hasBegun */
  function stealAndRun(lock, work, hasBegun) {
    const isInUseHere = claims.machine.hasClaim(lock, isActive);
    if (isInUseHere) return stealByRemoval(lock, work);
    return runTask({ ...lock, takeOver: {} }, work, { policy: STEAL }).catch((error) => {
      if (hasBegun() || codeOf(error) !== FORBIDDEN) throw error;
      return stealByRemoval(lock, work);
    });
  }

  /** @param {ClaimOptions} lock @param {Work} work */
  async function stealByRemoval(lock, work) {
    const key = keyOf(lock);
    const stealing = new AbortController();
    const former = steals.get(key);
    if (former) abort(former, new LockLostError({ cause: "STOLEN" }));
    steals.set(key, stealing);

    const forget = () => {
      if (steals.get(key) === stealing) steals.delete(key);
    };
    /** @type {Work} */
    const forgetAndWork = (grant) => {
      forget();
      return work(grant);
    };
    return removeAndRun(lock, forgetAndWork, stealing).finally(forget);
  }

  /** @param {ClaimOptions} lock @param {Work} work @param {AbortController} stealing */
  async function removeAndRun(lock, work, stealing) {
    const options = { ...lock, retry: false, signal: stealing.signal };
    const ref = { ...lockRefOf(lock), fencingToken: undefined };
    let hasBegun = false;
    for (;;) {
      // A grant that overtakes the removal makes it needless, and a refusal that overtakes it
      // starts the next round.
      const removal = start("removeLock", ref, { mayBeOvertaken: true });
      removal.promise.catch((error) => {
        if (codeOf(error) !== NO_SUCH_LOCK) abort(stealing, error);
      });
      /** @type {Work} */
      const runStolen = (grant) => {
        hasBegun = true;
        requests.abandon(removal, "granted");
        return work(grant);
      };
      try {
        return await runTask(options, runStolen, { policy: STEAL });
      } catch (error) {
        const wasOvertaken = isTaken(error) || codeOf(error) === NO_SUCH_LOCK;
        if (hasBegun || !wasOvertaken || forbidsRetry(Object(error).detail)) throw error;
        await removal.promise.catch(ignore);
      }
    }
  }

  /** @param {ClaimOptions} lock @param {WebLockFields} options @param {Callback} callback */
  async function acquireAndRun(lock, options, callback) {
    let hasBegun = false;
    let dismissPlaceholder = ignore;
    /** @param {Claim} claim */
    const onClaim = (claim) => {
      dismissPlaceholder = placeholders.keepPlace(claim);
    };
    // Otherwise the request would wait for ever behind its own placeholder.
    const onRefusal = () => dismissPlaceholder();
    /** @type {Work} */
    const work = (grant) => {
      hasBegun = true;
      dismissPlaceholder();
      return runUntilLost(grant, callback, lock.mode);
    };
    try {
      if (options.steal) {
        const needs = { op: "acquireLock", fields: lock, passesBatch: true };
        return await backlog.run(needs, () => stealAndRun(lock, work, () => hasBegun));
      }
      return await runTask(lock, work, { policy: WEB_LOCK, onClaim, onRefusal });
    } catch (error) {
      // `navigator.locks` reports a lost lock as an `AbortError`.
      if (error instanceof LockLostError) {
        throw new LockLostError(error.detail, { name: "AbortError", result: error.result });
      }
      const wasUnavailable = !hasBegun && isTaken(error);
      if (options.ifAvailable && wasUnavailable) return callback(null);
      throw error;
    } finally {
      dismissPlaceholder();
    }
  }

  /**
   * The requests that the service does not know yet. It lists a deferred one as its placeholder.
   * @param {ChannelRef} channel
   * @param {Fields[]} unbegun the acquires that were in the backlog when the service was asked
   * @returns {WebLockInfo[]}
   */
  function waitingHere(channel, unbegun) {
    const queued = claims.machine.claimsIn(channel).filter(isQueued);
    const begun = queued.filter(({ state }) => !state.isDeferred);
    const all = new Set([...begun.map(({ request }) => request.options), ...unbegun]);
    return [...all].flatMap((options) => {
      const mode = modeOf(options);
      return locksIn(options).map(({ lockName: name }) => ({ name, mode, clientId: userId }));
    });
  }

  /** @param {ChannelRef} fields */
  async function listLocks(fields) {
    const arriving = placeholders.arrivals();
    if (arriving) await arriving;
    const unbegun = backlog.acquiresIn(fields);
    /** @type {LockListReply} */
    const { locks } = await start("getLock", fields).promise;
    return { locks, unbegun };
  }

  return (channel) => ({
    async request(name = "", /** @type {unknown[]} */ ...args) {
      const withOptions = args.length > 1 ? args : [{}, ...args];
      const [given, callback] = /** @type {[WebLockFields | null, Callback]} */ (withOptions);
      const options = given ?? {};
      requireFunction(callback);
      checkOptions(options);
      const { ifAvailable, steal, ...fields } = options;
      // As in the browser, any value with its own `toString` is accepted as a name.
      const lockName = name?.toString === Object.prototype.toString ? name : `${name}`;
      const lock = readClaim({
        ...fields,
        ...channel,
        lockName,
        create: true,
        retry: !ifAvailable,
      });
      return acquireAndRun(lock, options, callback);
    },

    async query() {
      const fields = readRequest("getLock", { ...channel, withQueue: true });
      const needs = { op: "getLock", fields };
      const { locks, unbegun } = await backlog.run(needs, () => listLocks(fields));
      /** @type {WebLockInfo[]} */
      const held = [];
      /** @type {WebLockInfo[]} */
      const pending = [];
      for (const { lockName: name, owner, mode = EXCLUSIVE, holders, queue = [] } of locks) {
        for (const { userId: clientId } of holders ?? [{ userId: owner }]) {
          if (clientId) held.push({ name, mode, clientId });
        }
        for (const { userId: clientId, mode = EXCLUSIVE } of queue) {
          pending.push({ name, mode, clientId });
        }
      }
      return { held, pending: [...pending, ...waitingHere(fields, unbegun)] };
    },
  });
}
