// SPDX-License-Identifier: Apache-2.0
/** The console explains the mistakes for which no call would fail. service-url.test.js has those of the URL and the token's secret. */
import assert from "node:assert/strict";
import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { pathToFileURL } from "node:url";
import { lockHandle } from "../../main/js/handle.js";
import { DOC, inMemory } from "./support/in-memory.js";
import { inWorld } from "./support/page.js";
import { SDK } from "./support/sdk-modules.js";

/** Returns a function that gives the warnings so far. */
function watchConsole(context) {
  const { mock } = context.mock.method(console, "warn", () => {});
  return () => mock.calls.map((call) => call.arguments[0]);
}

test("originIsRefused_theConsoleAndTheHandleNameIt", (context) => inWorld(async (world) => {
  const warnings = watchConsole(context);
  globalThis.location = { href: "https://shop.example/", origin: "https://shop.example" };
  const handle = lockHandle((await world.page()).client(), DOC);
  await world.time.advance(1);
  await world.last.accept();
  await world.last.hangUp(4403, "refused");
  await world.time.advance(1);
  assert.match(handle.state.error.message, /refuses pages from https:\/\/shop.example: add this origin to http.allowedOrigins/);
  assert.deepEqual(warnings(), [`rtm-locks: ${handle.state.error.message}`]);
  handle.update(null);
})());

test("originIsRefusedAtEachAttempt_keepLockIsToldOnce", (context) => inWorld(async (world) => {
  watchConsole(context);
  const errors = [];
  const end = (await world.page()).client().lock.keepLock(DOC, (_, error) => errors.push(error));
  await world.time.advance(1);
  for (let attempt = 0; attempt < 3; attempt++) {
    await world.last.accept();
    await world.last.hangUp(4403, "refused");
    await world.time.advance(1100);
  }
  assert.equal(errors.length, 1);
  end();
})());

test("getTokenThrows_theConsoleSaysSoOnce", (context) => inWorld(async (world) => {
  const warnings = watchConsole(context);
  (await world.page()).client({ getToken: () => Promise.reject(new Error("404")) }).login().catch(() => {});
  for (let attempt = 0; attempt < 2; attempt++) {
    await world.last.accept();
    await world.time.advance(1100);
  }
  assert.deepEqual(warnings(), ["rtm-locks: could not get a login token: Error: 404"]);
})());

test("watcherLacksARight_theConsoleNamesTheRequest", inMemory(async ({ service, advance, alice, context }) => {
  const warnings = watchConsole(context);
  service.refuseNext("subscribe", -14010);
  alice.lock.owner(DOC).subscribe(() => {});
  await advance(100);
  assert.match(warnings().join("\n"), /^rtm-locks: subscribe in the channel "documents": /);
}));

test("handleGetsTheOptionsOfATask_theConsoleSaysThatItWaitsAnyway", inMemory(async ({ advance, alice, bob, context }) => {
  const warnings = watchConsole(context);
  await bob.lock.acquireLock({ ...DOC, create: true });
  const handle = lockHandle(alice, { ...DOC, retry: true, timeoutMs: undefined });
  assert.deepEqual(warnings(), []);
  handle.update(null);
  await advance(100);
  handle.update({ ...DOC, retry: false, timeoutMs: 100 });
  await advance(1000);
  assert.equal(handle.status, "waiting");
  assert.match(warnings().join("\n"), /ignores 'retry: false'.*'wait: false'.*\n.*ignores 'timeoutMs'/);
}));

test("handleGetsATimeout_itKeepsItsPlaceInTheQueue", inMemory(async ({ service, advance, alice, bob, look, context }) => {
  watchConsole(context);
  await bob.lock.acquireLock({ ...DOC, create: true });
  lockHandle(alice, { ...DOC, timeoutMs: 5000 });
  await advance(100);
  lockHandle(await service.login("carol"), DOC);
  await advance(10_000);
  assert.deepEqual((await look()).queue.map(({ userId }) => userId), ["alice", "carol"]);
}));

test("fallbackCannotBeLoaded_theConsoleSaysSo", async (context) => {
  const copy = mkdtempSync(join(tmpdir(), "sdk-"));
  context.after(() => rmSync(copy, { recursive: true }));
  cpSync(SDK, copy, { recursive: true, filter: (path) => !/no-websocket\.js$|dist$/.test(path) });
  writeFileSync(join(copy, "package.json"), '{"type": "module"}');
  const { default: RTM } = await import(pathToFileURL(join(copy, "rtm-locks.js")));
  const warning = new Promise((resolve) => context.mock.method(console, "warn", resolve));
  class BlockedSocket {
    constructor() {
      queueMicrotask(() => this.onclose({}));
    }
    close() {}
  }
  const rtm = new RTM({ url: "ws://one/rtm", userId: "alice", WebSocket: BlockedSocket });
  rtm.login().catch(() => {});
  assert.match(await warning, /could not load the fallback to HTTP: .*no-websocket/);
  await rtm.logout();
});
