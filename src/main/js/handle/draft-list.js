// SPDX-License-Identifier: Apache-2.0
/** The drafts of a handle as the app sees them: in the state, and once each in `onDraft`. */
/** @import { Draft } from "../rtm-locks.js" */

/** @type {Draft[]} */
export const NO_DRAFTS = [];

/** @param {import("./drafts.js").Drafts} drafts @param {(draft: Draft) => void} onDraft @param {() => void} onChange */
export function createDraftList(drafts, onDraft, onChange) {
  /** By JSON. @type {Map<string, Draft>} */
  let known = new Map();
  let shown = NO_DRAFTS;
  /** @type {WeakSet<Draft>} */
  const reported = new WeakSet();

  /** @param {string} json @returns {Draft} */
  const draftOf = (json) => ({
    value: JSON.parse(json),
    stored: drafts.isStored(),
    discard() {
      drafts.remove(json);
      onChange();
    },
  });

  /** The same array until a draft comes or goes. */
  const get = () => {
    const all = drafts.list();
    if (all.length === known.size && all.every((json) => known.has(json))) return shown;
    known = new Map(all.map((json) => [json, known.get(json) ?? draftOf(json)]));
    return (shown = [...known.values()]);
  };

  return {
    get,

    report() {
      for (const draft of get()) {
        if (reported.has(draft)) continue;
        reported.add(draft);
        onDraft(draft);
      }
    },
  };
}
