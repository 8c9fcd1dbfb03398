// SPDX-License-Identifier: Apache-2.0
/**
 * The locks and waits of the previous page, in the session that this page has resumed.
 *
 * | state | what happens | next state |
 * | --- | --- | --- |
 * | UNCLAIMED | the app gets the grant of a lock that is held | claimed |
 * | UNCLAIMED | the app asks for the locks of a wait, in its mode | claimed: the same place, a take-over only if this page asks for one |
 * | UNCLAIMED | the app asks for a lock of a wait in another way | given back: out of the queue |
 * | UNCLAIMED | after a reload, the app reads `held` or `waiting` of the login reply | claimed: the app is responsible for all of them |
 * | UNCLAIMED | `RELOAD_CLAIM_MS` after a reload, `VISIT_CLAIM_MS` on another page | given back: released, or out of the queue |
 *
 * So a lock does not travel along unseen when a link leads from one page of a site to the next. What a later login lists and the client
 * does not know, for example because its shard was down at the first one, is treated like the locks of another page.
 */
import { startTimer } from "../base/clock.js";
import { isNotWaiting } from "../base/errors.js";
import { channelKeyIn, channelKeyOf, keyOf, lockRefOf, locksIn, modeOf, repliesIn } from "../base/lock-ref.js";
/** @import { AcquireReply, Fields, Ref, StatedGrant, StatedWait, Timer } from "../base/internal.js" */
/** @import { ChannelRef, LoginReply, TakeOver } from "../rtm-locks.js" */

/** The ttl that a lock has by default: so long it would wait for a page that is offline. */
const RELOAD_CLAIM_MS = 10_000;
/** As the service waits for a tab that was closed. */
const VISIT_CLAIM_MS = 2000;

/** @param {StatedGrant | StatedWait | undefined} entry @returns {entry is StatedWait} */
const isWait = (entry) => !!entry && "requestId" in entry;

/**
 * @param {object} options
 * @param {import("../transport/requests.js").Requests} options.requests
 * @param {(lock: StatedGrant, keep: boolean) => void} options.releaseUnclaimed releases the lock, unless the app has it or gets it
 */
