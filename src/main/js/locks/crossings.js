// SPDX-License-Identifier: Apache-2.0
/**
 * Detects acquires that cross a release, which means that the two may take effect in either order.
 *
 * A release has an `acquireId`, so that it does not affect later acquires. Any other acquire that
 * crosses a release of its lock never becomes a grant for the app, and the lock that it got is
 * released.
 *
 * lock-order.js repeats a release that has overtaken a refused acquire. That does not help if the
 * release names the token of an older grant, or is answered before the acquire is refused. The
 * retried acquire then counts as crossing too.
 * @format
 */
import { keyOf } from "../base/lock-ref.js";
/** @import { GrantRef, Ref, StatedGrant } from "../base/internal.js" */
/** @import { Request, Requests } from "../transport/requests.js" */

/** @param {Requests} requests */
export function createCrossings(requests) {
  /** @param {Ref} lock */
  const pendingAcquiresOf = (lock) => requests.matching("acquireLock", lock);

  /** The releases and commits of this grant that have no reply yet. @param {GrantRef} lock */
  const pendingReleasesOf = (lock) =>
    ["releaseLock", "commitLock"]
      .flatMap((op) => requests.matching(op, lock))
      .filter(({ fields }) => (fields.fencingToken ?? Infinity) >= lock.fencingToken);

  /**
   * Whether an acquire may have been executed some time ago, so that its retry gets the cached
   * reply.
   * @param {Request} acquire
   */
  const mayGetOldReply = (acquire) => acquire.sends > (requests.isPostponed(acquire) ? 0 : 1);

  /**
   * @param {Ref} lock
   * @param {Request} release
   * @param {(acquire: Request) => boolean} isCrossing
   */
  function markCrossing(lock, release, isCrossing) {
    for (const acquire of pendingAcquiresOf(lock).filter(isCrossing)) {
      const isLater = acquire.id > (release.fields.acquireId ?? Infinity);
      if (isLater) continue;
      acquire.crossed ??= [];
      acquire.crossed.push({ key: keyOf(lock), token: lock.fencingToken ?? Infinity });
    }
  }

  /**
   * Records that a release has ended, so that a retry of an earlier acquire would undo it.
   * @param {Ref} lock
   * @param {Request} release
   */
  function markEarlier(lock, release) {
    const earlier = pendingAcquiresOf(lock).filter(({ serial }) => serial < release.serial);
    for (const acquire of earlier) {
      const retriesDue = requests.isPostponed(acquire) ? 1 : 0;
      acquire.releasedAfter ??= new Map();
      acquire.releasedAfter.set(keyOf(lock), acquire.postponements - retriesDue);
    }
  }

  return {
    /** A release or a commit has succeeded. @param {Ref} lock @param {Request} release */
    onReleased(lock, release) {
      const { acquireId = release.id } = release.fields;
      /** @param {Request} acquire */
      const wasSentBefore = (acquire) => acquire.sends !== 0 && acquire.id <= acquireId;
      markCrossing(lock, release, (acquire) => mayGetOldReply(acquire) || wasSentBefore(acquire));
      markEarlier(lock, release);
    },

    /** A release that is not a hand-over was refused. @param {Ref} lock @param {Request} release */
    onRefused(lock, release) {
      // If the release was retried, an earlier attempt may have succeeded. It may then have ended
      // the grant of an acquire whose reply was lost, so mark the acquires that are being retried.
      if (release.postponements) markCrossing(lock, release, mayGetOldReply);
      if (!lock.fencingToken) markEarlier(lock, release);
    },

    /**
     * Whether a hand-over of the grant is under way, which the service may refuse.
     * @param {GrantRef} lock
     */
    isHandingOver: (lock) => pendingReleasesOf(lock).some(({ fields }) => fields.to),

    /**
     * Whether a release may end, or have ended, the grant that this acquire got.
     * @param {StatedGrant} lock
     * @param {Request} acquire
     */
    crosses(lock, acquire) {
      const isBeingReleased = pendingReleasesOf(lock).some(({ fields }) => !fields.to);

      const mayBeReleased = (acquire.crossed ?? []).some(
        ({ key, token }) => key === keyOf(lock) && token >= lock.fencingToken,
      );

      const postponementsAtRelease = acquire.releasedAfter?.get(keyOf(lock)) ?? Infinity;
      const wasRetriedAfterRelease = acquire.postponements > postponementsAtRelease;

      return isBeingReleased || mayBeReleased || wasRetriedAfterRelease;
    },
  };
}
