// SPDX-License-Identifier: Apache-2.0
/**
 * Tests that a client's calls for one lock take effect in the order in which the app made them, whichever of them the service refuses.
 * @format
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { OrderSimulation } from "./simulation/simulated-order.js";
import { sdkOfPage } from "./simulation/simulated-tab.js";
import { DOC, inMemory } from "./support/in-memory.js";
import { inWorld, standing } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";
import { ORDER_SEEDS, forEachSeed } from "./support/seeds.js";

const RATE_LIMITED = -10021;
const OUTCOME_UNKNOWN = -14002;
const UNAVAILABLE = -14009;

const outcomeOf = (call) =>
  call.then(
    () => "ok",
    (error) => error.errorCode,
  );

for (const code of [RATE_LIMITED, OUTCOME_UNKNOWN]) {
  /**
   * Makes calls without awaiting them, of which the service refuses the first `op`, and by default one more. Resolves to their outcomes.
   * @param {number} gapMs between two calls: with 0, all have left before the refusal arrives
   */
  const play = async ({ service, advance }, op, gapMs, calls, refusesAgain = true) => {
    service.refuseNext(op, code);
    const outcomes = [];
    for (const call of calls) {
      outcomes.push(outcomeOf(call()));
      if (gapMs) await advance(gapMs);
    }
    if (refusesAgain) service.refuseNext(op, code);
    await advance(20_000);
    return Promise.all(outcomes);
  };

  for (const gapMs of [0, 100]) {
    const scenario = (name, story) => test(`${name}_${code}_${gapMs}MsApart`, inMemory(story));

    for (const retry of [false, true])
      scenario(`acquireWithRetry${retry}_release_leavesTheLockFree`, async (world) => {
        const { lock } = world.alice;
        const calls = [() => lock.acquireLock({ ...DOC, create: true, retry }), () => lock.releaseLock(DOC)];
        const [, released] = await play(world, "acquireLock", gapMs, calls);
        assert.deepEqual([released, await world.ownerNow()], ["ok", ""]);
      });

    scenario("acquireOfAList_release_leavesAllFree", async (world) => {
      const list = { channel: DOC.channel, lockNames: ["6", "7", "8"] };
      const { lock } = world.alice;
      await play(world, "acquireLock", gapMs, [() => lock.acquireLock({ ...list, create: true }), () => lock.releaseLock(list)]);
      const { locks } = await world.bob.lock.getLock(DOC);
      assert.deepEqual(
        locks.map(({ owner }) => owner),
        ["", "", ""],
      );
    });

    scenario("acquire_release_acquireOfALongerList_getsTheList", async (world) => {
      const { lock } = world.alice;
      const list = { channel: DOC.channel, lockNames: [DOC.lockName, "other"], create: true };
      let grant;
      const acquireList = async () => (grant = await lock.acquireLock(list));
      const calls = [() => lock.acquireLock({ ...DOC, create: true }), () => lock.releaseLock(DOC), acquireList];
      const outcomes = await play(world, "acquireLock", gapMs, calls, false);
      assert.deepEqual([outcomes[2], grant?.signal.aborted], ["ok", false]);
    });

    scenario("acquire_release_acquire_leavesAValidGrant", async (world) => {
      const { lock } = world.alice;
      let grant;
      const acquire = async () => (grant = await lock.acquireLock({ ...DOC, create: true }));
      const outcomes = await play(world, "acquireLock", gapMs, [acquire, () => lock.releaseLock(DOC), acquire]);
      assert.deepEqual([outcomes[2], grant.signal.aborted, (await world.look()).fencingToken], ["ok", false, grant.fencingToken]);
    });

    for (const op of ["releaseLock", "commitLock"])
      scenario(`renewal_${op}_leavesTheLockFree`, async (world) => {
        const { lock } = world.alice;
        const grant = await lock.acquireLock({ ...DOC, create: true });
        const [, ended] = await play(world, "acquireLock", gapMs, [() => lock.acquireLock(DOC), () => lock[op](grant)]);
        assert.deepEqual([ended, await world.ownerNow()], ["ok", ""]);
      });

    scenario("acquire_cancel_leavesTheQueueEmpty", async (world) => {
      const { lock } = world.alice;
      await world.bob.lock.acquireLock({ ...DOC, create: true });
      const calls = [() => lock.acquireLock({ ...DOC, retry: true, timeoutMs: 15_000 }), () => lock.cancelAcquire(DOC)];
      const outcomes = play(world, "acquireLock", gapMs, calls);
      const waiters = [];
      setTimeout(async () => waiters.push((await world.look()).queue.length), 10_000);
      assert.deepEqual([await outcomes, waiters], [[-14007, "ok"], [0]]);
    });

    scenario("set_remove_leavesNoLock", async (world) => {
      const { lock } = world.alice;
      const outcomes = await play(world, "setLock", gapMs, [() => lock.setLock(DOC), () => lock.removeLock(DOC)]);
      assert.deepEqual([outcomes, await world.look()], [["ok", "ok"], undefined]);
    });

    for (const retry of [false, true]) {
      const acquire = ({ lock }) => lock.acquireLock({ ...DOC, create: true, retry });

      scenario(`acquireWithRetry${retry}_remove_leavesNoLock`, async (world) => {
        await world.bob.lock.setLock(DOC);
        await play(world, "acquireLock", gapMs, [() => acquire(world.alice), () => world.alice.lock.removeLock(DOC)]);
        assert.equal(await world.look(), undefined);
      });

      scenario(`renewalWithRetry${retry}_revoke_leavesTheLockFree`, async (world) => {
        await acquire(world.alice);
        await play(world, "acquireLock", gapMs, [() => acquire(world.alice), () => world.alice.lock.revokeLock(DOC)]);
        assert.equal(await world.ownerNow(), "");
      });
    }

    scenario("commit_release_storesTheCommit", async (world) => {
      const { lock, storage } = world.alice;
      const grant = await lock.acquireLock({ ...DOC, create: true });
      const commit = () => lock.commitLock({ ...grant, storage: [{ key: "result", value: "done" }] });
      const [committed] = await play(world, "commitLock", gapMs, [commit, () => lock.releaseLock(grant)]);
      assert.deepEqual([committed, (await storage.getChannelMetadata(DOC)).totalCount], ["ok", 1]);
    });

    scenario("twoUpdates_leaveTheSecondTtl", async (world) => {
      const update = (ttl) => () => world.alice.lock.setLock({ ...DOC, ttl, ifExists: "update" });
      await play(world, "setLock", gapMs, [update(20), update(30)]);
      assert.equal((await world.look()).ttl, 30);
    });

    scenario("set_acquire_release_allSucceed", async (world) => {
      const { lock } = world.alice;
      const calls = [() => lock.setLock(DOC), () => lock.acquireLock(DOC), () => lock.releaseLock(DOC)];
      const [set, , released] = await play(world, "setLock", gapMs, calls);
      assert.deepEqual([set, released, await world.ownerNow()], ["ok", "ok", ""]);
    });

    for (const op of ["removeLock", "revokeLock"])
      scenario(`${op}_acquire_leavesAValidGrant`, async (world) => {
        const { lock } = world.alice;
        await (op === "removeLock" ? lock.setLock(DOC) : world.bob.lock.acquireLock({ ...DOC, create: true }));
        let grant;
        const acquire = async () => (grant = await lock.acquireLock({ ...DOC, create: true }));
        const outcomes = await play(world, op, gapMs, [() => lock[op](DOC), acquire]);
        assert.deepEqual([outcomes, grant.signal.aborted, await world.ownerNow()], [["ok", "ok"], false, "alice"]);
      });
  }
}

