// SPDX-License-Identifier: Apache-2.0
import { SimulatedPage } from "./simulated-tab.js";

/** The handle gives a callback up after 30 s, and lets go after as long whatever its save does; clocks differ in speed. */
const LIMIT_MS = 29_000;
const NO_BACKEND = new DOMException("no backend", "AbortError");

/** A text box that shows one document, with the callbacks of its handle. It notes what is typed, and of what its user is told. */
export class Box {
  text = [];
  typed = [];
  told = new Set();
  /** When its handle was first asked to let go. */
  leftAt = Infinity;
  /** When the save that is running began. */
  #savingSince;

  /** @param {import("./simulated-app.js").App} app @param {object} lock the options of its acquire */
  constructor(app, lock) {
    const { world } = app;
    Object.assign(this, { app, world, lock, name: `box ${world.boxes.push(this)}` });
    [this.loads, this.saves] = [world.chance(0.8), world.chance(0.85)];
    const shared = world.backend.documentOf(lock);
    const isSafe = this.loads && (shared.hasVersions || lock.mode !== "shared");
    this.document = isSafe ? shared : world.backend.privateDocument();
  }

  callbacks() {
    const onDraft = ({ value }) => {
      this.world.trace(`${this.app.name} is told of [${value}] in ${this.name}`);
      for (const char of value) this.told.add(char);
    };
    return {
      load: this.loads ? (grant) => this.#load(grant) : undefined,
      save: this.saves ? (grant, data) => this.#save(grant, data) : undefined,
      onDraft,
    };
  }

  /** Adds characters to the text. @param {string[]} [chars] */
  type(chars = [this.world.backend.newChar()]) {
    this.typed.push(...chars);
    this.world.trace(`${this.app.name} types ${chars} in ${this.name}`);
    return (this.text = [...this.text, ...chars]);
  }

  /** The characters that the next page of the tab would offer. */
  draftsAfterReload() {
    const { world, app, lock } = this;
    const { RTM, WebSocket } = new SimulatedPage(world, "next page", world.Sdk, app.storage.copy());
    const { state } = RTM.lockHandle(new RTM({ url: "ws://one/rtm", userId: app.userId, WebSocket }), { ...lock, manual: true });
    return state.drafts.flatMap(({ value }) => value);
  }

  /** The response of the backend, which may be an error, or come very late or never. */
  #response() {
    const { world } = this;
    const isStuck = !world.isCalm && world.chance(0.03);
    const ms = isStuck ? world.between(31_000, 50_000) : world.pick([0, 300, world.between(0, 4000)]);
    return new Promise((resolve, reject) => {
      if (!isStuck || world.chance(0.5)) this.app.later(ms, () => (world.chance(0.1) ? reject(NO_BACKEND) : resolve()));
    });
  }

  async #load(grant) {
    const { value, version } = this.document.open(grant);
    await this.#response();
    this.world.trace(`${this.app.name} has loaded [${value}] for ${this.name}`);
    return { value, version };
  }

  /** sdk.md: only a version protects against a request that arrives late. */
  async #save(grant, data) {
    const { app, world, document } = this;
    const { fencingToken, signal } = grant;
    const [value, startedAt] = [data.value, world.now];
    const isRunning = (since) => world.now < since + LIMIT_MS;
    if (isRunning(this.#savingSince)) world.broken("oneSaveAtATime", `${app.name} saves twice under ${fencingToken}`);
    const onAbort = () => {
      const { cause, to } = signal.reason.detail;
      if (cause === "RELEASED" && !to && !app.releasesByHand && isRunning(Math.min(startedAt, this.leftAt)))
        world.broken("theLastSaveComesFirst", `${app.name} has released ${fencingToken} while it saves`);
    };
    const write = () => document.write(`${app.name} ${this.name}`, grant, { value, version: data?.version });
    const fate = world.pick([...Array(5).fill("arrives"), "is lost", document.hasVersions ? "is late" : "arrives"]);
    if (fate === "is late") world.after(world.between(0, 10_000), write);
    const outcome = fate === "arrives" ? write() : "refused";
    signal.addEventListener("abort", onAbort);
    this.#savingSince = startedAt;
    try {
      await this.#response();
      if (outcome === "refused") throw NO_BACKEND;
      return outcome;
    } finally {
      if (this.#savingSince === startedAt) this.#savingSince = undefined;
      signal.removeEventListener("abort", onAbort);
    }
  }
}
