// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { lockHandle } from "../../main/js/handle.js";
import { FakeTimers } from "../../main/js/testing/fake-timers.js";
import { LockService } from "../../main/js/testing/index.js";
import { DOC, inMemory, sleep } from "./support/in-memory.js";
import { mulberry32 } from "./support/random.js";
import { forEachSeed } from "./support/seeds.js";

/** Code of the app may throw anything, or call the client, and its tokens expire. Every promise settles, and nothing is left running. */

const SEEDS = { quick: 5, full: 20, deep: 500 };
const LOCK = { ...DOC, create: true };
const TOKEN_WARNING_MS = 5000;
const CROWD = 2000;

const fail = () => {
  throw new Error("a bug in the app");
};

const tokenFor = (ms) => `${Date.now() + ms}`;

/** The sockets of the service in memory, for a service that checks tokens. A token is the time of its expiry. */
const checkingTokens = ({ WebSocket }) => class extends WebSocket {
  #timers = [];

  #say(frame) {
    if (this.readyState === 1) this.onmessage?.({ data: JSON.stringify(frame) });
  }

  #expire() {
    if (this.readyState !== 1) return;
    this.onclose?.({ code: 4401, reason: "the token has expired" });
    this.close(4000);
  }

  send(text) {
    const { id, op, token } = JSON.parse(text);
    if (op !== "login" && op !== "renewToken") return super.send(text);
    const leftMs = token - Date.now();
    if (!(leftMs > 0)) return queueMicrotask(() => this.#say({ id, errorCode: -10009, reason: "the token has expired" }));
    this.#timers.forEach(clearTimeout);
    const warn = () => this.#say({ event: "session", type: "TOKEN_WILL_EXPIRE" });
    this.#timers = [setTimeout(warn, Math.max(leftMs / 2, leftMs - TOKEN_WARNING_MS)), setTimeout(() => this.#expire(), leftMs)];
    return super.send(text);
  }
};

class UnrulyApp {
  open = new Set();
  faults = [];
  isQuiet = false;
  #ends = [];
  #depth = 0;

  constructor(service, userId, random) {
    Object.assign(this, { service, userId, random });
    const getToken = () => this.#callback(0.1) ?? tokenFor(this.isQuiet || !this.#chance(0.2) ? 20_000 : -1);
    const token = this.#chance(0.5) ? { getToken } : { token: tokenFor(30_000) };
    const onFrame = () => this.#callback(0.02);
    this.rtm = service.client(userId, { WebSocket: checkingTokens(service), onFrame, ...token });
    for (const type of ["linkState", "lock", "session", "lockLost"]) this.rtm.addEventListener(type, () => this.#callback());
    this.rtm.addEventListener("linkState", ({ previousState, currentState }) => {
      if (previousState !== (this.state ?? "IDLE")) this.faults.push(`${previousState} to ${currentState} follows ${this.state}`);
      this.state = currentState;
    });
  }

  #chance(probability) {
    return this.random() < probability;
  }

