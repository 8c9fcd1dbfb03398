// SPDX-License-Identifier: Apache-2.0
/**
 * Two or three pages take a few locks in every way at once, with random options, aborts and callbacks that call the client again. Their
 * service refuses requests at random. There is no oracle: the run is for comparing traces.
 * @format
 */
import { TabStorage } from "../support/page.js";
import { SeededRun } from "../support/random.js";
import { Options, USERS } from "./simulated-options.js";
import { unreliableSocketClass } from "./unreliable-socket.js";

export const PAGE_GLOBALS = ["globalThis", "sessionStorage", "localStorage", "console", "setTimeout"];

const ACTIONS_PER_RUN = 120;
const CHANNEL = "c";
const LOCK_NAMES = ["a", "b", "d"];
/** Longer than the longest chain of promise callbacks after an event. */
const MICROTASKS_MAX = 40;

/** How often a page does each of these. */
const WEIGHTS = {
  acquire: 4,
  withLock: 8,
  nestedLocks: 3,
  readers: 3,
  webLock: 5,
  steal: 1,
  keepLock: 3,
  handle: 3,
  takeOvers: 2,
  deadline: 1,
  shortSeat: 1,
  followUp: 12,
  basicCall: 4,
  outage: 1,
  leave: 1,
};

const ignore = () => {};

class ContendingPage {
  #window = new EventTarget();
  #isGone = false;

  /** @param {ContendingPages} world */
  constructor(world, userId, sessionStorage = new TabStorage()) {
    Object.assign(this, { world, userId, sessionStorage, options: world.options });
    /** What the page can do next with its grants, waits and handles. @type {(() => unknown)[]} */
    this.followUps = [];
    const lateMs = () => (world.hasLateTimers && world.chance(0.3) ? world.between(0, 3000) : 0);
    const later = (run, ms, ...args) => world.after(ms + lateMs(), () => this.#isGone || run(...args));
    const loadModule = world.newModules({
      globalThis: {
        addEventListener: (...args) => this.#window.addEventListener(...args),
        removeEventListener: (...args) => this.#window.removeEventListener(...args),
      },
      sessionStorage,
      localStorage: world.localStorage,
      console: { warn: ignore, error: ignore, info: ignore },
      setTimeout: later,
    });
    const { RTM } = loadModule("rtm-locks.js");
    const WebSocket = unreliableSocketClass(world, () => this.#isGone);
    const onFrame = () => world.chance(0.004) && this.act();
    this.lockHandle = loadModule("handle.js").lockHandle;
    this.rtm = new RTM({ url: "ws://one/rtm", userId, WebSocket, onFrame, requestTimeoutMs: world.pick([3000, 30_000]) });
  }

  /** Does one thing, whatever the page has done so far. */
  act() {
    const { world } = this;
    if (this.#isGone || world.actionsLeft <= 0) return;
    world.actionsLeft--;
    Promise.resolve(this[world.pick(world.actions)]()).catch(ignore);
  }

  /** The function of `withLock` or Web Locks. */
  #work = async (grant) => {
    const { world } = this;
    if (grant) this.#onGrant(grant);
    if (world.chance(0.1)) throw new Error("a bug in the app");
    if (world.chance(0.8)) await world.sleep(world.between(0, world.pick([50, 1000, 12_000])));
  };

  #onGrant(grant) {
    const { world } = this;
    const { lock } = this.rtm;
    const release = () => lock.releaseLock(grant);
    const uses = [
      release,
      release,
      () => lock.commitLock(grant),
      () => grant.handOver?.(this.options.maybe(0.9, ...USERS)),
      () => grant.ticket?.(),
    ];
    this.followUps.push(world.pick(uses), () => grant.validForMs());
    if (world.chance(0.1)) this.act();
    if (world.chance(0.1)) grant.signal.addEventListener("abort", () => this.act());
  }

  #lock() {
    return { channel: CHANNEL, lockName: this.world.pick(this.world.lockNames) };
  }

