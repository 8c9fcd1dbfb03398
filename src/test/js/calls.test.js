// SPDX-License-Identifier: Apache-2.0
/**
 * Tests that a call does what the app has written or fails: guards, limits, timeouts and refused releases.
 * @format
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { lockHandle } from "../../main/js/handle.js";
import { holdLock } from "../../main/js/using.js";
import { DOC, inMemory } from "./support/in-memory.js";
import { inWorld, standing } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";

const NEW_DOC = { ...DOC, create: true };
const SHARED = { ...DOC, mode: "shared" };
const data = [{ key: "title", value: "draft" }];

// Guards

const GUARDS = [
  ["storage", "setChannelMetadata", ["data", "lockName", "fencingToken", "ticket"]],
  ["storage", "updateChannelMetadata", ["data", "lockName", "fencingToken", "ticket"]],
  ["storage", "removeChannelMetadata", ["data", "lockName", "fencingToken", "ticket"]],
  ["lock", "commitLock", ["lockName", "fencingToken"]],
  ["lock", "revokeLock", ["lockName", "fencingToken", "owner"]],
  ["lock", "removeLock", ["lockName", "fencingToken"]],
];

for (const [api, method, guards] of GUARDS)
  test(
    `${method}_refusesAnUnsetGuard_butTakesASpreadGrant`,
    inMemory(async ({ alice, ops }) => {
      await alice.storage.setChannelMetadata({ channel: DOC.channel, data });
      const grant = await alice.lock.acquireLock(NEW_DOC);
      const more = api === "storage" ? { data } : {};
      ops();
      for (const guard of guards)
        for (const unset of [undefined, null])
          await assert.rejects(alice[api][method]({ ...DOC, ...more, [guard]: unset }), { message: new RegExp(`'${guard}'`) });
      assert.deepEqual([ops(), grant.signal.aborted], [[], false]);
      await alice[api][method]({ ...grant, ...more });
    }),
  );

test(
  "positionalOwner_mayBeOmitted_butNotUnsetInTheOptions",
  inMemory(async ({ alice, bob }) => {
    const revoke = (...rest) => alice.lock.revokeLock(DOC.channel, "MESSAGE", DOC.lockName, ...rest);
    for (const rest of [[], [undefined, { reason: "we close" }]]) {
      await bob.lock.acquireLock(NEW_DOC);
      await assert.rejects(revoke(undefined, { owner: undefined }), { errorCode: -10014 });
      assert.equal((await revoke(...rest)).owner, "bob");
    }
  }),
);

for (const method of ["revokeLock", "removeLock"]) {
  test(
    `${method}_withAStaleToken_leavesTheNextGrant`,
    inMemory(async ({ alice, bob, ownerNow }) => {
      const earlier = await bob.lock.acquireLock(NEW_DOC);
      await bob.lock.releaseLock(earlier);
      const { fencingToken } = await bob.lock.acquireLock(DOC);
      await assert.rejects(alice.lock[method]({ ...DOC, fencingToken: earlier.fencingToken }), { errorCode: -14006 });
      assert.equal(await ownerNow(), "bob");
      await alice.lock[method]({ ...DOC, fencingToken });
      assert.equal(await ownerNow(), "");
    }),
  );

  test(
    `${method}_withAToken_isNeverSentToANodeThatWouldIgnoreIt`,
    inWorld(async (world) => {
      const rtm = await (await world.page()).loggedIn({}, { guardsRemovals: true });
      const sent = assert.rejects(rtm.lock[method]({ ...LOCK, fencingToken: 7 }), { errorCode: -14002 });
      world.last.expect(method, { fencingToken: 7 });
      await world.last.hangUp(1006);
      await world.time.advance(1000);
      await world.last.comeBack();
      await sent;
      await assert.rejects(rtm.lock[method]({ ...LOCK, fencingToken: 7 }), { errorCode: -14009, detail: { cause: "UPGRADING" } });
      world.last.expectNothing();
    }),
  );
}

test(
  "revocationWithAToken_endsOneOfTheSharedGrants",
  inMemory(async ({ alice, bob }) => {
    const grants = await Promise.all([alice, bob].map(({ lock }) => lock.acquireLock({ ...SHARED, create: true })));
    await alice.lock.revokeLock({ ...DOC, fencingToken: grants[1].fencingToken });
    assert.deepEqual([grants[0].signal.aborted, grants[1].signal.aborted], [false, true]);
  }),
);

// Limits

test(
  "valueBeyondTheFrameLimit_isRefusedLikeOneBeyondTheStorageLimit",
  inMemory(async ({ alice, ops }) => {
    for (const value of ["x".repeat(20_000), "x".repeat(70_000), "€".repeat(22_000), "😀".repeat(16_400)])
      await assert.rejects(alice.storage.setChannelMetadata({ channel: "c", data: [{ key: "k", value }] }), { errorCode: -12012 });
    assert.deepEqual([ops(), alice.linkState], [["setChannelMetadata"], "CONNECTED"]);
  }),
);

/** Four users want the lock, and it is removed. Resolves to how many of them hold it then. */
async function holdersAfterRemoval({ service, advance, bob, look }, maxHolders, keep) {
  await bob.lock.setLock({ ...DOC, maxHolders });
  for (const user of "abcd") keep(await service.login(user));
  await advance(100);
  await bob.lock.removeLock(DOC);
  await advance(5000);
  return (await look())?.holderCount ?? 0;
}

