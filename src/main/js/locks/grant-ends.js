// SPDX-License-Identifier: Apache-2.0
/**
 * The latest end of each grant: its longest time to hold, or the notice of a take-over.
 *
 * Each reply and event that states an end gives a bound on the local clock, and the earliest bound counts. A reply may be a repeat of an
 * old one, so it replaces only the bounds that were known before its request was first sent. A bound may be known before its grant is.
 */
import { UNNOTICED_MS_MAX, VALID_PART, now } from "../base/clock.js";
import { keyOf, lockRefOf } from "../base/lock-ref.js";
/** @import { GrantRef, StatedGrant } from "../base/internal.js" */

/**
 * @typedef {{ revokedBy: string, reason?: string }} Revocation
 * @typedef {{ at: number, learnedAt: number, isNotice: boolean }} Bound
 * @typedef {{ lock: GrantRef, bounds: Bound[], learnedAt: number, revocation?: Revocation }} End
 */

/** A bound that may be earlier than the real end by more than this, and than this part of the time left, is worth a question. */
const SLACK_MS_MAX = 500;
const SLACK_PART = 0.05;

/**
 * The local moment before which an end does not come. The service is punctual here, unlike with a ttl.
 * @param {number} madeAt the service counts from this moment or a later one
 * @param {number} endsInMs
 */
export const boundOf = (madeAt, endsInMs) => madeAt + VALID_PART * endsInMs - UNNOTICED_MS_MAX;

/** @param {() => number} roundTripMs a recent one */
export function createGrantEnds(roundTripMs) {
  /** By lock, for its latest grant. @type {Map<string, End>} */
  const ends = new Map();

  const find = (/** @type {GrantRef} */ lock) => {
    const end = ends.get(keyOf(lock));
    return end?.lock.fencingToken === lock.fencingToken ? end : undefined;
  };

  const endsAt = (/** @type {GrantRef} */ lock) => Math.min(...(find(lock)?.bounds ?? []).map(({ at }) => at));

  /**
   * @param {StatedGrant} lock as the service states it
   * @param {number} madeAt the service made the statement at this moment or later
   * @param {number} askedAt the statement replaces what was known until then
   */
  const learn = (lock, madeAt, askedAt = madeAt) => {
    const { fencingToken, endsInMs } = lock;
    const learnedAt = now();
    const isLatest = fencingToken > (ends.get(keyOf(lock))?.lock.fencingToken ?? 0);
    if (endsInMs !== undefined && isLatest) ends.set(keyOf(lock), { lock: lockRefOf(lock), bounds: [], learnedAt });
    const end = find(lock);
    if (!end) return;
    end.learnedAt = learnedAt;
    end.bounds = end.bounds.filter((bound) => bound.learnedAt > askedAt);
    if (endsInMs !== undefined) end.bounds.push({ at: boundOf(madeAt, endsInMs), learnedAt, isNotice: !!lock.revokedBy });
  };

  return {
    learn,
    /** `Infinity` when no end is known. */
    endsAt,
    /** The answer to a question that is sent from this moment on replaces all bounds. */
    learnedAt: (/** @type {GrantRef} */ lock) => find(lock)?.learnedAt ?? -Infinity,

    /**
     * Why the grant ends then. A notice that was withdrawn counts until the shard has stated the end anew.
     * @param {GrantRef} lock
     * @returns {{ cause: string } & Partial<Revocation>}
     */
    reasonOf(lock) {
      const end = find(lock);
      if (end?.revocation) return { cause: "REVOKED", ...end.revocation };
      return { cause: end?.bounds.some(({ at, isNotice }) => isNotice && at === endsAt(lock)) ? "UNCERTAIN" : "MAX_HOLD" };
    },

    /** Whether the bound may be much earlier than what the service has stated just now. @param {StatedGrant} lock */
    isVague: (lock) =>
      boundOf(now(), lock.endsInMs ?? Infinity) - endsAt(lock) > Math.max(SLACK_MS_MAX, SLACK_PART * (lock.endsInMs ?? 0)),

    /**
     * `LOCK_ENDING` or `LOCK_KEPT`. Nobody knows how long an event was under way, so the end that it states replaces no bound.
     * @param {StatedGrant} event
     */
    onEvent(event) {
      const { endsInMs, revokedBy, reason } = event;
      learn(event, now() - roundTripMs(), endsInMs === undefined ? Infinity : -Infinity);
      const end = find(event);
      if (end) end.revocation = revokedBy ? { revokedBy, reason } : undefined;
    },

    /** Forgets the ends of all other locks. @param {(lock: GrantRef) => boolean} isNeeded */
    retain(isNeeded) {
      for (const [key, { lock }] of ends) if (!isNeeded(lock)) ends.delete(key);
    },
  };
}
