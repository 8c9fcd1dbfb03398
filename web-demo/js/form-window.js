// SPDX-License-Identifier: Apache-2.0
import { el, setText } from "./dom.js";
import { SharedText } from "./shared-text.js";
import { createFlaggedBox, createWindow } from "./window.js";
import { offlineText } from "./words.js";
/** @import { User } from "./user.js" */
/** @import { PersonWindow } from "./window.js" */

const LABELS = ["Event", "Place", "Menu"];

/** @typedef {ReturnType<typeof createField>} Field */

/**
 * One person's view of the form. Each field is locked while it has the focus.
 * @param {User} user
 * @param {() => void} changed
 * @returns {PersonWindow & { fields: Field[] }}
 */
export function createFormWindow(user, changed) {
  const hint = el("p.hint");
  const fields = LABELS.map((label) => createField(user, label, changed));
  const frame = createWindow(user, `${user.name}’s form`, ...fields.map(({ element }) => element), hint);
  return {
    element: frame.element,
    fields,
    update() {
      frame.update();
      for (const field of fields) field.update();
      setText(hint, hintText(user, fields));
    },
  };
}

/** @param {User} user @param {string} label @param {() => void} changed */
function createField(user, label, changed) {
  /** @type {HTMLInputElement} */
  const input = el("input", {
    maxLength: 60,
    autocomplete: "off",
    spellcheck: false,
    onfocus: () => input.readOnly || text.handle?.acquire(),
    oninput: () => text.handle?.edit(input.value),
    onblur: () => text.handle?.release(),
  });
  const text = new SharedText(user, label.toLowerCase(), { changed, terms: { wait: false } });
  const box = createFlaggedBox(label, input);
  return {
    element: box.element,
    label,
    input,
    text,
    update() {
      box.show(user, text.isMine, text.lock);
      input.readOnly = text.isTaken || (user.state !== "online" && !text.isMine);
      const stored = text.stored?.value ?? "";
      if (!text.isMine && !text.handle?.state.unsaved && input.value !== stored) input.value = stored;
    },
  };
}

/** @param {User} user @param {Field[]} fields */
function hintText(user, fields) {
  if (user.isClosed) return "This window is closed.";
  const mine = fields.find(({ text }) => text.isMine);
  if (user.state === "unplugged") return offlineText(Boolean(mine));
  const focused = fields.find(({ input }) => input === document.activeElement);
  if (focused?.text.isTaken) return `${focused.text.lock?.owner} is in this field. Try another one.`;
  return mine ? `Only you can change ${mine.label}.` : "Click a free field and type.";
}
