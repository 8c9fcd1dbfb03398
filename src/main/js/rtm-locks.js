// SPDX-License-Identifier: Apache-2.0
/**
 * The client of the lock service for browsers. rtm-locks.d.ts has its API.
 *
 * | module             | what it is                                                          |
 * |--------------------|---------------------------------------------------------------------|
 * | lock-api.js        | the calls for locks and storage                                     |
 * | positional.js      | the adapter for the call forms and names of other SDKs              |
 * | keep-lock.js       | a lock for as long as a page is shown                               |
 * | take-over.js       | its `takeOver`                                                      |
 * | watch-owners.js    | the owners of the locks of a channel                                |
 * | web-locks.js       | locks in the shape of `navigator.locks`                             |
 * | local-queue.js     | turns of this client's calls                                        |
 * | session.js         | one session over many connections: joins the modules below          |
 * | lifecycle.js       | which page owns the session when pages come and go                  |
 * | stored-session.js  | the session in `sessionStorage`                                     |
 * | inherited-locks.js | the locks and waits of the previous page                            |
 * | connection.js      | one WebSocket at a time                                             |
 * | no-websocket.js    | why none gets through, and the fallback to HTTP; loaded when needed |
 * | http-socket.js     | the same frames over HTTP                                           |
 * | requests.js        | requests without a reply                                            |
 * | releases.js        | releases, and the acquires that cross them                          |
 * | grants.js          | which locks are valid, and how long                                 |
 * | grant-ends.js      | the latest end of each grant                                        |
 * | subscriptions.js   | channels whose events the app wants                                 |
 */
import { LockLostError, RtmError } from "./errors.js";
import { createEvents } from "./events.js";
import { createKeepLock } from "./keep-lock.js";
import { createLockApi } from "./lock-api.js";
import { optionsOf, withEventAliases, withLockAliases, withPositionalForm, withSubscribeAlias } from "./positional.js";
import { createSession } from "./session.js";
import { defaultUrl, toWebSocketUrl } from "./urls.js";
import { createWatchOwners } from "./watch-owners.js";
import { createWebLocks } from "./web-locks.js";

const DEFAULTS = { connectTimeoutMs: 10_000, requestTimeoutMs: 30_000, suspendAfterMs: 120_000 };

/** @param {any} options @returns {any} */
const withDefaults = (options) => {
  const { url = defaultUrl() } = options;
  return { ...DEFAULTS, ...options, urls: [url].flat().map(toWebSocketUrl) };
};

export default class RTM {
  /** @param {any} first options, or an app id that is not used @param {string} [userId] @param {any} [more] */
  constructor(first, userId, more) {
    const options = withDefaults(optionsOf(first, userId, more));
    const events = createEvents();
    const session = createSession({ options, emit: withEventAliases(events.emit) });
    const lockApi = createLockApi(session);
    const locksOf = createWebLocks({ session, lockApi, userId: options.userId });
    const { connection, login, logout, renewToken, subscribe, unsubscribe } = session;
    const keepLock = createKeepLock({ session, lockApi });
    const watchOwners = createWatchOwners({ session, events });
    const lock = { ...withLockAliases(lockApi.lock), withLock: lockApi.withLock, keepLock, watchOwners };

    Object.defineProperty(this, "linkState", { get: connection.state });
    Object.assign(this, {
      userId: options.userId,
      lock,
      Lock: lock,
      storage: withPositionalForm(lockApi.storage),
      login,
      logout,
      renewToken,
      subscribe: withSubscribeAlias(subscribe),
      unsubscribe,
      ping: async () => session.start("ping", {}).promise,
      locks: (channel = "", channelOptions = {}) => locksOf({ channel, ...channelOptions }),
      addEventListener: events.add,
      removeEventListener: events.remove,
      debug: { dropConnection: connection.drop },
    });
  }
}

export { LockLostError, RTM, RtmError };
