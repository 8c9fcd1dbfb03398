// SPDX-License-Identifier: Apache-2.0
/** The handle of a page: the rows of the tables in editing.js, save-wait.js and public-state.js. */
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
  const stored = { value: "" };
  const load = (grant) => slowly("load")(grant).then(() => ({ ...stored }));
  const save = (grant, { value }) => slowly("save")(grant).then(() => void (stored.value = value));
  const onLost = (reason) => log.push(reason.detail?.cause ?? reason.errorCode ?? reason.message);
  const all = { ...DOC, load, save, saveAfterMs: 60_000, onLost, ...options };
  const handle = lockHandle(rtm, all);
  handle.type = () => handle.edit((text = "") => `${text}x`);
  const statuses = [];
  handle.subscribe(({ status }) => status === statuses.at(-1) || statuses.push(status));
  return { handle, log, statuses, stored, options: all };
}

const causeOf = ({ state }) => state.lost?.detail.cause;

test("handle_waits_loads_savesByItself_andReleases", inMemory(async ({ advance, alice, bob, ownerNow }) => {
  const bobs = await bob.lock.acquireLock(BUSY);
  const { handle, log, statuses } = editor(alice, { saveAfterMs: 1000 });
  await advance(500);
  assert.equal(handle.state.position, 1);
  await bob.lock.releaseLock(bobs);
  await advance(500);
  handle.type();
  await advance(900);
  handle.type();
  await advance(1200);
  assert.deepEqual([log, handle.state.unsaved], [["load"], true]);
  await advance(200);
  assert.deepEqual([log, handle.state.unsaved], [["load", "save"], false]);
  handle.type();
  const released = handle.release();
  await advance(299);
  assert.equal(await ownerNow(), "alice");
  await advance(1);
  assert.deepEqual([await released, await ownerNow(), log], [true, "", ["load", "save", "save"]]);
  assert.deepEqual(statuses, ["pending", "waiting", "pending", "held", "ending", "idle"]);
}));

test("handle_thatIsOffOrManual_sendsNothing_untilTheFirstEdit", inMemory(async ({ advance, alice, ops }) => {
  const off = lockHandle(alice, null);
  off.touch();
  assert.deepEqual([await off.acquire(), await off.release(), off.state.lock], [null, true, null]);
  const { handle } = editor(alice, { manual: true, load: undefined });
  await advance(1000);
  assert.deepEqual(ops(), []);
  handle.type();
  await advance(1);
  assert.deepEqual([handle.status, handle.state.unsaved], ["held", true]);
}));

test("editsBeforeTheEndOfALoad_areAConflict_whoseDraftHasTheLatestText", inMemory(async ({ advance, alice }) => {
  const { handle, log, stored } = editor(alice, { manual: true });
  stored.value = "loaded";
  for (let i = 0; i < 3; i++) {
    handle.type();
    await advance(100);
  }
  const { drafts, value, error } = handle.state;
  assert.deepEqual([drafts.at(-1).value, value, error.detail.cause, log], ["xxx", "loaded", "CONFLICT", ["load", "CONFLICT"]]);
  handle.type();
  handle.release();
  await advance(300);
  assert.deepEqual([stored.value, handle.state.error], ["loadedx", undefined]);
}));

for (const name of ["isCurrent", "onConflict"])
  test(`optionOfAnAppThatKeepsItsText_isAnError: ${name}`, inMemory(async ({ advance, alice, ownerNow }) => {
    const { handle } = editor(alice, { [name]: () => true });
    await advance(1000);
    assert.deepEqual([handle.status, await ownerNow()], ["idle", ""]);
    assert.match(handle.state.error.message, new RegExp(`no option '${name}'`));
  }));

test("loadOfAGrantThatWasLost_endsBeforeTheUserCanType", inMemory(async ({ service, advance, alice }) => {
  const delays = [10_000, 100];
  const { handle } = editor(alice, { load: () => sleep(delays.shift()).then(() => ({ value: "" })) });
  await advance(100);
  await service.revoke(DOC);
  await advance(9800);
  assert.equal(handle.status, "pending");
  await advance(300);
  assert.deepEqual([handle.status, delays], ["held", []]);
}));

for (const [name, options] of Object.entries({ both: {}, load: { save: undefined }, save: { load: undefined } }))
  test(`touch_isAnError_untilAHandleThatLoadsOrSavesHasHadAnEdit: ${name}`, inMemory(async ({ advance, alice, context }) => {
    context.mock.method(console, "warn", () => {});
    const [{ handle }, withoutData] = [editor(alice, options), lockHandle(alice, DOC)];
    await advance(300);
    for (const each of [handle, withoutData]) each.touch();
    assert.deepEqual([handle.state.error?.detail.cause, withoutData.state.error], ["NOT_RECORDED", undefined]);
    handle.type();
    handle.touch();
    assert.equal(handle.state.error, undefined);
  }));