for (const [way, keep] of Object.entries({ handle: lockHandle, keepLock: (rtm, lock) => rtm.lock.keepLock(lock, () => {}) }))
  for (const [limit, ownLimit, holders] of [
    [2, undefined, 0],
    [2, 3, 0],
    [2, 2, 2],
    [0, undefined, 4],
  ])
    test(
      `removal_ofALockFor${limit}_leaves${holders}With_${way}For${ownLimit}`,
      inMemory(async (world) => {
        assert.equal(await holdersAfterRemoval(world, limit, (rtm) => keep(rtm, { ...SHARED, maxHolders: ownLimit })), holders);
      }),
    );

test(
  "removal_failsTheWaitingWithLockCalls_thatWouldLiftTheLimit",
  inMemory(async (world) => {
    const codes = [];
    const work = () => new Promise(() => {});
    const ask = (rtm) => rtm.lock.withLock({ ...SHARED, create: true }, work).catch(({ errorCode }) => codes.push(errorCode));
    assert.deepEqual([await holdersAfterRemoval(world, 2, ask), codes], [0, [-14008, -14008]]);
  }),
);

test(
  "removal_stopsAnExclusiveHandle_evenIfTheLimitWasSetAfterItsGrant",
  inMemory(async ({ advance, alice, bob, look }) => {
    const handle = lockHandle(alice, DOC);
    await handle.acquire();
    await bob.lock.setLock({ ...DOC, maxHolders: 2, ifExists: "update" });
    await bob.lock.removeLock(DOC);
    await advance(5000);
    assert.deepEqual([handle.status, await look()], ["idle", undefined]);
  }),
);

// Timeouts

for (const outage of ["disconnect", "freeze"])
  for (const method of ["acquireLock", "withLock"])
    test(
      `timeoutOf_${method}_holdsAfterA_${outage}`,
      inMemory(async ({ service, advance, alice, ownerNow }) => {
        await service[outage]("alice");
        const lock = { ...NEW_DOC, retry: true, timeoutMs: 2000 };
        const call = method === "withLock" ? alice.lock.withLock(lock, assert.fail) : alice.lock.acquireLock(lock);
        const refused = assert.rejects(call, { retryable: true });
        await advance(1999);
        assert.equal((await standing(refused)).state, "open");
        await advance(1100);
        assert.equal((await standing(refused)).state, "resolved");
        await service[outage === "freeze" ? "thaw" : "reconnect"]("alice");
        await advance(1000);
        assert.equal(await ownerNow(), "");
      }),
    );

