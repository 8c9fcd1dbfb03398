// SPDX-License-Identifier: Apache-2.0
/** Nothing reports a grant that has ended. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { lockHandle } from "../../main/js/handle.js";
import { DOC, inMemory } from "./support/in-memory.js";
import { inWorld } from "./support/page.js";
import { LOCK, turn } from "./support/scripted-server.js";

test("handle_isNotHeld_whenItsSignalAborts", inMemory(async ({ alice, service }) => {
  const handle = lockHandle(alice, DOC);
  let seen;
  (await handle.acquire()).signal.addEventListener("abort", () => (seen = handle.state));
  await service.revoke(DOC);
  assert.deepEqual([seen.status, seen.editable, seen.grant], ["pending", false, null]);
}));

test("handle_isNotHeld_afterAFreeze_beforeAnyTimerHasRun", inWorld(async (world) => {
  const handle = lockHandle(await (await world.page()).loggedIn(), LOCK);
  await turn();
  await world.last.grant(world.last.expect("acquireLock"), 7);
  assert.equal(handle.status, "held");
  world.time.freeze(60_000);
  assert.equal(handle.state.editable, false);
}));

for (const [call, start] of Object.entries({
  acquireLock: (rtm, report) => rtm.lock.acquireLock(LOCK).then(report, () => {}),
  withLock: (rtm, report) => rtm.lock.withLock(LOCK, report).catch(() => {}),
  keepLock: (rtm, report) => rtm.lock.keepLock(LOCK, (grant) => grant && report()),
  lockHandle: (rtm, report) => lockHandle(rtm, { ...LOCK, load: report }).subscribe(({ editable }) => editable && report()),
})) {
  test(`${call}_doesNotReportAGrantThatTheClientHasGivenBack`, inWorld(async (world) => {
    let reports = 0;
    start(await (await world.page()).loggedIn(), () => reports++);
    await turn();
    await world.last.grant(world.last.expect("acquireLock"), 7, { lockName: "another" });
    world.last.expect("releaseLock", { lockName: "another" });
    assert.equal(reports, 0);
  }));
}
