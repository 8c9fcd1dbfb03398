// SPDX-License-Identifier: Apache-2.0
/**
 * The unsaved edits of one user to one document, in the tab's `sessionStorage`. Handles and `<rtm-lock>` both keep them here.
 *
 * An editor *backs up* its edits after each change. The backup becomes *drafts* when the editor gives the edits up, or when its page is
 * unloaded. A draft stays until it is removed or expires. If the storage refuses a write, the entries stay in memory as long as the client.
 *
 * In `localStorage`, drafts would outlive the tab. But they would also stay on the disk of a shared computer, and a tab could not tell
 * whether another tab is still working on its edits or has abandoned them.
 */
import { forEachListener } from "../base/events.js";
import { keyOf, lockOfKey } from "../base/lock-ref.js";
import { keysIn, tryTo } from "../base/storage.js";

/**
 * A draft, or one value of an editor's backup.
 * @typedef {object} Entry
 * @property {string} json
 * @property {string} [base] the stored value on which it was based, as JSON
 * @property {string} [editor] the editor that backed it up; the entry is a draft unless that editor belongs to this page
 * @property {number} [at] the time from which its lifetime counts
 */

const PREFIX = "rtm-locks:drafts:";
/** How long a draft is kept after its editor gave it up or its page was unloaded. */
const LIFETIME_MS = 24 * 60 * 60 * 1000;
const PAGE = `${Date.now()}${Math.random()}:`;
let editors = 0;

/**
 * The entries that could not be written to `sessionStorage`, as JSON, by client and storage key.
 * @type {WeakMap<object, Map<string, string>>}
 */
let unstoredByClient = new WeakMap();
let clearings = 0;

/** Called when the app has deleted drafts, which any handle may be showing. @type {Set<() => void>} */
export const clearingListeners = new Set();

export const notifyOfClearing = () => forEachListener(clearingListeners, (listener) => listener());

const isDraft = (/** @type {Entry} */ { editor }) => !editor?.startsWith(PAGE);
const isAlive = (/** @type {Entry} */ entry) => !isDraft(entry) || Date.now() < (entry.at ?? Infinity) + LIFETIME_MS;

const storedKeys = () => tryTo(() => keysIn(sessionStorage))?.filter((key) => key.startsWith(PREFIX));

/** Deletes the expired drafts of all users and locks. Sets the current time on this page's backups, and on entries that have none. */
function sweep() {
  for (const key of storedKeys() ?? []) tryTo(() => {
    /** @type {Entry[]} */
    const alive = JSON.parse(sessionStorage.getItem(key) ?? "").filter(isAlive);
    const dated = alive.map((entry) => ({ ...entry, at: (isDraft(entry) && entry.at) || Date.now() }));
    if (dated.length) sessionStorage.setItem(key, JSON.stringify(dated));
    else sessionStorage.removeItem(key);
  });
}

const withoutBases = (/** @type {Entry[]} */ entries) => JSON.stringify(entries.map(({ base, ...entry }) => entry));

/**
 * Calls `store`. If the storage is full, removes the `base` of every draft and tries again, because the user's own text matters more. If
 * that fails too, the bases are restored.
 * @param {() => boolean | undefined} store
 */
function storeWithoutBases(store) {
  if (store()) return true;
  const items = (storedKeys() ?? []).map((key) => [key, sessionStorage.getItem(key) ?? ""]);
  for (const [key, text] of items) tryTo(() => sessionStorage.setItem(key, withoutBases(JSON.parse(text))));
  if (store()) return true;
  for (const [key, text] of items) tryTo(() => sessionStorage.setItem(key, text));
  return false;
}

/** Lists the users and locks for which handles have left drafts or backups in this tab. */
export const storedDocuments = () => (storedKeys() ?? []).flatMap((key) => {
  const [kind, userId, lockKey] = tryTo(() => JSON.parse(key.slice(PREFIX.length))) ?? [];
  return kind === "value" ? [{ userId: `${userId}`, lock: lockOfKey(lockKey) }] : [];
});

