// SPDX-License-Identifier: Apache-2.0
/** Calls the app's `preview` while a handle waits for the lock, and again whenever its position in the queue changes. */
import { startTimer } from "../base/clock.js";
import { contentOf } from "./content.js";
import { fieldOf, requireSuccess } from "./results.js";
import { previewPauseMs } from "./retry-policy.js";
/** @import { HandleOptions } from "../rtm-locks.js" */

/** The position of a handle that has nothing to show yet. A failure there is ignored, because a load or another preview follows. */
export const OPENING = -1;

/**
 * @param {import("../rtm-locks.js").LockRef} lock
 * @param {(content: import("./content.js").Content, isGlimpse: boolean) => void} show
 * @param {{ options: () => HandleOptions, problems: import("./problems.js").Problems, onChange: () => void }} handle
 */
export function createPreviews(lock, show, { options, problems, onChange }) {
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
  const start = async (position, failures = 0) => {
    const started = (latest = { position });
    const isWanted = () => latest === started;
    try {
      const result = await requireSuccess("preview", await options().preview?.(lock));
      if (isWanted()) show(contentOf(fieldOf(result, "value")), position === OPENING);
      if (isWanted() && failure && problems.error() === failure) problems.clearError();
    } catch (error) {
      if (!isWanted() || position === OPENING) return;
      problems.setError((failure = /** @type {Error} */ (error)));
      const pauseMs = previewPauseMs(error, failures);
      if (pauseMs !== undefined) retryTimer = startTimer(() => start(position, failures + 1), pauseMs);
    }
    onChange();
  };

  return {
    /** @param {number | undefined} position in the queue, or `undefined` if no preview is wanted */
    update(position) {
      if (latest?.position === position) return;
      clearTimeout(retryTimer);
      latest = undefined;
      if (position !== undefined && options().preview && options().load) start(position);
    },
  };
}
