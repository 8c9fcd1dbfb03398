// SPDX-License-Identifier: Apache-2.0
import type RTM from "./rtm-locks.js";
import type { LockHandle } from "./rtm-locks.js";

/**
 * The name of a text of the status bar. Most defaults are those of `<rtm-lock>`: to see them, import `texts` from `rtm-locks/elements` and
 * call `console.table(texts)`. The bar rewords a few, and adds its own, mainly about loading and saving.
 */
export type BarTextName =
  | "connecting" | "loading" | "editing" | "ending" | "notEditing" | "paused" | "readingWhileTaken" | "waiting" | "waitingForYourself"
  | "saved" | "unsaved" | "unsavedKept" | "saveNow" | "retrying" | "closedSaving" | "closedUnsaved" | "closedLost"
  | "saveFailed" | "loadFailed" | "conflict" | "tokenFailed" | "refused" | "unreachable" | "offline" | "waitingForThisPage"
  | "wanted" | "wantedWithMessage" | "asked" | "takingOver" | "idleWarning" | "takeOverWarning" | "limitWarning" | "countdown" | "somebody"
  | "ask" | "askMessage" | "takeOver" | "cancelTakeOver" | "moveHere" | "handOver" | "keepEditing" | "resume" | "retry"
  | "drafts" | "unlabelledDraft" | "emptyDraft" | "changedSince" | "useDraft" | "discardDraft";

/** The options of a status bar. In React and Vue, they are props of `LockBar`. */
export interface BarOptions {
  /**
   * Lets a waiting user take the lock over, which needs the `revoke` right. A number says how many seconds the owner gets to finish before
   * losing the lock; true means 10.
   */
  takeOver?: boolean | number;
  /** What to call the document in a notice about unsaved changes. Defaults to the lock's name. */
  label?: string;
  /**
   * Replaces messages and labels, as in `{ takeOver: "Übernehmen" }`. They are always shown as plain text.
   *
   * Some have placeholders:
   *
   * - `{name}` in `waiting`, `readingWhileTaken`, `wanted` and `wantedWithMessage` is the other user's display name or ID, or the text
   *   `somebody` if that user is unknown.
   * - `{position}` in `waiting` is the place in line, and `{seconds}` in `countdown` is the time left.
   * - `{message}` in `wantedWithMessage` is the waiting user's message. In `saveFailed` and `loadFailed`, it is the body of a 4xx response
   *   if that is one short line of text.
   * - `{label}` in `closedSaving`, `closedUnsaved` and `closedLost` is the option `label`.
   * - `{reason}` in `saveFailed`, `loadFailed`, `tokenFailed`, `refused` and `waitingForThisPage` is the error's own message, which by
   *   default goes only to the console.
   */
  texts?: Partial<Record<BarTextName, string>>;
}

/**
 * Adds the status bar of a handle to the container, and returns a function that removes it. The bar says who is editing, whether the user's
 * changes are saved, and what has gone wrong. It has the buttons for asking, handing over and taking over. Naming the owner needs the right
 * `subscribe`.
 *
 * **Drafts.** The bar lists the handle's drafts. The user can restore one unless that would undo a later change, and can always copy from
 * it. If the value is an object, only the fields that the user has changed are listed and restored.
 *
 * **Unsaved changes.** Once a page has shown a bar, the browser asks before the page is left while it has any `unsavedEdits`. If a bar
 * is removed and its changes cannot be saved, an element `<rtm-lock-notice>` in a corner of the window says so.
 *
 * **Styles.** The bar is an element `<rtm-lock-bar>` with the same `state`, parts and `--rtm-lock-accent` as `<rtm-lock>`. It has no shadow
 * tree, so select a part with `rtm-lock-bar [part~="button"]`. A bar with a warning floats at the top of the window while the container is
 * out of sight but its parent is visible.
 * @example const removeBar = showLockBar(document.querySelector("#status"), rtm, handle, { takeOver: true });
 */
export function showLockBar(container: Element, rtm: RTM, handle: LockHandle, options?: BarOptions): () => void;
