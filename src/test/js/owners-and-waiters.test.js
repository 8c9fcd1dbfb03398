// SPDX-License-Identifier: Apache-2.0
/** What owners and waiters of a lock tell each other (protocol/locks.md). */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inWorld, standing } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";

const NOT_WAITING = { detail: { cause: "NOT_WAITING" } };

const wantedBy = (next, more) =>
  ({ event: "session", type: "LOCK_WANTED", ...LOCK, fencingToken: 7, next, waiters: 1, queue: [{ userId: next, ...more }] });

/** Runs a function under the lock, as `withLock` or `request` does. */
async function running(world, run, options = {}) {
  const rtm = await (await world.page()).loggedIn();
  const call = rtm.lock.withLock(LOCK, options, run);
  await turn();
  const request = world.last.expect("acquireLock");
  await world.last.grant(request, 7);
  return { rtm, call, request };
}

test("ownerWithOnWanted_isToldWhoWaits_untilItsGrantEnds", inWorld(async (world) => {
  const heard = [];
  let finish;
  const { rtm, call, request } = await running(world, () => new Promise((resolve) => (finish = resolve)), {
    onWanted: ({ next, queue }) => heard.push(`${next}: ${queue[0].message}`),
  });
  assert.equal(request.withWaiters, true);
  await world.last.say(wantedBy("carol", { message: "May I?" }));
  assert.deepEqual(heard, ["carol: May I?"]);
  finish();
  await turn();
  await world.last.say(wantedBy("bob"));
  assert.equal(heard.length, 1);
  await world.last.reply(world.last.expect("releaseLock"));
  await call;
  assert.equal(rtm.linkState, "CONNECTED");
}));

test("ownerWithWaiters_listenersAreTold", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const heard = [];
  rtm.addEventListener("lockWanted", ({ next }) => heard.push(next));
  rtm.lock.withLock(LOCK, { withWaiters: true }, () => new Promise(() => {}));
  await turn();
  await world.last.grant(world.last.expect("acquireLock", { withWaiters: true }), 7);
  await world.last.say(wantedBy("carol"));
  assert.deepEqual(heard, ["carol"]);
}));

test("pageThatWasReloaded_isToldWhoWaits_thoughTheNewsCameBeforeItsCall", inWorld(async (world) => {
  const page = await world.page();
  await page.loggedIn();
  const rtm = await (await page.reload()).loggedIn({}, { resumed: true, held: [{ ...LOCK, fencingToken: 7 }], waiting: [] });
  await world.last.say(wantedBy("carol"));
  const heard = [];
  const acquire = () => rtm.lock.acquireLock({ ...LOCK, onWanted: ({ next }) => heard.push(next) });
  const first = acquire();
  await turn();
  await world.last.grant(world.last.expect("acquireLock"), 7);
  assert.deepEqual(heard, ["carol"]);
  await world.last.reply(world.last.expect("getLock"), { locks: [{ lockName: "l", fencingToken: 7, ownerOnline: true }] });
  rtm.lock.releaseLock(await first);
  acquire();
  await turn();
  await world.last.reply(world.last.expect("releaseLock"));
  await world.last.grant(world.last.expect("acquireLock"), 8);
  assert.deepEqual(heard, ["carol"], "she has waited for the grant before");
}));

test("handOver_endsTheGrant_andTheFunctionGoesOn", inWorld(async (world) => {
  const { call } = await running(world, async (grant) => {
    const given = grant.handOver("carol");
    assert.equal(grant.signal.aborted, true, "from now on the lock may be hers");
    await given;
    assert.deepEqual(grant.signal.reason.detail, { cause: "RELEASED", to: "carol" });
    return "saved";
  });
  await world.last.reply(world.last.expect("releaseLock", { ...LOCK, fencingToken: 7, to: "carol" }));
  world.last.expectNothing();
  assert.equal(await call, "saved");
}));

test("handOver_toSomebodyWhoDoesNotWait_rejects_andTheOwnerKeepsTheLock", inWorld(async (world) => {
  const { call } = await running(world, async (grant) => {
    await assert.rejects(grant.handOver("carol"), NOT_WAITING);
    for (const nobody of ["", undefined]) await assert.rejects(grant.handOver(nobody), NOT_WAITING);
    grant.signal.throwIfAborted();
    return grant.validForMs() > 0;
  });
  await world.last.refuse(world.last.expect("releaseLock"), -14007, NOT_WAITING);
  await world.last.reply(world.last.expect("releaseLock", { fencingToken: 7, to: undefined }));
  assert.equal(await call, true);
}));

