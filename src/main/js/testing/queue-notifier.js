// SPDX-License-Identifier: Apache-2.0
/** Tells subscribers, owners and waiters about the queue of a lock, and how long a wait will take (`shard/QueueNotifier.java`). */

const NOTICE_MS = 250;
const QUEUE_PUBLISHED_MAX = 20;
export const OWNERS_SHOWN_MAX = 100;
/** The waiting time is estimated from the hold times of recent owners: at least `HOLDS_MIN` and at most `HOLDS_MAX` of them. */
const HOLDS_MIN = 3;
const HOLDS_MAX = 10;
const SPREAD_MAX = 4;

/**
 * How long the current owner has held the lock, and how long owners typically do. Undefined if there is no reliable estimate.
 * @param {number[]} holds @param {{ since: number, isShared: boolean } | undefined} owner @param {number} now
 */
export const estimateOf = (holds, owner, now) => {
  if (!owner || owner.isShared || holds.length < HOLDS_MIN || holds.some(Number.isNaN)) return undefined;
  const sorted = [...holds].sort((a, b) => a - b);
  const at = (/** @type {number} */ part) => sorted[Math.floor(sorted.length * part)];
  const heldMs = now - owner.since;
  // The estimate is valid until the owner has held the lock longer than any recent owner. Round up, or the timer in `watchEstimate` could
  // fire just before that moment, again and again.
  const validMs = Math.ceil(sorted[sorted.length - 1] - heldMs + 1);
  return at(0.75) > SPREAD_MAX * at(0.25) || validMs <= 0 ? undefined : { typicalMs: at(0.5), heldMs, validMs };
};

export class QueueNotifier {
  /** How long the last owners had the lock; NaN for one that shared it. @type {number[]} */
  holds = [];
  /** The position that was last sent, by waiter. */
  positions = new WeakMap();
  publishedAt = -Infinity;

  /** @param {import("./lock.js").Lock} lock */
  constructor(lock) {
    this.service = lock.service;
    this.lock = lock;
  }

  addHold(/** @type {import("./owner.js").Owner} */ { since, isShared }) {
    this.holds = [...this.holds, isShared ? NaN : Math.max(1, this.service.now - since)].slice(-HOLDS_MAX);
  }

  /** Publishes the queue, at most four times a second. */
  changed() {
    const waitMs = this.publishedAt + NOTICE_MS - this.service.now;
    if (waitMs <= 0) this.publish();
    else if (!this.notice) this.notice = this.service.after(waitMs, () => this.publish());
  }

  publish() {
    const { lock } = this;
    this.notice = undefined;
    this.publishedAt = this.service.now;
    if (!lock.exists) return;
    lock.channel.publish("withQueue", this.queueEvent());
    const wanted = { next: lock.nextWaiter()?.session.userId ?? "", ...this.queueView() };
    for (const owner of lock.owners.slice(0, OWNERS_SHOWN_MAX))
      if (owner.terms.withWaiters && owner.session.isOnline) owner.session.send(owner.event("LOCK_WANTED", wanted));
    for (const [i, waiter] of lock.waiters.entries()) if (this.positions.get(waiter) !== i + 1) this.sendPosition(waiter);
    this.watchEstimate();
  }

  queueView() {
    const { waiters } = this.lock;
    return { waiters: waiters.length, queue: waiters.slice(0, QUEUE_PUBLISHED_MAX).map((waiter) => waiter.view()) };
  }

  queueEvent() {
    const holders = this.lock.owners.slice(0, QUEUE_PUBLISHED_MAX).map((owner) => owner.view());
    return { event: "lock", eventType: "QUEUE", ...this.lock.ref, holders, ...this.queueView() };
  }

  sendPosition(/** @type {import("./waiter.js").Waiter} */ waiter) {
    const { session, request } = waiter;
    if (!request.withPosition || !session.isOnline) return;
    const { ref, owners, waiters } = this.lock;
    const position = waiters.indexOf(waiter) + 1;
    const estimate = estimateOf(this.holds, owners[0], this.service.now);
    const expectedWaitMs = estimate && Math.max(1, estimate.typicalMs - estimate.heldMs) + (position - 1) * estimate.typicalMs;
    this.positions.set(waiter, position);
    session.send({ event: "session", type: "WAITING", requestId: request.id, ...ref, position, waiters: waiters.length, expectedWaitMs });
  }

  /** Sends the waiters an update when the owner has held the lock for so long that the estimate no longer applies. */
  watchEstimate() {
    const { lock, service } = this;
    const validMs = () => estimateOf(this.holds, lock.owners[0], service.now)?.validMs;
    const ms = lock.waiters.length && validMs();
    if (!ms || this.estimateEnd) return;
    this.estimateEnd = service.after(ms, () => {
      this.estimateEnd = undefined;
      if (!validMs()) for (const waiter of lock.waiters) this.sendPosition(waiter);
      this.watchEstimate();
    });
  }
}
