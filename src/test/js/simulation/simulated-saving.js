// SPDX-License-Identifier: Apache-2.0
/**
 * Users type in the README's editor while the backend and the network fail, and they leave or sign out at any moment. Before every event,
 * each word must be stored, about to be saved, or visibly unsaved.
 */
import { fieldsOf, withFields } from "../../../main/js/bar/draft-fields.js";
import { handleView } from "../../../main/js/bar/view.js";
import { TabStorage } from "../support/page.js";
import { HttpBackend, wordsOf } from "./simulated-http-backend.js";
import { SimulatedPage } from "./simulated-tab.js";
import { Simulation } from "./simulation.js";

const RULE = "anEditIsStoredOrVisiblyUnsaved";
const TROUBLED_MS = 5 * 60_000;
const HEALING_MS = 3 * 60_000;
/** For this long after a keystroke or the backend's latest slow answer, a save counts as due or under way. It may need several tickets. */
const DUE_MS = 40_000;
const DOCUMENTS = ["budget", "minutes"];
const NETWORK_TROUBLES = ["cut", "hang", "stall", "goodbye", "refuse"];
const RARE_STEPS = [
  "open", "open", "closeEditor", "reload", "closeTab", "visit", "signOut", "takeOver", "retry", "settleDraft", "shortenDraft", "cancel",
];

/** The words of each value, because the same values are checked before every event. */
const wordSets = new WeakMap();
const wordSetOf = (value) => wordSets.get(value) ?? wordSets.set(value, new Set(wordsOf(value))).get(value);

/** One mounted component. */
class Editor {
  /** The `load` or `save` that is running, with the words that it carries. */
  running;
  /** The latest grant under which a request has succeeded, so that the handle has had a ticket. */
  ticketGrant;
  /** The words typed or restored here that no successful save or load has carried. They may be stored all the same. */
  unconfirmed = new Set();
  /** The words that a successful save or load has carried. */
  confirmed = new Set();

  constructor(tab, id) {
    const { world, page, rtm } = tab;
    Object.assign(this, { id, name: `editor ${world.newName()}`, autosave: world.chance(0.8) });
    const { sources } = world.http.row(id);
    const firstSource = sources.length;
    const access = page.RTM.documentAt(`/documents/${id}`, { json: true, headers: { Editor: this.name } });
    const watched = (call) => async (grant, data) => {
      const running = (this.running = { words: wordsOf(data?.value) });
      const result = await call(grant, data).finally(() => this.running === running && (this.running = undefined));
      this.ticketGrant = grant;
      const carried = result === "conflict" ? [] : wordsOf((data ?? result).value);
      for (const word of carried.filter((each) => world.http.stored.has(each))) {
        this.unconfirmed.delete(word);
        this.confirmed.add(word);
      }
      return result;
    };
    let hasLostLock = false;
    const onLost = ({ detail }) => {
      if (detail?.cause !== "CONFLICT") return void (hasLostLock = true);
      if (!hasLostLock && sources.slice(firstSource).every((source) => source === this.name))
        world.broken("nobodyConflictsWithThemselves", `${this.name} of ${page.name}`);
    };
    const callbacks = { ...access, load: Object.assign(watched(access.load), access.load), save: watched(access.save), onLost };
    const lock = { channel: "documents", lockName: id };
    this.handle = page.RTM.lockHandle(rtm, { ...lock, ...callbacks, saveAfterMs: 1000, autosave: this.autosave });
    this.handle.subscribe(({ phase, error, unsaved }) => {
      world.trace(`${this.name} of ${page.name}: ${id} ${phase} ${unsaved ? "unsaved" : ""} ${error ?? ""}`);
    });
  }
}

/** A user's tab, with its current page. */
class Tab {
  storage = new TabStorage();
  /** The words typed on this page that are neither stored nor discarded. @type {{ word: string, editor: Editor, at: number }[]} */
  unsaved = [];

  constructor(world, userId) {
    Object.assign(this, { world, userId });
    this.#load();
    this.#think();
  }

