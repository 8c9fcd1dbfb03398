// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { inWorld } from "./support/page.js";
import { turn } from "./support/scripted-server.js";

const WISH = { channel: "c", lockNames: ["a", "b"], create: true };

const reply = (...tokens) => ({
  channel: "c", channelType: "MESSAGE", owner: "alice", mode: "exclusive", waitedMs: 0,
  locks: tokens.map((fencingToken, i) => ({ lockName: "ab"[i], fencingToken, ttl: 30 })),
});

/** Releases come one by one, in any order. */
async function expectReleases(connection, ...tokens) {
  const frames = tokens.map(() => connection.expect("releaseLock"));
  assert.deepEqual(frames.map(({ fencingToken }) => fencingToken).sort(), tokens);
  for (const frame of frames) await connection.reply(frame);
}

test("withLockNames_acquiresAllInOneRequest_runs_andReleasesAll", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  let grant;
  let finish;
  const result = rtm.lock.withLock(WISH, (all) => {
    grant = all;
    return new Promise((resolve) => (finish = resolve));
  });
  await turn();
  const request = world.last.expect("acquireLock", { lockNames: ["a", "b"], lockName: undefined, create: true, retry: true });
  await world.last.reply(request, reply(7, 8));
  assert.deepEqual(grant.locks.map(({ fencingToken }) => fencingToken), [7, 8]);
  assert.ok(!grant.signal.aborted && grant.validForMs() > 0);
  finish("done");
  await turn();
  await expectReleases(world.last, 7, 8);
  assert.equal(await result, "done");
}));

test("withLockNames_inAnyOrder_waitForEachOther_notInACircle", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const first = rtm.lock.withLock(WISH, () => "first");
  const second = rtm.lock.withLock({ ...WISH, lockNames: ["b", "a"] }, () => "second");
  const single = rtm.lock.withLock({ channel: "c", lockName: "b" }, () => "single");
  await turn();
  await world.last.reply(world.last.expect("acquireLock", { lockNames: ["a", "b"] }), reply(7, 8));
  await expectReleases(world.last, 7, 8);
  assert.equal(await first, "first");
  await turn();
  await world.last.reply(world.last.expect("acquireLock", { lockNames: ["b", "a"] }), reply(9, 10));
  await expectReleases(world.last, 10, 9);
  assert.equal(await second, "second");
  await turn();
  await world.last.grant(world.last.expect("acquireLock", { lockName: "b" }), 11);
  await world.last.reply(world.last.expect("releaseLock"));
  assert.equal(await single, "single");
}));

test("acquireLock_ofSeveral_isOneGrant_whichReleaseLockTakes", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const acquired = rtm.lock.acquireLock(WISH);
  const next = rtm.lock.withLock({ channel: "c", lockName: "b" }, () => "next");
  await turn();
  await world.last.reply(world.last.expect("acquireLock", { lockNames: ["a", "b"] }), reply(7, 8));
  const grant = await acquired;
  assert.deepEqual(grant.locks.map(({ lockName }) => lockName), ["a", "b"]);
  rtm.lock.releaseLock(grant.locks[0]);
  await turn();
  assert.ok(grant.signal.aborted);
  await expectReleases(world.last, 7);
  world.last.expectNothing();
  const released = rtm.lock.releaseLock(grant);
  await turn();
  await expectReleases(world.last, 7, 8);
  assert.equal((await released).errorCode, 0);
  await world.last.grant(world.last.expect("acquireLock", { lockName: "b" }), 9);
  await world.last.reply(world.last.expect("releaseLock"));
  assert.equal(await next, "next");
}));

test("withLockNames_whenOneHasEndedBeforeTheReply_releasesTheOthers", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const lost = assert.rejects(rtm.lock.withLock(WISH, () => assert.fail("ran")), { name: "RtmError", detail: { cause: "LOST" } });
  await turn();
  const request = world.last.expect("acquireLock");
  await world.last.lockLost("REVOKED", 7, { channel: "c", channelType: "MESSAGE", lockName: "a" });
  await world.last.reply(request, reply(7, 8));
  await expectReleases(world.last, 8);
  await lost;
}));