for (const [name, options] of Object.entries({ withoutSave: { save: undefined }, withoutAutosave: { autosave: false } })) {
  /** Starts a task for each change, which stores `change(value)` after 100 ms. The user goes on typing during the first. */
  const typeDuringTasks = async ({ advance, alice }, fields, ...changes) => {
    const { handle, stored } = editor(alice, options);
    Object.assign(stored, { value: "a" }, fields);
    await advance(300);
    handle.edit("a b");
    for (const change of changes) {
      alice.lock.withLock(DOC, async () => {
        const { value } = handle.state;
        await sleep(100);
        Object.assign(stored, { value: change(value) }, stored.version && { version: stored.version + 1 });
      });
    }
    await advance(50);
    handle.edit("a b c");
    await advance(2000);
    const { value, unsaved, drafts, error } = handle.state;
    return { handle, stored, outcome: [stored.value, value, unsaved, drafts.map((draft) => draft.value), error?.detail.cause] };
  };

  for (const fields of [{}, { version: 1 }, { version: 1, saveId: "none" }]) {
    const variant = `${name}, ${JSON.stringify(fields)}`;

    test(`typing_whileATaskSavesTheEdit_staysAnUnsavedEdit: ${variant}`, inMemory(async (scene) => {
      const { handle, stored, outcome } = await typeDuringTasks(scene, fields, String);
      assert.deepEqual([outcome, handle.state.version], [["a b", "a b c", true, [], undefined], stored.version]);
    }));

    test(`queuedTask_savesTheEditOfItsOwnTurn: ${variant}`, inMemory(async (scene) => {
      const { outcome } = await typeDuringTasks(scene, fields, String, String);
      assert.deepEqual(outcome, ["a b c", "a b c", false, [], undefined]);
    }));

    test(`task_thatStoresSomethingElse_isAConflict: ${variant}`, inMemory(async (scene) => {
      const { outcome } = await typeDuringTasks(scene, fields, () => "imported");
      assert.deepEqual(outcome, ["imported", "imported", false, ["a b c"], "CONFLICT"]);
    }));
  }

  test(`task_thatStoresNothing_confirmsNothing_andLeavesNoUnconfirmedSave: ${name}`, inMemory(async ({ advance, alice }) => {
    const { handle, stored } = editor(alice, options);
    stored.value = "a";
    await advance(300);
    handle.edit("  a");
    alice.lock.withLock(DOC, () => {});
    await advance(1000);
    assert.deepEqual([handle.state.value, handle.state.unsaved], ["  a", true]);
    handle.edit("a");
    assert.equal(handle.state.unsaved, false);
  }));
}

for (const [manual, log] of [[false, ["load", "save"]], [true, ["load"]]])
  test(`autosave_isAfterOneSecond_exceptWithManual: manual ${manual}`, inMemory(async ({ advance, alice }) => {
    const page = editor(alice, { manual, saveAfterMs: undefined });
    page.handle.acquire();
    await advance(300);
    page.handle.type();
    await advance(1290);
    assert.deepEqual(page.log, ["load"]);
    await advance(manual ? 60_000 : 20);
    assert.deepEqual(page.log, log);
  }));

test("acquire_restartsTheIdleTime", inMemory(async ({ advance, alice, bob, ownerNow }) => {
  const { handle } = editor(alice, { idleMs: 10_000, idleWarningMs: 1000 });
  lockHandle(bob, DOC);
  for (let i = 0; i < 3; i++) await advance(6000).then(handle.acquire);
  assert.deepEqual([await ownerNow(), handle.state.lost], ["alice", undefined]);
}));

test("release_whileOffline_resolvesWithin30Seconds", inMemory(async ({ service, advance, alice }) => {
  const { handle, log } = editor(alice, { save: () => new Promise(() => {}) });
  await advance(300);
  await service.disconnect("alice");
  handle.type();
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
  handle.type();
  const released = handle.release();
  await advance(300);
  assert.deepEqual([await released, log, await ownerNow()], [true, ["save"], ""]);
}));

