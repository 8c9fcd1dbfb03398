// SPDX-License-Identifier: Apache-2.0
/**
 * An `acquireLock` request for one lock or several that has not been answered yet. It joins the locks' queues only if it cannot have all of
 * them at once.
 */

/** @typedef {import("./lock.js").Lock} Lock @typedef {import("./owner.js").Owner} Owner */
/** @typedef {{ noticeSeconds?: number, reason?: string, own?: boolean }} TakeOverTerms */

/** Call this when a waiter has joined, left or moved in these queues, or has gone online or offline. @param {Lock[]} locks */
export const queuesChanged = (locks) => {
  for (const lock of locks) lock.notifier.changed();
  for (const lock of locks) lock.touch();
};

export class Waiter {
  /** The message of its latest `askForLock`. */
  message = "";
  isDeadlockReported = false;
  /**
   * Whether this waiter has jumped the queue with a take-over. It stays ahead of ordinary waiters even if another waiter's take-over
   * replaces its own.
   */
  isAhead = false;

  /** @param {import("./session.js").Session} session @param {any} request @param {Lock[]} locks */
  constructor(session, request, locks) {
    this.service = session.service;
    this.session = session;
    this.request = request;
    this.locks = locks;
    this.since = this.service.now;
    this.arrival = ++this.service.arrivals;
    /** @type {"exclusive" | "shared"} */
    this.mode = request.mode;
    this.isShared = this.mode === "shared";
  }

  /** What the session is told about its wait, for each of the locks. */
  waitViews() {
    const { request: { id, timeoutMs }, since, mode, service } = this;
    const endsInMs = timeoutMs && Math.max(1, since + timeoutMs - service.now);
    const wait = { requestId: id, mode, endsInMs, takeOver: this.isAhead || undefined };
    return this.locks.map(({ ref, waiters }) => ({ ...ref, ...wait, position: waiters.indexOf(this) + 1 }));
  }

  view() {
    const { session: { userId, isOnline, profile }, since, isShared, message } = this;
    return { userId, since, online: isOnline, mode: isShared ? "shared" : undefined, message: message || undefined, profile };
  }

  // Grants

  /** Whether the lock is reserved for this waiter's user by `keepSeconds`, in which case the waiter gets it ahead of the queue. */
  isKept(/** @type {Lock} */ lock) {
    return !this.isShared && !!lock.keptFor(this.session);
  }

  /**
   * The first lock that this request cannot have now. A lock is available if it has room, and its first online waiter, if any, is this
   * session or is waiting for a lock that this session owns. Without an admission, a moderated lock is available only to a take-over.
   */
  firstUnavailable() {
    const { session } = this;
    return this.locks.find((lock) => {
      if (!lock.hasRoom(this)) return !this.isKept(lock);
      if (lock.isModerated) return lock.takeOver?.waiter !== this;
      const next = lock.nextWaiter();
      if (!next || next.session === session) return false;
      return !(next.request.lockNames && next.locks.some((each) => !each.hasRoom(next) && each.ownerOf(session)));
    });
  }

  /** Grants all locks in one step. */
  grant() {
    const { session, locks } = this;
    const owners = locks.map((lock) => lock.addOwner(this));
    this.replyGranted(owners, { waitedMs: this.service.now - this.since });
    for (const owner of owners) {
      owner.lock.publish("ACQUIRED", { publisher: session.userId, ...this.service.settlement.formerOwners.get(owner.lock) }, owner);
      owner.warnIfEnding();
    }
    // Check the session's other waits again: it may now overtake a request for several locks that is blocked by a lock just granted. After
    // a shared grant, check these locks again too, because more shared waiters may join.
    for (const lock of [...session.waiters().flatMap((waiter) => waiter.locks), ...(this.isShared ? locks : [])]) lock.touch();
  }

  grantFromQueue() {
    this.dequeue();
    this.grant();
    for (const lock of this.locks) lock.notifier.changed();
  }

  /**
   * Handles an acquire by a session that is already an owner, by applying the request's options to its grants. Throws unless the session
   * owns all the locks, in the requested mode.
   */
  grantAgain() {
    const { session, request, locks } = this;
    const owners = locks.flatMap((lock) => lock.ownerOf(session) ?? []);
    const other = owners.find(({ isShared }) => isShared !== this.isShared);
    if (other) {
      const reason = `you own the lock in '${other.isShared ? "shared" : "exclusive"}' mode: release it first`;
      throw other.lock.refusal(-14007, reason, "OTHER_MODE");
    }
    const missing = locks.find((lock) => !lock.ownerOf(session));
    if (missing) {
      const reason = "you own some of these locks, but not this one: release them first, or request only the ones you do not own";
      throw missing.refusal(-14007, reason, "PARTLY_OWNED");
    }
    for (const owner of owners) {
      const { lock, terms } = owner;
      const { withWaiters, note } = terms;
      owner.acquireId = Math.max(owner.acquireId, request.id);
      terms.withWaiters ||= request.withWaiters;
      terms.note = request.note ?? note;
      if (terms.withWaiters !== withWaiters || terms.note !== note) lock.notifier.changed();
      if (lock.nextWaiter() || !lock.renewable || !request.renew) continue;
      terms.maxHoldSeconds = request.maxHoldSeconds ?? terms.maxHoldSeconds;
      owner.restartTimes(request);
    }
    this.replyGranted(owners, { waitedMs: 0, wanted: !request.lockNames && locks[0].nextWaiter() ? true : undefined });
  }

