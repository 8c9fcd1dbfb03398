// SPDX-License-Identifier: Apache-2.0
import { ScriptedServer, turn } from "./scripted-server.js";
import { sdkModules } from "./sdk-modules.js";
import { VirtualTime } from "./virtual-time.js";

const newModules = sdkModules();

/** One tab's `sessionStorage`. */
export class TabStorage {
  constructor(entries = {}) {
    this.entries = new Map(Object.entries(entries));
  }
  get length() {
    return this.entries.size;
  }
  key(index) {
    return [...this.entries.keys()][index] ?? null;
  }
  getItem(key) {
    return this.entries.get(key) ?? null;
  }
  setItem(key, value) {
    this.entries.set(key, value);
  }
  removeItem(key) {
    this.entries.delete(key);
  }
  /** What a duplicated tab starts with. */
  copy() {
    return new TabStorage(Object.fromEntries(this.entries));
  }
}

/** One page in one tab: modules of its own, window events of its own. */
export class Page {
  window = new EventTarget();

  /** The exports of a module of this page's SDK, by its path. */
  module = newModules();

  /** @param {World} world @param {TabStorage | undefined} storage */
  constructor(world, storage) {
    this.world = world;
    this.storage = storage;
  }

  /** Like a real page, it runs in a later task than the page before it. */
  async load() {
    const { window } = this;
    globalThis.addEventListener = (...args) => window.addEventListener(...args);
    globalThis.removeEventListener = (...args) => window.removeEventListener(...args);
    await turn();
    const { RTM, RtmError } = this.module("rtm-locks.js");
    return Object.assign(this, { RTM, RtmError });
  }

  /** A client of this page, not logged in. It tries its URLs in order, so that a script knows the node. */
  client(options = {}) {
    globalThis.sessionStorage = this.storage;
    const { WebSocket } = this.world.server;
    return new this.RTM({ url: "ws://one/rtm", shuffleUrls: false, userId: "alice", WebSocket, ...options });
  }

  /** A client that is logged in. */
  async loggedIn(options = {}, welcome = {}) {
    const rtm = this.client(options);
    const login = rtm.login();
    await turn();
    await this.world.server.last.welcome(welcome);
    await login;
    return rtm;
  }

  fire(type, fields = {}) {
    this.window.dispatchEvent(Object.assign(new Event(type), fields));
  }

  /** The page goes and its tab loads it anew. */
  reload() {
    this.fire("pagehide", { persisted: false });
    return this.world.page(this.storage);
  }

  /** A link leads to another page of the site; this one sleeps in the back/forward cache. */
  follow(address) {
    this.fire("pagehide", { persisted: true });
    globalThis.location = { href: address };
    return this.world.page(this.storage);
  }

  /** `window.open`: another tab, with a copy of what this one stored. */
  open() {
    return this.world.page(this.storage.copy());
  }
}

/** Time, a server and pages for one test. */
export class World {
  time = new VirtualTime().install();
  server = new ScriptedServer();

  #fetch = globalThis.fetch;
  #WebSocket = globalThis.WebSocket;

  constructor() {
    globalThis.localStorage = new TabStorage();
    globalThis.fetch = () => Promise.reject(new TypeError("no network"));
    globalThis.WebSocket = undefined;
  }

  page(storage = new TabStorage()) {
    return new Page(this, storage).load();
  }

  get last() {
    return this.server.last;
  }

  end() {
    this.time.uninstall();
    globalThis.fetch = this.#fetch;
    globalThis.WebSocket = this.#WebSocket;
    delete globalThis.addEventListener;
    delete globalThis.removeEventListener;
    for (const name of ["sessionStorage", "localStorage", "location", "document", "Zone"]) delete globalThis[name];
  }
}

/**
 * Runs a test in a world of its own.
 * @param {(world: World, context: import("node:test").TestContext) => Promise<void>} story
 */
export const inWorld = (story) => async (context) => {
  const world = new World();
  try {
    await story(world, context);
  } finally {
    world.end();
  }
};

/** How a promise stands now, without waiting for it. */
export async function standing(promise) {
  await turn();
  const open = Symbol();
  return Promise.race([promise, Promise.resolve(open)]).then(
    (value) => (value === open ? { state: "open" } : { state: "resolved", value }),
    (error) => ({ state: "rejected", error }),
  );
}