test(
  "removal_behindAQueuedAcquire_waitsOnlyForAPing",
  inMemory(async ({ alice, bob, ops, look }) => {
    await bob.lock.acquireLock({ ...DOC, create: true });
    const acquired = outcomeOf(alice.lock.acquireLock({ ...DOC, retry: true }));
    await alice.lock.removeLock(DOC);
    assert.deepEqual([await acquired, await look(), ops()], [-14008, undefined, ["acquireLock", "ping", "removeLock"]]);
  }),
);

test(
  "callsBehindARefusedOne_leaveTogether_onceItIsAnswered",
  inWorld(async (world) => {
    const rtm = await (await world.page()).loggedIn();
    const update = (ttl) => rtm.lock.setLock({ ...LOCK, ttl, ifExists: "update" });
    update(10);
    await world.last.refuse(world.last.expect("setLock"), RATE_LIMITED);
    [20, 30, 40].forEach(update);
    await world.time.advance(2000);
    const retry = world.last.expect("setLock", { ttl: 10 });
    world.last.expectNothing();
    await world.last.reply(retry);
    update(50);
    for (const ttl of [20, 30, 40, 50]) world.last.expect("setLock", { ttl });
  }),
);

test(
  "everyRelease_leavesAtOnce_whileAnAcquireIsThrottled",
  inMemory(async ({ service, advance, alice, ops }) => {
    service.refuseNext("acquireLock", RATE_LIMITED);
    for (let click = 0; click < 3; click++) {
      outcomeOf(alice.lock.acquireLock({ ...DOC, create: true }));
      outcomeOf(alice.lock.releaseLock(DOC));
      await advance(100);
    }
    assert.deepEqual(ops(), ["acquireLock", "releaseLock", "releaseLock", "releaseLock"]);
  }),
);

