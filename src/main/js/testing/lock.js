// SPDX-License-Identifier: Apache-2.0
/** A lock with its owners and its queue: the transitions of `lock/Lock.java`, in one process and without replicas. */
import { Owner } from "./owner.js";
import { OWNERS_SHOWN_MAX, QueueNotifier } from "./queue-notifier.js";
import { Refusal } from "./requests.js";

/** @typedef {import("./session.js").Session} Session @typedef {import("./waiter.js").Waiter} Waiter */

const QUEUE_SHOWN_MAX = 100;
const PROFILES_SHOWN_MAX = 20;

/** Lists owners or waiters. Unless the list is whole, only the first ones have a profile. @param {(Owner | Waiter)[]} all */
const viewsOf = (all, isWhole = false) =>
  all.map((each, i) => (isWhole || i < PROFILES_SHOWN_MAX ? each.view() : { ...each.view(), profile: undefined }));

export class Lock {
  /** @type {Owner[]} */
  owners = [];
  /** @type {Waiter[]} */
  waiters = [];
  /** @type {{ waiter: Waiter, endsAt: number, revocation: object, isMove: boolean, notice?: import("./service.js").Timer } | undefined} */
  takeOver = undefined;
  /**
   * The deadline that still applies if this user releases the lock early and acquires it again.
   * @type {{ userId: string, endsAt: number } | undefined}
   */
  remainder = undefined;
  /** Orders the temporary locks of a channel by the time at which their removal was scheduled. */
  removalRank = 0;

  /**
   * Creates the lock. The caller must add it to its channel.
   * @param {import("./channel.js").Channel} channel
   * @param {string} lockName
   * @param {any} request
   */
  constructor(channel, lockName, { op, ttl, maxHoldSeconds, maxHolders, renewable, temporary, moderated }) {
    this.service = channel.service;
    this.channel = channel;
    this.ref = { ...channel.ref, lockName };
    this.ttl = this.ttlInRange(ttl);
    const isAcquired = op === "acquireLock";
    this.isTemporary = isAcquired || temporary;
    this.maxHoldSeconds = isAcquired ? 0 : maxHoldSeconds;
    this.maxHolders = maxHolders;
    this.isModerated = !isAcquired && !!moderated;
    this.renewable = isAcquired || renewable !== false;
    /** An upper bound on the fencing tokens of this lock's grants so far. */
    this.lastToken = channel.removedToken;
    this.notifier = new QueueNotifier(this);
  }

  // Queries

  /** False before the channel has added the lock, and after its removal. */
  get exists() {
    return this.channel.locks.get(this.ref.lockName) === this;
  }

  get isUnused() {
    return this.isTemporary && !this.owners.length && !this.waiters.length;
  }

  /** How many sessions may share the lock. */
  get seats() {
    return this.maxHolders || (this.isModerated ? 1 : Infinity);
  }

  ownerOf(/** @type {Session} */ session) {
    return this.owners.find((owner) => owner.session === session && !owner.isLeft);
  }

  /** The grant that `keepSeconds` reserves for this user after the owning session has left, if there is one. */
  keptFor(/** @type {Session} */ { userId }) {
    return this.owners.find(({ isLeft, keep, session }) => isLeft && keep?.isForUser && session.userId === userId);
  }

  waiterOf(/** @type {Session} */ session) {
    return this.waiters.find((waiter) => waiter.session === session);
  }

  /** Puts a take-over at the head of the queue, and any other waiter in order of arrival. @param {Waiter} waiter */
  place(waiter) {
    const others = this.waiters.filter((each) => each !== waiter);
    const before = others.filter(({ isAhead, arrival }) => !waiter.isAhead && (isAhead || arrival < waiter.arrival));
    this.waiters = [...before, waiter, ...others.slice(before.length)];
  }

  nextWaiter() {
    return this.waiters.find(({ session }) => session.isOnline);
  }

  hasRoom(/** @type {Waiter} */ { isShared }, owners = this.owners) {
    return !owners.length || (isShared && owners[0].isShared && owners.length < this.seats);
  }

  ownerText() {
    const { owners } = this;
    const next = !this.isModerated && this.nextWaiter();
    if (!owners.length && this.isModerated) return "the lock has no owner, but only a host grants it";
    if (!owners.length) return next ? `'${next.session.userId}' is waiting for this lock together with other locks` : "the lock is free";
    const [{ session: { userId }, isLeft, keep }] = owners;
    if (!isLeft) return `the lock is owned by '${userId}'${owners[1] ? ` and ${owners.length - 1} more` : ""}`;
    return keep?.isForUser
      ? `the lock is kept for '${userId}'`
      : `'${userId}' has released the lock, but its minimum hold time has not passed yet`;
  }

