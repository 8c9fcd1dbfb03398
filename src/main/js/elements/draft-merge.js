// SPDX-License-Identifier: Apache-2.0
/**
 * Merges a draft into a value that has changed since: text word by word, lists item by item, and records field by field. Where both have
 * changed the same part, the result has the draft's version, and `overlaps` is set.
 * @format
 */
import { isRecord, isSameValue, sortedJson } from "../handle/comparison.js";
import { hasId, isRows } from "../handle/rows.js";
/** @import { diffArrays } from "../dist/diff.min.mjs" */
/** @import { Row } from "../handle/rows.js" */

/**
 * @typedef {typeof diffArrays} Diff
 * @typedef {() => { diff?: Diff } | undefined} Library returns nothing while it is being loaded
 * @typedef {{ diff: Diff, overlaps: boolean }} Merge
 * @typedef {{ from: number, to: number, items: string[] }} Hunk replaces a range of the base
 * @typedef {(base: string[], mine: string[], theirs: string[]) => string[]} Resolver gets a range that both have changed
 * @typedef {{ text: string, kind: "same" | "added" | "removed" }} Difference
 */

/** Comparing takes time in the square of this. With more changes, all between the first and the last counts as one. */
const CHANGES_MAX = 600;

/**
 * Returns a function that gives the library for comparing, and loads it at its first call. If that fails, the user can still choose
 * between the two versions.
 * @param {() => void} onLoaded
 * @returns {Library}
 */
export function lazyLibrary(onLoaded) {
  /** @type {ReturnType<Library>} */
  let library;
  /** @type {Promise<void> | undefined} */
  let loading;
  const load = async () => {
    const loaded = await import("../dist/diff.min.mjs").catch(() => undefined);
    library = { diff: loaded?.diffArrays };
    onLoaded();
  };
  return () => {
    loading ??= load();
    return library;
  };
}

/**
 * Splits a text into words and tags, each with the space before it. A date or an address is one word, so that no mixture of two appears.
 * @param {string} text
 * @returns {string[]}
 */
const wordsOf = (text) => text.match(/\s*(?:<[^<>]*>|[^\s<]+|<|$)/g)?.filter(Boolean) ?? [];

/** @param {Diff} diff @param {string[]} base @param {string[]} changed @returns {Hunk[]} */
function hunksOf(diff, base, changed) {
  const shorter = Math.min(base.length, changed.length);
  let [head, tail] = [0, 0];
  while (head < shorter && base[head] === changed[head]) head++;
  while (head + tail < shorter && base.at(-1 - tail) === changed.at(-1 - tail)) tail++;
  const [before, after] = [base, changed].map((all) => all.slice(head, all.length - tail));
  const parts = diff(before, after, { maxEditLength: CHANGES_MAX });
  if (!parts) return [{ from: head, to: head + before.length, items: after }];

  /** @type {Hunk[]} */
  const hunks = [];
  let at = head;
  for (const { value, added, removed } of parts) {
    const to = added ? at : at + value.length;
    const last = hunks.at(-1);
    const items = added ? value : [];
    if ((added || removed) && last?.to === at) Object.assign(last, { to, items: [...last.items, ...items] });
    else if (added || removed) hunks.push({ from: at, to, items });
    at = to;
  }
  return hunks;
}

/** @param {string[]} base @param {number} from @param {number} to @param {Hunk[]} hunks within that range */
function applied(base, from, to, hunks) {
  const parts = hunks.flatMap((hunk, i) => [base.slice(hunks[i - 1]?.to ?? from, hunk.from), hunk.items]);
  return [...parts, base.slice(hunks.at(-1)?.to ?? from, to)].flat();
}

/**
 * @param {Diff} diff
 * @param {string[][]} sides the base, the draft and the present value
 * @param {Resolver} resolve
 */
function mergeSequences(diff, [base, ...changed], resolve) {
  const [mine, theirs] = changed.map((side) => hunksOf(diff, base, side));
  /** @type {{ from: number, to: number, hunks: Hunk[] }[]} */
  const ranges = [];
  for (const hunk of [...mine, ...theirs].sort((a, b) => a.from - b.from || a.to - b.to)) {
    const last = ranges.at(-1);
    const joinsLast = last && (hunk.from < last.to || hunk.from === last.from);
    if (joinsLast) Object.assign(last, { to: Math.max(last.to, hunk.to), hunks: [...last.hunks, hunk] });
    else ranges.push({ from: hunk.from, to: hunk.to, hunks: [hunk] });
  }

  const resolved = ranges.map(({ from, to, hunks }) => {
    if (hunks.length === 1) return hunks[0];
    const within = (/** @type {Hunk[]} */ side) => hunks.filter((hunk) => side.includes(hunk));
    const [my, their] = [mine, theirs].map((side) => applied(base, from, to, within(side)));
    return { from, to, items: isSameValue(my, their) ? my : resolve(base.slice(from, to), my, their) };
  });
  return applied(base, 0, base.length, resolved);
}