  /** @param {Owner[]} owners @param {object} more */
  replyGranted(owners, more) {
    const { session, request } = this;
    const grantOf = (/** @type {Owner} */ owner) => ({ ttl: owner.ttl, ...owner.grantView() });
    const locks = request.lockNames && owners.map((owner) => ({ lockName: owner.lock.ref.lockName, ...grantOf(owner) }));
    session.reply(request, { owner: session.userId, mode: this.mode, ...(locks ? { locks } : grantOf(owners[0])), ...more });
  }

  // The queues

  enqueue() {
    const { locks, request: { takeOver, timeoutMs } } = this;
    this.isAhead = !!takeOver;
    for (const lock of locks) lock.place(this);
    this.session.user.waiters.add(this);
    const timeOut = () => this.refuse("TIMEOUT", `timed out, ${this.busyLock().ownerText()}`);
    if (timeoutMs) this.timeout = this.service.schedule(timeoutMs, timeOut);
    for (const lock of locks) lock.notifier.sendPosition(this);
    queuesChanged(locks);
    if (takeOver) this.beginTakeOver(takeOver);
  }

  /** Makes the wait a take-over, or a plain wait again. @param {TakeOverTerms} [takeOver] */
  change(takeOver) {
    const [lock] = this.locks;
    if (!takeOver && !this.isAhead) return;
    this.isAhead = !!takeOver;
    lock.place(this);
    if (takeOver) this.beginTakeOver(takeOver);
    else this.endTakeOver();
    lock.notifier.sendPosition(this);
    queuesChanged(this.locks);
  }

  dequeue() {
    for (const lock of this.locks) lock.waiters = lock.waiters.filter((waiter) => waiter !== this);
    this.session.user.waiters.delete(this);
    for (const timer of [this.timeout, this.expiry]) timer?.cancel();
    this.endTakeOver();
  }

  refuse(/** @type {string} */ cause, /** @type {string} */ reason) {
    this.dequeue();
    this.session.refuse(this.request, this.busyLock().refusal(-14007, reason, cause));
    queuesChanged(this.locks);
  }

  /** The lock to name in an error reply: the first requested lock that has an owner, or else the first of all. */
  busyLock() {
    return this.locks.find(({ owners }) => owners.length) ?? this.locks[0];
  }

  /** Makes sure that a deadlock is reported again after the session has resumed. */
  resumed() {
    this.isDeadlockReported = false;
    for (const lock of this.locks) lock.touch();
  }

  /** Call this when the session goes offline or comes back. An offline waiter loses its place after the shortest ttl of its locks. */
  presenceChanged() {
    const { locks, session } = this;
    const ttl = Math.min(...locks.map((lock) => lock.ttl));
    const expire = () => this.refuse("OFFLINE", `you were offline for longer than ${ttl} s`);
    this.expiry?.cancel();
    if (!session.isOnline) this.expiry = this.service.schedule(session.expiryMs({ ttl }), expire);
    queuesChanged(locks);
  }

  // Taking a lock over: `lock/TakeOver.java`

  /**
   * Throws if a take-over with `own` is not allowed: the same user must own the lock exclusively, and no ordinary take-over may be in
   * progress.
   * @param {TakeOverTerms} [terms]
   */
  checkMove(terms) {
    const [lock] = this.locks;
    const [owner] = lock.owners;
    const isOwn = owner?.session.userId === this.session.userId && !owner.isShared && !owner.isLeft;
    if (!terms?.own || (isOwn && (!lock.takeOver || lock.takeOver.isMove))) return;
    const reason = "you can only move a lock that another session of yours owns alone, and that nobody is taking over";
    throw lock.refusal(-14007, reason, "BUSY");
  }

  /**
   * Starts this waiter's take-over, which replaces any other take-over of the lock. If the same waiter asks again, the owner's notice
   * period can get shorter, but never longer.
   * @param {TakeOverTerms} terms
   */
  beginTakeOver({ noticeSeconds = 0, reason, own = false }) {
    const [lock] = this.locks;
    const { now } = this.service;
    const revocation = { revokedBy: this.session.userId, reason: reason || undefined };
    const endsAt = Math.min(now + noticeSeconds * 1000, lock.takeOver?.waiter === this ? lock.takeOver.endsAt : Infinity);
    const former = lock.takeOver;
    former?.notice?.cancel();
    lock.takeOver = { waiter: this, endsAt, revocation, isMove: own };
    if (former?.isMove && former.waiter !== this) former.waiter.change();
    const { takeOver } = lock;
    if (endsAt <= now || !lock.owners.length) return lock.touch();
    takeOver.notice = this.service.schedule(endsAt - now, () => {
      takeOver.notice = undefined;
      lock.touch();
    });
    for (const owner of lock.owners) owner.reportEnd();
  }

  /** Takes the lock from its owners, if the notice is over and the session is online. */
  completeTakeOver() {
    const [lock] = this.locks;
    if (lock.takeOver?.waiter !== this || lock.takeOver.notice || !this.session.isOnline) return;
    lock.revoke(lock.owners, this.session.userId, lock.takeOver.revocation);
  }

  /** Ends this waiter's take-over, and tells any remaining owners that they keep the lock. */
  endTakeOver() {
    const [lock] = this.locks;
    if (lock.takeOver?.waiter !== this) return;
    lock.takeOver.notice?.cancel();
    lock.takeOver = undefined;
    for (const owner of lock.owners) owner.reportEnd();
  }
}
