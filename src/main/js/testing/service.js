// SPDX-License-Identifier: Apache-2.0
/**
 * The service in one process: sessions and their connections (PROTOCOL.md §2), above the locks and storage of channels.
 *
 * A connection has `deliver(frame)`, `endFromServer(code, reason)` and `ping()`, and tells of itself by `accept`, `receive`, `onPong` and
 * `ended`. Each call is one step: all frames that follow from it are delivered in it.
 */
import { keptMs } from "./keep.js";
import { Operations } from "./operations.js";
import { queueChanged, sendPositions } from "./queue-notices.js";
import { Refusal, checkShape, parse, readRequest, refusalFrame } from "./requests.js";

/** Close codes, with the reason that the service gives. */
const CLOSE_REASONS = /** @type {Record<number, string>} */ ({
  1000: "done",
  1001: "this node is draining: reconnect now, to another node",
  1013: "overloaded: reconnect later",
  4408: "no login in time",
  4409: "the session has another connection now",
});
const PAGE_LEFT = [1001, 4001];
export const BROKEN = 1006;
const DRAINING = 1001;

/** For how long locks wait for a session at least when the service causes its absence. */
export const RETURN_MS = 30_000;
/** For how long pongs keep a session online whose page the user sees. */
const DIALOG_MS_MAX = 300_000;
/** The locks of a page that left are released before they could expire. */
const RELEASE_MARGIN_MS = 1000;

/** Settings that change what the service does, with their defaults in a node. */
export const SETTINGS = {
  "limits.answerKeptMs": 60_000,
  "limits.channelsPerShard": 250_000,
  "limits.inFlightPerSession": 2000,
  "limits.locksPerChannel": 2000,
  "limits.locksPerUser": 2000,
  "limits.metadataBytes": 16_384,
  "limits.subscriptionsPerSession": 100,
  "limits.waitersPerLock": 1000,
  "limits.waitersPerUser": 2000,
  "lock.ttlDefaultSeconds": 10,
  "lock.ttlMaxSeconds": 300,
  "lock.ttlMinSeconds": 10,
  "session.heartbeatMs": 5000,
  "session.leaveGraceMs": 2000,
  "session.loginWithinMs": 10_000,
  "session.offlineAfterMs": 15_000,
  "session.rememberedMs": 300_000,
};

const IS_STORAGE_WRITE = /^(set|update|remove)ChannelMetadata$/;

/** @typedef {any} Session @typedef {any} Connection @typedef {any} Request @typedef {any} Channel */

export class Service extends Operations {
  /** @type {Map<string, Session>} */
  byToken = new Map();
  serial = 0;
  /** Planned by a test, by operation. @type {Map<string, Refusal[]>} */
  refusals = new Map();

  /** @param {import("./delivery.js").Time} time @param {object} [settings] */
  constructor(time, settings) {
    super(time, { ...SETTINGS, ...settings });
  }

  // Connections

  accept(/** @type {Connection} */ connection) {
    Object.assign(connection, { session: undefined, heardAt: this.now, activeAt: this.now, beat: 0, acked: 0 });
    this.connections.add(connection);
    connection.late = this.after(this.settings["session.loginWithinMs"], () => this.close(connection, 4408));
  }

  /** The service ends a connection. @param {Connection} connection @param {number} code */
  close(connection, code) {
    if (!this.connections.has(connection)) return;
    connection.endFromServer(code, CLOSE_REASONS[code]);
    this.ended(connection, BROKEN, code === DRAINING ? RETURN_MS : 0);
  }

  /** The node of these connections stops: their clients hear until when their locks wait for them. */
  drain(/** @type {Iterable<Connection>} */ connections) {
    for (const connection of [...connections]) {
      const isOnline = !connection.session || connection.session.isOnline;
      if (connection.session && isOnline) this.sendHeartbeat(connection);
      this.close(connection, isOnline ? DRAINING : BROKEN);
    }
  }

  /**
   * A connection ended, as the service sees it.
   * @param {Connection} connection
   * @param {number} code of the client
   * @param {number} [returnMs] for how long locks and waits stay at least
   */
  ended(connection, code, returnMs = 0) {
    if (!this.connections.delete(connection)) return;
    connection.late.cancel();
    connection.tick?.cancel();
    const { session } = connection;
    if (session?.connection !== connection) return;
    session.connection = undefined;
    session.subscriptions.clear();
    if (code === 1000) return this.end(session);
    const { "session.leaveGraceMs": leaveGraceMs, "session.rememberedMs": rememberedMs } = this.settings;
    const graceMs = Math.max(leaveGraceMs, Math.min(session.reloadMs, RETURN_MS));
    const hasLeft = PAGE_LEFT.includes(code);
    const keptMs = hasLeft ? graceMs + RELEASE_MARGIN_MS : returnMs;
    if (session.isOnline) session.keptUntil = Math.max(session.keptUntil, this.now + keptMs);
    this.setOnline(session, false);
    if (hasLeft) session.leaving = this.after(graceMs, () => this.releaseAll(session));
    session.over = this.after(Math.max(rememberedMs, returnMs), () => this.forget(session));
    this.tellOfDeadlocks();
  }

