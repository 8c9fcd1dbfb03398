// SPDX-License-Identifier: Apache-2.0
/**
 * `rtm.locks(channel)`: the API of `navigator.locks`, for locks that work across devices.
 *
 * The option `steal` is normally sent as an acquire with `takeOver`. That is not possible if this page itself has the lock or is waiting
 * for it, or if the login token allows removing locks but not revoking them. The SDK then removes the lock and immediately acquires it
 * again, and repeats both steps if somebody else was quicker.
 */
import { readClaim, readRequest } from "../base/arguments.js";
import { BUSY, FORBIDDEN, LockLostError, NO_SUCH_LOCK, codeOf, domError, requireFunction } from "../base/errors.js";
import { keyOf } from "../base/lock-ref.js";
import { abort, ignore } from "../base/promises.js";
import { STEAL, WEB_LOCK } from "../locks/claim-policies.js";
import { isActive, isQueued } from "../locks/claim.js";
/** @import { ClaimOptions } from "../base/internal.js" */
/** @import { ChannelRef, Grant, LockListReply, LockMode, WebLock, WebLockFields, WebLockInfo, WebLocks } from "../rtm-locks.js" */
/** @import { Work } from "./lock-api.js" */

/** @typedef {(lock: WebLock | null) => unknown} Callback */

const EXCLUSIVE = "exclusive";
const SHARED = "shared";

/** @param {WebLockFields} options */
const checkOptions = ({ mode = EXCLUSIVE, ifAvailable, steal, signal }) => {
  if (mode !== EXCLUSIVE && mode !== SHARED) throw new TypeError(`unknown mode: ${mode}`);
  if ((steal && (mode === SHARED || ifAvailable)) || (signal && (ifAvailable || steal)))
    throw domError("NotSupportedError", "this combination of options is not supported");
};

/**
 * Runs the callback, and settles when the callback does or the lock is lost, whichever comes first. A hand-over by the callback does not
 * count as a loss.
 * @param {Grant} grant
 * @param {Callback} callback
 * @param {LockMode} mode
 */
const runUntilLost = (grant, callback, mode = EXCLUSIVE) => {
  const result = callback({ ...grant, name: grant.lockName, mode });
  const { signal } = grant;
  const lost = new Promise((_, reject) => signal.addEventListener("abort", () => signal.reason.detail.to || reject(signal.reason)));
  return Promise.race([result, lost]);
};

/**
 * @param {import("../session/session.js").Session} session
 * @param {import("./lock-api.js").LockApi} lockApi
 * @param {import("./stand-in.js").StandIn} standIn
 * @param {string} userId
 * @returns {(channel: ChannelRef) => WebLocks}
 */
export function createWebLocks({ claims, requests, start }, { runTask }, standIn, userId) {
  /** For each lock, the latest request with `steal` that is still waiting for its grant. @type {Map<string, AbortController>} */
  const steals = new Map();

  /** @param {ClaimOptions} lock @param {Work} work @param {() => boolean} hasBegun */
  const takeOver = (lock, work, hasBegun) => {
    if (claims.machine.claimsOf(lock).some(isActive)) return stealLock(lock, work);
    return runTask({ ...lock, takeOver: {} }, work, { policy: STEAL }).catch((error) => {
      if (hasBegun() || codeOf(error) !== FORBIDDEN) throw error;
      return stealLock(lock, work);
    });
  };

  /** @param {ClaimOptions} lock @param {Work} work */
  const stealLock = async (lock, work) => {
    const stealing = new AbortController();
    const former = steals.get(keyOf(lock));
    if (former) abort(former, new LockLostError({ cause: "STOLEN" }));
    steals.set(keyOf(lock), stealing);
    const forget = () => steals.get(keyOf(lock)) === stealing && steals.delete(keyOf(lock));
    return removeAndRun(lock, (grant) => (forget(), work(grant)), stealing).finally(forget);
  };

  /** @param {ClaimOptions} lock @param {Work} work @param {AbortController} stealing */
  const removeAndRun = async (lock, work, stealing) => {
    for (;;) {
      // A grant that overtakes the removal makes it needless, and a refusal that overtakes it starts the next round.
      const removal = start("removeLock", lock, { mayBeOvertaken: true });
      removal.promise.catch((error) => codeOf(error) !== NO_SUCH_LOCK && abort(stealing, error));
      const runStolen = (/** @type {Grant} */ grant) => {
        requests.abandon(removal, "granted");
        return work(grant);
      };
      try {
        return await runTask({ ...lock, retry: false, signal: stealing.signal }, runStolen, { policy: STEAL });
      } catch (error) {
        if (![BUSY, NO_SUCH_LOCK].includes(codeOf(error))) throw error;
        await removal.promise.catch(ignore);
      }
    }
  };

  /** @param {ClaimOptions} lock @param {WebLockFields} options @param {Callback} callback */
  const acquireAndRun = async (lock, options, callback) => {
    let hasBegun = false;
    let dismissStandIn = ignore;
    const onClaim = (/** @type {import("../locks/claim.js").Claim} */ claim) => void (dismissStandIn = standIn.keepPlace(claim, lock));
    const work = (/** @type {Grant} */ grant) => {
      hasBegun = true;
      dismissStandIn();
      return runUntilLost(grant, callback, lock.mode);
    };
    try {
      return await (options.steal ? takeOver(lock, work, () => hasBegun) : runTask(lock, work, { policy: WEB_LOCK, onClaim }));
    } catch (error) {
      // `navigator.locks` reports a lost lock as an `AbortError`.
      if (error instanceof LockLostError) throw new LockLostError(error.detail, { name: "AbortError", result: error.result });
      if (options.ifAvailable && !hasBegun && codeOf(error) === BUSY) return callback(null);
      throw error;
    } finally {
      dismissStandIn();
    }
  };

  /** @param {ChannelRef} channel @returns {WebLockInfo[]} */
  const waitingHere = (channel) =>
    claims.machine.claimsIn(channel).filter((claim) => isQueued(claim) && !claim.state.isDeferred).map(({ request }) => request)
      .flatMap(({ refs, isShared }) => refs.map(({ lockName: name }) => ({ name, mode: isShared ? SHARED : EXCLUSIVE, clientId: userId })));

  return (channel) => ({
    async request(name = "", /** @type {unknown[]} */ ...args) {
      const [given, callback] = /** @type {[WebLockFields | null, Callback]} */ (args.length > 1 ? args : [{}, ...args]);
      const options = given ?? {};
      requireFunction(callback);
      checkOptions(options);
      const { ifAvailable, steal, ...fields } = options;
      // As in the browser, any value with its own `toString` is accepted as a name.
      const lockName = name?.toString === Object.prototype.toString ? name : `${name}`;
      return acquireAndRun(readClaim({ ...fields, ...channel, lockName, create: true, retry: !ifAvailable }), options, callback);
    },

    async query() {
      const fields = readRequest("getLock", { ...channel, withQueue: true });
      const arriving = standIn.arrivals();
      if (arriving) await arriving;
      /** @type {LockListReply} */
      const { locks } = await start("getLock", fields).promise;
      /** @type {Record<string, WebLockInfo[]>} */
      const { held, pending } = { held: [], pending: [] };
      for (const { lockName: name, owner, mode = EXCLUSIVE, holders, queue = [] } of locks) {
        for (const { userId: clientId } of holders ?? [{ userId: owner }]) if (clientId) held.push({ name, mode, clientId });
        for (const { userId: clientId, mode = EXCLUSIVE } of queue) pending.push({ name, mode, clientId });
      }
      return { held, pending: [...pending, ...waitingHere(fields)] };
    },
  });
}
