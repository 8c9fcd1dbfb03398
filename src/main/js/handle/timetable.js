// SPDX-License-Identifier: Apache-2.0
/**
 * The times at which a handle warns its user, makes its last save and releases an idle lock for a waiter. Each grant has its own timetable.
 */
/** @import { HandleOptions, HandleState } from "../rtm-locks.js" */

/** How long before the end of a grant the user is warned. It is also the default of `idleWarningMs`. */
const WARNING_MS = 30_000;
/** How long before a grant reaches its time limit the last save begins. */
const LAST_SAVE_MS = 2000;
/** The service issues no ticket if less than this time remains until the grant reaches its time limit. */
export const NO_TICKET_MS = 3000;

/** @param {() => number} now */
export function createTimetable(now) {
  let [knownCause, lastSaveMs, wantedAt] = ["", 0, Infinity];
  let touchedAt = now();
  let isLastSaveDue = false;
  /**
   * The `now()` times from which the wall-clock times in `shown` were computed. Each is converted only once, because a second conversion
   * can differ by a millisecond and would look like a change.
   */
  let [shownExpiry, shownWarning] = [Infinity, Infinity];
  /** @type {Pick<HandleState, "expiresAt" | "endsAt" | "endCause" | "editableUntil">} */
  const shown = {};

  const onWall = (/** @type {number} */ moment) => (moment < Infinity ? Math.round(Date.now() + moment - now()) : undefined);

  return {
    shown,
    isWanted: () => wantedAt < Infinity,
    /** Whether the most recent `update` found the grant so close to its time limit that the last save must begin. */
    isLastSaveDue: () => isLastSaveDue,
    /** Restarts the idle time. */
    touch: () => void (touchedAt = now()),

    /**
     * @param {HandleOptions} options
     * @param {{ at?: number, cause?: string, revokedBy?: string }} end when the grant ends at the latest, and why
     * @param {{ isWanted: boolean, needsTicket: boolean }} situation whether a waiter is online, and whether a save needs a ticket
     */
    update({ idleMs = Infinity, idleWarningMs = Math.min(WARNING_MS, idleMs / 2), autosave }, end, { isWanted, needsTicket }) {
      const { at: endsAt = Infinity, cause = "", revokedBy } = end;
      const isNewEnd = cause !== knownCause;
      if (isNewEnd) [knownCause, lastSaveMs] = [cause, Math.min(LAST_SAVE_MS, (endsAt - now()) / 2)];
      wantedAt = isWanted ? Math.min(wantedAt, now()) : Infinity;
      const givesWayAt = Math.max(touchedAt + idleMs, wantedAt + idleWarningMs);
      const [idleWarningAt, endWarningAt] = [givesWayAt - idleWarningMs, revokedBy ? 0 : endsAt - WARNING_MS];
      const warning = Math.min(now() >= idleWarningAt ? givesWayAt : Infinity, now() >= endWarningAt ? endsAt : Infinity);
      if (endsAt !== shownExpiry) shown.expiresAt = onWall((shownExpiry = endsAt));
      if (warning !== shownWarning) shown.endsAt = onWall((shownWarning = warning));
      const warningCause = /** @type {HandleState["endCause"]} */ (warning === givesWayAt ? "IDLE" : cause);
      shown.endCause = warning < Infinity ? warningCause : undefined;
      const lastSaveAt = endsAt - (needsTicket ? NO_TICKET_MS + LAST_SAVE_MS : lastSaveMs);
      const readOnlyMs = autosave === false ? 0 : Math.max(0, warning - lastSaveAt);
      shown.editableUntil = shown.endsAt && shown.endsAt - Math.round(readOnlyMs);
      isLastSaveDue = now() >= lastSaveAt;
      return { isNewEnd, givesWayAt, lastSaveAt, warningsAt: [idleWarningAt, endWarningAt] };
    },
  };
}

/** @typedef {ReturnType<typeof createTimetable>} Timetable */
