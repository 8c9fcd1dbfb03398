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
 * So a lock does not travel along unseen when a link leads from one page of a site to the next.
 */
import { startTimer } from "./clock.js";
import { isNotWaiting } from "./errors.js";
import { keyOf, lockRefOf, locksIn, modeOf, repliesIn } from "./lock-ref.js";

/** The ttl that a lock has by default: so long it would wait for a page that is offline. */
const RELOAD_CLAIM_MS = 10_000;
/** As the service waits for a tab that was closed. */
const VISIT_CLAIM_MS = 2000;

/**
 * @param {object} options
 * @param {ReturnType<typeof import("./requests.js").createRequests>} options.requests
 * @param {(lock: any, keep: boolean) => void} options.giveBack releases the lock, unless the app has it or gets it
 */
export function createInheritedLocks({ requests, giveBack }) {
  /** By lock: its entry of `held` or `waiting`. @type {Map<string, any>} */
  const unclaimed = new Map();
  /** By request: the keys of each wait that this page has not claimed, until its end is known. @type {Map<number, string[]>} */
  const waits = new Map();
  /** @type {any} */
  let timer;

  const clear = () => {
    clearTimeout(timer);
    unclaimed.clear();
    waits.clear();
  };

  /** Takes out the locks for which a request waits, and returns their keys in its order. */
  const takeWait = (/** @type {number} */ id) => {
    const keys = [...unclaimed.keys()].filter((key) => unclaimed.get(key).requestId === id);
    keys.forEach((key) => unclaimed.delete(key));
    return keys;
  };

  /** A lock that outlives its page stays with the user. */
  const giveUp = (/** @type {any} */ lock) => {
    if (!lock.requestId) return giveBack(lock, lock.keptMs > 0);
    requests.cancel(lock, lock.requestId);
  };

  /** What a wait has got is given back if the wait was given up. @param {number} id @param {any[]} granted */
  const endWait = (id, granted) => {
    waits.delete(id);
    const isGivenUp = !takeWait(id).length;
    for (const lock of granted) isGivenUp ? giveUp(lock) : unclaimed.set(keyOf(lock), lock);
  };

  const giveAllBack = () => {
    unclaimed.forEach(giveUp);
    unclaimed.clear();
  };

  /** Makes the wait the take-over that this page asks for, or a plain one. The acquire fails with a refusal of that. */
  const changeWait = (/** @type {any} */ wait, /** @type {object | undefined} */ takeOver) =>
    requests.start("changeWait", { ...lockRefOf(wait), acquireId: wait.requestId, takeOver }, { isPatient: true, deadlineMs: Infinity })
      .promise.catch((error) => {
        const acquire = requests.get(wait.requestId);
        if (acquire && !isNotWaiting(error)) requests.abandon(acquire, error);
      });

  return {
    clear,

    /** Takes over from the page before. @param {any} reply to the login @param {boolean} isReload */
    inherit(reply, isReload) {
      clear();
      for (const wait of reply.waiting ?? []) waits.set(wait.requestId, [...(waits.get(wait.requestId) ?? []), keyOf(wait)]);
      for (const key of ["held", "waiting"]) {
        const locks = reply[key] ?? [];
        for (const lock of locks) unclaimed.set(keyOf(lock), lock);
        const read = () => {
          clearTimeout(timer);
          return locks;
        };
        if (isReload) Object.defineProperty(reply, key, { get: read, enumerable: true });
      }
      if (unclaimed.size) timer = startTimer(giveAllBack, isReload ? RELOAD_CLAIM_MS : VISIT_CLAIM_MS);
    },

    /**
     * The app acquires these locks, one or several.
     * @param {any} fields of the request
     * @returns {{ id: number, sends: number, sentAt: number } | undefined} the request that waits for the same already, to go on from its
     * place. It was sent before this page began
     */
    claim(fields) {
      const keys = locksIn(fields).map(keyOf);
      for (const key of keys) {
        const wait = unclaimed.get(key);
        if (!wait?.requestId) continue;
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
    forget: (/** @type {any} */ lock) => unclaimed.delete(keyOf(lock)),

    /** Any reply. One to a request of the page before ends its wait. */
    onReply(/** @type {any} */ { id, errorCode, ...reply }) {
      if (waits.has(id)) endWait(id, errorCode ? [] : repliesIn(reply));
    },

    /** A later login of this page. The reply to a wait may have been lost with the connection, and nobody repeats its request. */
    onResume(/** @type {any} */ { held = [] }) {
      for (const [id, keys] of waits) {
        const granted = held.filter((/** @type {any} */ lock) => keys.includes(keyOf(lock)));
        if (granted.length) endWait(id, granted);
      }
    },
  };
}
