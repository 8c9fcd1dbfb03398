// SPDX-License-Identifier: Apache-2.0
/**
 * Releases, and the acquires that cross them.
 *
 * A release names the latest acquire that it means, but a shard of an earlier release ignores that: there a repeated release ends a
 * later grant. So an acquire that crosses a release of its lock never becomes a grant for the app, and what it got is given back.
 */
import { BUSY, refusal } from "./errors.js";
import { keyOf, lockRefOf, locksIn } from "./lock-ref.js";
import { ignore } from "./promises.js";

/**
 * @typedef {import("./requests.js").Request} Request
 *
 * @param {object} options
 * @param {ReturnType<typeof import("./requests.js").createRequests>} options.requests
 * @param {ReturnType<typeof import("./grants.js").createGrants>} options.grants
 * @param {(op: string, fields: any, more: Partial<Request>) => Request} options.start
 * @param {(lock: any) => void} options.onReleased
 */
export function createReleases({ requests, grants, start, onReleased }) {
  /**
   * By acquire and lock: a release that was answered meanwhile meant every grant up to this fencing token.
   * @type {WeakMap<Request, Map<string, number>>}
   */
  const releasedTokens = new WeakMap();

  /** @param {any} lock @param {(acquire: Request) => unknown} isCrossing */
  const markCrossing = (lock, isCrossing) => {
    for (const acquire of requests.matching("acquireLock", lock).filter(isCrossing)) {
      const tokens = releasedTokens.get(acquire) ?? new Map();
      tokens.set(keyOf(lock), Math.max(tokens.get(keyOf(lock)) ?? 0, lock.fencingToken ?? Infinity));
      releasedTokens.set(acquire, tokens);
    }
  };

  /** Those of this grant that have no reply yet. */
  const releasesOf = (/** @type {any} */ lock) =>
    requests.matching("releaseLock", lock).filter(({ fields }) => !(fields.fencingToken < lock.fencingToken));

  /** Several locks one by one: the service refuses the list when one of them has ended. @returns {Promise<any>} */
  const release = async (/** @type {any} */ fields) => {
    const { to, keep, lockNames, locks = lockNames && locksIn(fields) } = fields;
    if (locks) return (await Promise.all(locks.map((/** @type {any} */ lock) => release({ keep, ...lock }))))[0];
    // The `next` of an event when nobody waits online.
    if (to === "") throw refusal("releaseLock", BUSY, "nobody is waiting for the lock", "NOT_WAITING");
    const lock = lockRefOf(fields);
    lock.fencingToken ??= grants.get(lock)?.lock.fencingToken;
    const onReply = (/** @type {any} */ reply) => {
      markCrossing(lock, ({ id, sends, backoff }) => id < reply.id || sends > 1 || backoff);
      onReleased(lock);
      grants.lose({ ...lock, fencingToken: lock.fencingToken ?? Infinity }, "RELEASED", { to });
      return reply;
    };
    // The refusal of its last attempt does not say what the earlier ones did to a grant whose reply was lost.
    const onRefusal = (/** @type {Request} */ { wasPostponed }) => !to && wasPostponed && markCrossing(lock, ({ sends }) => sends > 1);
    if (!to) grants.lose(lock, "RELEASED");
    return start("releaseLock", { ...lock, to, keep }, { onReply, onRefusal }).promise;
  };

  /**
   * Nobody waits any more for this grant: releases it, unless another call of this client has the lock or gets it.
   * @param {any} lock
   * @param {boolean} [keep] leaves it to the user
   */
  const giveBack = (lock, keep) => {
    if (grants.get(lock)) return;
    const other = requests.matching("acquireLock", lock).find(({ isAbandoned }) => !isAbandoned);
    (other ? other.promise.catch(() => giveBack(lock, keep)) : release({ ...lockRefOf(lock), keep })).catch(ignore);
  };

  return {
    release,
    giveBack,

    /** Whether a hand-over of the grant is under way, which the service may refuse. */
    isHandingOver: (/** @type {any} */ lock) => releasesOf(lock).some(({ fields }) => fields.to),

    /** Whether a release may end, or have ended, the grant that this acquire got. @param {any} lock @param {Request} acquire */
    crosses: (lock, acquire) =>
      releasesOf(lock).some(({ fields }) => !fields.to) || (releasedTokens.get(acquire)?.get(keyOf(lock)) ?? 0) >= lock.fencingToken,
  };
}
