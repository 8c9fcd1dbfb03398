// SPDX-License-Identifier: Apache-2.0
/**
 * The base class of `<rtm-lock>` and `<rtm-lock-owner>`. An element runs while it is in a document, and restarts when its attributes name
 * another lock.
 */
import { currentNavigation } from "./navigation.js";
import { TEXT_ATTRIBUTES } from "./texts.js";

/** `HTMLElement` is missing when the elements are imported on a server. */
const Base = globalThis.HTMLElement ?? Object;

/** An element restarts when one of these attributes changes. */
const LOCK_ATTRIBUTES = ["channel", "name", "lock-on-edit", "warn-only"];

export class BaseElement extends Base {
  static observedAttributes = [...LOCK_ATTRIBUTES, "fail-open", "saved", "state", "take-over", ...TEXT_ATTRIBUTES];

  /** @type {AbortController | undefined} */
  #running;

  /** @param {{ channel: string, lockName: string }} _lock @param {AbortSignal} _ended */
  run(_lock, _ended) {}

  render() {}

  /**
   * Sets the attribute `state`. DOM morphing, as in Turbo, removes it, so the element observes the attribute and sets it again.
   * @param {string} state
   */
  reflect(state) {
    if (this.getAttribute("state") !== state) this.setAttribute("state", state);
  }

  /**
   * Whether the app has set the attribute `saved` to confirm that the latest submission was saved. Removes the attribute, so that the
   * confirmation counts only once.
   */
  takeConfirmation() {
    const isSaved = this.hasAttribute("saved");
    this.removeAttribute("saved");
    return isSaved;
  }

  connectedCallback() {
    this.disconnectedCallback();
    if (!this.isConnected) return;
    // After Back or Forward, the page may come from the browser's cache. Its attribute `saved` is then left over from an earlier
    // submission, and must not confirm the latest one.
    if (currentNavigation()?.type === "back_forward") this.removeAttribute("saved");
    this.#running = new AbortController();
    this.run({ channel: this.getAttribute("channel") ?? "", lockName: this.getAttribute("name") ?? "" }, this.#running.signal);
  }

  disconnectedCallback() {
    this.#running?.abort();
    this.#running = undefined;
  }

  /** @param {string} name @param {string | null} before @param {string | null} after */
  attributeChangedCallback(name, before, after) {
    if (!this.#running || before === after) return;
    if (LOCK_ATTRIBUTES.includes(name)) this.connectedCallback();
    else this.render();
  }
}
