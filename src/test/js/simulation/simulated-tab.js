// SPDX-License-Identifier: Apache-2.0
import { setMaxListeners } from "node:events";
import { TabStorage } from "../support/page.js";
import { sdkModules, sourceOf } from "../support/sdk-modules.js";
import { QUICK_TEXT, SimulatedProxy } from "./simulated-proxy.js";

/**
 * After a sleep the SDK asks the service which locks it still has, for `ANSWER_MS` and up to one `CHECK_MS` of grants.js; until then
 * whoever looks at a signal finds it aborted.
 */
const QUESTION_MS = 2600;
const GLOBALS = [
  "globalThis", "setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance", "Date", "Math",
  "sessionStorage", "localStorage", "console", "fetch", "WebSocket", "queueMicrotask", "crypto", "AbortSignal", ...Object.keys(QUICK_TEXT),
];
/** The modules that an app imports. */
const ENTRIES = ["rtm-locks.js", "handle.js", "using.js", "hooks/lock-stores.js", "http.js"];
const MATH = Object.fromEntries(Object.getOwnPropertyNames(Math).map((name) => [name, Math[name]]));
/** Quicker than Node's own, and an error in the task is an unhandled rejection, which fails the run. */
const queueMicrotask = (task) => void Promise.resolve().then(task);
/** These have no state and use no global. New classes for each page would make the engine discard its optimized code. */
const SHARED_MODULES = ["base/errors.js", "base/queue.js"];
const newModules = sdkModules(GLOBALS, sourceOf, SHARED_MODULES);

/** The SDK as one function of an object with the `GLOBALS` of a browser; each call is a page with modules of its own. */
export function sdkOfPage(globals) {
  const loadModule = newModules(globals);
  return Object.assign(loadModule("rtm-locks.js").RTM, ...ENTRIES.map(loadModule));
}

/** One connection: what the SDK sees of it, the two directions between, and what the service sees of it. */
export class Connection {
  readyState = 0;
  #up = 0;
  #down = 0;
  /** Nothing gets through, and nobody is told. */
  isHung = false;

  constructor(page, url) {
    const { world } = page;
    this.page = page;
    this.world = world;
    this.node = world.nodeAt(url);
    this.visit = page.visit;
    page.connections.add(this);
    page.note("connects");
    const { isOpen } = this.node;
    if (page.reach === "nobody" || this.node.isUnplugged) this.isHung = true;
    else if (page.reach === "refused" || (!isOpen && world.chance(0.5))) this.#later("down", () => this.#fail());
    else this.#later("down", () => this.#opened());
    this.#up = page.stalledUntil();
  }

  #later(way, run) {
    const { now } = this.world;
    const at = Math.max(way === "up" ? this.#up : this.#down, Math.max(now, this.node.frozenUntil) + this.page.delayMs());
    if (way === "up") this.#up = at;
    else this.#down = at;
    this.world.at(at, () => this.isHung || run());
  }

