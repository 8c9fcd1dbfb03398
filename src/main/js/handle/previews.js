// SPDX-License-Identifier: Apache-2.0
/** Calls the app's `preview` while a handle waits for the lock, and again whenever its position in the queue changes. */
import { startTimer } from "../base/clock.js";
import { isTemporary } from "./results.js";
/** @import { HandleOptions } from "../rtm-locks.js" */

/** The pause after a temporary failure, doubled after each further one. */
const RETRY_MS = 2000;
const RETRY_MS_MAX = 30_000;

/**
 * @param {(isWanted: () => boolean) => Promise<void>} preview calls the app's `preview`, and shows the result if it is still wanted
 * @param {{ options: () => HandleOptions, problems: import("./problems.js").Problems, onChange: () => void }} handle
 */
export function createPreviews(preview, { options, problems, onChange }) {
  /**
   * Identifies the latest call of `preview`, so that the results of earlier calls can be ignored.
   * @type {{ position: number } | undefined}
   */
  let latest;
  /** @type {import("../base/internal.js").Timer} */
  let retryTimer;
  /** @type {Error | undefined} */
  let failure;

  /** @param {number} position */
  const start = async (position, pauseMs = RETRY_MS) => {
    const started = (latest = { position });
    const isWanted = () => latest === started;
    try {
      await preview(isWanted);
      if (isWanted() && failure && problems.error() === failure) problems.clearError();
    } catch (error) {
      if (!isWanted()) return;
      problems.setError((failure = /** @type {Error} */ (error)));
      if (isTemporary(error)) retryTimer = startTimer(() => start(position, Math.min(RETRY_MS_MAX, 2 * pauseMs)), pauseMs);
    }
    onChange();
  };

  return {
    /** @param {number | undefined} position in the queue, or `undefined` if the handle is not waiting */
    update(position) {
      if (latest?.position === position) return;
      clearTimeout(retryTimer);
      latest = undefined;
      if (position !== undefined && options().preview && options().load) start(position);
    },
  };
}
