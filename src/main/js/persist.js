// SPDX-License-Identifier: Apache-2.0
/** Retries for `keepLock` and `watchOwners`, which last as long as their page. */
import { startTimer } from "./clock.js";
import { NOT_LOGGED_IN, WAITS_ALREADY } from "./errors.js";

export const PAUSE_MS = 1000;

export const pause = () => new Promise((resolve) => startTimer(resolve, PAUSE_MS));

/** Over when the app says so, or has ended the client meanwhile. @param {import("./session.js").Session} session */
export const untilEnded = (session) => {
  const ending = new AbortController();
  const { signal } = ending;
  const endings = session.endings();
  return { signal, end: ending.abort.bind(ending), isOver: () => signal.aborted || session.endings() > endings };
};

/**
 * Runs logged in until it succeeds. Rejects with an error that is not retryable, and after `isOver`.
 * @param {import("./session.js").Session} session @param {() => any} run @param {() => boolean} isOver
 */
export const persist = async (session, run, isOver) => {
  for (;;) {
    try {
      await session.beLoggedIn();
      return await run();
    } catch (/** @type {any} */ error) {
      const mayRetry = error?.retryable || [NOT_LOGGED_IN, WAITS_ALREADY].includes(error?.errorCode);
      if (!mayRetry || isOver() || error.detail?.cause === "CANCELLED") throw error;
      await pause();
      if (isOver()) throw error;
    }
  }
};
