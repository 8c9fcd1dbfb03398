// SPDX-License-Identifier: Apache-2.0
/**
 * Time as the SDK counts it: a moment is a number of milliseconds on a clock that goes on while the machine sleeps and never goes back.
 *
 * A browser has no such clock. Its monotonic clock stands still during sleep on some systems, and somebody may set its wall clock. So
 * this one is the monotonic clock plus every jump of the wall clock ahead of it. A wall clock that is set ahead looks like a sleep, and an
 * open dialog (`alert`, `print`) like a network that is gone; `latestJump` lets the reader find out which it was.
 */

/** @type {import("./internal.js").Runtime} */
const runtime = globalThis;

/** The part of a time of the service that the client relies on: clocks differ in speed, timers are late. */
export const VALID_PART = 0.98;

/** Browsers round both clocks, some to 100 ms. A smaller difference is no jump. */
const JUMP_MS_MIN = 200;

/** So much sleep can go unnoticed: the clocks may have been apart by nearly a jump in the other direction. */
export const UNNOTICED_MS_MAX = 2 * JUMP_MS_MIN;

/** A longer gap between two readings in a visible page is a dialog: a client with a lock reads the clock more often. */
const DIALOG_MS_MIN = 1000;

/** A browser's timer with a longer delay fires at once. */
export const TIMER_MS_MAX = 2 ** 31 - 1;

const wallAheadMs = () => Date.now() - performance.now();

let expectedAheadMs = wallAheadMs();
let allJumpsMs = 0;
let jump = { at: -Infinity, ms: 0 };
let lookedAt = 0;
let wasVisible = false;

/** Whether the user sees the page: then nothing but a dialog, or a busy script, stops its code. */
export const isVisible = () => runtime.document?.visibilityState === "visible";

/** In a page that the browser runs before the user has opened it: resolves when the user does. @returns {Promise<unknown> | undefined} */
export const activation = () => {
  const { document } = runtime;
  if (!document?.prerendering) return undefined;
  return new Promise((resolve) => document.addEventListener("prerenderingchange", resolve, { once: true }));
};

/** @returns {number} this moment */
export function now() {
  const aheadMs = wallAheadMs();
  const ms = aheadMs - expectedAheadMs;
  if (Math.abs(ms) > JUMP_MS_MIN) expectedAheadMs = aheadMs;
  if (ms > JUMP_MS_MIN) {
    allJumpsMs += ms;
    jump = { at: performance.now() + allJumpsMs, ms };
  }
  const moment = performance.now() + allJumpsMs;
  if (wasVisible && moment - lookedAt > DIALOG_MS_MIN) jump = { at: moment, ms: moment - lookedAt };
  lookedAt = moment;
  wasVisible = isVisible();
  return moment;
}

/** Milliseconds since a moment. */
export const since = (/** @type {number} */ moment) => now() - moment;

/** The latest jump of the wall clock ahead, or dialog: for how many milliseconds, and the moment right after it. */
export const latestJump = () => jump;

/**
 * As `setTimeout`, except that a delay beyond what a timer can wait (`Infinity` too) means never, and that Node does not warn of a
 * negative one. The timer is the browser's own, not the one that Angular's zone.js puts in its place: an app there counts as busy for as
 * long as one of those runs.
 * @template {unknown[]} A
 * @param {(...args: A) => unknown} run
 * @param {number} delayMs
 * @param {A} args
 */
export const startTimer = (run, delayMs, ...args) => {
  const { __zone_symbol__setTimeout: start = setTimeout } = runtime;
  return delayMs > TIMER_MS_MAX ? undefined : start(run, Math.max(0, delayMs), ...args);
};

/**
 * Makes a callback of the app run in the zone that it comes from, as the browser's own events do, so that Angular updates the page.
 * @template Callback
 * @param {Callback} callback
 */
export const inItsZone = (callback) => (callback && runtime.Zone ? runtime.Zone.current.wrap(callback, "rtm-locks") : callback);
