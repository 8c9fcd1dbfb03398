// SPDX-License-Identifier: Apache-2.0
/**
 * Chooses between WebSockets and the HTTP fallback. While no WebSocket gets through, it has no-websocket.js find out why.
 * @format
 */
import { warnOnce } from "../base/warnings.js";
/** @import { Settings, SocketClass } from "../base/internal.js" */

/** While WebSockets fail to open, the cause is diagnosed once in this many attempts. */
const ATTEMPTS_PER_CAUSE = 4;
/**
 * Added to the page's estimated reload time while it uses HTTP, because after a reload it may spend this long trying a WebSocket first.
 * Firefox delays the retry of a failed WebSocket.
 */
const SEARCH_MS_MAX = 3000;

/** The socket class that all clients of the page use while WebSockets are blocked. @type {SocketClass | undefined} */
let SubstituteSocket;

/**
 * @param {Settings} options
 * @param {(cause: string) => void} onFallback this client has found that only HTTP works
 */
export function createFallback(options, onFallback) {
  /** Whether the app has passed its own `WebSocket`. */
  const isChosen = "WebSocket" in options;
  let attempts = 0;
  /** Why no WebSocket gets through, as far as it is known. */
  let knownCause = "";

  /** Finds out why no WebSocket gets through, and whether HTTP does. @param {string} url */
  const explore = async (url) => {
    if (SubstituteSocket) return;
    const module = await import("./no-websocket.js").catch((error) =>
      warnOnce(`cannot connect to ${url} with a WebSocket, and could not load the fallback to HTTP: ${error}`),
    );
    const cause = await module?.explore(url, isChosen);
    if (!module || !cause) return;
    knownCause = `: ${cause}`;
    if (isChosen || SubstituteSocket || cause !== module.ONLY_HTTP) return;
    SubstituteSocket = /** @type {SocketClass} */ (/** @type {unknown} */ (module.SubstituteSocket));
    onFallback(cause);
  };

  return {
    explore,
    socketClass: () => /** @type {SocketClass} */ (isChosen ? options.WebSocket : (SubstituteSocket ?? globalThis.WebSocket)),
    extraReloadMs: () => (SubstituteSocket ? SEARCH_MS_MAX : 0),
    onAttemptEnded: () => void attempts++,
    useWebSocketsAgain: () => void (SubstituteSocket = undefined),

    /**
     * @param {string} url
     * @returns {string} the reason to report
     */
    onNotOpened(url) {
      if (attempts % ATTEMPTS_PER_CAUSE === 0) explore(url);
      return `cannot connect to ${url}${knownCause}`;
    },
  };
}
