// SPDX-License-Identifier: Apache-2.0
/**
 * Two users edit one record in forms that consist of the pure modules of `<rtm-lock>` and the real store of drafts. The browser, the lock
 * and the backend are models. Each typed word is unique and nobody deletes one, so the oracles only have to look for words.
 */
import assert from "node:assert/strict";
import { arrive, returnTo } from "../../../main/js/elements/arrival.js";
import { afterCheck, afterHandleChange, afterOtherData, rendered, withOldValues } from "../../../main/js/elements/freshness.js";
import { createLedger } from "../../../main/js/elements/ledger.js";
import { formView } from "../../../main/js/elements/view.js";
import { TabStorage } from "../support/page.js";
import { mulberry32 } from "../support/random.js";
import { sdkModules } from "../support/sdk-modules.js";

const STEPS = 150;
const NAMES = ["title", "body", "notes"];
const newModules = sdkModules(["sessionStorage"]);
const wordsOf = (text) => text.toLowerCase().split(/\s+/).filter(Boolean);

export const ALL_MODES = [...Array(8).keys()].map((bits) => ({ lockOnEdit: !!(bits & 1), warnOnly: !!(bits & 2), failOpen: !!(bits & 4) }));

class Tab {
  storage = new TabStorage();
  trail = {};
  history = [];
  /** By word, the field into which the user has typed it. */
  typed = new Map();
  discarded = new Set();

  constructor(world, userId) {
    Object.assign(this, { world, userId });
    this.#open(world.record, { type: "navigate" });
  }

