// SPDX-License-Identifier: Apache-2.0
/**
 * Tracks the grants that this client holds, and how long each is safe to use.
 *
 * A grant is valid for its ttl, counted from `validFrom`; nobody else can get the lock during that time. `validFrom` is the moment at which
 * the client sent something that the service is known to have received (protocol/sessions.md#heartbeats): an answered acquire or login, an
 * acknowledged heartbeat, or a query of the shard. A grant is never valid beyond the end that a maximum hold time or a take-over sets
 * (grant-ends.js).
 *
 * | state | what happens | next state |
 * | --- | --- | --- |
 * | (none) | an acquire is answered, and enough validity is left | VALID |
 * | (none) | an acquire is answered, but little validity is left, or its latest end is imprecise | UNPROVEN: the shard is asked first |
 * | UNPROVEN | the shard has answered, or has issued the grant's first ticket | VALID |
 * | VALID | the session is resumed, and the lock's shard has not confirmed the grant | DOUBTED: heartbeats do not extend it |
 * | DOUBTED | the shard confirms the grant | VALID |
 * | VALID | the validity runs out during a jump of the wall clock or a blocking dialog | SUSPECT for `ANSWER_MS`: the shard is asked |
 * | SUSPECT | the app reads the signal | SUSPECT: `aborted` is true, its listeners are not told yet |
 * | SUSPECT | the shard confirms the grant | VALID |
 * | any | the app hands the lock over | LEAVING: the signal is aborted, its listeners are not told yet |
 * | any | a copy of the frozen tab adopts the session | LEAVING, until the page wakes and ends the grant |
 * | LEAVING | the hand-over is refused because that user is not waiting | as before |
 * | VALID | the node stops, and promises to keep the locks for `returnMs` | VALID for at least that time |
 * | any | the validity is over | ended: `UNCERTAIN` |
 * | any | its latest end has come | ended: `MAX_HOLD` or `DEADLINE`, or `REVOKED` after the notice of a take-over |
 * | any | lost, released, replaced, logged out, page hidden | ended: that cause |
 *
 * After an unsubscribe, the service may be counting down the ttl of the channel's locks. Heartbeats then extend a grant only once the shard
 * has confirmed that the countdown has stopped.
 *
 * Reading `aborted` of a signal checks the clocks, so the code of a page that was frozen finds it aborted before any timer has run.
 */
import { VALID_PART, latestJump, now, startTimer } from "../base/clock.js";
import { LockLostError, endingOf, forbidsRetry } from "../base/errors.js";
import { forEachListener } from "../base/events.js";
import { channelKeyIn, channelKeyOf, keyOf, lockOfKey, lockRefOf } from "../base/lock-ref.js";
import { abort, ignore } from "../base/promises.js";
import { boundOf, createGrantEnds } from "./grant-ends.js";
/** @import { Acquired, AskedTicket, GrantRef, Ref, StatedGrant, Timer } from "../base/internal.js" */
/** @import * as Api from "../rtm-locks.js" */
/** @import { FirstTicket } from "./confirmer.js" */

const VALID_MS_PER_SECOND = 1000 * VALID_PART;
/**
 * A new grant must remain valid for this fraction of its ttl, or for `ENOUGH_HEARTBEATS` heartbeat intervals. Otherwise the client asks the
 * shard to confirm it before the app gets it.
 */
const ENOUGH_OF_TTL = 0.75;
const ENOUGH_HEARTBEATS = 1.5;
/** How often the clocks are checked while a lock is held. An app that only passes the signal to `fetch` never triggers a check itself. */
const CHECK_MS = 500;
const ANSWER_MS = 2000;

/**
 * Returns the controller's signal, modified so that reading `aborted` calls `isOver`. An expired grant thus appears as aborted even before
 * any timer has fired.
 */
export const askingSignal = (/** @type {AbortController} */ { signal }, /** @type {() => boolean} */ isOver) => {
  Object.defineProperty(signal, "aborted", { get: isOver, configurable: true });
  signal.throwIfAborted = () => {
    if (signal.aborted) throw signal.reason ?? new LockLostError({ cause: "UNCERTAIN" });
  };
  return signal;
};