test("handle_thatDoesNotWait_isRefused_whichIsNoLoss", inMemory(async ({ advance, alice, bob }) => {
  await bob.lock.acquireLock(BUSY);
  const { handle, log } = editor(alice, { manual: true, wait: false });
  const acquired = handle.acquire();
  handle.type();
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
  handle.type();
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
  first.handle.type();
  first.handle.update(null);
  const second = lockHandle(alice, { ...DOC, load: () => ({ value: first.log.push("the next load") }) });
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
  handle.type();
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
  handle.type();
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
  handle.type();
  const released = handle.release();
  await advance(30_010);
  assert.deepEqual([await released, await ownerNow()], [false, ""]);
}));

for (const [who, expected] of Object.entries({ nobody: ["save"], bob: ["load", "CONFLICT"] }))
  test(`editorThatWasOffline_with_${who}_inBetween`, inMemory(async ({ service, advance, alice, bob }) => {
    const { handle, log, stored } = editor(alice, { saveAfterMs: 1000 });
    await advance(300);
    await service.disconnect("alice");
    await advance(9000);
    handle.type();
    await advance(21_000);
    assert.deepEqual([handle.status, handle.state.unsaved], ["pending", true]);
    if (who === "bob") await bob.lock.withLock(DOC, () => (stored.value = "Bob's"));
    await service.reconnect("alice");
    await advance(3000);
    assert.deepEqual([log, handle.state.unsaved], [["load", "UNCERTAIN", ...expected], false]);
    assert.equal(handle.state.grant.changedHands, who === "bob");
  }));

test("takeOver_withANotice_isSavedInTime_andCanBeWithdrawn", inMemory(async ({ advance, alice, bob, ownerNow }) => {
  const { handle, log } = editor(alice);
  await advance(300);
  const bobs = lockHandle(bob, DOC);
  handle.type();
  bobs.takeOver({ noticeSeconds: 10 });
  await advance(1000);
  assert.deepEqual([log, handle.status, handle.state.endCause, bobs.state.takingOver], [["load", "save"], "held", "REVOKED", true]);
  bobs.cancelTakeOver();
  await advance(20_000);
  assert.deepEqual([handle.status, handle.state.endsAt, bobs.state.position], ["held", undefined, 1]);
  bobs.takeOver({ noticeSeconds: 10 });
  await advance(5000);
  handle.type();
  await advance(3000);
  assert.equal(handle.status, "ending");
  await advance(2000);
  assert.deepEqual([log, await ownerNow(), bobs.state.takingOver], [["load", "save", "save", "REVOKED"], "bob", false]);
}));

for (const noticeSeconds of [0, 10])
  test(`takeOver_thatAnotherReplaces_ends: notice ${noticeSeconds}`, inMemory(async ({ service, advance, alice, bob, ownerNow }) => {
    const [, bobs, carols] = [alice, bob, service.client("carol")].map((rtm) => lockHandle(rtm, DOC));
    await advance(500);
    bobs.takeOver({ noticeSeconds: 10 });
    await advance(3000);
    carols.takeOver({ noticeSeconds });
    await advance(15_000);
    assert.deepEqual([await ownerNow(), bobs.status, bobs.state.takingOver], ["carol", "waiting", false]);
    bobs.takeOver();
    await advance(1000);
    assert.equal(await ownerNow(), "bob");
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
  handle.type();
  const otherTab = lockHandle(service.client("alice"), { ...DOC, load: () => ({ value: log.push("the other tab loads") }) });
  otherTab.takeOver({ own: true, noticeSeconds: 30 });
  await advance(2000);
  assert.deepEqual([log, otherTab.status, handle.status], [["load", "save", "the other tab loads"], "held", "waiting"]);
}));

test("give_savesFirst_andWaitsAgain", inMemory(async ({ advance, alice, bob, ownerNow }) => {
  const { handle, log } = editor(alice);
  await advance(300);
  await assert.rejects(handle.give("bob"), ({ detail }) => detail.cause === "NOT_WAITING");
  bob.lock.acquireLock(WAIT);
  handle.type();
  handle.give("bob");
  await advance(2000);
  assert.deepEqual([log, await ownerNow(), handle.status], [["load", "save"], "bob", "waiting"]);
}));

test("logout_waitsForTheLastSave_andTheNextLoginAsksAgain", inMemory(async ({ advance, alice }) => {
  const { handle, log } = editor(alice);
  await advance(300);
  handle.type();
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

test("handle_worksWithACachedClientOfRelease2_0", inMemory(async ({ alice }) => {
  const port = alice.lock[HANDLE_PORT]();
  const { keep } = port;
  port.keep = (...claim) => ({ ...keep(...claim), askAgain: undefined });
  const handle = lockHandle(alice, DOC);
  await handle.acquire();
  assert.equal(handle.status, "held");
}));
