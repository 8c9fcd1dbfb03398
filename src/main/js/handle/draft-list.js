// SPDX-License-Identifier: Apache-2.0
/** The drafts of a handle as the app sees them: listed in the state, and passed to `onDraft` once each. */
import { notifyOfClearing } from "./drafts.js";
/** @import { Draft } from "../rtm-locks.js" */

/** @type {Draft[]} */
const NO_DRAFTS = [];

const parse = (/** @type {string | undefined} */ json) => json && JSON.parse(json);

/**
 * @param {import("./drafts.js").Drafts} drafts
 * @param {(draft: Draft) => void} onDraft
 * @param {() => void} onUpdate a draft may have come back
 */
export function createDraftList(drafts, onDraft, onUpdate) {
  /** The drafts by their JSON text. @type {Map<string, Draft>} */
  let known = new Map();
  let list = NO_DRAFTS;
  let isShown = false;
  /** An updated draft keeps its methods, so they identify it. @type {WeakSet<Draft["discard"]>} */
  const reported = new WeakSet();

  /** @param {string} json @returns {Draft} */
  const draftOf = (json, base = drafts.baseOf(json)) => ({
    value: JSON.parse(json),
    base: parse(base),
    stored: drafts.isStored(),
    update(value) {
      const [former, next] = [known.get(json), JSON.stringify(value ?? null)];
      drafts.update(json, next, base);
      if (former) known.set(next, { ...former, value: JSON.parse(next) });
      json = next;
      onUpdate();
      notifyOfClearing();
    },
    discard() {
      drafts.remove(json);
      notifyOfClearing();
    },
  });

  /** Returns the same array until a draft is added or removed. */
  const get = () => {
    if (!isShown) return NO_DRAFTS;
    const all = drafts.list();
    if (all.length === known.size && all.every((json) => known.has(json))) return list;
    known = new Map(all.map((json) => [json, known.get(json) ?? draftOf(json)]));
    return (list = [...known.values()]);
  };

  return {
    get,
    isShown: () => isShown,
    /** The list is empty until this is called. */
    show: () => void (isShown = true),

    discardAll() {
      for (const json of drafts.list()) drafts.remove(json);
      notifyOfClearing();
    },

    report() {
      for (const draft of get()) {
        if (reported.has(draft.discard)) continue;
        reported.add(draft.discard);
        onDraft(draft);
      }
    },
  };
}
