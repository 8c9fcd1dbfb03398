// SPDX-License-Identifier: Apache-2.0
/** Implements `owner`, which watches one lock, and `watchOwners`, which watches a channel. Both log the client in, even after a logout. */
import { readWatch } from "../base/arguments.js";
import { createStore, guarded } from "../base/events.js";
import { ignore } from "../base/promises.js";
import { FREE } from "../channels/channel-view.js";
/** @import { LockApi, OwnerState, RtmError } from "../rtm-locks.js" */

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
      const store = createStore(read);
      return {
        get state() {
          grants.check();
          return store.get();
        },
        subscribe(listener) {
          const ends = [store.subscribe(listener), watch(lock, { lockName, withQueue, onChange: store.notify })];
          return () => ends.forEach((end) => end());
        },
      };
    },

    watchOwners(channel, show, onError) {
      const ref = readWatch(channel, false);
      const [tell, tellError] = [guarded(show), guarded(onError ?? console.error)];
      /**
       * The map of locks and each lock's users at the latest call of `show`, to skip calls in which nothing has changed.
       * @type {[unknown, string[][]]}
       */
      let shown = [undefined, []];
      /** @type {RtmError | undefined} */
      let reported;
      let onChange = () => {
        const { locks, error } = look(ref);
        if (error && !error.retryable && error !== reported) tellError((reported = error));
        const all = [...(locks ?? [])];
        const [before, usersBefore] = shown;
        const isSame = locks === before && all.length === usersBefore.length && all.every(([, { users }], i) => users === usersBefore[i]);
        if (!locks || isSame) return;
        shown = [locks, all.map(([, { users }]) => users)];
        const owners = all.map(([name, { users }]) => [name, users[0] ?? ""]);
        tell(Object.fromEntries(owners), Object.fromEntries(all.map(([name, { users }]) => [name, [...users]])));
      };
      const end = watch(ref, { onChange: () => onChange() });
      // If the channel already has watchers, no new snapshot comes, so show the current state.
      queueMicrotask(() => onChange());
      return () => {
        onChange = ignore;
        end();
      };
    },
  };
}
