// SPDX-License-Identifier: Apache-2.0
/**
 * The WebSocket of a client, which reconnects by itself. To move to another node, the client opens a second socket, the *spare*, while the
 * first is still open. failover.js decides when.
 *
 * | state                   | what happens                                             | next state                        |
 * |-------------------------|----------------------------------------------------------|-----------------------------------|
 * | IDLE, FAILED            | `open`                                                   | CONNECTING                        |
 * | CONNECTING              | the service answers the login                            | CONNECTED                         |
 * | CONNECTING, CONNECTED   | the socket closes, or is silent for `offlineAfterMs`     | DISCONNECTED                      |
 * | CONNECTED               | the service answers the login of the spare               | DISCONNECTED, and on to CONNECTED |
 * | CONNECTING              | WebSockets are blocked, but HTTP works                   | DISCONNECTED, then over HTTP      |
 * | CONNECTING, CONNECTED   | `pause`                                                  | DISCONNECTED, until `open`        |
 * | DISCONNECTED, SUSPENDED | the delay is over, or `open`                             | CONNECTING, at another URL        |
 * | CONNECTED               | close 1013: a shard that was down at the login is back   | CONNECTING, at the same URL       |
 * | any                     | `suspendAfterMs` without a connection                    | SUSPENDED at the next failure     |
 * | any                     | a permanent refusal: close 4400, 4403, 4409, or 4401 without `getToken` | FAILED |
 * | any                     | `close`                                                  | IDLE or FAILED                    |
 *
 * When a node dies, its clients spread over the other URLs. Clients with locks or pending calls reconnect at once, and the others a little
 * later.
 *
 * A proxy can close with 1000 or 1001, so only `PAGE_LEFT` tells the service that the client has left. A client that intends to reconnect
 * closes with `COMES_BACK`.
 */
import { latestJump, now, since, startTimer } from "../base/clock.js";
import {
  BAD_FRAMES, BROKEN, COMES_BACK, GOING_AWAY, NORMAL, ORIGIN_REFUSED, OVERLOADED, PAGE_LEFT, RATE_IGNORED, TAKEN_OVER, TOKEN_EXPIRED,
} from "./close-codes.js";
import { FAILED, RtmError, TOKEN_REFUSED, UNAVAILABLE, refusal } from "../base/errors.js";
import { safely } from "../base/events.js";
import { ignore } from "../base/promises.js";
import { toHttp } from "../base/urls.js";
import { warnOnce } from "../base/warnings.js";
import { createFailover } from "./failover.js";
import { toForm } from "./http-form.js";
import { unpack } from "./packed.js";
import { OPEN, openSocket } from "./sockets.js";
/** @import { Json, Settings, Socket, SocketClass, Timer, WireLoginReply } from "../base/internal.js" */

const MOVING = "moving to another node";

const FINAL = [BAD_FRAMES, ORIGIN_REFUSED, TAKEN_OVER];

/** The upper bound of the random pause between attempts. It starts at `RETRY_MS`, and doubles with each failure up to `RETRY_MS_MAX`. */
const RETRY_MS = 500;
const RETRY_MS_MAX = 10_000;
/** The maximum while the client has locks or pending calls. It is lower because the service keeps the locks only for their ttl. */
const URGENT_RETRY_MS_MAX = 2000;
/**
 * If a connection breaks after it has lasted this long, the client assumes that the node has died, and tries another one without the usual
 * backoff.
 */
const STEADY_MS = 1000;
/**
 * When its node may have died, a client without locks or pending calls lets the others reconnect first: it waits between half of this time
 * and all of it. A node with many clients may have announced a longer time (`spreadMs`), which then applies instead.
 */
const YIELD_MS = 1000;
/** After this long without a connection, no pause is shorter than `OUTAGE_RETRY_MS_MIN`. */
const OUTAGE_MS = 5000;
const OUTAGE_RETRY_MS_MIN = 1000;
/** If the first socket takes this long to open, or its login to be answered, the client checks whether WebSockets get through at all. */
const SILENT_MS = 1500;
/**
 * Added to the page's estimated reload time while it uses HTTP, because after a reload it may spend this long trying a WebSocket first.
 * Firefox delays the retry of a failed WebSocket.
 */
const SEARCH_MS_MAX = 3000;
/** While WebSockets fail to open, the client diagnoses the cause (see `explore`) once in this many attempts. */
const ATTEMPTS_PER_CAUSE = 4;
/** The time allowed for reading the frames that arrived while the page was paused. */
const BACKLOG_MS = 1000;
/** For the backoff, a refusal by an overloaded node counts as this many additional failures. */
const FAILURES_OF_OVERLOAD = 4;

