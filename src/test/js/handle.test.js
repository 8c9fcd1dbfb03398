// SPDX-License-Identifier: Apache-2.0
/** The handle of a page: the rows of the tables in editing.js, departure.js and public-state.js. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { HANDLE_PORT } from "../../main/js/api/handle-port.js";
import { lockHandle } from "../../main/js/handle.js";
import { DOC, inMemory, sleep } from "./support/in-memory.js";

const BUSY = { ...DOC, create: true };
const WAIT = { ...BUSY, retry: true };

/** An editor whose backend takes 300 ms. `log` says what it has done. */
function editor(rtm, options) {
  const log = [];
  const slowly = (what) => async ({ signal }) => {
    await sleep(300);
    log.push(signal.aborted ? `${what} too late` : what);
  };
  const callbacks = { load: slowly("load"), save: slowly("save"), onConflict: () => log.push("conflict") };
  const onLost = (reason) => log.push(reason.detail?.cause ?? reason.errorCode ?? reason.message);
  const all = { ...DOC, ...callbacks, onLost, ...options };
  const handle = lockHandle(rtm, all);
  const statuses = [];
  handle.subscribe(({ status }) => status === statuses.at(-1) || statuses.push(status));
  return { handle, log, statuses, options: all };
}

const causeOf = ({ state }) => state.lost?.detail.cause;

test("handle_waits_loads_savesByItself_andReleases", inMemory(async ({ advance, alice, bob, ownerNow }) => {
  const bobs = await bob.lock.acquireLock(BUSY);
  const { handle, log, statuses } = editor(alice, { saveAfterMs: 1000 });
  await advance(500);
  assert.equal(handle.state.position, 1);
  await bob.lock.releaseLock(bobs);
  await advance(500);
  handle.touch();
  await advance(900);
  handle.touch();
  await advance(1200);
  assert.deepEqual([log, handle.state.unsaved], [["load"], true]);
  await advance(200);
  assert.deepEqual([log, handle.state.unsaved], [["load", "save"], false]);
  handle.touch();
  const released = handle.release();
  await advance(299);
  assert.equal(await ownerNow(), "alice");
  await advance(1);
  assert.deepEqual([await released, await ownerNow(), log], [true, "", ["load", "save", "save"]]);
  assert.deepEqual(statuses, ["pending", "waiting", "pending", "held", "ending", "idle"]);
}));

/** By release: what its client offers to a handle. MixedSdkSuite runs the real files of the previous one. */
const EARLIER_PORTS = {
  "0.2.0": ({ listeners: { authorized, hidden, logout } }) => ({ listeners: { authorized, hidden, logout } }),
  "0.3.0": ({ listeners, isOnline, writers }) => ({ listeners, isOnline, writers: { ...writers, register: undefined } }),
};

for (const [release, partsOf] of Object.entries(EARLIER_PORTS)) {
  test(`handle_worksWithTheCachedClientOf ${release}`, inMemory(async ({ advance, alice, ownerNow }) => {
    const { keep, grants, isEnded, now, LockLostError, refusal, waitsForItself, ...rest } = alice.lock[HANDLE_PORT]();
    const port = { keep, grants, isEnded, now, LockLostError, refusal, waitsForItself, ...partsOf(rest) };
    alice.lock[HANDLE_PORT] = () => port;
    const { handle, log } = editor(alice, { saveAfterMs: 1000 });
    await advance(500);
    handle.touch();
    await advance(1400);
    assert.deepEqual([await ownerNow(), log], ["alice", ["load", "save"]]);
    handle.update(null);
    await advance(100);
    assert.equal(await ownerNow(), "");
  }));
}

test("handle_thatIsOffOrManual_sendsNothing_untilTheFirstEdit", inMemory(async ({ advance, alice, ops }) => {
  const off = lockHandle(alice, null);
  off.touch();
  assert.deepEqual([await off.acquire(), await off.release(), off.state.lock], [null, true, null]);
  const { handle } = editor(alice, { manual: true, load: undefined });
  await advance(1000);
  assert.deepEqual(ops(), []);
  handle.touch();
  await advance(1);
  assert.deepEqual([handle.status, handle.state.unsaved], ["held", true]);
}));

