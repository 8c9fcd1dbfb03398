// SPDX-License-Identifier: Apache-2.0
import { Box } from "./simulated-box.js";

const STEPS = [
  "type", "type", "type", "type", "type", "acquire", "acquire", "release", "takeOver", "cancelTakeOver", "ask", "give", "update",
  "publish", "settleDraft", "read", "detour",
];

/** A component with a handle: its user types, and it changes its options and turns to other locks. */
export class Editor {
  #isClosed = false;
  /** It shows the document of the present lock. */
  #box;

  /**
   * @param {import("./simulated-app.js").App} app
   * @param {boolean} isHook drives the handle through the store of `useLock`
   * @param {object} [lock]
   */
  constructor(app, isHook, lock) {
    const { world, draw, rtm, page } = app;
    Object.assign(this, { app, world, draw });
    this.#open(lock ?? draw.lock());
    const options = this.#options();
    if (isHook) {
      const store = page.RTM.lockStore(rtm, options);
      const unsubscribe = store.subscribe(() => this.#onChange(store.get()));
      this.handle = { ...store.get(), update: (next) => (next ? store.setOptions(next) : unsubscribe()) };
      this.state = store.get;
    } else {
      this.handle = page.RTM.lockHandle(rtm, options);
      this.handle.subscribe((state) => this.#onChange(state));
      this.state = () => this.handle.state;
    }
    this.isHook = isHook;
    this.#think();
  }

  #open(lock) {
    const fixed = { retry: undefined, timeoutMs: undefined, takeOver: undefined, onWaiting: undefined, onWanted: undefined };
    this.lock = lock;
    // The SDK passes unknown options on, so the witness sees which acquires are those of pages.
    this.#box = new Box(this.app, this.draw.acquire(lock, { ...fixed, isByPage: true }));
  }

  #options() {
    const { name, lock, loads, saves, document } = this.#box;
    const options = { ...lock, note: this.draw.maybe(0.4, "reading", "writing"), ...this.draw.handle() };
    const kind = { loads, saves, document: document.name, hasVersions: document.hasVersions };
    this.world.trace(`${this.app.name} has ${name} ${JSON.stringify({ ...options, ...kind })}`);
    this.options = { ...options, ...this.#box.callbacks() };
    return this.world.loose.options(this.options);
  }

  #onChange({ status, phase, grant }) {
    const { lock, name } = this.#box;
    this.world.trace(`${this.app.name} has ${name}, ${lock.channel} ${lock.lockName}, ${status} ${phase} ${grant?.fencingToken ?? ""}`);
    if (!!grant !== ["held", "ending"].includes(status)) this.world.broken("aStatusHasItsGrant", `${this.app.name} is ${status}`);
    if (!grant || grant === this.grant) return;
    this.grant = grant;
    this.app.watch(grant, lock);
  }

  #think() {
    this.app.later(this.world.pick([0, 100, this.world.between(0, 6000)]), () => {
      if (this.#isClosed) return;
      const step = this.world.pick(STEPS);
      this.world.trace(`${this.app.name} does ${step} in ${this.#box.name}`);
      this.#do(step);
      this.#think();
    });
  }

  #leave() {
    this.#box.leftAt = Math.min(this.#box.leftAt, this.world.now);
  }

  #do(step) {
    const { app, handle, draw } = this;
    if (step === "release") this.#leave();
    if (step === "type") this.#type();
    else if (step === "publish") this.#publish();
    else if (step === "settleDraft") this.#settleDraft();
    else if (step === "read") this.#read();
    else if (step === "detour") this.#detour();
    else if (step === "cancelTakeOver") handle.cancelTakeOver();
    else if (step === "takeOver") handle.takeOver(draw.maybe(0.9, draw.takeOver()));
    else if (step === "update") this.#update();
    else if (step === "give") app.call("give", () => handle.give(this.world.loose.name(draw.user())));
    else app.call(`${step} of a handle`, () => handle[step]("may I?"));
  }

  /** @param {string[]} [chars] */
  #type(chars) {
    const box = this.#box;
    const { value, status } = this.state();
    // Until there is something to edit, the handle takes an edit for that of an editor that opens.
    if (!value && box.loads && !this.options.manual) return void (status === "idle" && this.handle.acquire());
    box.text = value ?? [];
    this.handle.edit(box.type(chars));
  }

  /** Other code of the page writes the document. Without `save`, that is the editor's own button. */
  #publish() {
    const { app, lock } = this;
    const { saves, document, name } = this.#box;
    const { value, version, editable } = this.state();
    const isOwnSave = !saves && document.hasVersions;
    const work = (grant) => {
      const write = isOwnSave ? () => document.write(name, grant, { value, version }) : document.beginTask(app.name, grant);
      return new Promise((resolve) => app.later(300, () => resolve(grant.signal.aborted || write())));
    };
    if (editable && !document.isBlind) app.call("publish", () => app.rtm.lock.withLock({ ...lock, create: true, timeoutMs: 5000 }, work));
  }

  /** The user discards a draft, and may first copy what is missing. */
  #settleDraft() {
    const { drafts: [draft], value = [] } = this.state();
    if (!draft) return;
    const { backend } = this.world;
    const missing = draft.value.filter((char) => !value.includes(char));
    for (const char of draft.value) backend.discarded.add(char);
    if (missing.length && this.world.chance(0.5)) this.#type(missing.map(() => backend.newChar()));
    draft.discard();
  }

  /** The app reads the text without the lock. */
  #read() {
    const box = this.#box;
    if (!box.loads) return;
    const { value } = box.document.open();
    this.app.later(300, () => box === this.#box && !this.#isClosed && this.handle.update({ ...this.options, value }));
  }

  #detour() {
    if (this.state().editable && !this.#box.document.isBlind) this.app.detour(this.lock);
  }

  #update() {
    const next = this.draw.lock();
    const isOther = next.channel !== this.lock.channel || next.lockName !== this.lock.lockName;
    if (!this.isHook && isOther && this.world.chance(0.3)) {
      this.#leave();
      this.#open(next);
    } else if (!this.isHook && this.world.chance(0.2)) this.handle.update(null);
    this.handle.update(this.#options());
  }

  close() {
    this.#isClosed = true;
    this.#leave();
    this.handle.update(null);
  }
}
