// SPDX-License-Identifier: Apache-2.0
/**
 * The locks that this client may trust, and for how long.
 *
 * A grant is valid from its base for its ttl: nobody else can have the lock before. The base is the moment when the client sent
 * something that the service has proved to have received (protocol.md §2): an acquire or a login that was answered, an acknowledged
 * heartbeat, a question to the shard. It is never valid beyond its latest end (grant-ends.js).
 *
 * | state | what happens | next state |
 * | --- | --- | --- |
 * | (none) | an acquire is answered, and its base leaves enough validity | VALID |
 * | (none) | an acquire is answered, its base is nearly as old as the ttl, or its end is vague | UNPROVEN: the shard is asked first |
 * | UNPROVEN | the shard has answered | VALID |
 * | VALID | the session is resumed, and the lock's shard did not say that it has the lock | DOUBTED: heartbeats prove nothing |
 * | DOUBTED | the shard says that it has it | VALID |
 * | VALID | the wall clock jumps beyond the validity, or a dialog is open for longer | SUSPECT for `ANSWER_MS`: the shard is asked |
 * | SUSPECT | somebody looks at the signal | SUSPECT: `aborted` is true, its listeners are not told yet |
 * | SUSPECT | the shard says that it has it | VALID |
 * | any | the app hands the lock over | LEAVING: the signal is aborted, its listeners are not told yet |
 * | LEAVING | nobody of that name waits | as before |
 * | VALID | the node stops, and promises to keep the locks for `returnMs` | VALID for as long, if that is longer |
 * | any | the validity is over | ended: `UNCERTAIN` |
 * | any | its latest end has come | ended: `MAX_HOLD`, or `REVOKED` after the notice of a take-over |
 * | any | lost, released, replaced, logged out, page hidden | ended: that cause |
 *
 * Reading `aborted` of a signal checks the clocks, so the code of a page that was frozen finds it aborted before any timer has run.
 */
import { VALID_PART, latestJump, now, since, startTimer } from "./clock.js";
import { LockLostError } from "./errors.js";
import { boundOf, createGrantEnds } from "./grant-ends.js";
import { channelKeyOf, keyOf, keysOf, lockRefOf } from "./lock-ref.js";
import { ignore } from "./promises.js";

const VALID_MS_PER_SECOND = 1000 * VALID_PART;
/** A grant is handed out, and needs no question to the shard, when this much of its validity is left. */
const ENOUGH_OF_TTL = 0.75;
const ENOUGH_HEARTBEATS = 1.5;
/** So often the clocks are compared while a lock is held: an app that passes the signal to `fetch` never reads it. */
const CHECK_MS = 500;
const ANSWER_MS = 2000;

/** The signal of a grant: an ordinary one whose `aborted` checks the clocks. */
export const askingSignal = (/** @type {AbortController} */ { signal }, /** @type {() => boolean} */ isOver) => {
  Object.defineProperty(signal, "aborted", { get: isOver, configurable: true });
  signal.throwIfAborted = () => {
    if (signal.aborted) throw signal.reason ?? new LockLostError({ cause: "UNCERTAIN" });
  };
  return signal;
};

/**
 * @typedef {object} Grant
 * @property {any} lock its reference, with the fencing token
 * @property {number} validMs
 * @property {number} base
 * @property {number} receivedAt
 * @property {number} awayUntil the service sent this client away, and keeps the lock until then; 0: it did not
 * @property {boolean} isStated the service states its end; an earlier release does not
 * @property {boolean} isUnproven
 * @property {boolean} isDoubted
 * @property {AbortController} controller
 * @property {Set<(event: any) => void>} listeners told who waits for the lock
 *
 * @typedef {(lock: any, earliest?: number) => Promise<unknown>} AskShard
 * @param {object} options
 * @param {() => number} options.heartbeatMs
 * @param {() => number} options.roundTripMs
 * @param {AskShard} options.askShard
 * @param {(lock: any) => boolean} options.isLeaving
 * @param {() => import("./requests.js").Request[]} options.acquires those without a reply
 */
