// SPDX-License-Identifier: Apache-2.0
/**
 * `takeOver` of a `keepLock`. The terms stay in the options of the lock until they have had their effect.
 *
 * | state | what happens | next state |
 * | --- | --- | --- |
 * | any | the app asks, and does not have the lock | ASKED: `changeWait` for the present wait, else the next acquire has the terms |
 * | ASKED | the wait is changed, or the lock is granted | done |
 * | ASKED | the service refuses | done: the app gets the refusal, and the wait keeps its place |
 * | ASKED | the service does not know `changeWait` | ASKED: the wait is cancelled, so that the next acquire has the terms |
 */
import { BUSY, UNDECIDED, WAITS_ALREADY, isNotWaiting, refusal } from "./errors.js";
import { lockRefOf, modeOf } from "./lock-ref.js";
import { pause } from "./persist.js";

/** @typedef {import("./requests.js").Request} Request @typedef {import("./rtm-locks.js").TakeOver} Terms */

/** How a refusal names an operation that the service does not know. */
const UNKNOWN_OPERATION = "RTMOperation";

/**
 * @param {object} options
 * @param {import("./session.js").Session} options.session
 * @param {any} options.wish the options of each acquire
 * @param {() => boolean} options.isOver
 * @param {(error: unknown) => void} options.onRefusal
 */
export function createTakeOver({ session, wish, isOver, onRefusal }) {
  const { requests, grants } = session;
  /** The wait was cancelled to make room for the take-over. */
  let isReplacing = false;
  /** Until the next grant: a node of an earlier release counts each `changeWait` as a malformed frame. */
  let isUnchangeable = false;

  const currentWait = () => requests.matching("acquireLock", wish).find(({ isAbandoned, fields }) => !isAbandoned && fields.retry);

  const replace = (/** @type {Request} */ wait) => {
    isUnchangeable = true;
    if (wait.fields.takeOver || isReplacing) return;
    isReplacing = true;
    requests.cancel(wish, wait.id);
  };

  const promote = async (/** @type {Terms} */ takeOver) => {
    const isAsked = () => wish.takeOver === takeOver && !isOver();
    for (let wait = currentWait(); wait && isAsked(); wait = currentWait()) {
      if (isUnchangeable) return replace(wait);
      try {
        await session.start("changeWait", { ...lockRefOf(wish), acquireId: wait.id, takeOver }).promise;
        if (isAsked()) wish.takeOver = undefined;
      } catch (/** @type {any} */ error) {
        if (!isAsked()) return;
        if (error.operation === UNKNOWN_OPERATION || error.detail?.cause === "UPGRADING") return replace(wait);
        if (isNotWaiting(error) || UNDECIDED.includes(error.errorCode)) await pause();
        else refuse(error);
      }
    }
  };

  const refuse = (/** @type {unknown} */ error) => {
    wish.takeOver = undefined;
    onRefusal(error);
  };

  return {
    /** @param {Terms} [how] */
    request(how) {
      if (isOver() || grants.get(wish)) return;
      if (modeOf(wish) === "shared") onRefusal(refusal("changeWait", BUSY, "a shared request cannot take over", "OTHER_MODE"));
      else promote((wish.takeOver = { ...how }));
    },

    /** Acquires, and does so again when a take-over is refused or has cancelled the wait. @param {() => Promise<any>} acquire */
    async around(acquire) {
      for (;;) {
        try {
          const grant = await acquire();
          wish.takeOver = undefined;
          isUnchangeable = false;
          return grant;
        } catch (/** @type {any} */ error) {
          const isRefused = wish.takeOver && !error?.retryable && error?.errorCode !== WAITS_ALREADY;
          if (isOver()) throw error;
          if (isRefused) refuse(error);
          else if (!isReplacing || error?.detail?.cause !== "CANCELLED") throw error;
        } finally {
          isReplacing = false;
        }
      }
    },
  };
}
