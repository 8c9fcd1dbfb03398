// SPDX-License-Identifier: Apache-2.0
/**
 * An app that calls the whole API of its handles at random, with odd values, and from inside its own callbacks. It has no oracle, and
 * serves the comparison of traces. Each seed uses only a few kinds of action and trouble, so that rare sequences of them occur.
 * @format
 */
import { FAILED, FORBIDDEN, TOKEN_REFUSED, UNAVAILABLE } from "../../../main/js/base/errors.js";
import { sleep } from "../support/in-memory.js";
import { TabStorage } from "../support/page.js";
import { mulberry32 } from "../support/random.js";
import { NORMALIZERS, UnrulyBackend } from "./unruly-backend.js";

export const PAGE_GLOBALS = ["fetch", "console", "sessionStorage"];

const STEPS = 60;
const PAUSES_MS = [0, 0, 1, 100, 600, 1200, 1200, 3000, 8000, 35_000];
const MICROTASKS_COUNTED = 60;
const NESTED_CALLS_MAX = 3;
const CHANNEL = "documents";
const MODEL = Symbol.for("rtm-locks.model");

const ignore = () => {};
const isRecord = (value) => value?.constructor === Object;

/** Gives the process the events of a window, until `remove` is called. */
export function installWindow() {
  let listeners = [];
  const methods = {
    addEventListener(type, listener) {
      if (!listeners.some((each) => each.type === type && each.listener === listener)) listeners.push({ type, listener });
    },
    removeEventListener(type, listener) {
      listeners = listeners.filter((each) => each.type !== type || each.listener !== listener);
    },
  };
  const globals = { ...methods, location: { href: "http://app/" } };
  Object.assign(globalThis, globals);
  return {
    dispatch: (event) => listeners.filter(({ type }) => type === event.type).forEach(({ listener }) => listener(event)),
    remove: () => Object.keys(globals).forEach((name) => delete globalThis[name]),
  };
}

const FIRST_VALUES = [
  () => "First.",
  () => ({ title: "Minutes", text: "First." }),
  () => ({ title: "Minutes", text: "First.", at: 0 }),
  () => ({ id: 1, text: "First.", done: "no", tags: ["a"], rows: [{ id: 1, name: "one" }, { name: "two" }], owner: { name: "bob" } }),
  () => [{ id: 1, name: "one" }],
  () => ({ text: "First.", id: 2 ** 60, rows: ["one", "two"].map((name) => ({ id: 2 ** 60, name })) }),
];

/** Each gets a copy of the record, and changes it. */
const CHANGES = {
  title: (record, app) => ({ ...record, title: app.newWord() }),
  space: (record) => ({ ...record, text: `${record.text} ` }),
  reorder: (record) => Object.fromEntries(Object.entries(record).reverse()),
  part: ({ text }) => ({ text }),
  defaults: (record) => ({ ...record, title: "", done: false, tags: [] }),
  convert: (record) => ({ ...record, done: false, owner: [] }),
  addRow: (record, app) => ({ ...record, rows: [...(record.rows ?? []), { id: app.pick([undefined, 0]), name: app.newWord() }] }),
  editRow: (record, app) => ({ ...record, rows: record.rows?.map((row, i) => (i ? row : { ...row, name: app.newWord() })).reverse() }),
  dropRow: (record) => ({ ...record, rows: record.rows?.slice(1) }),
  file: ({ text }, app) => ({ text, file: Object.assign(new Blob([]), app.chance(0.7) && { path: "a" }) }),
  types: (record, app) => ({ ...record, extra: app.pick([new Date(0), new Set([1, {}]), new Uint8Array(1), new URL("http://app/")]) }),
  instance: (record) => ({
    ...record,
    extra: new (class Point {
      x = 1;
    })(),
  }),
};

/** One mounted component. */
class Editor {
  /** The values that it has passed to `edit`. */
  history = [];

