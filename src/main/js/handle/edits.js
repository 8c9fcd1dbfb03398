// SPDX-License-Identifier: Apache-2.0
/** Tracks whether a handle has unsaved edits, and when to save them. After a failed save or load, it backs off. */
import { isTemporary } from "./results.js";

/** The pause after a failure, doubled after each further one. */
const RETRY_MS = 1000;
const RETRY_MS_MAX = 30_000;
/**
 * The longest pause while the retries have a time limit, as for the first load and the last save. It is short, so that a backend that
 * recovers within that limit still gets a retry.
 */
const URGENT_RETRY_MS_MAX = 4000;
/** How often the last save before a release is tried. Temporary failures do not count. */
const SAVE_TRIES = 3;
/** An edit is saved after this multiple of `saveAfterMs` at the latest, even if the user keeps typing. */
const LONGEST_WAIT = 5;

/** @param {() => number} now @param {() => boolean} hasTimeLimit */
export function createEdits(now, hasTimeLimit) {
  let [made, settled, reported, failures, usedTries] = [0, 0, 0, 0, 0];
  let [saveAt, latestSaveAt, retryAt] = [Infinity, Infinity, 0];
  let isSaving = false;

  const isUnsaved = () => made > settled;
  const isPaused = () => now() < retryAt;
  const fail = (/** @type {unknown} */ error) => {
    if (!isTemporary(error)) usedTries++;
    saveAt = retryAt = now() + Math.min(hasTimeLimit() ? URGENT_RETRY_MS_MAX : RETRY_MS_MAX, RETRY_MS * 2 ** failures++);
  };

  return {
    isUnsaved,
    isPaused,
    fail,
    isSaving: () => isSaving,
    hasTriesLeft: () => usedTries < SAVE_TRIES,
    isDue: (/** @type {boolean} */ isLast) => isUnsaved() && !isSaving && !isPaused() && (isLast || now() >= saveAt),
    /** The moments at which a save may become due, or a pause ends. */
    moments: () => (isUnsaved() ? [saveAt, retryAt] : [retryAt]),

    add(saveAfterMs = Infinity) {
      latestSaveAt = Math.min(isUnsaved() ? latestSaveAt : Infinity, now() + LONGEST_WAIT * saveAfterMs);
      saveAt = Math.min(latestSaveAt, now() + saveAfterMs);
      made++;
    },

    /** @returns {() => boolean} whether the edits made until now have been saved or dropped */
    mark() {
      const count = made;
      return () => settled >= count;
    },

    drop: () => void (settled = made),
    hurry: () => void (saveAt = latestSaveAt = retryAt = 0),
    forgetFailures: () => void (retryAt = failures = usedTries = 0),

    /** Marks the unsaved edits as reported to the app. @returns whether any of them had not been reported yet */
    report() {
      const isNews = isUnsaved() && made > reported;
      reported = made;
      return isNews;
    },

    /** @param {() => Promise<boolean>} store saves the edits made so far; if it resolves to false, another save is due at once */
    async save(store) {
      const covered = made;
      isSaving = true;
      saveAt = latestSaveAt = Infinity;
      try {
        if (await store()) [settled, failures, usedTries] = [Math.max(settled, covered), 0, 0];
        else saveAt = latestSaveAt = 0;
      } catch (error) {
        fail(error);
        throw error;
      } finally {
        isSaving = false;
      }
    },
  };
}
