// SPDX-License-Identifier: Apache-2.0
/** Tests a network outage without waiting for it: with `fakeTimers`, time moves only in `service.advance`. Run it with `node --test`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { LockService } from "rtm-locks/testing";

const seat = { channel: "room", lockName: "seat-12", create: true };

test("the next one has the seat ten seconds after the network broke", async (t) => {
  const service = new LockService({ fakeTimers: true });
  t.after(service.stop);
  const [alice, bob] = await Promise.all([service.login("alice"), service.login("bob")]);
  await alice.lock.acquireLock(seat);
  const waiting = bob.lock.acquireLock({ ...seat, retry: true });

  await service.disconnect("alice");
  await service.advance(10_000);

  assert.equal((await waiting).owner, "bob");
});