export function createInheritedLocks({ requests, releaseUnclaimed }) {
  /** By lock: its entry of `held` or `waiting`. @type {Map<string, StatedGrant | StatedWait>} */
  const unclaimed = new Map();
  /** By request: the keys of each wait that this page has not claimed, until its end is known. @type {Map<number, string[]>} */
  const waits = new Map();
  /** @type {Set<Timer>} */
  const timers = new Set();

  const clear = () => {
    timers.forEach((timer) => clearTimeout(timer));
    for (const all of [timers, unclaimed, waits]) all.clear();
  };

  /** Takes out the locks for which a request waits, and returns their keys in its order. */
  const takeWait = (/** @type {number} */ id) => {
    const keys = [...unclaimed].filter(([, entry]) => isWait(entry) && entry.requestId === id).map(([key]) => key);
    keys.forEach((key) => unclaimed.delete(key));
    return keys;
  };

  /** A lock that outlives its page stays with the user. @param {StatedGrant | StatedWait} entry */
  const giveUp = (entry) => (isWait(entry) ? requests.cancel(entry, entry.requestId) : releaseUnclaimed(entry, true));

  /** What a wait has got is given back if the wait was given up. @param {number} id @param {StatedGrant[]} granted */
  const endWait = (id, granted) => {
    waits.delete(id);
    const isGivenUp = !takeWait(id).length;
    for (const lock of granted) isGivenUp ? giveUp(lock) : unclaimed.set(keyOf(lock), lock);
  };

  /** @param {StatedGrant[]} held @param {StatedWait[]} waiting @param {number} claimMs @returns the timer that gives them back */
  const add = (held, waiting, claimMs) => {
    const entries = [...held, ...waiting];
    if (!entries.length) return undefined;
    for (const wait of waiting) waits.set(wait.requestId, [...(waits.get(wait.requestId) ?? []), keyOf(wait)]);
    for (const entry of entries) unclaimed.set(keyOf(entry), entry);
    const timer = startTimer(() => {
      timers.delete(timer);
      for (const key of entries.map(keyOf)) {
        const entry = unclaimed.get(key);
        unclaimed.delete(key);
        if (entry) giveUp(entry);
      }
    }, claimMs);
    timers.add(timer);
    return timer;
  };

  /**
   * Makes the wait the take-over that this page asks for, or a plain one. The acquire fails with a refusal of that.
   * @param {StatedWait} wait
   * @param {TakeOver} [takeOver]
   */
  const changeWait = (wait, takeOver) =>
    requests.start("changeWait", { ...lockRefOf(wait), acquireId: wait.requestId, takeOver }, { isPatient: true, deadlineMs: Infinity })
      .promise.catch((error) => {
        const acquire = requests.get(wait.requestId);
        if (acquire && !isNotWaiting(error)) requests.abandon(acquire, error);
      });

  /** The session has these grants. The reply to a wait may have been lost, and nobody repeats its request. @param {StatedGrant[]} held */
  const onHeld = (held = []) => {
    for (const [id, keys] of waits) {
      const granted = held.filter((lock) => keys.includes(keyOf(lock)));
      if (granted.length) endWait(id, granted);
    }
  };

  const allKeys = () => [...unclaimed.keys(), ...[...waits.values()].flat()];

  return {
    keys: allKeys,
    clear,
    onHeld,
    isEmpty: () => !unclaimed.size,

    /** @param {ChannelRef} channel */
    hasIn: (channel) => allKeys().some((key) => channelKeyIn(key) === channelKeyOf(channel)),

    /** Takes over from the page before. @param {LoginReply} reply @param {boolean} isReload */
    inherit(reply, isReload) {
      const { held = [], waiting = [] } = reply;
      clear();
      const timer = add(held, waiting, isReload ? RELOAD_CLAIM_MS : VISIT_CLAIM_MS);
      if (!isReload) return;
      for (const [name, list] of Object.entries({ held, waiting }))
        Object.defineProperty(reply, name, { get: () => (clearTimeout(timer), list), enumerable: true });
    },

    /**
     * The app acquires these locks, one or several.
     * @param {Fields} fields of the request
     * @returns {{ id: number, sends: number, sentAt: number } | undefined} the request that waits for the same already, whose place it
     * inherits. It was sent before this page began
     */
    claim(fields) {
      const keys = locksIn(fields).map(keyOf);
      for (const key of keys) {
        const wait = unclaimed.get(key);
        if (!isWait(wait)) continue;
        // An earlier release states neither the mode nor a take-over.
        const { requestId: id, mode, takeOver } = wait;
        const isSame = `${takeWait(id)}` === `${keys}` && fields.retry && (!mode || mode === modeOf(fields));
        if (!isSame) {
          giveUp(wait);
          continue;
        }
        waits.delete(id);
        if (mode && (takeOver || fields.takeOver)) changeWait(wait, fields.takeOver);
        return { id, sends: 1, sentAt: 0 };
      }
      return undefined;
    },

    /** The app has the lock, or has released it. */
    forget: (/** @type {Ref} */ lock) => void unclaimed.delete(keyOf(lock)),

    /** Any reply. One to a request of the page before ends its wait. @param {AcquireReply & { id: number }} reply */
    onReply(reply) {
      if (waits.has(reply.id)) endWait(reply.id, reply.errorCode ? [] : repliesIn(reply));
    },

    /**
     * A later login of this page.
     * @param {LoginReply} reply
     * @param {(lock: StatedGrant) => boolean} isKnown
     */
    onResume({ held = [], waiting = [] }, isKnown) {
      const awaited = new Set([...waits.values()].flat());
      onHeld(held);
      const unknownLocks = held.filter((lock) => !isKnown(lock) && !unclaimed.has(keyOf(lock)) && !awaited.has(keyOf(lock)));
      add(unknownLocks, waiting.filter(({ requestId }) => !requests.get(requestId) && !waits.has(requestId)), VISIT_CLAIM_MS);
    },
  };
}

/** @typedef {ReturnType<typeof createInheritedLocks>} InheritedLocks */