  #list() {
    const { world } = this;
    return { channel: CHANNEL, lockNames: [world.pick(LOCK_NAMES), world.pick(world.lockNames), world.pick(world.lockNames)] };
  }

  /** Most seeds use few options, because the options of an acquire often keep it from ever being granted. */
  #claimOptions(locks = this.world.chance(this.world.listChance) ? this.#list() : this.#lock()) {
    const { world } = this;
    if (world.chance(0.01)) return { ...locks, ttl: -1 };
    if (world.chance(world.optionChance)) return this.options.acquire(locks);
    return { ...locks, create: true, retry: world.chance(0.85), mode: world.chance(world.sharedChance) ? "shared" : undefined };
  }

  #signal() {
    if (!this.world.chance(0.3)) return undefined;
    const controller = new AbortController();
    if (this.world.chance(0.05)) controller.abort("never needed");
    this.followUps.push(() => controller.abort("no longer needed"));
    return controller.signal;
  }

  // Actions

  async acquire() {
    const grant = await this.rtm.lock.acquireLock({ ...this.#claimOptions(), signal: this.#signal() });
    this.#onGrant(grant);
    await this.world.sleep(this.world.between(0, 15_000));
    if (!this.#isGone) await this.rtm.lock.releaseLock(grant);
  }

  withLock() {
    return this.rtm.lock.withLock({ ...this.#claimOptions(), signal: this.#signal() }, this.#work);
  }

  /** Holds one lock and then asks for another, which deadlocks with a list in between. */
  nestedLocks() {
    const { world } = this;
    const take = (locks, work) => this.rtm.lock.withLock(locks, { create: true, signal: this.#signal() }, work);
    const inner = () => take(this.#lock(), this.#work);
    const outer = world.chance(0.3) ? inner : () => world.sleep(world.between(0, 2000)).then(inner);
    const first = take(this.#lock(), outer);
    const second = world.sleep(world.between(0, 500)).then(() => world.pick(world.pages).takeList());
    return Promise.all([first, second]);
  }

  takeList() {
    return this.rtm.lock.withLock({ ...this.#list(), create: true, signal: this.#signal() }, this.#work);
  }

  readers() {
    const options = { ...this.#lock(), create: true, mode: "shared", retry: this.world.chance(0.8) };
    const timeoutMs = this.options.maybe(0.3, 500, 3000);
    return Promise.all([1, 2, 3].map(() => this.rtm.lock.withLock({ ...options, timeoutMs, signal: this.#signal() }, this.#work)));
  }

  webLock() {
    const { world, options } = this;
    const locks = this.rtm.locks(CHANNEL);
    const how = world.chance(0.2) ? { ifAvailable: true } : { signal: this.#signal(), onWaiting: options.maybe(0.2, ignore) };
    if (world.chance(0.1)) return this.#unusualWebLock(locks);
    const query = () => locks.query().catch(ignore);
    if (world.chance(0.2)) world.after(world.between(0, 100), query);
    return locks.request(this.#lock().lockName, { ...how, mode: options.maybe(0.4, "shared") }, this.#work);
  }

  #unusualWebLock(locks) {
    const { world, options } = this;
    const flags = { steal: options.maybe(0.5, true), ifAvailable: options.maybe(0.5, true) };
    const combination = { ...flags, mode: options.maybe(0.5, "shared", "neither"), signal: this.#signal() };
    return locks.request(world.pick(["a", 7, {}]), ...world.pick([[], [null], [combination], [combination]]), this.#work);
  }

  steal() {
    const steal = () => this.rtm.locks(CHANNEL).request(this.#lock().lockName, { steal: true }, this.#work);
    return Promise.all([steal(), this.world.chance(0.3) && steal()]);
  }

  #followTakeOvers(holder) {
    const takeOver = () => holder.takeOver(this.options.takeOver());
    this.followUps.push(takeOver, takeOver, () => holder.cancelTakeOver());
  }

  keepLock() {
    const end = this.rtm.lock.keepLock(this.#claimOptions(), (grant) => grant && this.#onGrant(grant));
    this.#followTakeOvers(end);
    this.world.after(this.world.between(0, this.world.pick([10, 40_000])), () => this.#isGone || end());
  }

  handle() {
    const { world, options } = this;
    const { retry, timeoutMs, onWaiting, onWanted, ...first } = this.#claimOptions(this.#lock());
    const handle = this.lockHandle(this.rtm, { ...first, ...options.handle() });
    handle.subscribe(() => world.chance(0.02) && this.act());
    const change = () => {
      const limit = world.pick(first.mode === "shared" ? ["maxHoldSeconds"] : ["maxHoldSeconds", "keepSeconds"]);
      handle.update({ ...first, note: options.maybe(0.7, "one", "two"), [limit]: options.maybe(0.4, 3, 20) });
    };
    this.#followTakeOvers(handle);
    const ask = () => handle.ask("may I?");
    if (world.chance(0.3)) for (const ms of [500, 1000, 3000]) world.after(world.between(0, ms), () => this.#isGone || change());
    this.followUps.push(change, change, change, ask, handle.acquire, handle.release);
    world.after(world.between(0, 40_000), () => this.#isGone || handle.update(null));
  }

  /** Changes its mind about a take-over several times, while the earlier change may still be in flight. */
  async takeOvers() {
    const { world, options } = this;
    const slowTakeOver = () => ({ noticeSeconds: world.pick([3, 20]), own: options.maybe(0.1, true) });
    const takeOver = options.maybe(0.3, slowTakeOver());
    const end = this.rtm.lock.keepLock({ ...this.#lock(), takeOver }, ignore);
    while (world.chance(0.8) && !this.#isGone) {
      await world.sleep(world.between(0, world.pick([100, 3000])));
      if (world.chance(0.6)) end.takeOver(slowTakeOver());
      else end.cancelTakeOver();
    }
    end();
  }

  /** Loses a grant that must not be renewed shortly before its end, so that the next grant races with that end. */
  shortSeat() {
    const { world } = this;
    const { lock } = this.rtm;
    const loseSoon = (grant) => world.after(world.between(0, 1500), () => this.#isGone || lock.releaseLock(grant).catch(ignore));
    const end = lock.keepLock({ ...this.#lock(), maxHoldSeconds: 2, keepSeconds: 2 }, (grant) => grant && loseSoon(grant));
    world.after(10_000, () => this.#isGone || end());
  }

  deadline() {
    const limit = { maxHoldSeconds: this.world.pick([2, 15]), renewable: false };
    return this.rtm.lock.setLock({ ...this.#lock(), ...limit, ifExists: "update" });
  }

  /** Prefers recent ones, whose grant or wait is more likely to be current. */
  followUp() {
    return this.world.pick(this.followUps.slice(-12))?.();
  }

  basicCall() {
    const { world, options } = this;
    const { lock } = this.rtm;
    const one = this.#lock();
    const fencingToken = options.maybe(0.3, 1, Number.MAX_SAFE_INTEGER);
    const calls = [
      () => lock.releaseLock({ ...one, ...options.release(), fencingToken }),
      () => lock.releaseLock(this.#list()),
      () => lock.commitLock(world.chance(0.5) ? { ...one, fencingToken } : this.#list()),
      () => lock.cancelAcquire(one),
      () => lock.askForLock({ ...one, message: "may I?" }),
      () => lock.removeLock(one),
      () => lock.revokeLock({ ...options.revoke(), ...one, channelType: undefined }),
      () => lock.setLock({ ...options.set(), ...one, channelType: undefined }),
      () => this.rtm.subscribe(CHANNEL, options.subscribe()),
      () => this.rtm.unsubscribe(CHANNEL),
    ];
    return world.pick(calls)();
  }

  async outage() {
    const { world, userId } = this;
    const [begin, end] = world.pick([
      ["freeze", "thaw"],
      ["disconnect", "reconnect"],
    ]);
    await world.service[begin](userId);
    await world.sleep(world.between(0, world.pick([2000, 30_000])));
    await world.service[end](userId);
  }

  async leave() {
    const { world } = this;
    const fire = (type, persisted) => this.#window.dispatchEvent(Object.assign(new Event(type), { persisted }));
    const way = world.pick(["logout", "hide", "reload"]);
    // A browser fires these events in a task of their own.
    if (way !== "logout") await world.sleep(0);
    if (this.#isGone) return;
    if (way === "logout") this.rtm.logout().catch(ignore);
    else fire("pagehide", way === "hide");
    this.#isGone = way === "reload";
    await world.sleep(world.between(0, 1500));
    if (way === "logout") await this.rtm.login();
    else if (way === "hide") fire("pageshow", true);
    else world.pages[world.pages.indexOf(this)] = new ContendingPage(world, this.userId, this.sessionStorage);
  }
}

export class ContendingPages extends SeededRun {
  actionsLeft = ACTIONS_PER_RUN;
  localStorage = new TabStorage();
  /** How many microtasks have run since the latest timer fired. A trace that includes this shows every added or removed `await`. */
  microtasks = 0;

  /** @param {number} seed @param {{ LockService: Function, newModules: Function }} sdk */
  constructor(seed, { LockService, newModules }) {
    super(seed);
    this.newModules = newModules;
    this.service = new LockService({ fakeTimers: true });
    this.options = new Options(this);
    this.lockNames = LOCK_NAMES.slice(0, this.pick([1, 2, 2, 3]));
    this.listChance = this.pick([0, 0.1, 0.4]);
    this.sharedChance = this.pick([0, 0.3, 0.8]);
    this.optionChance = this.pick([0.1, 0.4, 1]);
    this.refusalChance = this.pick([0, 0.03, 0.15]);
    this.delayMs = this.pick([1, 30, 400]);
    this.hasLateTimers = this.chance(0.2);
    // Each run leaves some actions out, so that the others meet more often.
    const weights = Object.entries(WEIGHTS).filter(([name]) => name === "followUp" || this.chance(0.6));
    this.actions = weights.flatMap(([name, weight]) => Array(weight).fill(name));
  }

  after(ms, run) {
    return setTimeout(() => {
      this.#countMicrotasks();
      run();
    }, ms);
  }

  sleep(ms) {
    return new Promise((resolve) => this.after(ms, resolve));
  }

  async #countMicrotasks() {
    for (this.microtasks = 0; this.microtasks < MICROTASKS_MAX; this.microtasks++) await undefined;
  }

  async run() {
    try {
      this.pages = USERS.slice(0, this.pick([2, 3])).map((userId) => new ContendingPage(this, userId));
      const paceMs = this.pick([200, 1000, 3000]);
      for (let round = 0; round < ACTIONS_PER_RUN && this.actionsLeft > 0; round++) {
        const page = this.pick([this.pages[0], ...this.pages]);
        this.after(0, () => this.#burst(page));
        await this.service.advance(this.between(0, paceMs));
      }
      await this.service.advance(45_000);
    } finally {
      await this.service.stop();
    }
  }

  /** Several actions in one task, some of them a few microtasks apart. */
  async #burst(page) {
    page.act();
    while (this.chance(0.4)) {
      for (let left = this.pick([0, 0, 1, 3]); left > 0; left--) await undefined;
      page.act();
    }
  }
}
