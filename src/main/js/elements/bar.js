// SPDX-License-Identifier: Apache-2.0
/**
 * The shadow tree of `<rtm-lock>`: a bar above the form, and the user's unsaved changes. It takes its font and colours from the page. A bar
 * with a warning stays in view while the user scrolls through the form, so it has an opaque background of its own.
 */
import { adoptStyles } from "./base-element.js";
import { format, kebabCase } from "./texts.js";
import { ACTIONS } from "./view.js";
/** @import { Offer } from "./form-edits.js" */
/** @import { Action, Line, View } from "./view.js" */

const CSS = `
  :host { display: block; --accent: #6b7a90 }
  :host([hidden]), [hidden] { display: none !important }
  :host([state=editing]) { --accent: #1f9d55 }
  :host([state=waiting]), :host([state=paused]) { --accent: #3b82f6 }
  :host([state=unlocked]), [part~=urgent] { --accent: #d97706 }
  :host([state=error]) [part~=bar] { --accent: #e5484d }
  [part~=bar], [part=drafts] {
    margin-block-end: 1em; padding: 0.6em 0.9em; border-radius: 0.4em; overflow-wrap: anywhere;
    border-inline-start: 0.3em solid var(--rtm-lock-accent, var(--accent));
    background: color-mix(in srgb, var(--rtm-lock-accent, var(--accent)) 14%, transparent);
  }
  [part~=urgent] {
    position: sticky; top: 0; z-index: 1; color: CanvasText;
    background: color-mix(in srgb, var(--rtm-lock-accent, var(--accent)) 14%, Canvas);
  }
  [part~=bar], [part=draft] { display: flex; flex-wrap: wrap; align-items: center; gap: 0.5em 1em }
  [part=drafts] { --accent: #6b7a90; max-height: 50vh; overflow-y: auto }
  [part=draft] { margin-block-start: 0.6em }
  .text { flex: 1 1 16em; min-width: 0 }
  [part=actions] { display: flex; flex-wrap: wrap; gap: 0.5em }
  [part=warning], [part=drafts-title], [part=draft-label] { font-weight: 600 }
  [part=draft-text] { white-space: pre-wrap; max-height: 7.5em; overflow-y: auto }
  [part=draft-note] { font-style: italic }
  [part=countdown] { font-variant-numeric: tabular-nums }
  button {
    min-height: 2.25em; padding: 0.25em 0.9em; border: 1px solid; border-radius: 0.4em;
    font: inherit; color: inherit; background: none; cursor: pointer;
  }
  button:hover { background: color-mix(in srgb, currentColor 10%, transparent) }
  :focus-visible { outline: 2px solid; outline-offset: 2px }`;

/** @param {string} tag @param {Record<string, string>} attributes @param {(Node | string)[]} children */
function create(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
}

/** Leaves equal texts alone, so that a screen reader does not repeat them. @param {Element} parent @param {[string, string][]} lines */
function showLines(parent, lines) {
  lines.forEach(([part, text], i) => {
    const line = parent.children[i] ?? parent.appendChild(create("div", { part }));
    if (line.textContent !== text) line.textContent = text;
  });
  while (parent.children.length > lines.length) parent.lastElementChild?.remove();
}

/** @param {HTMLElement} host @param {(action: Action) => void} onAction @param {() => void} onDraftSettled */
export function createBar(host, onAction, onDraftSettled) {
  const say = (/** @type {Line} */ line) => format(host, line);
  const button = (/** @type {string} */ name, /** @type {() => void} */ onclick) =>
    Object.assign(create("button", { type: "button", part: `button ${kebabCase(name)}` }), { onclick });

  const status = create("div", { role: "status", "aria-atomic": "false" });
  const alert = create("div", { role: "alert" });
  const countdown = create("div", { role: "timer", part: "countdown" });
  const buttons = ACTIONS.map((action) => button(action, () => onAction(action)));
  const actions = create("div", { part: "actions" }, ...buttons);
  const bar = create("div", { part: "bar", tabindex: "-1" }, create("div", { class: "text" }, status, alert, countdown), actions);
  const drafts = create("div", { part: "drafts", role: "group", "aria-labelledby": "title", hidden: "" });
  const shadow = host.attachShadow({ mode: "open" });
  adoptStyles(shadow, CSS);
  shadow.append(bar, drafts, create("slot", {}));

  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let shownDrafts = "";
  /** @type {Offer[]} */
  let offers = [];

  const showCountdown = (/** @type {number | undefined} */ endsAt) => {
    clearTimeout(timer);
    const seconds = Math.max(0, Math.ceil(((endsAt ?? 0) - Date.now()) / 1000));
    countdown.hidden = !endsAt;
    countdown.textContent = endsAt ? say({ text: "countdown", seconds }) : "";
    if (seconds) timer = setTimeout(showCountdown, 1000, endsAt);
  };

  /** @param {Offer} offer @param {number} i */
  const createDraft = ({ draft, use, mayBeSaved, hasChanged }, i) => {
    const choices = /** @type {const} */ (["useDraft", "discardDraft"]).slice(use ? 0 : 1);
    const choose = (/** @type {typeof choices[number]} */ text) => Object.assign(button(text, () => {
      offers[i][text === "useDraft" ? "use" : "discard"]?.();
      onDraftSettled();
    }), { textContent: say({ text }) });
    const name = draft.label || say({ text: "unlabelledDraft" });
    const label = create("div", { part: "draft-label", id: `label-${i}` }, mayBeSaved ? say({ text: "sentDraft", label: name }) : name);
    const notes = hasChanged ? [create("div", { part: "draft-note" }, say({ text: "changedSince" }))] : [];
    // A long text scrolls, also with the keyboard.
    const text = create("div", { part: "draft-text", tabindex: "0" }, draft.text || say({ text: "emptyDraft" }));
    return create("div", { part: "draft", role: "group", "aria-labelledby": label.id },
      create("div", { class: "text" }, label, ...notes, text), create("div", { part: "actions" }, ...choices.map(choose)));
  };

  const showDrafts = () => {
    const key = JSON.stringify(offers.map((offer) => [offer, !offer.use]));
    if (key === shownDrafts) return;
    shownDrafts = key;
    drafts.hidden = !offers.length;
    const title = say({ text: offers.every(({ isUnsaved }) => isUnsaved) ? "drafts" : "earlierDrafts" });
    drafts.replaceChildren(create("div", { part: "drafts-title", id: "title" }, title), ...offers.map(createDraft));
  };

  return {
    /** @param {View} view @param {Offer[]} latestOffers */
    show(view, latestOffers) {
      const focused = shadow.activeElement;
      showLines(status, [view.message, ...view.notes].map((line, i) => [i ? "note" : "message", say(line)]));
      showLines(alert, view.warnings.map((line) => ["warning", say(line)]));
      ACTIONS.forEach((text, i) => {
        buttons[i].hidden = !view.actions.includes(text);
        if (buttons[i].textContent !== say({ text })) buttons[i].textContent = say({ text });
      });
      actions.hidden = !view.actions.length;
      showCountdown(view.endsAt);
      offers = latestOffers;
      showDrafts();
      bar.setAttribute("part", view.warnings.length > 0 || view.state === "stale" ? "bar urgent" : "bar");
      if (focused instanceof HTMLElement && (focused.hidden || !focused.isConnected)) bar.focus();
    },
  };
}
