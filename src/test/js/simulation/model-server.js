// SPDX-License-Identifier: Apache-2.0
import { Owner } from "../../../main/js/testing/owner.js";
import { GatewayRefusal } from "../../../main/js/testing/requests.js";
import { BROKEN, RETURN_MS, Service } from "../../../main/js/testing/service.js";
import { Session } from "../../../main/js/testing/session.js";
import { queuesChanged } from "../../../main/js/testing/waiter.js";

/** `ttl` is a lower bound. */
const LATER_MS = 2000;
/** What a client never hears that speaks the protocol. */
const FAULTS = [-10002, -10006, -10008, -10014, -10017, -10019, -14005];
const DRAINING = 1001;
const FORBIDDEN = -14010;
const NEED_NO_RIGHT = ["releaseLock", "cancelAcquire", "unsubscribe"];

export const newNode = (name) => ({ name, isOpen: true, hasQuorum: true, isUnplugged: false, frozenUntil: 0 });

/** A session of `ModelServer`. */
class ModelSession extends Session {
  /** The operation of each request id. */
  ids = new Map();
  /** When its latest sign of life arrived. */
  activeAt = 0;
  /** The `visit` of the page that has begun the session, as long as it has had no reply to a login. */
  unheardBy = undefined;
  /** The `attempt` and time of the login that has begun it. A page may have a second client, whose logins repeat none of the first. */
  firstLogin = undefined;

  /** The channel in which its login token gives it no rights. */
  closedChannel = undefined;

  /** A token such as "without c" ends the waits and the subscription in that channel. */
  useToken(token = "") {
    this.closedChannel = this.service.isCalm ? undefined : /^without (.*)/.exec(token)?.[1];
    const isClosed = ({ ref }) => ref.channel === this.closedChannel;
    for (const waiter of this.waiters().filter(({ locks }) => isClosed(locks[0]))) {
      waiter.dequeue();
      this.refuse(waiter.request, new GatewayRefusal(FORBIDDEN, "the token lacks the right"));
      queuesChanged(waiter.locks);
    }
    for (const channel of [...this.subscriptions.keys()].filter(isClosed)) {
      this.subscriptions.delete(channel);
      this.send({ event: "session", type: "SUBSCRIPTION_ENDED", ...channel.ref });
    }
    this.service.settlement.run();
  }

  noteId({ id, op, channel, lockName }) {
    const what = [op, channel, lockName].join();
    const before = this.ids.get(id) ?? what;
    if (before !== what) this.service.world.broken("noIdIsUsedAgain", `${id}: ${before}, then ${what}`);
    this.ids.set(id, what);
  }

  /** The SDK ends a subscription by itself only where that has no effect on a lock. */
  #checkUnused(channel) {
    const locks = [...this.grants().map(({ lock }) => lock), ...this.waiters().flatMap(({ locks }) => locks)];
    if (this.subscriptions.has(channel) && locks.some((lock) => lock.channel === channel))
      this.service.world.broken("watchingNeverAffectsHolding", `${this.userId} ${this.id} unsubscribes where it has locks`);
  }

  /** An acquire that a page repeats in a later session would be blocked by the grant of the first. */
  #checkSameSession({ id }) {
    const { service, connection } = this;
    const isRepeatOf = ({ unheardBy, firstLogin }) =>
      unheardBy && unheardBy === connection.visit && firstLogin.attempt < this.firstLogin.attempt && firstLogin.at <= this.firstLogin.at;
    const isSame = (what) => what === this.ids.get(id);
    for (const other of service.sessions.values())
      if (isRepeatOf(other) && [...other.ids.values()].some(isSame))
        service.world.broken("aLostLoginReplyOrphansNoLock", `${this.id} repeats as ${id} an acquire of ${other.id}`);
  }

  onRequest(request) {
    const { service, connection } = this;
    const { world } = service;
    this.noteId(request);
    if (request.op === "acquireLock") this.#checkSameSession(request);
    if (request.op === "unsubscribe" && !request.isByApp) this.#checkUnused(service.channel(request));
    if (!connection.node.hasQuorum) throw new GatewayRefusal(-14009, "no shard answers");
    const known = this.requests.get(request.id);
    if (known) known.isMuted = false;
    const lacksRight = request.channel === this.closedChannel && !NEED_NO_RIGHT.includes(request.op);
    if (lacksRight && !known) throw new GatewayRefusal(FORBIDDEN, "the token lacks the right");
    const trouble = !known && service.troubleWith(request);
    if (trouble) service.refuseFrame(connection, request, new GatewayRefusal(trouble, "trouble"));
    if (trouble && (trouble !== -14002 || world.chance(0.5))) return;
    const ends = request.op === "setLock" ? service.locks.flatMap(({ owners }) => owners.map((owner) => [owner, owner.endsAt])) : [];
    super.onRequest({ ...request, isMuted: !!trouble });
    for (const [owner, endsAt] of ends) if (owner.endsAt < endsAt) service.shortened.add(owner);
  }

  send(frame) {
    if (!this.requests.get(frame.id)?.isMuted) super.send(frame);
  }

  sendEvent(event, channel) {
    if (event.event === "lock" && this.service.world.chance(0.02)) channel.sendSnapshots(this);
    else super.sendEvent(event, channel);
  }

  sendLoss(frame) {
    const { service } = this;
    const { fencingToken, cause } = frame;
    const owner = service.ownerWith(fencingToken);
    if (cause === "REMOVED" || cause === "CHANNEL_REMOVED") service.taken.set(fencingToken, Infinity);
    if (cause === "REVOKED") service.taken.set(fencingToken, owner?.lock.takeOver?.endsAt ?? Infinity);
    if (["MAX_HOLD", "DEADLINE"].includes(cause) && service.shortened.has(owner)) service.taken.set(fencingToken, owner.endsAt);
    super.sendLoss(frame);
  }

  /** A grant's ttl may run from the latest sign of life. That of a wait, and the time to return, run from now. */
  expiryMs(lease) {
    const { world, now } = this.service;
    const silentMs = !lease.isUnsubscribed && world.chance(0.5) && lease instanceof Owner ? now - this.activeAt : 0;
    const laterMs = world.chance(0.5) ? 0 : world.between(0, LATER_MS);
    return Math.max(0, this.keptUntil - now, super.expiryMs(lease) - silentMs) + laterMs;
  }
}