  /** A refusal that names the present owner. @param {number} errorCode @param {string} reason @param {string} [cause] */
  refusal(errorCode, reason, cause) {
    const [owner] = this.owners;
    const current = { owner: owner?.session.userId ?? "", since: owner?.since ?? 0, profile: owner?.terms.profile };
    const detail = { cause, ...current, waiters: this.waiters.length };
    return new Refusal(errorCode, reason, detail, this.ref.lockName);
  }

  // Settings

  /** @returns {number} */
  ttlInRange(seconds = this.service.settings["lock.ttlDefaultSeconds"]) {
    const { "lock.ttlMinSeconds": min, "lock.ttlMaxSeconds": max } = this.service.settings;
    return Math.min(max, Math.max(min, seconds));
  }

  /**
   * Changes the lock's settings. A longer ttl also applies to the current owners, but a shorter ttl only to later grants.
   * @param {any} request
   */
  update({ ttl, maxHoldSeconds, maxHolders, renewable }) {
    if (ttl !== undefined) this.ttl = this.ttlInRange(ttl);
    this.maxHolders = maxHolders ?? this.maxHolders;
    this.maxHoldSeconds = maxHoldSeconds ?? this.maxHoldSeconds;
    this.renewable = renewable ?? this.renewable;
    if (this.renewable || maxHoldSeconds !== undefined) this.remainder = undefined;
    for (const owner of this.owners) {
      const addedMs = Math.max(0, this.ttl - owner.ttl) * 1000;
      owner.ttl = Math.max(owner.ttl, this.ttl);
      if (addedMs && owner.expiry) owner.startExpiry(owner.expiresAt - this.service.now + addedMs);
      if (maxHoldSeconds !== undefined) owner.holdLimitChanged();
    }
  }

  limits() {
    const { maxHoldSeconds, maxHolders, renewable } = this;
    const flags = { renewable: renewable ? undefined : false, moderated: this.isModerated || undefined };
    return { maxHoldSeconds: maxHoldSeconds || undefined, maxHolders: maxHolders || undefined, ...flags };
  }

  /**
   * Whether the caller already has this lock, so that its acquire only renews a grant, reclaims a lock reserved with `keepSeconds`, or
   * moves the lock from another session of the same user.
   * @param {Waiter} waiter
   */
  isHeldByCaller({ session, request }) {
    const isMove = request.takeOver?.own && this.owners[0]?.session.userId === session.userId;
    return !!(isMove || this.ownerOf(session) || this.keptFor(session));
  }

  makeLasting() {
    this.isTemporary = false;
    this.removal?.cancel();
  }

  removeWhenUnused() {
    if (!this.isTemporary || this.owners.length) return;
    this.removal?.cancel();
    this.removalRank = ++this.channel.removals;
    const { "session.rememberedMs": rememberedMs } = this.service.settings;
    this.removal = this.service.after(rememberedMs, () => (this.isUnused ? this.removeUnused() : this.removeWhenUnused()));
  }

  removeUnused() {
    this.removal?.cancel();
    this.channel.remove(this);
    this.publish("REMOVED", { publisher: "", previousOwner: "" });
  }

  // Owners

  /** @param {Waiter} waiter @returns {Owner} */
  addOwner(waiter) {
    const kept = !waiter.isShared && this.keptFor(waiter.session);
    if (kept) this.removeOwner(kept);
    this.removal?.cancel();
    const owner = new Owner(this, waiter);
    this.owners.push(owner);
    owner.session.user.owners.add(owner);
    this.lastToken = owner.token;
    const { remainder, service: { settlement, now } } = this;
    const former = kept || settlement.takeMovedGrant(owner);
    const hasRemainder = remainder?.userId === owner.session.userId && remainder.endsAt > now;
    this.remainder = undefined;
    if (former) owner.continueGrant(former);
    else owner.restartTimes(waiter.request, hasRemainder ? remainder.endsAt : undefined);
    if (kept) this.notifier.changed();
    owner.presenceChanged();
    return owner;
  }

  removeOwner(/** @type {Owner} */ owner) {
    this.owners = this.owners.filter((each) => each !== owner);
    owner.session.user.owners.delete(owner);
    this.notifier.addHold(owner);
    for (const timer of [owner.expiry, owner.holdEnd, owner.keepEnd]) timer?.cancel();
  }

