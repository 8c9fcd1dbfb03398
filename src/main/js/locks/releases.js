// SPDX-License-Identifier: Apache-2.0
/**
 * Sends releases, and detects acquires that race with them. An acquire *crosses* a release if the two may take effect in either order.
 *
 * A release has an `acquireId`, so that it does not affect later acquires. Older versions of the service ignore that field, so with them a
 * retried release can end a later grant. An acquire that crosses a release of its lock therefore never becomes a grant for the app, and the
 * lock that it got is released.
 *
 * lock-order.js repeats a release that has overtaken a refused acquire. That does not help if the release names the token of an older
 * grant, or is answered before the acquire is refused, and a commit is never repeated. The retried acquire then counts as crossing too.
 */
import { keyOf, lockRefOf } from "../base/lock-ref.js";
/** @import { GrantRef, Ref, StatedGrant } from "../base/internal.js" */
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
  /** @param {Ref} lock @param {Request} release @param {(acquire: Request) => unknown} isCrossing */
  const markCrossing = (lock, release, isCrossing) => {
    for (const acquire of requests.matching("acquireLock", lock).filter(isCrossing)) {
      const isGuarded = acquire.id > (release.fields.acquireId ?? Infinity);
      (acquire.crossed ??= []).push({ key: keyOf(lock), token: lock.fencingToken ?? Infinity, isGuarded });
    }
  };

  /** The releases and commits of this grant that have no reply yet. @param {GrantRef} lock */
  const releasesOf = (lock) =>
    ["releaseLock", "commitLock"]
      .flatMap((op) => requests.matching(op, lock))
      .filter(({ fields }) => (fields.fencingToken ?? Infinity) >= lock.fencingToken);

  /** Whether an acquire may have been executed some time ago, so that its retry gets the cached reply. @param {Request} acquire */
  const mayGetOldReply = (acquire) => acquire.sends > (requests.isPostponed(acquire) ? 0 : 1);

  /** Records that a release has ended, so that a retry of an earlier acquire would undo it. @param {Ref} lock @param {Request} release */
  const markEarlier = (lock, release) => {
    for (const acquire of requests.matching("acquireLock", lock).filter(({ serial }) => serial < release.serial)) {
      const retriesDue = requests.isPostponed(acquire) ? 1 : 0;
      (acquire.releasedAfter ??= new Map()).set(keyOf(lock), acquire.postponements - retriesDue);
    }
  };

  /** @param {LockRef & Ref} lock @param {Request} release @param {string} [to] */
  const onEnded = (lock, release, to) => {
    const { acquireId = release.id } = release.fields;
    markCrossing(lock, release, (acquire) => mayGetOldReply(acquire) || (acquire.sends && acquire.id <= acquireId));
    markEarlier(lock, release);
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
      const heldToken = lock.fencingToken ?? grants.get(lock)?.lock.fencingToken;
      // A release without a token also applies to the grant of an earlier acquire that has not been answered yet.
      if (!requests.matching("acquireLock", lock).length) lock.fencingToken = heldToken;
      const onReply = (/** @type {Reply} */ reply, /** @type {Request} */ request) => {
        onEnded(lock, request, to);
        return reply;
      };
      const onRefusal = (/** @type {Request} */ request) => {
        if (to) return;
        // If the release was retried, an earlier attempt may have succeeded although the last one was refused. It may then have ended the
        // grant of an acquire whose reply was lost, so mark the acquires that are being retried.
        if (request.postponements) markCrossing(lock, request, mayGetOldReply);
        if (!lock.fencingToken) markEarlier(lock, request);
      };
      if (endsAtOnce) grants.lose({ ...lock, fencingToken: heldToken ?? 0 }, { cause: "RELEASED" });
      return start("releaseLock", { ...lock, to, keep }, { onReply, onRefusal }).promise;
    },

    /**
     * Sends a commit, and ends the grants without waiting for the reply.
     * @param {Ref & CommitOptions} fields @param {(LockRef & Ref)[]} locks @returns {Promise<Reply>}
     */
    async commit({ storage, majorRevision, then }, locks) {
      const { channel, channelType } = locks[0];
      const onReply = (/** @type {Reply} */ reply, /** @type {Request} */ request) => {
        for (const lock of locks) onEnded(lock, request);
        return reply;
      };
      for (const lock of locks) grants.lose({ ...lock, fencingToken: lock.fencingToken ?? 0 }, { cause: "RELEASED" });
      const named = locks.length > 1 ? { channel, channelType, lockNames: locks.map(({ lockName }) => lockName) } : locks[0];
      const fields = { ...named, storage, majorRevision, then };
      return start("commitLock", fields, { onReply }).promise;
    },

    /** Whether a hand-over of the grant is under way, which the service may refuse. @param {GrantRef} lock */
    isHandingOver: (lock) => releasesOf(lock).some(({ fields }) => fields.to),

    /** Whether a release may end, or have ended, the grant that this acquire got. @param {StatedGrant} lock @param {Request} acquire */
    crosses(lock, acquire) {
      const isBeingReleased = releasesOf(lock).some(({ fields }) => !fields.to);
      // A service that states the mode of a grant also respects `acquireId`.
      const crossed = acquire.crossed?.filter(({ key, isGuarded }) => key === keyOf(lock) && !(isGuarded && lock.mode)) ?? [];
      const mayBeReleased = crossed.some(({ token }) => token >= lock.fencingToken);
      const wasRetriedAfterRelease = acquire.postponements > (acquire.releasedAfter?.get(keyOf(lock)) ?? Infinity);
      return isBeingReleased || mayBeReleased || wasRetriedAfterRelease;
    },
  };
}
