// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { lockHandle } from "../../main/js/handle.js";
import { LOCK } from "../../main/js/hooks/lock-stores.js";
import { DOC, inMemory } from "./support/in-memory.js";

const { channel, lockName } = DOC;
const NEW = { ...DOC, create: true };
const data = [{ key: "draft", value: "1" }];

const warningsIn = (context) => {
  const { mock } = context.mock.method(console, "warn", () => {});
  return () => mock.calls.map((call) => call.arguments[0]);
};

test("argumentThatWouldLoseDataOrAGuard_isRefused_andTheGrantStays", inMemory(async ({ alice: { lock, storage }, ops }) => {
  const grant = await lock.acquireLock(NEW);
  ops();
  const calls = [
    ...[data, [], "draft", 0, new Set(["draft"]), { key: "draft" }, { keys: null }, { metadata: data }, { data: null }].map((keys) =>
      () => storage.removeChannelMetadata(channel, 1, keys)),
    ...[{ lockname: "7" }, { lokName: "7" }, { lock: DOC }, { revision: 3 }, { tikcet: "t" }, { ticket: null }, { ticket: grant.ticket },
      { lockName, token: 5 }, "7"].map((guard) => () => storage.setChannelMetadata(channel, 1, data, guard)),
    () => storage.removeChannelMetadata({ channel }, data),
    () => storage.setChannelMetadata({ channel, data }, { lockName }),
    () => storage.setChannelMetadata({ channel, data: [{ ...data[0], revison: 3 }] }),
    () => lock.commitLock({ ...grant, data }),
    () => lock.commitLock(grant, { storage: data }),
    () => lock.commitLock({ ...grant, storage: [{ key: "total", value: 5n }] }),
    () => lock.releaseLock({ ...DOC, fencing_token: 1 }),
    () => lock.releaseLock({ ...grant, keep: "yes" }),
    () => lock.removeLock({ ...DOC, ifFree: true }),
    () => lock.removeLock(channel, 1, lockName, true),
    () => lock.revokeLock({ ...DOC, userId: "bob" }),
    () => lock.revokeLock(DOC, "bob"),
    () => lock.acquireLock({ ...DOC, takeOver: { notice: 10 } }),
    () => grant.handOver({}),
  ];
  for (const [i, call] of calls.entries()) await assert.rejects(call, { errorCode: -10014 }, `${i}: ${call}`);
  await assert.rejects(grant.handOver(null), { detail: { cause: "NOT_WAITING" } });
  assert.deepEqual([ops(), grant.signal.aborted], [[], false]);
}));

test("grantsRepliesAndSharedOptions_canBeSpread_withoutAWarning", inMemory(async ({ alice: { lock, storage }, context, ownerNow }) => {
  const warnings = warningsIn(context);
  const shared = { ...NEW, retry: true, timeoutMs: Infinity, maxHoldSeconds: Infinity, signal: new AbortController().signal };
  const grant = await lock.acquireLock({ ...(await lock.acquireLock(shared)) });
  await storage.setChannelMetadata({ ...shared, ...grant, data });
  await storage.setChannelMetadata(channel, 1, data, { addTimeStamp: true, addUserId: true, lockName: "", majorRevision: -1 });
  await storage.removeChannelMetadata(await storage.getChannelMetadata({ channel }));
  await storage.removeChannelMetadata({ ...shared, ...grant });
  await Promise.all([grant].map(lock.releaseLock));
  await lock.commitLock({ ...(await lock.acquireLock({ ...shared, lockNames: [7, 8] })), storage: data });
  assert.deepEqual([warnings(), await ownerNow()], [[], ""]);
}));

test("unknownOption_getsOneWarning_andReachesTheService", inMemory(async ({ alice, sent, context }) => {
  const warnings = warningsIn(context);
  for (let i = 0; i < 2; i++) await alice.storage.setChannelMetadata({ channel, data, expiresAfter: 5 });
  assert.equal(sent.at(-1).expiresAfter, 5);
  assert.deepEqual(warnings(), ["rtm-locks: unknown option 'expiresAfter' of setChannelMetadata"]);
}));

test("wrongFencingToken_leavesClientAndServiceInAgreement", inMemory(async ({ alice, advance, ownerNow }) => {
  const grant = await alice.lock.acquireLock(NEW);
  const wrong = { ...DOC, fencingToken: grant.fencingToken + 1 };
  await assert.rejects(alice.lock.releaseLock(wrong));
  assert.deepEqual([grant.signal.aborted, await ownerNow()], [false, "alice"]);
  await assert.rejects(alice.lock.commitLock(wrong));
  await advance(0);
  assert.deepEqual([grant.signal.aborted, await ownerNow()], [true, ""]);
}));

test("handleWithABadOption_reportsItOnce_andDisturbsNoOwner", inMemory(async ({ alice, advance }) => {
  const [owner, reasons] = [lockHandle(alice, DOC), []];
  await owner.acquire();
  const other = lockHandle(alice, { ...DOC, note: 5, onLost: ({ errorCode }) => reasons.push(errorCode) });
  assert.equal(await other.acquire(), null);
  await advance(0);
  assert.deepEqual([reasons, owner.state.error], [[-10014], undefined]);

  owner.update({ ...DOC, note: 5 });
  const { state } = owner;
  owner.update({ ...DOC, note: 5 });
  assert.equal(owner.state, state);
  assert.deepEqual([state.status, state.error.errorCode], ["held", -10014]);
  owner.update(DOC);
  assert.equal(owner.state.error, undefined);
}));

test("handle_takesAnObjectWithMethods_andCircularProperties", inMemory(async ({ alice, context }) => {
  warningsIn(context);
  class Editor {
    #text = "stored";
    parent = this;
    load() {
      return { value: this.#text };
    }
  }
  const handle = lockHandle(alice, Object.assign(new Editor(), DOC));
  await handle.acquire();
  assert.equal(handle.state.value, "stored");
}));

test("hook_keepsItsStore_whenOnlyTheFormOfANameChanges", () => {
  assert.equal(LOCK.key({ channel, channelType: 1, lockName: 7n, mode: null }), LOCK.key(DOC));
});

test("testService_takesNumericIds", inMemory(async ({ service }) => {
  const rtm = await service.login(42);
  const grant = await rtm.lock.acquireLock(NEW);
  await service.revoke({ channel, lockName: 7 });
  await service.disconnect(42);
  assert.deepEqual([rtm.userId, grant.signal.aborted, rtm.online], ["42", true, false]);
}));
