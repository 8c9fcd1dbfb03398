// SPDX-License-Identifier: Apache-2.0
import { TabStorage } from "../support/page.js";
import { Editor } from "./simulated-editor.js";
import { Options, USERS } from "./simulated-options.js";
import { SimulatedPage } from "./simulated-tab.js";
import { nothingSpins } from "./simulation-oracles.js";
import { Witness } from "./simulation-witness.js";

const URLS = ["ws://one/rtm", "ws://two/rtm"];
const HOLD_MS = 30_000;
const APPS_MAX = 6;
/** What a page may do as soon as it is loaded, before its login is answered. */
const FIRST_IDEAS = ["acquire", "withLock", "keepLock", "useLock", "handle"];
const IDEAS_IN_LISTENERS = [...FIRST_IDEAS, "release", "cancel", "revoke", "remove", "look", "subscribe", "renewToken",
  "host", "removeChannel"];

/** What an application may be told when a call fails. */
const isExplained = (error) =>
  (error?.error === true && error.errorCode < 0 && !!error.reason) || ["AbortError", "NotSupportedError"].includes(error?.name);

/** It tells the witness nothing. */
const isHeartbeat = (text) => text.startsWith('{"event":"heartbeat"');

const describe = (what, wish) => `${what} ${JSON.stringify({ ...wish, signal: wish.signal && true })}`;

/** An application in one page: does what comes to its mind, and gives back whatever it knows it has. */
export class App {
  calls = new Set();
  /** By channel: the last seq seen, and whether it is surely subscribed. */
  channels = new Map();
  perMinute = [];
  /** What ends each `keepLock` and each store. */
  #kept = new Set();
  /** The stores of owners that are watched to the end, each with its lock. */
  owners = [];
  /** The same for queues. */
  queues = [];
  /** The app's own calls of `releaseLock` and `commitLock` that are under way. */
  releasesByHand = 0;
  /** The latest one. */
  #editor;
  /** The grants of the exclusive tasks that are running. */
  #tasks = new Set();
  #ticket = "forged";

  constructor(world, name, userId, storage = new TabStorage()) {
    Object.assign(this, { world, name, userId, storage });
    this.draw = new Options(world);
    this.witness = new Witness(world);
    const document = this.draw.maybe(0.3, { visibilityState: "visible" });
    const page = (this.page = new SimulatedPage(world, name, world.Sdk, storage, { document }));
    page.note = (what, text = "") => this.#note(what, text);
    // `onFrame` is not called for the session of a placeholder, whose grants the app never sees.
    // During a failover, the page's own session has two connections.
    const connections = new WeakSet();
    page.hears = (frame, over) => (world.isOverHttp ? !over : connections.has(over)) && this.witness.hears(frame);
    const onHttpFrame = (way, text) => (way === "in" ? isHeartbeat(text) || page.hears(JSON.parse(text)) : page.note("sends", text));
    const network = world.isOverHttp
      ? { WebSocket: page.RTM.HttpSocket, onFrame: onHttpFrame }
      : { WebSocket: page.WebSocket, onFrame: (way) => way === "out" && connections.add(page.latestSender) };
    const options = { url: URLS, userId, token: this.draw.maybe(0.5, "first"), requestTimeoutMs: undefined, ...network };
    this.rtm = world.loose.client(new page.RTM(world.loose.options(options)));
    this.#countReleases();
    this.rtm.addEventListener("lock", (event) => this.#onLock(event));
    this.rtm.addEventListener("linkState", ({ currentState, reason }) => {
      world.trace(`${name} is ${currentState}: ${reason}`);
      if (currentState === "FAILED") this.channels.clear();
      if (reason === "closed: 4409") world.broken("aSessionHasOnePage", `${name} lost it to another connection`);
    });
    if (world.chance(0.3)) this.#callBackInListeners();
    this.#login();
    if (!this.isQuiet && world.chance(0.6)) this[world.pick(FIRST_IDEAS)]();
    this.#think();
  }

  get isQuiet() {
    return this.world.isCalm;
  }

  #callBackInListeners() {
    const { rtm, world } = this;
    const isActive = () => !this.isQuiet && !this.isLeaving;
    rtm.addEventListener("linkState", ({ currentState }) => {
      const isDown = ["DISCONNECTED", "SUSPENDED", "FAILED"].includes(currentState);
      if (isDown && isActive()) this.call("login in a listener", () => rtm.login());
    });
    for (const type of ["lock", "linkState", "session"])
      rtm.addEventListener(type, (event) => {
        if (isActive() && world.chance(0.1)) this[world.pick(IDEAS_IN_LISTENERS)]();
        event.snapshot?.splice(0);
        event.channel = "changed by the app";
      });
  }

