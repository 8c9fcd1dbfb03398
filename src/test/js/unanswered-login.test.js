// SPDX-License-Identifier: Apache-2.0
/**
 * What a first login without a reply, and a reused ticket, must not cost.
 * @format
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ignore } from "../../main/js/base/promises.js";
import { claimsOfTicket } from "../../main/js/base/ticket-claims.js";
import { lockHandle } from "../../main/js/handle.js";
import { LockService } from "../../main/js/testing/index.js";
import { distantSocket } from "./support/distance.js";
import { DOC } from "./support/in-memory.js";
import { inWorld, standing } from "./support/page.js";

const withoutKey = (text) => JSON.stringify({ ...JSON.parse(text), sessionKey: undefined });

/** The service gets all that is sent on the first socket, and its close, but nothing comes back. */
const losingFirstReplies = (service, rewrite) => {
  let sockets = 0;
  return class extends distantSocket(service, rewrite) {
    #isCut = sockets++ === 0;

    send(text) {
      if (this.#isCut) this.onmessage = null;
      super.send(text);
    }
  };
};

/** Every socket but the first sends nothing before the promise resolves. */
const withSecondSocketAfter = (promise, WebSocket) => {
  let sockets = 0;
  return class extends WebSocket {
    #ready = sockets++ ? promise : Promise.resolve();

    send(text) {
      this.#ready.then(() => super.send(text));
    }
  };
};

const scenario = (name, story) =>
  test(
    name,
    inWorld(async (world) => {
      const service = new LockService({ settings: { "lock.ttlMinSeconds": 3 } });
      const WebSocket = distantSocket(service);
      const bob = (await world.page()).client({ userId: "bob", WebSocket });
      const outcome = async (call, ms = 30_000) => {
        call.catch(ignore);
        await world.time.advance(ms);
        const { state, error } = await standing(call);
        return error ? `${error.errorCode} ${error.message}` : state;
      };
      await outcome(bob.lock.setLock({ ...DOC, ttl: 300 }), 2000);
      await story({ world, time: world.time, service, WebSocket, bob, outcome, page: await world.page() });
    }),
  );

const url = ["ws://one/rtm", "ws://two/rtm"];

scenario("nodeThatIgnoresTheKey_lostReplyOrphansNoLock", async ({ service, page, outcome }) => {
  const { lock } = page.client({ url, WebSocket: losingFirstReplies(service, withoutKey) });
  assert.equal(await outcome(lock.acquireLock({ ...DOC, retry: true }), 200_000), "resolved");
});

scenario("failedFirstLogin_leavesTheLockFreeForOthers", async ({ service, page, bob, outcome }) => {
  const { lock } = page.client({ WebSocket: losingFirstReplies(service) });
  assert.match(await outcome(lock.acquireLock(DOC), 200_000), /^-14009/);
  assert.equal(await outcome(bob.lock.acquireLock(DOC)), "resolved");
});

scenario("failedFirstLogin_theReloadedPageGetsTheLock", async ({ service, WebSocket, page, outcome }) => {
  const { lock } = page.client({ WebSocket: losingFirstReplies(service) });
  assert.match(await outcome(lock.acquireLock(DOC), 11_000), /^-14009/);
  assert.equal(await outcome((await page.reload()).client({ WebSocket }).lock.acquireLock(DOC)), "resolved");
});

for (const [ending, closeCode] of Object.entries({ left: 4001, expired: 4000 }))
  for (const retry of [false, true])
    scenario(`lostReply_sessionHas_${ending}_theLockOfAnotherUserIsNoGrant_retry_${retry}`, async (story) => {
      const { time, service, page, bob, outcome } = story;
      await outcome(bob.lock.setLock({ ...DOC, lockName: "short", ttl: 3 }), 1000);
      const SHORT = { ...DOC, lockName: "short" };
      const WebSocket = class extends losingFirstReplies(service) {
        close = () => super.close(closeCode);
      };
      let allowLogin;
      const allowed = new Promise((resolve) => (allowLogin = resolve));
      const rtm = page.client({
        url,
        WebSocket: withSecondSocketAfter(allowed, WebSocket),
        connectTimeoutMs: 40_000,
        requestTimeoutMs: 60_000,
      });
      const acquired = rtm.lock.acquireLock({ ...SHORT, retry });
      await outcome(acquired, 26_000);
      assert.equal(await outcome(bob.lock.acquireLock(SHORT), 1000), "resolved");

      allowLogin();
      assert.match(await outcome(acquired, 3000), retry ? /^open/ : /^-14007/);
      bob.lock.releaseLock(SHORT);
      await time.advance(1000);
      if (retry) assert.ok((await acquired).validForMs() > 0);
    });

scenario("firstLoginTimesOutBeforeTheResumeEvent_aCopyOfTheTabGetsItsOwnSession", async ({ time, service, WebSocket, page, outcome }) => {
  const rtm = page.client({ WebSocket: losingFirstReplies(service) });
  const login = rtm.login();
  await time.advance(1000);
  page.fire("freeze");
  assert.match(await outcome(login), /^-14009/);
  page.fire("resume");
  const acquired = rtm.lock.acquireLock(DOC);
  assert.equal(await outcome(acquired), "resolved");

  await outcome((await page.open()).client({ WebSocket }).login());

  assert.equal((await acquired).signal.reason?.detail.cause, undefined);
});

scenario("lostReply_waitIsAbortedAndRepeated_theSecondGetsTheLock", async ({ time, service, page, bob, outcome }) => {
  await outcome(bob.lock.acquireLock(DOC), 1000);
  const { lock } = page.client({ url, WebSocket: losingFirstReplies(service) });
  const controller = new AbortController();
  lock.acquireLock({ ...DOC, retry: true, signal: controller.signal }).catch(ignore);
  await time.advance(1000);
  controller.abort();
  const second = lock.acquireLock({ ...DOC, retry: true });
  assert.equal(await outcome(second), "open");
  bob.lock.releaseLock(DOC);
  assert.equal(await outcome(second), "resolved");
});

for (const ttl of [4, 5]) {
  scenario(`reusedTicket_hasNotExpired_ttl${ttl}`, async ({ time, service, page, outcome }) => {
    const rtm = page.client({ WebSocket: service.WebSocket });
    await outcome(rtm.login(), 1000);
    await time.advance(1950 - (Date.now() % 1000));
    const handle = lockHandle(rtm, { ...DOC, lockName: "short", ttl, withTicket: true });
    for (let ms = 50; ms < 3000; ms += 50) {
      await time.advance(50);
      const ticket = handle.state.grant.ticket();
      await time.advance(0);
      const leftMs = 1000 * claimsOfTicket(await ticket).exp - Date.now();
      assert.ok(leftMs > 0, `after ${ms} ms, the ticket has ${leftMs} ms left`);
    }
  });
}

scenario("cryptoWithoutGetRandomValues_logsIn", async ({ WebSocket, page, outcome }) => {
  const crypto = Object.getOwnPropertyDescriptor(globalThis, "crypto");
  Object.defineProperty(globalThis, "crypto", { value: { randomUUID: () => "1" }, configurable: true });
  const result = await outcome(page.client({ WebSocket }).login()).finally(() => Object.defineProperty(globalThis, "crypto", crypto));
  assert.equal(result, "resolved");
});

/** The first socket opens, but carries nothing. */
const losingFirstFrames = (service) => {
  let sockets = 0;
  return class extends distantSocket(service) {
    #isCut = sockets++ === 0;

    send(text) {
      if (!this.#isCut) super.send(text);
    }
  };
};

for (const [what, socketOf] of Object.entries({ frames: losingFirstFrames, replies: losingFirstReplies }))
  for (const call of ["cancelAcquire", "releaseLock"])
    scenario(`lost_${what}_${call}BeforeTheSecondLogin_theLockIsNotKept`, async ({ time, service, page, bob, outcome }) => {
      const isWait = call === "cancelAcquire";
      if (isWait) await outcome(bob.lock.acquireLock(DOC), 1000);
      const { lock } = page.client({ url, WebSocket: socketOf(service), connectTimeoutMs: 40_000, requestTimeoutMs: 60_000 });
      const acquired = lock.acquireLock({ ...DOC, retry: isWait });
      await outcome(acquired, 1000);
      const ended = await outcome(lock[call](DOC));
      if (isWait) await outcome(bob.lock.releaseLock(DOC), 2000);
      await time.advance(5000);

      assert.equal(await outcome(bob.lock.acquireLock(DOC), 2000), "resolved", `${call}: ${ended}; acquire: ${await outcome(acquired, 1)}`);
    });
