// SPDX-License-Identifier: Apache-2.0
/**
 * The SDK client that all elements of a page share. It is configured by the first element that has `token-url` or `user-id`. It logs out
 * soon after the last element is removed, because with Turbo another user can sign in without a page load.
 */
import { backoffMs } from "../base/backoff.js";
import { TOKEN_REFUSED } from "../base/errors.js";
import { defaultUrl, toWebSocketUrl } from "../base/urls.js";
import RTM from "../rtm-locks.js";
import { preconnect } from "../transport/sockets.js";
import { serviceMemory } from "./memory.js";
/** @import { LinkStateEvent } from "../rtm-locks.js" */
/** @import { Line } from "./view.js" */

/**
 * @typedef {object} Link
 * @property {RTM} [rtm]
 * @property {Line} [outage] why the client is not connected. The text `unreachable` means that the service is down; the others mean that
 *   the login token is missing or was refused.
 * @property {boolean} [wasDown] the tab's previous attempt to connect failed, and this page's first one has no result yet
 */

const TOKEN_TIMEOUT_MS = 10_000;
const TOKEN_RETRY_MS = 1000;
const TOKEN_RETRY_MS_MAX = 15_000;
const LOGOUT_AFTER_MS = 2000;
/** How the client's `reason` begins when `getToken` has failed. */
const NO_TOKEN = "could not get a login token";

/** The URL of the node that served this script, if any. It is read from a stack trace, which works in modules and classic scripts. */
const [, nodeUrl] = /(http[^\s()]*)\/sdk\/(dist\/)?elements[./]/.exec(`${new Error().stack}`) ?? [];

/** @type {Set<(link: Link) => void>} */
const listeners = new Set();
/** @type {Link} */
let link = {};
/** Set while this module has created, or is creating, its own client. Aborted when that client ends. @type {AbortController | undefined} */
let own;
/** @type {ReturnType<typeof setTimeout> | undefined} */
let logoutTimer;

const publish = (/** @type {Link} */ next) => {
  link = next;
  for (const listener of [...listeners]) if (listeners.has(listener)) listener(link);
};

/**
 * @param {string} token
 * @param {string | null} [named] the attribute `user-id`, for a service that takes the user from another claim than `sub`
 * @returns {string | undefined}
 */
export function userIdIn(token, named) {
  try {
    const [, payload] = /^[\w-]+\.([\w-]+)\.[\w-]*$/.exec(token) ?? [];
    const bytes = Uint8Array.from(atob(payload.replaceAll("-", "+").replaceAll("_", "/")), (byte) => byte.charCodeAt(0));
    const claims = JSON.parse(new TextDecoder().decode(bytes));
    if (named && Object.values(claims).some((value) => value === named || value === Number(named))) return named;
    return typeof claims.sub === "string" ? claims.sub : undefined;
  } catch {
    return undefined;
  }
}

/** @param {string} url @param {string | null} named @param {AbortSignal} ended */
async function fetchToken(url, named, ended) {
  try {
    const response = await fetch(url, { cache: "no-store", signal: AbortSignal.timeout(TOKEN_TIMEOUT_MS) });
    if (!response.ok) throw new Error(`status ${response.status}`);
    const token = (await response.text()).trim();
    const userId = userIdIn(token, named);
    if (!userId) throw new Error("the response is not a login token with a sub, or with the user in user-id");
    return { token, userId };
  } catch (error) {
    const reason = `${url}: ${/** @type {Error} */ (error).message}`;
    if (!ended.aborted && link.rtm?.linkState !== "CONNECTED") publish({ ...link, outage: { text: "tokenFailed", reason } });
    throw error;
  }
}

/** @param {LinkStateEvent} event @returns {Line} */
function outageAfter({ reason, errorCode = 0 }) {
  if (TOKEN_REFUSED.includes(errorCode)) return { text: "refused", reason };
  if (reason.startsWith(NO_TOKEN)) return { text: "tokenFailed", reason };
  return link.outage ?? { text: "unreachable", reason };
}

