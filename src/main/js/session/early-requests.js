// SPDX-License-Identifier: Apache-2.0
/**
 * Sends a client's first requests right behind its login, which saves a round trip.
 *
 * If the login begins a new session and its reply is lost, the client cannot resume that session, and repeats the requests in another one.
 * A request therefore leaves early only if its effects end with the session. Any other request waits for the reply, and so do all later
 * ones, to keep their order.
 * @format
 */
/** @import { Request, Requests } from "../transport/requests.js" */

/** A session that nobody can resume keeps its locks for their ttl. */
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
  let isNewSession = false;

  return {
    /** Whether a session that the client cannot resume may have been granted a lock. */
    mayOrphanLocks: () => isNewSession && sent.some(({ op }) => op === "acquireLock"),

    /**
     * @param {(text: string) => boolean} send
     * @param {boolean} isNew whether the login has no session to resume
     */
    send(send, isNew) {
      isNewSession = isNew;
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

    onDisconnect() {
      if (isNewSession) sent.forEach(requests().markUnsent);
      sent.length = 0;
    },
  };
}
