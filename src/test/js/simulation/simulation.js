// SPDX-License-Identifier: Apache-2.0
import { TabStorage } from "../support/page.js";
import { LooseValues } from "../support/loose-values.js";
import { ModelServer } from "./model-server.js";
import { SeededRun } from "../support/random.js";
import { App } from "./simulated-app.js";
import { Backend } from "./simulated-backend.js";
import { USERS } from "./simulated-options.js";
import {
  everyEditIsKept, everyPromiseSettles, everySubscriberIsUpToDate, everyTrustedGrantIsOurs, noTimerIsLeft, nothingIsLeftBehind,
} from "./simulation-oracles.js";

const TROUBLED_MS = 4 * 60_000;
const HEALING_MS_MAX = 4 * 60_000;
/** Longer than any trouble lasts that began before the healing, and than any pause of the SDK. */
const HEALING_MS_MIN = 60_000;
const HEALING_STEP_MS = 10_000;
const EVENTS_PER_BATCH = 64;

const IDEAS = {
  acquire: 6, withLock: 6, holdLock: 2, keepLock: 4, handle: 4, useLock: 2, useOwner: 2, useViewers: 1, request: 4, steal: 1,
  readers: 2, release: 1, cancel: 1, ask: 2, revoke: 1, remove: 1, set: 2, look: 2, write: 1, renewToken: 2,
  subscribe: 2, unsubscribe: 1, logout: 1, drop: 1, reload: 3, visit: 1, duplicate: 1, leave: 1,
  host: 2, useQueue: 1, removeChannel: 1,
};
const TROUBLES = {
  cut: 4, hang: 3, stall: 3, tunnel: 2, goodbye: 2, freeze: 3, sleep: 2, refuse: 2, away: 1, drain: 1, split: 2, dismiss: 1,
};

/** A promise that was broken, by its name. */
export class Broken extends Error {
  constructor(promise, what, at) {
    super(`${promise} at ${(at / 1000).toFixed(3)} s: ${what}`);
    this.promise = promise;
  }
}

class Scheduled {
  constructor(at, run) {
    this.at = at;
    this.run = run;
  }

  cancel() {
    this.run = undefined;
  }
}

/** One run: a few applications, the model of the service, all that may go wrong, and one seed for all of it. */
export class Simulation extends SeededRun {
  now = 0;
  isCalm = false;
  /** What all tabs of the browser share. */
  localStorage = new TabStorage();
  apps = [];
  /** The text boxes of all editors so far. */
  boxes = [];
  /** Of the wall's clocks, of which no reload sees one go back. */
  clockRate;
  /** How many secrets the pages have drawn. */
  secrets = 0;
  #queue = [];
  #pages = 0;

  /**
   * @param {number} seed negative for pages that no WebSocket reaches
   * @param {Function} Sdk @param {(line: string) => void} [tell]
   */
  constructor(seed, Sdk, tell) {
    super(seed);
    this.Sdk = Sdk;
    this.tell = tell;
    this.isOverHttp = seed < 0;
    this.loose = new LooseValues(seed);
    this.paceMs = this.pick([3000, 8000, 20_000]);
    this.troubleMs = this.pick([4000, 15_000, 40_000]);
    this.ideas = this.#some(IDEAS);
    this.troubles = this.#some(TROUBLES);
    this.proxyKind = this.isOverHttp && this.pick(["refuses", "swallows", "buffers", "cuts"]);
    this.server = new ModelServer(this);
    this.backend = new Backend(this);
  }

  // Chance