/**
 * @typedef {object} Grant
 * @property {GrantRef} lock
 * @property {number} validMs
 * @property {number} validFrom the time from which `validMs` counts
 * @property {number} receivedAt
 * @property {number} awayUntil when the reconnect window after a node's shutdown ends, or 0; the service keeps the lock until then
 * @property {number} onlineAt when the latest query was sent to which the shard replied that the ttl is not running
 * @property {boolean} hasDeadline
 * @property {boolean} isUnproven the shard is being asked to confirm the grant before the app gets it
 * @property {boolean} needsRecheck the shard has not confirmed the grant since the session was resumed
 * @property {AskedTicket} [firstTicket] if the acquire has asked for one
 * @property {AbortController} controller
 * @property {Set<(event: Api.LockWantedEvent) => void>} listeners are told who is waiting for the lock
 * @property {() => void} [onEndChange] called when the service has reported on the grant's latest end
 *
 * @typedef {Api.LockLostError["detail"]} Ending
 * @typedef {(lock: GrantRef, error: LockLostError, endsAt: number, abortSignal: () => void) => void} OnEnd `endsAt`: its latest end
 *
 * @param {object} options
 * @param {() => number} options.heartbeatMs
 * @param {() => number} options.roundTripMs
 * @param {() => boolean} options.isLoginPartial a shard was down at the latest login, so heartbeats say nothing about its locks
 * @param {(lock: GrantRef, earliest?: number) => Promise<unknown>} options.askShard
 * @param {(lock: GrantRef) => boolean} options.isLeaving
 * @param {(lock: Ref) => import("../transport/requests.js").Request[]} options.acquiresOf its acquires that are sent and unanswered
 * @param {OnEnd} options.onEnd
 */