/** @param {RTM} rtm */
function use(rtm) {
  rtm.addEventListener("linkState", (/** @type {LinkStateEvent} */ event) => {
    if (link.rtm !== rtm || event.currentState === "CONNECTING") return;
    // Only record the outcome of a connection attempt. A page that is unloading goes offline too, although the service is up.
    if (event.previousState === "CONNECTING" && !event.reason.startsWith("the page is ")) serviceMemory.write({ isDown: !rtm.online });
    publish({ rtm, outage: rtm.online ? undefined : outageAfter(event) });
  });
  const wasDown = rtm.linkState !== "CONNECTED" && serviceMemory.read().isDown;
  publish({ rtm, outage: rtm.online ? undefined : { text: "unreachable" }, wasDown });
}

/**
 * Notices when a signed-out user signs in again while the lock service is down, by trying the token URL after each failed attempt to
 * connect. The client would not tell, because it reports on its login token only once it has reached the service. A form with `fail-open`,
 * which only a signed-in user may save during an outage, would then stay blocked.
 * @param {RTM} rtm @param {() => Promise<{ userId: string }>} fetchLogin
 */
function watchForSignIn(rtm, fetchLogin) {
  const isSignedOut = () => link.rtm === rtm && link.outage?.text === "tokenFailed";
  let isFetching = false;
  rtm.addEventListener("linkState", async (/** @type {LinkStateEvent} */ { currentState, reason }) => {
    if (isFetching || !isSignedOut() || currentState === "CONNECTING" || reason.startsWith(NO_TOKEN)) return;
    isFetching = true;
    const login = await fetchLogin().catch(() => undefined);
    isFetching = false;
    if (login?.userId === rtm.userId && isSignedOut()) publish({ rtm, outage: { text: "unreachable", reason } });
  });
}

/** @param {Element} element @param {AbortSignal} ended */
async function start(element, ended) {
  const url = element.getAttribute("url") ?? (nodeUrl && `${nodeUrl}/rtm`);
  const [tokenUrl, named] = [element.getAttribute("token-url"), element.getAttribute("user-id")];
  if (!tokenUrl) return use(new RTM({ url, userId: named ?? "" }));
  const fetchLogin = () => fetchToken(tokenUrl, named, ended);
  for (let failures = 0; !ended.aborted; failures++) {
    const closeUnused = failures ? undefined : preconnect(toWebSocketUrl(url ?? defaultUrl()));
    const login = await fetchLogin().catch(() => undefined);
    if (closeUnused) setTimeout(closeUnused);
    if (login && !ended.aborted) {
      const rtm = new RTM({ url, ...login, getToken: async () => (await fetchLogin()).token });
      use(rtm);
      return watchForSignIn(rtm, fetchLogin);
    }
    await new Promise((resolve) => setTimeout(resolve, backoffMs(TOKEN_RETRY_MS, failures, TOKEN_RETRY_MS_MAX)));
  }
}

function stop() {
  if (!own) return;
  own.abort();
  own = undefined;
  link.rtm?.logout();
  link = {};
}

/** @type {typeof import("../elements.js").setClient} */
export function setClient(rtm) {
  stop();
  use(rtm);
}

/**
 * Calls the listener at once and after each change, until the signal aborts.
 * @param {Element} element @param {(link: Link) => void} listener @param {AbortSignal} signal
 */
export function watchClient(element, listener, signal) {
  clearTimeout(logoutTimer);
  if (!link.rtm && !own) {
    const source = element.ownerDocument.querySelector(":is(rtm-lock, rtm-lock-owner):is([token-url], [user-id])") ?? element;
    if (source.matches("[token-url], [user-id]")) start(source, (own = new AbortController()).signal);
    else link = { outage: { text: "tokenFailed", reason: "the attribute token-url is missing" } };
  }
  listeners.add(listener);
  signal.addEventListener("abort", () => {
    listeners.delete(listener);
    if (!listeners.size) logoutTimer = setTimeout(stop, LOGOUT_AFTER_MS);
  });
  listener(link);
}
