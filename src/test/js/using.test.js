// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { holdLock } from "../../main/js/using.js";
import { inWorld } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";

test("holdLock_endOfTheBlock_releasesTheLock_alsoWhenItWasLost", inWorld(async (world) => {
  const rtm = await (await world.page()).loggedIn();
  for (const [token, answer] of [[7, "reply"], [8, "refuse"]]) {
    const holding = holdLock(rtm, LOCK);
    await turn();
    await world.last.grant(world.last.expect("acquireLock", { retry: true }), token);
    const grant = await holding;
    const released = grant[Symbol.asyncDispose]();
    await turn();
    assert.ok(grant.signal.aborted);
    await world.last[answer](world.last.expect("releaseLock", { fencingToken: token }), -14006);
    assert.equal(await released, undefined);
  }
}));
