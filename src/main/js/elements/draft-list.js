// SPDX-License-Identifier: Apache-2.0
/**
 * The DOM of the list of drafts, for `<rtm-lock>` and for handles. It has one entry for each field, and shows all content as plain text.
 * @format
 */
import { create, createButton } from "./dom.js";
import { idOf } from "./ledger.js";
/** @import { Edit, Verdict } from "./ledger.js" */
/** @import { Line } from "./view.js" */

/**
 * The draft of one field as the list shows it.
 * @typedef {Pick<Verdict, "hasChanged" | "isUnsaved" | "mayBeSaved"> & {
 *   draft: Pick<Edit, "key" | "kind" | "label" | "row" | "text">,
 *   use?: (how: { takesFocus: boolean }) => void,
 *   choice?: Choice,
 *   discard: () => void,
 * }} Offer
 *
 * @typedef {object} Choice lets the user put her version over a later change
 * @property {{ text: string, kind: "same" | "added" | "removed" }[]} differences what that would change
 * @property {() => void} use
 *
 * @typedef {object} DraftListOptions
 * @property {(line: Line) => string} say
 * @property {() => void} [onDraftSettled]
 * @property {(offers: Offer[]) => void} [useAll] restores several drafts in one step, instead of one after the other
 */

let lists = 0;

const TAGS = { same: "span", added: "ins", removed: "del" };

const useEach = (/** @type {Offer[]} */ offers) => offers.forEach(({ use }) => use?.({ takesFocus: false }));

/** @param {DraftListOptions} options */
export function createDraftList({ say, onDraftSettled, useAll = useEach }) {
  const id = `rtm-drafts-${++lists}`;
  const element = create("div", { part: "drafts", role: "group", "aria-labelledby": id, hidden: "" });
  /** @type {Offer[]} */
  let offers = [];
  let shown = "";

  /** @param {Line["text"]} text @param {() => void} settle */
  const createChoice = (text, settle) => {
    const button = createButton(text, () => {
      settle();
      onDraftSettled?.();
    });
    button.append(say({ text }));
    return button;
  };

  /** @param {Offer} offer @param {number} i */
  const createEntry = ({ draft, use, choice, mayBeSaved, hasChanged }, i) => {
    const { label: field, row, kind } = draft;
    const label = field || say({ text: "unlabelledDraft" });
    const name = row ? [say({ text: "rowDraft", label, position: row.position }), row.title].filter(Boolean).join(" – ") : label;
    const title = create("div", { part: "draft-label", id: `${id}-${i}` }, mayBeSaved ? say({ text: "sentDraft", label: name }) : name);
    const notes = hasChanged ? [create("div", { part: "draft-note" }, say({ text: "changedSince" }))] : [];
    const content = draft.text || say({ text: kind === "checkbox" ? "uncheckedDraft" : "emptyDraft" });
    // `tabindex` lets keyboard users scroll a long text.
    const text = create("div", { class: "rtm-text" }, title, ...notes, create("div", { part: "draft-text", tabindex: "0" }, content));
    if (choice) {
      const changes = choice.differences.map((part) => create(TAGS[part.kind], {}, part.text));
      text.append(...notes, create("div", { part: "draft-changes", tabindex: "0" }, ...changes));
    }
    const actions = create("div", { part: "actions" });
    if (use) actions.append(createChoice("useDraft", () => offers[i].use?.({ takesFocus: true })));
    if (choice) actions.append(createChoice("overwriteDraft", () => offers[i].choice?.use()));
    actions.append(createChoice("discardDraft", () => offers[i].discard()));
    return create("div", { part: "draft", role: "group", "aria-labelledby": title.id }, text, actions);
  };

  /** The drafts that can be restored. If a field has several, only the latest is included. */
  const usable = () => [...new Map(offers.filter(({ use }) => use).map((offer) => [idOf(offer.draft), offer])).values()];

  return {
    element,

    /** An unchanged list is not touched, so that it keeps the focus and the user's selection. @param {Offer[]} latest */
    show(latest) {
      offers = latest;
      const key = JSON.stringify([say({ text: "drafts" }), offers.map((offer) => [offer, !offer.use])]);
      if (key === shown) return;
      shown = key;
      element.hidden = !offers.length;
      const title = say({ text: offers.every(({ isUnsaved }) => isUnsaved) ? "drafts" : "earlierDrafts" });
      const heading = create("div", { class: "rtm-heading" }, create("div", { part: "drafts-title", id, class: "rtm-text" }, title));
      if (usable().length > 1) heading.append(createChoice("useAllDrafts", () => useAll(usable())));
      element.replaceChildren(heading, ...offers.map(createEntry));
    },
  };
}
