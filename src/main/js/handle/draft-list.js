// SPDX-License-Identifier: Apache-2.0
/** The drafts of a handle as the app sees them. */
import { notifyOfClearing } from "./drafts.js";
/** @import { Draft } from "../rtm-locks.js" */

/** @type {Draft[]} */
export const NO_DRAFTS = [];

const parse = (/** @type {string | undefined} */ json) => json && JSON.parse(json);

/** @param {import("./drafts.js").Drafts} drafts @param {() => void} onUpdate a draft may have come back */
export function createDraftList(drafts, onUpdate) {
  /** The drafts by their JSON text. @type {Map<string, Draft>} */
  let known = new Map();
  let list = NO_DRAFTS;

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
    const all = drafts.list();
    if (all.length === known.size && all.every((json) => known.has(json))) return list;
    known = new Map(all.map((json) => [json, known.get(json) ?? draftOf(json)]));
    return (list = [...known.values()]);
  };

  const discardAll = () => {
    for (const json of drafts.list()) drafts.remove(json);
    notifyOfClearing();
  };

  return { get, discardAll };
}