test("editsBeforeTheEndOfALoad_areAConflict_whichGetsTheLatestText", inMemory(async ({ advance, alice }) => {
  let text = "";
  const drafts = [];
  const load = () => sleep(300).then(() => (text = "loaded"));
  const { handle, log } = editor(alice, { manual: true, load, onConflict: () => drafts.push(text) });
  for (const letter of "abc") {
    text += letter;
    handle.touch();
    await advance(100);
  }
  assert.deepEqual([drafts, text, handle.state.error.detail.cause, log], [["a", "ab", "abc"], "loaded", "CONFLICT", []]);
  handle.touch();
  handle.release();
  await advance(300);
  assert.deepEqual([log, handle.state.error], [["save"], undefined]);
}));

test("isCurrent_thatSaysYes_keepsWhatIsTypedMeanwhile_andSkipsTheLoad", inMemory(async ({ advance, alice }) => {
  const { handle, log } = editor(alice, { manual: true, isCurrent: () => sleep(300).then(() => true) });
  handle.touch();
  await advance(200);
  handle.touch();
  const released = handle.release();
  await advance(1000);
  assert.deepEqual([await released, log, handle.state.error], [true, ["save"], undefined]);
}));

for (const [name, options, expected] of [["aLoad", {}, ["conflict", "load"]], ["noLoad", { load: undefined }, ["CONFLICT"]]])
  test(`isCurrent_thatSaysNo_with_${name}_savesNothing`, inMemory(async ({ advance, alice, ownerNow }) => {
    const { handle, log } = editor(alice, { manual: true, isCurrent: () => sleep(300).then(() => false), ...options });
    handle.touch();
    const released = handle.release();
    await advance(1000);
    assert.deepEqual([await released, log, handle.state.error.detail.cause, await ownerNow()], [false, expected, "CONFLICT", ""]);
  }));

test("loadOfAGrantThatWasLost_endsBeforeTheUserCanType", inMemory(async ({ service, advance, alice }) => {
  const delays = [10_000, 100];
  const { handle } = editor(alice, { load: () => sleep(delays.shift()) });
  await advance(100);
  await service.revoke(DOC);
  await advance(9800);
  assert.equal(handle.status, "pending");
  await advance(300);
  assert.deepEqual([handle.status, delays], ["held", []]);
}));

test("editsThatAreGivenUp_withoutOnLost_goToTheConsole", inMemory(async ({ advance, alice, context }) => {
  const { mock } = context.mock.method(console, "warn", () => {});
  const { handle } = editor(alice, { load: undefined, onLost: undefined, save: () => Promise.reject(new Error("no backend")) });
  handle.touch();
  handle.update(null);
  await advance(10_000);
  assert.deepEqual(mock.calls.map((call) => call.arguments[0].detail.cause), ["NOT_SAVED"]);
}));

test("conflict_withoutItsCallback_goesToOnLost", inMemory(async ({ advance, alice }) => {
  const { handle, log } = editor(alice, { manual: true, onConflict: undefined });
  handle.touch();
  await advance(300);
  assert.deepEqual(log, ["CONFLICT", "load"]);
}));

test("release_whileOffline_resolvesWithin30Seconds", inMemory(async ({ service, advance, alice }) => {
  const { handle, log } = editor(alice, { save: () => new Promise(() => {}) });
  await advance(300);
  await service.disconnect("alice");
  handle.touch();
  handle.release().then((isSaved) => log.push(isSaved));
  await advance(30_010);
  assert.deepEqual(log.slice(-2), ["NOT_SAVED", false]);
}));