export function createGrants({ heartbeatMs, roundTripMs, askShard, isLeaving, acquires }) {
  const ends = createGrantEnds(roundTripMs);
  /** @type {Map<string, Grant>} */
  const held = new Map();
  /** The highest fencing token known to have ended, by lock: the loss may arrive before the grant. */
  const endedTokens = new Map();
  /** The latest event that says who waits, by lock. After a reload it comes before the app asks for its grant. */
  const wanted = new Map();
  /** Channels that were unsubscribed, or may have been, by the number of that call: the ttl runs there, whatever the service gets. */
  const unsubscribed = new Map();
  let latestProof = 0;
  let checkedJumpAt = -Infinity;
  /** No grant ends before this moment, for which the timer is set. */
  let checkAt = Infinity;
  /** @type {any} */
  let timer;

  const get = (/** @type {any} */ lock) => held.get(keyOf(lock));
  const locksOf = (/** @type {(grant: Grant) => boolean} */ isMeant) => [...held.values()].filter(isMeant).map(({ lock }) => lock);

  const end = (/** @type {Grant} */ { lock, controller }, /** @type {string} */ cause, more = {}) => {
    held.delete(keyOf(lock));
    wanted.delete(keyOf(lock));
    controller.abort(new LockLostError({ cause, ...more }));
  };

  /** By lock: an acquire of the owner may shorten the hold, from the moment at which it is sent. */
  const pendingCaps = () => {
    /** @type {Map<string, number>} */
    const caps = new Map();
    for (const { sentAt = Infinity, fields } of acquires().filter((acquire) => acquire.fields.maxHoldSeconds > 0)) {
      const cap = boundOf(sentAt, 1000 * fields.maxHoldSeconds);
      for (const key of keysOf(fields)) caps.set(key, Math.min(cap, caps.get(key) ?? Infinity));
    }
    return caps;
  };

  const latestEndOf = (/** @type {Grant} */ { lock, isStated }, /** @type {Map<string, number>} */ caps) => {
    if (!isStated) return Infinity;
    return Math.min(ends.endsAt(lock), caps.get(keyOf(lock)) ?? Infinity);
  };

  /** Ends the grant if its time is over. @returns {{ validMs: number, checkInMs: number }} */
  const review = (/** @type {Grant} */ grant, caps = pendingCaps()) => {
    const provenUntil = Math.max(grant.base + grant.validMs, grant.awayUntil);
    const endsAt = latestEndOf(grant, caps);
    const ms = Math.min(provenUntil, endsAt) - now();
    if (grant.isUnproven) return { validMs: 0, checkInMs: CHECK_MS };
    if (ms > 0) return { validMs: ms, checkInMs: ms };
    // When nothing but a jump of the clock or a dialog has ended the validity, the shard may still answer.
    const { at, ms: jumpMs } = latestJump();
    const suspectMs = Math.min(provenUntil + jumpMs, endsAt <= at ? endsAt + jumpMs : endsAt, at + ANSWER_MS) - now();
    if (suspectMs > 0 && grant.receivedAt < at) return { validMs: 0, checkInMs: suspectMs };
    const { cause, ...more } = provenUntil < endsAt ? { cause: "UNCERTAIN" } : ends.reasonOf(grant.lock);
    end(grant, cause, more);
    return { validMs: 0, checkInMs: Infinity };
  };

  const validForMs = (/** @type {Grant} */ grant) => {
    if (get(grant.lock) !== grant) return 0;
    const { validMs } = review(grant);
    return isLeaving(grant.lock) ? 0 : validMs;
  };

  /** Ends those of the locks' grants that are not valid any more, and sets the timer for the first of the others that may end. */
  const watch = (/** @type {import("./rtm-locks.js").LockRef[]} */ locks) => {
    const caps = pendingCaps();
    let checkInMs = CHECK_MS;
    for (const lock of locks) {
      const grant = get(lock);
      if (grant) checkInMs = Math.min(checkInMs, review(grant, caps).checkInMs);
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

  /** Ends the grants that are not valid any more. Runs before anything else that the SDK does, so it looks at them only when one is due. */
  const check = () => {
    if (now() >= checkAt || latestJump().at > checkedJumpAt || !held.size) checkAll();
  };

  /** The service has these locks for us at `base` or later. */
  const extend = (/** @type {any[]} */ locks, /** @type {number} */ base) => {
    for (const lock of locks) {
      const grant = get(lock);
      const isOnline = lock.ownerOnline ?? !unsubscribed.has(channelKeyOf(lock));
      if (!grant || !isOnline || grant.lock.fencingToken !== lock.fencingToken) continue;
      grant.isDoubted = false;
      grant.base = Math.max(grant.base, base);
    }
  };

  /** The service says, asked at `base`, that these locks are ours, and when they end. */
  const confirm = (/** @type {any[]} */ locks, /** @type {number} */ base) => {
    for (const lock of locks) if (get(lock)?.lock.fencingToken === lock.fencingToken) ends.learn(lock, base);
    extend(locks, base);
    watch(locks);
  };

  /** A grant may outlive an upgrade of the service. */
  const noteStated = (/** @type {any[]} */ locks) => {
    for (const lock of locks) {
      const grant = get(lock);
      if (grant && lock.mode) grant.isStated = true;
    }
  };

  const askForEnd = (/** @type {any} */ lock) => askShard(lock, ends.learnedAt(lock)).catch(ignore);

  /** The grant in a reply, new or the one that the owner has already. */
  const grantOf = (/** @type {any} */ reply, /** @type {number} */ sentAt) => {
    const lock = lockRefOf(reply);
    const known = get(lock);
    if (known && known.lock.fencingToken === lock.fencingToken) return known;
    if (known) end(known, "REPLACED");
    const base = unsubscribed.has(channelKeyOf(lock)) ? -Infinity : Math.max(sentAt, latestProof);
    const validMs = reply.ttl * VALID_MS_PER_SECOND;
    const enoughMs = Math.min(ENOUGH_HEARTBEATS * heartbeatMs(), ENOUGH_OF_TTL * validMs);
    const isStated = !!reply.mode;
    const isUnproven = validMs - since(base) < enoughMs || (isStated && ends.isVague(reply));
    const controller = new AbortController();
    const times = { validMs, base, receivedAt: now(), awayUntil: 0 };
    return { lock, ...times, isStated, isUnproven, isDoubted: false, controller, listeners: new Set() };
  };

  const hasEnded = (/** @type {any} */ lock) => lock.fencingToken <= endedTokens.get(keyOf(lock));

  return {
    endedTokens,
    hasEnded,
    unsubscribed,
    get,
    isHolding: () => held.size > 0,
    isAnyStated: () => [...held.values()].some(({ isStated }) => isStated),
    check,
    confirm,

    /**
     * An acquire is answered, whether or not anybody still waits for it: it may have changed the end of a grant.
     * @param {any[]} locks each with the fields of the reply
     * @param {number} sentAt 0 for the wait of an earlier page, of which only this is known: it ended after this page began
     */
    onAcquired(locks, sentAt) {
      noteStated(locks);
      for (const lock of locks) ends.learn(lock, sentAt && sentAt + VALID_PART * lock.waitedMs, sentAt);
      for (const lock of locks) if (get(lock)?.isStated && ends.isVague(lock)) askForEnd(lock);
      watch(locks);
    },

    /** `LOCK_ENDING` or `LOCK_KEPT`. Only the shard's answer to a question can move an end later. */
    onEndEvent(/** @type {any} */ event) {
      ends.onEvent(event);
      if (get(event)?.isStated && ends.isVague(event)) askForEnd(lockRefOf(event));
      watch([event]);
    },

    /**
     * Makes the reply to an acquire a grant, as the app sees it; later, when the shard must be asked first. Throws when its token is
     * known to have ended.
     * @param {any} reply
     * @param {number} sentAt
     * @param {(event: any) => void} [onWanted]
     */
    add(reply, sentAt, onWanted) {
      const lock = lockRefOf(reply);
      if (hasEnded(lock)) throw new LockLostError({ cause: "LOST" });
      const grant = grantOf(reply, sentAt);
      held.set(keyOf(lock), grant);
      if (onWanted) {
        grant.listeners.add(onWanted);
        const event = wanted.get(keyOf(lock));
        if (event?.fencingToken === lock.fencingToken) onWanted(event);
      }
      extend([lock], Math.max(sentAt, latestProof));
      watch([lock]);
      const forApp = { ...reply, signal: askingSignal(grant.controller, () => !validForMs(grant)), validForMs: () => validForMs(grant) };
      if (!grant.isUnproven) return forApp;
      const onProof = () => {
        grant.isUnproven = false;
        watch([lock]);
        return forApp;
      };
      return askShard(lock, Math.max(sentAt, ends.learnedAt(lock))).then(onProof, onProof);
    },

    onWanted(/** @type {any} */ event) {
      wanted.set(keyOf(event), event);
      get(event)?.listeners.forEach((onWanted) => onWanted(event));
    },

    /** The service has received something that was sent at this moment, and counts the session as online. */
    onProof(/** @type {number} */ sentAt) {
      latestProof = sentAt;
      extend(locksOf((grant) => !grant.isDoubted), sentAt);
      const asked = new Set(acquires().flatMap(({ fields }) => keysOf(fields)));
      ends.retain((lock) => !!get(lock) || asked.has(keyOf(lock)));
    },

    /** The node stops. The service keeps the locks that the latest proof covers until then. */
    onSentAway(/** @type {number} */ until) {
      for (const grant of held.values()) if (grant.base >= latestProof) grant.awayUntil = until;
    },

    /**
     * The session is resumed, and has these locks. Shards that did not answer in time are missing, as are those that no longer know the
     * session. A page before this one may have unsubscribed from any channel.
     * @param {any[]} locks
     * @param {number} sentAt
     * @param {boolean} isNewPage
     */
    onResume(locks, sentAt, isNewPage) {
      if (isNewPage) for (const lock of locks) unsubscribed.set(channelKeyOf(lock), unsubscribed.get(channelKeyOf(lock)) ?? 0);
      latestProof = sentAt;
      for (const grant of held.values()) grant.isDoubted = true;
      noteStated(locks);
      confirm(locks, sentAt);
    },

    /** Doubted locks of a channel that are not among those its shard has. */
    missingIn: (/** @type {any} */ channel, /** @type {any[]} */ locks) =>
      locksOf(({ lock, isDoubted }) => isDoubted && channelKeyOf(lock) === keyOf(channel)
        && !locks.some(({ fencingToken }) => fencingToken === lock.fencingToken)),

    /** Locks that are not among all those of the session. */
    missingAmong(/** @type {any[]} */ locks) {
      const tokens = new Map(locks.map((lock) => [keyOf(lock), lock.fencingToken]));
      return locksOf(({ lock }) => tokens.get(keyOf(lock)) !== lock.fencingToken);
    },

    /** Locks of which the next heartbeat proves nothing, or proves it too late. */
    needingProof: () => locksOf((grant) => grant.isDoubted || validForMs(grant) < ENOUGH_HEARTBEATS * heartbeatMs()),

    /** This grant of the lock ended, or a later one. */
    lose(/** @type {any} */ lock, /** @type {string} */ cause, more = {}) {
      const grant = get(lock);
      if (grant && grant.lock.fencingToken <= lock.fencingToken) end(grant, cause, more);
    },

    /** @returns {any[]} the locks that ended */
    loseAll(/** @type {string} */ cause) {
      const grants = [...held.values()];
      for (const grant of grants) end(grant, cause);
      return grants.map(({ lock }) => lock);
    },
  };
}
