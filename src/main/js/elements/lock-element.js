// SPDX-License-Identifier: Apache-2.0
/** `<rtm-lock>`. Every change, of the lock or of the form, leads to `render`, which asks the pure modules and shows their answer. */
import { createDrafts } from "../handle/drafts.js";
import { lockHandle } from "../handle.js";
import { createBar } from "./bar.js";
import { BaseElement } from "./base-element.js";
import { isGuardedBy } from "./fields.js";
import { createFormEdits } from "./form-edits.js";
import { afterCheck, afterHandleChange, afterOtherData, afterRestoration, rendered } from "./freshness.js";
import { createMemory } from "./memory.js";
import { restoration, takeOrigin } from "./navigation.js";
import { watchClient } from "./page-client.js";
import { createPartFinder } from "./parts.js";
import { LOCKED_ATTRIBUTES, createReadOnly } from "./read-only.js";
import { identityOf, latestRenderingOf, renderingOf, showsSameData } from "./rendering.js";
import { guardSubmits } from "./submits.js";
import { format } from "./texts.js";
import { formView, nextWaiter, otherEditors } from "./view.js";
/** @import { Widget } from "../elements.js" */
/** @import RTM, { LockHandle, LockRef, OwnerStore } from "../rtm-locks.js" */
/** @import { Action, Line } from "./view.js" */

/**
 * @typedef {object} Lock
 * @property {RTM} rtm
 * @property {LockRef} ref
 * @property {LockHandle} handle
 * @property {OwnerStore} owner
 * @property {ReturnType<typeof createMemory>} memory
 * @property {() => void} end
 *
 * One rendering of the form.
 * @typedef {object} Form
 * @property {import("./rendering.js").Rendering} rendering
 * @property {import("./form-edits.js").FormEdits} edits
 * @property {string} key of the user and the lock
 * @property {boolean} [isFetched] the server has been asked for the stored data
 * @property {boolean} [isReplaced] the user has asked for the latest version
 * @property {boolean} [knowsOwner] the service has said who has the lock
 * @property {string} [others] who else was editing at the latest check without a turn
 * @property {number} [staleSince]
 * @property {boolean} [hasClaimed] the user has asked for the lock or taken it over
 */

const IDLE_SECONDS = 300;
const NOTICE_SECONDS = 10;
/** A save long after the click would surprise the user. */
const TICKET_MS = 5000;

/** @template T @param {Promise<T>} promise @param {Error} error @returns {Promise<T>} */
const inTime = (promise, error) => new Promise((resolve, reject) => {
  const timer = setTimeout(reject, TICKET_MS, error);
  promise.then(resolve, reject).then(() => clearTimeout(timer));
});

/** Asks for the lock, and resolves when the service has answered. @param {LockHandle} handle @returns {Promise<void>} */
const answerTo = (handle) => new Promise((resolve) => {
  handle.touch();
  const end = handle.subscribe(({ status }) => status !== "pending" && queueMicrotask(() => resolve(end())));
});

export class RtmLockElement extends BaseElement {
  #bar = createBar(this, (action) => this.#act(action), () => this.render());
  #observer = new MutationObserver((changes) => this.render(changes));
  /** @type {ReturnType<typeof createReadOnly> | undefined} */
  #readOnly;
  /** @type {ReturnType<typeof createPartFinder> | undefined} */
  #findParts;
  /** @type {Lock | undefined} */
  #lock;
  /** @type {Form | undefined} */
  #form;
  #freshness = rendered({ token: undefined, hasVersion: false, isFromCache: false });
  #isCopy = false;
  #isRendering = false;
  #checked = Promise.resolve();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #releaseTimer;
  /** @type {{ outage?: Line, failure?: Line, hasAsked?: boolean, formerOwner?: string, confirming: number }} */
  #news = { confirming: 0 };
  #view = formView({ freshness: this.#freshness });

  get state() {
    return this.#view.state;
  }

  get editable() {
    return this.#view.editable;
  }

