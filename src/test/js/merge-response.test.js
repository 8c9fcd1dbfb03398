// SPDX-License-Identifier: Apache-2.0
/** The fields that a backend sets during a save reach the user's value, and never disturb her typing. @format */
import assert from "node:assert/strict";
import { test } from "node:test";
import { sleep } from "./support/in-memory.js";
import { FIRST, answer, withBackend } from "./support/with-backend.js";

const story = (name, run) => test(name, withBackend(run));
const change = (handle, fields) => handle.edit((current) => ({ ...current, ...fields }));
const row = (name, id, more) => ({ name, ...(id && { id }), ...more });

/** Each has the loaded record, the user's change, the backend's, her change during the save, and what then differs from her latest edit. */
const MERGES = {
  clearedField: [{ status: "open", user: "bob" }, { status: "done" }, { user: null }, {}, { user: null }],
  omittedRelation: [{ status: "open", rows: [row("a", 1)] }, { status: "done" }, { rows: undefined }, {}, {}],
  equalNewRows: [{ rows: [] }, { rows: [row(""), row("")] }, { rows: [row("", 1), row("", 2)] }, {}, { rows: [row("", 1), row("", 2)] }],
  newRowsWithAddedFields: [
    { rows: [] },
    { rows: [row("a "), row("b")] },
    { rows: [row("b", 2, { at: 1 }), row("a", 1, { at: 1 })] },
    {},
    { rows: [row("a ", 1, { at: 1 }), row("b", 2, { at: 1 })] },
  ],
  replacedRow: [{ rows: [row("a", 1)] }, { rows: [row("b")] }, { rows: [row("b", 2)] }, {}, { rows: [row("b", 2)] }],
  copiedRow: [
    { rows: [row("a", 1)] },
    { rows: [row("a", 1), row("a", 1)] },
    { rows: [row("a", 1), row("a", 2)] },
    {},
    { rows: [row("a", 1), row("a", 2)] },
  ],
  copiedRowThatIsEdited: [
    { rows: [row("a", 1)] },
    { rows: [row("a", 1), row("b", 1)] },
    { rows: [row("a", 1), row("b", 2)] },
    { rows: [row("a", 1), row("bc", 1)] },
    { rows: [row("a", 1), row("bc", 2)] },
  ],
  rowsThatAreInsertedAnew: [
    { rows: [row("a", 1)] },
    { rows: [row("a", 1), row("b")] },
    { rows: [row("a", 2), row("b", 3)] },
    {},
    { rows: [row("a", 2), row("b", 3)] },
  ],
  deletedRowThatTheBackendKeeps: [
    { rows: [row("a", 1)] },
    { rows: [row("a")] },
    { rows: [row("a", 1), row("a", 2)] },
    {},
    { rows: [row("a", 2)] },
  ],
  spaceInANewRow: [{ rows: [] }, { rows: [row(" ")] }, { rows: [row("", 1)] }, {}, { rows: [row(" ", 1)] }],
  typedIdInARow: [{ rows: [{ id: 1, taxId: "" }] }, { rows: [{ id: 1, taxId: "de 1" }] }, { rows: [{ id: 1, taxId: "DE1" }] }, {}, {}],
  typedIdInANewRow: [{ rows: [] }, { rows: [{ id: "u1", taxId: "12 " }] }, { rows: [{ id: "u1", taxId: "12" }] }, {}, {}],
  clearedFieldOfARow: [{ rows: [{ id: 1, count: 3 }] }, { rows: [{ id: 1, count: null }] }, { rows: [{ id: 1, count: 1 }] }, {}, {}],
  trimmedText: [{ name: "" }, { name: "oak " }, { name: "oak", at: 1 }, {}, { at: 1 }],
  sortedTags: [{ tags: ["b"] }, { tags: ["b", "a"] }, { tags: ["a", "b"] }, {}, {}],
  fieldChangedMeanwhile: [{ a: 1, b: 1, c: 1 }, { a: 2 }, { b: 2, c: 2 }, { b: 3 }, { c: 2 }],
  nestedField: [{ size: { x: 1, area: 1 } }, { size: { x: 2, area: 1 } }, { size: { x: 2, area: 4 } }, {}, { size: { x: 2, area: 4 } }],
  newRow: [{ rows: [] }, { rows: [row("a ")] }, { rows: [row("a", 1)] }, { rows: [row("a b")] }, { rows: [row("a b", 1)] }],
  placeholders: [{ rows: [] }, { rows: [{ id: null, sum: 0 }] }, { rows: [{ id: 1, sum: 5 }] }, {}, { rows: [{ id: 1, sum: 5 }] }],
  sortedNewRows: [
    { rows: [] },
    { rows: [row("b"), row("a")] },
    { rows: [row("a", 1), row("b", 2)] },
    {},
    { rows: [row("b", 2), row("a", 1)] },
  ],
  rowRemovedMeanwhile: [
    { rows: [] },
    { rows: [row("a"), row("b")] },
    { rows: [row("a", 1), row("b", 2)] },
    { rows: [row("b")] },
    { rows: [row("b", 2)] },
  ],
  rowOfTheBackend: [{ n: 1, log: [row("a", 1)] }, { n: 2 }, { log: [row("b", 2), row("a", 1)] }, {}, { log: [row("b", 2), row("a", 1)] }],
  sortedRowsWithOtherKeys: [
    {
      rows: [
        { key: 1, name: "a", at: 0 },
        { key: 2, name: "b", at: 0 },
      ],
    },
    {
      rows: [
        { key: 1, name: "c", at: 0 },
        { key: 2, name: "b", at: 0 },
      ],
    },
    {
      rows: [
        { key: 2, name: "b", at: 1 },
        { key: 1, name: "c", at: 2 },
      ],
    },
    {},
    {
      rows: [
        { key: 1, name: "c", at: 2 },
        { key: 2, name: "b", at: 1 },
      ],
    },
  ],
};

