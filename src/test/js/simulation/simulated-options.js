// SPDX-License-Identifier: Apache-2.0
/** The arguments of a simulated app's calls. Each option is drawn by itself, whatever the others are and whatever the app has got. */

/** Some names are digits, which loose-values.js also passes as numbers. */
const CHANNELS = ["c", "4"];
const LOCKS = ["0", "b"];
export const USERS = ["alice", "bob", "3"];
const TTLS = [10, 10, 15, 60];
/** Shorter than a round trip on a slow line, than a ttl, than a hold; and longer. */
const SECONDS = [1, 3, 8, 20, 60];

const fail = () => {
  throw new Error("a bug in the app");
};

export class Options {
  /** @param {import("./simulation.js").Simulation} world */
  constructor(world) {
    this.world = world;
  }

  /** One of the values, or none. */
  maybe(probability, ...values) {
    return this.world.chance(probability) ? this.world.pick(values) : undefined;
  }

  channel() {
    return { channel: this.world.pick(CHANNELS), channelType: this.maybe(0.7, 1, "MESSAGE") };
  }

  lock() {
    return { ...this.channel(), lockName: this.world.pick(LOCKS) };
  }

  locks() {
    const { lockName, ...channel } = this.lock();
    return { ...channel, lockNames: this.world.chance(0.8) ? [lockName, ...LOCKS] : [lockName] };
  }

  lockOrLocks() {
    return this.world.chance(0.2) ? this.locks() : this.lock();
  }

  user() {
    return this.world.pick(USERS);
  }

  /** What a handle has besides the options of an acquire. */
  handle() {
    return {
      manual: this.maybe(0.4, true),
      withTicket: this.maybe(0.5, true),
      wait: this.maybe(0.4, false, false, true),
      idleMs: this.maybe(0.5, 0, 1000, 8000),
      idleWarningMs: this.maybe(0.3, 0, 3000),
      saveAfterMs: this.maybe(0.6, 0, 200, 3000),
    };
  }

  takeOver() {
    return { noticeSeconds: this.maybe(0.7, 0, ...SECONDS), reason: this.maybe(0.5, "it is urgent"), own: this.maybe(0.2, true) };
  }

  /** For any way to get these locks. @param {object} [fixed] what that way decides itself */
  acquire(locks, fixed) {
    const { world } = this;
    return this.#legal({
      ...locks,
      mode: this.maybe(0.4, "shared", "shared", "exclusive"),
      retry: world.chance(0.8),
      timeoutMs: this.maybe(0.3, Math.ceil(world.between(1, 30_000))),
      create: world.chance(0.95),
      ttl: this.maybe(0.8, ...TTLS),
      maxHolders: this.maybe(0.2, 0, 1, 2),
      maxHoldSeconds: this.maybe(0.25, ...SECONDS),
      keepSeconds: this.maybe(0.12, ...SECONDS),
      minHoldSeconds: this.maybe(0.1, ...SECONDS),
      renew: this.maybe(0.1, true, false),
      note: this.maybe(0.2, "", "writing"),
      takeOver: this.maybe(0.15, this.takeOver()),
      onWaiting: this.maybe(0.2, () => {}, fail),
      onWanted: this.maybe(0.2, () => {}, async () => fail()),
      ...fixed,
    });
  }

  /** Leaves out one of two options that the protocol does not allow together. */
  #legal(options) {
    const dropOne = (...names) => (options[this.world.pick(names)] = undefined);
    if (options.keepSeconds && options.minHoldSeconds) dropOne("keepSeconds", "minHoldSeconds");
    for (const name of ["keepSeconds", "minHoldSeconds", "takeOver"]) if (options[name] && options.mode === "shared") dropOne(name, "mode");
    if (options.lockNames) options.takeOver = undefined;
    if (options.takeOver && !options.retry) options.takeOver.noticeSeconds = undefined;
    return options;
  }

  release() {
    return { to: this.maybe(0.15, ...USERS), keep: this.maybe(0.2, true, false) };
  }

  set() {
    const limits = { maxHoldSeconds: this.maybe(0.4, 0, ...SECONDS), maxHolders: this.maybe(0.3, 0, 1, 2) };
    limits.renewable = this.maybe(0.3, false, false, true);
    limits.temporary = this.maybe(0.3, true, false);
    limits.moderated = this.maybe(0.3, !limits.temporary, false);
    return { ...this.lock(), ttl: this.maybe(0.8, ...TTLS), ifExists: this.maybe(0.8, "keep", "update", "update"), ...limits };
  }

  /** A call of a host, with its argument. */
  host() {
    const waiter = { ...this.lock(), userId: this.user() };
    const dropped = this.world.chance(0.7) ? waiter : { ...this.lock(), all: true };
    return this.world.pick([
      ["admitWaiter", waiter],
      ["moveWaiter", { ...waiter, position: this.world.pick([1, 2, 9]) }],
      ["dropWaiter", { ...dropped, reason: this.maybe(0.5, "later") }],
    ]);
  }

  list() {
    const { lockName: only, ...channel } = this.lock();
    return { ...channel, ...this.maybe(0.3, { only, whole: true }) };
  }

  revoke() {
    return { ...this.lock(), owner: this.maybe(0.3, ...USERS), fencingToken: this.#recentToken(), reason: this.maybe(0.5, "we close") };
  }

  remove() {
    return { ...this.lock(), onlyIfFree: this.maybe(0.3, true, false), fencingToken: this.#recentToken() };
  }

  /** A world without a `ModelServer` gets only stale tokens. */
  #recentToken() {
    const lastToken = this.world.server?.lastToken ?? 0;
    return this.maybe(0.3, ...[0, 1, 2].map((age) => Math.max(1, lastToken - age)));
  }

  /** A login token. `ModelServer` reads from it in which channel the user has no rights. */
  token() {
    return this.world.chance(0.5) ? "next" : `without ${this.world.pick(CHANNELS)}`;
  }

  subscribe() {
    return { withLock: this.maybe(0.3, true), withStorage: this.maybe(0.3, true, false), withQueue: this.maybe(0.3, true, false) };
  }

  /** For a write to the storage. @param {string} ticket of some grant */
  write(ticket) {
    const { lockName, ...channel } = this.lock();
    const fencingToken = this.maybe(0.5, Math.max(1, this.world.server.lastToken));
    const guard = this.world.pick([{}, { ticket }, { lockName, fencingToken, mode: this.maybe(0.5, "shared") }]);
    const data = [{ key: "title", value: "draft", revision: this.maybe(0.3, 0, 1) }];
    return { ...channel, ...guard, data, majorRevision: this.maybe(0.3, 1) };
  }
}
