// SPDX-License-Identifier: Apache-2.0
/**
 * The in-memory service. It handles connections and logins (protocol/sessions.md), and owns the sessions and channels.
 *
 * A connection has `deliver(frame)`, `endFromServer(code, reason)` and `ping()`, and calls `accept`, `receive`, `onPong` and `ended`.
 * Each of these calls runs synchronously, and passes all resulting frames to `deliver` before it returns.
 */
import { TIMER_MS_MAX } from "../base/backoff.js";
import { utf8Length } from "../base/request-rules.js";
import { Channel } from "./channel.js";
import { Refusal, checkShape, parse, readRequest, refusalFrame } from "./requests.js";
import { Session } from "./session.js";
import { Settlement } from "./settlement.js";

const NORMAL = 1000;
const GOING_AWAY = 1001;
const PAGE_LEFT = 4001;
const TOO_LARGE = 1009;
const TRY_AGAIN = 1013;
/** The connection ended without a close frame. */
export const BROKEN = 1006;
const NO_LOGIN = 4408;
export const TAKEN_OVER = 4409;
/** @type {Record<number, string>} */
const CLOSE_REASONS = {
  [NORMAL]: "done",
  [TRY_AGAIN]: "overloaded: reconnect later",
  [NO_LOGIN]: "login timed out",
  [TAKEN_OVER]: "the session was resumed on another connection",
};

/** The longest time for which a reloading page keeps its locks. */
export const RETURN_MS = 30_000;
/** How long a visible page stays online if it only answers pings, as it does while `alert` or `confirm` blocks its scripts. */
const DIALOG_MS_MAX = 300_000;
/**
 * A closed page's locks are released after a grace period. They cannot expire until this much later, so that subscribers see them as
 * released and not as expired.
 */
const RELEASE_MARGIN_MS = 1000;
/** A session that owns a lock gets extra heartbeats. These are the times of its heartbeats, as fractions of the normal interval. */
const BEATS_OF_OWNER = [0, 0.4, 0.8, 1];
/** Fencing tokens are derived from the clock: a new token is at least the time in milliseconds multiplied by this number. */
const TOKENS_PER_MS = 1024;

/** Settings that change what the service does, with their defaults in a node. */
export const SETTINGS = {
  "http.frameBytesMax": 65_536,
  "limits.answerKeptMs": 60_000,
  "limits.channelsPerShard": 250_000,
  "limits.inFlightPerSession": 2000,
  "limits.locksPerChannel": 2000,
  "limits.locksPerUser": 2000,
  "limits.metadataBytes": 16_384,
  "limits.placesPerUser": 200,
  "limits.subscriptionsPerSession": 100,
  "limits.waitersPerLock": 1000,
  "limits.waitersPerUser": 2000,
  "lock.keepMaxSeconds": 86_400,
  "lock.ttlDefaultSeconds": 10,
  "lock.ttlMaxSeconds": 300,
  "lock.ttlMinSeconds": 10,
  "session.heartbeatMs": 5000,
  "session.leaveGraceMs": 2000,
  "session.loginWithinMs": 10_000,
  "session.offlineAfterMs": 15_000,
  "session.rememberedMs": 300_000,
};

/** @typedef {any} Connection @typedef {{ cancel: () => void }} Timer */

export class Service {
  /** @type {Set<Connection>} */
  connections = new Set();
  /** By resume token. @type {Map<string, Session>} */
  sessions = new Map();
  /** The session keys that have started over, and so resume nothing, each with its last `attempt`. @type {Map<string, number>} */
  reusedKeys = new Map();
  /**
   * The users who were unreachable when the test stopped the service. When their clients try to resume a session, they get a close code
   * that stops them from reconnecting.
   * @type {Set<unknown>}
   */
  stoppedUsers = new Set();
  /** @type {Map<string, Channel>} */
  channels = new Map();
  /** By user. @type {Map<string, import("./session.js").User>} */
  users = new Map();
  settlement = new Settlement(this);
  /** The failures that a test has planned with `refuseNext`, by operation. @type {Map<string, Refusal[]>} */
  refusals = new Map();
  /** By user. @type {Map<string, { name?: string, picture?: string }>} */
  profiles = new Map();
  /** The rights of the users who do not have all rights. @type {Map<string, import("./rights.js").Rights>} */
  rights = new Map();
  /** @type {Set<Timer>} */
  timers = new Set();
  serial = 0;
  /** Counts the acquire requests, to number them in order of arrival. */
  arrivals = 0;