for (const ids of [
  [0, 0],
  ["", ""],
  [-1, -1],
  ["tmp-1", "tmp-2"],
]) {
  const [typed, typedLater] = [
    ["a", "b"],
    ["ax", "by"],
  ].map((names) => ({ rows: names.map((name, key) => ({ name, key, id: ids[key] })) }));
  const [set, taken] = [typed, typedLater].map(({ rows }) => ({ rows: rows.map(({ name }, i) => row(name, i + 2, { key: i })) }));
  MERGES[`temporaryIds ${JSON.stringify(ids)}`] = [{ rows: [row("old", 1)] }, typed, set, typedLater, taken];
}

for (const [idName, placeholder] of [["_id"], ["_id", "tmp"], ["lineId", -1], ["number"], ["number", null]]) {
  const [before, typed, stored] = [
    ["a", 1],
    ["b", placeholder],
    ["b", 2],
  ].map(([name, id]) => ({ rows: [{ name, [idName]: id }] }));
  MERGES[`newRowInPlaceOfADeletedOne ${idName} ${placeholder}`] = [before, typed, stored, {}, stored];
}

for (const [name, [loaded, typed, set, typedLater, taken]] of Object.entries(MERGES)) {
  story(`response_isMerged: ${name}`, async ({ advance, backend, open }) => {
    Object.assign(backend, { value: loaded, normalize: (value) => ({ ...value, ...set }), PUT: (serve) => sleep(100).then(serve) });
    const handle = await open({ autosave: false });
    const { contentKey } = handle.state;
    change(handle, typed);
    handle.save();
    change(handle, typedLater);
    await advance(1000);
    const expected = JSON.parse(JSON.stringify({ ...loaded, ...typed, ...typedLater, ...taken }));
    const { value, unsaved } = handle.state;
    assert.deepEqual([value, unsaved, handle.state.contentKey], [expected, Object.keys(typedLater).length > 0, contentKey]);
  });
}

/** Each has the user's rows, the stored ones, and hers during the save. */
const UNPAIRED = {
  rowOfTheBackendInPlaceOfMine: [[row("", "u2")], [row("Shipping", "fee")]],
  twoRewrittenRows: [
    [row("a"), row("b")],
    [row("A", 1), row("B", 2)],
    [row("a"), row("b more")],
  ],
  twoRewrittenRowsWithoutIds: [
    [row("a"), row("b")],
    [row("A"), row("B")],
  ],
  rowEditedBesideANewOne: [[row("a")], [row("a", 1)], [row("a b"), row("")]],
};

