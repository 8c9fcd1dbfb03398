// SPDX-License-Identifier: Apache-2.0
/** A session, with its requests, grants and waits. Frames for it are buffered while it is offline. */
import { OPERATIONS } from "./operations.js";
import { GatewayRefusal, Refusal, refusalFrame } from "./requests.js";
import { Rights } from "./rights.js";

/** The replies to these operations are not cached, so a retry executes them again. */
const IS_REPEATED = /^(get|askFor|subscribe|unsubscribe)/;
const HELD_LISTED_MAX = 500;

/**
 * @typedef {object} User what all sessions of one user have in all channels
 * @property {Set<import("./owner.js").Owner>} owners
 * @property {Set<import("./waiter.js").Waiter>} waiters
 */

export class Session {
  /** @type {import("./service.js").Connection} */
  connection = undefined;
  isOnline = false;
  /** The session keeps its locks and waits until this time, even if their ttl is shorter. */
  keptUntil = 0;
  hasLeft = false;
  /** The resume token that the latest login used, and its `attempt`. */
  resumedBy = { token: "", attempt: 0 };
  /** The requests by ID: those that are still waiting, and answered ones with their reply, which is sent again if the client retries. */
  requests = new Map();
  /** The `subscribe` request by channel. */
  subscriptions = new Map();
  /**
   * The `LOCK_LOST` events that the client has not yet acknowledged with a heartbeat. Each records the connection on which it was sent
   * (`at`), and the number of the last heartbeat sent before it (`beat`).
   * @type {any[]}
   */
  losses = [];
  /** @type {object[]} */
  outbox = [];
  /** The timers that run from the end of a connection until the next login. @type {import("./service.js").Timer[]} */
  timers = [];

  /** @param {import("./service.js").Service} service @param {string} id @param {string} userId */
  constructor(service, id, userId) {
    this.service = service;
    this.id = id;
    this.userId = userId;
    /** @type {User} */
    this.user = service.users.get(userId) ?? { owners: new Set(), waiters: new Set() };
    service.users.set(userId, this.user);
  }

  /** The user's display name and avatar, which a real node would read from the login token. */
  get profile() {
    return this.service.profiles.get(this.userId);
  }

  get rights() {
    return this.service.rights.get(this.userId) ?? Rights.ALL;
  }

  /** The session's grants, oldest first. */
  grants() {
    return [...this.user.owners].filter(({ session, isLeft }) => session === this && !isLeft).sort((a, b) => a.token - b.token);
  }

  waiters() {
    return [...this.user.waiters].filter(({ session }) => session === this).sort((a, b) => a.request.id - b.request.id);
  }

  /** The `held` and `waiting` lists for the reply to a login that resumes the session. */
  view() {
    const held = this.grants().map((owner) => ({ ...owner.lock.ref, mode: owner.mode, ...owner.grantView() }));
    return { held, waiting: this.waiters().flatMap((waiter) => waiter.waitViews()) };
  }

  /** Whether a login with this session's key is a new run of its client, and no retry (`gateway/Login.java`). @param {any} login */
  isStartingOver({ id, attempt = 0 }) {
    const mayBeRetry = attempt > 1 && !this.hasLeft;
    const hasIdsRestarted = [...this.requests.values()].some((request) => request.reply && request.id >= id);
    const hasNothing = !this.grants().length && !this.waiters().length;
    return !mayBeRetry && hasIdsRestarted && hasNothing;
  }

  /** The `held` list of a heartbeat, which is omitted if there are too many grants. */
  held() {
    const grants = this.grants();
    return grants.length > HELD_LISTED_MAX ? undefined : grants.map(({ lock, token }) => ({ ...lock.ref, fencingToken: token }));
  }

  // Requests

  /** Runs a request of a channel once, however often it is sent. @param {any} request */
  onRequest(request) {
    const { service } = this;
    const known = this.requests.get(request.id);
    if (known?.reply && service.now - known.repliedAt < service.settings["limits.answerKeptMs"]) return this.send(known.reply);
    this.rights.check(this, request);
    const waiter = this.waiters().find((each) => each.request === known);
    if (waiter) {
      known.withPosition ||= request.withPosition;
      return waiter.locks.forEach((lock) => lock.notifier.sendPosition(waiter));
    }
    if (request.op === "getTicket" && request.afterAcquire && this.holdsBack(request)) return;
    if (this.waiters().length >= service.settings["limits.inFlightPerSession"] && !this.keepsOrFrees(request)) {
      const reason = "too many requests in flight (limits.inFlightPerSession): wait for some replies first";
      throw new Refusal(-10021, reason, { cause: "TOO_MANY_IN_FLIGHT" });
    }
    this.requests.set(request.id, request);
    try {
      OPERATIONS[request.op](this, request, service.channel(request));
    } catch (refusal) {
      if (!(refusal instanceof Refusal)) throw refusal;
      this.refuse(request, refusal);
    }
    service.settlement.run();
  }

