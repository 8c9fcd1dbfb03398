// SPDX-License-Identifier: Apache-2.0
/**
 * Runs save-machine.js through every order of events, with a user, a network and the backend of protect-your-writes.md, and checks its
 * five invariants in each state. Time stands still, except for the events that let a timer expire.
 * @format
 */
import { createHash } from "node:crypto";

const OTHER_DOCUMENT = "the text of another document";
const LATER = 1e9;
const errorOf = (cause) => ({ cause });

const NORMALIZERS = {
  exact: (record) => record,
  normalizing: (record, version) => ({ updatedAt: version, text: record.text.trim() }),
};

/**
 * @param {(name: string) => any} loadModule
 * @param {{ backend: string, autosave: boolean, redirects?: boolean, keepsCopy?: boolean }} app a form that keeps a copy of the record
 *   reads it again only when its key changes
 */
export function createExplorer(loadModule, { backend, autosave, redirects, keepsCopy }) {
  const { INITIAL, backupOf, dueRequest, needsLoad, shownContent, step } = loadModule("handle/save-machine.js");
  const { contentOf } = loadModule("handle/content.js");
  const can = { load: true, check: false, save: true, autosave };

  /** The world that the current event changes. Its parts are replaced and never changed, so a shallow copy is a branch. */
  let world = {
    state: INITIAL,
    lock: "loading",
    token: 1,
    previousToken: 0,
    row: { record: { ...(keepsCopy && { updatedAt: 0 }), text: "0" }, version: 1, token: 0 },
    /** The saves that have not reached the backend yet. */
    network: [],
    drafts: [],
    edits: 0,
  };

  const ensure = (isTrue, rule) => {
    if (!isTrue) throw new Error(`${rule}, after: ${world.trail}`);
  };
  const textOf = (json) => json && JSON.parse(json).text;
  const shownText = () => textOf(shownContent(world.state).json);
  const access = () => ({ token: world.token, previousToken: world.previousToken, otherPages: 0, stamp: 1 });
  const situation = (now = 0) => ({
    now,
    lock: world.lock,
    leaving: world.leaving,
    access: world.lock === "asking" ? undefined : access(),
    can,
    errorOf,
  });
  const isEditable = () => world.lock === "holding" && !world.leaving;
  const isLoading = () => world.state.request && !world.state.request.sent;

  // The page

  const EFFECTS = {
    save({ sent, version }) {
      ensure(world.edits, "5: a save without an edit");
      ensure(sent.json !== world.invalid, "1: an invalid value is sent again at once");
      world.running = { record: { ...sent.copy() }, version, token: world.token, seen: world.seen };
      ensure(world.running.record.text !== OTHER_DOCUMENT, "2: a save has the value of another document");
      world.network = [...world.network, world.running];
    },
    abort: () => (world.running = world.answer = undefined),
    keepDraft: (_, before) => (world.drafts = [...world.drafts, textOf(before.edit.json)]),
    removeDraft: ({ json }) => (world.drafts = world.drafts.filter((text) => text !== textOf(json))),
    saved: () => (world.isAmbiguous = false),
    conflict: () => ensure(world.hasCompany || world.isAmbiguous, "3: a user who is alone has a conflict"),
    answer({ isSaved }) {
      ensure(
        isSaved ? world.asked.isMet || world.hasCompany : world.state.problem || world.leaving,
        `1: save() is ${isSaved} without a reason`,
      );
      world.asked = undefined;
    },
  };

  function dispatch(event, now) {
    const before = world.state;
    const { state, effects } = step(before, event, situation(now));
    world.state = state;
    for (const effect of effects) EFFECTS[effect.type]?.(effect, before);
    const isReplaced = state.replacements !== before.replacements;
    if (isReplaced && keepsCopy) world.copy = shownContent(state).json;
    if (!isReplaced && shownText() === world.typed) return;
    checkEdit();
    if (event.type === "abandoned") return;
    const isSameText = shownText() === world.typed;
    ensure(isSameText || !before.base.content.json || world.hasCompany || world.isAmbiguous, "3: her own save has changed her text");
    ensure(isReplaced || !shownText(), "4: the text has changed, but not its key");
    if (!shownText()) return;
    world.typed = shownText();
    world.undone = undefined;
    if (!state.edit) world.accepted = world.typed.trim();
  }

  /** `typed` is what the user last typed or was shown, and `accepted` is the latest such text that the backend has had. */
  function checkEdit() {
    const { typed, accepted, state, drafts, row } = world;
    const isStored = [accepted, row.record.text.trim()].includes(typed?.trim());
    ensure(!typed || isStored || textOf(state.edit?.json) === typed || drafts.includes(typed), "1: an edit is lost");
  }

  /** What editing.js does after each event. */
  function advance() {
    if (world.lock === "loading" && !needsLoad(world.state, can, access()) && !world.state.settling) world.lock = "holding";
    if (dueRequest(world.state, situation())) dispatch({ type: "turn" });
    const { edit, request, due, problem } = world.state;
    checkEdit();
    ensure(!world.running || request, "1: a save competes with its retry");
    ensure(!edit || !autosave || request || due.at < Infinity || world.state.settling, "1: an edit is never saved");
    ensure(world.edits || !(edit || world.drafts.length || (problem && !world.hasLoadFailed)), "5: a warning without an edit");
  }

  function type(text) {
    if (text !== world.typed) Object.assign(world, { undone: world.typed, typed: text, invalid: undefined, edits: world.edits + 1 });
    world.isReused = false;
    const form = {
      ...JSON.parse(world.copy ?? shownContent(world.state).json),
      get text() {
        return world.isReused ? OTHER_DOCUMENT : text;
      },
    };
    if (world.asked) ask([...world.asked.texts, text.trim()]);
    dispatch({ type: "edited", content: contentOf(form), saveAfterMs: 1000 });
  }

  /** `save()` may be true once the text at its call has been stored, or a later one. */
  const ask = (texts) => (world.asked = { texts, isMet: world.asked?.isMet || texts.includes(world.row.record.text.trim()) });

  function finish(event) {
    EFFECTS.abort();
    dispatch(event);
  }

  function regain() {
    Object.assign(world, { lock: "loading", previousToken: world.token, token: world.token + 1, invalid: undefined });
    dispatch({ type: "dismissed" });
    dispatch({ type: "restarted" });
  }

  const openAgain = () =>
    Object.assign(world, {
      state: INITIAL,
      running: undefined,
      answer: undefined,
      leaving: undefined,
      asked: undefined,
      invalid: undefined,
    });

  // The backend

  function write(record, isHers) {
    const { version, token, record: previous } = world.row;
    world.row = {
      record: NORMALIZERS[backend](record, version),
      version: version + 1,
      token,
      isOthers: !isHers,
      previous: isHers && previous,
    };
  }

  function arrive(request) {
    const { row } = world;
    const isAccepted = request.version === row.version && request.token >= row.token;
    world.network = world.network.filter((each) => each !== request);
    if (request === world.running) world.answer = isAccepted ? { version: row.version + 1 } : { dispute: "conflict" };
    if (!isAccepted) return;
    const isSeen = request.seen === row.version || request.record.text.trim() === row.record.text.trim();
    ensure(!row.isOthers || isSeen, "4: somebody else's change is overwritten");
    write(request.record, true);
    // A save that changes only the timestamp cannot be told from somebody else's change to another field, unless it is confirmed.
    world.isAmbiguous = backend === "normalizing" && world.row.record.text === row.record.text;
    world.accepted = request.record.text.trim();
    if (world.asked) ask(world.asked.texts);
  }

  function asColleague(record) {
    Object.assign(world, { hasCompany: true, token: world.token + 1, row: { ...world.row, token: world.token + 1 } });
    write(record);
  }

  const extended = ({ record }) => ({ ...record, text: `${record.text}x` });
  const lateSaves = () => world.network.filter((request) => request !== world.running);

  /** Each event has a condition and an action. */
  const EVENTS = {
    edit: [isEditable, () => type(`${world.typed}${world.edits + 1} `)],
    undo: [() => isEditable() && world.undone, () => type(world.undone)],
    reportSameValue: [isEditable, () => type(world.typed)],
    reportEmptyEditor: [() => !shownText(), () => dispatch({ type: "edited", content: contentOf({ text: "<p></p>" }), saveAfterMs: 1000 })],
    changeInPlace: [() => world.state.edit, () => (world.isReused = true)],
    pressSave: [
      () => !autosave && isEditable() && !world.asked,
      () => {
        world.invalid = undefined;
        ask([world.typed.trim()]);
        dispatch({ type: "asked" });
      },
    ],
    wait: [
      () => !world.state.request,
      () => {
        const hasPassed = (moment) => moment % LATER <= (world.invalid ? 10_000 : LATER);
        const [due, retry] = [world.state.due, world.state.retry].map((timer) => (hasPassed(timer.at) ? { ...timer, at: 0 } : timer));
        world.state = { ...world.state, due, retry };
      },
    ],
    load: [
      isLoading,
      () => {
        const { row, backup } = world;
        Object.assign(world, { row: { ...row, token: world.token }, backup: undefined });
        dispatch({ type: "loaded", stored: { content: contentOf(row.record), version: row.version }, access: access(), backup });
        if (shownText().trim() === row.record.text.trim()) Object.assign(world, { seen: row.version, accepted: shownText().trim() });
      },
    ],
    store: [() => world.network.includes(world.running), () => arrive(world.running)],
    storeOldest: [() => lateSaves().length, () => arrive(lateSaves()[0])],
    storeNewest: [() => lateSaves().length > 1, () => arrive(lateSaves().at(-1))],
    answer: [
      () => world.answer,
      () => finish({ type: "answered", sent: world.state.request.sent, ...(redirects ? { dispute: "redirected" } : world.answer) }),
    ],
    resend: [() => world.answer, () => arrive(world.running)],
    loseAnswer: [() => world.running, () => finish({ type: "failed", error: { status: 504 } })],
    refuse: [
      () => world.network.includes(world.running),
      () => {
        const { request, edit } = world.state;
        world.network = lateSaves();
        world.invalid = edit?.json === request.sent.json && !world.leaving ? edit.json : undefined;
        finish({ type: "failed", error: { status: 422 } });
      },
    ],
    timeOut: [
      () => world.state.request,
      () => {
        world.hasLoadFailed ||= isLoading();
        dispatch({ type: "tick" }, LATER);
      },
    ],
    reload: [
      () => world.lock === "holding" || world.state.edit,
      () => {
        world.backup = backupOf(world.state);
        if (world.backup) world.drafts = [...world.drafts, textOf(world.backup.json)];
        openAgain().lock = world.lock === "asking" ? "asking" : "loading";
      },
    ],
    switchDocuments: [
      () => isEditable() && world.state.edit,
      () => {
        Object.assign(world, { leaving: "now", isReused: true, invalid: undefined });
        dispatch({ type: "restarted" });
      },
    ],
    closeAndReturn: [
      () => world.leaving,
      () => {
        if (world.state.edit) dispatch({ type: "abandoned" });
        openAgain();
        regain();
      },
    ],
    loseLock: [
      () => world.lock !== "asking",
      () => {
        world.lock = "asking";
        dispatch({ type: "dismissed" });
        if (isLoading()) dispatch({ type: "cancelled" });
      },
    ],
    regainLock: [() => world.lock === "asking", regain],
    writeWithLock: [() => world.lock === "asking", () => asColleague(extended(world.row))],
    revertWithLock: [() => world.lock === "asking" && world.row.previous, () => asColleague(world.row.previous)],
    writeWithoutLock: [() => true, () => ((world.hasCompany = true), write(extended(world.row)))],
  };

  /** Leaves out counters that only affect how long something takes, or that matter only by changing. */
  function keyOf({ state: { base, edit, doubts, request, due, retry, callers, problem, settling }, ...rest }) {
    const { lock, leaving, token, previousToken, row, network, running, answer, drafts, backup, copy } = rest;
    const { edits, typed, undone, accepted, seen, asked, invalid, isReused, hasCompany, isAmbiguous, hasLoadFailed } = rest;
    return JSON.stringify([
      [base.content.json, base.origin, base.stored, base.version, base.read, base.disputed, edit?.json, doubts, callers, problem, settling],
      [request?.token, request?.sent?.json, request?.isAbandoned, due.at, !retry.at, retry.isRepeat],
      [lock, leaving, token, previousToken, row, network, running, answer, drafts, backup, copy],
      [edits, typed, undone, accepted, seen, asked, invalid, !isReused, !hasCompany, !isAmbiguous, !hasLoadFailed],
    ]);
  }

  /** Explores all orders of up to `depth` events after the first load. Returns the number of states, or throws with the shortest trail. */
  return function explore(depth) {
    world.trail = "open";
    advance();
    EVENTS.load[1]();
    advance();
    const known = new Set();
    let frontier = [world];
    for (let level = 1; level <= depth; level++) {
      const next = [];
      for (const from of frontier) {
        for (const [name, [isPossible, happen]] of Object.entries(EVENTS)) {
          world = from;
          if (!isPossible()) continue;
          world = { ...from, trail: `${from.trail} ${name}` };
          happen();
          advance();
          const count = known.size;
          known.add(createHash("sha1").update(keyOf(world)).digest("latin1"));
          if (known.size > count && level < depth) next.push(world);
        }
      }
      frontier = next;
    }
    return known.size;
  };
}
