// SPDX-License-Identifier: Apache-2.0
/**
 * The locks that this client may trust, and for how long.
 *
 * A grant is valid from its base for its ttl: nobody else can have the lock before. The base is the moment when the client sent
 * something that the service has proved to have received (PROTOCOL.md §2): an acquire or a login that was answered, an acknowledged
 * heartbeat, a question to the shard.
 *
 * | state | what happens | next state |
 * | --- | --- | --- |
 * | (none) | an acquire is answered, and its base leaves enough validity | VALID |
 * | (none) | an acquire is answered, its base is nearly as old as the ttl | UNPROVEN: the shard is asked first |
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
 * | any | lost, released, replaced, logged out, page hidden | ended: that cause |
 *
 * Reading `aborted` of a signal checks the clocks, so the code of a page that was frozen finds it aborted before any timer has run.
 */
import { latestJump, now, since, startTimer } from "./clock.js";
import { LockLostError } from "./errors.js";
import { channelKeyOf, keyOf, lockRefOf } from "./lock-ref.js";
import { ignore } from "./promises.js";

/** Clocks differ in speed, timers are late. */
export const VALID_PART = 0.98;
const VALID_MS_PER_TTL_SECOND = 1000 * VALID_PART;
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
 * @property {number} awayUntil the service sent this client away, and keeps the lock until then; 0: it did not
 * @property {boolean} isUnproven
 * @property {boolean} isDoubted
 * @property {AbortController} controller
 * @property {Set<(event: any) => void>} listeners told who waits for the lock
 *
 * @typedef {(lock: any, earliest?: number) => Promise<unknown>} AskShard
 * @param {{ heartbeatMs: () => number, askShard: AskShard, isLeaving: (lock: any) => boolean }} options
 */
export function createGrants({ heartbeatMs, askShard, isLeaving }) {
  /** @type {Map<string, Grant>} */
  const held = new Map();
  /** The highest fencing token known to have ended, by lock: the loss may arrive before the grant. */
  const endedTokens = new Map();
  /** The latest event that says who waits, by lock. After a reload it comes before the app asks for its grant. */
  const wanted = new Map();
  /** Channels that were unsubscribed, or may have been, by the id of that request: the ttl runs there, whatever the service receives. */
  const unsubscribed = new Map();
  let latestProof = 0;
  let checkedJumpAt = -Infinity;
  /** @type {any} */
  let timer;

  const get = (/** @type {any} */ lock) => held.get(keyOf(lock));
  const locksOf = (/** @type {(grant: Grant) => boolean} */ isMeant) => [...held.values()].filter(isMeant).map(({ lock }) => lock);

  const end = (/** @type {Grant} */ { lock, controller }, /** @type {string} */ cause, more = {}) => {
    held.delete(keyOf(lock));
    wanted.delete(keyOf(lock));
    controller.abort(new LockLostError({ cause, ...more }));
  };

  const validForMs = (/** @type {Grant} */ grant) => {
    if (get(grant.lock) !== grant) return 0;
    const ms = Math.max(grant.base + grant.validMs, grant.awayUntil) - now();
    if (ms <= 0 && !grant.isUnproven && !isSuspect(ms)) end(grant, "UNCERTAIN");
    return isLeaving(grant.lock) ? 0 : Math.max(0, ms);
  };

  /** Whether nothing but a jump of the clock or a dialog has ended the validity, just now. */
  const isSuspect = (/** @type {number} */ ms) => ms + latestJump().ms > 0 && since(latestJump().at) < ANSWER_MS;

  /** Ends the grants that are not valid any more. Runs before anything else that the SDK does. */
  const check = () => {
    clearTimeout(timer);
    const left = [...held.values()].filter(({ isUnproven }) => !isUnproven).map(validForMs);
    if (!held.size || !left.length) return;
    timer = startTimer(check, Math.min(CHECK_MS, ...left.map((ms) => ms || CHECK_MS)));
    if (latestJump().at <= checkedJumpAt) return;
    checkedJumpAt = latestJump().at;
    const awakeAt = now();
    for (const lock of locksOf(() => true)) askShard(lock, awakeAt).catch(ignore);
  };

  /** The service says, asked at `base`, that these locks are ours. */
  const confirm = (/** @type {any[]} */ locks, /** @type {number} */ base) => {
    for (const lock of locks) {
      const grant = get(lock);
      const isOnline = lock.ownerOnline ?? !unsubscribed.has(channelKeyOf(lock));
      if (!grant || !isOnline || grant.lock.fencingToken !== lock.fencingToken) continue;
      grant.isDoubted = false;
      grant.base = Math.max(grant.base, base);
    }
  };

  /** The grant of this lock, new or the one that the owner has already. */
  const grantOf = (/** @type {any} */ lock, /** @type {number} */ ttl, /** @type {number} */ sentAt) => {
    const known = get(lock);
    if (known && known.lock.fencingToken === lock.fencingToken) return known;
    if (known) end(known, "REPLACED");
    const base = unsubscribed.has(channelKeyOf(lock)) ? -Infinity : Math.max(sentAt, latestProof);
    const validMs = ttl * VALID_MS_PER_TTL_SECOND;
    const enoughMs = Math.min(ENOUGH_HEARTBEATS * heartbeatMs(), ENOUGH_OF_TTL * validMs);
    const isUnproven = validMs - since(base) < enoughMs;
    return { lock, validMs, base, awayUntil: 0, isUnproven, isDoubted: false, controller: new AbortController(), listeners: new Set() };
  };

  return {
    endedTokens,
    unsubscribed,
    get,
    isHolding: () => held.size > 0,
    check,
    confirm,

    /**
     * Makes the reply to an acquire a grant, as the app sees it; later, when the shard must be asked first. Throws when its token is
     * known to have ended.
     * @param {any} reply
     * @param {number} sentAt
     * @param {(event: any) => void} [onWanted]
     */
    add(reply, sentAt, onWanted) {
      const lock = lockRefOf(reply);
      if (lock.fencingToken <= endedTokens.get(keyOf(lock))) throw new LockLostError({ cause: "LOST" });
      const grant = grantOf(lock, reply.ttl, sentAt);
      held.set(keyOf(lock), grant);
      if (onWanted) {
        grant.listeners.add(onWanted);
        const event = wanted.get(keyOf(lock));
        if (event?.fencingToken === lock.fencingToken) onWanted(event);
      }
      confirm([lock], Math.max(sentAt, latestProof));
      check();
      const forApp = { ...reply, signal: askingSignal(grant.controller, () => !validForMs(grant)), validForMs: () => validForMs(grant) };
      if (!grant.isUnproven) return forApp;
      const onProof = () => {
        grant.isUnproven = false;
        check();
        return forApp;
      };
      return askShard(lock, sentAt).then(onProof, onProof);
    },

    onWanted(/** @type {any} */ event) {
      wanted.set(keyOf(event), event);
      get(event)?.listeners.forEach((onWanted) => onWanted(event));
    },

    /** The service has received something that was sent at this moment, and counts the session as online. */
    onProof(/** @type {number} */ sentAt) {
      latestProof = sentAt;
      confirm(locksOf((grant) => !grant.isDoubted), sentAt);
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
      confirm(locks, sentAt);
    },

    /** Doubted locks of a channel that are not among those its shard has. */
    missingIn: (/** @type {any} */ channel, /** @type {any[]} */ locks) =>
      locksOf(({ lock, isDoubted }) => isDoubted && channelKeyOf(lock) === keyOf(channel)
        && !locks.some(({ fencingToken }) => fencingToken === lock.fencingToken)),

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
