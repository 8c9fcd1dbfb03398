// SPDX-License-Identifier: Apache-2.0
/**
 * Who has the locks of a channel, from the events of its subscription.
 *
 * Two changes are shown only if they last for `SETTLE_MS`. A lock that goes from one owner to the next is free between two events, and a
 * grant of this very client looks like one of another tab until its reply has come.
 */
import { startTimer } from "../base/clock.js";
/** @import { GrantRef, Timer } from "../base/internal.js" */
/** @import { ChannelRef, LockDetail, LockEvent, LockHolder, OwnerState } from "../rtm-locks.js" */

/**
 * @typedef {Pick<LockHolder, "userId" | "fencingToken"> & { isOwn: boolean }} Holder
 * @typedef {Pick<OwnerState, "users" | "note" | "profile" | "profiles" | "ownerOnline" | "waiters"> & { holders: Holder[] }} LockView
 *
 * @typedef {object} Self what this client knows of itself
 * @property {string} userId
 * @property {(grant: GrantRef) => boolean} owns whether the grant is or was this tab's
 * @property {(lock: ChannelRef & { lockName: string }) => boolean} asksFor
 */

/** The service delays the event of the next owner by at most 200 ms. */
const SETTLE_MS = 250;

/** @type {LockView} */
export const FREE = { holders: [], users: [], ownerOnline: true, waiters: 0 };

/** The former value if the next one is equal to it. @template T @param {T} former @param {T} next */
const same = (former, next) => (JSON.stringify(former) === JSON.stringify(next) ? former : next);

/** @param {ChannelRef} channel @param {Self} self @param {(lockName?: string) => void} onChange without a name: any lock may have */
export function createChannelView(channel, self, onChange) {
  /** By name; none before the first snapshot. @type {Map<string, LockView> | undefined} */
  let shown;
  /** @type {Map<string, { view: LockView, timer: Timer }>} */
  const settling = new Map();

  const latest = (/** @type {string} */ lockName) => settling.get(lockName)?.view ?? shown?.get(lockName) ?? FREE;

  /** @param {string} lockName @param {Omit<Holder, "isOwn">[]} all */
  const holdersOf = (lockName, all) => {
    const known = latest(lockName).holders.filter(({ isOwn }) => isOwn).map(({ fencingToken }) => fencingToken);
    return all.map(({ userId, fencingToken }) =>
      ({ userId, fencingToken, isOwn: known.includes(fencingToken) || self.owns({ ...channel, lockName, fencingToken }) }));
  };

  /** A lock of a snapshot, or after an event. @param {Partial<LockDetail> & { lockName: string }} lock @returns {LockView} */
  const viewOf = (lock) => {
    const before = latest(lock.lockName);
    const { lockName, owner = "", fencingToken = 0, mode, profile, expiresInMs, waiters = before.waiters } = lock;
    // The event of a shared lock lists its owners only when the first 100 have changed.
    if (mode && owner && !lock.holders) return before;
    const holders = holdersOf(lockName, lock.holders ?? (owner ? [{ userId: owner, fencingToken }] : []));
    const [{ note = lock.note, online = lock.ownerOnline ?? !expiresInMs } = {}] = lock.holders ?? [];
    const profiles = lock.holders?.map((holder) => holder.profile) ?? (profile && [profile]);
    return { holders, users: holders.map(({ userId }) => userId), note, profile, profiles, ownerOnline: online || !owner, waiters };
  };

  const stopSettling = (/** @type {string} */ lockName) => {
    clearTimeout(settling.get(lockName)?.timer);
    settling.delete(lockName);
  };

  /** Keeps what is equal, so that a store can compare by identity. @param {LockView | undefined} before @param {LockView} view */
  const merge = (before, view) => {
    if (!before) return view;
    const [profile, profiles] = [same(before.profile, view.profile), same(before.profiles, view.profiles)];
    return same(before, { ...view, users: same(before.users, view.users), profile, profiles });
  };

  /** @param {string} lockName @param {LockView} view */
  const show = (lockName, view) => {
    const before = shown?.get(lockName);
    stopSettling(lockName);
    if (shown?.set(lockName, merge(before, view)).get(lockName) !== before) onChange(lockName);
  };

  /** @param {string} lockName @param {LockView} view */
  const change = (lockName, view) => {
    const isFreed = !view.users.length && !!shown?.get(lockName)?.users.length;
    const mayBeOwn = view.holders.some(({ userId, isOwn }) => userId === self.userId && !isOwn) && self.asksFor({ ...channel, lockName });
    if (!isFreed && !mayBeOwn) return show(lockName, view);
    stopSettling(lockName);
    settling.set(lockName, { view, timer: startTimer(() => show(lockName, latest(lockName)), SETTLE_MS) });
  };

  const clear = () => {
    [...settling.keys()].forEach(stopSettling);
    shown = undefined;
  };

  return {
    locks: () => shown,
    clear,

    /** @param {LockEvent} event */
    onEvent(event) {
      if (event.eventType === "SNAPSHOT") {
        const locks = new Map(event.snapshot.map((lock) => [lock.lockName, merge(shown?.get(lock.lockName), viewOf(lock))]));
        clear();
        shown = locks;
        return onChange();
      }
      if (!shown) return;
      const { lockName } = event;
      if (event.eventType === "QUEUE") {
        const before = latest(lockName);
        const owner = event.holders?.find(({ fencingToken }) => fencingToken === before.holders[0]?.fencingToken);
        const view = { ...before, ...(owner && { note: owner.note, ownerOnline: owner.online }), waiters: event.waiters };
        const pending = settling.get(lockName);
        if (pending) pending.view = view;
        else show(lockName, view);
      } else if (event.eventType === "REMOVED") {
        stopSettling(lockName);
        if (shown.delete(lockName)) onChange(lockName);
        // Of a lock that exists, SET tells only the settings.
      } else if (event.eventType !== "SET" || !shown.has(lockName)) change(lockName, viewOf({ ...event, mode: event.mode }));
    },

    /** A grant has turned out to be this tab's. @param {GrantRef} grant */
    onOwnGrant({ lockName, fencingToken }) {
      const view = latest(lockName);
      if (view.holders.some((holder) => holder.fencingToken === fencingToken))
        show(lockName, { ...view, holders: holdersOf(lockName, view.holders) });
    },
  };
}

/** @typedef {ReturnType<typeof createChannelView>} ChannelView */
