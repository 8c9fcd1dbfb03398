// SPDX-License-Identifier: Apache-2.0
/**
 * Notices a field that a framework writes just after the app has passed its form object to `edit`. With `<form @input="edit(form)">`, Vue
 * writes a checkbox, a select or composed text only in the event that follows `input`.
 *
 * The app may also refill that object with another record before the handle hears of the switch, so the change must fit the control:
 *
 * | change by the end of the task | it becomes an edit |
 * | --- | --- |
 * | one field, which now holds the control's value | then |
 * | other changes after a choice, or beside that field; a watcher may have reset dependent fields | later, unless the handle closes first |
 * | anything else | never |
 * @format
 */
import { startTimer } from "../base/clock.js";
import { tryTo } from "../base/storage.js";
import { changedFields, recordsOf } from "./comparison.js";
import { contentOf } from "./content.js";
/** @import { Content } from "./content.js" */

/**
 * @typedef {{ type: string, text: string }} Control the target of an `input` event, with its value as it appears inside JSON
 * @typedef {{ phase: "NONE" }
 *   | { phase: "WATCHING", control: Control, edited: Content }
 *   | { phase: "DOUBTING", changed: Content }} Progress
 */

/** How long a router gets to report that the form has moved to another record. */
const DOUBTING_MS = 1000;
const CHOICE = /^(radio|select)/;
/** The `value` of these controls is not what their field holds. */
const WITHOUT_VALUE = ["checkbox", "file"];

/** `window.event` is not set for a listener in a shadow tree. @type {Event | undefined} */
let latestInput;
const noteInput = (/** @type {Event} */ event) => void (latestInput = event);

/** The control whose `input` event is being dispatched, if any. @returns {Control | undefined} */
export function activeControl() {
  const event = latestInput?.eventPhase ? latestInput : globalThis.event;
  if (event?.type !== "input") return undefined;
  const { type = "", value = "" } = Object(event.composedPath?.()[0] ?? event.target);
  return { type, text: JSON.stringify(`${value}`.trim()).slice(1, -1) };
}

/** @param {Control} control @param {Content} before @param {Content} after */
function judge({ type, text }, before, after) {
  const [old, now] = recordsOf(before.json, after.json);
  const fields = changedFields(old, now);
  const hasInput = WITHOUT_VALUE.includes(type) || fields.some((key) => JSON.stringify(now[key] ?? "").includes(text));
  if (hasInput && fields.length <= 1) return "fits";
  return hasInput || CHOICE.test(type) ? "mayFit" : "unrelated";
}

/** @param {(content: Content) => void} record makes the content an edit */
export function createLateInput(record) {
  /** @type {Progress} */
  let progress = { phase: "NONE" };
  /** @type {import("../base/internal.js").Timer} */
  let timer;
  globalThis.addEventListener?.("input", noteInput, { capture: true });

  /** Ends the present phase, and returns it. */
  function take() {
    const taken = progress;
    progress = { phase: "NONE" };
    clearTimeout(timer);
    return taken;
  }

  /** Records a change that fits the control. @returns {Content | undefined} a change that may fit */
  function review(/** @type {Extract<Progress, { phase: "WATCHING" }>} */ { control, edited }) {
    const json = tryTo(() => JSON.stringify(edited.value));
    const mayHaveChanged = json !== edited.json || control.type === "file";
    if (!json || !mayHaveChanged) return undefined;
    const changed = contentOf(edited.value);
    const verdict = judge(control, edited, changed);
    if (verdict === "fits") record(changed);
    return verdict === "mayFit" ? changed : undefined;
  }

  function onTimer() {
    const taken = take();
    if (taken.phase === "DOUBTING") record(taken.changed);
    const changed = taken.phase === "WATCHING" && review(taken);
    if (!changed) return;
    progress = { phase: "DOUBTING", changed };
    timer = startTimer(onTimer, DOUBTING_MS);
  }

  return {
    /** Watches an edit that was made in an `input` event. Any edit ends the watch of the one before. */
    follow(/** @type {Content} */ edited, /** @type {Control | undefined} */ control) {
      take();
      if (!control || typeof edited.value !== "object") return;
      progress = { phase: "WATCHING", control, edited };
      timer = startTimer(onTimer, 0);
    },

    /** Decides now, because the handle is about to use its value. @param {boolean} isClosed whether it has left the document */
    settle(isClosed) {
      const taken = take();
      if (taken.phase === "WATCHING") review(taken);
      if (taken.phase === "DOUBTING" && !isClosed) record(taken.changed);
    },
  };
}
