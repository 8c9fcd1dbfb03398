// SPDX-License-Identifier: Apache-2.0
/**
 * Sends a client's first requests right behind its login, which saves a round trip.
 *
 * If the reply is lost, the next login resumes the session with the same session key, and the requests are resent as usual. But the client
 * may fail to log in at all, and an older node ignores the key. A request therefore leaves early only if its effects end with the session.
 * Any other request waits for the reply, and so do all later ones, to keep their order.
 * @format
 */
/** @import { Request, Requests } from "../transport/requests.js" */

/** @param {Request} request */
const endsWithSession = ({ op, fields }) =>
  op === "acquireLock" ? !(fields.takeOver || fields.keepSeconds || fields.minHoldSeconds) : /^(get|subscribe)/.test(op);

/** @param {() => Requests} requests */
export function createEarlyRequests(requests) {
  /** @type {Request[]} */
  const sent = [];

  return {
    /** @param {(text: string) => boolean} send */
    send(send) {
      for (const request of requests().all()) {
        if (request.sends || !endsWithSession(request)) return;
        sent.push(request);
        if (!requests().transmitWith(send, request)) return void sent.pop();
      }
    },

    /** @returns {Request[]} the pending requests that have yet to be sent on this connection */
    onLogin() {
      const early = new Set(sent.splice(0));
      return requests()
        .all()
        .filter((request) => !early.has(request));
    },

    /** A node reads nothing that follows a login which it refuses. */
    onRefused: () => sent.splice(0).forEach(requests().markUnsent),

    onDisconnect: () => void sent.splice(0),
  };
}