test(
  "update_thatOvertookACallWithoutEffect_isNotRepeated",
  inMemory(async ({ service, advance, alice, bob, look }) => {
    await bob.lock.acquireLock({ ...DOC, create: true });
    service.refuseNext("removeLock", RATE_LIMITED);
    const removed = outcomeOf(alice.lock.removeLock({ ...DOC, onlyIfFree: true }));
    await alice.lock.setLock({ ...DOC, ttl: 20, ifExists: "update" });
    await bob.lock.setLock({ ...DOC, ttl: 30, ifExists: "update" });
    await advance(5000);
    assert.deepEqual([await removed, (await look()).ttl], [-14007, 30]);
  }),
);

test(
  "release_ofAnOwnedLock_doesNotWaitForAThrottledCall",
  inMemory(async ({ service, advance, alice, ownerNow }) => {
    const grant = await alice.lock.acquireLock({ ...DOC, create: true });
    service.refuseNext("setLock", RATE_LIMITED);
    const set = alice.lock.setLock({ ...DOC, ifExists: "keep" });
    await advance(0);
    await alice.lock.releaseLock(grant);
    assert.equal(await ownerNow(), "");
    await advance(2000);
    await set;
  }),
);

test(
  "release_isAnswered_whileTheRetriedAcquireIsQueued",
  inMemory(async ({ service, advance, alice, bob }) => {
    const held = await bob.lock.acquireLock({ ...DOC, create: true });
    service.refuseNext("acquireLock", RATE_LIMITED);
    const acquired = alice.lock.acquireLock({ ...DOC, retry: true });
    const released = outcomeOf(alice.lock.releaseLock(DOC));
    await advance(2000);
    assert.equal(await released, -14006);
    await bob.lock.releaseLock(held);
    assert.equal((await acquired).signal.aborted, false);
  }),
);

test(
  "acquire_thatOvertookARemoval_andIsAborted_leavesNoGrant",
  inMemory(async ({ service, advance, alice, ownerNow }) => {
    const leaving = new AbortController();
    service.refuseNext("removeLock", RATE_LIMITED);
    const removed = outcomeOf(alice.lock.removeLock({ ...DOC, onlyIfFree: true }));
    const acquired = assert.rejects(alice.lock.acquireLock({ ...DOC, create: true, signal: leaving.signal }), { name: "AbortError" });
    await advance(0);
    leaving.abort();
    await advance(5000);
    await Promise.all([removed, acquired]);
    assert.equal(await ownerNow(), "");
  }),
);

test(
  "release_refusedAsUnavailable_thenAcquire_isANewGrant",
  inMemory(async ({ service, advance, alice }) => {
    const first = await alice.lock.acquireLock({ ...DOC, create: true });
    service.refuseNext("releaseLock", UNAVAILABLE);
    const released = alice.lock.releaseLock(first);
    await advance(100);
    const acquired = alice.lock.acquireLock(DOC);
    await advance(5000);
    await released;
    assert.ok((await acquired).fencingToken > first.fencingToken);
  }),
);

