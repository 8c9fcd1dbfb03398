// SPDX-License-Identifier: Apache-2.0
/**
 * The WebSocket of a client, which reconnects by itself. To move to another node, the client opens a spare socket while the first is still
 * open. failover.js decides when. reconnect-policy.js decides when and where to reconnect, and fallback.js whether to use HTTP instead.
 *
 * | state                   | what happens                                             | next state                        |
 * |-------------------------|----------------------------------------------------------|-----------------------------------|
 * | IDLE, FAILED            | `open`, `openSoon`                                       | CONNECTING                        |
 * | CONNECTING              | the service answers the login                            | CONNECTED                         |
 * | CONNECTING, CONNECTED   | the socket closes, or is silent for `offlineAfterMs`     | DISCONNECTED                      |
 * | CONNECTED               | the service answers the login of the spare               | DISCONNECTED, and on to CONNECTED |
 * | CONNECTING              | WebSockets are blocked, but HTTP works                   | DISCONNECTED, then over HTTP      |
 * | CONNECTING, CONNECTED   | `pause`                                                  | DISCONNECTED, until `open`        |
 * | DISCONNECTED, SUSPENDED | the delay is over, or `open`                             | CONNECTING                        |
 * | any                     | `suspendAfterMs` without a connection                    | SUSPENDED at the next failure     |
 * | any                     | a permanent refusal                                      | FAILED                            |
 * | any                     | `close`                                                  | IDLE or FAILED                    |
 *
 * A proxy can close with 1000 or 1001, so only `PAGE_LEFT` tells the service that the client has left. A client that intends to reconnect
 * closes with `COMES_BACK`, unless that could orphan a lock (early-requests.js).
 * @format
 */
import { latestJump, now, startTimer } from "../base/clock.js";
import { BAD_FRAMES, BROKEN, COMES_BACK, NORMAL, ORIGIN_REFUSED, PAGE_LEFT, TAKEN_OVER, TOKEN_EXPIRED } from "./close-codes.js";
import { FAILED, RtmError, TOKEN_REFUSED, refusal } from "../base/errors.js";
import { safely } from "../base/events.js";
import { ignore } from "../base/promises.js";
import { toHttp } from "../base/urls.js";
import { warnOnce } from "../base/warnings.js";
import { createFailover } from "./failover.js";
import { createFallback } from "./fallback.js";
import { toForm } from "./http-form.js";
import { createLoginFailures } from "./login-failures.js";
import { unpack } from "./packed.js";
import {
  afterDisconnect,
  afterLogin,
  afterLoss,
  afterOpen,
  atNextUrl,
  atSpareUrl,
  emptyHistory,
  isFinal,
  spacingOfOpen,
} from "./reconnect-policy.js";
import { OPEN, closeSocket, openSocket } from "./sockets.js";
/** @import { Json, Settings, Socket, Timer, WireLoginReply } from "../base/internal.js" */

const MOVING = "moving to another node";

/** If the first socket takes this long to open, or its login to be answered, the client checks whether WebSockets get through at all. */
const SILENT_MS = 1500;
/** The time allowed for reading the frames that arrived while the page was paused. */
const BACKLOG_MS = 1000;

