// SPDX-License-Identifier: Apache-2.0
/** A channel: its locks and storage, its events, and the deadlocks among its waiters (`lock/Deadlocks.java`). */
import { Refusal } from "./requests.js";
import { Storage } from "./storage.js";

/** @typedef {import("./lock.js").Lock} Lock @typedef {import("./session.js").Session} Session */
/** @typedef {{ waiter: import("./waiter.js").Waiter, lock: Lock, owner: Session }} BlockedWait */

/** These sessions, and all that wait for them directly or through others. @param {Session[]} sessions @param {BlockedWait[]} waits */
const withAllBehind = (sessions, waits) => {
  const found = new Set(sessions);
  for (const session of found) for (const { waiter, owner } of waits) if (owner === session) found.add(waiter.session);
  return found;
};

const inCircles = (/** @type {BlockedWait[]} */ waits) =>
  waits.filter(({ waiter, owner }) => withAllBehind([waiter.session], waits).has(owner));

export class Channel {
  /** @type {Map<string, Lock>} */
  locks = new Map();
  storage = new Storage();
  /** Of the latest lock event. */
  seq = 0;
  /** Of the latest grant. */
  token = 0;

  /** @param {import("./service.js").Service} service @param {{ channel: string, channelType: string }} ref */
  constructor(service, ref) {
    this.service = service;
    this.ref = ref;
  }

  lock(/** @type {string} */ lockName) {
    const lock = this.locks.get(lockName);
    if (!lock) throw new Refusal(-14008, `there is no lock '${lockName}' in the channel`, undefined, lockName);
    return lock;
  }

  /** @param {Lock[]} locks new ones @param {Session} session */
  add(locks, { userId }) {
    if (!locks.length) return;
    const { size } = this.locks;
    const { "limits.locksPerChannel": locksMax } = this.service.settings;
    this.checkRoomInShard();
    if (size + locks.length > locksMax) {
      const reason = `the channel has ${size} locks, and limits.locksPerChannel allows ${locksMax}: remove one first`;
      throw new Refusal(-14001, reason, { cause: "TOO_MANY_LOCKS" });
    }
    for (const lock of locks) {
      this.locks.set(lock.ref.lockName, lock);
      lock.publish("SET", { publisher: userId });
    }
  }

  /** A channel counts when it has locks or storage. */
  checkRoomInShard() {
    const { channels, settings } = this.service;
    const isUsed = (/** @type {Channel} */ { locks, storage }) => locks.size > 0 || storage.items.size > 0;
    if (!isUsed(this) && [...channels.values()].filter(isUsed).length >= settings["limits.channelsPerShard"])
      throw new Refusal(-14001, "the shard has as many channels as limits.channelsPerShard allows", { cause: "TOO_MANY_CHANNELS" });
  }

  // Events

  /** @param {"withLock" | "withStorage" | "withQueue"} kind @param {object} event */
  publish(kind, event) {
    for (const { session } of this.service.connections)
      if (session?.isOnline && session.subscriptions.get(this)?.[kind]) session.sendEvent(event, this);
  }

  views(withQueue = false) {
    const waits = withQueue ? this.blockedWaits() : [];
    const deadlocked = withAllBehind(inCircles(waits).map(({ owner }) => owner), waits);
    return [...this.locks.values()].map((lock) => lock.view(withQueue, deadlocked));
  }

  storageEvent(/** @type {string} */ eventType, /** @type {string} */ publisher) {
    const { majorRevision, metadata } = this.storage.view();
    return { event: "storage", eventType, ...this.ref, majorRevision, metadata, publisher, timestamp: this.service.now };
  }

  sendSnapshots(/** @type {Session} */ session) {
    const { ref, seq, service } = this;
    const { withLock, withStorage, withQueue } = session.subscriptions.get(this);
    if (withLock) session.send({ event: "lock", eventType: "SNAPSHOT", ...ref, snapshot: this.views(), seq, timestamp: service.now });
    if (withStorage) session.send(this.storageEvent("SNAPSHOT", ""));
    if (withQueue) for (const lock of this.locks.values()) if (lock.waiters.length) session.send(lock.notifier.queueEvent());
  }

  // Deadlocks

  /** The waits for a lock that an online session owns alone. @returns {BlockedWait[]} */
  blockedWaits() {
    return [...this.locks.values()].flatMap((lock) => {
      const [owner] = lock.owners;
      const isBlocking = owner && !owner.isShared && !owner.isLeft && owner.session.isOnline;
      return isBlocking ? lock.waiters.map((waiter) => ({ waiter, lock, owner: owner.session })) : [];
    });
  }

  /** Reports each wait in a circle once to its session. */
  reportDeadlocks() {
    const waits = inCircles(this.blockedWaits())
      .sort((a, b) => a.waiter.request.id - b.waiter.request.id || a.waiter.locks.indexOf(a.lock) - b.waiter.locks.indexOf(b.lock));
    for (const { waiter, lock, owner } of waits) {
      if (waiter.isDeadlockReported) continue;
      waiter.isDeadlockReported = true;
      const event = { event: "session", type: "DEADLOCK", ...lock.ref, requestId: waiter.request.id, owner: owner.userId };
      waiter.session.send({ ...event, timestamp: this.service.now });
    }
  }
}