test(
  "release_answeredBeforeTheAcquireIsRefused_endsTheGrantOfTheRetry",
  inWorld(async (world) => {
    const rtm = await (await world.page()).loggedIn();
    const acquired = outcomeOf(rtm.lock.acquireLock(LOCK));
    const released = outcomeOf(rtm.lock.releaseLock(LOCK));
    await turn();
    const acquire = world.last.expect("acquireLock");
    await world.last.refuse(world.last.expect("releaseLock"), -14006);
    await world.last.refuse(acquire, OUTCOME_UNKNOWN);
    await world.time.advance(2000);
    await world.last.grant(world.last.expect("acquireLock"), 7);
    world.last.expect("releaseLock", { fencingToken: 7 });
    assert.deepEqual([await acquired, await released], [-14001, -14006]);
  }),
);

test(
  "release_followsItsAcquire_intoANewSession",
  inWorld(async (world) => {
    const rtm = await (await world.page()).loggedIn();
    outcomeOf(rtm.lock.acquireLock({ ...LOCK, retry: true }));
    const released = rtm.lock.releaseLock(LOCK);
    await turn();
    await world.last.hangUp(1006);
    await world.time.advance(1000);
    await world.last.welcome({ resumed: false, sessionId: "s2" });
    await world.last.grant(world.last.expect("acquireLock"), 7);
    await world.last.reply(world.last.expect("releaseLock"));
    assert.equal((await standing(released)).state, "resolved");
  }),
);

const textOf = (value) => [{ key: "text", value }];
const storedText = async (rtm) => (await rtm.storage.getChannelMetadata(DOC)).metadata.text?.value;

/** Alice owns the lock, and has an unanswered call for it, which holds back a commit, a removal or a revocation. */
const behindACall = (story) =>
  inMemory(async (world) => {
    await world.alice.lock.acquireLock({ ...DOC, create: true });
    world.alice.lock.setLock({ ...DOC, ifExists: "keep" });
    await story(world);
  });

test(
  "getLockAndAGuardedWrite_followAHeldBackRelease",
  behindACall(async ({ alice }) => {
    [alice.lock.removeLock({ ...DOC, onlyIfFree: true }), alice.lock.releaseLock(DOC)].forEach(outcomeOf);
    const listed = alice.lock.getLock({ channel: DOC.channel });
    await assert.rejects(alice.storage.setChannelMetadata({ ...DOC, data: textOf("late") }), { errorCode: -12008 });
    assert.equal((await listed).locks[0].owner, "");
  }),
);

test(
  "logout_followsAHeldBackCommit",
  behindACall(async ({ alice, bob }) => {
    const committed = outcomeOf(alice.lock.commitLock({ ...DOC, storage: textOf("last") }));
    await alice.logout();
    assert.deepEqual([await committed, await storedText(bob)], ["ok", "last"]);
  }),
);

test(
  "logout_followsAHeldBackRemoval",
  behindACall(async ({ alice, look }) => {
    const outcomes = [alice.lock.releaseLock(DOC), alice.lock.removeLock({ ...DOC, onlyIfFree: true })].map(outcomeOf);
    await alice.logout();
    assert.deepEqual([await Promise.all(outcomes), await look()], [["ok", "ok"], undefined]);
  }),
);

test(
  "release_followsAHeldBackRevocation_soTheNextOwnerKeepsTheLock",
  behindACall(async ({ advance, alice, bob, ownerNow }) => {
    bob.lock.acquireLock({ ...DOC, retry: true });
    [alice.lock.revokeLock(DOC), alice.lock.releaseLock(DOC)].forEach(outcomeOf);
    await advance(1000);
    assert.equal(await ownerNow(), "bob");
  }),
);

test(
  "guardedWrite_followsAHeldBackCommitAndAcquire_andPrecedesTheRelease",
  behindACall(async ({ alice, bob, ownerNow }) => {
    const [committed, , written] = [
      alice.lock.commitLock({ ...DOC, storage: textOf("first") }),
      alice.lock.acquireLock({ ...DOC, retry: true }),
      alice.storage.setChannelMetadata({ ...DOC, data: textOf("second") }),
    ].map(outcomeOf);
    await alice.lock.releaseLock(DOC);
    assert.deepEqual([await committed, await written, await storedText(bob), await ownerNow()], ["ok", "ok", "second", ""]);
  }),
);

test(
  "readsAndUnguardedWrites_followAHeldBackCommit",
  behindACall(async ({ alice }) => {
    alice.lock.commitLock({ ...DOC, storage: textOf("first") });
    const first = storedText(alice);
    alice.storage.setChannelMetadata({ channel: DOC.channel, data: textOf("second") });
    assert.deepEqual(await Promise.all([first, storedText(alice)]), ["first", "second"]);
  }),
);