/**
 * @typedef {import("../rtm-locks.js").LinkState} State
 *
 * @typedef {object} Hooks
 * @property {() => Promise<void>} prepareLogin
 * @property {() => { reloadMs?: number }} loginFrame the first frame of each socket
 * @property {(send: (text: string) => boolean) => void} onLoginSent may send frames right behind the login
 * @property {(reply: WireLoginReply, sentAt: number) => void} onLogin
 * @property {{ discard: () => boolean, isFresh: () => boolean, onTimeout: () => void }} token the login token; it is fresh if it has
 *   just come from `getToken`, so that fetching another at once would not help
 * @property {() => boolean} isUrgent whether the session has locks or waits for some, or somebody waits for its login
 * @property {import("./failover.js").FailoverSession} failoverSession
 * @property {() => void} onLoginRefused
 * @property {() => boolean} mayOrphanLocks whether the socket may have acquired locks for a session that has no resume token yet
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
  /** @type {State} */
  let state = "IDLE";
  /** @type {Socket | undefined} */
  let socket;
  /** @type {{ socket: Socket, hasSentLogin?: boolean } | undefined} */
  let spare;
  /** @type {Timer} */
  let timer;
  let timerDueAt = 0;
  let history = emptyHistory(now());
  /** Whether this client is delaying its reconnect, so that clients with locks can go first. */
  let isYielding = false;
  let offlineAfterMs = Infinity;
  /** The time limit of one attempt. The first login fails after `connectTimeoutMs`, so that time is divided among the URLs. */
  let attemptMs = connectTimeoutMs / urls.length;
  let attemptEndsAt = 0;
  let attemptedAt = -Infinity;

  /**
   * The state changes to report. If a listener causes another change, that is reported after the current one.
   * @type {Parameters<Hooks["onState"]>[]}
   */
  const changes = [];

  const setTimer = (/** @type {number} */ delayMs, /** @type {() => void} */ run) => {
    clearTimeout(timer);
    timer = startTimer(run, delayMs);
    timerDueAt = now() + delayMs;
  };

  const isDueWithin = (/** @type {number} */ delayMs) => !!timer && timerDueAt <= now() + delayMs;
  const isOff = () => state === "IDLE" || state === "FAILED";
  const isLoggedIn = () => history.loggedInAt !== undefined;
  const setting = () => ({ urls, suspendAfterMs, now: now(), random: Math.random });

  const failover = createFailover(hooks.failoverSession, { urls, isLoggedIn, openSpare, closeSpare });
  const failures = createLoginFailures(hooks.token);
  const fallback = createFallback(options, (cause) => {
    // End any WebSocket attempt in progress, even one that began during the diagnosis. If another is scheduled, make it now.
    if (socket && !isLoggedIn()) lose(COMES_BACK, cause);
    if (!socket && timer) connect();
  });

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

  const leaveSocket = (/** @type {Socket | undefined} */ previous, code = COMES_BACK) =>
    closeSocket(previous, hooks.mayOrphanLocks() ? PAGE_LEFT : code);

  /** @param {State} next @param {string} reason @param {Cause} [cause] */
  const stop = (next, reason, cause, code = COMES_BACK) => {
    const previousSocket = socket;
    clearTimeout(timer);
    socket = undefined;
    timer = undefined;
    isYielding = false;
    history = afterDisconnect(history, now());
    leaveSocket(previousSocket, code);
    closeSpare(code);
    failover.stop();
    setState(next, reason, cause);
  };

  /** @param {number} code @param {string} reason @param {Cause} [cause] */
  const lose = (code, reason, cause = code) => {
    // The session was taken over by this client's own login on the second socket that it opened for failover, so treat the close as a move
    // to another node.
    if (code === TAKEN_OVER && failover.isCommitted()) [code, reason, cause] = [BROKEN, MOVING, BROKEN];
    if (spare?.hasSentLogin && !isFinal(code)) return switchToSpare(reason || MOVING, cause);
    const token = code === TOKEN_EXPIRED ? discardToken() : undefined;
    const loss = { code, token, isUrgent: hooks.isUrgent(), isLoginPartial: hooks.isLoginPartial(), spreadMs: failover.spreadMs() };
    const next = afterLoss(history, loss, setting());
    history = next.history;
    fallback.onAttemptEnded();
    stop(next.state, reason || `closed: ${code}`, cause);
    // A listener may have called login or logout meanwhile.
    if (socket || state !== next.state || state === "FAILED") return;
    if (!isDueWithin(next.delayMs)) setTimer(next.delayMs, connect);
    isYielding = next.yields;
  };

  /** @returns {import("./reconnect-policy.js").Loss["token"]} */
  const discardToken = () => {
    if (!hooks.token.discard()) return "none";
    return hooks.token.isFresh() ? "fresh" : "old";
  };

  const onAttemptTimeout = () => {
    if (socket?.readyState === OPEN) hooks.token.onTimeout();
    lose(COMES_BACK, "no answer");
  };

  const limitAttempt = () => setTimer(attemptEndsAt - now(), onAttemptTimeout);

  /** Waits for the socket to open, or for the reply to its login. @param {string} url */
  const awaitAnswer = (url) =>
    setTimer(Math.min(offlineAfterMs === Infinity ? SILENT_MS : Infinity, attemptEndsAt - now()), () => {
      fallback.explore(url);
      limitAttempt();
    });

  /** @param {number} [refusedUrls] how many URLs the browser has just refused to open, as it does with `ws:` in a secure page */
  const connect = (refusedUrls = 0) => {
    const url = urls[history.urlIndex];
    const WebSocket = fallback.socketClass();
    isYielding = false;
    attemptedAt = now();
    attemptEndsAt = now() + attemptMs;
    awaitAnswer(url);
    try {
      socket = openSocket(WebSocket, url);
    } catch (error) {
      if (refusedUrls + 1 < urls.length) {
        history = atNextUrl(history, setting());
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
    history = atSpareUrl(history, setting());
    const url = urls[history.urlIndex];
    failover.onAttempt();
    try {
      spare = { socket: openSocket(fallback.socketClass(), url) };
    } catch {
      return failover.onSpareFailed();
    }
    listen(spare.socket, now(), url);
  }

  function closeSpare(code = COMES_BACK) {
    const previous = spare;
    spare = undefined;
    closeSocket(previous?.socket, code);
  }

  const loseSpare = () => {
    closeSpare();
    failover.onSpareFailed();
  };

  /** @param {string} reason @param {Cause} [cause] */
  const switchToSpare = (reason, cause) => {
    const [previous, next] = [socket, spare?.socket];
    history = afterDisconnect(history, now());
    [socket, spare] = [next, undefined];
    leaveSocket(previous);
    attemptEndsAt = now() + attemptMs;
    limitAttempt();
    setState("DISCONNECTED", reason, cause);
    // A listener may have closed the connection meanwhile.
    if (socket === next) setState("CONNECTING", "connecting");
  };

  const loginText = () => {
    const frame = hooks.loginFrame();
    if (frame.reloadMs) frame.reloadMs += fallback.extraReloadMs();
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
    if (spare && !isLoggedIn()) switchToSpare("no answer");
  };

  const listen = (/** @type {Socket} */ mine, /** @type {number} */ sentAt, /** @type {string} */ url) => {
    let isOpen = false;
    mine.canWait = () => !hooks.isUrgent();
    /** @template Event @param {(event: Event) => void} run */
    const ifCurrent = (run) => (/** @type {Event} */ event) => {
      if (mine === socket || mine === spare?.socket) run(event);
    };
    const onToken = ifCurrent(() => {
      failures.clearTokenError();
      if (mine === socket) sendLogin(url);
      else failover.onSpareReady(sendSpareLogin);
    });
    const onTokenError = ifCurrent((error) => {
      const reason = `could not get a login token: ${error}`;
      warnOnce(reason);
      if (mine !== socket) return loseSpare();
      failures.onTokenError(reason, error);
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
        failures.clearTokenError();
        reason = fallback.onNotOpened(url);
      }
      if (code === COMES_BACK) fallback.useWebSocketsAgain();
      lose(code, reason);
      if (code === ORIGIN_REFUSED) failures.onOriginRefused(url);
    });
    mine.onclose = onClose;
    // Node's built-in WebSocket fires no close event after it has failed to connect.
    mine.onerror = () => isOpen || onClose({});
    const onText = ifCurrent((/** @type {string} */ data) => {
      const frame = JSON.parse(data);
      if (mine !== socket) onSpareReply(frame);
      if (mine !== socket) return;
      if (!isLoggedIn()) return onLoginReply(frame, sentAt, url);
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
    closeSpare();
    failover.onLogin(reply, sentAt);
    listenForSilence();
    history = afterLogin(history, url, setting());
    failures.onLogin();
    attemptMs = connectTimeoutMs;
    hooks.onLogin(reply, sentAt);
    if (isLoggedIn()) setState("CONNECTED", "logged in");
  };

  const onLoginRefused = (/** @type {RtmError} */ error) => {
    hooks.onLoginRefused();
    failures.onRefused(error, (code) => lose(code, error.reason, error));
  };

  /** Connects now, unless connected or about to be. */
  const open = () => {
    if (socket) return;
    history = afterOpen(history, now());
    connect();
  };

  return {
    refusalListeners: failures.listeners,
    tokenError: failures.tokenError,
    state: () => state,
    testSocket: failover.testSocket,
    isLoggedIn,
    isOff,
    open,

    /** Like `open`, for a call of the app. If such calls keep failing, it connects after a pause. */
    openSoon() {
      const delayMs = attemptedAt + spacingOfOpen(history) - now();
      if (socket || delayMs <= 0) return open();
      if (isDueWithin(delayMs)) return;
      setTimer(delayMs, open);
      if (isOff()) setState("CONNECTING", "connecting");
    },

    /**
     * Called when a request is started. If the client was letting others reconnect first, it connects now. If it is logged in, it soon
     * checks whether to fail over to another node.
     */
    hurry() {
      if (isYielding) connect();
      if (isLoggedIn()) failover.checkSoon();
    },

    /** Sends a frame, and returns whether it did. Nothing is sent before the login is answered. */
    send: (/** @type {string} */ text) => isLoggedIn() && transmit(text),

    /** Drops the connection as a network failure would. The client then reconnects. */
    drop: (reason = "dropped") => socket && lose(COMES_BACK, reason),

    /** Closes the connection, and opens none before `open`. */
    pause: (/** @type {string} */ reason) => stop("DISCONNECTED", reason, undefined),

    /**
     * Tells the service that the page is leaving, normally by closing the socket with `PAGE_LEFT`. There may be no open socket, for example
     * because Firefox closes it before `pagehide`. In that case a beacon, which outlives the page, resumes the session over HTTP and closes
     * it with `PAGE_LEFT`.
     * @param {boolean} hasLocks only an owner sends the beacon
     */
    leave(hasLocks) {
      // A beacon is needed if the socket has closed, or the client is still connecting (`timer` is set). A frozen page has no timer and
      // sends none, because its session may already belong to another page.
      const isUnheard = isLoggedIn() ? socket?.readyState !== OPEN : !!timer;
      // Send the beacon first. Firefox may abort this script when it ends the page's process, and closing a socket that
      // is still connecting is slow.
      if (isUnheard && hasLocks)
        globalThis.navigator?.sendBeacon?.(toHttp(history.latestUrl), toForm(`{"received":0,"close":${PAGE_LEFT}}\n${loginText()}`));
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