test(
  "waitThatBeginsInAnOutage_asksForTheRestOfItsTimeout",
  inMemory(async ({ service, advance, alice, bob }) => {
    await bob.lock.acquireLock(NEW_DOC);
    await service.disconnect("alice");
    const refused = assert.rejects(alice.lock.acquireLock({ ...DOC, retry: true, timeoutMs: 4000 }), { errorCode: -14007 });
    await advance(3000);
    await service.reconnect("alice");
    await advance(1100);
    assert.equal((await standing(refused)).state, "resolved");
  }),
);

// Releases that are refused

/** Each takes the lock, gives it up, and resolves to the error that the app is told. */
const WAYS_TO_RELEASE = {
  withLock: (rtm) => rtm.lock.withLock(NEW_DOC, () => {}).catch((error) => error),
  request: (rtm) =>
    rtm
      .locks(DOC.channel)
      .request(DOC.lockName, () => {})
      .catch((error) => error),
  holdLock: async (rtm) => (await holdLock(rtm, NEW_DOC))[Symbol.asyncDispose]().catch((error) => error),
  keepLock: (rtm) =>
    new Promise((resolve) => {
      const end = rtm.lock.keepLock(DOC, (grant, reason) => (grant ? end() : reason && resolve(reason)));
    }),
  async handle(rtm) {
    const handle = lockHandle(rtm, DOC);
    await handle.acquire();
    return (await handle.release()) || handle.state.error;
  },
};

for (const [way, release] of Object.entries(WAYS_TO_RELEASE))
  test(
    `refusedRelease_isReportedBy_${way}_andRepeatedWithTheNextToken`,
    inMemory(async ({ service, alice, ownerNow }) => {
      service.refuseNext("releaseLock", -14010);
      assert.deepEqual([(await release(alice))?.errorCode, await ownerNow()], [-14010, "alice"]);
      await alice.renewToken("next");
      await turn();
      assert.equal(await ownerNow(), "");
    }),
  );

test(
  "releaseOfALostGrant_needsOnlyTheRightToAcquire",
  inMemory(
    async ({ service, alice }) => {
      const grant = await alice.lock.acquireLock(NEW_DOC);
      await service.revoke(DOC);
      await assert.rejects(alice.lock.releaseLock(grant), { errorCode: -14006 });
    },
    { allow: { alice: ["documents=acquire,create"] } },
  ),
);

test(
  "steal_runsItsCallbackOnce_evenIfThatFindsAnotherLockBusy",
  inMemory(async ({ alice, bob }) => {
    await bob.lock.acquireLock(NEW_DOC);
    const locks = alice.locks("shop");
    await new Promise((resolve) => locks.request("cart", () => new Promise(resolve)).catch(() => {}));
    let runs = 0;
    const stealing = locks.request("cart", { steal: true }, () => runs++ || alice.lock.acquireLock(DOC));
    await assert.rejects(stealing, { errorCode: -14007 });
    assert.equal(runs, 1);
  }),
);

// Deadlocks

test(
  "deadlockedList_yieldsOnlyOnceASecond_toAListThatCannotStart",
  inMemory(async ({ advance, alice, bob, ops }) => {
    const lockOf = (lockName) => ({ ...NEW_DOC, lockName });
    await alice.lock.withLock(lockOf("B"), async () => {
      await bob.lock.acquireLock(lockOf("A"));
      const waiting = bob.lock.acquireLock({ ...lockOf("B"), retry: true });
      waiting.catch(() => {});
      await advance(0);
      for (const first of ["B", "A"])
        alice.lock.withLock({ channel: DOC.channel, lockNames: [first, "C"], create: true }, () => {}).catch(() => {});

      await advance(3_500);

      assert.equal(ops().filter((op) => op === "cancelAcquire").length, 4);
    });
  }),
);