test(
  "releasesBehindAHeldBackWrite_doNotOvertakeTheAcquiresBetweenThem",
  inWorld(async (world) => {
    const { lock, storage } = await (await world.page()).loggedIn();
    outcomeOf(lock.commitLock(LOCK));
    outcomeOf(storage.setChannelMetadata({ ...LOCK, data: textOf("text") }));
    const ops = ["releaseLock", "acquireLock", "releaseLock", "acquireLock", "releaseLock"];
    for (const op of ops) outcomeOf(lock[op](LOCK));
    await turn();
    await world.last.reply(world.last.expect("commitLock"));
    for (const op of ["setChannelMetadata", ...ops]) world.last.expect(op);
  }),
);

test(
  "pageThatIsLeft_sendsItsHeldBackCalls",
  inWorld(async (world) => {
    const page = await world.page();
    const rtm = await page.loggedIn();
    [rtm.lock.setLock(LOCK), rtm.lock.commitLock(LOCK), rtm.lock.removeLock(LOCK)].forEach(outcomeOf);
    await turn();
    world.last.expect("setLock");
    world.last.expectNothing();
    page.fire("pagehide", { persisted: false });
    await turn();
    for (const op of ["commitLock", "removeLock"]) world.last.expect(op);
  }),
);

test(
  "refusedPing_behindAQueuedAcquire_isRepeatedAfterAPause",
  inWorld(async (world) => {
    const rtm = await (await world.page()).loggedIn();
    [rtm.lock.acquireLock({ ...LOCK, retry: true }), rtm.lock.removeLock(LOCK)].forEach(outcomeOf);
    await turn();
    world.last.expect("acquireLock");
    await world.last.refuse(world.last.expect("ping"), RATE_LIMITED);
    world.last.expectNothing();
    await world.time.advance(2000);
    await world.last.reply(world.last.expect("ping"));
    world.last.expect("removeLock");
  }),
);

for (const op of ["removeLock", "removeChannel"])
  test(
    `acquire_whoseOutcomeIsUnknownOnlyAfter_${op}_isRetriedWithoutCreatingTheLock`,
    inWorld(async (world) => {
      const rtm = await (await world.page()).loggedIn({}, { guardsRemovals: true });
      const acquired = outcomeOf(rtm.lock.acquireLock({ ...LOCK, create: true, retry: true }));
      outcomeOf(op === "removeLock" ? rtm.lock.removeLock(LOCK) : rtm.removeChannel(LOCK.channel));
      await turn();
      const acquire = world.last.expect("acquireLock", { create: true });
      await world.last.reply(world.last.expect("ping"));
      await world.last.reply(world.last.expect(op));

      await world.last.refuse(acquire, OUTCOME_UNKNOWN);
      await world.time.advance(2000);

      const retry = world.last.received.find(({ id }) => id === acquire.id);
      assert.ok(!retry.create);
      await world.last.refuse(retry, -14008);
      assert.notEqual(await acquired, "ok");
    }),
  );

test("randomCalls_withRandomRefusals_leaveWhatTheyLeaveInTheirOrder", () =>
  forEachSeed(ORDER_SEEDS, (seed) => new OrderSimulation(seed, sdkOfPage, process.env.RTM_TRACE && console.log).run()));

/** Carol makes these calls, and the connection breaks before she gets any reply. */
const withLostReplies = (name, story) =>
  test(
    name,
    inMemory(async ({ service, advance, bob }) => {
      let dropsReplies = false;
      class Line extends service.WebSocket {
        deliver(frame) {
          if (!dropsReplies) super.deliver(frame);
        }
      }
      const carol = await service.login("carol", { WebSocket: Line });
      const { channel } = DOC;
      const set = (rtm, values) =>
        rtm.storage.setChannelMetadata({ channel, data: Object.entries(values).map(([key, value]) => ({ key, value })) });
      async function run(makeCalls, meanwhile) {
        dropsReplies = true;
        const calls = makeCalls().map(outcomeOf);
        await advance(100);
        await service.disconnect("carol");
        dropsReplies = false;
        await meanwhile?.();
        await service.reconnect("carol");
        await advance(8000);
        for (const call of calls) assert.equal(await call, "ok");
        const { metadata } = await bob.storage.getChannelMetadata({ channel });
        return Object.fromEntries(Object.entries(metadata).map(([key, { value }]) => [key, value]));
      }
      await story({ service, carol, bob, channel, set, run });
    }),
  );

