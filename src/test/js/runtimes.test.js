// SPDX-License-Identifier: Apache-2.0
/** What differs between runtimes, and what the client does about the state of the cluster. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { lockHandle } from "../../main/js/handle.js";
import { DOC, inMemory } from "./support/in-memory.js";
import { inWorld, standing } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";

const HELD = { ...LOCK, fencingToken: 7 };
const URLS = ["one", "two", "three", "four"].map((host) => `ws://${host}/rtm`);

async function holding(world, options, reply) {
  const page = await world.page();
  const rtm = await page.loggedIn(options);
  const acquired = rtm.lock.acquireLock(LOCK);
  await world.last.grant(world.last.expect("acquireLock"), 7, reply);
  return { page, rtm, grant: await acquired };
}

test("inNode_nothingGetsIntoTheStorageOfTheProcess", inMemory(async ({ advance, alice }) => {
  const handle = lockHandle(alice, { ...DOC, load: () => ({ value: "" }), save: () => new Promise(() => {}) });
  await advance(10);
  handle.edit("private");
  await advance(2000);
  assert.deepEqual([handle.state.value, sessionStorage instanceof Storage, sessionStorage.length], ["private", true, 0]);
}));

test("prerenderedPage_connectsWhenItIsOpened_withTheSessionOfThePageBefore", inWorld(async (world) => {
  const { page } = await holding(world);
  const document = (globalThis.document = Object.assign(new EventTarget(), { prerendering: true }));
  const rtm = (await world.page(page.storage)).client();
  const pong = rtm.ping();
  lockHandle(rtm, LOCK);
  world.time.freeze(60_000);
  const { length } = world.server.connections;
  await turn();
  assert.deepEqual([world.server.connections.length, (await standing(pong)).state], [length, "open"]);
  document.prerendering = false;
  document.dispatchEvent(new Event("prerenderingchange"));
  await turn();
  const connection = world.last;
  page.fire("pagehide", { persisted: true });
  await world.time.advance(50);
  assert.equal((await connection.comeBack({ held: [HELD] })).resumeToken, "r1");
  assert.ok(connection.expect("ping").id > 1000, "the session has seen the low ids");
  connection.expect("acquireLock");
}));

/** Each opens a prerendered page of this tab, which logs in. */
const OPENINGS = {
  whileItIsPrerendered: async (world, storage) => {
    const document = (globalThis.document = Object.assign(new EventTarget(), { prerendering: true }));
    (await world.page(storage)).client().login();
    document.prerendering = false;
    document.dispatchEvent(new Event("prerenderingchange"));
  },
  onceItIsOpen: async (world, storage) => {
    globalThis.document = new EventTarget();
    const activationStart = performance.now();
    performance.getEntriesByType = () => [{ activationStart }];
    (await world.page(storage)).client().login();
    delete performance.getEntriesByType;
  },
};

for (const [when, open] of Object.entries(OPENINGS)) {
  test(`prerenderedPage_thatLogsIn_${when}_waitsForTheBusyPageBefore`, inWorld(async (world) => {
    const { page } = await holding(world);
    // In Chromium, a page does not see what another process writes to `sessionStorage` later.
    await open(world, page.storage.copy());
    await turn();
    const connection = world.last;
    await connection.accept();
    await world.time.advance(4000);
    page.fire("pagehide", { persisted: true });
    await world.time.advance(50);
    connection.expect("login", { resumeToken: "r1" });
    (await world.page(page.storage)).client().login();
    assert.equal((await world.last.welcome()).resumeToken, undefined, "only one page gets the session");
  }));

  test(`prerenderedPage_thatLogsIn_${when}_beginsItsOwnSession_ifTheStoredOneIsNeverPassedOn`, inWorld(async (world) => {
    const { page } = await holding(world);
    await open(world, page.storage.copy());
    await turn();
    const connection = world.last;
    await connection.accept();
    await world.time.advance(5000);
    connection.expect("login", { resumeToken: undefined });
  }));
}

test("prerenderedPage_inADuplicatedTab_leavesTheSessionToTheFrozenOriginal", inWorld(async (world) => {
  const { page } = await holding(world);
  const copy = page.storage.copy();
  page.fire("freeze");
  await OPENINGS.whileItIsPrerendered(world, copy);
  await turn();
  const connection = world.last;
  await connection.accept();
  await world.time.advance(5000);
  connection.expect("login", { resumeToken: undefined });
}));