  /** One that has timed out is still sent. */
  #countReleases() {
    for (const name of ["releaseLock", "commitLock"]) {
      const release = this.rtm.lock[name];
      this.rtm.lock[name] = async (fields) => {
        this.releasesByHand++;
        const outcome = release(fields);
        outcome.then(() => this.releasesByHand--, ({ errorCode }) => errorCode === -14002 || this.releasesByHand--);
        return outcome;
      };
    }
  }

  #note(what, text) {
    this.world.trace(`${this.name} ${what} ${text}`);
    const counts = (this.perMinute[Math.floor(this.world.now / 60_000)] ??= { connects: 0, sends: 0, posts: 0 });
    nothingSpins(this.world, this, what, ++counts[what]);
    if (text.includes('"op":"subscribe"')) this.#channel(JSON.parse(text).channel).subscribes++;
    this.witness.sends(text);
  }

  #onLock({ eventType, channel, channelType, seq }) {
    const known = this.#channel(channel);
    if (eventType === "QUEUE") return;
    if (eventType === "SNAPSHOT" ? seq < known.seq : seq !== known.seq + 1)
      this.world.broken("eventsComeInOrderAndOnce", `${this.name}: ${eventType} ${seq} of ${channelType}/${channel} after ${known.seq}`);
    known.seq = seq;
  }

  #channel(name) {
    if (!this.channels.has(name)) this.channels.set(name, { seq: undefined, isIn: undefined, calls: 0, open: 0, subscribes: 0 });
    return this.channels.get(name);
  }

  // Calls

  later(ms, run) {
    this.world.after(ms, () => this.page.run(run));
  }

  /** A call of the SDK; its failure must be one that says why. */
  async call(what, run) {
    const call = { what, at: this.world.now };
    this.calls.add(call);
    this.world.trace(`${this.name} calls ${what}`);
    try {
      const value = await run();
      this.world.trace(`${this.name} has ${what}: ${value?.fencingToken ?? "done"}`);
      return value;
    } catch (error) {
      this.world.trace(`${this.name} failed ${what}: ${error?.errorCode ?? ""} ${error?.message}`);
      if (!isExplained(error)) this.world.broken("everyFailureIsExplained", `${what}: ${error?.stack ?? error}`);
    } finally {
      this.calls.delete(call);
    }
  }

  async #login() {
    const isOut = () => ["IDLE", "FAILED"].includes(this.rtm.linkState);
    const reply = await this.call("login", () => this.rtm.login());
    if (reply?.resumed && this.world.chance(0.5)) this.#takeUp(reply);
    const again = () => {
      if (isOut() && !this.isLeaving) this.#login();
      else this.later(this.world.between(1000, 20_000), again);
    };
    this.later(this.world.between(500, 10_000), again);
  }

  /** What the page before a reload left behind: goes on with it, or gives it back. */
  #takeUp({ held, waiting }) {
    for (const { channel, channelType, lockName } of [...held, ...waiting]) {
      const where = { channel, channelType, lockName };
      if (this.world.chance(0.5)) this.#acquire(this.#wish(where)).then((grant) => grant || this.#giveBack(where));
      else this.later(this.#holdMs(), () => this.#giveBack(where));
    }
  }

  async #giveBack(where) {
    await this.call("cancel of what was before", () => this.rtm.lock.cancelAcquire(where));
    await this.call("release of what was before", () => this.rtm.lock.releaseLock(where));
  }

  watch(given, { mode, mayJoin }) {
    const { world } = this;
    for (const grant of given.locks ?? given.lockDetails ?? [given]) {
      const { fencingToken, signal, validForMs, channelName, channel = channelName, lockName } = grant;
      // sdk.md: `withLock` and `holdLock` get the grant of a handle or a `keepLock` of their page, whatever its mode.
      const isShared = mode === "shared" && !(mayJoin && this.witness.acquiresOf(fencingToken).some((page) => page.mode !== "shared"));
      this.witness.grants.add({ fencingToken, signal, validForMs, channel, lockName, isShared, isTold: false });
      const inAWhile = (what, run) => world.chance(0.1) && this.later(this.#holdMs() / 2, () => this.call(`${what} ${fencingToken}`, run));
      inAWhile("handOver", () => grant.handOver(world.loose.name(world.pick(USERS))));
      inAWhile("ticket", async () => (this.#ticket = await grant.ticket()));
    }
  }

  /** Gets a grant that the app has to release, and does so after a while. */
  async #own(what, wish, acquire, release) {
    const grant = await this.call(describe(what, wish), acquire);
    if (!grant) return undefined;
    this.watch(grant, wish);
    this.later(this.#holdMs(), () => this.call(`end of ${what} ${grant.fencingToken}`, () => release(grant)));
    return grant;
  }

  #commitTerms() {
    const { world } = this;
    const majorRevision = world.chance(0.3) ? world.pick([-1, 0, 1]) : undefined;
    return { storage: [{ key: "result", value: "done" }], majorRevision, then: world.pick(["release", "remove"]) };
  }

  #acquire(wish) {
    const { lock } = this.rtm;
    const { channel, channelType, lockName, lockNames, ...options } = wish;
    const isPositional = lockName && this.world.chance(0.3);
    const acquire = () => (isPositional ? lock.acquireLock(channel, channelType, lockName, options) : lock.acquireLock(wish));
    const release = (grant) => {
      const which = this.world.chance(0.8) ? grant : { channel, lockName, lockNames };
      if (!isPositional && this.world.chance(lockNames ? 0.5 : 0.1)) return lock.commitLock({ ...which, ...this.#commitTerms() });
      return lock.releaseLock({ ...which, keep: this.draw.release().keep });
    };
    return this.#own("acquireLock", wish, acquire, release);
  }

  /** A task begins. Only a steal runs whatever else does. @returns what ends it */
  #enter(grant, { mode, steal }) {
    const task = { tokens: (grant.locks ?? [grant]).map(({ fencingToken }) => fencingToken), signal: grant.signal, mode };
    for (const other of steal ? [] : this.#tasks)
      if (!other.signal.reason && other.tokens.some((token) => task.tokens.includes(token)) && (mode !== "shared" || other.mode !== mode))
        this.world.broken("tasksExcludeEachOther", `${this.name} runs two under ${task.tokens}`);
    if (!steal) this.#tasks.add(task);
    return () => this.#tasks.delete(task);
  }

  /** What runs under a lock: for a while, or until it is lost, or a bit longer. */
  #work(grant, wish) {
    if (!grant) return undefined;
    this.watch(grant, wish);
    const leave = this.#enter(grant, wish);
    const isWriter = wish.mode !== "shared" && !wish.steal && !wish.lockNames;
    let write = isWriter && this.world.backend.documentOf(wish).beginTask(this.name, grant);
    return new Promise((resolve, reject) => {
      const finish = () => {
        if (write && !grant.signal.aborted) write();
        write = undefined;
        leave();
      };
      const end = () => (finish(), this.world.chance(0.1) ? reject(new DOMException("no more", "AbortError")) : resolve());
      this.later(this.#holdMs(), end);
      if (this.world.chance(0.7)) grant.signal.addEventListener("abort", end);
    });
  }

  /** Keeps a lock for a while, and presses its button for a take-over now and then. */
  #keep(what, wish, end, takeOver) {
    const { world } = this;
    world.trace(`${this.name} calls ${describe(what, wish)}`);
    this.#kept.add(end);
    this.later(2 * this.#holdMs(), () => this.#kept.delete(end) && (world.trace(`${this.name} ends ${what} ${wish.lockName}`), end()));
    while (takeOver && world.chance(0.4)) this.later(this.#holdMs(), () => takeOver(this.draw.maybe(0.9, this.draw.takeOver())));
  }

  endAll() {
    for (const end of this.#kept) end();
    this.#kept.clear();
  }

  #holdMs() {
    return this.world.between(0, this.isQuiet ? 1000 : HOLD_MS);
  }

  // Ideas

  #think() {
    this.later(this.world.between(0, this.world.paceMs), () => {
      if (this.isQuiet || this.isLeaving) return;
      this[this.world.pick(this.world.ideas)]();
      this.#think();
    });
  }

  #signal() {
    const { world } = this;
    if (world.chance(0.6)) return undefined;
    const leaving = new AbortController();
    this.later(world.pick([0, 30, world.between(0, 20_000)]), () => leaving.abort());
    return leaving.signal;
  }

  #wish(locks, fixed) {
    return this.draw.acquire(locks, { signal: this.#signal(), ...fixed });
  }

  acquire() {
    this.#acquire(this.#wish(this.draw.lockOrLocks()));
  }

  withLock() {
    const { rtm } = this;
    const wish = this.#wish(this.draw.lockOrLocks());
    const work = (grant) => this.#work(grant, { ...wish, mayJoin: !wish.lockNames });
    this.call(describe("withLock", wish), () => rtm.lock.withLock(wish, work));
  }

  /** A few equal calls at the same moment, as a list of components makes them. */
  readers() {
    const wish = this.#wish(this.draw.lock(), { mode: "shared", keepSeconds: undefined, minHoldSeconds: undefined, takeOver: undefined });
    const work = (grant) => this.#work(grant, { ...wish, mayJoin: true });
    for (let i = 0; i < 3; i++) this.call(describe("withLock", wish), () => this.rtm.lock.withLock(wish, work));
  }

  holdLock() {
    const wish = this.#wish(this.draw.lockOrLocks());
    let leave;
    const enter = (grant) => ((leave = this.#enter(grant, wish)), grant);
    const release = (grant) => (leave(), grant[Symbol.asyncDispose]());
    this.#own("holdLock", { ...wish, mayJoin: !wish.lockNames }, () => this.page.RTM.holdLock(this.rtm, wish).then(enter), release);
  }

  keepLock() {
    const wish = this.draw.acquire(this.draw.lock(), { retry: true, timeoutMs: undefined, isByPage: true });
    let latest;
    const kept = this.rtm.lock.keepLock(wish, (grant) => {
      if (!grant) return;
      if (this.witness.expired.has(latest)) this.world.broken("aDeadlineIsFinal", `${this.name} has ${grant.fencingToken} after ${latest}`);
      if (this.witness.stopped.has(latest)) this.world.broken("aStopIsFinal", `${this.name} has ${grant.fencingToken} after ${latest}`);
      latest = grant.fencingToken;
      this.watch(grant, wish);
    });
    this.#keep("keepLock", wish, kept, (how) => (this.world.chance(0.7) ? kept.takeOver(how) : kept.cancelTakeOver()));
  }

  /** @param {boolean} isHook @param {object} [lock] by default, often one that another editor of this page has open */
  handle(isHook = false, lock = this.draw.maybe(0.4, this.#editor?.lock)) {
    const editor = new Editor(this, isHook, lock);
    this.#editor = editor;
    this.#keep(isHook ? "useLock" : "handle", {}, () => editor.close());
  }

  useLock() {
    this.handle(true);
  }

  useOwner() {
    const lock = { ...this.draw.lock(), withQueue: this.draw.maybe(0.5, true) };
    const store = this.rtm.lock.owner(lock);
    const end = store.subscribe(() => {});
    if (this.world.chance(0.2)) this.owners.push({ lock, store });
    else this.#keep("useOwner", lock, end);
  }

  useQueue() {
    const lock = this.draw.lock();
    const store = this.rtm.lock.queue(lock);
    const end = store.subscribe(({ waiters }) => waiters.push("added by the app"));
    if (this.world.chance(0.3)) this.queues.push({ lock, store });
    else this.#keep("useQueue", lock, end);
  }

  useViewers() {
    const lock = this.draw.lock();
    this.#keep("useViewers", lock, this.page.RTM.viewersStore(this.rtm, lock).subscribe(() => {}));
  }

  request() {
    const ifAvailable = this.world.chance(0.25);
    this.#request(this.#wish(this.draw.lock(), { ifAvailable, retry: !ifAvailable, ...(ifAvailable && { signal: undefined }) }));
  }

  steal() {
    this.#request(this.draw.acquire(this.draw.lock(), { steal: true, mode: undefined, takeOver: undefined }));
  }

  #request(wish) {
    const { channel, channelType, lockName, ...options } = wish;
    const work = (grant) => this.#work(grant, wish);
    this.call(describe("request", wish), () => this.rtm.locks(channel, { channelType }).request(lockName, options, work));
  }

  /** A call of `rtm.lock` with one object. */
  #ask(method, fields) {
    return this.call(describe(method, fields), () => this.rtm.lock[method](fields));
  }

  release() {
    this.#ask("releaseLock", { ...this.draw.lockOrLocks(), ...this.draw.release() });
  }

  cancel() {
    this.#ask("cancelAcquire", this.draw.lock());
  }

  ask() {
    this.#ask("askForLock", { ...this.draw.lock(), message: "may I?" });
  }

  revoke() {
    this.#ask("revokeLock", this.draw.revoke());
  }

  remove() {
    this.#ask("removeLock", this.draw.remove());
  }

  host() {
    this.#ask(...this.draw.host());
  }

  removeChannel() {
    const { channel, channelType } = this.draw.channel();
    this.call(`removeChannel ${channel}`, () => this.rtm.removeChannel(channel, { channelType }));
  }

  set() {
    this.#ask("setLock", this.draw.set());
  }

  look() {
    const channel = this.draw.channel();
    this.call("query", () => this.rtm.locks(channel.channel).query());
    this.#ask("getLock", this.draw.list());
    this.call("getChannelMetadata", () => this.rtm.storage.getChannelMetadata(channel));
    this.call("ping", () => this.rtm.ping());
    for (const { signal } of this.witness.grants) this.world.chance(0.5) && signal.aborted;
  }

  write() {
    const method = this.world.pick(["setChannelMetadata", "updateChannelMetadata", "removeChannelMetadata"]);
    this.call(method, () => this.rtm.storage[method](this.draw.write(this.#ticket)));
  }

  renewToken(token = this.draw.token()) {
    this.call(`renewToken ${token}`, () => this.rtm.renewToken(token));
  }

  /** Whether one is subscribed is sure only after a call that was alone. */
  async #membership({ channel: name, channelType }, isIn) {
    const known = this.#channel(name);
    const turn = ++known.calls;
    const { subscribes } = known;
    const isAlone = known.open++ === 0;
    known.isIn = undefined;
    const options = { channelType, ...this.draw.subscribe() };
    const run = isIn ? () => this.rtm.subscribe(name, options) : () => this.rtm.unsubscribe(name, { channelType, isByApp: true });
    const reply = await this.call(`${isIn ? "" : "un"}subscribe ${name}`, run);
    known.open--;
    if (reply && isAlone && known.calls === turn) known.isIn = isIn;
    // The stores of the hooks subscribe by themselves.
    if (known.isIn === false && known.subscribes === subscribes) known.seq = undefined;
  }

  subscribe() {
    this.#membership(this.draw.channel(), true);
  }

  unsubscribe() {
    this.#membership(this.draw.channel(), false);
  }

  logout() {
    this.page.visit = Symbol("visit");
    return this.call("logout", () => this.rtm.logout()).then(() => this.channels.clear());
  }

  drop() {
    this.rtm.debug.dropConnection();
  }

  reload() {
    if (this.isDetour) return;
    this.isLeaving = true;
    const { world, name, userId, storage } = this;
    world.trace(`${name} is reloaded`);
    this.page.leave();
    world.forget(this);
    const copy = world.chance(0.03) ? storage.copy() : undefined;
    if (copy) world.after(world.between(50, 5000), () => world.open(world.newName(), userId, copy));
    world.after(world.pick([0, 100, world.between(0, 5000)]), () => world.open(name, userId, storage));
  }

  /** The user follows a link, and comes back. */
  visit() {
    const { world, page } = this;
    if (page.isFrozen || this.isDetour) return;
    page.hide();
    world.after(world.between(0, 60_000), () => page.show());
  }

  /** The link leads to another page of the app, where the user edits the same document. */
  detour(lock) {
    const { world, page, name, userId, storage } = this;
    if (page.isFrozen || this.isDetour) return;
    page.hide();
    page.isCovered = true;
    world.after(0, () => {
      const other = Object.assign(world.open(`${name}b`, userId, storage), { isDetour: true });
      if (!world.isCalm) other.handle(false, lock);
      world.after(world.between(0, 20_000), () => {
        other.close();
        page.isCovered = false;
        page.show();
      });
    });
  }

  duplicate() {
    const { world, userId, storage } = this;
    if (world.apps.length < APPS_MAX) world.open(world.newName(), userId, storage.copy());
  }

  /** The tab is closed. */
  leave() {
    if (this.world.apps.length >= APPS_MAX / 2 && !this.isDetour) this.close();
  }

  close() {
    this.isLeaving = true;
    this.page.leave();
    this.world.forget(this);
  }
}
