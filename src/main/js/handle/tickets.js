// SPDX-License-Identifier: Apache-2.0
/**
 * Gets a handle's tickets, the signed proofs of lock ownership that the app sends to its backend. Each call of `ticket()` normally asks the
 * service. That is impossible while the page is being left, and in the last seconds of a grant. A handle that saves therefore keeps its
 * latest ticket as a *spare* for those moments.
 *
 * An app that passes no `save` may make its last save by itself while the handle closes. If it asks for a ticket, the handle delays the
 * release by a short grace period, so that the app can still use the ticket.
 */
import { ignore } from "../base/promises.js";
import { NO_TICKET_MS } from "./timetable.js";
/** @import { Grant } from "../rtm-locks.js" */

const GRACE_MS = 1000;
/**
 * While the user edits, the spare ticket (kept for a last save, when the service cannot be asked) is renewed once it is this old. With the
 * default ttl, the ticket is still valid at that age.
 */
const SPARE_AGE_MS_MAX = 5000;

/**
 * @param {import("../api/handle-port.js").HandlePort} port
 * @param {{ saves: () => boolean, onChange: () => void }} handle
 */
export function createTickets({ now, grants }, { saves, onChange }) {
  let [asking, graceEndsAt] = [0, 0];
  const areUsed = () => asking > 0 || graceEndsAt > 0;

  /** @param {Grant} grant */
  const of = (grant) => {
    let [spare, askedAt, isLeaving] = ["", -Infinity, false];
    /** The `resolve` functions of the `ticket()` calls that are waiting for the service. @type {Set<(ticket: string) => void>} */
    const waiting = new Set();

    const ask = async () => {
      askedAt = now();
      const ticket = await grant.ticket();
      if (saves()) spare = ticket;
      return ticket;
    };

    const isEnding = () => !grant.signal.aborted && (grants.endOf(grant)?.at ?? Infinity) - now() < NO_TICKET_MS;

    /** @returns {Promise<string>} */
    const askOrUseSpare = () => new Promise((resolve, reject) => {
      if (spare && isLeaving) return resolve(spare);
      waiting.add(resolve);
      ask().then(resolve, (error) => (spare && isEnding() ? resolve(spare) : reject(error))).then(() => waiting.delete(resolve));
    });

    return {
      async get() {
        asking++;
        try {
          return await askOrUseSpare();
        } finally {
          asking--;
          graceEndsAt = now() + GRACE_MS;
          onChange();
        }
      },

      /**
       * Fetches a ticket in advance for a last save, unless one was requested recently.
       * @param {boolean} [isNeeded] by default, only an app that has asked for a ticket gets a spare
       */
      renewSpare(isNeeded = areUsed()) {
        const canAsk = grant.mode !== "shared" && !grant.signal.reason;
        if (saves() && isNeeded && canAsk && now() - askedAt > SPARE_AGE_MS_MAX) ask().catch(ignore);
      },

      onLeaving() {
        isLeaving = true;
        if (spare) for (const resolve of waiting) resolve(spare);
      },
    };
  };

  return { of, areUsed, isInGrace: () => asking > 0 || now() < graceEndsAt, graceEndsAt: () => graceEndsAt };
}

/** @typedef {ReturnType<ReturnType<typeof createTickets>["of"]>} GrantTickets */