  #open({ version, values }, navigation, restored) {
    const { core, modes } = this.world;
    const rendering = { version, basis: version };
    const arrival = core.arrive(this.trail, rendering, { navigation });
    const ledger = core.createLedger(rendering, arrival);
    const { createDrafts } = newModules({ sessionStorage: this.storage })("handle/drafts.js");
    const freshness = rendered({ token: this.token, hasVersion: true, isFromCache: arrival.isFromCache, isAsStored: arrival.isAsStored });
    this.trail = arrival.trail;
    this.page = { version, arrival, ledger, values: {}, freshness: arrival.mayHaveOldValues ? withOldValues(freshness) : freshness };
    for (const shown of [...(this.world.isFilledByScript ? [{}] : []), values, restored ?? values])
      for (const name of NAMES) this.#set(name, shown[name] ?? "", "script");
    if (this.world.pick([true, false]) && !arrival.mayHaveOldValues) this.#typeBeforeTheAnswer();
    ledger.open(createDrafts(this, "field", { channel: "documents", lockName: "7" }));
    if (!modes.lockOnEdit) this.world.acquire(this);
  }

  /** The page knows neither its user nor the owner yet. */
  #typeBeforeTheAnswer() {
    this.page.view = formView({ freshness: this.page.freshness, modes: this.world.modes });
    assert.ok(this.page.view.acceptsInput, "aFormAcceptsInputAtOnce");
    this.world.reached.add("early typing");
    this.type();
  }

  #set(key, value, cause) {
    this.page.values[key] = value;
    this.page.ledger.observe({ key, kind: "text", name: key, value, label: () => key, text: () => value }, () => cause);
  }

  #loadLatest(type) {
    this.#open(this.world.record, { type });
  }

  render() {
    const { page, world, userId } = this;
    const { modes, queue, grant, isDown } = world;
    const position = queue.indexOf(this);
    const handle = { status: ["idle", "held", "waiting"][position + 1], grant: position ? null : grant, position, waiters: [] };
    const owner = { status: "ready", owner: queue[0]?.userId, users: queue.map((tab) => tab.userId), mine: !position };
    const { mayHaveOldValues } = page.arrival;
    if (!modes.warnOnly) page.freshness = afterHandleChange(page.freshness, handle);
    this.token = handle.grant?.fencingToken ?? this.token;
    page.hasWaited ||= position > 0;
    this.offers = mayHaveOldValues ? [] : page.ledger.review();
    const outage = isDown ? { text: "unreachable" } : undefined;
    const [isReplaceable, wasReadOnly] = [!page.ledger.hasEdits(), page.view?.acceptsInput === false];
    const wasEditable = page.view?.editable;
    page.view = formView({ ...page, modes, userId, handle, owner, outage, mayHaveOldValues, isReplaceable, wasReadOnly, wasEditable });
    assert.ok(!page.view.editable || handle.grant || Object.values(modes).some(Boolean), "withoutAModeOnlyTheOwnerIsEditable");
    if (!page.view.loadsLatest) return;
    world.reached.add("automatic reload");
    this.#loadLatest(mayHaveOldValues ? "oldValues" : "turn");
    this.render();
  }

  type() {
    if (!this.page.view.acceptsInput) return;
    const [name, word] = [this.world.pick(NAMES), this.world.newWord()];
    this.typed.set(word, name);
    this.#set(name, `${this.page.values[name]} ${word}${this.world.pick(["", " ", "\n"])}`, "user");
    this.world.acquire(this);
  }

  typeAndUndo() {
    const name = this.world.pick(NAMES);
    const value = this.page.values[name];
    if (this.page.view.acceptsInput) for (const each of [`${value}x`, value]) this.#set(name, each, "user");
  }

  /** The server's answer to the element's request arrives. */
  check() {
    const { page, world } = this;
    const isSame = page.version === world.record.version;
    page.ledger.verify(isSame);
    page.freshness = afterCheck(page.freshness, page.freshness.checks, isSame);
    if (!isSame && !world.queue.includes(this)) page.freshness = afterOtherData(page.freshness);
  }

  submit() {
    const { page, world } = this;
    if (!page.view.acceptsInput) return;
    const [submission, outcome] = [world.newWord(), world.pick(["saved", "saved", "saved", "invalid", "failed", "unanswered"])];
    page.ledger.submit(submission, () => true);
    this.trail.submitted = { isKept: page.ledger.keepsAll() };
    this.history.push(page);
    const isRefused = outcome === "invalid" || page.version !== world.record.version;
    if (isRefused) return this.#open(page, { type: "navigate" });
    if (outcome !== "failed") world.store(page.values);
    if (world.pick([true, false])) world.job();
    this.#open(world.record, { type: "navigate", isRedirected: true });
    if (outcome === "saved" && world.confirmsSaves) this.page.ledger.confirm(submission);
  }

  use() {
    const { draft } = this.world.pick(this.offers.filter(({ canUse }) => canUse)) ?? {};
    if (!draft || !this.page.view.acceptsInput) return;
    this.world.reached.add("use");
    this.#set(draft.key, draft.value, "use");
  }

  discard() {
    const { draft } = this.world.pick(this.offers) ?? {};
    if (!draft) return;
    for (const word of wordsOf(draft.text)) this.discarded.add(word);
    this.page.ledger.discard(draft);
  }

  morph() {
    const { version, values } = this.world.record;
    if (version === this.page.version) for (const name of NAMES) this.#set(name, values[name], "script");
  }

  loadLatest() {
    if (this.page.view.state === "stale") this.#loadLatest("button");
  }

  reload() {
    this.#open(this.world.record, { type: "reload" }, this.world.pick([this.page.values, undefined]));
  }

  leaveAndReturn() {
    this.history.push(this.page);
    this.world.release(this);
    this.#open(this.world.record, { type: "navigate" });
  }

  back() {
    const page = this.history.pop();
    if (!page) return;
    if (this.world.pick([true, false])) return this.#open(this.world.record, { type: "back_forward" }, page.values);
    this.world.reached.add("cached page");
    this.page = page;
    this.trail = returnTo(page.arrival, this.trail);
    page.ledger.resume();
    if (page.freshness.status !== "stale") page.freshness = rendered({ token: this.token, hasVersion: true, isFromCache: true });
  }

  takeOver() {
    this.world.setQueue([this, ...this.world.queue]);
  }

  verify() {
    const { values } = this.world.record;
    const findable = wordsOf([...Object.values(values), ...Object.values(this.page.values), ...this.offers.map(({ draft }) => draft.text)]
      .join(" "));
    for (const word of this.typed.keys()) assert.ok(findable.includes(word) || this.discarded.has(word), `noTypedWordIsLost: ${word}`);
    for (const { draft: { key, text, basis } } of this.offers) {
      const isNew = (word) => this.typed.get(word) === key && !wordsOf(this.world.versions[basis][key]).includes(word);
      assert.ok(wordsOf(text).some(isNew), `noUntouchedFieldIsOffered: ${key} "${text}"`);
    }
  }
}

