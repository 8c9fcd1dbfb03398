// SPDX-License-Identifier: Apache-2.0
/** What lies between an app and save-machine.js: copies, time limits, the backup and the key of the content. @format */
import assert from "node:assert/strict";
import { test } from "node:test";
import { restoreDigits, rememberDigits } from "../../main/js/handle/long-numbers.js";
import { LockService } from "../../main/js/testing/index.js";
import { PAGE_GLOBALS, REGRESSIONS, runProgram } from "./simulation/generated-editor.js";
import { DOC, sleep } from "./support/in-memory.js";
import { sdkModules } from "./support/sdk-modules.js";
import { FIRST, answer, newModules, withBackend } from "./support/with-backend.js";

const story = (name, run) => test(name, withBackend(run));
const never = () => new Promise(() => {});
const savesOf = ({ requests }) => requests.filter(({ method }) => method === "PUT");

for (const [name, program] of Object.entries(REGRESSIONS)) {
  test(`releasedProgram_storesWhatIsTyped: ${name}`, async () => {
    const { typed, stored } = await runProgram({ LockService, newModules: sdkModules(PAGE_GLOBALS) }, program);
    assert.equal(stored, typed);
  });
}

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

for (const [value, drafts] of [
  ["<p></p>", 0],
  [{ type: "doc", content: [{ type: "paragraph" }] }, 0],
  ["<p>?</p>", 1],
  ['<img src="a">', 1],
]) {
  story(`editBeforeTheFirstValue_isADraftUnlessItIsBlank: ${JSON.stringify(value)}`, async ({ advance, backend, open }) => {
    const handle = await open({ manual: true });
    handle.edit(value);
    await advance(5000);
    assert.deepEqual([handle.state.value, handle.state.drafts.length, savesOf(backend)], [FIRST, drafts, []]);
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

const withIds = (text) => text.replaceAll("#", "179000000000000012");

for (const [name, stored, change, expected] of [
  ["fields", '{"a":#1,"b":#2,"s":"#3"}', ({ a, b, s }) => ({ b, a, s }), '{"b":#2,"a":#1,"s":"#3"}'],
  ["edited", '{"a":#1,"b":#2}', ({ b }) => ({ a: 5, b }), '{"a":5,"b":#2}'],
  ["moved", '{"a":#1}', ({ a }) => ({ list: [a] }), '{"list":[#1]}'],
  ["decimal", '{"a":0.10000000000000000001}', ({ a }) => ({ a, b: 0.1 }), '{"a":0.10000000000000000001,"b":0.1}'],
  ["rowRemoved", '[{"id":#1,"n":1},{"id":#2,"n":2}]', ([, row]) => [row], '[{"id":#2,"n":2}]'],
  ["rowMovedAndEdited", '[{"id":#1,"n":1},{"id":#2,"n":2}]', ([a, b]) => [{ ...b, n: 3 }, a], '[{"id":#2,"n":3},{"id":#1,"n":1}]'],
  ["ambiguous", "[#1,#2]", ([id]) => [id]],
]) {
  test(`longNumbers_keepTheirDigits: ${name}`, () => {
    rememberDigits(name, withIds(stored));
    const restore = () => restoreDigits(name, JSON.stringify(change(JSON.parse(withIds(stored)))));
    if (expected) assert.equal(restore(), withIds(expected));
    else assert.throws(restore, /send them as strings/);
  });
}

story("documentAt_savesAnUntouchedIdWhole", async ({ backend, open }) => {
  backend.GET = () => answer(200, withIds('{"id":#3}'), backend);
  const handle = await open();
  handle.edit({ ...handle.state.value, body: "mine" });
  await handle.save();
  assert.equal(savesOf(backend)[0].body, withIds('{"id":#3,"body":"mine"}'));
});
