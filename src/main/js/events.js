// SPDX-License-Identifier: Apache-2.0
import { inItsZone } from "./clock.js";
import { requireFunction } from "./errors.js";

/** The last ones are types of `session` events, and the name that other SDKs have for one. */
const TYPES = [
  "lock", "storage", "linkState", "session",
  "deadlock", "lockKept", "lockLost", "lockEnding", "lockWanted", "tokenWillExpire", "tokenPrivilegeWillExpire",
];

/** Listeners by event type, each called in the zone that it was added in. An error of a listener goes to the console. */
export const createEvents = () => {
  /** @type {Map<string, Map<unknown, (event: any) => void>>} */
  const listeners = new Map();
  return {
    emit(/** @type {string} */ type, /** @type {any} */ event) {
      for (const listener of listeners.get(type)?.values() ?? []) {
        try {
          listener(event);
        } catch (error) {
          console.error(error);
        }
      }
    },
    add(type = "", /** @type {any} */ listener) {
      requireFunction(listener);
      if (!listeners.has(type) && !TYPES.includes(type)) console.warn(`rtm-locks: unknown event "${type}"; expected one of ${TYPES}`);
      if (!listeners.has(type)) listeners.set(type, new Map());
      listeners.get(type)?.set(listener, inItsZone(listener));
    },
    remove: (type = "", /** @type {any} */ listener) => void listeners.get(type)?.delete(listener),
  };
};

/** @typedef {ReturnType<typeof createEvents>} Events */
