// SPDX-License-Identifier: Apache-2.0
// rights.test.js: node --test
import assert from "node:assert/strict";
import { test } from "node:test";
import { LockService } from "rtm-locks/testing";

test("a student cannot revoke", async (t) => {
  const service = new LockService({ allow: { bob: ["class=subscribe,get,acquire,release"] } });
  t.after(service.stop);
  const bob = await service.login("bob");
  await assert.rejects(bob.lock.revokeLock({ channel: "class", lockName: "stage" }), { errorCode: -14010 });
});
