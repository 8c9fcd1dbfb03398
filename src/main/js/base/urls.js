// SPDX-License-Identifier: Apache-2.0
/** The URL of a node, for a WebSocket and for HTTP. */

/** This SDK's script in the folder where a node has it. Captures what is before that folder. */
const SERVED_SCRIPT = /(http[^\s()]*)\/sdk\/(dist\/)?rtm-locks(\.min)?\.js/;

/** The node on the page's own host, under the path of this script if it comes from there. */
export const defaultUrl = () => {
  const { origin } = globalThis.location ?? {};
  const [, base = ""] = SERVED_SCRIPT.exec(`${new Error().stack}`) ?? [];
  const isOwnHost = `${base}/`.startsWith(`${origin}/`);
  return `${isOwnHost ? base : (origin ?? "(no url given)")}/rtm`;
};

/** As the newest browsers do in `WebSocket`: a URL may begin with `http`, or be relative to the page. */
export const toWebSocketUrl = (/** @type {string} */ url) => {
  try {
    return new URL(url, globalThis.location?.href).href.replace(/^http/, "ws");
  } catch {
    return url;
  }
};

export const toHttp = (/** @type {string} */ url) => url.replace(/^ws/, "http");