test("handOver_thatTheFunctionDoesNotWaitFor_isNoLoss", inWorld(async (world) => {
  const { call } = await running(world, (grant) => void grant.handOver("carol"));
  assert.equal((await standing(call)).state, "open");
  await world.last.reply(world.last.expect("releaseLock", { to: "carol" }));
  await call;
}));

test("handOver_inARequest_theCallbackGoesOn", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const call = rtm.locks("c").request("l", { onWanted() {} }, (lock) => lock.handOver("carol").then(() => "saved"));
  await turn();
  await world.last.grant(world.last.expect("acquireLock", { withWaiters: true }), 7);
  await world.last.reply(world.last.expect("releaseLock", { to: "carol" }));
  assert.equal(await call, "saved");
}));

test("releaseLock_whileARequestHoldsTheLock_endsTheRequest", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const call = rtm.locks("c").request("l", () => new Promise(() => {}));
  const ended = assert.rejects(call, { name: "AbortError", detail: { cause: "RELEASED" } });
  await turn();
  await world.last.grant(world.last.expect("acquireLock"), 7);
  rtm.lock.releaseLock(LOCK);
  await turn();
  for (const frame of world.last.received.splice(0)) await world.last.reply(frame);
  await ended;
}));

test("releaseLock_toAWaitingUser_refused_theNextAcquireIsTheSameGrant", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const acquire = rtm.lock.acquireLock(LOCK);
  await turn();
  await world.last.grant(world.last.expect("acquireLock"), 7);
  const grant = await acquire;
  const release = standing(rtm.lock.releaseLock("c", "MESSAGE", "l", { to: "carol" }));
  const again = rtm.lock.acquireLock(LOCK);
  await turn();
  await world.last.refuse(world.last.expect("releaseLock", { fencingToken: 7, to: "carol" }), -14007, NOT_WAITING);
  await world.last.grant(world.last.expect("acquireLock"), 7);
  assert.equal((await again).signal, grant.signal);
  assert.equal(grant.signal.aborted, false);
  await release;
}));

test("askForLock_whileTheCallWaitsInThePage_isSaidWhenItJoinsTheQueue", inWorld(async (world) => {
  let finish;
  const { rtm, call } = await running(world, () => new Promise((resolve) => (finish = resolve)));
  const next = rtm.lock.withLock(LOCK, () => "done");
  await turn();
  await rtm.lock.askForLock({ ...LOCK, message: "May I?" });
  world.last.expectNothing();
  finish();
  await turn();
  await world.last.reply(world.last.expect("releaseLock"));
  await call;
  const request = world.last.expect("acquireLock");
  await world.last.reply(world.last.expect("askForLock", { ...LOCK, message: "May I?" }));
  await world.last.grant(request, 9);
  await world.last.reply(world.last.expect("releaseLock"));
  assert.equal(await next, "done");
}));

test("askForLock_whileTheServiceHasTheWait_isSaidAtOnce", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const places = [];
  rtm.lock.withLock({ ...LOCK, onWaiting: ({ expectedWaitMs }) => places.push(expectedWaitMs) }, () => {}).catch(() => {});
  await turn();
  const { id } = world.last.expect("acquireLock");
  await world.last.say({ event: "session", type: "WAITING", requestId: id, ...LOCK, position: 1, waiters: 1, expectedWaitMs: 40_000 });
  assert.deepEqual(places, [40_000]);
  const asked = rtm.lock.askForLock("c", "MESSAGE", "l", "May I?");
  await turn();
  await world.last.reply(world.last.expect("askForLock", { ...LOCK, message: "May I?" }));
  await asked;
}));

test("revokedOwner_learnsWhoAndWhy", inWorld(async (world) => {
  const how = { cause: "REVOKED", revokedBy: "bob", reason: "the exam is over" };
  const { rtm, call } = await running(world, ({ signal }) => new Promise((resolve) => signal.addEventListener("abort", resolve)));
  rtm.addEventListener("lockLost", ({ cause, revokedBy, reason }) => assert.deepEqual({ cause, revokedBy, reason }, how));
  const rejected = assert.rejects(call, { detail: how });
  await world.last.say({ event: "session", type: "LOCK_LOST", ...LOCK, fencingToken: 7, ...how });
  await world.last.refuse(world.last.expect("releaseLock"), -14006);
  await rejected;
}));
