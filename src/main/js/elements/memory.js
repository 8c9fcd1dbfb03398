// SPDX-License-Identifier: Apache-2.0
/** The state that the elements pass to the tab's next page through `sessionStorage`. It never includes the content of a field. */
import { isInFrame, keysIn, tryTo } from "../base/storage.js";
/** @import { LockRef } from "../rtm-locks.js" */

/** @template T @typedef {{ read: () => T, write: (change: T) => void }} Memory */

/**
 * The maximum number of entries about locks in `sessionStorage`. A limit is needed because a tab can stay open for months, and shares that
 * storage with the drafts and the app. This one covers far more pages than the Back button can reach.
 */
const LOCK_ENTRIES_MAX = 2000;
const LOCK_ENTRY = /^rtm-locks:(form|trail):/;

/** @param {string} key */
const readEntry = (key) => tryTo(() => JSON.parse(sessionStorage.getItem(key) ?? "")) ?? {};

/** At the limit, deletes the half of the entries that were written longest ago. */
function makeRoom() {
  const keys = sessionStorage.length < LOCK_ENTRIES_MAX ? [] : keysIn(sessionStorage).filter((key) => LOCK_ENTRY.test(key));
  if (keys.length < LOCK_ENTRIES_MAX) return;
  const newestFirst = keys.map((key) => ({ key, at: readEntry(key).at ?? 0 })).sort((a, b) => b.at - a.at);
  for (const { key } of newestFirst.slice(LOCK_ENTRIES_MAX / 2)) sessionStorage.removeItem(key);
}

/** @param {string} kind @param {string[]} names @returns {Memory<object>} */
function createMemory(kind, ...names) {
  const key = `rtm-locks:${kind}:${JSON.stringify(names)}`;
  return {
    read: () => readEntry(key),
    write: (change) => tryTo(() => {
      if (sessionStorage.getItem(key) === null) makeRoom();
      sessionStorage.setItem(key, JSON.stringify({ ...readEntry(key), ...change, at: Date.now() }));
    }),
  };
}

/** The fencing token of the user's latest grant. @param {string} userId @param {LockRef} lock @returns {Memory<{ token?: number }>} */
export const grantMemory = (userId, { channel, lockName }) => createMemory("form", userId, channel, lockName);

/**
 * The history of a lock's form in this tab. It is not stored per user, because the browser restores fields before the user is known.
 * @param {LockRef} lock @returns {Memory<import("./arrival.js").Trail & { submission?: number }>}
 */
export const trailMemory = ({ channel, lockName }) => createMemory("trail", channel, lockName);

/** @type {Memory<{ isDown?: boolean }>} */
export const serviceMemory = createMemory("service");

/** @type {Memory<{ type?: import("./arrival.js").OwnReload }>} */
export const reloadMemory = createMemory("reload", isInFrame() ? "frame" : "top");