  /** A browser answers also for a page whose code stands still, as it does behind a dialog. @param {Connection} connection */
  onPong(connection) {
    if (!this.connections.has(connection)) return;
    connection.heardAt = this.now;
    const { acked, isVisible, dataAt } = connection;
    const isBehindDialog = isVisible && this.now - dataAt < DIALOG_MS_MAX - this.settings["session.offlineAfterMs"];
    if (!acked || isBehindDialog) this.onActive(connection);
  }

  onActive(/** @type {Connection} */ connection) {
    const { session } = connection;
    connection.activeAt = this.now;
    if (session?.connection !== connection || !this.hasQuorum(connection)) return;
    session.heardAt = this.now;
    if (!session.isOnline) this.setOnline(session, true);
  }

  /** Whether shards can decide about what comes from here. */
  hasQuorum(/** @type {Connection} */ _connection) {
    return true;
  }

  tick(/** @type {Connection} */ connection) {
    const { "session.heartbeatMs": heartbeatMs, "session.offlineAfterMs": offlineAfterMs } = this.settings;
    if (this.now - connection.heardAt >= offlineAfterMs) return this.close(connection, 1006);
    connection.ping();
    const { session } = connection;
    if (this.now - connection.activeAt >= offlineAfterMs && session.isOnline) this.setOnline(session, false);
    this.sendHeartbeat(connection);
    connection.tick = this.after(heartbeatMs, () => this.tick(connection));
  }

  sendHeartbeat(/** @type {Connection} */ connection) {
    const { acked, session } = connection;
    connection.deliver({ event: "heartbeat", n: ++connection.beat, acked, quorum: session.isOnline && this.hasQuorum(connection) });
  }