test("expiresAt_isSetFromTheGrantOn_andFollowsAnExtension", inMemory(async ({ advance, alice, bob }) => {
  const { handle } = editor(alice);
  const minutesLeft = () => Math.round((handle.state.expiresAt - Date.now()) / 60_000);
  for (const minutes of [10, 20]) {
    await bob.lock.setLock({ ...DOC, ifExists: "update", maxHoldSeconds: 60 * minutes, renewable: false });
    await advance(1000);
    assert.deepEqual([minutesLeft(), handle.state.endsAt], [minutes, undefined]);
  }
}));

test("expiresAt_followsARenewalByTheApp", inMemory(async ({ advance, alice }) => {
  const { handle } = editor(alice, { maxHoldSeconds: 600 });
  await advance(300_000);
  await alice.lock.acquireLock({ ...DOC, maxHoldSeconds: 600 });
  await advance(1);
  assert.equal(Math.round((handle.state.expiresAt - Date.now()) / 60_000), 10);
}));

test("release_whilePending_savesWhatWasTyped", inMemory(async ({ advance, alice, ownerNow }) => {
  const { handle, log } = editor(alice, { manual: true, wait: false, load: undefined });
  handle.acquire();
  handle.touch();
  const released = handle.release();
  await advance(300);
  assert.deepEqual([await released, log, await ownerNow()], [true, ["save"], ""]);
}));

test("handle_thatDoesNotWait_isRefused_whichIsNoLoss", inMemory(async ({ advance, alice, bob }) => {
  await bob.lock.acquireLock(BUSY);
  const { handle, log } = editor(alice, { manual: true, wait: false });
  const acquired = handle.acquire();
  handle.touch();
  await advance(1);
  const { status, unsaved, lost, error } = handle.state;
  assert.deepEqual([await acquired, log, status, unsaved, lost, error.detail.owner], [null, ["BUSY"], "idle", false, undefined, "bob"]);
}));

test("release_whileWaiting_leavesTheQueue", inMemory(async ({ advance, alice, bob, look }) => {
  await bob.lock.acquireLock(BUSY);
  const { handle } = editor(alice);
  const acquired = handle.acquire();
  await advance(500);
  await handle.release();
  assert.deepEqual([await acquired, (await look()).waiters], [null, 0]);
}));

test("update_changesTheNoteInPlace_andEqualOptionsCostNothing", inMemory(async ({ advance, alice, bob, ops, look }) => {
  const { handle, options } = editor(alice, { note: "one", maxHoldSeconds: 100 });
  await advance(10_000);
  lockHandle(bob, DOC);
  await advance(500);
  const { state } = handle;
  ops();
  handle.update({ ...options });
  await advance(1);
  assert.deepEqual([ops(), handle.state === state], [[], true]);
  for (const note of ["two", undefined]) {
    handle.update({ ...options, note });
    await advance(1);
    const now = await look();
    assert.deepEqual([now.fencingToken, now.note], [state.grant.fencingToken, note]);
    assert.ok(now.endsInMs < 90_000);
  }
}));

test("update_toAnotherLock_savesTheFormerOneWithItsOwnCallback", inMemory(async ({ advance, alice, ownerNow }) => {
  const { handle, log } = editor(alice);
  await advance(300);
  handle.touch();
  handle.update({ ...DOC, lockName: "8", save: () => log.push("the wrong save") });
  assert.deepEqual([handle.state.lock.lockName, handle.state.grant], ["8", null]);
  await advance(300);
  assert.deepEqual([log, await ownerNow(), handle.status], [["load", "save"], "", "held"]);
}));

test("componentThatMountsTwice_orReplacesAnother_keepsTheLock_andLoadsAfterTheLastSave", inMemory(async ({ advance, alice, bob, ops }) => {
  const first = editor(alice);
  await advance(300);
  lockHandle(bob, DOC);
  ops();
  first.handle.update(null);
  first.handle.update(first.options);
  first.handle.touch();
  first.handle.update(null);
  const second = lockHandle(alice, { ...DOC, load: () => first.log.push("the next load") });
  await advance(1000);
  assert.deepEqual([first.log, second.status, ops()], [["load", "save", "the next load"], "held", []]);
}));