  /**
   * Ends a session's grant. Waiters can get the lock at the end of the current command, unless `keepSeconds` or `minHoldSeconds` keeps it
   * taken.
   * @param {Owner} owner
   * @param {string} eventType
   * @param {string} cause
   * @param {{ publisher?: string, revocation?: object, heir?: Waiter }} [more] `heir`: the waiter that gets the lock before all others
   */
  endOwnership(owner, eventType, cause, { publisher = "", revocation, heir } = {}) {
    const former = { previousOwner: owner.session.userId, cause };
    const { userId } = owner.session;
    const mover = this.takeOver?.isMove ? this.takeOver.waiter : undefined;
    const isGivenUp = cause === "REVOKED" ? publisher === userId : cause !== "MAX_HOLD" && cause !== "DEADLINE";
    const isMoved = isGivenUp && mover?.session.isOnline && (heir ?? mover) === mover;
    if (!heir && !isMoved && owner.outlasts(cause)) {
      owner.stopExpiry();
      owner.isLeft = true;
      owner.terms.withWaiters = false;
      this.publish(eventType, { publisher, ...former }, owner);
      this.notifier.changed();
      mover?.change();
      return this.touch();
    }
    this.removeOwner(owner);
    this.publish(eventType, { publisher, ...former, ...revocation }, owner.isLeft ? undefined : owner);
    const mayRestart = this.renewable && (!this.maxHoldSeconds || heir?.session.userId !== userId);
    if (cause === "DEADLINE") this.endWaitsOf(userId);
    else if (!mayRestart && owner.endsAt < Infinity) this.remainder = { userId, endsAt: owner.endsAt };
    if (isMoved) this.service.settlement.movedGrants.set(this, owner);
    else if (this.takeOver) mover?.change();
    this.service.settlement.formerOwners.set(this, former);
    this.service.settlement.heir = heir;
    this.touch();
    this.removeWhenUnused();
  }

  endWaitsOf(/** @type {string} */ userId) {
    for (const waiter of this.waiters) if (waiter.session.userId === userId) waiter.refuse("DEADLINE", "your time with this lock is over");
  }

  /**
   * Revokes these grants. The owners are notified first, then the caller, then the subscribers.
   * @param {Owner[]} owners @param {string} publisher @param {object} revocation @param {() => void} [reply]
   */
  revoke(owners, publisher, revocation, reply) {
    const revoked = [...owners];
    for (const owner of revoked) owner.sendLoss("REVOKED", revocation);
    reply?.();
    for (const owner of revoked) this.endOwnership(owner, "RELEASED", "REVOKED", { publisher, revocation });
  }

  /** Marks the lock as changed. At the end of the current command, `Settlement` checks whether a waiter can have each marked lock. */
  touch() {
    this.service.settlement.touched.push(this);
  }

  // Views

  /**
   * The lock's state, as `getLock` and snapshots list it. The queue is included only if `deadlocked` is passed.
   * @param {Set<Waiter>} [deadlocked] the waiters to mark as deadlocked
   */
  view(deadlocked, isWhole = false) {
    const { owners, waiters } = this;
    const [owner] = owners;
    const shown = isWhole ? waiters : waiters.slice(0, QUEUE_SHOWN_MAX);
    return {
      lockName: this.ref.lockName,
      owner: owner?.session.userId ?? "",
      ttl: this.ttl,
      fencingToken: owner?.token ?? 0,
      since: owner?.since ?? 0,
      ownerOnline: !!owner?.isOnline,
      waiters: waiters.length,
      expiresInMs: owner?.expiresInMs(),
      kept: owner?.isKeptForUser || undefined,
      ...this.limits(),
      endsInMs: owner?.endsInMs(),
      profile: owner?.terms.profile,
      ...(owner?.isShared && { mode: "shared", holderCount: owners.length, holders: viewsOf(owners, isWhole) }),
      note: owner?.terms.note || undefined,
      queue: deadlocked && viewsOf(shown, isWhole).map((view, i) => ({ ...view, deadlock: deadlocked.has(shown[i]) || undefined })),
    };
  }

  /** Publishes the new state. @param {string} eventType @param {object} change @param {Owner} [subject] the owner that came or left */
  publish(eventType, change, subject) {
    const { owners, ttl, ref, channel } = this;
    const [first] = owners;
    const event = { event: "lock", eventType, ...ref, owner: first?.session.userId ?? "", ttl, fencingToken: subject?.token, ...change };
    const limits = eventType === "SET" && this.limits();
    const kept = first?.isLeft && { expiresInMs: first.expiresInMs(), kept: first.isKeptForUser || undefined };
    const holders = subject && first && owners.length <= OWNERS_SHOWN_MAX ? viewsOf(owners) : undefined;
    const shared = (subject ?? first)?.isShared && { mode: "shared", holderCount: owners.length, holders };
    const note = (eventType === "ACQUIRED" && subject?.terms.note) || undefined;
    const texts = { note, profile: first?.terms.profile };
    channel.publish("withLock", { ...event, ...limits, ...kept, ...shared, ...texts, seq: ++channel.seq, timestamp: this.service.now });
  }
}
