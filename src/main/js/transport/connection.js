// SPDX-License-Identifier: Apache-2.0
/**
 * The WebSocket of a client, kept up. failover.js decides when a spare one opens beside it.
 *
 * | state                   | what happens                                             | next state                        |
 * |-------------------------|----------------------------------------------------------|-----------------------------------|
 * | IDLE, FAILED            | `open`                                                   | CONNECTING                        |
 * | CONNECTING              | the service answers the login                            | CONNECTED                         |
 * | CONNECTING, CONNECTED   | the socket closes, or is silent for `offlineAfterMs`     | DISCONNECTED                      |
 * | CONNECTED               | the service answers the login of the spare               | DISCONNECTED, and on to CONNECTED |
 * | CONNECTING              | no WebSocket gets through, but HTTP                      | DISCONNECTED, then over HTTP      |
 * | CONNECTING, CONNECTED   | `pause`                                                  | DISCONNECTED, until `open`        |
 * | DISCONNECTED, SUSPENDED | the delay is over, or `open`                             | CONNECTING, at another URL        |
 * | CONNECTED               | close 1013 after a partial login: a shard is back        | CONNECTING, at the same URL       |
 * | any                     | `suspendAfterMs` without a connection                    | SUSPENDED at the next failure     |
 * | any                     | a refusal that another try does not change: close 4400, 4403, 4409, or 4401 without `getToken` | FAILED |
 * | any                     | `close`                                                  | IDLE or FAILED                    |
 *
 * When a node dies, its clients spread over the other URLs. Those with locks or callers come back at once, and the others after them.
 *
 * A proxy can close with 1000 or 1001, so only `PAGE_LEFT` tells the service that the client has left. A connection that is to come back
 * closes with `COMES_BACK`.
 */
import { latestJump, now, since, startTimer } from "../base/clock.js";
import {
  BAD_FRAMES, BROKEN, COMES_BACK, GOING_AWAY, NORMAL, ORIGIN_REFUSED, OVERLOADED, PAGE_LEFT, RATE_IGNORED, TAKEN_OVER, TOKEN_EXPIRED,
} from "./close-codes.js";
import { FAILED, RtmError, TOKEN_REFUSED, refusal } from "../base/errors.js";
import { safely } from "../base/events.js";
import { toHttp } from "../base/urls.js";
import { warnOnce } from "../base/warnings.js";
import { createFailover } from "./failover.js";
import { toForm } from "./http-form.js";
import { unpack } from "./packed.js";
/** @import { Json, Settings, Socket, SocketClass, Timer, WireLoginReply } from "../base/internal.js" */

/** The `readyState` of a socket. */
const OPEN = 1;

const PROTOCOL = "rtm-locks.v1";
const MOVING = "moving to another node";

const FINAL = [BAD_FRAMES, ORIGIN_REFUSED, TAKEN_OVER];

/** The longest pause before the next attempt, doubled after each: at most this. */
const RETRY_MS = 500;
const RETRY_MS_MAX = 10_000;
/** The same while locks or callers wait for this client: the service keeps its locks no longer than their ttl. */
const URGENT_RETRY_MS_MAX = 2000;
/** A connection that breaks after so long may have lost its node. */
const STEADY_MS = 1000;
/** A client in no hurry then waits between half of this and all of it, or of the longer time that a crowded node has named. */
const YIELD_MS = 1000;
/** After so long without a connection, no pause is shorter than `OUTAGE_RETRY_MS_MIN`. */
const OUTAGE_MS = 5000;
const OUTAGE_RETRY_MS_MIN = 1000;
/** After so long without a reply to the first login, the client checks whether a WebSocket gets through at all. */
const SILENT_MS = 1500;
/** The next page may try a WebSocket for so long before it falls back to HTTP: Firefox delays a retry of one that failed. */
const SEARCH_MS_MAX = 3000;
/** One in so many failed attempts looks for the cause. */
const ATTEMPTS_PER_CAUSE = 4;
/** Time to read the frames that arrived while the page stood still. */
const BACKLOG_MS = 1000;
/** An overloaded node gets the delay of as many failures. */
const FAILURES_OF_OVERLOAD = 4;

/** The fallback where no WebSocket gets through, for all clients of the page. @type {SocketClass | undefined} */
let SubstituteSocket;

