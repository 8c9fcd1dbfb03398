// SPDX-License-Identifier: Apache-2.0
/**
 * The unsaved edits of one user to one document, in the tab's `sessionStorage`. Handles and `<rtm-lock>` both keep them here.
 *
 * An editor *backs up* its edits after each change. The backup becomes *drafts* when the editor gives it up, or when its page goes. A
 * draft stays until it is removed. What the storage does not take is kept in memory, for as long as the client lives.
 *
 * In `localStorage`, drafts would outlive the tab. But they would also stay on the disk of a shared computer, and one tab could not tell
 * another's unsaved edits from abandoned ones.
 */
import { keyOf } from "../base/lock-ref.js";
import { tryTo } from "../base/storage.js";

/** @typedef {{ json: string, editor?: string }} Entry a draft, or a part of that editor's backup */

const PAGE = `${Date.now()}${Math.random()}:`;
let editors = 0;

/** By client and key: the entries, as JSON, that the storage has refused. @type {WeakMap<object, Map<string, string>>} */
const unstoredByClient = new WeakMap();

const isDraft = (/** @type {Entry} */ { editor }) => !editor?.startsWith(PAGE);

/**
 * The view of one editor. All values are JSON texts.
 * @param {{ userId: string }} client
 * @param {"value" | "field"} kind what a draft is of
 * @param {import("../rtm-locks.js").LockRef} lock
 */
export function createDrafts(client, kind, lock) {
  const key = `rtm-locks:drafts:${JSON.stringify([kind, client.userId, keyOf(lock)])}`;
  const editor = `${PAGE}${++editors}`;
  const storage = tryTo(() => sessionStorage);
  const unstored = unstoredByClient.get(client) ?? new Map();
  unstoredByClient.set(client, unstored);
  let text = "[]";
  /** @type {Entry[]} */
  let entries = [];

  const read = () => {
    const latest = unstored.get(key) ?? tryTo(() => storage?.getItem(key)) ?? "[]";
    if (latest !== text) [text, entries] = [latest, tryTo(() => JSON.parse(latest)) ?? []];
    return entries;
  };

  const write = (/** @type {Entry[]} */ next) => {
    const nextText = JSON.stringify(next);
    if (nextText === text) return;
    [text, entries] = [nextText, next];
    const isStored = storage && tryTo(() => (next.length ? storage.setItem(key, text) : storage.removeItem(key), true));
    if (isStored || !(storage || next.length)) unstored.delete(key);
    else unstored.set(key, text);
  };

  return {
    /** The oldest first, and each once. */
    list: () => [...new Set(read().filter(isDraft).map(({ json }) => json))],

    /** Whether the backup and the drafts would outlive the page. */
    isStored: () => !unstored.has(key),

    /** Replaces this editor's backup. @param {string[]} all */
    backUp: (all) => write([...read().filter((entry) => entry.editor !== editor), ...all.map((json) => ({ json, editor }))]),

    /** Turns this editor's backup into drafts. */
    giveUp: () => write(read().map((entry) => (entry.editor === editor ? { json: entry.json } : entry))),

    remove: (/** @type {string} */ json) => write(read().filter((entry) => entry.json !== json || !isDraft(entry))),
  };
}

/** @typedef {ReturnType<typeof createDrafts>} Drafts */