test("hiddenPage_savesAtOnce", inWorld(async (world) => {
  const page = await world.page();
  const rtm = await page.loggedIn();
  let saves = 0;
  const handle = lockHandle(rtm, { ...LOCK, save: () => saves++ });
  await turn();
  await world.last.grant(world.last.expect("acquireLock"), 7);
  globalThis.document = { visibilityState: "hidden" };
  for (const type of ["visibilitychange", "pagehide"]) {
    const before = saves;
    handle.edit("text");
    page.fire(type);
    assert.equal(saves, before + 1);
    await turn();
  }
}));

test("signalsWithoutAReason_asInReactNative_stillSayWhy", (context) => inWorld(async (world) => {
  const { AbortController } = globalThis;
  context.after(() => Object.assign(globalThis, { AbortController }));
  const page = await world.page();
  globalThis.AbortController = class {
    signal = Object.assign(new EventTarget(), { aborted: false });
    abort() {
      Reflect.set(this.signal, "aborted", true);
      this.signal.dispatchEvent(new Event("abort"));
    }
  };
  const rtm = await page.loggedIn();
  const leaving = new globalThis.AbortController();
  const aborted = assert.rejects(rtm.lock.acquireLock({ ...LOCK, lockName: "m", signal: leaving.signal }), { name: "AbortError" });
  world.last.expect("acquireLock");
  const acquired = rtm.lock.acquireLock(LOCK);
  await world.last.grant(world.last.expect("acquireLock"), 7);
  leaving.abort();
  await aborted;
  await world.last.lockLost("REVOKED", 7);
  assert.equal((await acquired).signal.reason.detail.cause, "REVOKED");
})());

test("socketOfAnotherRequest_asInCloudflareWorkers_saysWhatToDo", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  world.last.send = () => {
    throw new Error("Cannot perform I/O on behalf of a different request.");
  };
  await assert.rejects(rtm.lock.withLock(LOCK, assert.fail), /a client for each request/);
}));

test("emptyLockName_ofAPositionalWrite_isNoGuard", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const data = [{ key: "k", value: "v" }];
  rtm.storage.setChannelMetadata("c", "MESSAGE", data, { lockName: "" });
  world.last.expect("setChannelMetadata", { lockName: undefined });
  await assert.rejects(rtm.storage.setChannelMetadata({ channel: "c", data, lockName: "" }), { errorCode: -14005 });
}));

test("missingRight_isTriedOnceMore_withOneNewTokenForAll", inWorld(async (world) => {
  let tokens = 0;
  const rtm = await (await world.page()).loggedIn({ getToken: () => `t${++tokens}` });
  const acquired = rtm.lock.acquireLock(LOCK);
  const refused = assert.rejects(rtm.lock.removeLock({ ...LOCK, lockName: "m" }), { errorCode: -14010 });
  await world.time.advance(10);
  for (const frame of world.last.received.splice(0)) await world.last.refuse(frame, -14010);
  await world.last.reply(world.last.expect("renewToken", { token: "t2" }));
  await world.last.grant(world.last.expect("acquireLock"), 7);
  await world.last.refuse(world.last.expect("removeLock"), -14010);
  await Promise.all([acquired, refused]);
  world.last.expectNothing();
}));

test("clientsOfALostNode_spreadOverTheOthers_ownersFirst", inWorld(async (world) => {
  const chosen = [];
  for (const chance of [0.1, 0.5, 0.9]) {
    const { rtm } = await holding(world, { url: URLS });
    await world.time.advance(2000);
    Math.random = () => chance;
    await world.last.hangUp(1006);
    await world.time.advance(0);
    chosen.push(world.last.url);
    assert.equal((await world.last.comeBack({ held: [HELD] })).urgent, true);
    await world.last.hangUp(4409);
    assert.equal(rtm.linkState, "FAILED");
  }
  assert.deepEqual(chosen, URLS.slice(1));
}));

test("idleClientOfALostNode_waits_untilTheAppNeedsTheService", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn({ url: URLS });
  await world.time.advance(2000);
  await world.last.hangUp(1006);
  await world.time.advance(700);
  assert.equal(world.server.connections.length, 1);
  rtm.ping();
  assert.equal((await world.last.comeBack()).urgent, undefined);
}));