  receive(/** @type {Connection} */ connection, /** @type {string} */ text) {
    if (!this.connections.has(connection)) return;
    connection.heardAt = connection.dataAt = this.now;
    this.onActive(connection);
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

  /** Refuses before a shard has seen the request. @param {Connection} connection @param {any} frame @param {Refusal} refusal */
  refuseFrame(connection, frame, refusal) {
    connection.deliver({ ...refusalFrame(frame, refusal), timestamp: this.now });
  }

  onFrame(/** @type {Connection} */ connection, /** @type {any} */ frame) {
    const { session } = connection;
    const { op, id } = frame;
    if (op === "login" && session) throw new Refusal(-10017, "the connection is logged in: open another one");
    if (op !== "login" && !session) throw new Refusal(-10002, "log in first");
    const request = readRequest(frame);
    const planned = this.refusals.get(op)?.shift();
    if (planned) throw planned;
    if (op === "login") this.login(connection, request);
    else if (op === "heartbeat") this.onHeartbeat(session, connection, request);
    else if (op === "logout") this.logout(session, request);
    else if (op === "ping" || op === "renewToken") connection.deliver({ id, errorCode: 0, timestamp: this.now });
    else this.onRequest(session, connection, request);
  }

  onHeartbeat(/** @type {Session} */ session, /** @type {Connection} */ connection, { n = 0, visible = false }) {
    connection.acked = Math.max(connection.acked, n);
    connection.isVisible = visible;
    session.losses = session.losses.filter((/** @type {any} */ { at, beat }) => at !== connection || beat >= n);
  }

  /** Refuses the next request of this kind. */
  refuseNext(/** @type {string} */ op, /** @type {Refusal} */ refusal) {
    this.refusals.set(op, [...(this.refusals.get(op) ?? []), refusal]);
  }

  // Sessions

  login(/** @type {Connection} */ connection, /** @type {Request} */ request) {
    connection.late.cancel();
    const found = this.byToken.get(request.resumeToken);
    const known = found?.userId === request.userId ? found : undefined;
    const session = known ?? this.newSession(request);
    const former = session.connection;
    session.connection = connection;
    if (former) this.onTakenOver(former, connection);
    session.over?.cancel();
    session.leaving?.cancel();
    for (const token of session.tokens) if (token !== request.resumeToken) this.byToken.delete(token);
    const resumeToken = `r${++this.serial}`;
    session.tokens = [request.resumeToken, resumeToken];
    this.byToken.set(resumeToken, session);
    session.heardAt = this.now;
    session.reloadMs = request.reloadMs ?? 0;
    Object.assign(connection, { session, heardAt: this.now });
    const { "session.heartbeatMs": heartbeatMs, "session.offlineAfterMs": offlineAfterMs } = this.settings;
    const reply = { id: request.id, errorCode: 0, timestamp: this.now, userId: session.userId, sessionId: session.id, resumeToken };
    const places = known && { held: this.held(session), waiting: this.waiting(session) };
    connection.deliver({ ...reply, resumed: !!known, heartbeatMs, offlineAfterMs, node: this.nodeOf(connection), ...places });
    for (const waiter of this.waitersOf(session)) waiter.isToldOfDeadlock = false;
    this.setOnline(session, true);
    this.tellOfDeadlocks();
    connection.tick = this.after(this.firstHeartbeatMs(), () => this.tick(connection));
  }

  firstHeartbeatMs() {
    return this.settings["session.heartbeatMs"];
  }

  nodeOf(/** @type {Connection} */ _connection) {
    return "node-1";
  }

  onTakenOver(/** @type {Connection} */ former, /** @type {Connection} */ _successor) {
    this.close(former, 4409);
  }

  /** @returns {Session} */
  newSession(/** @type {Request} */ { userId }) {
    const fields = { connection: undefined, tokens: [], requests: new Map(), subscriptions: new Map(), isOnline: false };
    return { id: `s${++this.serial}`, userId, losses: [], outbox: [], reloadMs: 0, keptUntil: 0, ...fields };
  }

  held(/** @type {Session} */ session) {
    return this.grants(session).map(({ lock, holder }) => ({ ...lock.ref, fencingToken: holder.token, keptMs: keptMs(holder, this.now) }));
  }

  waiting(/** @type {Session} */ session) {
    return this.waitersOf(session).flatMap((waiter) =>
      waiter.locks.map((/** @type {any} */ { ref, waiters }) =>
        ({ ...ref, requestId: waiter.request.id, position: waiters.indexOf(waiter) + 1 })));
  }

  setOnline(/** @type {Session} */ session, /** @type {boolean} */ isOnline) {
    const hasChanged = session.isOnline !== isOnline;
    session.isOnline = isOnline;
    if (isOnline) this.flush(session);
    if (!hasChanged) return;
    for (const { lock, holder } of this.grants(session)) this.presenceChanged(lock, holder);
    for (const waiter of this.waitersOf(session)) this.waiterPresenceChanged(waiter);
  }

  /** What a session missed, first the losses of which it has not shown that it knows. @param {Session} session */
  flush(session) {
    const { connection } = session;
    for (const loss of session.losses) {
      connection.deliver(loss.frame);
      Object.assign(loss, { at: connection, beat: connection.beat });
    }
    const missed = session.outbox.splice(0);
    for (const frame of missed) connection.deliver(frame);
    // A reply is kept from its delivery on.
    for (const request of session.requests.values()) if (missed.includes(request.answer)) request.answeredAt = this.now;
    for (const { lock, holder } of this.grants(session)) {
      this.warn(lock, holder);
      if (holder.withWaiters) queueChanged(this, lock);
    }
    for (const channel of session.subscriptions.keys()) this.sendSnapshots(session, channel);
  }

  endWaits(/** @type {Session} */ session) {
    for (const waiter of this.waitersOf(session)) this.refuseWaiter(waiter, "LOGOUT", "you logged out");
  }

  releaseAll(/** @type {Session} */ session) {
    this.endWaits(session);
    const publisher = session.userId;
    for (const { lock, holder } of this.grants(session)) this.endOwnership(lock, holder, "RELEASED", "LOGOUT", { publisher });
  }

  /** The session is over, on purpose. @param {Session} session */
  end(session) {
    session.leaving?.cancel();
    session.isOnline = false;
    this.releaseAll(session);
    this.forget(session);
  }

  /** Nobody can come back to it. A lock with a longer ttl waits that long all the same. @param {Session} session */
  forget(session) {
    session.over?.cancel();
    for (const token of session.tokens) this.byToken.delete(token);
  }

  logout(/** @type {Session} */ session, /** @type {Request} */ { id }) {
    const { connection } = session;
    this.endWaits(session);
    this.end(session);
    connection.deliver({ id, errorCode: 0, timestamp: this.now });
    session.connection = undefined;
    this.close(connection, 1000);
  }

  // Requests

  onRequest(/** @type {Session} */ session, /** @type {Connection} */ connection, /** @type {Request} */ request) {
    const known = session.requests.get(request.id);
    if (known?.answer && this.now - known.answeredAt < this.settings["limits.answerKeptMs"]) return this.send(session, known.answer);
    if (known && !known.answer) return this.onRepeated(session, known, request);
    this.checkBeforeShard(session, request);
    session.requests.set(request.id, request);
    this.carryOut(session, request);
  }

  /** A request that waits is sent again. */
  onRepeated(/** @type {Session} */ session, /** @type {Request} */ known, /** @type {Request} */ { withPosition }) {
    known.withPosition ||= withPosition;
    for (const waiter of this.waitersOf(session)) if (waiter.request === known) sendPositions(this, waiter);
  }

  /** @param {Session} session @param {Request} request */
  checkBeforeShard(session, request) {
    if (this.waitersOf(session).length >= this.settings["limits.inFlightPerSession"]) {
      const reason = "more requests without a reply than limits.inFlightPerSession allows: wait for some replies";
      throw new Refusal(-10021, reason, { cause: "TOO_MANY_IN_FLIGHT" });
    }
  }

  /** @param {Session} session @param {Request} request */
  carryOut(session, request) {
    const channel = this.channel(request);
    const operation = IS_STORAGE_WRITE.test(request.op) ? "writeStorage" : request.op;
    try {
      /** @type {any} */ (this)[operation](session, request, channel);
    } catch (refusal) {
      if (!(refusal instanceof Refusal)) throw refusal;
      this.refuse(session, request, refusal);
    }
    this.tellOfDeadlocks();
  }
}