  constructor(app, rtm) {
    Object.assign(this, { app, rtm, sdk: app.sdk, name: "7", own: app.firstValue() });
    this.options = this.#drawOptions();
    this.handle = this.sdk.lockHandle(rtm, this.options);
    this.handle.subscribe(({ value, grant }) => {
      this.grant = grant ?? this.grant;
      const isNew = value !== this.shown && value !== this.echoed;
      this.shown = value;
      if (isNew && value !== undefined && app.chance(app.echoRate)) queueMicrotask(() => app.attempt(() => this.echo()));
      app.onCallback(this, 0.1);
    });
  }

  #drawOptions() {
    const { app } = this;
    const { style, backend } = app;
    const callback = (run = ignore) => {
      return (...args) => {
        app.onCallback(this);
        return run(...args);
      };
    };
    const load = ({ lockName }) => backend.load(lockName);
    const save = (grant, data) => {
      const addIds = () => [data.value, ...(data.value.rows ?? [])].forEach((row) => (row.id ??= 100 + app.newWord().length));
      if (style.addsIds && isRecord(data?.value)) {
        if (style.addsIdsLate) sleep(1).then(addIds);
        else addIds();
      }
      if (style.usesTickets) grant.ticket().catch(ignore);
      return backend.save(grant.lockName, data?.value, data?.version, style.returns);
    };
    const headers = app.pick([undefined, { Extra: "1" }, async () => sleep(app.pick([0, 2000])).then(() => ({ Extra: "1" }))]);
    const own = { load: callback(load), save: callback(save), preview: callback(({ lockName }) => backend.load(lockName)) };
    const access = style.usesDocumentAt ? this.sdk.documentAt(({ lockName }) => `/${lockName}`, { json: true, headers }) : own;
    const ifDrawn = (chance, value) => (app.chance(chance) ? value : undefined);
    return {
      channel: CHANNEL,
      lockName: this.name,
      load: style.loads ? access.load : undefined,
      save: style.saves ? access.save : undefined,
      preview: ifDrawn(0.7, access.preview),
      value: ifDrawn(0.15, this.own),
      onLost: ifDrawn(0.5, callback()),
      onConflict: ifDrawn(0.02, callback()),
      onDraft: ifDrawn(0.3, callback()),
      autosave: ifDrawn(0.25, false),
      manual: ifDrawn(0.15, true),
      wait: ifDrawn(0.15, false),
      mergeResponse: ifDrawn(style.merges ? 1 : 0.3, true),
      withTicket: ifDrawn(0.5, true),
      saveAfterMs: ifDrawn(0.9, app.pick([0, 500, 1000, 20_000])),
      idleMs: ifDrawn(0.4, app.pick([0, 2000, 20_000])),
      idleWarningMs: ifDrawn(0.2, 1000),
      maxHoldSeconds: ifDrawn(0.15, app.pick([10, 45])),
      keepSeconds: ifDrawn(0.1, 60),
      ttl: ifDrawn(0.03, "invalid"),
      [MODEL]: ifDrawn(0.1, { flush: () => app.chance(0.1) && app.attempt(() => ACTIONS.type(this)) }),
    };
  }

  update(changes) {
    this.options = { ...this.options, ...changes };
    this.handle.update(this.options);
  }

  redraw() {
    this.update(this.#drawOptions());
  }

  get value() {
    return this.handle.state.value ?? this.own;
  }

  report(value) {
    this.own = value;
    this.history.push(value);
    this.handle.edit(value);
  }

  withWord(value) {
    const word = this.app.newWord();
    if (Array.isArray(value)) return [...value, { name: word }];
    return isRecord(value) ? { ...value, text: `${value.text} ${word} ` } : `${value} ${word} `;
  }

  echo() {
    const { app, value } = this;
    const convert = app.pick([(record) => ({ ...record }), CHANGES.reorder, CHANGES.part, CHANGES.defaults, CHANGES.convert, CHANGES.file]);
    this.echoed = isRecord(value) ? convert(value, app) : value;
    if (app.echoes++ < STEPS) this.handle.edit(this.echoed);
  }
}