for (const [name, [rows, stored, later]] of Object.entries(UNPAIRED)) {
  for (const answersWithRecord of [true, false]) {
    story(`newRowWithoutAPartner_isNotInsertedAgain: ${name}, record ${answersWithRecord}`, async ({ advance, backend, open }) => {
      const PUT = (serve) =>
        sleep(100)
          .then(serve)
          .then((response) => (answersWithRecord ? response : answer(200, "", backend)));
      Object.assign(backend, { value: { rows: [] }, normalize: () => ({ rows: stored }), PUT });
      const handle = await open();
      change(handle, { rows });
      const saved = handle.save();
      if (later) change(handle, { rows: later });
      await advance(10_000);
      const { value, drafts, error } = handle.state;
      assert.deepEqual([await saved, backend.version, value.rows, error.detail.cause], [true, 2, stored, "NOT_MERGED"]);
      assert.deepEqual(drafts[0]?.value.rows, later);
    });
  }
}

for (const [load, mergeResponse, isMerged] of [
  ["documentAt", undefined, true],
  ["own", undefined, false],
  ["own", true, true],
  ["documentAt", false, false],
]) {
  story(`answerWithoutTheRecord_isFollowedByALoad: ${load}, option ${mergeResponse}`, async ({ advance, backend, open }) => {
    Object.assign(backend, { normalize: (value) => ({ ...value, at: 1 }), PUT: (serve) => (serve(), answer(200, "", backend)) });
    const handle = await open({
      mergeResponse,
      ...(load === "own" && { load: () => ({ value: backend.value, version: backend.version }) }),
    });
    const { contentKey } = handle.state;
    handle.type("mine");
    await advance(5000);
    assert.deepEqual([handle.state.value.at, handle.state.contentKey], [isMerged ? 1 : undefined, contentKey]);
  });
}

story("spelling_outlastsLaterSavesAndLoads", async ({ advance, backend, bob, open }) => {
  backend.normalize = (value) => ({ ...value, title: value.title.trim(), at: backend.version });
  const handle = await open();
  const { contentKey, lock } = handle.state;
  for (const fields of [{ title: "Agenda " }, { body: "one" }]) {
    change(handle, fields);
    await handle.save();
  }
  await bob.lock.withLock({ ...lock, takeOver: {} }, () => {});
  await advance(5000);
  assert.deepEqual([handle.state.value, handle.state.contentKey], [{ title: "Agenda ", body: "one", at: 2 }, contentKey]);
});

const STORED = { ...FIRST, body: "mine", at: 1 };

for (const mergeResponse of [undefined, false]) {
  story(`ownSave_canReturnTheRecord: option ${mergeResponse}`, async ({ open, warnings }) => {
    const handle = await open({ save: () => ({ value: STORED, version: "2" }), mergeResponse });
    handle.type("mine");
    const expected = mergeResponse === false ? { ...FIRST, body: "mine" } : STORED;
    assert.deepEqual([await handle.save(), handle.state.value, handle.state.version, warnings], [true, expected, "2", []]);
  });
}

/** Each has the loaded rows, the user's, the stored ones, and whether one of hers has got an ID. */
const WITHOUT_MERGING = {
  newRow: [[], [row("a")], [row("a", 1)], true],
  temporaryId: [[], [row("a", "tmp")], [row("a", 1)], true],
  otherIdName: [[], [row("a")], [{ name: "a", lineId: 1 }], true],
  copiedRow: [[row("a", 1)], [row("a", 1), row("a", 1)], [row("a", 1), row("a", 2)], true],
  replacedRow: [[row("a", 1)], [row("b")], [row("b", 2)], true],
  rewrittenRows: [[], [row("a"), row("b")], [row("A", 1), row("B", 2)], true],
  nestedRow: [[{ id: 1, parts: [] }], [{ id: 1, parts: [row("a")] }], [{ id: 1, parts: [row("a", 2)] }], true],
  editedRow: [[row("a", 1)], [row("b", 1)], [row("b", 1, { at: 1 })], false],
  renumberedRow: [[row("a", 1)], [row("a", 1, { n: 1 })], [row("a", 2, { n: 1 })], false],
  rowOfTheBackend: [[row("a", 1)], [row("b", 1)], [row("b", 1), row("fee", 2)], false],
  newRowWithItsOwnId: [[], [row("a", "7")], [row("a", 7, { authorId: 3 }), row("fee", 2)], false],
  newRowThatGetsNoId: [[], [row("a")], [row("a", undefined, { at: 1 })], false],
};

