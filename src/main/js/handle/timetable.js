// SPDX-License-Identifier: Apache-2.0
/**
 * The times at which a handle warns its user, makes its last save and releases an idle lock for a
 * waiter. Each grant has its own timetable.
 * @format
 */
/** @import { HandleOptions, HandleState } from "../rtm-locks.js" */

/** How long before the end of a grant the user is warned, and the default of `idleWarningMs`. */
const WARNING_MS = 30_000;
/** How long before a grant reaches its time limit the last save begins. */
const LAST_SAVE_MS = 2000;
/** The service issues no ticket if less than this remains of the grant's time limit. */
export const NO_TICKET_MS = 3000;

/** @param {() => number} now */
export function createTimetable(now) {
  let knownCause = "";
  let lastSaveMs = 0;
  let wantedAt = Infinity;
  let touchedAt = now();
  let isLastSaveDue = false;
  // The `now()` times from which the wall-clock times in `shown` were computed. Each is converted
  // only once, because a second conversion can differ by a millisecond and look like a change.
  let shownExpiry = Infinity;
  let shownWarning = Infinity;
  /** @type {Pick<HandleState, "expiresAt" | "endsAt" | "endCause" | "editableUntil">} */
  const shown = {};

  const onWall = (/** @type {number} */ moment) =>
    moment < Infinity ? Math.round(Date.now() + moment - now()) : undefined;

  return {
    shown,
    isWanted: () => wantedAt < Infinity,
    /** Whether the most recent `update` found that the last save must begin. */
    isLastSaveDue: () => isLastSaveDue,
    /** Restarts the idle time. */
    touch: () => void (touchedAt = now()),

    /**
     * @param {HandleOptions} options
     * @param {{ at?: number, cause?: string, revokedBy?: string }} end the grant's latest end
     * @param {boolean} isWanted whether a waiter is online
     * @param {boolean} needsTicket whether a save needs one
     */
    update(options, { at: endsAt = Infinity, cause = "", revokedBy }, isWanted, needsTicket) {
      const { idleMs = Infinity, idleWarningMs = Math.min(WARNING_MS, idleMs / 2) } = options;
      const isNewEnd = cause !== knownCause;
      knownCause = cause;
      if (isNewEnd) lastSaveMs = Math.min(LAST_SAVE_MS, (endsAt - now()) / 2);
      wantedAt = isWanted ? Math.min(wantedAt, now()) : Infinity;

      const idleReleaseAt = Math.max(touchedAt + idleMs, wantedAt + idleWarningMs);
      const idleWarningAt = idleReleaseAt - idleWarningMs;
      const endWarningAt = revokedBy ? 0 : endsAt - WARNING_MS;
      const warning = Math.min(
        now() >= idleWarningAt ? idleReleaseAt : Infinity,
        now() >= endWarningAt ? endsAt : Infinity,
      );
      if (endsAt !== shownExpiry) shown.expiresAt = onWall(endsAt);
      if (warning !== shownWarning) shown.endsAt = onWall(warning);
      shownExpiry = endsAt;
      shownWarning = warning;
      const why = /** @type {HandleState["endCause"]} */ (
        warning === idleReleaseAt ? "IDLE" : cause
      );
      shown.endCause = warning < Infinity ? why : undefined;

      const lastSaveAt = endsAt - (needsTicket ? NO_TICKET_MS + LAST_SAVE_MS : lastSaveMs);
      const readOnlyMs = options.autosave === false ? 0 : Math.max(0, warning - lastSaveAt);
      shown.editableUntil = shown.endsAt && shown.endsAt - Math.round(readOnlyMs);
      isLastSaveDue = now() >= lastSaveAt;
      const moments = [idleWarningAt, endWarningAt, idleReleaseAt, lastSaveAt];
      return { isNewEnd, idleReleaseAt, moments };
    },
  };
}

/** @typedef {ReturnType<typeof createTimetable>} Timetable */