export function createGrants({ heartbeatMs, roundTripMs, isLoginPartial, askShard, isLeaving, acquiresOf, onEnd }) {
  const ends = createGrantEnds(roundTripMs);
  /** @type {Map<string, Grant>} */
  const held = new Map();
  /**
   * The latest `LOCK_LOST` event of each lock. It is needed because the event may arrive before the reply that grants the lock.
   * @type {Map<string, GrantRef & Ending>}
   */
  const losses = new Map();
  /**
   * The latest `LOCK_WANTED` event of each lock, for `onWanted` listeners that are added later. After a reload, the event arrives before
   * the app has acquired the lock again.
   * @type {Map<string, Api.LockWantedEvent>}
   */
  const wanted = new Map();
  /**
   * The channels that are or may be unsubscribed, each with the latest moment at which that can have happened. An unsubscribe starts the
   * ttl of the channel's locks, so heartbeats alone no longer extend their grants.
   * @type {Map<string, number>}
   */
  const unsubscribed = new Map();
  let sessionConfirmedAt = 0;
  /** Whether a shard was down at every login of this page so far. If so, the next login may list more locks of the previous page. */
  let mayInheritMore = false;
  let checkedJumpAt = -Infinity;
  /** When `timer` next checks for expired grants. No grant expires before then. */
  let checkAt = Infinity;
  /** @type {Timer} */
  let timer;

  const get = (/** @type {Ref} */ lock) => held.get(keyOf(lock));
  const locksOf = (/** @type {(grant: Grant) => boolean} */ isMeant) => [...held.values()].filter(isMeant).map(({ lock }) => lock);

  const end = (/** @type {Grant} */ { lock, controller }, /** @type {Ending} */ ending) => {
    const error = new LockLostError(ending);
    held.delete(keyOf(lock));
    wanted.delete(keyOf(lock));
    onEnd(lock, error, ends.endsAt(lock), () => abort(controller, error));
  };

  /**
   * An unanswered acquire with `maxHoldSeconds` may end the grant too. If the owner acquires its lock again with a shorter limit, the
   * service applies that limit before the client gets the reply.
   */
  const latestEndOf = (/** @type {Grant} */ { lock }) => {
    const caps = acquiresOf(lock).map(({ sentAt = Infinity, fields }) => boundOf(sentAt, 1000 * (fields.maxHoldSeconds ?? Infinity)));
    return Math.min(ends.endsAt(lock), ...caps);
  };

  const provenUntilOf = (/** @type {Grant} */ { validFrom, validMs, awayUntil }) => Math.max(validFrom + validMs, awayUntil);

  /** The cause to report when the grant reaches its time limit: the maximum hold time, a deadline or a take-over. @param {Grant} grant */
  const reasonOf = ({ lock, hasDeadline }) => {
    const reason = ends.reasonOf(lock);
    return hasDeadline && reason.cause === "MAX_HOLD" ? { cause: "DEADLINE" } : reason;
  };

  /** Ends the grant if its time is over. @returns {{ validMs: number, checkInMs: number }} */
  const review = (/** @type {Grant} */ grant) => {
    const provenUntil = provenUntilOf(grant);
    const endsAt = latestEndOf(grant);
    const ms = Math.min(provenUntil, endsAt) - now();
    if (grant.isUnproven) return { validMs: 0, checkInMs: CHECK_MS };
    if (ms > 0) return { validMs: ms, checkInMs: ms };
    // If the validity ran out only because the clock jumped or a dialog was open, give the shard time to confirm the grant.
    const { at, ms: jumpMs } = latestJump();
    const suspectMs = Math.min(provenUntil + jumpMs, endsAt <= at ? endsAt + jumpMs : endsAt, at + ANSWER_MS) - now();
    if (suspectMs > 0 && grant.receivedAt < at) return { validMs: 0, checkInMs: suspectMs };
    end(grant, provenUntil < endsAt ? { cause: "UNCERTAIN" } : reasonOf(grant));
    return { validMs: 0, checkInMs: Infinity };
  };

  const validForMs = (/** @type {Grant} */ grant) => {
    if (get(grant.lock) !== grant) return 0;
    const { validMs } = review(grant);
    return isLeaving(grant.lock) ? 0 : validMs;
  };

  /** Ends the expired grants of these locks, and sets the timer for the earliest possible end of the others. */
  const watch = (/** @type {Ref[]} */ locks) => {
    let checkInMs = CHECK_MS;
    for (const lock of locks) {
      const grant = get(lock);
      if (grant) checkInMs = Math.min(checkInMs, review(grant).checkInMs);
    }
    if (!held.size) return;
    if (now() + checkInMs < checkAt) {
      checkAt = now() + checkInMs;
      clearTimeout(timer);
      timer = startTimer(checkAll, checkInMs);
    }
    if (latestJump().at <= checkedJumpAt) return;
    checkedJumpAt = latestJump().at;
    const awakeAt = now();
    for (const lock of locksOf(() => true)) askShard(lock, awakeAt).catch(ignore);
  };

  const checkAll = () => {
    clearTimeout(timer);
    checkAt = Infinity;
    if (held.size) watch(locksOf(() => true));
  };

  /** Ends expired grants. The SDK calls this before everything that it does, so it returns at once unless a check is due. */
  const check = () => {
    if (now() >= checkAt || latestJump().at > checkedJumpAt || !held.size) checkAll();
  };

  const isTtlStopped = (/** @type {Grant} */ { lock, onlineAt }) => onlineAt > (unsubscribed.get(channelKeyOf(lock)) ?? -Infinity);

  /**
   * Restarts the validity of these grants from `validFrom`, the time at which the client sent a frame whose answer shows that it still
   * holds them.
   */
  const extend = (/** @type {StatedGrant[]} */ locks, /** @type {number} */ validFrom) => {
    for (const lock of locks) {
      const grant = get(lock);
      if (grant?.lock.fencingToken !== lock.fencingToken) continue;
      if (lock.ownerOnline) grant.onlineAt = Math.max(grant.onlineAt, validFrom);
      if (!(lock.ownerOnline ?? isTtlStopped(grant))) continue;
      grant.needsRecheck = false;
      grant.validFrom = Math.max(grant.validFrom, validFrom);
    }
  };

  /** Checks these grants again and tells their listeners, after the service has reported when they end. */
  const watchAnew = (/** @type {Ref[]} */ locks) => {
    watch(locks);
    for (const lock of locks) get(lock)?.onEndChange?.();
  };

  /** Handles the reply to a query that was sent at `validFrom`. It confirms these grants, and says when they end. */
  const confirm = (/** @type {StatedGrant[]} */ locks, /** @type {number} */ validFrom) => {
    for (const lock of locks) if (get(lock)?.lock.fencingToken === lock.fencingToken) ends.learn(lock, validFrom);
    extend(locks, validFrom);
    watchAnew(locks);
  };

  const askIfVague = (/** @type {StatedGrant} */ lock) => {
    if (get(lock) && ends.isVague(lock)) askShard(lockRefOf(lock), ends.learnedAt(lock)).catch(ignore);
  };

  /**
   * The time from which a new grant's ttl counts: when its acquire was sent, or a later heartbeat or login that the service has
   * acknowledged.
   */
  const validFromOf = (/** @type {number} */ sentAt) => (isLoginPartial() ? sentAt : Math.max(sentAt, sessionConfirmedAt));

  /** The earliest `validFrom` that leaves a new grant enough validity. */
  const earliestValidFrom = (/** @type {number} */ validMs) =>
    now() - validMs + Math.min(ENOUGH_HEARTBEATS * heartbeatMs(), ENOUGH_OF_TTL * validMs);

  /**
   * The grant that a reply describes: either a new one, or the one that the client already has.
   * @param {Acquired} reply @param {number} sentAt @returns {Grant}
   */
  const grantOf = (reply, sentAt) => {
    const lock = lockRefOf(reply);
    const known = get(lock);
    if (known && known.lock.fencingToken === lock.fencingToken) return known;
    if (known) end(known, { cause: "REPLACED" });
    const validFrom = unsubscribed.has(channelKeyOf(lock)) ? -Infinity : validFromOf(sentAt);
    const validMs = reply.ttl * VALID_MS_PER_SECOND;
    const isUnproven = validFrom < earliestValidFrom(validMs) || ends.isVague(reply);
    const controller = new AbortController();
    const times = { validMs, validFrom, receivedAt: now(), awayUntil: 0, onlineAt: 0 };
    const hasDeadline = reply.renewable === false;
    return { lock, ...times, hasDeadline, isUnproven, needsRecheck: false, controller, listeners: new Set() };
  };

  /** Ends the lock's grant, unless its fencing token is higher than the given one. @param {GrantRef} lock @param {Ending} ending */
  const lose = (lock, ending) => {
    const grant = get(lock);
    if (grant && grant.lock.fencingToken <= lock.fencingToken) end(grant, ending);
  };

  /**
   * The earliest time at which any grant has only this fraction of its validity left. The client uses this to decide when to fail over, so
   * grants that another node's heartbeats would not extend are ignored.
   */
  const firstWithValidityLeft = (/** @type {number} */ part) => [...held.values()]
    .filter((grant) => !grant.isUnproven && isTtlStopped(grant))
    .reduce((first, grant) => Math.min(first, provenUntilOf(grant) - part * grant.validMs), Infinity);

  return {
    get,
    lose,
    isHolding: () => held.size > 0,
    check,
    confirm,

    /**
     * Whether the grant has ended for good. `signal.aborted` alone is also true while the client is checking a grant that may still be
     * valid.
     * @param {Api.GrantSignal} grant
     */
    hasEnded: ({ signal }) => signal.aborted && !!signal.reason,

    /**
     * Forgets everything about the locks and channels that are neither held nor in use.
     * @param {(lock: Ref) => boolean} isInUse whether the session may have or get the lock
     * @param {(channel: Api.ChannelRef) => boolean} isChannelInUse
     */
    retain(isInUse, isChannelInUse) {
      const isNeeded = (/** @type {Ref} */ lock) => !!get(lock) || isInUse(lock);
      for (const byLock of [losses, wanted]) for (const [key, event] of byLock) if (!isNeeded(event)) byLock.delete(key);
      const heldChannels = new Set([...held.keys()].map(channelKeyIn));
      for (const key of unsubscribed.keys()) if (!heldChannels.has(key) && !isChannelInUse(lockOfKey(key))) unsubscribed.delete(key);
      ends.retain(isNeeded);
    },

    /**
     * When and why a grant ends at the latest, or undefined if it has no time limit.
     * @param {GrantRef} lock
     * @returns {{ at: number } & Ending | undefined}
     */
    endOf(lock) {
      const grant = get(lock);
      return grant && ends.endsAt(lock) < Infinity ? { at: ends.endsAt(lock), ...reasonOf(grant) } : undefined;
    },

    /** @param {GrantRef & Ending} event `LOCK_LOST` */
    onLost(event) {
      losses.set(keyOf(event), event);
      lose(event, endingOf(event));
    },

    onSubscribed: (/** @type {Api.ChannelRef} */ channel) => void unsubscribed.delete(channelKeyOf(channel)),
    onUnsubscribing: (/** @type {Api.ChannelRef} */ channel) => void unsubscribed.set(channelKeyOf(channel), Infinity),

    /** @param {Api.ChannelRef} channel @param {boolean} hadLocks whether the session may have had locks in the channel */
    onUnsubscribed(channel, hadLocks) {
      if (hadLocks) unsubscribed.set(channelKeyOf(channel), now());
      else unsubscribed.delete(channelKeyOf(channel));
    },

    /**
     * Handles the reply to an acquire, even if nobody is waiting for it any more, because it may have changed the end of a grant.
     * @param {Acquired[]} locks each with the fields of the reply
     * @param {number} sentAt when the acquire was sent, or 0 (the time of this page's load) if an earlier page of the tab sent it
     */
    onAcquired(locks, sentAt) {
      for (const lock of locks) ends.learn(lock, sentAt && sentAt + VALID_PART * lock.waitedMs, sentAt);
      locks.forEach(askIfVague);
      watchAnew(locks);
    },

    /** Handles `LOCK_ENDING` and `LOCK_KEPT`. An event cannot postpone an end; only the shard's reply to a query can. */
    onEndEvent(/** @type {StatedGrant} */ event) {
      ends.onEvent(event);
      askIfVague(event);
      watchAnew([event]);
    },

    /**
     * Turns the reply to an acquire into the grant that the app sees. Returns a promise if the shard has to confirm the grant first. Throws
     * if the grant is already known to have ended.
     * @param {Acquired & Pick<Api.Grant, "changedHands" | "ticket" | "handOver">} reply
     * @param {number} sentAt
     * @param {{ onWanted?: Api.AcquireOptions["onWanted"], onAdded?: () => void, firstTicket?: FirstTicket }} [options]
     * @returns {Api.Grant | Promise<Api.Grant>}
     */
    add(reply, sentAt, { onWanted, onAdded, firstTicket } = {}) {
      const lock = lockRefOf(reply);
      const loss = losses.get(keyOf(lock));
      if (loss && lock.fencingToken <= loss.fencingToken) throw new LockLostError(forbidsRetry(loss) ? endingOf(loss) : { cause: "LOST" });
      const grant = grantOf(reply, sentAt);
      held.set(keyOf(lock), grant);
      onAdded?.();
      if (onWanted) {
        grant.listeners.add(onWanted);
        const event = wanted.get(keyOf(lock));
        if (event?.fencingToken === lock.fencingToken) onWanted(event);
      }
      extend([lock], validFromOf(sentAt));
      watch([lock]);
      const forApp = { ...reply, signal: askingSignal(grant.controller, () => !validForMs(grant)), validForMs: () => validForMs(grant) };
      const proofFrom = ends.isVague(reply) ? now() : earliestValidFrom(grant.validMs);
      grant.firstTicket = firstTicket?.(reply, grant.isUnproven ? proofFrom : -Infinity);
      grant.firstTicket?.promise.catch(ignore);
      // A ticket that was requested with the login does not show that an inherited ttl has stopped, so heartbeats would not count.
      const askLater = () => get(lock) === grant && !isTtlStopped(grant) && askShard(lock).catch(ignore);
      if (grant.firstTicket && !isTtlStopped(grant)) startTimer(askLater, ANSWER_MS);
      if (!grant.isUnproven) return forApp;
      const onAnswer = () => {
        grant.isUnproven = false;
        watch([lock]);
        return forApp;
      };
      const ask = () => askShard(lock, Math.max(sentAt, ends.learnedAt(lock)));
      const confirmation = grant.firstTicket?.promise.catch(() => get(lock) === grant && ask()) ?? ask();
      return confirmation.then(onAnswer, onAnswer);
    },

    onWanted(/** @type {Api.LockWantedEvent} */ event) {
      wanted.set(keyOf(event), event);
      forEachListener(get(event)?.listeners, (onWanted) => onWanted(event));
    },

    /**
     * Extends the grants, because the service has acknowledged a frame that was sent at `sentAt`, which proves that the session was online
     * then.
     */
    onHeartbeatAcknowledged(/** @type {number} */ sentAt) {
      sessionConfirmedAt = sentAt;
      extend(locksOf((grant) => !grant.needsRecheck), sentAt);
    },

    /**
     * Called when the node is shutting down, and promises to keep the locks until `until`. This applies only to grants that the last
     * acknowledged heartbeat or login has extended.
     */
    onReconnectWindow(/** @type {number} */ until) {
      for (const grant of held.values()) if (grant.validFrom >= sessionConfirmedAt) grant.awayUntil = until;
    },

    /**
     * Called when a login has resumed the session. The grants in `held` are confirmed. The others stay in doubt, because the list lacks the
     * locks of shards that did not answer in time or no longer know the session. A new page also treats the channels in `held` as
     * unsubscribed, because the previous page may have unsubscribed, which starts the ttl of their locks.
     * @param {Api.LoginReply} reply
     * @param {number} sentAt
     * @param {boolean} isNewPage
     */
    onResume({ held: locks = [], partial }, sentAt, isNewPage) {
      if (isNewPage || mayInheritMore) {
        for (const key of locks.map(channelKeyOf)) unsubscribed.set(key, Math.max(now(), unsubscribed.get(key) ?? 0));
        mayInheritMore = !!partial;
      }
      sessionConfirmedAt = sentAt;
      for (const grant of held.values()) grant.needsRecheck = true;
      confirm(locks, sentAt);
    },

    /** Returns the channel's grants that have been unconfirmed since the session was resumed, and are missing from the shard's list. */
    missingIn: (/** @type {Api.ChannelRef} */ channel, /** @type {StatedGrant[]} */ locks) =>
      locksOf(({ lock, needsRecheck }) => needsRecheck && channelKeyOf(lock) === channelKeyOf(channel)
        && !locks.some(({ fencingToken }) => fencingToken === lock.fencingToken)),

    /** The grants that are missing from this complete list of the session's grants. */
    missingAmong(/** @type {StatedGrant[]} */ locks) {
      const tokens = new Map(locks.map((lock) => [keyOf(lock), lock.fencingToken]));
      return locksOf(({ lock }) => tokens.get(keyOf(lock)) !== lock.fencingToken);
    },

    /** The grants that the next heartbeat will not extend, or will extend too late. */
    needingConfirmation() {
      const neededUntil = now() + ENOUGH_HEARTBEATS * heartbeatMs();
      return locksOf((grant) => grant.needsRecheck || provenUntilOf(grant) < Math.min(neededUntil, ends.endsAt(grant.lock)));
    },

    halfValidAt: () => firstWithValidityLeft(0.5),
    validUntil: () => firstWithValidityLeft(0),

    /** @returns {GrantRef[]} the locks that ended */
    loseAll(/** @type {string} */ cause) {
      const grants = [...held.values()];
      for (const grant of grants) if (get(grant.lock) === grant) end(grant, { cause });
      return grants.map(({ lock }) => lock);
    },
  };
}

/** @typedef {ReturnType<typeof createGrants>} Grants */