  constructor(settings = {}) {
    this.settings = { ...SETTINGS, ...settings };
  }

  get now() {
    return Date.now();
  }

  /** Starts a timer with whichever `setTimeout` is currently global. @param {number} ms @param {() => void} run @returns {Timer} */
  after(ms, run) {
    const fire = () => this.timers.delete(timer) && run();
    /** @type {(leftMs: number) => ReturnType<typeof setTimeout>} */
    const start = (leftMs) =>
      leftMs <= TIMER_MS_MAX ? setTimeout(fire, leftMs) : setTimeout(() => (id = start(leftMs - TIMER_MS_MAX)), TIMER_MS_MAX);
    let id = start(ms);
    const timer = { cancel: () => this.timers.delete(timer) && clearTimeout(id) };
    this.timers.add(timer);
    return timer;
  }

  /**
   * Runs a command after a delay, and then grants the locks that it has freed to their waiters.
   * @param {number} ms
   * @param {() => void} command
   * @returns {Timer}
   */
  schedule(ms, command) {
    return this.after(ms, () => {
      command();
      this.settlement.run();
    });
  }

  // Channels

  /** @param {{ channel: string, channelType: string }} ref @returns {Channel} */
  channel({ channel: name, channelType }) {
    const key = `${channelType}/${name}`;
    const channel = this.channels.get(key) ?? new Channel(this, { channel: name, channelType });
    this.channels.set(key, channel);
    return channel;
  }

  nextToken(/** @type {Channel} */ channel) {
    return (channel.token = Math.max(channel.token + 1, this.now * TOKENS_PER_MS));
  }

  // Connections

  accept(/** @type {Connection} */ connection) {
    Object.assign(connection, { session: undefined, receivedAt: this.now, activeAt: this.now, beat: 0, acked: 0 });
    this.connections.add(connection);
    connection.timer = this.after(this.settings["session.loginWithinMs"], () => this.close(connection, NO_LOGIN));
  }

  /** The service ends a connection. @param {Connection} connection @param {number} code */
  close(connection, code) {
    if (!this.connections.has(connection)) return;
    connection.endFromServer(code, CLOSE_REASONS[code]);
    this.ended(connection, BROKEN);
  }

  /** A connection has ended. @param {Connection} connection @param {number} code of the client */
  ended(connection, code) {
    if (!this.connections.delete(connection)) return;
    connection.timer.cancel();
    const { session } = connection;
    if (session?.connection !== connection) return;
    session.connection = undefined;
    session.subscriptions.clear();
    const { "session.leaveGraceMs": leaveGraceMs, "session.rememberedMs": rememberedMs } = this.settings;
    session.timers.push(this.after(rememberedMs, () => this.forget(session)));
    const { announcesLeave } = connection;
    if (code === NORMAL && !announcesLeave) {
      // Go offline first and release afterwards, as a node does. Other waiters may overtake this session between the two steps.
      session.setOnline(false);
      return session.leave();
    }
    const graceMs = Math.max(leaveGraceMs, Math.min(connection.reloadMs, RETURN_MS));
    // The codes 1000 and 1001 do not prove that the page has left, because a proxy can send them too.
    const mayHaveLeft = [NORMAL, GOING_AWAY, PAGE_LEFT].includes(code);
    const hasLeft = announcesLeave ? code === PAGE_LEFT : mayHaveLeft;
    if (mayHaveLeft && session.isOnline) session.keptUntil = Math.max(session.keptUntil, this.now + graceMs + RELEASE_MARGIN_MS);
    session.setOnline(false);
    if (hasLeft) session.timers.push(this.after(graceMs, () => session.leave()));
  }