/**
 * The service with two nodes, and with trouble: where the contract leaves a choice, chance takes it. `world` is time (`now`, `after`),
 * chance (`chance`, `between`, `pick`) and who hears of a broken promise (`broken`).
 */
export class ModelServer extends Service {
  nodes = ["n1", "n2"].map(newNode);
  /** No refusal but those the caller earned. */
  isCalm = false;
  /** By fencing token: grants that others have ended, each with the end that its notice states, or `Infinity`. */
  taken = new Map();
  /** Owners whose time to hold a `setLock` has shortened. */
  shortened = new Set();
  lastToken = 0;

  constructor(world) {
    super();
    this.world = world;
  }

  get now() {
    return this.world.now;
  }

  get locks() {
    const all = [];
    for (const { locks } of this.channels.values()) for (const lock of locks.values()) all.push(lock);
    return all;
  }

  after(ms, run) {
    return this.world.after(ms, run);
  }

  /** The owner whose session has the grant with this fencing token. */
  ownerWith(token) {
    for (const { locks } of this.channels.values())
      for (const { owners } of locks.values()) for (const owner of owners) if (owner.token === token && !owner.isLeft) return owner;
    return undefined;
  }

  /** A node loses the cluster, or finds it again; its sessions are offline meanwhile, though they are connected. */
  setQuorum(node, hasQuorum) {
    node.hasQuorum = hasQuorum;
    for (const { node: itsNode, session, activeAt } of this.connections) {
      if (itsNode !== node || !session) continue;
      // The next heartbeat acknowledges what arrived meanwhile.
      if (hasQuorum) session.activeAt = activeAt;
      session.setOnline(hasQuorum);
    }
  }

  /** Does what a host must do in the end, because nothing else ends a wait for a moderated lock. */
  dropUnadmitted() {
    const host = Object.assign(new Session(this, "host", "host"), { send() {} });
    for (const { ref, isModerated } of this.locks)
      if (isModerated) host.onRequest({ id: ++this.serial, op: "dropWaiter", ...ref, all: true });
  }

  // Connections

  /** The node of these connections stops: their clients learn until when their locks wait for them. */
  drain(connections) {
    for (const connection of connections) {
      const { session, acked } = connection;
      if (session?.isOnline) connection.deliver({ event: "heartbeat", n: ++connection.beat, acked, quorum: true });
      this.close(connection, !session || session.isOnline ? DRAINING : BROKEN);
    }
  }

  close(connection, code) {
    if (code === DRAINING) this.awaitReturn(connection, RETURN_MS);
    super.close(connection, code);
  }

  /** The service causes the end of this connection, so the locks and waits of its session stay for at least so long. */
  awaitReturn(connection, ms) {
    const { session } = connection;
    if (session?.connection === connection && session.isOnline) session.keptUntil = Math.max(session.keptUntil, this.now + ms);
  }

  onActive(connection) {
    if (!connection.node.hasQuorum) return void (connection.activeAt = this.now);
    if (connection.session) connection.session.activeAt = this.now;
    super.onActive(connection);
  }

  // Requests

  /** @returns {number | false} the code with which to refuse a request for the moment */
  troubleWith(_request) {
    return !this.isCalm && this.world.chance(0.06) && this.world.pick([-14009, -10021, -14002, -14002]);
  }

  onFrame(connection, frame) {
    this.world.onRequest?.(frame);
    super.onFrame(connection, frame);
    if (frame.op === "renewToken" || frame.op === "login") connection.session?.useToken(frame.token);
  }

  refuseFrame(connection, frame, refusal) {
    if (FAULTS.includes(refusal.errorCode)) this.world.broken("everyFrameIsWellMade", `${refusal.reason} in ${JSON.stringify(frame)}`);
    super.refuseFrame(connection, frame, refusal);
  }

  login(connection, request) {
    const isTroubled = () => !this.isCalm && this.world.chance(0.05);
    if (isTroubled()) return this.close(connection, 1013);
    if (!connection.node.hasQuorum || isTroubled()) {
      // A node reads nothing that follows a login which it refuses.
      this.refuseFrame(connection, request, new GatewayRefusal(-14009, "no shard answers"));
      return this.close(connection, 1013);
    }
    // The requests behind the login still arrive, but nothing gets back to the page.
    const losesReply = isTroubled();
    if (losesReply) connection.deliver = () => {};
    super.login(connection, request);
    if (!connection.session) return;
    connection.session.activeAt = this.now;
    connection.session.noteId(request);
    connection.session.firstLogin ??= { attempt: request.attempt, at: this.now };
    const isUnheard = losesReply && (connection.session.ids.size === 1 || connection.session.unheardBy);
    connection.session.unheardBy = isUnheard ? connection.visit : undefined;
    // The first heartbeat may come at any time.
    connection.timer.cancel();
    connection.timer = this.after(this.world.between(0, this.settings["session.heartbeatMs"]), () => this.tick(connection));
  }

  newSession(userId) {
    return new ModelSession(this, `s${++this.serial}`, userId);
  }

  /** Of all channels: the simulation tells grants by it. */
  nextToken() {
    return ++this.lastToken;
  }
}
