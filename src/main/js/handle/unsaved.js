// SPDX-License-Identifier: Apache-2.0
/** The page's answer to "is anything unsaved?". A handle stays listed here while it has edits or drafts, even after it has closed. */
import { forEachListener, guarded } from "../base/events.js";
import { identityOf } from "../base/values.js";
import { clearingListeners } from "./drafts.js";
/** @import { UnsavedEdits } from "../handle.js" */

/** @typedef {() => UnsavedEdits | undefined} Source what one handle has not saved, if anything */

/** Limits the memory of a long-running program that never discards its drafts. The handle that has been quiet longest is forgotten. */
const SOURCES_MAX = 1000;

/** @type {Set<Source>} */
const sources = new Set();
/** @type {Set<() => void>} */
const listeners = new Set();

/** A handle calls this after each of its changes. @param {Source} source */
export function reportUnsaved(source) {
  const wasListed = sources.delete(source);
  if (source()) sources.add(source);
  if (sources.size > SOURCES_MAX) sources.delete([...sources][0]);
  // Even a handle that has nothing unsaved may have removed the draft of another.
  if (wasListed || sources.size) forEachListener(listeners, (listener) => listener());
}

/** @type {typeof import("../handle.js").unsavedEdits} */
export function unsavedEdits() {
  /** @type {Map<string, UnsavedEdits>} */
  const byLock = new Map();
  for (const source of sources) {
    const edits = source();
    if (!edits) sources.delete(source);
    else {
      const other = byLock.get(identityOf(edits.lock));
      const drafts = edits.drafts.length ? edits.drafts : (other?.drafts ?? []);
      byLock.set(identityOf(edits.lock), { lock: edits.lock, drafts, error: edits.error ?? other?.error });
    }
  }
  return [...byLock.values()];
}

/** @type {typeof import("../handle.js").watchUnsavedEdits} */
export function watchUnsavedEdits(listener) {
  const call = guarded(listener);
  /** @type {string | undefined} */
  let told;
  const tell = () => {
    const all = unsavedEdits();
    const summary = `${all.map(({ lock, error, drafts }) => JSON.stringify([identityOf(lock), `${error}`, drafts])).sort()}`;
    if (summary === told) return;
    told = summary;
    call(all);
  };
  for (const each of [listeners, clearingListeners]) each.add(tell);
  tell();
  return () => [listeners, clearingListeners].forEach((each) => each.delete(tell));
}