test("reloadedOwner_isUrgent_knowsThatNobodyHadItsLock_andAsksItsShardOnlyOnce", inWorld(async (world) => {
  const { page } = await holding(world);
  const acquired = (await page.reload()).client().lock.acquireLock(LOCK);
  assert.equal((await world.last.comeBack({ held: [HELD] })).urgent, true);
  await world.time.advance(10);
  await world.last.grant(world.last.expect("acquireLock"), 7);
  await world.last.reply(world.last.expect("getLock", { only: "l" }), { locks: [{ ...HELD, ownerOnline: true }] });
  for (let n = 1; n < 20; n++) {
    await world.time.advance(5000);
    await world.last.beat(n, n - 1);
    world.last.expect("heartbeat");
  }
  const { changedHands, signal } = await acquired;
  assert.deepEqual([changedHands, signal.aborted], [false, false]);
}));

test("partialLogin_keepsAMissingGrantUntilItsBound_andSendsAMissingWaitAgain", inWorld(async (world) => {
  const { rtm, grant } = await holding(world);
  rtm.lock.acquireLock({ ...LOCK, lockName: "m", retry: true });
  const { id } = world.last.expect("acquireLock");
  await world.last.hangUp(1001);
  await world.time.advance(0);
  await world.last.comeBack({ partial: true });
  world.last.expect("acquireLock", { id });
  for (let n = 1; n <= 6; n++) {
    assert.equal(grant.signal.aborted, false);
    await world.time.advance(5000);
    await world.last.beat(n, n - 1);
  }
  assert.equal(grant.signal.reason.detail.cause, "UNCERTAIN");
}));

test("close1013_afterAPartialLogin_logsInAgainAtOnceAtTheSameNode", inWorld(async (world) => {
  await holding(world, { url: URLS });
  await world.last.hangUp(1001);
  await world.time.advance(0);
  await world.last.comeBack({ partial: true });
  const partial = world.last;
  await partial.hangUp(1013);
  await world.time.advance(0);
  assert.notEqual(world.last, partial);
  assert.equal(world.last.url, partial.url);
}));

test("locksAndWaits_thatOnlyALaterLoginLists_areGivenBack", inWorld(async (world) => {
  const { page } = await holding(world);
  (await page.reload()).client().login();
  await world.last.comeBack({ partial: true });
  await world.last.hangUp(1013);
  await world.time.advance(5000);
  await world.last.comeBack({ held: [HELD], waiting: [{ ...LOCK, lockName: "m", requestId: 3, position: 1 }] });
  await world.time.advance(2000);
  world.last.expect("releaseLock", HELD);
  world.last.expect("cancelAcquire", { acquireId: 3 });
}));

test("logoutOnASilentNetwork_terminatesASocketThatWaitsForTheClosingHandshake", inWorld(async (world) => {
  const { rtm } = await holding(world);
  let terminations = 0;
  world.last.terminate = () => terminations++;
  const out = rtm.logout();
  await world.time.advance(2000);
  await out;
  assert.deepEqual([world.last.closedWith, terminations], [4001, 0]);
  await world.time.advance(3000);
  assert.equal(terminations, 1);
}));

test("logoutOnASilentNetwork_overHttp_leavesNoRequestOpen", inWorld(async (world) => {
  const page = await world.page();
  const signals = [];
  const welcome = { id: 1, errorCode: 0, resumeToken: "r1", heartbeatMs: 5000, offlineAfterMs: 15_000 };
  globalThis.fetch = async (_url, { signal }) =>
    signals.push(signal) > 1 ? new Promise(() => {}) : new Response(`{"connectionId":"x"}\n${JSON.stringify(welcome)}\n`);
  const rtm = page.client({ WebSocket: page.module("http.js").HttpSocket });
  await rtm.login();
  const out = rtm.logout();
  await world.time.advance(5000);
  await out;
  assert.deepEqual([signals.length > 2, signals.slice(1).every((signal) => signal?.aborted)], [true, true]);
  assert.equal(new Set(signals).size, signals.length, "a shared signal would collect a listener for each request");
}));
