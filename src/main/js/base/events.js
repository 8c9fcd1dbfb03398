// SPDX-License-Identifier: Apache-2.0
/** Utilities for calling the app's code safely: event listeners, and stores with subscribers. */
import { inItsZone } from "./clock.js";
import { requireFunction } from "./errors.js";
import { deepCopy } from "./values.js";

/** @typedef {(type: string, event: unknown) => void} Emit */

/** The events that an app can listen to. The second line has the types of `session` events, and an alias that other SDKs use. */
const TYPES = [
  "lock", "storage", "linkState", "session",
  "deadlock", "lockKept", "lockLost", "lockEnding", "lockWanted", "tokenWillExpire", "tokenPrivilegeWillExpire",
];

/**
 * Runs code of the app. If it throws or rejects, the error goes to the console and has no other effect. The SDK always calls the app in
 * this way, unless it can report the failure through a promise or a state.
 * @template T @param {() => T} run
 */
export function safely(run) {
  try {
    const result = run();
    if (result instanceof Promise) result.catch((error) => console.error(error));
    return result;
  } catch (error) {
    return void console.error(error);
  }
}

/**
 * Wraps a callback of the app, so that it runs through `safely` and in the Angular zone in which it was registered.
 * @template {unknown[]} A
 * @param {(...args: A) => unknown} callback
 */
export const guarded = (callback) => inItsZone((/** @type {A} */ ...args) => void safely(() => callback(...args)));

/** Like `guarded`, for a listener, which gets its own copy of each event. @template E @param {(event: E) => unknown} listener */
export const guardedListener = (listener) => guarded((/** @type {E} */ event) => listener(deepCopy(event)));

/**
 * Visits listeners as the DOM does: one that is added meanwhile gets only later events, and one that is removed meanwhile is skipped.
 * @template T @param {Set<T> | Map<T, unknown> | undefined} listeners @param {(listener: T) => void} visit
 */
export function forEachListener(listeners, visit) {
  if (listeners) for (const listener of [...listeners.keys()]) if (listeners.has(listener)) visit(listener);
}

export const createEvents = () => {
  /** @type {Map<string, Map<unknown, (event: unknown) => void>>} */
  const listeners = new Map();
  return {
    /** @type {Emit} */
    emit: (type, event) => forEachListener(listeners.get(type), (listener) => listeners.get(type)?.get(listener)?.(event)),
    add(/** @type {string} */ type, /** @type {(event: unknown) => void} */ listener) {
      requireFunction(listener);
      if (!listeners.has(type) && !TYPES.includes(type)) console.warn(`rtm-locks: unknown event "${type}"; expected one of ${TYPES}`);
      if (!listeners.has(type)) listeners.set(type, new Map());
      listeners.get(type)?.set(listener, guardedListener(listener));
    },
    remove: (/** @type {string} */ type, /** @type {unknown} */ listener) => void listeners.get(type)?.delete(listener),
  };
};

/**
 * Creates a store whose state is a new object only when one of its properties has changed. Subscribers get the state at once, and after
 * each change.
 * @template {object} State
 * @param {() => State} read
 */
export function createStore(read) {
  /** @type {Set<() => void>} */
  const subscribers = new Set();
  let state = read();

  const get = () => {
    const next = read();
    const keys = /** @type {(keyof State)[]} */ (Object.keys({ ...state, ...next }));
    if (keys.some((key) => next[key] !== state[key])) state = next;
    return state;
  };

  return {
    get,
    notify: () => forEachListener(subscribers, (tell) => tell()),

    /** @param {(state: State) => void} listener */
    subscribe(listener) {
      requireFunction(listener);
      const call = guarded(listener);
      /** @type {State | undefined} */
      let told;
      const tell = () => told === get() || call((told = state));
      subscribers.add(tell);
      tell();
      return () => void subscribers.delete(tell);
    },
  };
}
