// SPDX-License-Identifier: Apache-2.0
/**
 * How many round trips a distant user waits for (src/bench/README.md), and what the shortcuts must not cost.
 * @format
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { ignore } from "../../main/js/base/promises.js";
import { claimsOfTicket } from "../../main/js/base/ticket-claims.js";
import { documentAt, lockHandle } from "../../main/js/handle.js";
import { LockService } from "../../main/js/testing/index.js";
import { ROUND_TRIP_MS, afterRoundTrip, distantSocket, roundTripsUntil } from "./support/distance.js";
import { DOC, sleep } from "./support/in-memory.js";
import { inWorld } from "./support/page.js";
import { LOCK } from "./support/scripted-server.js";

const asOlderNodeReads = (text) => JSON.stringify({ ...JSON.parse(text), afterAcquire: undefined });

/** The backend accepts no expired ticket. `sent` has the operations of all clients. */
const atADistance = (story, rewrite) =>
  inWorld(async (world) => {
    const service = new LockService();
    const stored = { text: "stored", version: 1 };
    const sent = [];
    globalThis.fetch = (_url, { method, headers, body }) =>
      afterRoundTrip(() => {
        if (1000 * claimsOfTicket(headers.get("Lock-Ticket")).exp <= Date.now()) return new Response("expired", { status: 403 });
        if (method === "PUT") Object.assign(stored, { text: body, version: stored.version + 1 });
        return new Response(stored.text, { headers: { "Document-Version": stored.version } });
      });
    const options = {
      WebSocket: distantSocket(service, rewrite),
      getToken: () => afterRoundTrip(() => "token"),
      onFrame: (way, text) => way === "out" && sent.push(JSON.parse(text).op),
    };
    const user = async (userId, page) => (page ?? (await world.page())).client({ userId, ...options });
    const expect = async (counts, ...conditions) => assert.deepEqual(await roundTripsUntil(world.time, ...conditions), counts);
    await story({ world, time: world.time, service, sent, user, expect });
  });

const editor = (rtm, lock = DOC) => lockHandle(rtm, { ...lock, ...documentAt("https://app.example/documents"), saveAfterMs: 1000 });
const isEditable = (handle) => () => handle.state.editable;

const scenario = (name, story, rewrite) => test(name, atADistance(story, rewrite));

scenario("firstAcquire", async ({ user, expect }) => {
  let grant;
  (await user("alice")).lock.acquireLock({ ...DOC, create: true }).then((given) => (grant = given));
  await expect([2], () => grant);
});

scenario("listOfOwners", async ({ user, expect }) => {
  const { lock } = await user("alice");
  const owners = Array.from({ length: 50 }, (_, i) => lock.owner({ channel: `c${i}`, lockName: "l" }));
  for (const owner of owners) owner.subscribe(() => {});
  await expect([2], () => owners.every(({ state }) => state.status === "ready"));
});

for (const [node, rewrite, extra] of [
  ["currentNode", undefined, 0],
  ["olderNode", asOlderNodeReads, 1],
]) {
  const opens = async ({ world, user, expect }) => {
    const page = await world.page();
    const alice = await user("alice", page);
    const open = (rtm, lock, trips) => {
      const handle = editor(rtm, lock);
      return expect([1, trips], () => handle.state.value === "stored", isEditable(handle));
    };
    await open(alice, DOC, 3);
    await open(alice, { ...DOC, lockName: "8" }, 2);
    await open(await user("alice", await page.reload()), DOC, 3);
  };
  scenario(`firstDocument_secondDocument_andReload_${node}`, opens, rewrite);

  for (const saves of [0, 1]) {
    const handsOver = async ({ time, user, expect }) => {
      const alice = editor(await user("alice"));
      const bob = editor(await user("bob"));
      await time.advance(18_000);
      alice.edit("saved");
      await time.advance(2000);
      if (saves) alice.edit("last");
      alice.update(null);
      await expect([2 + saves + extra], isEditable(bob));
      assert.equal(bob.state.value, saves ? "last" : "saved");
    };
    scenario(`handOver_with${saves}Saves_${node}`, handsOver, rewrite);
  }
}

scenario("handOverAfterALongWait_asksOnceForProofAndTicket", async ({ time, user, expect }) => {
  const alice = editor(await user("alice"));
  const bob = editor(await user("bob"));
  await time.advance(300_000);
  alice.update(null);
  await expect([3], isEditable(bob));
});