class World {
  versions = [Object.fromEntries(NAMES.map((name) => [name, name]))];
  /** The owner is first. */
  queue = [];
  grant = { fencingToken: 1 };
  words = 0;
  reached = new Set();

  constructor(seed, modes, core) {
    Object.assign(this, { random: mulberry32(seed), modes, core });
    this.isFilledByScript = this.pick([true, false]);
    this.confirmsSaves = this.pick([true, false]);
    this.clean = this.pick([(text) => text, (text) => text.trim().replace(/\r?\n/g, "\r\n"), (text) => text.toUpperCase()]);
  }

  get record() {
    return { version: this.versions.length - 1, values: this.versions.at(-1) };
  }

  pick = (all) => all[Math.floor(this.random() * all.length)];
  newWord = () => `w${++this.words}z`;
  acquire = (tab) => this.setQueue([...this.queue, tab]);
  release = (tab) => this.setQueue(this.queue.filter((each) => each !== tab));

  setQueue(tabs) {
    if (this.modes.warnOnly || this.isDown) return;
    const previousToken = this.grant.fencingToken;
    if (tabs[0] && tabs[0] !== this.queue[0]) this.grant = { fencingToken: previousToken + 1, previousToken };
    this.queue = [...new Set(tabs)];
  }

  store(values) {
    for (const name of NAMES)
      for (const word of wordsOf(this.record.values[name]))
        assert.ok(wordsOf(values[name]).includes(word), `noStoredWordIsRemoved: ${word}`);
    this.versions.push(Object.fromEntries(NAMES.map((name) => [name, this.clean(values[name])])));
  }

  /** It takes no lock, and may change only the version. */
  job() {
    const [name, { values }] = [this.pick(NAMES), this.record];
    this.versions.push(this.pick([values, { ...values, [name]: `${values[name]} ${this.newWord()}` }]));
  }
}

const ACTIONS = [
  "type", "type", "type", "type", "typeAndUndo", "check", "check", "check", "check", "submit", "submit", "use", "use", "discard", "morph",
  "loadLatest", "loadLatest", "reload", "leaveAndReturn", "back", "takeOver",
];

/** @param {object} [defect] replaces `arrive` or `createLedger` @returns {Set<string>} the rarer things that have happened */
export function simulateForms(seed, modes, defect) {
  const world = new World(seed, modes, { arrive, createLedger, ...defect });
  const tabs = ["alice", "bob"].map((userId) => new Tab(world, userId));
  for (let step = 0; step < STEPS; step++) {
    for (const tab of tabs) tab.render();
    for (const tab of tabs) tab.verify();
    const [tab, action] = [world.pick(tabs), world.pick(ACTIONS)];
    if (process.env.RTM_TRACE) console.log(tab.userId, action, tab.page.view.state, tab.page.version, JSON.stringify(tab.page.values));
    tab[action]();
    if (world.random() < 0.02) world.job();
    if (world.random() < (world.isDown ? 0.1 : 0.02)) world.isDown = !world.isDown;
  }
  return world.reached;
}