  #load() {
    const { world, userId } = this;
    const Sdk = (globals) => world.Sdk({
      ...globals,
      fetch: (url, request) => (`${url}`.startsWith("/documents") ? world.http.fetch(page, url, request) : globals.fetch(url, request)),
    });
    const page = new SimulatedPage(world, `${userId} ${world.newName()}`, Sdk, this.storage);
    const getToken = async () => (world.http.trouble === "signedOut" ? Promise.reject(new Error("401")) : "token");
    const rtm = new page.RTM({ url: "ws://one/rtm", userId, getToken, WebSocket: world.isOverHttp ? page.RTM.HttpSocket : page.WebSocket });
    Object.assign(this, { page, rtm, unsaved: [], editor: undefined });
    this.open();
  }

  #think() {
    const { world } = this;
    world.after(world.between(10, world.pick([300, 1500, 4000])), () => {
      if (world.isCalm) return;
      const step = world.chance(world.restlessness) ? world.pick(RARE_STEPS) : "type";
      if (step !== "type") world.trace(`${this.page.name} does ${step}`);
      if (!this.page.isFrozen) this.page.run(() => this[step]());
      this.#think();
    });
  }

  #noteTyped(word) {
    const { world, editor } = this;
    this.unsaved.push({ word, editor, at: world.now });
    editor.unconfirmed.add(word);
  }

  type() {
    const { world, editor } = this;
    if (!editor?.handle.state.editable) return;
    const [word, { value }] = [world.http.newWord(editor.name), editor.handle.state];
    this.#noteTyped(word);
    editor.handle.edit({ ...value, text: `${value.text} ${word} ` });
    if (!editor.autosave && world.chance(0.2)) editor.handle.save();
  }

  open() {
    this.closeEditor();
    this.editor = new Editor(this, this.world.pick(DOCUMENTS));
  }

  closeEditor() {
    this.editor?.handle.update(null);
    this.editor = undefined;
  }

  takeOver() {
    this.editor?.handle.takeOver({ noticeSeconds: this.world.pick([0, 5, 10]) });
  }

  retry() {
    this.editor?.handle.acquire();
  }

  /** Restores a draft if the bar offers all its fields, and otherwise discards it. */
  settleDraft() {
    const { drafts: [draft] = [], value, editable } = this.editor?.handle.state ?? {};
    if (!draft) return;
    const fields = fieldsOf(draft, value);
    const restored = editable && fields.every(({ canRestore }) => canRestore) && withFields(value, fields);
    const words = wordsOf(draft.value);
    this.unsaved = this.unsaved.filter(({ word }) => !words.includes(word));
    if (restored) {
      for (const word of words) if (!wordsOf(value).includes(word)) this.#noteTyped(word);
      this.editor.handle.replace(restored);
    }
    draft.discard();
  }

  /** Drops the last word of a draft, and keeps the others. */
  shortenDraft() {
    const [draft] = this.editor?.handle.state.drafts ?? [];
    const words = wordsOf(draft?.value);
    const last = words.pop();
    if (!last || wordsOf(draft.base).includes(last)) return;
    this.unsaved = this.unsaved.filter(({ word }) => word !== last);
    draft.update({ ...draft.value, text: words.join(" ") });
  }

  /** The Cancel button. It drops the document's drafts, and the words that the backend has not confirmed to this editor. */
  cancel() {
    const { world, editor } = this;
    if (!editor) return;
    const listed = this.page.RTM.unsavedEdits().find(({ lock }) => lock.lockName === editor.id);
    const drafted = listed?.drafts.flatMap(({ value }) => wordsOf(value)) ?? [];
    // The edit may have been taken over from the tab's previous page.
    const edited = editor.handle.state.unsaved ? wordsOf(editor.handle.state.value) : [];
    for (const word of edited) if (!editor.confirmed.has(word)) editor.unconfirmed.add(word);
    for (const word of editor.unconfirmed) world.http.cancel(word, editor.name, !!editor.running?.words.includes(word));
    editor.unconfirmed.clear();
    this.unsaved = this.unsaved.filter((entry) => entry.editor !== editor && !drafted.includes(entry.word));
    editor.handle.discard();
    const { unsaved, drafts } = editor.handle.state;
    if (unsaved || drafts.length) world.broken("aDiscardLeavesNothing", `${editor.name} of ${this.page.name}`);
  }

  /** Some apps ask first, and their user stays if anything is unsaved. Others just log out. */
  async signOut() {
    const { page, rtm } = this;
    if (this.world.chance(0.5) && (await page.RTM.saveEdits()).length) return;
    page.visit = Symbol("visit");
    await rtm.logout();
    if (!page.RTM.unsavedEdits().length) page.RTM.clearDrafts(rtm.userId);
    this.world.after(1000, () => page.run(() => rtm.login().catch(() => {})));
  }

  /** handle.d.ts: the last save needs an earlier ticket, and cannot be sent during another request or after a failure. */
  #expectLastSave() {
    const { world, editor, page } = this;
    const { grant, error, value, unsaved } = editor?.handle.state ?? {};
    if (!grant || !unsaved || error || !editor.autosave || editor.ticketGrant !== grant) return;
    const word = wordsOf(value).at(-1);
    if (editor.running && !editor.running.words.includes(word)) return;
    world.after(5, () => world.http.sent.has(word) || world.broken("theLastSaveOutlivesThePage", `${page.name} has not sent ${word}`));
  }

  reload() {
    this.#expectLastSave();
    this.page.leave();
    this.world.after(this.world.between(50, 2000), () => this.#load());
  }

  closeTab() {
    this.reload();
    this.storage = new TabStorage();
  }

  visit() {
    const { world, page } = this;
    this.#expectLastSave();
    page.hide();
    world.after(world.between(100, 20_000), () => page.show());
  }

  check() {
    const { world, page } = this;
    this.unsaved = this.unsaved.filter(({ word }) => !world.http.stored.has(word));
    if (page.isDead || !this.unsaved.length) return;
    if (page.isFrozen) return this.unsaved.forEach((entry) => (entry.at = world.now));
    const all = page.RTM.unsavedEdits();
    const state = this.editor?.handle.state;
    const bar = state && handleView(state, {});
    for (const entry of this.unsaved) {
      const { word, editor } = entry;
      const broken = (what) => world.broken(RULE, `${word} of ${editor.name} in ${page.name} ${what}`);
      const listed = all.find(({ lock }) => lock.lockName === editor.id);
      if (!listed || listed.stage === "earlierPage") return broken("is not listed as unsaved");
      const has = ({ value }) => wordSetOf(value).has(word);
      if (listed.drafts.some(has)) continue;
      const isOpen = editor === this.editor;
      if (isOpen && !has(state)) return broken("is neither in the editor nor in a draft");
      if (isOpen && bar.notes.some(({ text }) => text === "saved")) return broken("is shown as saved");
      const isTold = isOpen ? bar.warnings.length || !editor.autosave : listed.error;
      if (isTold) entry.at = world.now;
      if (world.now > Math.max(entry.at, world.http.slowUntil) + DUE_MS) return broken("is overdue, and the page does not say why");
    }
  }

  /** Once everything works, an editor with autosave has saved, and a closed one has saved or left a draft. */
  checkAtRest() {
    const drafts = this.page.RTM.unsavedEdits().flatMap((edits) => edits.drafts).flatMap(({ value }) => wordsOf(value));
    for (const { word, editor } of this.unsaved) {
      const mayWait = editor === this.editor && !(editor.autosave && editor.handle.state.editable);
      if (!mayWait && !drafts.includes(word)) this.world.broken(RULE, `${word} of ${editor.name} is never saved`);
    }
  }
}

export class SavingSimulation extends Simulation {
  tabs = [];
  http = new HttpBackend(this);
  restlessness = this.pick([0.02, 0.1, 0.3]);

  at(moment, run) {
    return super.at(moment, () => {
      for (const tab of this.tabs) tab.check();
      run();
    });
  }

  #disturb() {
    this.after(this.between(0, 4 * this.troubleMs), () => {
      if (this.isCalm) return;
      const { page } = this.pick(this.tabs);
      if (this.chance(0.2)) this.http.import(this.pick(DOCUMENTS));
      else this[this.pick(NETWORK_TROUBLES)](page, this.pick([...page.connections]));
      this.#disturb();
    });
  }

  async run() {
    this.tabs = ["alice", "bob", "carol"].slice(0, this.pick([1, 2, 3])).map((userId) => new Tab(this, userId));
    this.#disturb();
    await this.advance(TROUBLED_MS);
    this.isCalm = this.server.isCalm = true;
    this.http.trouble = undefined;
    await this.advance(HEALING_MS);
    for (const tab of this.tabs) tab.checkAtRest();
    if (this.failure) throw this.failure;
  }
}