scenario("ticketAfterAWait_provesNoMoreThanTheTtlFromTheGrant", async ({ time, user, expect }) => {
  const alice = editor(await user("alice"));
  const bob = lockHandle(await user("bob"), { ...DOC, withTicket: true });
  await time.advance(50_000 + ROUND_TRIP_MS);
  alice.update(null);
  await expect([1], () => bob.state.grant);
  assert.equal(Math.round(bob.state.grant.validForMs()), 0.98 * 10_000 - 0.02 * 50_000 - ROUND_TRIP_MS);
});

scenario("autosave_afterAnyPause_andNoTicketsWhileIdle", async ({ time, sent, user, expect }) => {
  const handle = editor(await user("alice"));
  await expect([3], isEditable(handle));
  for (let pauseMs = 0; pauseMs < 12_000; pauseMs += 500) {
    sent.length = 0;
    await time.advance(pauseMs);
    assert.ok(!sent.includes("getTicket"));
    handle.edit(`after ${pauseMs}`);
    await time.advance(1000);
    await expect([1], () => !handle.state.unsaved);
  }
});

scenario("endedGrant_hasNoTicketToReuse", async ({ time, service, user, expect }) => {
  const handle = editor(await user("alice"));
  await expect([3], isEditable(handle));
  const { grant } = handle.state;
  await service.revoke(DOC);
  await time.advance(ROUND_TRIP_MS);
  await Promise.all([assert.rejects(grant.ticket(), { errorCode: -12008 }), time.advance(ROUND_TRIP_MS)]);
});

const scripted = (name, story) => test(name, inWorld(story));
const opsOf = ({ received }) => received.map(({ op }) => op);

scripted("slowButHealthyLogin_doesNotCheckForBlockedWebSockets", async (world) => {
  await import("../../main/js/transport/no-websocket.js");
  let probes = 0;
  globalThis.location = new URL("http://app.example/");
  globalThis.fetch = () => new Promise(() => probes++);
  (await world.page()).client({ getToken: () => sleep(6 * ROUND_TRIP_MS).then(() => "token") }).login();
  // The name lookup, TCP, TLS and the upgrade.
  await world.time.advance(4 * ROUND_TRIP_MS);
  await world.last.accept();
  await world.time.advance(4 * ROUND_TRIP_MS);
  assert.deepEqual([opsOf(world.last), probes], [["login"], 0]);
  await world.time.advance(4 * ROUND_TRIP_MS);
  assert.equal(probes, 1);
});

for (const lasting of [{ keepSeconds: 60 }, { minHoldSeconds: 60 }, { takeOver: {} }, { ttl: 60 }]) {
  scripted(`acquireWith_${Object.keys(lasting)}_andLaterRequests_waitForTheLogin`, async (world) => {
    const rtm = (await world.page()).client();
    rtm.subscribe("c");
    rtm.lock.acquireLock({ ...LOCK, ...lasting });
    rtm.lock.getLock({ channel: "c" });
    await world.last.accept();
    assert.deepEqual(opsOf(world.last), ["login", "subscribe"]);
    await world.last.reply(world.last.expect("login"), { resumeToken: "r1", heartbeatMs: 5000, offlineAfterMs: 15_000 });
    assert.deepEqual(opsOf(world.last), ["subscribe", "acquireLock", "getLock"]);
  });
}

scripted("runtimeWithoutSecureRandomNumbers_sendsNothingBehindTheLogin", async (world) => {
  const rtm = (await world.page()).client();
  const crypto = Object.getOwnPropertyDescriptor(globalThis, "crypto");
  delete globalThis.crypto;
  rtm.lock.acquireLock(LOCK);
  await world.last.accept().finally(() => Object.defineProperty(globalThis, "crypto", crypto));
  assert.deepEqual(opsOf(world.last), ["login"]);
});

