// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a request of Node.js off HTTP/2. Its `fetch` would send all requests to a host over one connection, and needs over a minute to
 * notice that the network has dropped it, so that every retry would be lost too. Over HTTP/1.1, an aborted request closes its connection.
 */
/** @import { Runtime } from "./internal.js" */

/** Where Node.js and the package `undici` keep the dispatcher that `fetch` uses by default, with the app's settings for proxies and TLS. */
const DISPATCHER = Symbol.for("undici.globalDispatcher.2");
/** The first version of `undici` that uses HTTP/2 by default. */
const UNDICI_WITH_HTTP2 = 8;

const dispatcher = {
  /** @param {object} options @param {unknown} handler */
  dispatch: (options, handler) => Reflect.get(globalThis, DISPATCHER).dispatch({ ...options, allowH2: false }, handler),
  /** `fetch` gives a mock the request's body as text. */
  get isMockActive() {
    return Reflect.get(globalThis, DISPATCHER).isMockActive;
  },
};

const undiciVersion = parseInt(/** @type {Runtime} */ (globalThis).process?.versions?.undici ?? "");

/** An app may have replaced `fetch`, or wrapped it to pass a dispatcher of its own. And the sandbox of Jest hides the default one. */
const usesDefaultDispatcher = () => `${fetch}`.includes("internal/deps/undici") && DISPATCHER in globalThis;

/** Options for `fetch`. Browsers need none, because they check their connections themselves. */
export const ownConnection = () => (undiciVersion >= UNDICI_WITH_HTTP2 && usesDefaultDispatcher() ? { dispatcher } : {});