withLostReplies("write_whoseRefusalWasLost_overwritesNoLaterOne", async ({ service, carol, set, run }) => {
  service.refuseNext("setChannelMetadata", RATE_LIMITED);
  const writes = () => [{ a: "1" }, { a: "2", b: "2" }, { b: "3" }].map((values) => set(carol, values));
  assert.deepEqual(await run(writes), { a: "2", b: "3" });
});

withLostReplies("removalOfAllKeys_whoseRefusalWasLost_sparesALaterWrite", async ({ service, carol, channel, set, run }) => {
  service.refuseNext("removeChannelMetadata", RATE_LIMITED);
  assert.deepEqual(await run(() => [carol.storage.removeChannelMetadata({ channel }), set(carol, { a: "2" })]), { a: "2" });
});

withLostReplies("update_thatFailedBehindAWriteWhoseRefusalWasLost_isRepeated", async ({ service, carol, channel, set, run }) => {
  service.refuseNext("setChannelMetadata", RATE_LIMITED);
  const writes = () => [set(carol, { a: "1" }), carol.storage.updateChannelMetadata({ channel, data: [{ key: "a", value: "2" }] })];
  assert.deepEqual(await run(writes), { a: "2" });
});

withLostReplies("write_thatIsRefusedAgainWhenItIsResent_overwritesNoLaterOne", async ({ service, carol, set, run }) => {
  const refuse = () => service.refuseNext("setChannelMetadata", RATE_LIMITED);
  refuse();
  assert.deepEqual(await run(() => [set(carol, { a: "1" }), set(carol, { a: "2" })], refuse), { a: "2" });
});

withLostReplies("guardedWrite_thatHasOvertaken_isRepeatedBeforeTheRelease", async ({ service, carol, run }) => {
  await carol.lock.acquireLock({ ...DOC, create: true });
  service.refuseNext("setChannelMetadata", RATE_LIMITED);
  const writes = () => ["1", "2"].map((value) => carol.storage.setChannelMetadata({ ...DOC, data: textOf(value) }));
  assert.deepEqual(await run(writes, () => void carol.lock.releaseLock(DOC)), { text: "2" });
});

withLostReplies("write_whoseRefusalWasLost_overwritesNoLaterCommit", async ({ service, carol, set, run }) => {
  await carol.lock.acquireLock({ ...DOC, create: true });
  service.refuseNext("setChannelMetadata", RATE_LIMITED);
  assert.deepEqual(await run(() => [set(carol, { text: "1" }), carol.lock.commitLock({ ...DOC, storage: textOf("2") })]), { text: "2" });
});

withLostReplies("commit_whoseRefusalWasLost_overwritesNoLaterWrite", async ({ service, carol, set, run }) => {
  await carol.lock.acquireLock({ ...DOC, create: true });
  service.refuseNext("commitLock", RATE_LIMITED);
  assert.deepEqual(await run(() => [carol.lock.commitLock({ ...DOC, storage: textOf("1") }), set(carol, { text: "2" })]), { text: "2" });
});

withLostReplies("write_ofOtherKeysThanAnOvertakenOne_isNotRepeated", async ({ service, carol, bob, set, run }) => {
  service.refuseNext("setChannelMetadata", RATE_LIMITED);
  const writes = () => [set(carol, { a: "1" }), set(carol, { b: "2" })];
  assert.deepEqual(await run(writes, () => set(bob, { b: "bob" })), { a: "1", b: "bob" });
});

for (const isThrottled of [false, true]) {
  withLostReplies(`writes_thatRanInOrder_areNotRepeated${isThrottled ? "_althoughAResendIsThrottled" : ""}`, async (world) => {
    const { service, carol, bob, set, run } = world;
    async function meanwhile() {
      await set(bob, { a: "bob" });
      if (isThrottled) service.refuseNext("setChannelMetadata", RATE_LIMITED);
    }
    assert.deepEqual(await run(() => [set(carol, { a: "1" }), set(carol, { a: "2" })], meanwhile), { a: "bob" });
  });
}