  /** Each run leaves some things out: so the rest meets more often. */
  #some(weights) {
    const some = Object.entries(weights).filter(() => this.chance(0.7));
    return (some.length ? some : Object.entries(weights)).flatMap(([name, weight]) => Array(weight).fill(name));
  }

  // Time

  after(ms, run) {
    return this.at(this.now + ms, run);
  }

  /** Those of one moment run in the order they were asked for. */
  at(moment, run) {
    const event = new Scheduled(moment, run);
    let [low, high] = [0, this.#queue.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#queue[middle].at > event.at) low = middle + 1;
      else high = middle;
    }
    this.#queue.splice(low, 0, event);
    return event;
  }

  /** Each event is a task of its own, after which all promises settle. Node runs a batch of tasks in one turn of its loop. */
  advance(ms) {
    const end = this.now + ms;
    return new Promise((resolve, reject) => {
      let isOver = false;
      const step = (isLastOfBatch) => {
        if (isOver) return;
        try {
          isOver = !this.#step(end);
        } catch (error) {
          isOver = true;
          return reject(error);
        }
        if (isOver) resolve();
        else if (isLastOfBatch) startBatch();
      };
      const startBatch = () => {
        for (let i = 1; i <= EVENTS_PER_BATCH; i++) setImmediate(step, i === EVENTS_PER_BATCH);
      };
      startBatch();
    });
  }

  /** Judges what has happened so far, and runs the next event. @returns whether there was one until `end` */
  #step(end) {
    everyTrustedGrantIsOurs(this);
    if (this.failure) throw this.failure;
    while (this.#queue.length && this.#queue.at(-1).at <= end) {
      const { at, run } = this.#queue.pop();
      if (!run) continue;
      this.now = at;
      run();
      return true;
    }
    this.now = end;
    return false;
  }

  // Those who take part

  open(name, userId, storage) {
    const app = new App(this, name, userId, storage);
    this.apps.push(app);
    return app;
  }

  /** The node that a new connection to this URL reaches. */
  nodeAt(url) {
    return this.server.nodes[url.includes("two") ? 1 : 0];
  }

  newName() {
    return `p${this.#pages++}`;
  }

  forget(app) {
    this.apps = this.apps.filter((it) => it !== app);
  }

  broken(promise, what) {
    this.trace(`BROKEN ${promise}: ${what}`);
    this.failure ??= new Broken(promise, what, this.now);
  }

  trace(line) {
    this.tell?.(`${(this.now / 1000).toFixed(3)} ${line}`);
  }

  async run() {
    const onRejection = (error) => this.broken("noRejectionIsUnhandled", error?.stack ?? `${error}`);
    const others = process.listeners("unhandledRejection");
    process.removeAllListeners("unhandledRejection");
    process.on("unhandledRejection", onRejection);
    try {
      [...USERS, this.pick(USERS)].forEach((user) => this.open(this.newName(), user));
      this.#trouble();
      await this.advance(TROUBLED_MS);
      this.#heal();
      await this.#comeToRest();
      const timers = this.#timersAtRest();
      this.#end([nothingIsLeftBehind, everyPromiseSettles, everySubscriberIsUpToDate, (world) => noTimerIsLeft(world, timers)]);
      for (const app of this.apps) (app.isLeaving = true), app.page.run(() => app.logout());
      await this.advance(30_000);
      this.#end([everyPromiseSettles, everyEditIsKept, (world) => noTimerIsLeft(world, 0)]);
    } finally {
      process.removeAllListeners("unhandledRejection");
      for (const each of others) process.on("unhandledRejection", each);
    }
  }

  /** The event of a change that has just happened is still under way, so rest begins with a step in which nothing changes. */
  async #comeToRest() {
    const countChanges = () => [...this.server.channels.values()].reduce((sum, { seq }) => sum + seq, 0);
    await this.advance(HEALING_MS_MIN - HEALING_STEP_MS);
    let changes;
    do {
      changes = countChanges();
      this.server.dropUnadmitted();
      await this.advance(HEALING_STEP_MS);
    } while (this.now < TROUBLED_MS + HEALING_MS_MAX && !(countChanges() === changes && this.#isAtRest()));
  }

  #isAtRest() {
    const isIdle = ({ calls, rtm, page }) => !calls.size && rtm.linkState === "CONNECTED" && page.timers <= this.#timersAtRest();
    return this.apps.every(isIdle) && this.server.locks.every(({ owners, waiters }) => !owners.length && !waiters.length);
  }

  /** A client that is connected has timers for silence and for failover, and over HTTP for two responses. */
  #timersAtRest() {
    return this.isOverHttp ? 4 : 2;
  }

  #end(promises) {
    promises.forEach((check) => check(this));
    if (this.failure) throw this.failure;
  }

  // What goes wrong

  #trouble() {
    this.after(this.between(0, this.troubleMs), () => {
      if (this.isCalm) return;
      const trouble = this.pick(this.troubles);
      const app = this.pick(this.apps);
      if (app) this[trouble](app.page, this.pick([...app.page.connections]));
      this.#trouble();
    });
  }

  #heal() {
    this.trace("all is well again");
    this.isCalm = this.server.isCalm = true;
    for (const app of this.apps) {
      const { page } = app;
      page.reach = "all";
      page.thaw();
      page.run(() => app.endAll());
      page.run(() => app.renewToken("next"));
    }
    for (const node of this.server.nodes) {
      node.isOpen = true;
      if (!node.hasQuorum) this.server.setQuorum(node, true);
    }
  }

  cut(page, connection) {
    connection?.cut();
  }

  hang(page, connection) {
    if (connection) connection.isHung = true;
    this.trace(`${page.name} hangs`);
  }

  stall(page, connection) {
    connection?.stall(this.between(0, 30_000));
  }

  /** The page's connections break, and its first new ones get stuck: their logins arrive after later ones. */
  tunnel(page) {
    this.trace(`${page.name} is in a tunnel`);
    page.tunnel = { endsAt: this.now + this.between(0, 8000), stallMs: this.between(0, 30_000) };
    for (const connection of page.connections) connection.goodbye(1006);
  }

  /** A proxy restarts: it closes both halves of each connection as if the other side went away. */
  goodbye(page) {
    this.trace(`the proxy of ${page.name} says goodbye`);
    for (const connection of page.connections) connection.goodbye(this.pick([1001, 1001, 1000]));
    page.reach = "refused";
    this.after(this.between(0, 15_000), () => (page.reach = "all"));
  }

  freeze(page) {
    if (page.isFrozen) return;
    if (this.chance(0.5)) page.freezeInBackground();
    else page.freeze(false);
    const frozenMs = this.between(0, 60_000);
    if (this.ideas.includes("duplicate")) this.after(frozenMs / 2, () => this.apps.find((app) => app.page === page)?.duplicate());
    this.after(frozenMs, () => page.thaw());
  }

  sleep(page) {
    if (page.isFrozen) return;
    page.freeze(true);
    this.after(this.chance(0.1) ? this.between(0, 400_000) : this.between(0, 60_000), () => page.thaw());
  }

  refuse(page) {
    this.#unreachable(page, "refused", this.between(0, 30_000));
  }

  away(page) {
    this.#unreachable(page, this.pick(["refused", "nobody"]), this.between(0, this.pick([60_000, 180_000, 340_000])));
  }

  #unreachable(page, how, ms) {
    page.reach = how;
    this.trace(`${page.name} reaches: ${how}`);
    for (const connection of page.connections) how === "refused" ? connection.cut() : (connection.isHung = true);
    this.after(ms, () => (page.reach = "all"));
  }

  drain() {
    const node = this.pick(this.server.nodes);
    node.isOpen = false;
    this.trace(`${node.name} drains`);
    for (const connection of this.server.connections) if (connection.node === node) this.server.close(connection, 1001);
    this.after(this.between(1000, 30_000), () => (node.isOpen = true));
  }

  split() {
    const node = this.pick(this.server.nodes);
    if (!node.hasQuorum) return;
    this.trace(`${node.name} loses the cluster`);
    this.server.setQuorum(node, false);
    this.after(this.between(500, this.pick([5000, 60_000])), () => node.hasQuorum || this.server.setQuorum(node, true));
  }

  dismiss(page, connection) {
    if (connection) this.server.close(connection, this.pick([1013, 4429, 1001, 1006]));
  }
}
