// SPDX-License-Identifier: Apache-2.0
/** `<rtm-lock-owner>` shows who has a lock. It is not an ARIA live region, because a list of them would keep a screen reader talking. */
import { createDrafts } from "../handle/drafts.js";
import { BaseElement } from "./base-element.js";
import { removeSaved } from "./ledger.js";
import { trailMemory } from "./memory.js";
import { watchClient } from "./page-client.js";
import { format } from "./texts.js";
import { ownerView } from "./view.js";

export class RtmLockOwnerElement extends BaseElement {
  #text = document.createElement("span");
  #view = ownerView(undefined);
  /** Removes the drafts of the latest submission. Absent until the user is known. @type {(() => void) | undefined} */
  #confirmSave;

  constructor() {
    super();
    this.#text.setAttribute("part", "owner");
    this.attachShadow({ mode: "open" }).append(this.#text);
  }

  /** @type {BaseElement["run"]} */
  run(lock, ended) {
    /** @type {(() => void) | undefined} */
    let unsubscribe;
    ended.addEventListener("abort", () => unsubscribe?.());
    watchClient(this, ({ rtm, outage }) => {
      const show = (/** @type {import("../rtm-locks.js").OwnerState | undefined} */ owner) => {
        this.#view = ownerView(owner, outage);
        this.render();
      };
      this.#confirmSave = rtm && (() => removeSaved(createDrafts(rtm, "field", lock), trailMemory(lock).read().submission));
      const previous = unsubscribe;
      unsubscribe = rtm?.lock.owner(lock).subscribe(show);
      previous?.();
      if (!rtm) show(undefined);
    }, ended);
  }

  render() {
    if (this.#confirmSave && this.takeConfirmation()) this.#confirmSave();
    const { state, message } = this.#view;
    this.#text.textContent = message ? format(this, message) : "";
    this.reflect(state);
  }
}
