// SPDX-License-Identifier: Apache-2.0
/** When a handle that has its lock warns, makes its last save and gives way. It is made anew for each grant. */
/** @import { HandleOptions, HandleState } from "../rtm-locks.js" */

/** An end is announced so long before it comes, and an idle owner is warned for so long by default. */
const WARNING_MS = 30_000;
/** The last save before a latest end begins so long before it. */
const LAST_SAVE_MS = 2000;
/** The service issues no ticket so shortly before a latest end. */
export const NO_TICKET_MS = 3000;

/** @param {() => number} now */
export function createTimetable(now) {
  let [knownCause, lastSaveMs, wantedAt] = ["", 0, Infinity];
  /** The moments that `shown` stands for: converting them again would move it by a millisecond now and then. */
  let [shownExpiry, shownWarning] = [Infinity, Infinity];
  /** @type {Pick<HandleState, "expiresAt" | "endsAt" | "endCause">} */
  const shown = {};

  const onWall = (/** @type {number} */ moment) => (moment < Infinity ? Math.round(Date.now() + moment - now()) : undefined);

  return {
    shown,
    isWanted: () => wantedAt < Infinity,

    /**
     * @param {HandleOptions} options
     * @param {{ at?: number, cause?: string, revokedBy?: string }} end the latest end of the grant
     * @param {number} touchedAt
     * @param {{ isWanted: boolean, needsTicket: boolean }} situation whether somebody waits online, and whether a save needs a ticket
     */
    update({ idleMs = Infinity, idleWarningMs = Math.min(WARNING_MS, idleMs / 2) }, end, touchedAt, { isWanted, needsTicket }) {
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
      return { isNewEnd, givesWayAt, lastSaveAt, warningsAt: [idleWarningAt, endWarningAt] };
    },
  };
}