  #pick(list) {
    return list[Math.floor(this.random() * list.length)];
  }

  /** What any callback may do. */
  #callback(probability = 0.2) {
    if (!this.isQuiet && this.#depth < 3 && this.#chance(probability)) this.act();
    if (this.#chance(probability)) fail();
    return this.#chance(probability) ? Promise.reject(new Error("a late bug")) : undefined;
  }

  #track(what, promise) {
    const call = { what, at: Date.now() };
    this.open.add(call);
    const isExplained = (error) => error.errorCode < 0 || error.name === "AbortError" || error.message.includes("bug");
    promise.catch((error) => isExplained(error) || this.faults.push(error.stack)).then(() => this.open.delete(call));
  }

  #lock() {
    return { ...LOCK, lockName: this.#pick(["a", "b", "c"]) };
  }

  #task() {
    const leaving = new AbortController();
    const listen = () => (this.#chance(0.2) && leaving.abort(), this.#callback());
    const locks = this.#chance(0.3) ? { lockName: undefined, lockNames: ["a", this.#lock().lockName] } : {};
    const timeoutMs = this.#pick([undefined, 2000]);
    const options = { ...this.#lock(), ...locks, timeoutMs, signal: leaving.signal, onWaiting: listen, onWanted: listen };
    this.#ends.push(() => this.isQuiet || leaving.abort());
    this.#track("withLock", this.rtm.lock.withLock(options, () => sleep(3000 * this.random()).then(() => this.#callback())));
  }

  #stand(begin) {
    const end = begin(this.rtm.lock, () => this.#callback());
    this.#ends.push(end);
  }

  logout() {
    this.#track("logout", this.rtm.logout());
  }

  act() {
    const { rtm } = this;
    const ideas = [
      ...Array(6).fill(() => this.#task()),
      ...Array(3).fill(() => this.#ends.splice(this.random() * this.#ends.length, 1)[0]?.()),
      ...Array(2).fill(() => this.#track("login", rtm.login())),
      () => this.#stand((lock, listener) => lock.keepLock(this.#lock(), listener)),
      () => this.#stand((lock, listener) => lock.watchOwners(DOC.channel, listener, listener)),
      () => this.#stand((_, listener) => {
        const handle = lockHandle(rtm, { ...this.#lock(), load: async () => ({ value: (await listener()) ?? "" }), onLost: listener });
        const unsubscribe = handle.subscribe(() => this.#callback(0.05));
        return () => (unsubscribe(), handle.update(null));
      }),
      () => this.#track("removeLock", rtm.lock.removeLock({ ...this.#lock(), create: undefined })),
      () => this.#track("renewToken", rtm.renewToken(tokenFor(this.#pick([-1, 30_000, 30_000])))),
      () => rtm.debug.dropConnection(),
      () => this.logout(),
    ];
    this.#depth++;
    try {
      this.#pick(ideas)();
    } catch (error) {
      this.faults.push(error.stack);
    }
    this.#depth--;
  }

  finish(hasCrowd) {
    this.isQuiet = true;
    for (const end of this.#ends.splice(0)) end();
    for (let i = 0; hasCrowd && i < CROWD; i++) this.#track("crowd", this.rtm.lock.withLock(this.#lock(), () => sleep(1000)));
    this.logout();
  }
}

test("unrulyApps_haveAllTheirCallsSettled_andLeaveNothing", async (context) => {
  for (const method of ["error", "warn"]) context.mock.method(console, method, () => {});
  const { mock: installs } = context.mock.method(FakeTimers.prototype, "install");
  await forEachSeed(SEEDS, async (seed) => {
    const random = mulberry32(seed);
    const jitter = context.mock.method(Math, "random", random);
    const service = new LockService({ fakeTimers: true });
    try {
      const apps = ["alice", "bob"].map((userId) => new UnrulyApp(service, userId, random));
      for (let step = 0; step < 100; step++) {
        const app = apps[step % 2];
        if (random() < 0.9) app.act();
        else if (random() < 0.4) service.disconnect(app.userId);
        else service.reconnect(app.userId).catch(() => {});
        await service.advance(2000 * random() ** 2);
      }
      for (const app of apps) app.finish(seed % 20 === 0);
      await service.advance(45_000);
      for (const { open, faults, rtm } of apps) assert.deepEqual([[...open].slice(0, 3), faults, rtm.linkState], [[], [], "IDLE"]);
      const { locks } = await (await service.login("observer")).lock.getLock({ channel: DOC.channel });
      assert.deepEqual(locks.filter(({ owner, waiters }) => owner || waiters), []);
    } finally {
      jitter.mock.restore();
      await service.stop();
    }
    assert.deepEqual([...installs.calls.at(-1).this.timers].map(({ due }) => due), [], "timers that are left");
  });
});

for (const name of ["onWaiting", "onWanted", "onFrame"])
  for (const [how, callback] of [["throws", fail], ["rejects", async () => fail()]])
    test(`${name}_that_${how}_endsOnlyItsOwnCall`, inMemory(async ({ service, advance, context }) => {
      const { mock } = context.mock.method(console, "error", () => {});
      const [forClient, forCall] = name === "onFrame" ? [{ onFrame: callback }, {}] : [{}, { [name]: callback }];
      const tasks = ["carol", "dave"].map((userId) =>
        service.client(userId, forClient).lock.withLock({ ...LOCK, ...forCall }, () => sleep(1000).then(() => userId)));
      await advance(3000);
      assert.deepEqual(await Promise.all(tasks), ["carol", "dave"]);
      assert.match(mock.calls[0].arguments[0].message, /a bug in the app/);
    }));

test("logout_inALinkStateListener_isFinal_andAllListenersSeeItLast", inMemory(async ({ service, advance }) => {
  await service.disconnect("carol");
  const carol = service.client("carol");
  const states = [];
  carol.addEventListener("linkState", ({ currentState }) => currentState === "DISCONNECTED" && carol.logout());
  carol.addEventListener("linkState", ({ currentState }) => states.push(currentState));
  carol.login().catch(() => {});
  await advance(60_000);
  assert.deepEqual(states, ["CONNECTING", "DISCONNECTED", "IDLE"]);
}));

test("logout_thatAListenerRepeats_isSentOnce", inMemory(async ({ alice, ops }) => {
  const { signal } = await alice.lock.acquireLock(LOCK);
  signal.addEventListener("abort", () => alice.logout());
  await alice.logout();
  assert.deepEqual(ops(), ["acquireLock", "logout"]);
}));

/** Carol has a lock, and is offline. @param {number} tokenMs */
async function offlineOwner(service, tokenMs) {
  const carol = await service.login("carol", { WebSocket: checkingTokens(service), token: tokenFor(tokenMs) });
  const grant = await carol.lock.acquireLock({ ...LOCK, ttl: 120 });
  await service.disconnect("carol");
  return { carol, grant };
}

for (const outageMs of [10_000, 40_000])
  test(`token_thatIsRenewedDuringAnOutageOf${outageMs}Ms_resumesTheSession`, inMemory(async ({ service, advance }) => {
    const { carol, grant } = await offlineOwner(service, 5000);
    carol.renewToken(tokenFor(600_000)).catch(() => {});
    await advance(outageMs);
    await service.reconnect("carol");
    await advance(200_000);
    assert.equal(grant.signal.aborted, false);
  }));

test("badToken_thatIsGivenOffline_isRefused_andCostsNoLock", inMemory(async ({ service, advance }) => {
  const { carol, grant } = await offlineOwner(service, 600_000);
  const refused = assert.rejects(carol.renewToken("bad"), { errorCode: -10009 });
  service.reconnect("carol").catch(() => {});
  await advance(200_000);
  await refused;
  assert.equal(grant.signal.aborted, false);
}));

test("client_whoseTokenHasExpired_comesBackWithANewOne", inMemory(async ({ service, advance }) => {
  const carol = await service.login("carol", { WebSocket: checkingTokens(service), token: tokenFor(5000) });
  await advance(6000);
  assert.equal(carol.linkState, "FAILED");
  await carol.renewToken(tokenFor(600_000));
  assert.equal(carol.linkState, "CONNECTED");
}));

test("url_thatTheBrowserRefuses_isSkipped", inMemory(async ({ service }) => {
  class Strict extends service.WebSocket {
    constructor(url, protocol) {
      if (url.startsWith("ws:")) throw new DOMException("an insecure connection", "SecurityError");
      super(url, protocol);
    }
  }
  await service.login("carol", { WebSocket: Strict, shuffleUrls: false, url: ["ws://one/rtm", "wss://two/rtm"] });
  await assert.rejects(service.login("dave", { WebSocket: Strict, url: ["ws://one/rtm", "ws://two/rtm"] }), /insecure/);
}));

for (const isSameFunction of [true, false]) {
  test(`listenerThatRegistersAgain_hearsEachEventOnce: same function ${isSameFunction}`, inMemory(async ({ advance, alice, bob }) => {
    await bob.subscribe(DOC.channel);
    await advance(500);
    let [calls, listener] = [0, undefined];
    const onEvent = () => ++calls < 100 && register();
    function register() {
      bob.removeEventListener("lock", listener);
      bob.addEventListener("lock", (listener = isSameFunction ? onEvent : () => onEvent()));
    }
    register();
    await alice.lock.setLock(DOC);
    await advance(500);
    assert.equal(calls, 1);
  }));
}
