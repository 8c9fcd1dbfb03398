// SPDX-License-Identifier: Apache-2.0
/** What a client tells its app after a reconnect, a logout or a call in the form of another SDK. @format */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createReportedLosses } from "../../main/js/session/reported-losses.js";
import { DOC, inMemory, sleep } from "./support/in-memory.js";

const NEW_DOC = { ...DOC, create: true };

test(
  "lockLost_firesOnceForEachGrant_whateverTheServiceRepeats",
  inMemory(async ({ service, alice }) => {
    const lostTokens = [];
    alice.addEventListener("lockLost", ({ fencingToken }) => lostTokens.push(fencingToken));
    const tokens = [];
    for (let round = 0; round < 2; round++) {
      tokens.push((await alice.lock.acquireLock(NEW_DOC)).fencingToken);
      await service.revoke(DOC);
    }
    await alice.lock.acquireLock(NEW_DOC);

    await service.disconnect("alice");
    await service.reconnect("alice");

    assert.deepEqual(lostTokens, tokens);
  }),
);

test("lossOfThePreviousPage_isNoNews_ifThisPageInheritsALaterGrant", () => {
  const losses = createReportedLosses();
  losses.onNewPage([{ ...DOC, fencingToken: 6 }]);

  assert.deepEqual([losses.add({ ...DOC, fencingToken: 5 }), losses.add({ ...DOC, fencingToken: 6 })], [false, true]);
});

test(
  "logout_endsEveryWait_withItsCause",
  inMemory(async ({ advance, alice, bob }) => {
    await bob.lock.acquireLock(NEW_DOC);
    const other = { ...NEW_DOC, lockName: "8" };
    await bob.lock.acquireLock(other);
    const calls = [
      alice.lock.acquireLock({ ...other, retry: true }),
      alice.lock.withLock(DOC, assert.fail),
      alice.lock.withLock(DOC, assert.fail),
      alice.locks(DOC.channel).request(DOC.lockName, assert.fail),
    ].map((call) => call.catch(({ errorCode, detail, retryable }) => [errorCode, detail?.cause, retryable]));
    await advance(100);

    await alice.logout();

    assert.deepEqual(await Promise.all(calls), Array(4).fill([-14007, "LOGOUT", false]));
  }),
);

for (const option of ["ifAvailable", "steal"]) {
  test(
    `logout_isNotTakenForAnotherOwner: ${option}`,
    inMemory(async ({ service, advance, alice }) => {
      const locks = alice.locks(DOC.channel);
      if (option === "steal") locks.request(DOC.lockName, () => new Promise(() => {})).catch(() => {});
      await advance(100);
      await service.disconnect("alice");
      const outcome = locks.request(DOC.lockName, { [option]: true }, () => "called").catch(({ detail }) => detail?.cause);
      await advance(100);

      alice.logout();
      await advance(5000);

      assert.equal(await outcome, "LOGOUT");
    }),
  );
}

test(
  "setLock_whoseRefusalIsLost_doesNotUndoALaterOne",
  inMemory(async ({ service, advance, look }) => {
    let dropsReplies = false;
    class Line extends service.WebSocket {
      deliver(frame) {
        if (!dropsReplies) super.deliver(frame);
      }
    }
    const carol = await service.login("carol", { WebSocket: Line });
    dropsReplies = true;
    service.refuseNext("setLock", -10021);
    const calls = [20, 30].map((ttl) => carol.lock.setLock({ ...DOC, ttl, ifExists: "update" }));
    await advance(100);
    await service.disconnect("carol");
    dropsReplies = false;

    await service.reconnect("carol");
    await Promise.all(calls);
    await advance(100);

    assert.equal((await look()).ttl, 30);
  }),
);

test(
  "webLockRequest_isNotOvertakenByALaterOneOfTheNextOwner_evenIfRepliesAreSlow",
  inMemory(async ({ service, advance, bob }) => {
    class SlowLine extends service.WebSocket {
      deliver(frame) {
        setTimeout(() => super.deliver(frame), 50);
      }
    }
    const pages = { A: service.client("carol", { WebSocket: SlowLine }), B: bob };
    const served = [];
    const request = (page, work) => pages[page].locks(DOC.channel).request(DOC.lockName, work);
    request("A", () => sleep(1000));
    for (const page of "BAB") {
      await advance(150);
      request(page, () => served.push(page));
    }
    await advance(2000);

    assert.equal(served.join(""), "BAB");
  }),
);

test(
  "agorasForms_haveTheirFields",
  inMemory(async ({ service, alice }) => {
    const links = [];
    const carol = service.client("carol");
    carol.addEventListener("linkState", (link) => link.currentState === "CONNECTED" && links.push([link.isResumed, link.serviceType]));
    await carol.login();
    await service.disconnect("carol");
    await service.reconnect("carol");
    assert.deepEqual(links.flat(), [false, "MESSAGE", true, "MESSAGE"]);

    assert.deepEqual([(await alice.subscribe("c")).channelName, (await alice.unsubscribe("c")).channelName], ["c", "c"]);

    await alice.storage.setChannelMetadata("c", "MESSAGE", [{ key: "flag" }]);
    assert.equal((await alice.storage.getChannelMetadata("c", "MESSAGE")).metadata.flag.value, "");
    for (const item of [{ value: undefined }, { val: "text" }]) {
      await assert.rejects(alice.storage.setChannelMetadata("c", "MESSAGE", [{ key: "k", ...item }]), { errorCode: -10014 });
    }
  }),
);