  /** Holds a `getTicket` back if the session waits for its lock, in place of any earlier one. @param {any} request */
  holdsBack(request) {
    const acquire = this.service.channel(request).locks.get(request.lockName)?.waiterOf(this)?.request;
    if (!acquire) return false;
    const { connection, service } = this;
    const text = JSON.stringify({ ...request, afterAcquire: false });
    acquire.runFollower?.();
    acquire.runFollower = () => Promise.resolve().then(() => service.handle(connection, text));
    return true;
  }

  /** Whether the request renews, confirms or ends a grant or a wait of the session (`lock/model/StateImpact.java`). @param {any} request */
  keepsOrFrees(request) {
    const { op, lockName, lockNames = [lockName], only } = request;
    const { locks } = this.service.channel(request);
    if (request.whole) return false;
    if (op === "acquireLock" || op === "getLock") return !!locks.get(op === "getLock" ? only : lockName)?.ownerOf(this);
    if (op === "subscribe") return [...locks.values()].some((lock) => lock.ownerOf(this));
    const isInvolved = (/** @type {string} */ name) => locks.get(name)?.ownerOf(this) ?? locks.get(name)?.waiterOf(this);
    return op === "unsubscribe" || (["releaseLock", "commitLock", "cancelAcquire"].includes(op) && lockNames.some(isInvolved));
  }

  reply(/** @type {any} */ request, fields = {}) {
    const { id, channel, channelType, op, lockNames } = request;
    const lockName = /Lock|Acquire|Wait|Ticket/.test(op) && op !== "commitLock" && !lockNames ? request.lockName : undefined;
    this.complete(request, { id, errorCode: 0, timestamp: this.service.now, channel, channelType, lockName, ...fields });
  }

  refuse(/** @type {any} */ request, /** @type {Refusal} */ refusal) {
    const { channel, channelType } = request;
    const place = refusal instanceof GatewayRefusal ? {} : { channel, channelType, lockName: refusal.lockName || request.lockName };
    this.complete(request, { ...refusalFrame(request, refusal), timestamp: this.service.now, ...place });
  }

  complete(/** @type {any} */ request, /** @type {object} */ reply) {
    Object.assign(request, { reply, repliedAt: this.service.now });
    this.send(reply);
    request.runFollower?.();
    if (IS_REPEATED.test(request.op)) this.requests.delete(request.id);
  }

  // Delivery

  send(/** @type {object} */ frame) {
    if (this.isOnline) this.connection.deliver(frame);
    else this.outbox.push(frame);
  }

  /**
   * Sends an event of a subscribed channel. This is a separate method so that the SDK's simulation tests can override it to send a snapshot
   * in place of the event, as a real node may.
   * @param {object} event @param {object} _channel
   */
  sendEvent(event, _channel) {
    this.send(event);
  }

  sendLoss(/** @type {object} */ frame) {
    const { isOnline, connection } = this;
    this.losses.push({ frame, at: isOnline && connection, beat: connection?.beat });
    if (isOnline) connection.deliver(frame);
  }

  /** Sends what the session has missed while it was offline, starting with the `LOCK_LOST` events. */
  flush() {
    const { connection } = this;
    for (const loss of this.losses) {
      connection.deliver(loss.frame);
      Object.assign(loss, { at: connection, beat: connection.beat });
    }
    for (const frame of this.outbox.splice(0)) connection.deliver(frame);
    // The client is about to resend its unanswered requests. Reset the age of the cached replies, so that no request runs twice, however
    // long the client was away.
    for (const request of this.requests.values()) request.repliedAt = this.service.now;
    for (const owner of this.grants()) {
      owner.warnIfEnding();
      if (owner.terms.withWaiters) owner.lock.notifier.changed();
    }
    for (const channel of this.subscriptions.keys()) channel.sendSnapshots(this);
  }

  // Presence

  setOnline(/** @type {boolean} */ isOnline) {
    const hasChanged = this.isOnline !== isOnline;
    this.isOnline = isOnline;
    this.hasLeft &&= !isOnline;
    if (isOnline) this.flush();
    if (hasChanged) for (const each of [...this.grants(), ...this.waiters()]) each.presenceChanged();
    this.service.settlement.run();
  }

  /** How long a grant or a wait lasts if the session goes offline now. @param {{ ttl: number }} lease */
  expiryMs({ ttl }) {
    return Math.max(ttl * 1000, this.keptUntil - this.service.now);
  }

  /** The client has left on purpose: its waits end, and its locks are released. */
  leave() {
    for (const waiter of this.waiters()) waiter.refuse("LOGOUT", "you logged out");
    this.isOnline = false;
    this.hasLeft = true;
    for (const owner of this.grants()) owner.lock.endOwnership(owner, "RELEASED", "LOGOUT", { publisher: this.userId });
    this.service.settlement.run();
  }
}