/**
 * @typedef {import("../rtm-locks.js").LinkState} State
 *
 * @typedef {object} Hooks
 * @property {() => Promise<void>} prepareLogin
 * @property {() => { reloadMs?: number }} loginFrame the first frame of each socket
 * @property {(reply: WireLoginReply, sentAt: number) => void} onLogin
 * @property {{ discard: () => boolean, isFresh: () => boolean }} token after a fresh one, another one would hardly be better at once
 * @property {() => boolean} isUrgent whether the session has locks or waits for some, or somebody waits for its login
 * @property {import("./failover.js").Stakes} stakes
 * @property {() => boolean} isLoginPartial whether a shard was down at the latest login
 * @property {(message: Json) => void} onMessage every later frame
 * @property {(current: State, previous: State, reason: string, cause?: Cause) => void} onState
 *
 * @typedef {number | RtmError} Cause the close code, or the error that ended a login
 *
 * @param {Settings} options
 * @param {Hooks} hooks
 */
export function createConnection(options, hooks) {
  const { urls, onFrame, connectTimeoutMs, suspendAfterMs } = options;
  /** The app has passed its own `WebSocket`. */
  const isChosen = "WebSocket" in options;
  /** @type {State} */
  let state = "IDLE";
  /** @type {Socket | undefined} */
  let socket;
  /** @type {{ socket: Socket, hasSentLogin?: boolean } | undefined} */
  let spare;
  /** @type {Timer} */
  let timer;
  let isLoggedIn = false;
  let loggedInAt = 0;
  /** It lets the clients that are in a hurry go first. */
  let isYielding = false;
  let offlineAfterMs = Infinity;
  let disconnectedAt = now();
  /** The first login is given up after `connectTimeoutMs`: until then each URL has its turn. */
  let attemptMs = connectTimeoutMs / urls.length;
  let attempts = 0;
  let urlIndex = 0;
  let failures = 0;
  /** The first failure since the latest login. `open` does not change it, because `keepLock` logs in again and again. */
  let failingSince = Infinity;
  /** Where the latest login was answered. */
  let latestUrl = "";
  /** Why no WebSocket gets through, as far as it is known. */
  let knownCause = "";
  let lastRefusal = "";
  /** The first refusal of a fresh token since the latest login. @type {RtmError | undefined} */
  let tokenRefusal;
  /** The first refusal of the page's origin since the latest login. Listeners recognize a repeat by it. @type {RtmError | undefined} */
  let originRefusal;
  /**
   * They get that refusal whenever another fresh token is refused. They also hear that the page's origin is refused.
   * @type {Set<(error: RtmError) => void>}
   */
  const refusalListeners = new Set();

  /** A change of the state that a listener causes is reported after the present one. @type {Parameters<Hooks["onState"]>[]} */
  const changes = [];

  const setTimer = (/** @type {number} */ delayMs, /** @type {() => void} */ run) => {
    clearTimeout(timer);
    timer = startTimer(run, delayMs);
  };

  const failover = createFailover(hooks.stakes, { urls, isLoggedIn: () => isLoggedIn, openSpare, closeSpare });

  const transmit = (/** @type {string} */ text, over = socket) => {
    try {
      over?.send(text);
    } catch (error) {
      if (!/different request/.test(`${error}`)) throw error;
      throw refusal("send", FAILED, "Cloudflare Workers cannot share a connection between requests: create a client for each request");
    }
    safely(() => onFrame?.("out", text));
    return true;
  };

  /** @param {State} next @param {string} reason @param {Cause} [cause] */
  const setState = (next, reason, cause) => {
    const previous = state;
    state = next;
    if (next === previous || changes.push([next, previous, reason, cause]) > 1) return;
    try {
      for (const change of changes) hooks.onState(...change);
    } finally {
      changes.length = 0;
    }
  };

  /** @param {State} next @param {string} reason @param {Cause} [cause] */
  const stop = (next, reason, cause, code = COMES_BACK) => {
    const previousSocket = socket;
    clearTimeout(timer);
    socket = undefined;
    timer = undefined;
    isLoggedIn = isYielding = false;
    previousSocket?.close(code);
    closeSpare(code);
    failover.stop();
    setState(next, reason, cause);
  };

  /** @param {number} code @param {string} reason @param {Cause} [cause] */
  const lose = (code, reason, cause = code) => {
    // This client's own login has taken the session.
    if (code === TAKEN_OVER && failover.isCommitted()) [code, reason, cause] = [BROKEN, MOVING, BROKEN];
    if (spare?.hasSentLogin && !FINAL.includes(code)) return switchToSpare(reason || MOVING, cause);
    if (isLoggedIn) disconnectedAt = now();
    failingSince = Math.min(failingSince, now());
    const hasLostNode = isLoggedIn && code === BROKEN && since(loggedInAt) > STEADY_MS;
    const yields = hasLostNode && !hooks.isUrgent();
    const isShardBack = isLoggedIn && code === OVERLOADED && hooks.isLoginPartial();
    const yieldMs = Math.max(YIELD_MS, failover.spreadMs());
    const delayMs = yields ? yieldMs * (1 + Math.random()) / 2 : hasLostNode || isShardBack ? 0 : retryMs(code);
    attempts++;
    urlIndex = isShardBack ? Math.max(0, urls.indexOf(latestUrl)) : isLoggedIn ? otherUrlIndex() : (urlIndex + 1) % urls.length;
    const away = since(disconnectedAt) < suspendAfterMs ? "DISCONNECTED" : "SUSPENDED";
    stop(delayMs === Infinity ? "FAILED" : away, reason || `closed: ${code}`, cause);
    // A listener may have called login or logout meanwhile.
    if (socket || state !== away) return;
    setTimer(delayMs, connect);
    isYielding = yields;
  };

  /** That of another node, by chance. The service may name a node that the app has named too. */
  const otherUrlIndex = () => {
    const inTurn = urls.map((_, i) => urls[(urlIndex + i) % urls.length]);
    const others = [...new Set(inTurn)].filter((url) => url !== latestUrl);
    return Math.max(0, urls.indexOf(others[Math.max(0, Math.ceil(Math.random() * others.length) - 1)]));
  };

  /** How long to wait before the next attempt; `Infinity` when another try changes nothing. */
  const retryMs = (/** @type {number} */ code) => {
    if (FINAL.includes(code) || (code === TOKEN_EXPIRED && !hooks.token.discard())) return Infinity;
    if (code === TOKEN_EXPIRED ? !hooks.token.isFresh() : code === GOING_AWAY && isLoggedIn) return 0;
    if (code === OVERLOADED || code === RATE_IGNORED) failures += FAILURES_OF_OVERLOAD;
    const isUrgent = code !== RATE_IGNORED && hooks.isUrgent();
    // Full jitter: the clients of a lost node do not come back together.
    const ms = Math.random() * Math.min(isUrgent ? URGENT_RETRY_MS_MAX : RETRY_MS_MAX, RETRY_MS * 2 ** failures++);
    return since(failingSince) > OUTAGE_MS ? Math.max(OUTAGE_RETRY_MS_MIN, ms) : ms;
  };

  const socketClass = () => /** @type {SocketClass} */ (isChosen ? options.WebSocket : (SubstituteSocket ?? globalThis.WebSocket));

  /** @param {number} [refusedUrls] how many the browser has just refused to open, as it does with `ws:` in a secure page */
  const connect = (refusedUrls = 0) => {
    const url = urls[urlIndex];
    const WebSocket = socketClass();
    isYielding = false;
    const silentMs = offlineAfterMs === Infinity ? Math.min(SILENT_MS, attemptMs) : attemptMs;
    setTimer(silentMs, () => {
      explore(url);
      setTimer(attemptMs - silentMs, () => lose(COMES_BACK, "no answer"));
    });
    try {
      socket = new WebSocket(url, PROTOCOL);
    } catch (error) {
      if (refusedUrls + 1 < urls.length) {
        urlIndex = (urlIndex + 1) % urls.length;
        return void connect(refusedUrls + 1);
      }
      const reason = WebSocket ? `cannot connect to ${url}: ${error}` : "this runtime has no WebSocket: pass one in the WebSocket option";
      return lose(BAD_FRAMES, reason, refusal("login", FAILED, reason));
    }
    failover.onAttempt();
    listen(socket, now(), url);
    setState("CONNECTING", "connecting");
  };

  /** One at a time: a browser does not open a WebSocket while another one to the same address is still opening. */
  function openSpare() {
    closeSpare();
    urlIndex = urls[urlIndex] === latestUrl ? otherUrlIndex() : (urlIndex + 1) % urls.length;
    failover.onAttempt();
    try {
      spare = { socket: new (socketClass())(urls[urlIndex], PROTOCOL) };
    } catch {
      return failover.onSpareFailed();
    }
    listen(spare.socket, now(), urls[urlIndex]);
  }

  function closeSpare(code = COMES_BACK) {
    const previous = spare;
    spare = undefined;
    previous?.socket.close(code);
  }

  const loseSpare = () => {
    closeSpare();
    failover.onSpareFailed();
  };

  /** @param {string} reason @param {Cause} [cause] */
  const switchToSpare = (reason, cause) => {
    const [previous, next] = [socket, spare?.socket];
    if (isLoggedIn) disconnectedAt = now();
    [socket, spare, isLoggedIn] = [next, undefined, false];
    previous?.close(COMES_BACK);
    setTimer(attemptMs, () => lose(COMES_BACK, "no answer"));
    setState("DISCONNECTED", reason, cause);
    // A listener may have closed the connection meanwhile.
    if (socket === next) setState("CONNECTING", "connecting");
  };

  /** Finds out why no WebSocket gets through, and whether HTTP does. */
  const explore = async (/** @type {string} */ url) => {
    if (SubstituteSocket) return;
    const module = await import("./no-websocket.js").catch((error) =>
      warnOnce(`cannot connect to ${url} with a WebSocket, and could not load the fallback to HTTP: ${error}`));
    const cause = await module?.explore(url, isChosen);
    if (!module || !cause) return;
    knownCause = `: ${cause}`;
    if (isChosen || SubstituteSocket || cause !== module.ONLY_HTTP) return;
    SubstituteSocket = /** @type {SocketClass} */ (/** @type {unknown} */ (module.SubstituteSocket));
    // Also an attempt that began since.
    if (socket && !isLoggedIn) lose(COMES_BACK, cause);
    // The next one is due: it need not wait.
    if (!socket && timer) connect();
  };

  const loginText = () => {
    const frame = hooks.loginFrame();
    if (SubstituteSocket && frame.reloadMs) frame.reloadMs += SEARCH_MS_MAX;
    return JSON.stringify(frame);
  };

  const sendLogin = () => {
    closeSpare();
    failover.onLoginSent();
    transmit(loginText());
  };

  const sendSpareLogin = () => {
    if (!spare) return;
    spare.hasSentLogin = true;
    failover.onLoginSent();
    transmit(loginText(), spare.socket);
    // Only the reply to the latest login counts.
    if (spare && !isLoggedIn) switchToSpare("no answer");
  };

  const listen = (/** @type {Socket} */ mine, /** @type {number} */ sentAt, /** @type {string} */ url) => {
    let isOpen = false;
    mine.canWait = () => !hooks.isUrgent();
    /** @template Event @param {(event: Event) => void} run */
    const ifCurrent = (run) => (/** @type {Event} */ event) => {
      if (mine === socket || mine === spare?.socket) run(event);
    };
    const onToken = ifCurrent(() => (mine === socket ? sendLogin() : failover.onSpareReady(sendSpareLogin)));
    const onTokenError = ifCurrent((error) => {
      const reason = `could not get a login token: ${error}`;
      warnOnce(reason);
      if (mine === socket) lose(COMES_BACK, reason);
      else loseSpare();
    });
    mine.onopen = ifCurrent(() => {
      isOpen = true;
      if (mine === socket) closeSpare();
      failover.onOpen();
      hooks.prepareLogin().then(onToken, onTokenError);
    });
    const onClose = ifCurrent((/** @type {{ code?: number, reason?: string }} */ { code = BROKEN, reason = "" }) => {
      if (mine !== socket) return loseSpare();
      if (!isOpen) {
        reason = `cannot connect to ${url}${knownCause}`;
        if (attempts % ATTEMPTS_PER_CAUSE === 0) explore(url);
      }
      if (code === COMES_BACK) SubstituteSocket = undefined;
      lose(code, reason);
      if (code === ORIGIN_REFUSED) reportOrigin(url);
    });
    mine.onclose = onClose;
    // No close follows in Node's own WebSocket when it could not connect.
    mine.onerror = () => isOpen || onClose({});
    const onText = ifCurrent((/** @type {string} */ data) => {
      const frame = JSON.parse(data);
      if (mine !== socket) onSpareReply(frame);
      if (mine !== socket) return;
      if (!isLoggedIn) return onLoginReply(frame, sentAt, url);
      listenForSilence();
      failover.onFrame(frame);
      // This node may not know that the other login has taken the session, so its heartbeats promise nothing.
      if (frame.event === "heartbeat" && failover.isCommitted()) return hooks.onMessage({ event: frame.event, n: frame.n });
      for (const message of unpack(frame)) if (mine === socket) hooks.onMessage(message);
    });
    mine.onmessage = ifCurrent(({ data }) => {
      safely(() => onFrame?.("in", data));
      onText(data);
    });
  };

  /** Handles and watchers go on waiting for a login, so no caller may ever see this refusal. @param {string} url */
  const reportOrigin = (url) => {
    const reason = `${url} refuses pages from ${globalThis.location?.origin}: add this origin to http.allowedOrigins on the nodes`;
    warnOnce(reason);
    originRefusal ??= refusal("login", FAILED, reason);
    for (const listener of refusalListeners) listener(originRefusal);
  };

  const onSpareReply = (/** @type {Json} */ reply) => {
    if (!reply.errorCode) return switchToSpare(MOVING);
    loseSpare();
    if (TOKEN_REFUSED.includes(reply.errorCode) && !hooks.token.discard()) onLoginRefused(new RtmError(reply));
  };

  const loseSilent = () => lose(BROKEN, "silent");

  /** After the code of a page stood still, the browser runs due timers before it delivers the frames that arrived. */
  const onSilence = () => (now() - latestJump().at < BACKLOG_MS ? setTimer(BACKLOG_MS, loseSilent) : loseSilent());

  const listenForSilence = () => setTimer(offlineAfterMs, onSilence);

  const onLoginReply = (/** @type {Json} */ reply, /** @type {number} */ sentAt, /** @type {string} */ url) => {
    if (reply.errorCode) return onLoginRefused(new RtmError(reply));
    offlineAfterMs = reply.offlineAfterMs;
    latestUrl = url;
    urlIndex = Math.max(0, urls.indexOf(url));
    closeSpare();
    failover.onLogin(reply, sentAt);
    loggedInAt = now();
    listenForSilence();
    isLoggedIn = true;
    failures = 0;
    failingSince = Infinity;
    tokenRefusal = originRefusal = undefined;
    attemptMs = connectTimeoutMs;
    hooks.onLogin(reply, sentAt);
    if (isLoggedIn) setState("CONNECTED", "logged in");
  };

  const onLoginRefused = (/** @type {RtmError} */ error) => {
    const code = TOKEN_REFUSED.includes(error.code) ? TOKEN_EXPIRED : error.retryable ? COMES_BACK : BAD_FRAMES;
    // Another token may be better.
    if (code === TOKEN_EXPIRED && hooks.token.discard()) error.retryable = true;
    // `watchOwners` and the hooks go on trying, so no caller may ever see the error.
    if (hooks.token.isFresh() && lastRefusal !== error.reason) console.warn(`rtm-locks: ${(lastRefusal = error.reason)}`);
    lose(code, error.reason, error);
    if (code !== TOKEN_EXPIRED || !hooks.token.isFresh()) return;
    if (tokenRefusal) for (const listener of refusalListeners) listener(tokenRefusal);
    tokenRefusal ??= error;
  };

  return {
    refusalListeners,
    state: () => state,
    isLoggedIn: () => isLoggedIn,
    isOff: () => state === "IDLE" || state === "FAILED",

    /** Connects now, unless connected or about to be. */
    open() {
      if (socket) return;
      failures = 0;
      disconnectedAt = now();
      connect();
    },

    /** A caller waits now. */
    hurry() {
      if (isYielding) connect();
      if (isLoggedIn) failover.reviewSoon();
    },

    /** Whether the frame left. Nothing leaves before the login is answered. */
    send: (/** @type {string} */ text) => isLoggedIn && transmit(text),

    /** Breaks the connection as a network would, and comes back. */
    drop: (reason = "dropped") => socket && lose(COMES_BACK, reason),

    /** Closes the connection, and opens none before `open`. */
    pause: (/** @type {string} */ reason) => stop("DISCONNECTED", reason, undefined),

    /**
     * The page goes. Firefox has closed its WebSocket with 1001 by then, and nothing but a beacon outlives a page: so without a
     * connection, one request over HTTP resumes the session and closes with `PAGE_LEFT`.
     * @param {boolean} mayResume whether the service refuses that login if the next page is quicker
     */
    leave(mayResume) {
      // A page that has paused its connection may have passed its session on.
      const isUnheard = isLoggedIn ? socket?.readyState !== OPEN : !!timer;
      // First of all: Firefox may abort this script when it ends the page's process, and closing a socket that still connects is slow.
      if (isUnheard && mayResume)
        globalThis.navigator?.sendBeacon?.(toHttp(latestUrl), toForm(`{"received":0,"close":${PAGE_LEFT}}\n${loginText()}`));
      stop("DISCONNECTED", "the page is hidden", undefined, PAGE_LEFT);
    },

    /** Ends in a state that only `open` leaves. @param {{ state: State, reason: string, cause?: Cause, code?: number }} end */
    close: ({ state: next, reason, cause, code = next === "IDLE" ? NORMAL : COMES_BACK }) => stop(next, reason, cause, code),
  };
}

/** @typedef {ReturnType<typeof createConnection>} Connection */