  get #modes() {
    const [lockOnEdit, warnOnly, failOpen] = ["lock-on-edit", "warn-only", "fail-open"].map((name) => this.hasAttribute(name));
    return { lockOnEdit, warnOnly, failOpen };
  }

  async ticket() {
    const unconfirmed = new Error(format(this, { text: "noTicket" }));
    if (this.editable && this.#lock && !this.#news.outage) await inTime(answerTo(this.#lock.handle), unconfirmed);
    await this.#checked;
    const grant = this.editable && this.#lock?.handle.state.grant;
    if (!grant) throw new Error(format(this, { text: "notSaved" }));
    if (this.#news.outage) throw unconfirmed;
    return inTime(grant.ticket(), unconfirmed);
  }

  /** @type {BaseElement["run"]} */
  run(lock, signal) {
    // Only the copy of a running element, such as one in Turbo's cache, starts with a state.
    this.#isCopy = !this.#form && this.hasAttribute("state");
    this.#readOnly = createReadOnly(this, signal);
    this.#findParts = createPartFinder(this, (widget) => this.#onActivity(widget, true), () => this.render(), signal);
    const attributeFilter = [...LOCKED_ATTRIBUTES, "value", "data-rtm-ignore"];
    this.#observer.observe(this, { subtree: true, childList: true, attributeFilter });
    guardSubmits(this, (source) => this.#ticketForSubmit(source), signal);
    const onEvent = (/** @type {Event} */ { type, target }) => target instanceof Element && target !== this && isGuardedBy(this, target)
      && this.#onActivity(target, type === "input" || type === "change");
    for (const type of ["input", "change", "keydown", "pointerdown"])
      this.getRootNode().addEventListener(type, onEvent, { capture: true, signal });
    // A date picker sets the value without an event, and then focuses the field.
    this.addEventListener("focusin", (event) => this.state === "reading" && this.#form?.edits.exist() && onEvent(event), { signal });
    document.addEventListener("DOMContentLoaded", () => this.render(), { signal });
    document.addEventListener("visibilitychange", () => this.#form?.edits.backUp(), { signal });
    addEventListener("pagehide", () => this.#onLeft(), { signal });
    addEventListener("pageshow", ({ persisted }) => persisted && this.#onRestored(), { signal });
    signal.addEventListener("abort", () => {
      clearTimeout(this.#releaseTimer);
      this.#observer.disconnect();
      this.#form?.edits.end(true);
      this.#lock?.end();
      this.#lock = undefined;
    });
    watchClient(this, ({ rtm, outage }) => {
      this.#news.outage = outage;
      if (rtm && rtm !== this.#lock?.rtm) this.#join(rtm, lock);
      this.render();
    }, signal);
  }

  /** @param {RTM} rtm @param {LockRef} lock */
  #join(rtm, lock) {
    this.#lock?.end();
    const idleSeconds = this.#seconds("idle-seconds", IDLE_SECONDS);
    const { lockOnEdit, warnOnly } = this.#modes;
    const idleMs = idleSeconds ? idleSeconds * 1000 : undefined;
    const handle = lockHandle(rtm, { ...lock, idleMs, manual: lockOnEdit, ...(warnOnly && { mode: "shared" }) });
    const owner = rtm.lock.owner(lock);
    /** @type {(() => void)[]} */
    const ends = [];
    const end = () => [...ends, () => handle.update(null)].forEach((each) => each());
    this.#lock = { rtm, ref: lock, handle, owner, memory: createMemory(rtm.userId, lock), end };
    ends.push(handle.subscribe(() => this.render()), owner.subscribe(() => this.render()));
  }

  /** @param {string} attribute @param {number} otherwise */
  #seconds(attribute, otherwise) {
    const text = this.getAttribute(attribute)?.trim() ?? "";
    return /^\d*\.?\d+$/.test(text) ? Math.ceil(Number(text)) : otherwise;
  }

  /** @param {MutationRecord[]} [changes] */
  render(changes = []) {
    // A widget that is locked or written tells the app, whose listeners may change the element.
    if (this.#isRendering) return queueMicrotask(() => this.render(changes));
    const before = this.#view;
    this.#isRendering = true;
    try {
      this.#show(changes);
    } finally {
      this.#isRendering = false;
    }
    const { state, editable } = this;
    if (state === before.state && editable === before.editable) return;
    this.dispatchEvent(new CustomEvent("rtm-lock-change", { bubbles: true, detail: { state, editable } }));
  }

  /** @param {MutationRecord[]} changes */
  #show(changes) {
    const lock = this.#lock;
    const form = lock && document.readyState !== "loading" ? this.#judge(lock) : undefined;
    const edits = form?.edits;
    if (lock?.handle.status !== "waiting") this.#news.hasAsked = false;
    else if (lock.owner.state.owner && !lock.owner.state.mine) this.#news.formerOwner = lock.owner.state.owner;
    if (form && this.#freshness.status === "stale") form.staleSince ??= Date.now();
    const situation = this.#situation();
    const { state: before } = this;
    const { state, editable } = (this.#view = formView(situation));
    if (state !== before) this.#news.failure = undefined;

    const parts = this.#findParts?.() ?? [];
    this.#readOnly?.apply(!editable, parts, [...changes, ...this.#observer.takeRecords()]);
    this.#observer.takeRecords();
    edits?.update(parts, { state, editable });
    this.#view = formView({ ...situation, failure: this.#news.failure, mayLoseEdits: state === "stale" && !edits?.areKept() });
    this.#bar.show(this.#view, lock && edits && state !== "stale" ? edits.offers(lock.handle.state, this.#view) : []);
    this.reflect(state);
    const { releaseAt } = this.#view;
    clearTimeout(this.#releaseTimer);
    if (releaseAt && form) this.#releaseTimer = setTimeout(() => lock?.handle.release(), releaseAt - Date.now());
  }

  /** @returns {import("./view.js").Situation} */
  #situation() {
    const lock = this.#lock;
    return {
      ...this.#news,
      handle: lock?.handle.state,
      owner: lock?.owner.state,
      userId: lock?.rtm.userId,
      freshness: this.#freshness,
      staleSince: this.#form?.staleSince,
      hasClaimed: this.#form?.hasClaimed,
      modes: this.#modes,
      offersTakeOver: this.hasAttribute("take-over"),
      wasEditable: this.editable,
    };
  }

  /** Notices a new rendering and a new grant, and asks the server where that is necessary. @param {Lock} lock */
  #judge(lock) {
    const { handle, owner, memory } = lock;
    const { form: element, version } = identityOf(this);
    const key = JSON.stringify([lock.rtm.userId, lock.ref]);
    const known = this.#form;
    const isKnown = known?.key === key && known.rendering.form === element && known.rendering.version === version;
    const form = isKnown ? known : this.#begin(lock, key);
    // Until the first grant, only scripts change the form.
    if (isKnown && this.#freshness.status === "unknown" && !form.isFetched) Object.assign(form.rendering, renderingOf(this));
    const before = this.#freshness;
    const { warnOnly, failOpen } = this.#modes;
    const { checks, status } = (this.#freshness = warnOnly ? before : afterHandleChange(before, handle.state));
    const token = handle.state.grant?.fencingToken;
    if (token && token !== memory.read().token) memory.write({ token });
    if (!form.knowsOwner && owner.state.status === "ready") {
      form.knowsOwner = true;
      // With `lock-on-edit`, the tab goes on editing after a validation error or "save and continue".
      if (owner.state.mine && handle.status === "idle" && status !== "stale") handle.acquire();
    }
    const hasNoTurn = warnOnly || handle.status === "idle" || (failOpen && !!this.#news.outage && !token);
    const others = hasNoTurn && status !== "stale" ? JSON.stringify(otherEditors(this.#situation())) : undefined;
    if (checks !== before.checks) this.#checked = this.#check(form, checks);
    else if (others && others !== form.others) this.#checkWithoutTurn(form);
    else if (!form.isFetched && handle.status !== "pending") this.#fetchLatest(form).catch(() => {});
    form.others = others;
    return form;
  }

  /** @param {Lock} lock @param {string} key */
  #begin({ rtm, ref, memory, handle }, key) {
    const former = this.#form;
    if (former?.staleSince && !this.#modes.lockOnEdit) handle.acquire();
    former?.edits.end(!former.rendering.form?.isConnected);
    const { isFromHistory, mayBeRestored } = takeOrigin();
    const isFromCache = this.#isCopy || isFromHistory;
    const rendering = renderingOf(this);
    const edits = createFormEdits(this, createDrafts(rtm, "field", ref), rendering, { isFromCache, isFromHistory });
    const { token, left } = memory.read();
    /** @type {Form} */
    const form = (this.#form = { rendering, edits, key });
    this.#freshness = rendered({ token, hasVersion: rendering.version !== undefined, isFromCache });
    this.#isCopy = false;
    this.#news.failure = undefined;
    const checkRestored = () => {
      if (form === this.#form) this.#freshness = afterRestoration(this.#freshness, { ...rendering, names: edits.changedNames() }, left);
    };
    if (mayBeRestored) {
      checkRestored();
      restoration().then(checkRestored).then(() => this.render());
    }
    return form;
  }

  /** @param {Form} form */
  async #fetchLatest(form) {
    const isFirst = !form.isFetched;
    form.isFetched = true;
    const latest = await latestRenderingOf(this);
    if (isFirst) form.edits.compareWith(latest);
    return latest;
  }

  /** @param {Form} form @param {number} check */
  async #check(form, check) {
    const isSame = await this.#fetchLatest(form).then((latest) => showsSameData(form.rendering, latest))
      .catch((error) => void console.warn(`rtm-locks: cannot check whether the form is out of date: ${error.message}`));
    if (form !== this.#form) return;
    this.#freshness = afterCheck(this.#freshness, check, isSame);
    this.render();
  }

  /** @param {Form} form */
  async #checkWithoutTurn(form) {
    const latest = await this.#fetchLatest(form).catch(() => undefined);
    if (form !== this.#form || !latest || showsSameData(form.rendering, latest)) return;
    this.#freshness = afterOtherData(this.#freshness);
    this.render();
  }

  #onLeft() {
    if (!this.#form) return;
    const { rendering, edits, isReplaced } = this.#form;
    edits.backUp();
    this.#lock?.memory.write({ left: isReplaced ? undefined : { basis: rendering.basis, names: edits.changedNames() } });
  }

  /** The tab may have saved on a later page. */
  #onRestored() {
    if (this.#freshness.status === "stale" || !this.#form) return;
    this.#form = { ...this.#form, others: undefined };
    this.#freshness = rendered({ token: this.#lock?.memory.read().token, hasVersion: this.#freshness.hasVersion, isFromCache: true });
    this.render();
  }

  /** @param {Widget | Element} where @param {boolean} isChange */
  #onActivity(where, isChange) {
    if (!this.editable) return;
    this.#form?.edits.onActivity(where, isChange);
    if (this.#lock?.handle.status !== "idle" || this.#form?.edits.exist()) this.#lock?.handle.touch();
  }

  /** @param {Line | undefined} failure */
  #report(failure) {
    this.#news.failure = failure;
    this.render();
  }

  /** @param {Element} source */
  async #ticketForSubmit(source) {
    this.#news.confirming++;
    this.#report(undefined);
    const { warnOnly, failOpen } = this.#modes;
    const ticket = warnOnly ? undefined : await this.ticket().catch(() => undefined);
    const maySave = !!ticket || (this.editable && (warnOnly || failOpen));
    if (maySave) this.#form?.edits.onSubmit(source, ticket ? this.#lock?.handle.state.grant?.fencingToken : undefined);
    this.#news.confirming--;
    this.#report(maySave ? undefined : { text: this.editable ? "noTicket" : "notSaved" });
    return maySave ? (ticket ?? "") : undefined;
  }

  /** @param {Action} action */
  async #act(action) {
    if (!this.#lock) return;
    if (action === "reload") return this.#reload();
    const { handle } = this.#lock;
    if (this.#form) this.#form.hasClaimed = ["ask", "takeOver", "moveHere"].includes(action);
    /** @type {Record<Exclude<Action, "reload">, () => unknown>} */
    const actions = {
      ask: () => handle.ask(format(this, { text: "askMessage" })).then(() => (this.#news.hasAsked = true)),
      takeOver: () => handle.takeOver({ noticeSeconds: this.#seconds("take-over", NOTICE_SECONDS) }),
      moveHere: () => handle.takeOver({ own: true }),
      cancelTakeOver: handle.cancelTakeOver,
      handOver: () => handle.give(nextWaiter(handle.state).userId),
      keepEditing: handle.touch,
      resume: handle.touch,
      joinLine: handle.touch,
      retry: handle.touch,
    };
    try {
      await actions[action]();
      this.#report(undefined);
    } catch (error) {
      this.#report({ text: "refused", reason: /** @type {Error} */ (error).message });
    }
  }

  #reload() {
    if (!this.#form) return;
    const { edits } = this.#form;
    edits.keep();
    if (!edits.areKept() && this.#news.failure?.text !== "noStorage") return this.#report({ text: "noStorage" });
    if (!this.dispatchEvent(new CustomEvent("rtm-lock-reload", { bubbles: true, cancelable: true }))) return;
    // The next page takes the lock along, so it gets time to load.
    Object.assign(this.#form, { isReplaced: true, hasClaimed: true, staleSince: Date.now() });
    this.render();
    // Unlike `reload`, this does not repeat a POST. With a fragment, it would only scroll.
    location.replace(location.href.split("#")[0]);
  }
}