/** Each gets an editor and the app. */
const ACTIONS = {
  type: (editor) => editor.report(editor.withWord(editor.value)),
  change: (editor, app) => isRecord(editor.value) && editor.report(app.pick(app.changes)(editor.value, app)),
  undo: (editor, app) => editor.report(app.pick([editor.history.at(-2), app.backend.row(editor.name).value]) ?? app.firstValue()),
  echo: (editor) => editor.echo(),
  oddValue: ({ handle }, app) => handle.edit(app.pick([undefined, null, "", "<p></p>", { type: "doc", content: [] }, new Map(), 0])),
  editFunction: (editor) => editor.handle.edit((current = editor.own) => editor.withWord(current)),
  replace: (editor) => editor.handle.replace(editor.withWord(editor.value)),
  touch: ({ handle }) => handle.touch(),
  input({ handle, value }, app) {
    const form = isRecord(value) ? { ...value } : {};
    const event = { type: "input", eventPhase: 1 };
    app.window.dispatch(event);
    handle.edit(form);
    event.eventPhase = 0;
    Object.assign(form, app.pick([{}, { text: app.newWord() }, { file: new Blob([]) }]));
  },
  save: ({ handle }) => handle.save(),
  discard: ({ handle }) => handle.discard(),
  acquire: ({ handle }) => handle.acquire(),
  release: ({ handle }) => handle.release(),
  takeOver: ({ handle }, app) => handle.takeOver({ noticeSeconds: app.pick([0, 5, 20]) }),
  cancelTakeOver: ({ handle }) => handle.cancelTakeOver(),
  give: ({ handle }) => handle.give("bob"),
  ask: ({ handle }) => handle.ask("please"),
  ticket: ({ grant }) => grant?.ticket(),
  redraw: (editor) => editor.redraw(),
  offer: (editor, app) => editor.update({ value: app.pick([app.backend.row(editor.name).value, editor.value, app.newWord()]) }),
  invalidOption: (editor) => editor.update({ ttl: editor.options.ttl ? undefined : "invalid" }),
  switchLock: (editor) => editor.update({ lockName: (editor.name = editor.name === "7" ? "8" : "7") }),
  strictMode(editor) {
    editor.handle.update(null);
    editor.update({});
  },
  reopen(editor, app) {
    editor.handle.update(null);
    if (app.chance(0.3)) app.attempt(() => ACTIONS.type(editor));
    app.editors[app.editors.indexOf(editor)] = new Editor(app, editor.rtm);
  },
  secondEditor: ({ rtm }, app) => (app.editors[1] ??= new Editor(app, rtm)),
  settleDraft({ handle }, app) {
    const [draft] = handle.state.drafts;
    if (draft) app.pick([draft.discard, () => draft.update(app.newWord()), () => handle.replace(draft.value)])();
  },
  saveEdits: (_, { sdk }) => sdk.saveEdits(),
  discardAll: (_, { sdk }) => sdk.unsavedEdits().forEach(({ discard }) => discard()),
  clearDrafts: (_, { sdk }) => sdk.clearDrafts(),
  fillStorage: (_, { storage }) => (storage.room = storage.room === Infinity ? 150 : Infinity),

  withLock: (editor, app) =>
    editor.rtm.lock.withLock(app.lockOf(editor), () => app.chance(0.6) && app.backend.store(editor.name, editor.own)),
  holdLock: (editor, app) => editor.rtm.lock.withLock(app.lockOf(editor), () => sleep(8000)),
  releaseLock: ({ rtm, name }) => rtm.lock.releaseLock({ channel: CHANNEL, lockName: name }),
  logout: ({ rtm }) => rtm.logout().then(() => sleep(1000).then(() => rtm.login())),
  hide: (_, { window }) => window.dispatch({ type: "visibilitychange" }),
  async visit(_, { window }) {
    window.dispatch({ type: "pagehide", persisted: true });
    await sleep(3000);
    window.dispatch({ type: "pageshow", persisted: true });
  },
  reload: (_, app) => app.reload(),

  import: ({ name }, { backend }) => backend.import(name),
  colleagueWaits: (editor, app) => app.visitAs(app.bob, editor, { retry: true }),
  colleagueTakesOver: (editor, app) => app.visitAs(app.bob, editor, { takeOver: { noticeSeconds: app.pick([0, 5, 20]) } }),
  otherTabTakesOver: (editor, app) => app.visitAs(app.otherTab, editor, { takeOver: { noticeSeconds: 10 } }),
  revoke: (editor, app) => app.service.revoke(app.lockOf(editor)),
  refuse: (_, app) =>
    app.service.refuseNext(app.pick(["acquireLock", "getTicket"]), app.pick([FAILED, FORBIDDEN, UNAVAILABLE, ...TOKEN_REFUSED])),
  async outage(_, { service, pick }) {
    await service.disconnect("alice");
    await sleep(pick([1000, 8000, 50_000]));
    await service.reconnect("alice");
  },
};

