// SPDX-License-Identifier: Apache-2.0
/**
 * `rtm.locks(channel)`: the shape of `navigator.locks`, across devices.
 *
 * To steal a lock is to take it over. When this page has the lock or waits for it itself, or may remove locks but not revoke them, a steal
 * removes the lock and acquires the new one in the same breath; when somebody else was quicker, once more.
 */
import { BUSY, FORBIDDEN, LockLostError, NO_SUCH_LOCK, requireFunction } from "./errors.js";
import { channelKeyOf, keyOf, locksIn } from "./lock-ref.js";
import { ignore } from "./promises.js";

const EXCLUSIVE = "exclusive";
const SHARED = "shared";

const checkOptions = (/** @type {any} */ { mode = EXCLUSIVE, ifAvailable, steal, signal }) => {
  if (mode !== EXCLUSIVE && mode !== SHARED) throw new TypeError(`unknown mode: ${mode}`);
  if ((steal && (mode === SHARED || ifAvailable)) || (signal && (ifAvailable || steal)))
    throw new DOMException("this combination of options is not supported", "NotSupportedError");
};

/**
 * @param {{ session: import("./session.js").Session, lockApi: import("./lock-api.js").LockApi, userId: string }} options
 * @returns {(channel: any) => any} `rtm.locks`, for a channel's reference
 */
export function createWebLocks({ session, lockApi, userId }) {
  const { grants, requests, start } = session;
  const { hold, localQueue } = lockApi;
  /** The latest steal of each lock that has not got it yet. @type {Map<string, AbortController>} */
  const steals = new Map();

  /** Runs the callback until it settles or the lock is lost, whichever comes first. One that hands the lock over goes on. */
  const runUntilLost = (/** @type {any} */ grant, /** @type {(lock: any) => any} */ callback, mode = EXCLUSIVE) => {
    const result = callback({ ...grant, name: grant.lockName, mode });
    const { signal } = grant;
    const lost = new Promise((_, reject) =>
      signal.addEventListener("abort", () => signal.reason.detail.to || reject(signal.reason)));
    return Promise.race([result, lost]);
  };

  const takeOver = (/** @type {any} */ wish, /** @type {(grant: any) => any} */ run, /** @type {() => boolean} */ hasBegun) => {
    if (grants.get(wish) || requests.matching("acquireLock", wish).length) return stealLock(wish, run);
    return hold({ ...wish, takeOver: {} }, run, true).catch((/** @type {any} */ error) => {
      if (hasBegun() || error?.errorCode !== FORBIDDEN) throw error;
      return stealLock(wish, run);
    });
  };

  const stealLock = async (/** @type {any} */ wish, /** @type {(grant: any) => any} */ run) => {
    const stealing = new AbortController();
    steals.get(keyOf(wish))?.abort(new LockLostError({ cause: "STOLEN" }));
    steals.set(keyOf(wish), stealing);
    for (;;) {
      const removal = start("removeLock", wish);
      removal.promise.catch((/** @type {any} */ error) => error.code !== NO_SUCH_LOCK && stealing.abort(error));
      const runStolen = (/** @type {any} */ grant) => {
        requests.abandon(removal, "granted");
        if (steals.get(keyOf(wish)) === stealing) steals.delete(keyOf(wish));
        return run(grant);
      };
      try {
        return await hold({ ...wish, retry: false, signal: stealing.signal }, runStolen, true);
      } catch (/** @type {any} */ error) {
        if (![BUSY, NO_SUCH_LOCK].includes(error?.errorCode)) throw error;
        await removal.promise.catch(ignore);
      }
    }
  };

  const acquireAndRun = async (/** @type {any} */ wish, /** @type {any} */ options, /** @type {(lock: any) => any} */ callback) => {
    let hasBegun = false;
    const run = (/** @type {any} */ grant) => {
      hasBegun = true;
      return runUntilLost(grant, callback, wish.mode);
    };
    try {
      return await (options.steal ? takeOver(wish, run, () => hasBegun) : hold(wish, run));
    } catch (/** @type {any} */ error) {
      // As `navigator.locks` names it.
      if (error instanceof /** @type {any} */ (LockLostError))
        throw new LockLostError(error.detail, { name: "AbortError", result: error.result });
      if (options.ifAvailable && !hasBegun && error?.errorCode === BUSY) return callback(null);
      throw error;
    }
  };

  const waitsHere = (/** @type {any} */ channel) =>
    localQueue.waiting().filter((wish) => channelKeyOf(wish) === channelKeyOf(channel))
      .flatMap((wish) => locksIn(wish).map(({ lockName: name }) => ({ name, mode: wish.mode ?? EXCLUSIVE, clientId: userId })));

  return (channel) => ({
    async request(name = "", /** @type {any[]} */ ...args) {
      const [given, callback] = args.length > 1 ? args : [{}, ...args];
      const options = given ?? {};
      requireFunction(callback);
      checkOptions(options);
      const { ifAvailable, steal, ...wish } = options;
      return acquireAndRun({ ...wish, ...channel, lockName: `${name}`, create: true, retry: !ifAvailable }, options, callback);
    },

    async query() {
      const { locks } = await start("getLock", { ...channel, withQueue: true }).promise;
      const held = [];
      const pending = [];
      for (const { lockName: name, owner, mode = EXCLUSIVE, holders, queue } of locks) {
        for (const { userId: clientId } of holders ?? [{ userId: owner }]) if (clientId) held.push({ name, mode, clientId });
        for (const { userId: clientId, mode = EXCLUSIVE } of queue) pending.push({ name, mode, clientId });
      }
      return { held, pending: [...pending, ...waitsHere(channel)] };
    },
  });
}
