// SPDX-License-Identifier: Apache-2.0
/** Replaces the global clocks and timers with ones that move only when a test advances them. */

const TIMERS = ["setTimeout", "setInterval", "clearTimeout", "clearInterval"];
/** The global in which zone.js (Angular) keeps the native `setTimeout`. The SDK uses it if it exists, so it must be faked too. */
const ZONE_TIMER = "__zone_symbol__setTimeout";
/** How many microtasks `settle` waits for. This must cover the longest chain of promise callbacks that a received frame can trigger. */
const STEPS_MAX = 100;

/** The clocks that have replaced the global one, the oldest first. @type {FakeTimers[]} */
const installed = [];

/** Runs pending promise callbacks, without advancing the time. */
export const settle = async () => {
  for (let step = 0; step < STEPS_MAX; step++) await undefined;
};

/**
 * What the fake `setTimeout` returns. It has `ref` and `unref`, like a timer of Node.js. Browser code expects a number instead, but works
 * too, because it only passes the value to `clearTimeout`.
 */
class Timer {
  /** @param {() => void} run @param {number} due @param {number | undefined} everyMs */
  constructor(run, due, everyMs) {
    this.run = run;
    this.due = due;
    this.everyMs = everyMs;
  }
  ref() {
    return this;
  }
  unref() {
    return this;
  }
}

export class FakeTimers {
  wallMs = Date.now();
  monotonicMs = Math.ceil(performance.now());
  /** Milliseconds that have passed since `wallMs` and `monotonicMs`. */
  elapsed = 0;
  /** The pending timers, in the order in which they were started. @type {Set<Timer>} */
  timers = new Set();
  /** The replaced globals, by name. @type {Record<string, any>} */
  real = {};
  /** The original `performance.now`, if it is an own property. @type {PropertyDescriptor | undefined} */
  realNow = undefined;
  settle = settle;

  install() {
    const global = /** @type {any} */ (globalThis);
    installed.push(this);
    for (const name of [...TIMERS, ZONE_TIMER, "Date"]) this.real[name] = global[name];
    this.realNow = Object.getOwnPropertyDescriptor(performance, "now");
    const { clearTimeout: clearReal } = this.real;
    const clear = (/** @type {any} */ timer) => void (timer instanceof Timer ? this.timers.delete(timer) : clearReal(timer));
    Object.assign(global, { setTimeout: this.starter(false), setInterval: this.starter(true), clearTimeout: clear, clearInterval: clear });
    if (this.real[ZONE_TIMER]) global[ZONE_TIMER] = global.setTimeout;
    global.Date = this.date();
    const now = () => this.monotonicMs + this.elapsed;
    Object.defineProperty(performance, "now", { value: now, configurable: true, writable: true });
    return this;
  }

  /**
   * Creates `setTimeout` or `setInterval`. An interval or a positive delay lasts at least 1 ms, so that a repeating timer cannot keep the
   * time from advancing.
   * @param {boolean} isRepeated
   */
  starter(isRepeated) {
    return (/** @type {(...args: any[]) => void} */ run, /** @type {unknown} */ ms, /** @type {any[]} */ ...args) => {
      const delayMs = Number(ms) > 0 || isRepeated ? Math.max(Number(ms) || 0, 1) : 0;
      const timer = new Timer(() => run(...args), this.elapsed + delayMs, isRepeated ? delayMs : undefined);
      this.timers.add(timer);
      return timer;
    };
  }

  /** `Date.now()`, which is a whole number even if a timer's delay is not. */
  wallNow() {
    return Math.floor(this.wallMs + this.elapsed);
  }

  date() {
    const { Date: RealDate } = this.real;
    const now = () => this.wallNow();
    return new Proxy(RealDate, {
      construct: (target, args, newTarget) => Reflect.construct(target, args.length ? args : [now()], newTarget),
      apply: () => new RealDate(now()).toString(),
      get: (target, name) => (name === "now" ? now : Reflect.get(target, name)),
    });
  }

  /**
   * Restores the replaced globals. If another fake clock was installed after this one and is still active, the originals are handed to that
   * clock instead, for its own `restore`.
   */
  restore() {
    const index = installed.indexOf(this);
    if (index < 0) return;
    installed.splice(index, 1);
    if (installed[index]) return void Object.assign(installed[index], { real: this.real, realNow: this.realNow });
    for (const [name, value] of Object.entries(this.real)) if (value) /** @type {any} */ (globalThis)[name] = value;
    delete (/** @type {any} */ (performance).now);
    if (this.realNow) Object.defineProperty(performance, "now", this.realNow);
  }

  /** Runs the timers of the next `ms`, in order, each at its time. @param {number} ms */
  async advance(ms) {
    const end = this.elapsed + ms;
    await this.settle();
    for (let next = this.firstDue(end); next; next = this.firstDue(end)) {
      this.elapsed = Math.max(this.elapsed, next.due);
      if (next.everyMs) next.due += next.everyMs;
      else this.timers.delete(next);
      next.run();
      await this.settle();
    }
    this.elapsed = Math.max(this.elapsed, end);
  }

  /** @param {number} end @returns {Timer | undefined} */
  firstDue(end) {
    /** @type {Timer | undefined} */
    let first;
    for (const timer of this.timers) if (timer.due <= end && (!first || timer.due < first.due)) first = timer;
    return first;
  }
}
