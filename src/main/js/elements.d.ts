// SPDX-License-Identifier: Apache-2.0
import type RTM from "./rtm-locks.js";

export { clearDrafts } from "./handle.js";

/** The value of the attribute `state` of `<rtm-lock>`. */
export type FormState = "connecting" | "reading" | "waiting" | "checking" | "editing" | "unlocked" | "stale" | "paused" | "error";

/** The `detail` of the event `rtm-lock-change`. */
export interface FormChange {
  /** What the element is doing. */
  state: FormState;
  /** Whether the user may change and submit the form. */
  editable: boolean;
}

/** The name of a text. `src/docs/reference/elements.md` lists them with their placeholders. */
export type TextName =
  | "connecting" | "checking" | "editing" | "waiting" | "waitingForYourself" | "stale" | "staleNotKept" | "confirming" | "paused"
  | "turnWarning" | "reading" | "readingWhileTaken" | "editingOpenly" | "alsoEditing" | "unlocked" | "joinLine"
  | "tokenFailed" | "unreachable" | "refused" | "offline"
  | "wanted" | "wantedWithMessage" | "asked" | "takingOver" | "lost"
  | "idleWarning" | "takeOverWarning" | "limitWarning" | "countdown"
  | "notSaved" | "noTicket" | "noStorage"
  | "ask" | "askMessage" | "takeOver" | "cancelTakeOver" | "moveHere" | "handOver" | "keepEditing" | "resume" | "retry" | "reload"
  | "drafts" | "earlierDrafts" | "changedSince" | "unlabelledDraft" | "sentDraft" | "emptyDraft" | "useDraft" | "discardDraft"
  | "somebody" | "owner" | "ownerYou" | "ownerNone" | "ownerUnknown";

/** The texts of all elements of the page. An attribute such as `text-take-over` replaces a text for one element. */
export const texts: Record<TextName, string>;

/** Makes the elements use the app's own client. Call it in the module that imports them, before any `await`. */
export function setClient(rtm: RTM): void;

/** What `<rtm-lock>` needs to know of a widget. Only `read` is required. */
export interface Widget<Value = any> {
  /** Returns the content, as anything that JSON can represent, or nothing if it cannot be read. */
  read(): Value;
  /** Shows a value that `read` has returned on an earlier page. Without it, a draft can be copied, but has no button "Use". */
  write?(value: Value): void;
  /** Without it, the element locks the controls inside the widget, and stops the user's events. */
  setReadOnly?(isReadOnly: boolean): void;
  /** Calls the listener when the content may have changed. Needed for edits in a frame, or some time after the user's event. */
  onEdit?(listener: () => void): void;
  /** The native field that the widget stands for. Its name identifies the widget on the next page, and its label names the draft. */
  field?: Element | null;
  /** Returns the content as plain text, for the list of drafts. Not needed if `read` returns such a text. */
  text?(): string;
  /** Whether `write` can show this value, if it cannot show all. */
  canWrite?(value: Value): boolean;
}

/**
 * Adds an adapter, which comes before the built-in ones. `attach` is called for each element that matches the selector. While it returns
 * nothing, because the widget is not ready, it is called again.
 */
export function addWidget(selector: string, attach: (element: any) => Widget | undefined): void;

/** `<rtm-lock>` keeps the forms inside it read-only until the page has their lock, and adds a ticket to each submission. */
export class RtmLockElement extends HTMLElement {
  /** What the element is doing. */
  readonly state: FormState;
  /** Whether the user may change and submit the form. */
  readonly editable: boolean;
  /** Resolves to a fresh ticket, for a request that your own script sends. Rejects unless the page has the lock and may save. */
  ticket(): Promise<string>;
  /** Says that the latest submission, or the request of the latest `ticket`, has been saved, so that its values leave no drafts. */
  confirmSave(): void;
}

/** `<rtm-lock-owner>` shows who has a lock. */
export class RtmLockOwnerElement extends HTMLElement {}

declare global {
  interface HTMLElementTagNameMap {
    "rtm-lock": RtmLockElement;
    "rtm-lock-owner": RtmLockOwnerElement;
  }
  interface GlobalEventHandlersEventMap {
    "rtm-lock-change": CustomEvent<FormChange>;
    "rtm-lock-fetch": CustomEvent<{ page: Document }>;
    "rtm-lock-reload": CustomEvent<null>;
  }
}