for (const [name, [loaded, rows, stored, gainsId]] of Object.entries(WITHOUT_MERGING)) {
  story(`withoutMerging_onlyTheIdOfANewRowIsReported: ${name}`, async ({ advance, backend, open }) => {
    Object.assign(backend, { value: { rows: loaded }, normalize: () => ({ rows: stored }) });
    const handle = await open({ mergeResponse: false });
    change(handle, { rows });
    await advance(10_000);
    const { value, error } = handle.state;
    assert.deepEqual([value.rows, error?.detail.cause], gainsId ? [stored, "NOT_MERGED"] : [rows, undefined]);
  });
}

/** The ways in which the stored record can reach the handle. Each returns the options for it. */
const RECORD_SOURCES = {
  documentAt: () => ({}),
  ownValue: (backend) => ({ save: (_, { value }) => ({ value: backend.write(value).value, version: backend.version }) }),
  responseWithoutVersions: (backend) => ({
    load: () => ({ value: backend.value }),
    save: (_, { value }) => Response.json(backend.write(value).value),
  }),
  loadAfterALostAnswer: (backend) => ({
    load: () => ({ value: backend.value, version: backend.version, saveId: backend.saveId }),
    save(_, { value, version, saveId }) {
      if (version !== backend.version) return "conflict";
      Object.assign(backend.write(value), { saveId });
      if (version === 1) throw new Error("no answer");
      return backend.version;
    },
  }),
};

for (const [name, optionsOf] of Object.entries(RECORD_SOURCES)) {
  story(`withoutMerging_aNewRowIsInsertedOnce: ${name}`, async ({ advance, backend, open }) => {
    let ids = 0;
    backend.value = { title: "", rows: [] };
    backend.normalize = (value) => ({ ...value, rows: value.rows.map((each) => ({ ...each, id: each.id ?? ++ids })) });
    const handle = await open({ mergeResponse: false, ...optionsOf(backend) });
    change(handle, { rows: [row("a")] });
    await advance(10_000);
    assert.equal(handle.state.error?.detail.cause, "NOT_MERGED");
    assert.match(handle.state.error.reason, /mergeResponse/);

    change(handle, { title: "list" });
    await advance(10_000);
    assert.deepEqual([backend.value, handle.state.error], [{ title: "list", rows: [row("a", 1)] }, undefined]);
  });
}

const inCents = (record) => ({ ...record, price: record.price * 100 });

/** The ways in which a `save` can convert euros to cents. */
const CONVERTING_SAVES = {
  wrapsDocumentAt: (access) => (grant, data) => access.save(grant, { ...data, value: inCents(data.value) }),
  returnsTheResponse:
    (_, backend) =>
    (_grant, { value }) => {
      backend.write(inCents(value));
      return Response.json(backend.value, { headers: { "Document-Version": backend.version } });
    },
  changesItsArgument: (access) => (grant, data) => access.save(grant, { ...data, value: Object.assign(data.value, inCents(data.value)) }),
};

for (const [name, saveOf] of Object.entries(CONVERTING_SAVES)) {
  story(`value_keepsTheFormThatLoadGivesIt: save ${name}`, async ({ advance, backend, open, sdk }) => {
    let ids = 0;
    backend.value = { price: 500, rows: [] };
    backend.normalize = (value) => ({ ...value, rows: value.rows.map((each) => ({ ...each, id: each.id ?? ++ids })) });
    const access = sdk.documentAt("/7", { json: true });
    async function load(grant) {
      const { value, version } = await access.load(grant);
      return { value: { ...value, price: value.price / 100 }, version };
    }
    const handle = await open({ load, preview: undefined, save: saveOf(access, backend) });
    for (const text of ["a", "b", "c"]) {
      change(handle, { rows: [...handle.state.value.rows, row(text)] });
      await advance(5000);
    }
    assert.deepEqual(backend.value, { price: 500, rows: [row("a", 1), row("b", 2), row("c", 3)] });
  });
}

