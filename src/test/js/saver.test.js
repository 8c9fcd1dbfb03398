// SPDX-License-Identifier: Apache-2.0
/** What lies between an app and save-machine.js: copies, time limits, the backup and the key of the content. @format */
import assert from "node:assert/strict";
import { test } from "node:test";
import { keysIn } from "../../main/js/base/storage.js";
import { parseExactly, restoreDigits } from "../../main/js/handle/long-numbers.js";
import { LockService } from "../../main/js/testing/index.js";
import { KNOWN_PROGRAMS, PAGE_GLOBALS, runProgram } from "./simulation/generated-editor.js";
import { DOC, sleep } from "./support/in-memory.js";
import { sdkModules } from "./support/sdk-modules.js";
import { FIRST, answer, newModules, withBackend } from "./support/with-backend.js";

const story = (name, run) => test(name, withBackend(run));
const never = () => new Promise(() => {});
const savesOf = ({ requests }) => requests.filter(({ method }) => method === "PUT");

for (const [name, program] of Object.entries(KNOWN_PROGRAMS)) {
  test(`knownProgram_storesWhatIsTyped: ${name}`, async () => {
    const { typed, stored, faults } = await runProgram({ LockService, newModules: sdkModules(PAGE_GLOBALS) }, program);
    assert.deepEqual([stored, faults], [typed, []]);
  });
}

/** An editor with a slow backend, whose unsaved text needs a new grant and a load before it can be saved. */
async function interruptedEditor({ open, backend, bob }) {
  const handle = await open();
  backend.GET = backend.PUT = (serve) => sleep(1000).then(serve);
  handle.type("one");
  await bob.lock.withLock({ ...DOC, takeOver: {} }, () => {});
  return handle;
}

async function firstEditableBody({ advance }, handle) {
  for (let i = 0; i < 100 && !handle.state.editable; i++) await advance(100);
  assert.ok(handle.state.editable);
  return handle.state.value.body;
}

story("reopenedEditor_waitsForALastSave_thatNeedsANewGrant", async (scene) => {
  (await interruptedEditor(scene)).update(null);
  assert.equal(await firstEditableBody(scene, await scene.open()), "one");
});

story("editorThatIsLoading_waitsForTheLastSaveOfOneThatCloses", async (scene) => {
  const [closing, next] = [await interruptedEditor(scene), await scene.open()];
  await scene.advance(1000);
  assert.deepEqual([closing.state.phase, next.state.phase], ["loading", "loading"]);
  closing.update(null);
  assert.equal(await firstEditableBody(scene, next), "one");
});

story("releaseThatIsCancelled_endsTheWaitOfAnotherEditor", async (scene) => {
  const first = await interruptedEditor(scene);
  scene.backend.write({ ...FIRST, body: "Bob's" });
  await scene.advance(1100);
  first.release();
  const second = await scene.open();
  assert.equal(first.state.phase, "loading");
  first.acquire();
  assert.equal(await firstEditableBody(scene, second), "Bob's");
});

story("save_getsTheValueAsItWasEdited_withItsTypes", async ({ open }) => {
  class Row {
    name = "mine";
  }
  class Price {
    #cents = 5;
    toJSON = () => this.#cents;
  }
  const price = new Price();
  const newForm = () => ({ due: new Date(5), tags: new Set(["a"]), rows: [new Row()], bytes: Uint8Array.of(1), price });
  let saved;
  const [handle, form] = [await open({ save: (_, { value }) => void (saved = value) }), newForm()];
  handle.edit(new Proxy(form, {}));
  form.due.setTime(6);
  form.tags.clear();
  form.bytes[0] = 2;
  form.rows.pop().name = "other";
  await handle.save();
  assert.deepEqual(saved, newForm());
});

story("changeThatJsonDoesNotShow_isSaved", async ({ open }) => {
  const sizes = [];
  const handle = await open({ load: () => ({ value: { tags: new Set() } }), save: (_, { value }) => void sizes.push(value.tags.size) });
  handle.edit({ tags: new Set(["a"]) });
  assert.deepEqual([await handle.save(), sizes], [true, [1]]);
});