/** Some cases need several rare choices at once. Half of the seeds take such a group, and draw the rest. */
const themesOf = (pick) => [
  {
    style: { loads: true, usesDocumentAt: true },
    app: { echoRate: 0.9, firstValue: FIRST_VALUES[3] },
    backend: { latencyMs: 400, troubles: ["slow"], troubleRateOfLoads: 0.4 },
    actions: ["reopen", "reopen", "echo", "switchLock"],
  },
  {
    style: { usesDocumentAt: false, saves: true },
    backend: { versionOf: () => undefined, troubles: ["slowAnswer", "slow"], delaysMs: [5000, 33_000], troubleRate: 0.9 },
    actions: ["discard"],
  },
  {
    style: { saves: true },
    backend: { troubles: ["slow", "slowAnswer"], troubleRate: 0.7 },
    actions: ["release", "reopen", "discard", "revoke"],
  },
  {
    style: { loads: true, saves: true },
    backend: { troubles: ["isSentTwice", "answerIsLost", "redirectsWithoutVersion", "offline"], troubleRate: 0.7, troubleRateOfLoads: 0 },
    actions: ["undo", "reload", "import", "withLock", "change"],
  },
  {
    style: { loads: true, saves: true },
    app: {
      firstValue: FIRST_VALUES[2],
      changes: [CHANGES.space, pick([CHANGES.space, CHANGES.file, CHANGES.title])],
      pauses: [100, 600, 1200],
    },
    backend: {
      normalize: pick([NORMALIZERS.stamps, NORMALIZERS.stampsInWords, NORMALIZERS.counts, NORMALIZERS.rewrites]),
      versionOf: (count) => count,
      troubles: [pick(["isSentTwice", "moves", "answerIsLost"]), "offline"],
      troubleRate: 0.6,
      troubleRateOfLoads: 0,
    },
    actions: ["change", "change", "change"],
  },
  {
    style: { loads: true, saves: true, merges: true, returns: "record" },
    app: { firstValue: pick([FIRST_VALUES[3], FIRST_VALUES[5]]), changes: [CHANGES.addRow, CHANGES.editRow, CHANGES.dropRow] },
    backend: { normalize: pick([NORMALIZERS.numbersRows, NORMALIZERS.reverses, NORMALIZERS.addsARow, NORMALIZERS.exact]) },
    actions: ["change", "change"],
  },
  {
    style: { usesDocumentAt: false, saves: true, addsIds: true, addsIdsLate: true, returns: "record" },
    actions: ["discard", "change", "input"],
  },
];

class SmallStorage extends TabStorage {
  room = Infinity;

  setItem(key, value) {
    if (value.length > this.room) throw new Error("the quota is exceeded");
    super.setItem(key, value);
  }
}

export class UnrulyApp {
  echoes = 0;
  #words = 0;
  #nestedCalls = 0;
  #callsLeft = STEPS;
  #microtasks = 0;
  #counter;