test("idleOwner_releasesOnlyForAWaiter_afterAWarning_andSavesFirst", inMemory(async ({ advance, alice, bob, ownerNow }) => {
  const { handle, log } = editor(alice, { idleMs: 10_000, idleWarningMs: 3000 });
  await advance(60_000);
  assert.deepEqual([handle.status, handle.state.endsAt], ["held", undefined]);
  lockHandle(bob, DOC);
  await advance(500);
  assert.equal(handle.state.endCause, "IDLE");
  handle.touch();
  assert.equal(handle.state.endsAt, undefined);
  const touchedAt = Date.now();
  await advance(7010);
  assert.ok(Math.abs(handle.state.endsAt - touchedAt - 10_000) <= 1);
  await advance(3000);
  assert.deepEqual([handle.status, await ownerNow()], ["ending", "alice"]);
  await advance(300);
  assert.deepEqual([handle.status, causeOf(handle), await ownerNow(), log], ["idle", "IDLE", "bob", ["load", "save", "IDLE"]]);
}));

test("failingSave_keepsAnIdleOwnersLock_butNotOneThatIsReleased", inMemory(async ({ advance, alice, bob, ownerNow }) => {
  const { handle, log } = editor(alice, { idleMs: 1000, save: () => Promise.reject(new Error("no backend")) });
  await advance(300);
  handle.touch();
  lockHandle(bob, DOC);
  await advance(60_000);
  assert.deepEqual([await ownerNow(), handle.state.error.message], ["alice", "no backend"]);
  const released = handle.release();
  await advance(10_000);
  assert.deepEqual([await released, await ownerNow(), log], [false, "bob", ["load", "NOT_SAVED"]]);
}));

test("saveThatHangs_doesNotKeepTheLockForEver", inMemory(async ({ advance, alice, ownerNow }) => {
  const { handle } = editor(alice, { save: () => new Promise(() => {}) });
  await advance(300);
  handle.touch();
  const released = handle.release();
  await advance(30_010);
  assert.deepEqual([await released, await ownerNow()], [false, ""]);
}));

for (const [who, expected] of Object.entries({ nobody: ["save"], bob: ["conflict", "load"] }))
  test(`editorThatWasOffline_with_${who}_inBetween`, inMemory(async ({ service, advance, alice, bob }) => {
    const { handle, log } = editor(alice, { saveAfterMs: 1000 });
    await advance(300);
    await service.disconnect("alice");
    await advance(9000);
    handle.touch();
    await advance(21_000);
    assert.deepEqual([handle.status, handle.state.unsaved], ["pending", true]);
    if (who === "bob") await bob.lock.withLock(DOC, () => {});
    await service.reconnect("alice");
    await advance(3000);
    assert.deepEqual([log, handle.state.unsaved], [["load", "UNCERTAIN", ...expected], false]);
    assert.equal(handle.state.grant.changedHands, who === "bob");
  }));

test("takeOver_withANotice_isSavedInTime_andCanBeWithdrawn", inMemory(async ({ advance, alice, bob, ownerNow }) => {
  const { handle, log } = editor(alice);
  await advance(300);
  const bobs = lockHandle(bob, DOC);
  handle.touch();
  bobs.takeOver({ noticeSeconds: 10 });
  await advance(1000);
  assert.deepEqual([log, handle.status, handle.state.endCause, bobs.state.takingOver], [["load", "save"], "held", "REVOKED", true]);
  bobs.cancelTakeOver();
  await advance(20_000);
  assert.deepEqual([handle.status, handle.state.endsAt, bobs.state.position], ["held", undefined, 1]);
  bobs.takeOver({ noticeSeconds: 10 });
  await advance(5000);
  handle.touch();
  await advance(3000);
  assert.equal(handle.status, "ending");
  await advance(2000);
  assert.deepEqual([log, await ownerNow(), bobs.state.takingOver], [["load", "save", "save", "REVOKED"], "bob", false]);
}));