for (const manual of [false, true]) {
  story(`editBeforeTheFirstValue_isIgnored_unlessItAsksForTheLock: manual ${manual}`, async ({ advance, alice, backend, sdk }) => {
    const handle = sdk.lockHandle(alice, { ...DOC, ...sdk.documentAt("/7", { json: true }), manual });
    handle.edit("<p></p>");
    await advance(5000);
    assert.deepEqual([handle.state.value, handle.state.drafts.length, savesOf(backend)], [FIRST, manual ? 1 : 0, []]);
  });
}

for (const [name, leaves, ms] of [
  ["autosave", false, 33_000],
  ["lastSave", true, 14_000],
]) {
  story(`saveThatHangs_isAbortedAndRetried: ${name}`, async ({ advance, backend, open }) => {
    const handle = await open();
    backend.PUT = () => ((backend.PUT = undefined), never());
    handle.type("mine");
    if (leaves) handle.update(null);
    await advance(ms);
    assert.deepEqual([backend.value.body, ...savesOf(backend).map(({ signal }) => signal.aborted)], ["mine", true, false]);
  });
}

story("slowLastSave_isFoundAfterItWasCutShort", async ({ advance, backend, open }) => {
  const handle = await open();
  backend.PUT = (serve) => sleep(20_000).then(serve);
  handle.type("mine");
  const released = handle.release();
  await advance(30_000);
  assert.deepEqual([await released, backend.value.body], [true, "mine"]);
});

story("ownSave_getsASignalForItsTimeLimit", async ({ advance, open }) => {
  let data;
  (await open({ save: (_, given) => ((data ??= given), never()) })).type("mine");
  await advance(31_500);
  assert.deepEqual([data.signal.aborted, Object.keys(data)], [true, ["value", "version"]]);
});

story("invalidValue_isNotRepeatedSoon_butItsCorrectionIsSaved", async ({ advance, backend, open }) => {
  const handle = await open();
  backend.PUT = (serve, { body }) => (body.includes("wrong") ? answer(422) : serve());
  handle.type("wrong");
  await advance(25_000);
  handle.type("right");
  await advance(1100);
  assert.deepEqual([savesOf(backend).length, backend.value.body, handle.state.error], [2, "right", undefined]);
});

story("saveButtonInAnOutage_leavesAnErrorThatOutlastsTheNextGrant", async ({ service, advance, open }) => {
  const save = ({ signal }) => new Promise((_, reject) => signal.addEventListener("abort", () => reject(signal.reason)));
  const handle = await open({ autosave: false, save });
  handle.type("mine");
  await service.disconnect("alice");
  const saved = handle.save();
  await advance(20_000);
  await service.reconnect("alice");
  await advance(10_000);
  assert.deepEqual([await saved, handle.state.editable, !handle.state.error], [false, true, false]);
});

for (const landsAfterMs of [0, 50, 5000]) {
  story(
    `nextPage_settlesTheLastSaveBeforeEditing: ${landsAfterMs} ms`,
    async ({ service, advance, backend, open, sessionStorage, fetch }) => {
      const first = await open({ wait: false });
      let land;
      backend.PUT = (serve) => (land ? sleep(100).then(serve) : ((land = serve), never()));
      backend.normalize = (value) => ({ ...value, body: value.body.trim() });
      first.type("one ");
      await advance(1100);
      first.type("one two ");
      const sdk = newModules({ fetch, console, sessionStorage: sessionStorage.copy() })("handle.js");
      await service.revoke(DOC);
      if (landsAfterMs) setTimeout(land, landsAfterMs);
      else land();
      const handle = sdk.lockHandle(service.client("alice"), { ...DOC, ...sdk.documentAt("/7", { json: true }), onDraft: assert.fail });
      const storedAtFirst = handle.acquire().then(() => backend.value.body);
      await advance(10_000);
      assert.deepEqual([await storedAtFirst, handle.state.value.body, sdk.unsavedEdits()], ["one two", "one two ", []]);
    },
  );
}

story("contentKey_changesOnlyWhenTheHandleReplacesTheValue", async ({ advance, backend, bob, open }) => {
  const handle = await open();
  backend.normalize = (value) => ({ ...value, body: value.body.trim(), at: backend.version });
  const asBob = (work) => bob.lock.withLock({ ...DOC, takeOver: {} }, work);
  const changes = [];
  for (const [name, act] of Object.entries({
    save: () => handle.type("mine "),
    colleagueReads: () => asBob(() => {}),
    colleagueWrites: () => asBob(() => backend.write(FIRST)),
    replace: () => handle.replace({ ...FIRST, body: "draft" }),
    discardNothing: handle.discard,
    discard: () => (handle.type("more"), handle.discard()),
    otherDocument: () => handle.update({ ...DOC, lockName: "8" }),
  })) {
    const { contentKey } = handle.state;
    await act();
    await advance(5000);
    if (handle.state.contentKey !== contentKey) changes.push(name);
  }
  assert.deepEqual([changes, backend.value.body], [["colleagueWrites", "replace", "discard", "otherDocument"], "draft"]);
});