story("newIdsInAResponse_areReported_ifNoVersionLetsALoadBringThem", async ({ advance, open }) => {
  let value = { rows: [] };
  const handle = await open({ load: () => ({ value }), save: () => Response.json((value = { rows: [row("a", 1)] })) });
  change(handle, { rows: [row("a")] });
  await advance(5000);
  assert.deepEqual([handle.state.value, handle.state.error.detail.cause], [value, "NOT_MERGED"]);
});

for (const [name, save] of Object.entries({ signInPage: () => new Response("<h1>Sign in</h1>"), noResult() {} })) {
  for (const typed of ["mine", "proposal"]) {
    story(`loadThatFindsNoDocument_confirmsNoSave: ${name}, ${typed}`, async ({ open }) => {
      const handle = await open({ load: () => ({ value: "proposal", version: null }), preview: undefined, save });
      handle.edit(typed);
      assert.deepEqual([await handle.save(), handle.state.error.detail.cause], [false, "NOT_SAVED"]);
    });
  }
}

story("savedField_isNoDraft_althoughAnotherHasChangedSince", async ({ advance, backend, open }) => {
  const handle = await open();
  backend.PUT = (serve) => ((backend.PUT = undefined), serve(), backend.write({ ...backend.value, title: "Theirs" }), answer(504));
  handle.type("mine");
  await advance(5000);
  assert.deepEqual([handle.state.value, handle.state.drafts, handle.state.error], [{ title: "Theirs", body: "mine" }, [], undefined]);
});

for (const body of ["", { ok: true }, []]) {
  story(`responseThatIsNotTheRecord_isIgnored: ${JSON.stringify(body)}`, async ({ backend, open }) => {
    const handle = await open();
    backend.PUT = (serve) => (serve(), answer(200, body, backend));
    handle.type("mine");
    assert.deepEqual([await handle.save(), handle.state.value], [true, { ...FIRST, body: "mine" }]);
  });
}

story("longIdFromAResponse_keepsItsDigits", async ({ backend, open }) => {
  const handle = await open();
  backend.PUT = () => answer(200, '{"title":"Minutes","body":"one","id":1790000000000000123}', { version: ++backend.version });
  for (const body of ["one", "two"]) {
    change(handle, { body });
    await handle.save();
  }
  assert.match(backend.requests.at(-1).body, /"id":1790000000000000123/);
});

for (const [name, set] of [
  ["isoTime", { at: "2030-01-02T03:04:05.678Z" }],
  ["unixTime", { at: 1_893_553_445 }],
  ["anyField", { user: "alice" }],
]) {
  story(`saveThatTheBrowserSendsTwice_keepsTheEditorMounted: ${name}`, async ({ advance, backend, open }) => {
    const handle = await open();
    const { contentKey } = handle.state;
    Object.assign(backend, { normalize: (value) => ({ ...value, ...set }), PUT: (serve) => (serve(), serve()) });
    handle.type("mine");
    await advance(5000);
    assert.deepEqual([handle.state.value, handle.state.unsaved, handle.state.contentKey], [backend.value, false, contentKey]);
  });
}

story("lostAnswer_ofABackendThatRewritesHerField_leavesADraft", async ({ advance, backend, open }) => {
  const handle = await open();
  Object.assign(backend, {
    normalize: (value) => ({ ...value, tags: [...value.tags].sort() }),
    PUT: (serve) => ((backend.PUT = undefined), serve(), answer(504)),
  });
  change(handle, { tags: ["b", "a"] });
  await advance(5000);
  assert.deepEqual(
    [handle.state.value.tags, handle.state.drafts[0].value.tags],
    [
      ["a", "b"],
      ["b", "a"],
    ],
  );
});

for (const [loaded, valueOf] of [
  [[], (rows) => rows],
  [null, (rows) => ({ rows })],
  [{}, (rows) => ({ rows })],
]) {
  story(`valueThatSaveReturns_isMerged_whateverWasLoaded: ${JSON.stringify(loaded)}`, async ({ open }) => {
    const stored = valueOf([row("milk", 1)]);
    const handle = await open({ load: () => ({ value: loaded, version: 1 }), save: () => ({ value: stored, version: 2 }) });
    handle.edit(valueOf([row("milk")]));
    assert.deepEqual([await handle.save(), handle.state.value], [true, stored]);
  });
}