test("refusedTakeOver_isAnError_andKeepsThePlace", inMemory(async ({ service, advance, alice, bob }) => {
  await bob.lock.acquireLock(BUSY);
  const { handle, log } = editor(alice);
  await advance(500);
  service.refuseNext("changeWait", -14010);
  handle.takeOver(new Event("click"));
  await advance(500);
  const { status, position, error, lost, takingOver } = handle.state;
  assert.deepEqual([status, position, error.errorCode, lost, takingOver, log], ["waiting", 1, -14010, undefined, false, []]);
}));

test("takeOver_ofAHandleThatDoesNotWait_waitsForItsNotice", inMemory(async ({ advance, alice, bob }) => {
  await bob.lock.acquireLock(BUSY);
  const { handle } = editor(alice, { manual: true, wait: false });
  handle.takeOver({ noticeSeconds: 3 });
  await advance(4000);
  assert.equal(handle.status, "held");
}));

test("takeOver_endsWithItsHandle_whileAnotherOneGoesOnWaiting", inMemory(async ({ advance, alice, bob, look }) => {
  await bob.lock.acquireLock(BUSY);
  const [toolbar, dialog] = [lockHandle(alice, DOC), lockHandle(alice, DOC)];
  dialog.takeOver({ noticeSeconds: 3 });
  await advance(1000);
  dialog.update(null);
  await advance(5000);
  assert.deepEqual([toolbar.status, toolbar.state.takingOver, (await look()).owner], ["waiting", false, "bob"]);
}));

test("ownLock_movesToAnotherTab_asSoonAsItIsSaved", inMemory(async ({ service, advance, alice }) => {
  const { handle, log } = editor(alice);
  await advance(300);
  handle.touch();
  const otherTab = lockHandle(service.client("alice"), { ...DOC, load: () => log.push("the other tab loads") });
  otherTab.takeOver({ own: true, noticeSeconds: 30 });
  await advance(2000);
  assert.deepEqual([log, otherTab.status, handle.status], [["load", "save", "the other tab loads"], "held", "waiting"]);
}));

test("give_savesFirst_andWaitsAgain", inMemory(async ({ advance, alice, bob, ownerNow }) => {
  const { handle, log } = editor(alice);
  await advance(300);
  await assert.rejects(handle.give("bob"), ({ detail }) => detail.cause === "NOT_WAITING");
  bob.lock.acquireLock(WAIT);
  handle.touch();
  handle.give("bob");
  await advance(2000);
  assert.deepEqual([log, await ownerNow(), handle.status], [["load", "save"], "bob", "waiting"]);
}));

test("logout_waitsForTheLastSave_andTheNextLoginAsksAgain", inMemory(async ({ advance, alice }) => {
  const { handle, log } = editor(alice);
  await advance(300);
  handle.touch();
  alice.logout();
  await advance(5000);
  assert.deepEqual([log, handle.status, alice.linkState], [["load", "save", "LOGOUT"], "idle", "IDLE"]);
  await alice.login();
  await advance(500);
  assert.equal(handle.status, "held");
}));

test("missingRight_stopsAHandle_untilTheTokenIsRenewed", inMemory(async ({ service, advance, alice, ops }) => {
  service.refuseNext("acquireLock", -14010);
  const { handle } = editor(alice);
  await advance(10_000);
  assert.deepEqual([handle.status, handle.state.error.errorCode, ops()], ["idle", -14010, ["acquireLock"]]);
  await alice.renewToken("with the right");
  await advance(500);
  assert.deepEqual([handle.status, handle.state.error], ["held", undefined]);
}));

test("failingLoad_releasesTheLock", inMemory(async ({ advance, alice, ownerNow }) => {
  const { handle, log } = editor(alice, { load: () => Promise.reject(new Error("no backend")) });
  await advance(1);
  assert.deepEqual([handle.status, log, await ownerNow()], ["idle", ["no backend"], ""]);
}));

