// SPDX-License-Identifier: Apache-2.0
/** Why no WebSocket gets through: a browser does not say. Loaded when a connection fails, together with the fallback to HTTP. */
import { now, since, startTimer } from "../base/clock.js";
import { ignore } from "../base/promises.js";
import { toHttp } from "../base/urls.js";
import { toForm } from "./http-form.js";
import { cookieUse, createHttpSocket, postOptions } from "./http-socket.js";

/** What Chromium calls the access to addresses of the user's own network. */
const LOCAL_NETWORK = ["local-network-access", "local-network", "loopback-network"];

/** The status for a request without the line that names a connection. */
const BAD_REQUEST = 400;
const NEEDS_SIGN_IN = [401, 403];

/** A WebSocket that gets through answers within this time; on a slow line within the round trips of TCP, TLS, the upgrade and a frame. */
const ANSWERS_WITHIN_MS = 1000;
const ROUND_TRIPS = 5;

/** On the slowest line. */
const ANSWERS_WITHIN_MS_MAX = 4000;

/** Until a WebSocket is tried again; each time twice as long. */
const RETRY_MS = 30_000;

/** The code with which `SubstituteSocket` asks its client to try a WebSocket. No service closes with it. */
const TRY_WEBSOCKET = 4000;

/** The cause with which the client goes on over HTTP. */
export const ONLY_HTTP = "the node is reachable, but WebSocket connections are blocked";

/** URLs whose cause is in the console. */
const explained = new Set();

/** @returns {Promise<boolean>} whether a WebSocket opens and brings an answer */
const doesWebSocketAnswer = (/** @type {string} */ url, withinMs = ANSWERS_WITHIN_MS_MAX) =>
  new Promise((resolve) => {
    const socket = new WebSocket(url, "rtm-locks.v1");
    const end = (/** @type {boolean} */ answers) => {
      clearTimeout(timer);
      socket.onclose = socket.onerror = null;
      socket.close();
      resolve(answers);
    };
    const timer = startTimer(end, Math.min(withinMs, ANSWERS_WITHIN_MS_MAX), false);
    socket.onopen = () => socket.send('{"id":1,"op":"ping"}');
    socket.onmessage = () => end(true);
    socket.onclose = socket.onerror = () => end(false);
  });

/** A request that a node answers with 400. A proxy before it may want cookies. @param {string} url */
const probe = async (url) => {
  let [reply, roundTripMs] = /** @type {[Response | void, number]} */ ([undefined, 0]);
  for (const withCookies of [false, true]) {
    const sentAt = now();
    reply = (await fetch(toHttp(url), { ...postOptions(withCookies), body: toForm("{}") }).catch(ignore)) ?? reply;
    roundTripMs = since(sentAt);
    if (reply?.status === BAD_REQUEST) cookieUse.set(url, { withCookies, isCertain: true });
    if (reply && !NEEDS_SIGN_IN.includes(reply.status)) break;
  }
  return { reply, roundTripMs };
};

const findCause = async (/** @type {string} */ url) => {
  const { document, location, navigator } = globalThis;
  if (!/\/rtm(\?|$)/.test(url)) return "the URL of a node must end with /rtm";
  if (/^ws:/.test(url) && location?.protocol === "https:") return "an https: page must use a wss: URL";
  if (!location) return `to see why, open ${toHttp(url)}`;
  const { reply, roundTripMs } = await probe(url);
  const withinMs = Math.max(ANSWERS_WITHIN_MS, ROUND_TRIPS * roundTripMs);
  if (reply?.status === BAD_REQUEST) return (await doesWebSocketAnswer(url, withinMs)) ? "" : ONLY_HTTP;
  if (reply) return `the server is not an rtm-locks node (HTTP status ${reply.status})`;
  // Only now: a frame of another site never has the permission, and needs none for most nodes.
  for (const name of document ? LOCAL_NETWORK : []) {
    const permission = await navigator.permissions?.query({ name: /** @type {PermissionName} */ (name) }).catch(ignore);
    if (permission?.state === "denied") return "the browser blocks this page's access to the local network: check the site settings";
  }
  return `to see why, open ${toHttp(url)}`;
};

/** Why no WebSocket gets through to this URL, as far as the page can find out; empty if one does. */
export const explore = async (/** @type {string} */ url, needsWebSocket = false) => {
  const cause = await findCause(url);
  const outcome = cause === ONLY_HTTP && !needsWebSocket ? "falling back to HTTP for" : "cannot connect to";
  if (cause && !explained.has(url)) console.warn(`rtm-locks: ${outcome} ${url}: ${cause}`);
  explained.add(url);
  return cause;
};

/** An `HttpSocket` until a WebSocket gets through and its client can do without a connection for a moment. */
export class SubstituteSocket {
  constructor(/** @type {string} */ url) {
    const socket = createHttpSocket(url);
    const retry = async (/** @type {number} */ delayMs) => {
      if (!socket.onclose || socket.readyState > 1) return;
      if (!socket.canWait?.() || !(await doesWebSocketAnswer(url))) startTimer(retry, delayMs, 2 * delayMs);
      else socket.onclose({ code: TRY_WEBSOCKET, reason: "switching back to WebSocket" });
    };
    startTimer(retry, RETRY_MS, 2 * RETRY_MS);
    return socket;
  }
}