for (const lagMs of [200, 3000, Infinity]) {
  story(`loadThatLagsBehindTheSave_keepsTheSavedText: ${lagMs} ms`, async ({ advance, backend, open }) => {
    const handle = await open();
    const { contentKey } = handle.state;
    Object.assign(backend, {
      normalize: (value) => ({ ...value, at: 1 }),
      PUT: (serve) => (serve(), answer(200, "", backend)),
      GET: () => answer(200, FIRST, { version: 1 }),
    });
    handle.type("mine");
    await handle.save();
    await advance(Math.min(lagMs, 20_000));
    if (lagMs < Infinity) backend.GET = undefined;
    await advance(20_000);
    assert.deepEqual([handle.state.value.body, handle.state.value.at], ["mine", lagMs < Infinity ? 1 : undefined]);
    change(handle, { body: "more" });
    await advance(20_000);
    assert.deepEqual([backend.value.body, handle.state.error, handle.state.contentKey], ["more", undefined, contentKey]);
  });
}

story("partialValueThatSaveReturns_isCompletedByALoad", async ({ advance, open }) => {
  let stored = { value: { title: "", rows: [] }, version: 1 };
  function save() {
    stored = { value: { title: "", rows: [row("milk", 1)] }, version: 2 };
    return { value: { title: "" }, version: 2 };
  }
  const handle = await open({ load: () => stored, save, mergeResponse: true });
  change(handle, { rows: [row("milk")] });
  await advance(5000);
  assert.deepEqual(handle.state.value, stored.value);
});

story("loadThatLagsForLong_holdsBackTheSavesOfRows", async ({ advance, open }) => {
  let read = () => ({ value: { title: "", rows: [] }, version: 1 });
  const sent = [];
  const handle = await open({ load: () => read(), save: (_, { value }) => sent.push(value.rows) + 1, mergeResponse: true });
  change(handle, { rows: [row("milk")] });
  await advance(2000);
  change(handle, { title: "list" });
  await advance(20_000);
  assert.deepEqual([sent.length, handle.state.error.detail.cause], [1, "NOT_MERGED"]);

  read = () => ({ value: { title: sent[1] ? "list" : "", rows: [row("milk", 1)] }, version: sent.length + 1 });
  await advance(40_000);
  assert.deepEqual([sent[1], handle.state.value.title, handle.state.error], [[row("milk", 1)], "list", undefined]);
});

story("answerWithAnExtraField_isNoConflict_afterAnotherOwnerWroteNothing", async ({ advance, bob, open }) => {
  let stored = { value: { title: "" }, version: 1 };
  function save(_, { value: { title }, version }) {
    stored = { value: { title }, version: version + 1 };
    return { ...stored, value: { title, extra: 1 } };
  }
  const handle = await open({ load: () => stored, save, autosave: false });
  change(handle, { title: "saved" });
  await handle.save();
  change(handle, { title: "unsaved" });
  await bob.lock.withLock({ ...handle.state.lock, takeOver: {} }, () => {});
  await advance(5000);
  assert.deepEqual([handle.state.value.title, handle.state.drafts], ["unsaved", []]);
});

story("partialValueThatSaveReturns_isMerged_ifNoLoadMayFollow", async ({ advance, bob, open }) => {
  let stored = { value: { rows: [], tags: ["food"] }, version: 1 };
  function save() {
    stored = { value: { rows: [row("milk", 1)], tags: ["food"] }, version: 2 };
    return { value: { rows: stored.value.rows }, version: 2 };
  }
  const handle = await open({ load: () => stored, save, autosave: false });
  change(handle, { rows: [row("milk")] });
  await handle.save();
  assert.deepEqual(handle.state.value, stored.value);

  change(handle, { tags: [] });
  await bob.lock.withLock({ ...handle.state.lock, takeOver: {} }, () => {});
  await advance(5000);
  assert.deepEqual([handle.state.value.tags, handle.state.drafts], [[], []]);
});