/** Leaves the page during the save of `value`, and returns a function that opens a handle in the next page. */
async function reloadDuringSave({ service, advance, open, sessionStorage, fetch }, value, options) {
  const first = await open({ ...options, wait: false, save: never });
  first.edit(value);
  first.save();
  await advance(100);
  const sdk = newModules({ fetch, console, sessionStorage: sessionStorage.copy() })("handle.js");
  await service.revoke(DOC);
  const rtm = service.client("alice");
  return (next) => sdk.lockHandle(rtm, { ...DOC, ...sdk.documentAt("/7", { json: true }), saveAfterMs: 1000, ...next });
}

story("blankReportBetweenPreviewAndLoad_erasesNothing", async ({ advance, backend, open }) => {
  backend.value = "<p>Minutes</p>";
  backend.GET = (serve, { headers }) => (headers.has("Lock-Ticket") ? sleep(1000).then(serve) : serve());
  const handle = await open();
  assert.equal(handle.state.editable, false);
  handle.edit("<p></p>");
  await advance(5000);
  assert.equal(backend.value, "<p>Minutes</p>");
});

story("backup_isNotSavedIntoOtherDataOfTheSameLock", async (scene) => {
  const openNext = await reloadDuringSave(scene, { ...FIRST, body: "mine" });
  const saved = [];
  openNext({ preview: undefined, load: () => ({ value: ["a comment"], version: 1 }), save: (_, { value }) => (saved.push(value), 2) });
  await scene.advance(5000);
  assert.deepEqual(saved, []);
});

for (const [name, part] of Object.entries({ Set: new Set(["a"]), Date: new Date(5) })) {
  story(`inheritedEdit_isNotSavedWithoutItsTypes: ${name}`, async (scene) => {
    const options = { preview: undefined, load: () => ({ value: { body: "", part }, version: 1 }) };
    const openNext = await reloadDuringSave(scene, { body: "mine", part }, options);
    const saved = [];
    const handle = openNext({ ...options, save: (_, { value }) => (saved.push(value.part), 2) });
    await scene.advance(5000);
    assert.deepEqual([saved, handle.state.drafts.length], [[], 1]);
  });
}

story("inheritedEdit_isShownOrADraft_ifLoadShowsTheText", async (scene) => {
  const openNext = await reloadDuringSave(scene, { ...FIRST, body: "mine" }, { autosave: false });
  let shown;
  const handle = openNext({ autosave: false, preview: undefined, load: () => ({ value: (shown = FIRST), version: "1" }) });
  await scene.advance(5000);
  handle.edit({ ...shown, title: "New" });
  assert.match(JSON.stringify([handle.state.value, handle.state.drafts]), /mine/);
});

story("inheritedEdit_survivesAnEditorThatMountsWithTheFirstValue", async (scene) => {
  const handle = (await reloadDuringSave(scene, { ...FIRST, body: "mine" }))();
  let shown;
  handle.subscribe(({ value }) => (shown ??= value));
  await scene.advance(5000);
  handle.edit({ ...shown, title: "New" });
  await scene.advance(5000);
  assert.match(JSON.stringify([scene.backend.value, handle.state.drafts]), /mine/);
});

for (const [name, first, second] of [
  ["removedField", { ...FIRST, body: "one" }, { body: "one" }],
  ["newLine", { ...FIRST, body: "one" }, { ...FIRST, body: "one\n" }],
  ["undoneField", { title: "Other", body: "one" }, { ...FIRST, body: "one" }],
]) {
  story(`editAfterALostAnswer_isStoredByABackendWithTimestamps: ${name}`, async ({ advance, backend, open }) => {
    const handle = await open();
    backend.normalize = (value) => ({ ...value, at: backend.version });
    backend.PUT = (serve) => ((backend.PUT = undefined), serve(), answer(504));
    handle.edit(first);
    await advance(1200);
    handle.edit(second);
    await advance(10_000);
    const { at, ...stored } = backend.value;
    assert.deepEqual([stored, handle.state.drafts.length], [second, 0]);
  });
}