/** @type {typeof import("../handle.js").clearDrafts} */
export function clearDrafts() {
  for (const key of storedKeys() ?? []) sessionStorage.removeItem(key);
  unstoredByClient = new WeakMap();
  clearings++;
  notifyOfClearing();
}

/**
 * One editor's access to the drafts and to its own backup. All values are JSON texts.
 * @param {{ userId: string }} client
 * @param {"value" | "field"} kind whether a draft holds the value of a handle or a field of a form
 * @param {import("../rtm-locks.js").LockRef} lock
 */
export function createDrafts(client, kind, lock) {
  if (!editors) {
    sweep();
    globalThis.addEventListener?.("pagehide", sweep);
  }
  const key = `${PREFIX}${JSON.stringify([kind, client.userId, keyOf(lock)])}`;
  const editor = `${PAGE}${++editors}`;
  const storage = tryTo(() => sessionStorage);
  let text = "[]";
  /** @type {Entry[]} */
  let entries = [];
  /**
   * The latest backup, those of its values that `clearDrafts` has deleted, and how often `clearDrafts` had been called by then.
   * @type {{ all: string[], cleared: string[], clearings: number }}
   */
  let backup = { all: [], cleared: [], clearings };

  const unstored = () => {
    const all = unstoredByClient.get(client) ?? new Map();
    unstoredByClient.set(client, all);
    return all;
  };

  const read = () => {
    const latest = unstored().get(key) ?? tryTo(() => storage?.getItem(key)) ?? "[]";
    if (latest !== text) [text, entries] = [latest, tryTo(() => JSON.parse(latest)) ?? []];
    return entries.filter(isAlive);
  };

  const write = (/** @type {Entry[]} */ next) => {
    const nextText = JSON.stringify(next);
    if (nextText === text) return;
    [text, entries] = [nextText, next];
    const store = (/** @type {string} */ json) => tryTo(() => (next.length ? storage?.setItem(key, json) : storage?.removeItem(key), true));
    const isStored = storage && (store(text) || storeWithoutBases(() => store(withoutBases(next))));
    if (isStored || !(storage || next.length)) unstored().delete(key);
    else unstored().set(key, text);
  };

  return {
    userId: client.userId,

    /** The drafts without duplicates, oldest first. */
    list: () => [...new Set(read().filter(isDraft).map(({ json }) => json))],

    baseOf: (/** @type {string} */ json) => read().filter((entry) => isDraft(entry) && entry.json === json).at(-1)?.base,

    /** Whether the backup and the drafts would outlive the page. */
    isStored: () => !unstored().has(key),

    /** Whether this value is stored, as a draft or in a backup. */
    has: (/** @type {string} */ json) => read().some((entry) => entry.json === json),

    add: (/** @type {string} */ json) => write([...read(), { json, at: Date.now() }]),

    /**
     * Replaces this editor's backup. A value that `clearDrafts` has deleted is left out until it changes.
     * @param {string[]} all @param {string} [base]
     */
    backUp(all, base) {
      const cleared = (backup.clearings === clearings ? backup.cleared : backup.all).filter((json) => all.includes(json));
      backup = { all, cleared, clearings };
      const own = all.filter((json) => !cleared.includes(json)).map((json) => ({ json, base, editor, at: Date.now() }));
      write([...read().filter((entry) => entry.editor !== editor), ...own]);
    },

    /** Turns this editor's backup into drafts. */
    giveUp: () => write(read().map((entry) => (entry.editor === editor ? { json: entry.json, base: entry.base, at: Date.now() } : entry))),

    remove: (/** @type {string} */ json) => write(read().filter((entry) => entry.json !== json || !isDraft(entry))),
  };
}

/** @typedef {ReturnType<typeof createDrafts>} Drafts */