  /** Handles a pong, which a browser sends even while a dialog blocks the page's scripts. @param {Connection} connection */
  onPong(connection) {
    if (!this.connections.has(connection)) return;
    connection.receivedAt = this.now;
    const { acked, isVisible, frameAt } = connection;
    const isBehindDialog = isVisible && this.now - frameAt < DIALOG_MS_MAX - this.settings["session.offlineAfterMs"];
    if (!acked || isBehindDialog) this.onActive(connection);
  }

  onActive(/** @type {Connection} */ connection) {
    const { session } = connection;
    connection.activeAt = this.now;
    if (session && !session.isOnline) session.setOnline(true);
  }

  /**
   * Schedules the next `tick`, which checks the connection once per heartbeat interval. Until then, it sends extra heartbeats if the
   * session owns a lock.
   * @param {Connection} connection
   */
  awaitTick(connection, part = 1) {
    const endOf = (/** @type {number} */ parts) => Math.round(this.settings["session.heartbeatMs"] * BEATS_OF_OWNER[parts]);
    connection.timer = this.after(endOf(part) - endOf(part - 1), () => {
      if (BEATS_OF_OWNER[part] === 1) return this.tick(connection);
      this.awaitTick(connection, part + 1);
      if (connection.session.isOnline && connection.session.grants().length) this.sendHeartbeat(connection);
    });
  }

  tick(/** @type {Connection} */ connection) {
    const { "session.offlineAfterMs": offlineAfterMs } = this.settings;
    if (this.now - connection.receivedAt >= offlineAfterMs) return this.close(connection, BROKEN);
    connection.ping();
    const { session } = connection;
    if (this.now - connection.activeAt >= offlineAfterMs) session.setOnline(false);
    this.sendHeartbeat(connection);
    this.awaitTick(connection);
  }

  sendHeartbeat(/** @type {Connection} */ connection) {
    const { session, acked, withHeld } = connection;
    const held = withHeld && session.isOnline ? session.held() : undefined;
    connection.deliver({ event: "heartbeat", n: ++connection.beat, acked, quorum: session.isOnline, held });
  }

  // Frames

  receive(/** @type {Connection} */ connection, /** @type {string} */ text) {
    if (!this.connections.has(connection)) return;
    if (utf8Length(text) > this.settings["http.frameBytesMax"]) return this.close(connection, TOO_LARGE);
    connection.receivedAt = connection.frameAt = this.now;
    this.onActive(connection);
    this.handle(connection, text);
  }

  /** Handles a frame that has just arrived, or was held back. */
  handle(/** @type {Connection} */ connection, /** @type {string} */ text) {
    if (!this.connections.has(connection)) return;
    /** @type {any} */
    let frame = {};
    try {
      frame = parse(text);
      checkShape(frame);
      this.onFrame(connection, frame);
    } catch (refusal) {
      if (!(refusal instanceof Refusal)) throw refusal;
      const isBeforeLogin = !connection.session && frame.op !== "login";
      this.refuseFrame(connection, frame, isBeforeLogin ? new Refusal(-10002, "log in first") : refusal);
    }
  }

  /**
   * Sends an error reply for a request that was refused before it reached a channel. Such a reply is not cached for retries.
   * @param {Connection} connection @param {any} frame @param {Refusal} refusal
   */
  refuseFrame(connection, frame, refusal) {
    connection.deliver({ ...refusalFrame(frame, refusal), timestamp: this.now });
  }

  onFrame(/** @type {Connection} */ connection, /** @type {any} */ frame) {
    const { session } = connection;
    const { op, id } = frame;
    if (op === "login" && session) throw new Refusal(-10017, "this connection is already logged in: open a new one to log in again");
    if (op !== "login" && !session) throw new Refusal(-10002, "log in first");
    const request = readRequest(frame);
    const planned = this.refusals.get(op)?.shift();
    if (planned) throw planned;
    if (op === "login") this.login(connection, request);
    else if (op === "heartbeat") this.onHeartbeat(connection, request);
    else if (op === "logout") this.logout(connection, request);
    else if (op === "ping" || op === "renewToken") connection.deliver({ id, errorCode: 0, timestamp: this.now });
    else session.onRequest(request);
  }