  #fail() {
    this.page.run(() => this.readyState < 3 && this.onerror?.({}));
    this.#closed(1006);
  }

  #opened() {
    if (this.readyState) return;
    if (!this.node.isOpen) return this.endFromServer(1001);
    // A proxy answers the page at once, also when its own connection to the node is stuck.
    if (this.#up > this.world.now) this.#later("up", () => this.world.server.accept(this));
    else this.world.server.accept(this);
    this.page.run(() => {
      if (this.readyState) return;
      this.readyState = 1;
      this.onopen?.({});
    });
  }

  #closed(code) {
    this.page.connections.delete(this);
    this.page.run(() => {
      if (this.readyState === 3) return;
      this.readyState = 3;
      this.onclose?.({ code, reason: "" });
    });
  }

  // What the SDK calls.
  send(text) {
    if (this.readyState === 0) throw new Error("sent before it was open");
    this.page.latestSender = this;
    this.page.note("sends", text);
    this.#later("up", () => this.world.server.receive(this, text));
  }

  close(code) {
    if (this.readyState === 3) return;
    this.readyState = 3;
    this.page.connections.delete(this);
    this.world.trace(`${this.page.name} closes ${code}`);
    this.#later("up", () => this.world.server.ended(this, code));
  }

  // What the service calls.
  deliver(frame) {
    const text = JSON.stringify(frame);
    this.#later("down", () =>
      this.page.run(() => {
        if (this.readyState !== 1) return;
        this.world.trace(`${this.page.name} < ${text}`);
        this.page.hears(frame, this);
        this.onmessage?.({ data: text });
      }),
    );
  }

  /** A browser answers by itself, whatever its page does; not while the machine sleeps. */
  ping() {
    this.#later("down", () => this.page.isAsleep || this.#later("up", () => this.world.server.onPong(this)));
  }

  endFromServer(code) {
    this.#later("down", () => this.#closed(code));
  }

  // What the network does.
  cut() {
    this.world.trace(`${this.page.name} is cut`);
    const { world } = this;
    world.after(world.between(0, 3000), () => world.server.ended(this, 1006));
    world.after(world.between(0, 3000), () => this.#closed(1006));
    this.isHung = true;
  }

  /** A proxy closes both halves, each in its own time. */
  goodbye(code) {
    const { world } = this;
    world.after(world.between(0, 500), () => world.server.ended(this, code));
    world.after(world.between(0, 500), () => this.#closed(code));
    this.isHung = true;
  }

  /** The browser closes it by itself. */
  closeByBrowser() {
    const isOpen = this.readyState < 3;
    this.close(1001);
    if (isOpen) this.page.run(() => this.onclose?.({ code: 1001, reason: "" }));
  }

  stall(ms) {
    const until = this.world.now + ms;
    this.#up = Math.max(this.#up, until);
    this.#down = Math.max(this.#down, until);
  }
}

/** One page in one tab: its clocks, timers, storage, window and network. */
export class SimulatedPage {
  /** Identifies this page until its next logout, after which it may begin another session. */
  visit = Symbol("visit");
  window = new EventTarget();
  connections = new Set();
  reach = "all";
  /** Connections that begin before its end are stuck. */
  tunnel = { endsAt: 0, stallMs: 0 };
  isDead = false;
  isFrozen = false;
  isAsleep = false;
  /** Its tab shows another page, so it cannot wake. */
  isCovered = false;
  /** Awake again, but not all that was due has run. */
  isThawing = false;
  #timers = new Map();
  #nextTimer = 1;
  #inbox = [];
  #bornAt;
  #lostMs = 0;
  #stoppedAt;
  #thawed;
  #thawingUntil = 0;

  /** @param {{ loadMs?: number, document?: object }} [shown] how long the page took until its scripts run, and what they see of it */
  constructor(world, name, Sdk, storage = new TabStorage(), { loadMs = 0, document } = {}) {
    Object.assign(this, { world, name, storage, document });
    // Each broken connection over HTTP adds a listener.
    setMaxListeners(0, this.window);
    this.#bornAt = world.now - loadMs;
    this.clockRate = 1 + (world.random() - 0.5) * 0.016;
    world.clockRate ??= this.clockRate;
    this.slowness = world.pick([20, 20, 100, 400]);
    const { window } = this;
    const global = {
      addEventListener: window.addEventListener.bind(window),
      removeEventListener: window.removeEventListener.bind(window),
      document,
    };
    const tell = (what) => world.trace(`${name} console: ${what?.stack ?? what}`);
    const proxy = new SimulatedProxy(this);
    Object.assign(global, { navigator: { sendBeacon: proxy.sendBeacon } }, world.isOverHttp && proxy.globals);
    this.RTM = Sdk({
      globalThis: global,
      setTimeout: (...args) => this.#setTimeout(...args),
      clearTimeout: (id) => this.#clearTimeout(id),
      setInterval: (run, ms) => this.#setInterval(run, ms),
      clearInterval: (interval) => this.#clearTimeout(interval.id),
      performance: { now: () => this.mono() },
      Date: { now: () => Math.floor(1.7e12 + world.now * world.clockRate) },
      Math: { ...MATH, random: world.random },
      sessionStorage: storage,
      localStorage: world.localStorage,
      console: { error: tell, warn: tell, info: tell },
      fetch: proxy.fetch,
      WebSocket: global.WebSocket,
      queueMicrotask,
      crypto: { getRandomValues: (array) => array.fill(++world.secrets) },
      // Node's own timeout runs in real time, so a run would depend on the speed of the machine.
      AbortSignal: { timeout: () => undefined },
      ...QUICK_TEXT,
    });
    // A subclass for each page would keep the compiler from optimizing whatever handles connections.
    this.WebSocket = Object.assign(Connection.bind(undefined, this), { prototype: Connection.prototype });
  }

  mono() {
    return 1 + ((this.#stoppedAt ?? this.world.now) - this.#bornAt - this.#lostMs) * this.clockRate;
  }

  get timers() {
    return this.#timers.size;
  }

  delayMs() {
    const { world } = this;
    return world.chance(0.02) && !world.isCalm ? world.between(0, 4000) : world.between(1, this.slowness);
  }

  /** Until when a connection that begins now is stuck. */
  stalledUntil() {
    const { endsAt, stallMs } = this.tunnel;
    return this.world.now < endsAt ? endsAt + stallMs : 0;
  }

  // Its one thread

  /** Runs a task of the page, now or when it wakes. */
  run(task) {
    if (this.isDead) return;
    if (this.isFrozen) return this.#inbox.push(task);
    try {
      task();
    } catch (error) {
      this.world.broken("nothingThrows", error.stack);
    }
  }

  #setTimeout(run, ms = 0, ...args) {
    const id = this.#nextTimer++;
    this.#timers.set(id, { due: this.mono() + Math.max(0, Math.ceil(ms)), run: () => run(...args), event: undefined });
    this.#arm(id);
    return id;
  }

  #clearTimeout(id) {
    this.#timers.get(id)?.event.cancel();
    this.#timers.delete(id);
  }

  #setInterval(run, ms) {
    const interval = {};
    const start = () => (interval.id = this.#setTimeout(() => (start(), run()), ms));
    start();
    return interval;
  }

  #arm(id) {
    const timer = this.#timers.get(id);
    timer.event?.cancel();
    timer.event = this.world.after(Math.max(0, (timer.due - this.mono()) / this.clockRate), () => this.#fire(id));
  }

  #fire(id) {
    const timer = this.#timers.get(id);
    if (!timer || this.isFrozen || this.isDead) return;
    if (timer.due > this.mono() + 1e-6) return this.#arm(id);
    this.#timers.delete(id);
    this.run(timer.run);
  }

  /** No task and no timer runs. With `asleep` the whole machine stands still; its monotonic clock may, too. */
  freeze(asleep) {
    this.isFrozen = true;
    this.isAsleep = asleep;
    this.world.trace(`${this.name} ${asleep ? "sleeps" : "freezes"}`);
    if (!asleep) return;
    if (this.world.chance(0.5)) this.#stoppedAt = this.world.now;
    for (const connection of this.connections) if (this.world.chance(0.5)) connection.isHung = true;
  }

  /** Frozen in the background: its browser tells it before and after. */
  freezeInBackground() {
    this.run(() => this.fire("freeze"));
    this.freeze(false);
  }

  /** A link leads elsewhere, and the browser keeps the page for "back". */
  hide() {
    this.run(() => this.fire("pagehide", { persisted: true }));
    this.freeze(false);
  }

  show() {
    this.thaw([() => this.run(() => this.fire("pageshow", { persisted: true }))]);
  }

  /** All that was due happens now, timers or the network first. */
  thaw(tasks = []) {
    if (!this.isFrozen || this.isDead || this.isCovered) return;
    this.world.trace(`${this.name} wakes`);
    if (this.#stoppedAt !== undefined) this.#lostMs += this.world.now - this.#stoppedAt;
    this.#stoppedAt = undefined;
    const wasAsleep = this.isAsleep;
    this.isFrozen = this.isAsleep = false;
    this.isThawing = true;
    const late = [...this.#timers].sort((a, b) => a[1].due - b[1].due || a[0] - b[0]).map(([id]) => () => this.#fire(id));
    const heard = this.#inbox.splice(0).map((task) => () => this.run(task));
    const fires = () => this.run(() => this.fire(wasAsleep ? "online" : "visibilitychange"));
    const first = this.world.chance(0.5) ? [...late, ...heard] : [...heard, ...late];
    for (const each of this.world.chance(0.5) ? [fires, ...tasks, ...first] : [...tasks, ...first, fires]) this.world.after(0, each);
    // To a page that the user sees, any stop looks like a dialog.
    this.#thawed?.cancel();
    this.#thawingUntil = Math.max(this.#thawingUntil, this.world.now + (wasAsleep || this.document ? QUESTION_MS : 0));
    this.#thawed = this.world.at(this.#thawingUntil, () => (this.isThawing = false));
  }

  fire(type, fields = {}) {
    this.window.dispatchEvent(Object.assign(new Event(type), fields));
  }

  /** The page goes, and its browser closes what it had open. Firefox does that first. */
  leave() {
    this.thaw();
    if (!this.world.isOverHttp && this.world.chance(0.3)) for (const connection of [...this.connections]) connection.closeByBrowser?.();
    this.run(() => this.fire("pagehide", { persisted: false }));
    if (!this.world.isOverHttp) for (const connection of [...this.connections]) connection.close?.(1001);
    this.isDead = true;
    this.#timers.clear();
  }

  // Replaced by whoever watches.
  note() {}
  hears() {}
}