for (const isOffline of [false, true])
  test(`deadline_${isOffline ? "thatPassesOffline_" : ""}isNotTakenAgain`, inMemory(async ({ service, advance, alice, bob, ownerNow }) => {
    await bob.lock.setLock({ ...DOC, maxHoldSeconds: 40, renewable: false });
    const { handle } = editor(alice);
    await advance(11_000);
    assert.equal(handle.state.endCause, "DEADLINE");
    if (isOffline) await service.disconnect("alice");
    await advance(40_000);
    await service.reconnect("alice");
    await advance(5000);
    assert.deepEqual([handle.status, causeOf(handle), await ownerNow()], ["idle", "DEADLINE", ""]);
  }));

test("deadline_thatIsSetAfterTheGrant_isNotTakenAgain", inMemory(async ({ advance, alice, bob, ownerNow }) => {
  const { handle } = editor(alice);
  await advance(1000);
  await bob.lock.setLock({ ...DOC, ifExists: "update", maxHoldSeconds: 5, renewable: false });
  await advance(8000);
  assert.deepEqual([handle.status, causeOf(handle), await ownerNow()], ["idle", "DEADLINE", ""]);
}));

test("seat_whoseNextGrantCrossesItsDeadline_isNotReservedAnew", inMemory(async ({ service, advance, alice, bob, ownerNow }) => {
  const { handle } = editor(alice, { keepSeconds: 10, maxHoldSeconds: 10 });
  await advance(1000);
  const bobs = await bob.lock.acquireLock({ ...BUSY, takeOver: {} });
  await advance(7000);
  await service.freeze("alice");
  await bob.lock.releaseLock(bobs);
  await advance(2000);
  await service.thaw("alice");
  await advance(1000);
  assert.deepEqual([handle.status, causeOf(handle), await ownerNow()], ["idle", "DEADLINE", ""]);
}));

test("seat_staysReservedWhenItsPageCloses_alsoBeforeTheReply_butNotAfterRelease", inMemory(async ({ advance, alice, ownerNow }) => {
  const seat = { ...DOC, keepSeconds: 900 };
  const end = alice.lock.keepLock(seat, () => {});
  await undefined;
  end();
  await advance(1);
  assert.equal(await ownerNow(), "alice");
  const handle = lockHandle(alice, seat);
  await handle.acquire();
  handle.update(null);
  await advance(1);
  assert.equal(await ownerNow(), "alice");
  handle.update(seat);
  await handle.acquire();
  await handle.release();
  assert.equal(await ownerNow(), "");
}));

test("closingPageWithoutSave_staysForTheTicketThatItAsksFor", inMemory(async ({ advance, alice, ownerNow }) => {
  const handle = lockHandle(alice, DOC);
  const grant = await handle.acquire();
  handle.update(null);
  grant.ticket();
  await advance(900);
  assert.equal(await ownerNow(), "alice");
  await advance(200);
  assert.equal(await ownerNow(), "");
}));

test("handleInAnotherMode_saysThatItWaitsForItsOwnPage", inMemory(async ({ advance, alice }) => {
  const reader = lockHandle(alice, { ...DOC, mode: "shared" });
  await reader.acquire();
  const writer = lockHandle(alice, DOC);
  assert.deepEqual([writer.status, writer.state.error.detail.cause], ["waiting", "WAITS_FOR_ITSELF"]);
  reader.release();
  await advance(1);
  assert.deepEqual([writer.status, writer.state.error], ["held", undefined]);
}));

test("idleOwnerWaiterAndWatcher_sendOnlyHeartbeats", inMemory(async ({ advance, alice, bob, ops }) => {
  await bob.lock.acquireLock({ ...BUSY, lockName: "8" });
  lockHandle(alice, DOC);
  lockHandle(alice, { ...DOC, lockName: "8" });
  alice.lock.owner({ ...DOC, withQueue: true }).subscribe(() => {});
  await advance(1000);
  ops();
  await advance(96_000);
  assert.deepEqual(ops(), []);
}));
