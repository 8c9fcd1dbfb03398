// SPDX-License-Identifier: Apache-2.0
/**
 * An app that passes no `save` may make its last save by itself while the handle closes. If it asks for a ticket, the handle delays the
 * release briefly, so that the app can still use the ticket.
 */
/** @import { Grant } from "../rtm-locks.js" */

const GRACE_MS = 1000;

/** @param {() => number} now @param {() => void} onChange */
export function createTicketGrace(now, onChange) {
  let [asking, endsAt] = [0, 0];

  return {
    isRunning: () => asking > 0 || now() < endsAt,
    endsAt: () => endsAt,
    wasAsked: () => asking > 0 || endsAt > 0,

    /** @param {Grant} grant */
    async ticketOf(grant) {
      asking++;
      try {
        return await grant.ticket();
      } finally {
        asking--;
        endsAt = now() + GRACE_MS;
        onChange();
      }
    },
  };
}