/** The socket class that all clients of the page use while WebSockets are blocked. @type {SocketClass | undefined} */
let SubstituteSocket;

/**
 * @typedef {import("../rtm-locks.js").LinkState} State
 *
 * @typedef {object} Hooks
 * @property {() => Promise<void>} prepareLogin
 * @property {() => { reloadMs?: number }} loginFrame the first frame of each socket
 * @property {(send: (text: string) => boolean) => void} onLoginSent may send frames right behind the login
 * @property {(reply: WireLoginReply, sentAt: number) => void} onLogin
 * @property {{ discard: () => boolean, isFresh: () => boolean }} token the login token; it is *fresh* if it has just come from `getToken`,
 *   so that fetching another at once would not help
 * @property {() => boolean} isUrgent whether the session has locks or waits for some, or somebody waits for its login
 * @property {import("./failover.js").Stakes} stakes
 * @property {() => void} onLoginRefused
 * @property {() => boolean} isLoginPartial whether a shard was down at the latest login
 * @property {(message: Json) => void} onMessage called for each frame after the login reply
 * @property {(current: State, previous: State, reason: string, cause?: Cause) => void} onState
 *
 * @typedef {number | RtmError} Cause the close code, or the error that ended a login
 *
 * @param {Settings} options
 * @param {Hooks} hooks
 */