/** The service gets the frames that are sent on the first socket, but nothing comes back, and it never hears of a close. */
const losingFirstReplies = (service) => {
  let sockets = 0;
  return class extends distantSocket(service) {
    #isCut = sockets++ === 0;

    send(text) {
      if (this.#isCut) this.onmessage = null;
      super.send(text);
    }

    close(code) {
      if (!this.#isCut) super.close(code);
    }
  };
};

const lostReply = (name, story) =>
  scenario(`lostReplyToTheFirstLogin_${name}`, async ({ world, time, service, user }) => {
    const bob = await user("bob");
    bob.lock.setLock({ ...DOC, ttl: 300 });
    const page = await world.page();
    const options = { userId: "alice", url: ["ws://one/rtm", "ws://two/rtm"], WebSocket: losingFirstReplies(service) };
    /** Returns the result of a call, which must come long before the ttl is over. */
    const soon = async (call) => (await Promise.all([call, time.advance(20_000)]))[0];
    await time.advance(2000);
    await story({ time, service, bob, page, options, soon });
  });

lostReply("theAcquireGetsItsGrant", async ({ page, options, soon }) => {
  assert.ok((await soon(page.client(options).lock.acquireLock(DOC))).validForMs() > 0);
});

lostReply("anAbortedAcquireFreesTheLock", async ({ time, bob, page, options, soon }) => {
  const controller = new AbortController();
  const aborted = assert.rejects(page.client(options).lock.acquireLock({ ...DOC, signal: controller.signal }));
  await time.advance(1000);
  controller.abort();
  await soon(aborted);
  await soon(bob.lock.acquireLock(DOC));
});

lostReply("theNextPageGetsTheLock", async ({ time, page, options, soon }) => {
  page.client(options).lock.acquireLock(DOC).catch(ignore);
  await time.advance(1000);
  await soon((await page.reload()).client(options).lock.acquireLock(DOC));
});

lostReply("afterTheLoginHasFailed_theNextCallGetsTheLock", async ({ page, options, soon }) => {
  const { lock } = page.client({ ...options, url: "ws://one/rtm" });
  await soon(assert.rejects(lock.acquireLock(DOC), { errorCode: -14009 }));
  await soon(lock.acquireLock(DOC));
});

lostReply("ofAPageWhoseStoredSessionIsOver", async ({ time, service, page, options, soon }) => {
  await soon(page.client({ ...options, WebSocket: distantSocket(service) }).login());
  const next = await page.reload();
  await time.advance(400_000);
  await soon(next.client(options).lock.acquireLock(DOC));
});

scenario("longTtl_ticketIsReusedOnlyForSomeSeconds", async ({ time, user, expect }) => {
  const handle = editor(await user("alice"), { ...DOC, ttl: 60 });
  await expect([4], isEditable(handle));
  await time.advance(6000);
  let ticket;
  handle.state.grant.ticket().then((given) => (ticket = given));
  await expect([1], () => ticket);
});

for (const [withTicket, trips] of [
  [true, 0.5],
  [false, 1],
]) {
  scenario(`handleWithoutSave_reusesTickets_${withTicket}`, async ({ time, user, expect }) => {
    const handle = lockHandle(await user("alice"), { ...DOC, withTicket });
    await time.advance(1000);
    for (let i = 0; i < 2; i++) {
      let ticket;
      handle.state.grant.ticket().then((given) => (ticket = given));
      await expect([trips], () => ticket);
    }
  });
}

scripted("refusedLoginAfterAReload_failsTheRequestsBehindItWithItsError", async (world) => {
  const page = await world.page();
  await page.loggedIn();
  const refused = assert.rejects((await page.reload()).client({ token: "expired" }).lock.acquireLock(LOCK), { errorCode: -10009 });
  await world.last.accept();
  assert.deepEqual(opsOf(world.last), ["login", "acquireLock"]);
  await world.last.refuse(world.last.expect("login"), -10009);
  await refused;
});

scenario("afterAReload_heartbeatsExtendALongTtl", async ({ world, time, user }) => {
  const page = await world.page();
  const alice = await user("alice", page);
  alice.lock.setLock({ ...DOC, ttl: 60 });
  editor(alice);
  await time.advance(3000);
  const handle = editor(await user("alice", await page.reload()));
  await time.advance(48_000);
  assert.ok(handle.state.grant.validForMs() > 45_000);
});

for (const [name, withTicket, text] of [
  ["withoutTheOption", false, "short"],
  ["longDocument", true, "x".repeat(70_000)],
]) {
  scenario(`save_asksForAFreshTicket_${name}`, async ({ time, user, expect }) => {
    const handle = lockHandle(await user("alice"), { ...DOC, ...documentAt("https://app.example/documents"), withTicket });
    await time.advance(2000);
    handle.edit(text);
    handle.save();
    await expect([2], () => !handle.state.unsaved);
  });
}
