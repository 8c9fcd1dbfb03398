// SPDX-License-Identifier: Apache-2.0
/**
 * The DOM of the list of drafts, for `<rtm-lock>` and for handles. It has one entry for each field, and shows all content as plain text.
 * @format
 */
import { create, createButton } from "./dom.js";
import { idOf } from "./ledger.js";
/** @import { Versions } from "./draft-versions.js" */
/** @import { Edit, Verdict } from "./ledger.js" */
/** @import { Line } from "./view.js" */

/**
 * The draft of one field as the list shows it.
 * @typedef {Pick<Verdict, "hasChanged" | "isUnsaved" | "mayBeSaved"> & {
 *   draft: Pick<Edit, "key" | "kind" | "label" | "row" | "text">,
 *   use?: (how: { takesFocus: boolean }) => void,
 *   choice?: Choice,
 *   isPostponed?: boolean,
 *   discard: () => void,
 * }} Offer it `isPostponed` if it can be restored once the user may edit
 *
 * @typedef {object} Choice lets the user put her version over a later change
 * @property {Versions} versions
 * @property {(combined?: string) => void} use writes her version, or the combination that she was shown
 *
 * @typedef {object} DraftListOptions
 * @property {(line: Line) => string} say
 * @property {() => void} [onDraftSettled]
 * @property {(offers: Offer[]) => void} useAll restores several drafts in one step
 */

/** After the comparison has failed to load, the first update of a list after this long tries again. */
const RETRY_MS = 3000;

let lists = 0;

/** Null if it could not be loaded. @type {typeof import("./draft-comparison.js") | null | undefined} */
let comparison;

/** @param {DraftListOptions} options */
export function createDraftList({ say, onDraftSettled, useAll }) {
  const id = `rtm-drafts-${++lists}`;
  const element = create("div", { part: "drafts", role: "group", "aria-labelledby": id, hidden: "" });
  /** @type {Offer[]} */
  let offers = [];
  let shown = "";
  let nextLoadAt = 0;

  async function loadComparison() {
    nextLoadAt = Infinity;
    comparison = await import("./draft-comparison.js").catch(() => comparison ?? null);
    nextLoadAt = Date.now() + RETRY_MS;
    show(offers);
  }

  /** @param {Line["text"]} text @param {() => void} settle */
  const createChoice = (text, settle) => {
    const button = createButton(text, () => {
      settle();
      onDraftSettled?.();
    });
    button.append(say({ text }));
    return button;
  };

  /** @param {Choice} choice @param {number} i */
  const compare = ({ versions }, i) => {
    if (!comparison) return undefined;
    const keepStored = createChoice("keepStored", () => offers[i].discard());
    keepStored.setAttribute("part", `${keepStored.getAttribute("part")} discard-draft`);
    return comparison.createComparison(versions, {
      say,
      keepStored,
      useMine: createChoice("overwriteDraft", () => offers[i].choice?.use()),
      useCombined: (text) => createChoice("combineDraft", () => offers[i].choice?.use(text)),
    });
  };

  /** @param {Offer} offer @param {number} i */
  const createEntry = ({ draft, use, choice, mayBeSaved, hasChanged }, i) => {
    const { label: field, row, kind } = draft;
    const label = field || say({ text: "unlabelledDraft" });
    const name = row ? [say({ text: "rowDraft", label, position: row.position }), row.title].filter(Boolean).join(" – ") : label;
    const title = create("div", { part: "draft-label", id: `${id}-${i}` }, mayBeSaved ? say({ text: "sentDraft", label: name }) : name);
    const notes = hasChanged ? [create("div", { part: "draft-note" }, say({ text: "changedSince" }))] : [];
    const text = create("div", { class: "rtm-text" }, title, ...notes);
    const entry = create("div", { part: "draft", role: "group", "aria-labelledby": title.id }, text);
    const versions = choice && compare(choice, i);
    if (versions) {
      text.append(versions);
      return entry;
    }

    const content = (choice?.versions.mine ?? draft.text) || say({ text: kind === "checkbox" ? "uncheckedDraft" : "emptyDraft" });
    // `tabindex` lets keyboard users scroll a long text.
    text.append(create("div", { part: "draft-text", tabindex: "0" }, content));
    const actions = create("div", { part: "actions" });
    if (use) actions.append(createChoice("useDraft", () => offers[i].use?.({ takesFocus: true })));
    // Without the comparison, she still sees her version here, and the stored one in its field.
    if (choice && comparison === null) actions.append(createChoice("overwriteDraft", () => offers[i].choice?.use()));
    actions.append(createChoice("discardDraft", () => offers[i].discard()));
    entry.append(actions);
    return entry;
  };

  /** The drafts that can be restored. If a field has several, only the latest is included. */
  const usable = () => [...new Map(offers.filter(({ use }) => use).map((offer) => [idOf(offer.draft), offer])).values()];

  /** An unchanged list is not touched, so that it keeps the focus and the user's selection. @param {Offer[]} latest */
  function show(latest) {
    offers = latest;
    const hasChoice = offers.some(({ choice }) => choice);
    if (hasChoice && !comparison && Date.now() >= nextLoadAt) loadComparison();
    const comparisonState = hasChoice && [comparison === undefined, comparison === null];
    const key = JSON.stringify([say({ text: "drafts" }), comparisonState, offers.map((offer) => [offer, !offer.use])]);
    if (key === shown) return;
    shown = key;

    element.hidden = !offers.length;
    const title = say({ text: offers.every(({ isUnsaved }) => isUnsaved) ? "drafts" : "earlierDrafts" });
    const heading = create("div", { class: "rtm-heading" }, create("div", { part: "drafts-title", id, class: "rtm-text" }, title));
    if (usable().length > 1) heading.append(createChoice("useAllDrafts", () => useAll(usable())));
    const notes = offers.some(({ isPostponed }) => isPostponed)
      ? [create("div", { part: "drafts-note" }, say({ text: "restoreLater" }))]
      : [];
    element.replaceChildren(heading, ...notes, ...offers.map(createEntry));
    if (hasChoice) comparison?.showFirstDifferences(element);
  }

  return { element, show };
}