  constructor(seed, { LockService, newModules }, write, window) {
    const random = mulberry32(seed);
    const chance = (probability) => random() < probability;
    const pick = (all) => all[Math.floor(random() * all.length)];
    Object.assign(this, { chance, pick, newModules, write, window, service: new LockService({ fakeTimers: true }) });
    this.style = {
      usesDocumentAt: chance(0.45),
      loads: chance(0.85),
      saves: chance(0.88),
      addsIds: chance(0.3),
      usesTickets: chance(0.3),
      returns: pick(["version", "response", "record"]),
    };
    this.firstValue = pick(FIRST_VALUES);
    this.echoRate = pick([0, 0, 0, 0.7]);
    this.mischiefRate = pick([0, 0, 0.1, 0.4]);
    this.changes = Array.from({ length: 3 }, () => pick(Object.values(CHANGES)));
    const share = pick([0.08, 0.15, 0.4]);
    this.actions = ["type", "type", "type", "change", "save", "acquire", ...Object.keys(ACTIONS).filter(() => chance(share))];
    this.pauses = Array.from({ length: 4 }, () => pick(PAUSES_MS));
    this.backend = new UnrulyBackend(this);
    if (chance(0.5)) this.#follow(pick(themesOf(pick)));
  }

  #follow({ style, app, backend, actions }) {
    Object.assign(this.style, style);
    Object.assign(this.backend, backend);
    Object.assign(this, app);
    this.actions = ["type", "type", "save", "acquire", ...actions, this.pick(this.actions), this.pick(this.actions)];
  }

  newWord = () => `w${++this.#words}`;
  misbehaves = () => this.chance(this.mischiefRate / 2);
  lockOf = ({ name }) => ({ channel: CHANNEL, lockName: name, create: true });

  /** Lets the trace show how many microtasks after its cause a callback runs. */
  async countMicrotasks() {
    const counter = (this.#counter = {});
    for (this.#microtasks = 0; this.#microtasks < MICROTASKS_COUNTED; this.#microtasks++) {
      await undefined;
      if (counter !== this.#counter) return;
    }
  }

  /** The recorder has the errors. */
  attempt(run) {
    try {
      Promise.resolve(run()).catch(ignore);
    } catch {}
  }

  act(editor) {
    const name = this.pick(this.actions);
    this.write(`the app does ${name}`);
    this.attempt(() => ACTIONS[name](editor, this));
  }

  /** A callback may call the handle again, or throw. */
  onCallback(editor, weight = 1) {
    this.write(`after ${this.#microtasks} microtasks`);
    if (!editor.handle || !this.#callsLeft || this.#nestedCalls >= NESTED_CALLS_MAX) return;
    if (!this.chance(weight * this.mischiefRate)) return;
    this.#callsLeft--;
    if (this.chance(0.15)) throw new Error("a callback fails");
    this.#nestedCalls++;
    this.act(editor);
    this.#nestedCalls--;
  }

  visitAs(rtm, editor, options) {
    return rtm.lock.withLock({ ...this.lockOf(editor), ...options }, async () => {
      if (this.chance(0.5)) this.backend.import(editor.name);
      await sleep(this.pick([0, 2000, 40_000]));
    });
  }

  #openPage(entries) {
    this.storage = new SmallStorage(entries);
    const console = { warn: ignore, error: ignore };
    this.sdk = this.newModules({ fetch: this.backend.fetch, sessionStorage: this.storage, console })("handle.js");
    if (this.chance(0.3)) this.sdk.watchUnsavedEdits(ignore);
    this.editors = [new Editor(this, this.service.client("alice"))];
  }

  /** The previous page's requests go on, but it can no longer write to the tab's storage. */
  reload() {
    const { editors, storage } = this;
    const entries = Object.fromEntries(storage.entries);
    for (const { handle } of editors) {
      handle.discard();
      handle.update(null);
    }
    this.attempt(() => ACTIONS.releaseLock(editors[0]));
    this.#openPage(entries);
  }

  async run() {
    const { service } = this;
    try {
      this.bob = await service.login("bob");
      this.otherTab = await service.login("alice");
      if (this.chance(0.2)) this.attempt(() => this.visitAs(this.bob, { name: "7" }, {}));
      this.#openPage({});
      for (let step = 0; step < STEPS; step++) {
        if (this.chance(0.8)) await service.advance(this.pick(this.pauses));
        this.countMicrotasks();
        this.act(this.pick(this.editors));
      }
      // An action that began while the service stops would go on with real timers.
      this.#callsLeft = 0;
      await service.advance(70_000);
      return this.sdk.unsavedEdits().length;
    } finally {
      await service.stop();
    }
  }
}