  onHeartbeat(/** @type {Connection} */ connection, { n = 0, visible = false }) {
    const { session } = connection;
    connection.acked = Math.max(connection.acked, n);
    connection.isVisible = visible;
    session.losses = session.losses.filter((/** @type {any} */ { at, beat }) => at !== connection || beat >= n);
  }

  // Sessions

  login(/** @type {Connection} */ connection, /** @type {any} */ request) {
    const { id, userId, sessionKey, attempt = 0, reloadMs = 0, announcesLeave, withHeld } = request;
    const { "session.heartbeatMs": heartbeatMs, "session.offlineAfterMs": offlineAfterMs } = this.settings;
    const owner = this.sessions.get(request.resumeToken)?.userId;
    if (request.resumeToken && !owner && this.stoppedUsers.has(userId)) return this.close(connection, TAKEN_OVER);
    const key = owner !== userId && sessionKey && `${userId}\n${sessionKey}`;
    const claimed = owner === userId ? request.resumeToken : key;
    const known = this.sessions.get(claimed);
    const lastAttempt = known?.resumedBy.token === claimed ? known?.resumedBy.attempt : this.reusedKeys.get(claimed);
    if (attempt && attempt < (lastAttempt ?? 0)) {
      const reason = "a newer login attempt has taken over this session: use that connection";
      this.refuseFrame(connection, request, new Refusal(-14009, reason, { cause: "OUTDATED_LOGIN" }));
      return this.close(connection, TRY_AGAIN);
    }
    if (key && known?.isStartingOver(request)) {
      this.reusedKeys.set(key, attempt);
      this.forget(known);
    }
    const used = this.reusedKeys.has(claimed) ? undefined : claimed;
    const resumed = this.sessions.has(used);
    const session = this.sessions.get(used) ?? this.newSession(userId);
    if (known?.connection && known !== session) this.close(known.connection, TAKEN_OVER);
    if (used) {
      session.resumedBy = { token: used, attempt };
      this.sessions.set(used, session);
    }
    const former = session.connection;
    session.connection = connection;
    session.subscriptions.clear();
    if (former) this.close(former, TAKEN_OVER);
    for (const timer of session.timers.splice(0)) timer.cancel();
    // Invalidate the session's resume tokens, except the one just used. The client needs it again if the reply with the new token is lost.
    this.forget(session, used);
    const resumeToken = `r${++this.serial}`;
    this.sessions.set(resumeToken, session);
    Object.assign(connection, { session, reloadMs, announcesLeave, withHeld });
    const reply = { id, errorCode: 0, timestamp: this.now, userId, sessionId: session.id, resumeToken, resumed };
    const abilities = { frameBytesMax: this.settings["http.frameBytesMax"], guardsRemovals: true };
    connection.deliver({ ...reply, heartbeatMs, offlineAfterMs, node: "node-1", ...abilities, ...(resumed && session.view()) });
    for (const waiter of session.waiters()) waiter.resumed();
    session.setOnline(true);
    connection.timer.cancel();
    this.awaitTick(connection);
  }

  newSession(/** @type {string} */ userId) {
    return new Session(this, `s${++this.serial}`, userId);
  }

  logout(/** @type {Connection} */ connection, /** @type {any} */ { id }) {
    const { session } = connection;
    session.leave();
    this.forget(session);
    connection.deliver({ id, errorCode: 0, timestamp: this.now });
    session.connection = undefined;
    this.close(connection, NORMAL);
  }

  /** Invalidates a session's resume tokens. Its locks stay until their ttl ends. @param {Session} session @param {string} [except] */
  forget(session, except) {
    for (const [token, each] of this.sessions) if (each === session && token !== except) this.sessions.delete(token);
  }
}
