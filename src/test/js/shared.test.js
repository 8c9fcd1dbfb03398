// SPDX-License-Identifier: Apache-2.0
/** Calls of one client that share a lock run together, as `navigator.locks` has it, and do not shut out other clients. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { inWorld, standing } from "./support/page.js";
import { turn } from "./support/scripted-server.js";

const SHARED = { mode: "shared" };

/** A request that runs until it is told to end. */
function begin(locks, options = SHARED) {
  const call = { isRunning: false };
  call.result = locks.request("l", options, (lock) => {
    call.isRunning = !!lock;
    return lock && new Promise((resolve) => (call.end = resolve));
  });
  return call;
}

async function twoReaders(world, more = {}) {
  const rtm = await (await world.page()).loggedIn();
  const locks = rtm.locks("c");
  const first = begin(locks);
  await turn();
  await world.last.grant(world.last.expect("acquireLock", SHARED), 7);
  const second = begin(locks);
  await turn();
  await world.last.grant(world.last.expect("acquireLock", SHARED), 7, more);
  return { rtm, locks, first, second };
}

test("sharedRequests_ofOneClient_runTogether_andTheLastOneReleases", inWorld(async (world) => {
  const { first, second } = await twoReaders(world);
  assert.ok(first.isRunning && second.isRunning);
  first.end("one");
  assert.equal(await first.result, "one");
  world.last.expectNothing();
  second.end("two");
  await turn();
  await world.last.reply(world.last.expect("releaseLock", { fencingToken: 7 }));
  assert.equal(await second.result, "two");
}));

test("exclusiveRequest_behindSharedOnes_waitsForAll_andSharedOnesBehindItWait", inWorld(async (world) => {
  const { locks, first, second } = await twoReaders(world);
  // The placeholder of the writer opens another connection, which is never answered.
  const own = world.last;
  const writer = begin(locks, {});
  const reader = begin(locks);
  await turn();
  own.expectNothing();
  first.end();
  second.end();
  await turn();
  await own.reply(own.expect("releaseLock"));
  await own.grant(own.expect("acquireLock", { mode: undefined }), 8);
  assert.ok(writer.isRunning && !reader.isRunning);
  writer.end();
  await turn();
  await own.reply(own.expect("releaseLock"));
  await own.grant(own.expect("acquireLock", SHARED), 9);
  assert.ok(reader.isRunning);
}));

test("sharedRequest_whileOtherClientsWait_letsThemGoFirst", inWorld(async (world) => {
  const { first, second } = await twoReaders(world, { wanted: true });
  assert.ok(first.isRunning && !second.isRunning);
  first.end();
  await turn();
  await world.last.reply(world.last.expect("releaseLock", { fencingToken: 7 }));
  await world.last.grant(world.last.expect("acquireLock", SHARED), 9);
  assert.ok(second.isRunning);
}));

test("sharedRequest_ifAvailable_runsBesideAnother_butNotBeforeOtherClients", inWorld(async (world) => {
  const { locks } = await twoReaders(world);
  const third = begin(locks, { ...SHARED, ifAvailable: true });
  await turn();
  await world.last.grant(world.last.expect("acquireLock"), 7);
  assert.ok(third.isRunning);
  const fourth = begin(locks, { ...SHARED, ifAvailable: true });
  await turn();
  await world.last.grant(world.last.expect("acquireLock"), 7, { wanted: true });
  assert.equal(await fourth.result, null);
}));

test("sharedRequest_aborted_whenTheOthersHaveEnded_releases", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  const first = begin(rtm.locks("c"));
  await turn();
  await world.last.grant(world.last.expect("acquireLock"), 7);
  const leaving = new AbortController();
  const second = begin(rtm.locks("c"), { ...SHARED, signal: leaving.signal });
  const aborted = assert.rejects(second.result, { name: "AbortError" });
  await turn();
  world.last.expect("acquireLock");
  first.end();
  await first.result;
  world.last.expectNothing();
  leaving.abort();
  await aborted;
  await world.last.reply(world.last.expect("cancelAcquire"));
  world.last.expect("releaseLock", { fencingToken: 7 });
}));

test("sharedLock_lost_rejectsAllItsRequests", inWorld(async (world) => {
  const { first, second } = await twoReaders(world);
  const lost = Promise.all([first, second].map(({ result }) => assert.rejects(result, { name: "AbortError" })));
  await world.last.lockLost("REVOKED", 7);
  await world.last.refuse(world.last.expect("releaseLock"), -14006);
  await lost;
  assert.equal((await standing(first.result)).state, "rejected");
}));