test("withLockNames_whenOneIsLost_abortsReleasesTheOthersAndRejects", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  let signal;
  let finish;
  const result = rtm.lock.withLock(WISH, (all) => {
    ({ signal } = all);
    return new Promise((resolve) => (finish = resolve));
  });
  const lost = assert.rejects(result, { name: "RtmError", detail: { cause: "REVOKED" }, result: "late" });
  await turn();
  await world.last.reply(world.last.expect("acquireLock"), reply(7, 8));
  await world.last.lockLost("REVOKED", 7, { channel: "c", channelType: "MESSAGE", lockName: "a" });
  assert.ok(signal.aborted);
  await expectReleases(world.last, 7, 8);
  finish("late");
  await lost;
}));

test("withLockNames_aborted_cancelsTheWaitForAll", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const leaving = new AbortController();
  const aborted = assert.rejects(rtm.lock.withLock({ ...WISH, signal: leaving.signal }, () => assert.fail("ran")), { name: "AbortError" });
  await turn();
  const request = world.last.expect("acquireLock");
  leaving.abort();
  await aborted;
  world.last.expect("cancelAcquire", { lockName: "a" });
  await world.last.reply(request, reply(7, 8));
  await expectReleases(world.last, 7, 8);
}));

test("cancelAcquire_ofOneLock_endsTheCallThatWaitsInThePage", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  rtm.lock.withLock({ channel: "c", lockName: "b" }, () => new Promise(() => {}));
  await turn();
  await world.last.grant(world.last.expect("acquireLock"), 7);
  const cancelled = assert.rejects(rtm.lock.withLock(WISH, () => assert.fail("ran")), { detail: { cause: "CANCELLED" } });
  await turn();
  rtm.lock.cancelAcquire({ channel: "c", lockName: "b" });
  await cancelled;
}));

test("withLockNames_whenThePageBeforeLeftSome_releasesThemAndAcquiresAnew", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const result = rtm.lock.withLock(WISH, () => "done");
  await turn();
  await world.last.refuse(world.last.expect("acquireLock"), -14007, { detail: { cause: "PARTLY_OWNED" } });
  world.last.expect("releaseLock", { lockName: "a" });
  const last = world.last.expect("releaseLock", { lockName: "b" });
  await world.last.refuse({ id: last.id - 1 }, -14006);
  await world.last.refuse(last, -14006);
  await turn();
  await world.last.reply(world.last.expect("acquireLock"), reply(7, 8));
  await expectReleases(world.last, 7, 8);
  assert.equal(await result, "done");
}));

/** A page that is loaded anew, whose page before waits for both locks. */
async function reloadedWhileWaiting(world) {
  const page = await world.page();
  await page.loggedIn();
  const rtm = (await page.reload()).client();
  const login = rtm.login();
  const place = { channel: "c", channelType: "MESSAGE", requestId: 2, position: 2, mode: "exclusive" };
  await world.last.comeBack({ waiting: [{ ...place, lockName: "a" }, { ...place, lockName: "b" }] });
  await login;
  return rtm;
}

test("withLockNames_afterAReload_takesTheOldPlaceInTheQueues", inWorld(async (world) => {
  const rtm = await reloadedWhileWaiting(world);
  world.last.expectNothing();
  const result = rtm.lock.withLock(WISH, () => "done");
  await turn();
  await world.last.reply(world.last.expect("acquireLock", { id: 2, lockNames: ["a", "b"] }), reply(7, 8));
  await expectReleases(world.last, 7, 8);
  assert.equal(await result, "done");
}));

test("acquireLock_ofOneOfTheLocks_afterAReload_beginsAnew", inWorld(async (world) => {
  const rtm = await reloadedWhileWaiting(world);
  const one = rtm.lock.acquireLock({ channel: "c", lockName: "b", retry: true });
  await turn();
  world.last.expect("cancelAcquire", { lockName: "b" });
  const request = world.last.expect("acquireLock", { lockName: "b" });
  assert.notEqual(request.id, 2);
  await world.last.reply({ id: 2 }, reply(7, 8));
  await expectReleases(world.last, 7);
  await world.last.grant({ ...request, channelType: "MESSAGE" }, 8);
  assert.equal((await one).fencingToken, 8, "the grant that crossed the cancellation");
}));

test("locksGrantedAfterAReload_whichNobodyAsksFor_areReleased", inWorld(async (world) => {
  await reloadedWhileWaiting(world);
  await world.last.reply({ id: 2 }, reply(7, 8));
  await world.time.advance(10_000);
  await expectReleases(world.last, 7, 8);
}));

test("withLockNames_withATextForAList_isRefused", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  await assert.rejects(rtm.lock.withLock({ ...WISH, lockNames: "seat-12" }, () => "ran"), /not a list: seat-12/);
  world.last.expectNothing();
}));
