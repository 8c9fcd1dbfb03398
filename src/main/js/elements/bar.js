// SPDX-License-Identifier: Apache-2.0
/**
 * The DOM of a status bar and of the list of drafts, for `<rtm-lock>` and for handles. It takes its font and colours from the page. A bar
 * that explains a read-only form, an error or a warning floats at the top of the window while its normal position is out of sight.
 */
import { adoptStyles } from "./base-element.js";
import { idOf } from "./ledger.js";
import { kebabCase } from "./texts.js";
import { ACTIONS } from "./view.js";
/** @import { Edit } from "./ledger.js" */
/** @import { Action, Line, View } from "./view.js" */

/**
 * A draft as the bar shows it.
 * @typedef {Omit<import("./form-edits.js").Offer, "draft" | "canUse" | "isOfThisData">
 *   & { draft: Pick<Edit, "key" | "kind" | "label" | "row" | "text"> }} Offer
 */

const CSS = `
  :host { display: block; --rtm-state: #6b7a90 }
  :host([hidden]), [hidden] { display: none !important }
  :host([state=editing]) { --rtm-state: #1f9d55 }
  :host([state=waiting]), :host([state=paused]) { --rtm-state: #3b82f6 }
  :host([state=unlocked]), [part~=urgent] { --rtm-state: #d97706 }
  :host([state=error]) [part~=bar] { --rtm-state: #e5484d }
  [part~=bar], [part=drafts] {
    margin-block-end: 1em; padding: 0.6em 0.9em; border-radius: 0.4em; overflow-wrap: anywhere;
    border-inline-start: 0.3em solid var(--rtm-lock-accent, var(--rtm-state));
    background: color-mix(in srgb, var(--rtm-lock-accent, var(--rtm-state)) 14%, transparent);
  }
  [part~=urgent], [part~=floating] {
    color: CanvasText; background: color-mix(in srgb, var(--rtm-lock-accent, var(--rtm-state)) 14%, Canvas);
  }
  [part~=floating] {
    position: fixed; inset: 0.5em 0.5em auto; z-index: 2147483647; width: auto; max-width: 44em; margin: 0 auto;
    border-block: none; border-inline-end: none; box-shadow: 0 0.2em 1em rgb(0 0 0 / 40%);
  }
  .rtm-place { display: flow-root }
  [part~=bar], [part=draft], .rtm-heading { display: flex; flex-wrap: wrap; align-items: center; gap: 0.5em 1em }
  [part=drafts] { --rtm-state: #6b7a90; max-height: 50vh; overflow-y: auto }
  [part=draft] { margin-block-start: 0.6em }
  .rtm-text { flex: 1 1 16em; min-width: 0 }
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

/** Rewrites the style sheet for a host element that has no shadow tree. @param {string} tag */
const cssWithin = (tag) => `:where(${tag}) { ${CSS.replace(/:host(?:\((.*?)\))?/g, "&$1")} }`;

let bars = 0;

/** @param {string} tag @param {Record<string, string>} attributes @param {(Node | string)[]} children */
function create(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
}

/**
 * Shows the lines in `parent`. Unchanged lines are not touched, so that a screen reader does not repeat them.
 * @param {Element} parent
 * @param {[string, string][]} lines
 */
function showLines(parent, lines) {
  lines.forEach(([part, text], i) => {
    const line = parent.children[i] ?? parent.appendChild(create("div", { part }));
    if (line.textContent !== text) line.textContent = text;
  });
  while (parent.children.length > lines.length) parent.lastElementChild?.remove();
}

const rootOf = (/** @type {Element} */ element) => /** @type {Document | ShadowRoot} */ (element.getRootNode());

/** Whether the form is visible while the bar's normal position is scrolled away, covered by a fixed header or clipped by a box. */
function isOutOfSight(/** @type {Element} */ region, /** @type {Element} */ place) {
  const [form, { left, top, width, height }] = [region.getBoundingClientRect(), place.getBoundingClientRect()];
  if (!form.height || form.bottom <= 0 || top + height / 2 >= innerHeight) return false;
  const x = (Math.max(0, left) + Math.min(innerWidth, left + width)) / 2;
  return rootOf(place).elementsFromPoint(x, top + 2).find((each) => each === place || !place.contains(each)) !== place;
}

/**
 * @param {HTMLElement} host
 * @param {object} options
 * @param {(line: Line) => string} options.say
 * @param {(action: Action) => void} options.onAction
 * @param {() => void} options.onDraftSettled
 * @param {() => Element} [options.region] returns the element that contains both the host and the app's editor. Pass it if the host is next
 *   to the editor; the bar is then added as an ordinary child of the host. Omit it if the host contains a form; the bar then goes into the
 *   host's shadow tree.
 */
export function createBar(host, { say, onAction, onDraftSettled, region }) {
  const id = `rtm-bar-${++bars}`;
  const button = (/** @type {string} */ name, /** @type {() => void} */ onclick) =>
    Object.assign(create("button", { type: "button", part: `button ${kebabCase(name)}` }), { onclick });

  const status = create("div", { role: "status", "aria-atomic": "false" });
  const alert = create("div", { role: "alert" });
  const countdown = create("div", { role: "timer", part: "countdown" });
  const buttons = ACTIONS.map((action) => button(action, () => onAction(action)));
  const actions = create("div", { part: "actions" }, ...buttons);
  const bar = create("div", { part: "bar", tabindex: "-1" }, create("div", { class: "rtm-text" }, status, alert, countdown), actions);
  const place = create("div", { class: "rtm-place" }, bar);
  const drafts = create("div", { part: "drafts", role: "group", "aria-labelledby": id, hidden: "" });
  if (region) host.append(place, drafts);
  else {
    const shadow = host.attachShadow({ mode: "open" });
    adoptStyles(shadow, CSS);
    shadow.append(place, drafts, create("slot", {}));
  }

  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;
  let [shownDrafts, loggedReasons] = ["", ""];
  /** @type {Offer[]} */
  let offers = [];
  let [isUrgent, mustBeSeen] = [false, false];

  /**
   * Floats the bar at the top of the window if the user must see it and its normal position is out of sight. The floating bar is a popover,
   * because popovers are drawn above everything else, and ignore the page's transforms and clipping.
   */
  const position = () => {
    const floats = mustBeSeen && host.isConnected && isOutOfSight(region?.() ?? host, place);
    if (floats !== bar.hasAttribute("popover")) place.style.height = floats ? `${place.offsetHeight}px` : "";
    if (floats) bar.setAttribute("popover", "manual");
    else bar.removeAttribute("popover");
    bar.setAttribute("part", ["bar", isUrgent && "urgent", floats && "floating"].filter(Boolean).join(" "));
    if (floats && "showPopover" in bar && !bar.matches(":popover-open")) bar.showPopover();
  };

  /** Logs the technical causes of failures to the console, because they are meant for developers, not for users. @param {Line[]} lines */
  const logReasons = (lines) => {
    const reasons = lines.flatMap(({ reason }) => reason ?? []).join("; ");
    if (reasons && reasons !== loggedReasons) console.warn(`rtm-locks: ${(loggedReasons = reasons)}`);
  };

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
      if (text === "useDraft") offers[i].use?.({ takesFocus: true });
      else offers[i].discard();
      onDraftSettled();
    }), { textContent: say({ text }) });
    const { label: field, row, kind } = draft;
    const label = field || say({ text: "unlabelledDraft" });
    const name = row ? [say({ text: "rowDraft", label, position: row.position }), row.title].filter(Boolean).join(" – ") : label;
    const title = create("div", { part: "draft-label", id: `${id}-${i}` }, mayBeSaved ? say({ text: "sentDraft", label: name }) : name);
    const notes = hasChanged ? [create("div", { part: "draft-note" }, say({ text: "changedSince" }))] : [];
    const content = draft.text || say({ text: kind === "checkbox" ? "uncheckedDraft" : "emptyDraft" });
    // `tabindex` lets keyboard users scroll a long text.
    const text = create("div", { part: "draft-text", tabindex: "0" }, content);
    return create("div", { part: "draft", role: "group", "aria-labelledby": title.id },
      create("div", { class: "rtm-text" }, title, ...notes, text), create("div", { part: "actions" }, ...choices.map(choose)));
  };

  /** The drafts that can be restored. If a field has several, only the latest is included. */
  const usable = () => [...new Map(offers.filter(({ use }) => use).map((offer) => [idOf(offer.draft), offer])).values()];

  const useAll = () => {
    for (const { use } of usable()) use?.({ takesFocus: false });
    onDraftSettled();
  };

  const showDrafts = () => {
    const key = JSON.stringify([say({ text: "drafts" }), offers.map((offer) => [offer, !offer.use])]);
    if (key === shownDrafts) return;
    shownDrafts = key;
    drafts.hidden = !offers.length;
    const title = say({ text: offers.every(({ isUnsaved }) => isUnsaved) ? "drafts" : "earlierDrafts" });
    const heading = create("div", { class: "rtm-heading" }, create("div", { part: "drafts-title", id, class: "rtm-text" }, title));
    if (usable().length > 1) heading.append(Object.assign(button("useAllDrafts", useAll), { textContent: say({ text: "useAllDrafts" }) }));
    drafts.replaceChildren(heading, ...offers.map(createDraft));
  };

  return {
    /** Keeps the bar in sight and its countdown running until the signal aborts. @param {AbortSignal} signal */
    follow(signal) {
      signal.addEventListener("abort", () => clearTimeout(timer));
      for (const type of ["scroll", "resize"]) addEventListener(type, () => mustBeSeen && position(), { capture: true, signal });
    },

    /** @param {View} view @param {Offer[]} latestOffers */
    show(view, latestOffers) {
      if (region) adoptStyles(rootOf(host), cssWithin(host.localName));
      const { activeElement = null } = rootOf(bar);
      const focused = (bar.contains(activeElement) || drafts.contains(activeElement)) && activeElement;
      showLines(status, [view.message, ...view.notes].map((line, i) => [i ? "note" : "message", say(line)]));
      logReasons([view.message, ...view.warnings]);
      showLines(alert, view.warnings.map((line) => ["warning", say(line)]));
      // Remove the alert element while it is empty, because the page's own styles for alerts could make it visible.
      if (region && !view.warnings.length) alert.remove();
      else if (region && !alert.parentNode) status.after(alert);
      ACTIONS.forEach((text, i) => {
        buttons[i].hidden = !view.actions.includes(text);
        if (buttons[i].textContent !== say({ text })) buttons[i].textContent = say({ text });
      });
      actions.hidden = !view.actions.length;
      showCountdown(view.endsAt);
      offers = latestOffers;
      showDrafts();
      isUrgent = view.warnings.length > 0 || view.state === "stale";
      mustBeSeen = isUrgent || !view.acceptsInput || view.state === "error";
      position();
      if (focused instanceof HTMLElement && (focused.hidden || !focused.isConnected)) bar.focus();
    },
  };
}
