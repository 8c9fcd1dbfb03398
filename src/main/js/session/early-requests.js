// SPDX-License-Identifier: Apache-2.0
/**
 * Sends a client's first requests right behind its login, which saves a round trip.
 *
 * If the reply is lost, the next login resumes the session with the same session key. But the client may fail to log in at all. A request
 * therefore leaves early only if its effects end with the session. Any other request waits for the reply, and so do all later ones, to keep
 * their order.
 *
 * For the same reason, a client that gives up on the reply leaves the session as a page does before a reload. Like the reloaded page, it
 * then asks again with new ids, because the service may have released a lock and still remember the reply that granted it.
 * @format
 */
/** @import { Request, Requests } from "../transport/requests.js" */

/** A session that nobody resumes keeps its locks for their ttl, if the node does not hear that the client has left. */
const TTL_SECONDS_MAX = 10;

/** @param {Request} request */
const endsWithSession = ({ op, fields }) =>
  op === "acquireLock"
    ? !(fields.takeOver || fields.keepSeconds || fields.minHoldSeconds || Object(fields).ttl > TTL_SECONDS_MAX)
    : /^(get|subscribe)/.test(op);

/** @param {() => Requests} requests */
export function createEarlyRequests(requests) {
  /** @type {Request[]} */
  const sent = [];

  return {
    hasAcquire: () => sent.some(({ op }) => op === "acquireLock"),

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
