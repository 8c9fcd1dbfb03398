// SPDX-License-Identifier: Apache-2.0
/** The URL of a node, for a WebSocket and for HTTP. */

/** Matches the URL under which a node serves this SDK, and captures the part before `/sdk`. */
const SERVED_SCRIPT = /(http[^\s()]*)\/sdk\/(dist\/)?rtm-locks(\.min)?\.js/;

/** The URL of a node on the page's own origin. If this script was loaded from there, the URL has the same path prefix. */
export const defaultUrl = () => {
  const { origin } = globalThis.location ?? {};
  const [, base = ""] = SERVED_SCRIPT.exec(`${new Error().stack}`) ?? [];
  const isOwnHost = `${base}/`.startsWith(`${origin}/`);
  return `${isOwnHost ? base : (origin ?? "(no url given)")}/rtm`;
};

/** Converts a relative or `http` URL to a WebSocket URL, as the `WebSocket` of recent browsers does. */
export const toWebSocketUrl = (/** @type {string} */ url) => {
  try {
    return new URL(url, globalThis.location?.href).href.replace(/^http/, "ws");
  } catch {
    return url;
  }
};

/** Returns a copy in random order. @param {string[]} urls */
export function shuffled(urls) {
  const left = [...urls];
  return urls.flatMap(() => left.splice(Math.floor(Math.random() * left.length), 1));
}

export const toHttp = (/** @type {string} */ url) => url.replace(/^ws/, "http");