export function createConnection(options, hooks) {
  const { urls, onFrame, connectTimeoutMs, suspendAfterMs } = options;
  /** Whether the app has passed its own `WebSocket`. */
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
  /** Whether this client is delaying its reconnect, so that clients with locks can go first. */
  let isYielding = false;
  let offlineAfterMs = Infinity;
  let disconnectedAt = now();
  /** The time limit of one attempt. The first login fails after `connectTimeoutMs`, so that time is divided among the URLs. */
  let attemptMs = connectTimeoutMs / urls.length;
  let attemptEndsAt = 0;
  let attempts = 0;
  let urlIndex = 0;
  let failures = 0;
  /** The time of the first failure since the latest login. `open` does not reset it, because `keepLock` calls `login` repeatedly. */
  let failingSince = Infinity;
  /** The URL of the latest successful login. */
  let latestUrl = "";
  /** Why no WebSocket gets through, as far as it is known. */
  let knownCause = "";
  let lastRefusal = "";
  /** Set if the latest attempt to connect failed because `getToken` threw. @type {RtmError | undefined} */
  let tokenError;
  /**
   * The error with which the service first refused a token that had just come from `getToken`. A successful login clears it.
   * @type {RtmError | undefined}
   */
  let tokenRefusal;
  /**
   * The first refusal of the page's origin since the latest login. It is reused, so that listeners can ignore repeats.
   * @type {RtmError | undefined}
   */
  let originRefusal;
  /**
   * These listeners learn of login failures that retries are unlikely to fix: the service has repeatedly refused new tokens from `getToken`
   * (`tokenRefusal`), or refuses the page's origin (`originRefusal`).
   * @type {Set<(error: RtmError) => void>}
   */
  const refusalListeners = new Set();

  /**
   * The state changes to report. If a listener causes another change, that is reported after the current one.
   * @type {Parameters<Hooks["onState"]>[]}
   */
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
    // The session was taken over by this client's own login on the second socket that it opened for failover, so treat the close as a move
    // to another node.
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

  /**
   * The index of a random URL other than the latest one. The list can have duplicates, because the service may announce a URL that the app
   * has given too.
   */
  const otherUrlIndex = () => {
    const inTurn = urls.map((_, i) => urls[(urlIndex + i) % urls.length]);
    const others = [...new Set(inTurn)].filter((url) => url !== latestUrl);
    return Math.max(0, urls.indexOf(others[Math.max(0, Math.ceil(Math.random() * others.length) - 1)]));
  };

  /** How long to wait before the next attempt; `Infinity` if a retry cannot help. */
  const retryMs = (/** @type {number} */ code) => {
    if (FINAL.includes(code) || (code === TOKEN_EXPIRED && !hooks.token.discard())) return Infinity;
    if (code === TOKEN_EXPIRED ? !hooks.token.isFresh() : code === GOING_AWAY && isLoggedIn) return 0;
    if (code === OVERLOADED || code === RATE_IGNORED) failures += FAILURES_OF_OVERLOAD;
    const isUrgent = code !== RATE_IGNORED && hooks.isUrgent();
    // Pick a random delay between zero and the backoff limit, so that the clients of a failed node do not all reconnect at once.
    const ms = Math.random() * Math.min(isUrgent ? URGENT_RETRY_MS_MAX : RETRY_MS_MAX, RETRY_MS * 2 ** failures++);
    return since(failingSince) > OUTAGE_MS ? Math.max(OUTAGE_RETRY_MS_MIN, ms) : ms;
  };

  const socketClass = () => /** @type {SocketClass} */ (isChosen ? options.WebSocket : (SubstituteSocket ?? globalThis.WebSocket));

  const limitAttempt = () => setTimer(attemptEndsAt - now(), () => lose(COMES_BACK, "no answer"));

  /** Waits for the socket to open, or for the reply to its login. @param {string} url */
  const awaitAnswer = (url) =>
    setTimer(Math.min(offlineAfterMs === Infinity ? SILENT_MS : Infinity, attemptEndsAt - now()), () => {
      explore(url);
      limitAttempt();
    });

  /** @param {number} [refusedUrls] how many URLs the browser has just refused to open, as it does with `ws:` in a secure page */
  const connect = (refusedUrls = 0) => {
    const url = urls[urlIndex];
    const WebSocket = socketClass();
    isYielding = false;
    attemptEndsAt = now() + attemptMs;
    awaitAnswer(url);
    try {
      socket = openSocket(WebSocket, url);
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

  /**
   * Opens a spare socket for failover, and closes the previous spare. There is only one at a time, because a browser does not open a
   * WebSocket while another one to the same address is still opening.
   */
  function openSpare() {
    closeSpare();
    urlIndex = urls[urlIndex] === latestUrl ? otherUrlIndex() : (urlIndex + 1) % urls.length;
    failover.onAttempt();
    try {
      spare = { socket: openSocket(socketClass(), urls[urlIndex]) };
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
    attemptEndsAt = now() + attemptMs;
    limitAttempt();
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
    // Switch to HTTP now: end any WebSocket attempt in progress, even one that began while `explore` was running.
    if (socket && !isLoggedIn) lose(COMES_BACK, cause);
    // If another attempt is scheduled, make it now.
    if (!socket && timer) connect();
  };

  const loginText = () => {
    const frame = hooks.loginFrame();
    if (SubstituteSocket && frame.reloadMs) frame.reloadMs += SEARCH_MS_MAX;
    return JSON.stringify(frame);
  };

  const sendLogin = (/** @type {string} */ url) => {
    const mine = socket;
    closeSpare();
    failover.onLoginSent();
    awaitAnswer(url);
    transmit(loginText());
    hooks.onLoginSent((text) => mine === socket && transmit(text));
  };

  const sendSpareLogin = () => {
    if (!spare) return;
    spare.hasSentLogin = true;
    failover.onLoginSent();
    transmit(loginText(), spare.socket);
    // If the main socket has not logged in yet, abandon it, because the login on the spare supersedes its login.
    if (spare && !isLoggedIn) switchToSpare("no answer");
  };

  const listen = (/** @type {Socket} */ mine, /** @type {number} */ sentAt, /** @type {string} */ url) => {
    let isOpen = false;
    mine.canWait = () => !hooks.isUrgent();
    /** @template Event @param {(event: Event) => void} run */
    const ifCurrent = (run) => (/** @type {Event} */ event) => {
      if (mine === socket || mine === spare?.socket) run(event);
    };
    const onToken = ifCurrent(() => {
      tokenError = undefined;
      if (mine === socket) sendLogin(url);
      else failover.onSpareReady(sendSpareLogin);
    });
    const onTokenError = ifCurrent((error) => {
      const reason = `could not get a login token: ${error}`;
      warnOnce(reason);
      if (mine !== socket) return loseSpare();
      if (tokenError?.reason !== reason) tokenError = Object.assign(refusal("login", UNAVAILABLE, reason, "NO_TOKEN"), { cause: error });
      lose(COMES_BACK, reason);
    });
    // The token is fetched while the socket opens. A failure counts only once it is open, so that it does not hide an outage.
    const prepared = hooks.prepareLogin();
    prepared.catch(ignore);
    mine.onopen = ifCurrent(() => {
      isOpen = true;
      if (mine === socket) {
        closeSpare();
        limitAttempt();
      }
      failover.onOpen();
      prepared.then(onToken, onTokenError);
    });
    const onClose = ifCurrent((/** @type {{ code?: number, reason?: string }} */ { code = BROKEN, reason = "" }) => {
      if (mine !== socket) return loseSpare();
      if (!isOpen) {
        tokenError = undefined;
        reason = `cannot connect to ${url}${knownCause}`;
        if (attempts % ATTEMPTS_PER_CAUSE === 0) explore(url);
      }
      if (code === COMES_BACK) SubstituteSocket = undefined;
      lose(code, reason);
      if (code === ORIGIN_REFUSED) reportOrigin(url);
    });
    mine.onclose = onClose;
    // Node's built-in WebSocket fires no close event after it has failed to connect.
    mine.onerror = () => isOpen || onClose({});
    const onText = ifCurrent((/** @type {string} */ data) => {
      const frame = JSON.parse(data);
      if (mine !== socket) onSpareReply(frame);
      if (mine !== socket) return;
      if (!isLoggedIn) return onLoginReply(frame, sentAt, url);
      listenForSilence();
      failover.onFrame(frame);
      // If the client has sent a login to another node, the session may have moved without this node knowing. Keep only the number of this
      // node's heartbeats, so that they are still answered but extend no grant.
      if (frame.event === "heartbeat" && failover.isCommitted()) return hooks.onMessage({ event: frame.event, n: frame.n });
      for (const message of unpack(frame)) if (mine === socket) hooks.onMessage(message);
    });
    mine.onmessage = ifCurrent(({ data }) => {
      safely(() => onFrame?.("in", data));
      onText(data);
    });
  };

  /**
   * Reports a refused origin. Handles and watchers keep waiting for a login, so there may be no caller who sees the error.
   * @param {string} url
   */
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

  /**
   * Drops a connection that has been silent for too long. If the page has just been paused, this waits a little longer, because the browser
   * runs due timers before it delivers the frames that arrived during the pause.
   */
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
    // The login may succeed with a different token, if one is available.
    if (code === TOKEN_EXPIRED && hooks.token.discard()) error.retryable = true;
    // Log the refusal, because `watchOwners` and the hooks keep retrying, so there may be no caller who sees the error.
    if (hooks.token.isFresh() && lastRefusal !== error.reason) console.warn(`rtm-locks: ${(lastRefusal = error.reason)}`);
    hooks.onLoginRefused();
    lose(code, error.reason, error);
    if (code !== TOKEN_EXPIRED || !hooks.token.isFresh()) return;
    if (tokenRefusal) for (const listener of refusalListeners) listener(tokenRefusal);
    tokenRefusal ??= error;
  };

  return {
    refusalListeners,
    tokenError: () => tokenError,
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

    /**
     * Called when a request is started. If the client was letting others reconnect first, it connects now. If it is logged in, it soon
     * checks whether to fail over to another node.
     */
    hurry() {
      if (isYielding) connect();
      if (isLoggedIn) failover.reviewSoon();
    },

    /** Sends a frame, and returns whether it did. Nothing is sent before the login is answered. */
    send: (/** @type {string} */ text) => isLoggedIn && transmit(text),

    /** Drops the connection as a network failure would. The client then reconnects. */
    drop: (reason = "dropped") => socket && lose(COMES_BACK, reason),

    /** Closes the connection, and opens none before `open`. */
    pause: (/** @type {string} */ reason) => stop("DISCONNECTED", reason, undefined),

    /**
     * Tells the service that the page is leaving, normally by closing the socket with `PAGE_LEFT`. There may be no open socket, for example
     * because Firefox closes it before `pagehide`. In that case a beacon, which outlives the page, resumes the session over HTTP and closes
     * it with `PAGE_LEFT`.
     * @param {boolean} mayResume whether the beacon is safe to send. It is safe if the service is recent enough to refuse this login once
     *   the next page has logged in.
     */
    leave(mayResume) {
      // A beacon is needed if the socket has closed, or the client is still connecting (`timer` is set). A frozen page has no timer and
      // sends none, because its session may already belong to another page.
      const isUnheard = isLoggedIn ? socket?.readyState !== OPEN : !!timer;
      // Send the beacon first. Firefox may abort this script when it ends the page's process, and closing a socket that
      // is still connecting is slow.
      if (isUnheard && mayResume)
        globalThis.navigator?.sendBeacon?.(toHttp(latestUrl), toForm(`{"received":0,"close":${PAGE_LEFT}}\n${loginText()}`));
      stop("DISCONNECTED", "the page is hidden", undefined, PAGE_LEFT);
    },

    /**
     * Closes the connection, and stays in the given state until `open` is called.
     * @param {{ state: State, reason: string, cause?: Cause, code?: number }} end
     */
    close: ({ state: next, reason, cause, code = next === "IDLE" ? NORMAL : COMES_BACK }) => stop(next, reason, cause, code),
  };
}

/** @typedef {ReturnType<typeof createConnection>} Connection */
