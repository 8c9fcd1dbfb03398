// SPDX-License-Identifier: Apache-2.0
/** @format */
import { showLockBar } from "../sdk/bar.js";
import { el, setText } from "./dom.js";
import { SharedText } from "./shared-text.js";
import { createFlaggedBox, createWindow } from "./window.js";
/** @import { Tab } from "./shared-text.js" */
/** @import { User } from "./user.js" */
/** @import { PersonWindow } from "./window.js" */

const FIRST_TEXT = "1. We launch on Friday.\n2. Bob writes the post.\n3. Who brings the cake?";
const BAR = { takeOver: 5, label: "Minutes" };

/**
 * One person's view of the document, which one person edits while the others wait in line or take it over.
 * @param {User} user
 * @param {() => void} changed
 * @returns {PersonWindow & { text: SharedText }}
 */
export function createDocumentWindow(user, changed) {
  /** @type {HTMLTextAreaElement} */
  const input = el("textarea", { rows: 5, maxLength: 1000, spellcheck: false, oninput: () => text.handle?.edit(input.value) });
  const text = new SharedText(user, "minutes", { firstText: FIRST_TEXT, outlastsReload: true, changed });
  const box = createFlaggedBox("Minutes", input);
  const bar = el("div");
  const leave = el("button", { type: "button", onclick: onLeave });
  // The bar's parent has no box, so the bar never floats out of its person's window.
  const frame = createWindow(user, `${user.name}’s document`, box.element, el("div.lock-bar", {}, bar), el("div.buttons", {}, leave));

  /** @type {(() => void) | undefined} */
  let removeBar;
  user.onTab((/** @type {Tab | undefined} */ tab) => {
    removeBar?.();
    removeBar = tab && text.handle && showLockBar(bar, tab.rtm, text.handle, BAR);
  });

  function onLeave() {
    // This button is about to be disabled.
    input.focus();
    text.handle?.release();
  }

  return {
    element: frame.element,
    text,
    update() {
      const state = text.handle?.state;
      frame.update();
      box.show(user, text.isMine, text.lock);
      input.readOnly = !state?.editable;
      if (input.value !== text.value) input.value = text.value;
      setText(leave, state?.status === "waiting" ? "Leave the line" : "Done");
      leave.className = text.isMine ? "own" : "";
      leave.disabled = user.state !== "online" || state?.status === "idle";
    },
  };
}