story("lastSaveOf15Seconds_isStored_ifAnAbortCancelsIt", async ({ advance, backend, open }) => {
  const handle = await open();
  backend.PUT = (serve, { signal }) => sleep(15_000).then(() => (signal.throwIfAborted(), serve()));
  handle.type("mine");
  const released = handle.release();
  await advance(60_000);
  assert.deepEqual([await released, backend.value.body], [true, "mine"]);
});

story("valueThatMirrorsTheAppsState_isSavedFromIdle", async ({ advance, alice, sdk }) => {
  const saved = [];
  const options = { ...DOC, manual: true, saveAfterMs: 1000, save: (_, { value }) => void saved.push(value) };
  const handle = sdk.lockHandle(alice, { ...options, value: "first" });
  handle.update({ ...options, value: "pasted" });
  handle.edit("pasted");
  await advance(5000);
  assert.deepEqual(saved, ["pasted"]);
});

story("removalThatIsRefusedByARedirect_isNotSaved", async ({ advance, backend, open }) => {
  const handle = await open();
  backend.PUT = () => answer(200, backend.value, { version: backend.version, redirected: true });
  handle.edit({ body: "" });
  const saved = handle.save();
  await advance(500);
  assert.deepEqual([await saved, handle.state.unsaved], [false, true]);
});

story("colleaguesChangeOfSpace_isShown", async ({ advance, backend, bob, open }) => {
  const handle = await open();
  handle.type("code");
  await advance(2000);
  await bob.lock.withLock({ ...DOC, takeOver: {} }, () => void backend.write({ ...FIRST, body: "    code\n" }));
  await advance(5000);
  assert.deepEqual([handle.state.editable, handle.state.value.body], [true, "    code\n"]);
});

story("foreignWrite_thatHasHerOnlyChange_isMergedAndKept", async ({ advance, backend, open }) => {
  const handle = await open();
  backend.write({ title: "Done", body: "theirs" });
  for (const title of ["Done", "Done!"]) {
    handle.edit((current) => ({ ...current, title }));
    await advance(5000);
  }
  assert.deepEqual(backend.value, { title: "Done!", body: "theirs" });
});

story("undoAfterALostAnswerAndARefusedResend_isStored", async ({ advance, backend, open }) => {
  const handle = await open();
  const troubles = [(serve) => (serve(), Promise.reject(new TypeError("Failed to fetch"))), () => answer(429)];
  backend.PUT = (serve) => troubles.shift()?.(serve);
  handle.type("oops");
  await advance(1200);
  handle.type("");
  await advance(20_000);
  assert.equal(backend.value.body, "");
});

story("edit_becomesADraft_afterOtherCodeHasClearedTheStorage", async ({ advance, open, sessionStorage }) => {
  const handle = await open({ autosave: false });
  handle.type("mine");
  for (const key of keysIn(sessionStorage)) sessionStorage.removeItem(key);
  handle.release();
  await advance(1000);
  assert.deepEqual(
    handle.state.drafts.map(({ value }) => value.body),
    ["mine"],
  );
});

story("redirectedSpace_thatLeavesTheVersion_isNotConfirmed", async ({ open }) => {
  const handle = await open({ save: () => answer(200, "<h1>Minutes</h1>", { redirected: true }) });
  handle.type(" ");
  assert.deepEqual([await handle.save(), handle.state.value.body], [false, " "]);
});

story("correction_thatIsSavedBehindAnInvalidValue_isStored", async ({ advance, backend, open }) => {
  const handle = await open({ autosave: false });
  backend.PUT = (serve, { body }) => (body.includes("wrong") ? answer(422) : serve());
  const results = ["wrong", "right"].map((text) => (handle.type(text), handle.save()));
  await advance(2000);
  assert.deepEqual([await Promise.all(results), backend.value.body], [[false, true], "right"]);
});

story("updatedDraft_isReportedOnce_andItsFirstObjectDiscardsIt", async ({ advance, open }) => {
  const told = [];
  const handle = await open({ autosave: false, onDraft: (draft) => told.push(draft) });
  handle.type("mine");
  await handle.release();
  for (const body of ["less", "least"]) handle.state.drafts[0].update({ body });
  handle.acquire();
  await advance(500);
  assert.deepEqual([told.length, handle.state.drafts[0].value], [1, { body: "least" }]);
  told[0].discard();
  assert.deepEqual(handle.state.drafts, []);
});