/** @template T @param {Merge} merge @param {T} mine */
function overlap(merge, mine) {
  merge.overlaps = true;
  return mine;
}

/** Whether two texts would meet in the middle of a word. @param {string} left @param {string} right */
const splitsWord = (left, right) => /[^\s>]$/.test(left) && /^[^\s<]/.test(right);

/** @param {Merge} merge @param {string[]} sides */
function mergeTexts(merge, sides) {
  /** @type {Resolver} */
  const resolve = (base, mine, theirs) => {
    const [before, my, their] = [base, mine, theirs].map((words) => words.join(""));
    if (!my.startsWith(before) || !their.startsWith(before)) return overlap(merge, mine);
    // Both have only added text. One addition contains the other if an earlier save of the draft was stored.
    if (my.startsWith(their)) return splitsWord(their, my.slice(their.length)) ? overlap(merge, mine) : mine;
    if (their.startsWith(my)) return splitsWord(my, their.slice(my.length)) ? overlap(merge, mine) : theirs;
    if (before.trim() || !sides[0]) return overlap(merge, mine);
    return [their, splitsWord(their, my) ? " " : "", my];
  };
  return mergeSequences(merge.diff, sides.map(wordsOf), resolve).join("");
}

/** @param {string[]} base @param {string[]} mine @param {string[]} theirs */
const withBothChanges = (base, mine, theirs) => [
  ...theirs.filter((item) => mine.includes(item) || !base.includes(item)),
  ...mine.filter((item) => !base.includes(item) && !theirs.includes(item)),
];

/** @param {Merge} merge @param {unknown[][]} sides */
function mergeLists(merge, sides) {
  const byJson = new Map(sides.flat().map((item) => [sortedJson(item), item]));
  /** @type {Resolver} */
  const resolve = (base, mine, theirs) => (base.length ? overlap(merge, mine) : withBothChanges(base, mine, theirs));
  const marks = sides.map((side) => side.map(sortedJson));
  return mergeSequences(merge.diff, marks, resolve).map((json) => byJson.get(json));
}

/** @param {unknown} list @returns {list is Row[]} */
const hasUniqueIds = (list) => isRows(list) && list.every(hasId) && new Set(list.map(({ id }) => id)).size === list.length;

/** @param {Merge} merge @param {Row[][]} sides */
function mergeRows(merge, sides) {
  const rowsById = sides.map((side) => new Map(side.map((row) => [sortedJson(row.id), row])));
  const ids = rowsById.map((rows) => [...rows.keys()]);
  // A row that one has removed and the other has changed or moved is judged below, like any other.
  const order = new Set([...mergeSequences(merge.diff, ids, withBothChanges), ...ids.flat()]);
  const [base, mine, theirs] = rowsById;
  return [...order].map((id) => mergeValues(merge, base.get(id), mine.get(id), theirs.get(id))).filter(Boolean);
}

/** @param {Merge} merge @param {unknown} base @param {unknown} mine @param {unknown} theirs @returns {unknown} */
function mergeValues(merge, base, mine, theirs) {
  if (isSameValue(base, mine)) return theirs;
  if (isSameValue(base, theirs) || isSameValue(mine, theirs)) return mine;
  const sides = [base, mine, theirs];
  if (sides.every((side) => typeof side === "string")) return mergeTexts(merge, sides);
  if (sides.every(hasUniqueIds)) return mergeRows(merge, sides);
  if (sides.every(Array.isArray)) return mergeLists(merge, sides);
  if (!sides.every(isRecord)) return overlap(merge, mine);
  const keys = Object.keys({ ...sides[2], ...sides[1] });
  const fields = keys.map((key) => [key, mergeValues(merge, sides[0][key], sides[1][key], sides[2][key])]);
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}

/** @param {Diff} diff @param {unknown} base @param {unknown} mine @param {unknown} theirs */
export function mergeDraft(diff, base, mine, theirs) {
  const merge = { diff, overlaps: false };
  const value = mergeValues(merge, base, mine, theirs);
  return { value, overlaps: merge.overlaps };
}

/** How one text becomes another. @param {Diff | undefined} diff @param {string} before @param {string} after @returns {Difference[]} */
export function differencesOf(diff, before, after) {
  const words = wordsOf(before);
  const hunks = diff ? hunksOf(diff, words, wordsOf(after)) : [{ from: 0, to: words.length, items: [after] }];
  /** @type {(kind: Difference["kind"], items: string[]) => Difference} */
  const part = (kind, items) => ({ kind, text: items.join("") });
  const parts = hunks.flatMap(({ from, to, items }, i) => [
    part("same", words.slice(hunks[i - 1]?.to ?? 0, from)),
    part("removed", words.slice(from, to)),
    part("added", items),
  ]);
  return [...parts, part("same", words.slice(hunks.at(-1)?.to ?? 0))].filter(({ text }) => text);
}
