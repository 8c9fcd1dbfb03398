// SPDX-License-Identifier: Apache-2.0
/** Tests an app that creates its own client in `locks.js`, whatever that client's URL and token are. Run it with `node --test`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { LockService } from "rtm-locks/testing";

const seat = { channel: "room", lockName: "seat-12", create: true };

const service = new LockService();
globalThis.WebSocket = service.WebSocket;
// A static import would load the app before the line above has run.
const { rtm } = await import("./locks.js");

test("the app's client reaches the in-memory service", async (t) => {
  t.after(service.stop);
  const grant = await rtm.lock.acquireLock(seat);
  await service.revoke(seat);
  assert.ok(grant.signal.aborted);
});
