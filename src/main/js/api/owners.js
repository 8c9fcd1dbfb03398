// SPDX-License-Identifier: Apache-2.0
/** Implements `owner`, which watches one lock, and `watchOwners`, which watches a channel. Both log the client in, even after a logout. */
import { readWatch } from "../base/arguments.js";
import { createStore, guarded } from "../base/events.js";
import { ignore } from "../base/promises.js";
import { deepCopy } from "../base/values.js";
import { FREE } from "../channels/channel-view.js";
/** @import { LockApi, OwnerState, RtmError } from "../rtm-locks.js" */

/** @typedef {Map<string, import("../channels/channel-view.js").LockView>} Locks */

/**
 * Builds the arguments of a `watchOwners` listener, which may keep or change them.
 *
 * The objects get their prototype last. Engines store an object without one as a hash table, which makes filling it with thousands of names
 * several times faster. A lock named `__proto__` also becomes an ordinary property this way.
 * @param {Locks} locks
 * @returns {[Record<string, string>, Record<string, string[]>]}
 */
function copyOwners(locks) {
  const ownerByLock = Object.create(null);
  const usersByLock = Object.create(null);
  locks.forEach(({ users }, lockName) => {
    ownerByLock[lockName] = users[0] ?? "";
    usersByLock[lockName] = users.slice();
  });
  Object.setPrototypeOf(ownerByLock, Object.prototype);
  Object.setPrototypeOf(usersByLock, Object.prototype);
  return [ownerByLock, usersByLock];
}

/**
 * Wraps `read`, so that its results share no array or object with those of other readers. A copy lasts until its original changes, because
 * stores compare by identity.
 * @param {() => OwnerState} read
 * @returns {() => OwnerState}
 */
function withOwnCopies(read) {
  /** @type {WeakMap<object, unknown>} */
  const copies = new WeakMap();
  /** @template {object | undefined} T @param {T} original */
  const copyOf = (original) => {
    if (original && !copies.has(original)) copies.set(original, deepCopy(original));
    return /** @type {T} */ (original && copies.get(original));
  };
  return () => {
    const state = read();
    return { ...state, users: copyOf(state.users), profile: copyOf(state.profile), profiles: copyOf(state.profiles) };
  };
}

/** @param {import("../session/session.js").Session} session @param {string} userId @returns {Pick<LockApi, "owner" | "watchOwners">} */
export function createOwners({ subscriptions, ownTokens, grants }, userId) {
  /**
   * Returns the channel's current state. A bad argument appears in `error`, as if the service had refused the subscription.
   * @param {ReturnType<typeof readWatch>} ref
   */
  const look = (ref) => (ref instanceof Error ? { locks: undefined, error: ref, isStale: false } : subscriptions.look(ref));

  /** @param {ReturnType<typeof readWatch>} ref @param {import("../channels/subscriptions.js").Watcher} watcher */
  const watch = (ref, watcher) => (ref instanceof Error ? ignore : subscriptions.watch(ref, watcher));

  return {
    owner(given) {
      const withQueue = !!given.withQueue;
      const lock = readWatch(given, true);
      const lockName = lock instanceof Error ? "" : lock.lockName;
      /** @returns {OwnerState} */
      const read = () => {
        const { locks, error, isStale } = look(lock);
        const isFailed = !!error && (!locks || !error.retryable);
        const { holders, users, note, profile, profiles, ownerOnline, waiters } = (!isFailed && locks?.get(lockName)) || FREE;
        return {
          status: isFailed ? "error" : locks ? "ready" : "loading",
          error: isFailed ? error : undefined,
          stale: !!locks && !!isStale,
          owner: users[0] ?? "",
          users: users.length ? users : FREE.users,
          note,
          profile,
          profiles,
          mine: !(lock instanceof Error) && holders.some(({ isOwn }) => isOwn) && !ownTokens.isLost(lock),
          otherTab: holders.some((holder) => holder.userId === userId && !holder.isOwn),
          ownerOnline: !withQueue || ownerOnline,
          waiters: withQueue ? waiters : 0,
        };
      };
      const store = createStore(withOwnCopies(read));
      return {
        get state() {
          grants.check();
          return store.get();
        },
        subscribe(listener) {
          const own = createStore(withOwnCopies(read));
          const ends = [own.subscribe(listener), watch(lock, { lockName, withQueue, onChange: own.notify })];
          return () => ends.forEach((end) => end());
        },
      };
    },

    watchOwners(channel, show, onError) {
      const ref = readWatch(channel, false);
      const [tell, tellError] = [guarded(show), guarded(onError ?? console.error)];
      /** The locks at the latest call of `show`. A snapshot replaces this map, and an event changes it. @type {Locks | undefined} */
      let shownLocks;
      /** The users of each lock at that call. A lock keeps its array until its users change. @type {Map<string, string[]>} */
      let shownUsers = new Map();
      /** @type {RtmError | undefined} */
      let reported;

      /** @param {Locks} locks @param {string} [lockName] @returns {boolean} whether there is anything new to show */
      const catchUp = (locks, lockName) => {
        if (locks !== shownLocks) {
          shownLocks = locks;
          shownUsers = new Map([...locks].map(([name, { users }]) => [name, users]));
          return true;
        }
        if (lockName === undefined) return false;
        const users = locks.get(lockName)?.users;
        if (users === shownUsers.get(lockName)) return false;
        if (users) shownUsers.set(lockName, users);
        else shownUsers.delete(lockName);
        return true;
      };

      /** @type {(lockName?: string) => void} */
      let onChange = (lockName) => {
        const { locks, error } = look(ref);
        if (error && !error.retryable && error !== reported) tellError((reported = error));
        if (locks && catchUp(locks, lockName)) tell(...copyOwners(locks));
      };
      const end = watch(ref, { onChange: (lockName) => onChange(lockName) });
      // If the channel already has watchers, no new snapshot comes, so show the current state.
      queueMicrotask(() => onChange());
      return () => {
        onChange = ignore;
        end();
      };
    },
  };
}
