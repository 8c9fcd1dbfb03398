// SPDX-License-Identifier: Apache-2.0
/**
 * Sends releases, and detects acquires that race with them. An acquire *crosses* a release if the two may take effect in either order.
 *
 * A release has an `acquireId`, so that it does not affect later acquires. Older versions of the service ignore that field, so with them a
 * retried release can end a later grant. An acquire that crosses a release of its lock therefore never becomes a grant for the app, and the
 * lock that it got is released.
 */
import { keyOf, lockRefOf } from "../base/lock-ref.js";
/** @import { GrantRef, Ref } from "../base/internal.js" */
/** @import { CommitOptions, LockRef, ReleaseOptions, Reply } from "../rtm-locks.js" */
/** @import { Request } from "../transport/requests.js" */

/**
 * @param {object} parts
 * @param {import("../transport/requests.js").Requests} parts.requests
 * @param {import("./grants.js").Grants} parts.grants
 * @param {import("../transport/requests.js").Start} parts.start
 * @param {(lock: LockRef) => void} parts.onReleased
 */
export function createReleases({ requests, grants, start, onReleased }) {
  /** @param {Ref} lock @param {(acquire: Request) => unknown} isCrossing */
  const markCrossing = (lock, isCrossing) => {
    for (const acquire of requests.matching("acquireLock", lock).filter(isCrossing)) {
      const tokens = (acquire.releasedTokens ??= new Map());
      tokens.set(keyOf(lock), Math.max(tokens.get(keyOf(lock)) ?? 0, lock.fencingToken ?? Infinity));
    }
  };

  /** The releases and commits of this grant that have no reply yet. @param {GrantRef} lock */
  const releasesOf = (lock) =>
    ["releaseLock", "commitLock"]
      .flatMap((op) => requests.matching(op, lock))
      .filter(({ fields }) => (fields.fencingToken ?? Infinity) >= lock.fencingToken);

  /** @param {LockRef & Ref} lock @param {Reply & { id: number }} reply @param {string} [to] */
  const onEnded = (lock, reply, to) => {
    markCrossing(lock, ({ id, sends, backoff }) => id < reply.id || sends > 1 || backoff);
    onReleased(lock);
    grants.lose({ ...lock, fencingToken: lock.fencingToken ?? Infinity }, { cause: "RELEASED", to });
  };

  return {
    /**
     * @param {Ref & ReleaseOptions} fields
     * @param {boolean} endsAtOnce whether the grant ends now, or only when the service confirms the release
     * @returns {Promise<Reply>}
     */
    async release(fields, endsAtOnce) {
      const { to, keep } = fields;
      const lock = lockRefOf(fields);
      lock.fencingToken ??= grants.get(lock)?.lock.fencingToken;
      const onReply = (/** @type {Reply & { id: number }} */ reply) => {
        onEnded(lock, reply, to);
        return reply;
      };
      // If the release was retried, an earlier attempt may have succeeded although the last one was refused. It may then have ended the
      // grant of an acquire whose reply was lost, so mark the acquires that were sent more than once.
      const onRefusal = (/** @type {Request} */ { wasPostponed }) => !to && wasPostponed && markCrossing(lock, ({ sends }) => sends > 1);
      if (endsAtOnce) grants.lose({ ...lock, fencingToken: lock.fencingToken ?? 0 }, { cause: "RELEASED" });
      return start("releaseLock", { ...lock, to, keep }, { onReply, onRefusal }).promise;
    },

    /**
     * Sends a commit, and ends the grants without waiting for the reply.
     * @param {Ref & CommitOptions} fields @param {(LockRef & Ref)[]} locks @returns {Promise<Reply>}
     */
    async commit({ storage, majorRevision, then }, locks) {
      const { channel, channelType } = locks[0];
      const onReply = (/** @type {Reply & { id: number }} */ reply) => {
        for (const lock of locks) onEnded(lock, reply);
        return reply;
      };
      for (const lock of locks) grants.lose({ ...lock, fencingToken: lock.fencingToken ?? 0 }, { cause: "RELEASED" });
      const named = locks.length > 1 ? { channel, channelType, lockNames: locks.map(({ lockName }) => lockName) } : locks[0];
      const fields = { ...named, storage, majorRevision, then };
      return start("commitLock", fields, { onReply }).promise;
    },

    /** Whether a hand-over of the grant is under way, which the service may refuse. @param {GrantRef} lock */
    isHandingOver: (lock) => releasesOf(lock).some(({ fields }) => fields.to),

    /** Whether a release may end, or have ended, the grant that this acquire got. @param {GrantRef} lock @param {Request} acquire */
    crosses: (lock, acquire) =>
      releasesOf(lock).some(({ fields }) => !fields.to) || (acquire.releasedTokens?.get(keyOf(lock)) ?? 0) >= lock.fencingToken,
  };
}