const withIds = (text) => text.replaceAll("#", "179000000000000012");

for (const [name, stored, change, expected] of [
  ["fields", '{"a":#1,"b":#2,"s":"#3"}', ({ a, b, s }) => ({ b, a, s }), '{"b":#2,"a":#1,"s":"#3"}'],
  ["edited", '{"a":#1,"b":#2}', ({ b }) => ({ a: 5, b }), '{"a":5,"b":#2}'],
  ["moved", '{"a":#1}', ({ a }) => ({ list: [a] }), '{"list":[#1]}'],
  ["decimal", '{"a":0.10000000000000000001}', ({ a }) => ({ a, b: 0.1 }), '{"a":0.10000000000000000001,"b":0.1}'],
  ["rowRemoved", '[{"id":#1,"n":1},{"id":#2,"n":2}]', ([, row]) => [row], '[{"id":#2,"n":2}]'],
  ["rowMovedAndEdited", '[{"id":#1,"n":1},{"id":#2,"n":2}]', ([a, b]) => [{ ...b, n: 3 }, a], '[{"id":#2,"n":3},{"id":#1,"n":1}]'],
  ["padded", "[0.5000000000000000,0.50000000000000000000]", () => [0.5], "[0.5]"],
  ["rowsEdited", '[{"id":#1,"n":1},{"id":#2,"n":2}]', (rows) => rows.map(({ id }) => ({ id, n: 5 })), '[{"id":#1,"n":5},{"id":#2,"n":5}]'],
  [
    "rowsRenumbered",
    '[{"id":#1,"s":"a","n":0},{"id":#2,"s":"b","n":1}]',
    (rows) => rows.reverse().map((row, n) => ({ ...row, n })),
    '[{"id":#2,"s":"b","n":0},{"id":#1,"s":"a","n":1}]',
  ],
  [
    "rowsMadeEqual",
    '[{"id":#1,"n":1},{"id":#2,"n":2},{"id":#3,"n":3}]',
    (rows) => rows.map(({ id, n }) => ({ id, n: 5 + (n % 2) })),
    '[{"id":#1,"n":6},{"id":#2,"n":5},{"id":#3,"n":6}]',
  ],
  [
    "rowsTicked",
    '[{"id":#1,"s":"a","on":true},{"id":#2,"s":"b","on":false}]',
    (rows) => rows.map((row) => ({ ...row, on: !row.on })),
    '[{"id":#1,"s":"a","on":false},{"id":#2,"s":"b","on":true}]',
  ],
  ["list", "[#1,#2]", ([, id]) => [id], "[#2]"],
  [
    "rowFoundById",
    '[{"id":#1,"n":1},{"id":#2,"n":1}]',
    (rows) => rows.map((row) => ({ ...row, n: Number(row.id === rows[1].id) })),
    '[{"id":#1,"n":0},{"id":#2,"n":1}]',
  ],
  [
    "decimalsThatRoundAlike",
    "[0.1,0.10000000000000000001,0.10000000000000000002]",
    (all) => all.reverse(),
    "[0.10000000000000000002,0.10000000000000000001,0.1]",
  ],
  ["beyondTheRange", '{"a":1e400,"b":1e-400}', (record) => record, '{"a":1e400,"b":1e-400}'],
  [
    "digitsInText",
    '{"id":#1,"#1":{},"note":"a \\"b\\": #1"}',
    (record) => ({ ...record, note: record.id }),
    '{"id":#1,"#1":{},"note":"#1"}',
  ],
]) {
  test(`longNumbers_keepTheirDigits: ${name}`, () => {
    const shown = parseExactly(name, withIds(stored));
    assert.equal(restoreDigits(name, JSON.stringify(change(shown))), withIds(expected));
  });
}

story("documentAt_savesAnUntouchedIdWhole", async ({ backend, open }) => {
  backend.GET = () => answer(200, withIds('{"id":#3}'), backend);
  const handle = await open();
  handle.edit({ ...handle.state.value, body: "mine" });
  await handle.save();
  assert.equal(savesOf(backend)[0].body, withIds('{"id":#3,"body":"mine"}'));
});
