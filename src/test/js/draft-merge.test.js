// SPDX-License-Identifier: Apache-2.0
/** A draft is merged with a later change, and loses no word of either unless the user is asked. @format */
import assert from "node:assert/strict";
import { test } from "node:test";
import { differencesOf, mergeDraft } from "../../main/js/elements/draft-merge.js";
import { offerDrafts } from "../../main/js/bar/draft-offers.js";
import { diffArrays } from "../../main/js/dist/diff.min.mjs";
import { restoredField } from "../../main/js/elements/field-merge.js";
import { mulberry32 } from "./support/random.js";
import { forEachSeed } from "./support/seeds.js";

const row = (id, name = "") => ({ id, name });
const LONG = "word ".repeat(2000);

/** Each has the base, the draft, the present value, the result, and whether the user has to choose. */
const MERGES = {
  otherWords: ["We meet on Monday", "We meet on Friday", "They meet on Monday", "They meet on Friday"],
  bothAppend: ["Agenda:", "Agenda: cake", "Agenda: tea", "Agenda: tea cake"],
  bothAppendAfterASpace: ["Agenda: ", "Agenda: cake", "Agenda: tea", "Agenda: tea cake"],
  herEarlierSave: ["Agenda:", "Agenda: cake and tea", "Agenda: cake", "Agenda: cake and tea"],
  herEarlierSaveUpToASpace: ["Agenda:", "Agenda: cake and tea", "Agenda: cake ", "Agenda: cake and tea"],
  partOfHerWord: ["Agenda:", "Agenda: cake and tea", "Agenda: cake a", "Agenda: cake and tea", true],
  longerNumber: ["Pay 1 euros", "Pay 100 euros", "Pay 10 euros", "Pay 100 euros", true],
  shorterNumber: ["Pay 1 euros", "Pay 10 euros", "Pay 100 euros", "Pay 10 euros", true],
  numberInAnEmptyField: ["", "15", "150", "15", true],
  paragraphs: ["<p>a</p>", "<p>a</p><p>mine</p>", "<p>b</p>", "<p>b</p><p>mine</p>"],
  longAddition: ["one two", `one two ${LONG}`, "zero two", `zero two ${LONG}`],
  sameWord: ["a Monday b c", "a Friday b c", "a Sunday b d", "a Friday b d", true],
  date: ["2030-01-01", "2030-02-01", "2030-01-02", "2030-02-01", true],
  emptyField: ["", "Stool", "Chair", "Stool", true],
  number: [1, 2, 3, 2, true],
  tags: [["a"], ["a", "mine", "both"], ["a", "both", "theirs"], ["a", "both", "theirs", "mine"]],
  pair: [[1, 2], [3, 2], [4, 2], [3, 2], true],
  nestedFields: [
    { a: 1, b: 1, c: 1 },
    { a: 2, b: 1 },
    { a: 1, b: 2, c: 1 },
    { a: 2, b: 2 },
  ],
  rows: [
    [row(1, "a b"), row(2)],
    [row(1, "x b"), row(2), row(3)],
    [row(1, "a y"), row(4)],
    [row(1, "x y"), row(4), row(3)],
  ],
  rowThatHeRemoved: [[row(1), row(2)], [row(1), row(2, "mine")], [row(1)], [row(1), row(2, "mine")], true],
  rowThatSheRemoved: [[row(1), row(2)], [row(1)], [row(1), row(2, "theirs")], [row(1)], true],
};

for (const [name, [base, mine, theirs, value, overlaps = false]] of Object.entries(MERGES)) {
  test(`draft_isMerged: ${name}`, () => assert.deepEqual(mergeDraft(diffArrays, base, mine, theirs), { value, overlaps }));
}

const SHAPES = { text: (words) => words.join(" "), list: (words) => words, rows: (words) => words.map((id) => row(id)) };

test("merge_keepsAllOfHerWords_andHisUnlessSheIsAsked", () =>
  forEachSeed({ quick: 500, full: 5000 }, (seed) => {
    const random = mulberry32(seed);
    const base = Array.from({ length: 8 }, (_, i) => `b${i}e`);
    const change = (letter) => base.flatMap((word, i) => [random() < 0.9 ? word : [], random() < 0.15 ? `${letter}${i}e` : []].flat());
    const [mine, theirs] = [change("m"), change("t")];
    for (const shape of Object.values(SHAPES)) {
      const { value, overlaps } = mergeDraft(diffArrays, ...[base, mine, theirs].map(shape));
      const words = JSON.stringify(value).match(/\b[bmt]\de\b/g) ?? [];
      const isWanted = (word) => !base.includes(word) || (mine.includes(word) && theirs.includes(word));
      const wanted = new Set([...mine, ...(overlaps ? [] : theirs)].filter(isWanted));
      const kept = overlaps ? words.filter((word) => wanted.has(word)) : words;
      assert.deepEqual(kept.sort(), [...wanted].sort(), JSON.stringify([mine, theirs, value]));
    }
  }));

test("differences_showBothTexts", () => {
  const parts = differencesOf(diffArrays, "on Sunday at nine", "on Friday at nine");
  assert.deepEqual(
    parts.map(({ kind, text }) => `${kind} ${text}`),
    ["same on", "removed  Sunday", "added  Friday", "same  at nine"],
  );
});

test("draft_canBeChosen_ifTheLibraryCannotBeLoaded", () => {
  const replaced = [];
  const drafts = [{ value: "a mine", base: "a", discard() {} }];
  const lock = { drafts, value: "theirs a", editable: true, replace: (value) => replaced.push(value) };
  const [{ use, choice }] = offerDrafts(lock, {}, { library: () => ({}) }).offers;
  choice.use();
  assert.deepEqual([use, choice.differences.map(({ text }) => text), replaced], [undefined, ["theirs a", "a mine"], ["a mine"]]);
});

/** Each has the kind of a form's field, the base, the draft, the present value, the result, and whether the user has to choose. */
const FIELDS = {
  textarea: ["textarea", ["a b c"], ["x b c"], ["a b y"], ["x b y"], false],
  overlappingText: ["text", ["a b c"], ["x b c"], ["z b y"], ["x b y"], true],
  textWithoutABase: ["text", undefined, ["x b c"], ["a b y"], ["x b c"], true],
  editorWithAString: [".CodeMirror", "a b c", "x b c", "a b y", "x b y", false],
  editorWithATree: [".ql-container", [{ insert: "a" }], [{ insert: "a" }, { insert: "x" }], [{ insert: "y" }], undefined, true],
  checkboxes: ["checkbox", [], ["red"], ["blue"], ["blue", "red"], false],
  radioButtons: ["radio", [], ["red"], ["blue"], ["red"], true],
  number: ["number", [""], ["1"], ["2"], ["1"], true],
};

for (const [name, [kind, before, value, present, result = value, mustChoose]] of Object.entries(FIELDS)) {
  test(`draftOfAFormField_canBeRestored: ${name}`, () => {
    const [draft, field] = [
      { kind, before, value, text: `${value}` },
      { value: present, text: () => `${present}` },
    ];
    const [restored, withoutLibrary] = [diffArrays, undefined].map((diff) => restoredField(diff, draft, field));
    assert.deepEqual([restored.value, !!restored.differences], [result, mustChoose]);
    assert.deepEqual([withoutLibrary.value, !!withoutLibrary.differences], [value, true]);
  });
}
