// SPDX-License-Identifier: Apache-2.0
/**
 * Runs save-machine.js through every order of events, with a user, a network and the backend of protect-your-writes.md, and checks its
 * five invariants in each state. Time stands still, except for the events that let a timer expire.
 * @format
 */
import { exploreEveryOrder } from "./every-order.js";

const OTHER_DOCUMENT = "the text of another document";
const LATER = 1e9;
const errorOf = (cause) => ({ cause });

/** Each world has all of these fields from the start, because objects of one shape are copied much faster. */
const UNSET_FIELDS = `trail typed undone accepted seen copy invalid asked running answer task backup leaving hasAccepted hasCompany
  hasLoadFailed isAmbiguous isConfirmed isOnlyShown isReused`.split(/\s+/);

const texts = new Map();
const textOf = (json) => json && texts.getOrInsertComputed(json, () => JSON.parse(json).text);

const NORMALIZERS = {
  exact: (record) => record,
  normalizing: (record, version) => ({ updatedAt: version, text: record.text.trim() }),
};

/**
 * @param {(name: string) => any} loadModule
 * @param {object} app
 * @param {string} app.backend
 * @param {boolean} app.autosave
 * @param {boolean} [app.redirects]
 * @param {boolean} [app.keepsCopy] whether the form reads the record again only when its key changes
 * @param {boolean} [app.cancels] whether it has a Cancel button
 * @param {boolean} [app.previews] whether it reads the record without the lock. The search then begins before the first load.
 * @param {boolean} [app.returnsRecord] whether the answer to a save has the stored record. Otherwise a load follows.
 * @param {boolean} [app.namesSaves] whether the backend returns `Save-Id`
 * @param {boolean} [app.hasTasks] whether it runs `withLock` tasks, which may save the edit
 * @param {boolean} [app.isBare] whether it has neither versions nor `load`. Only the lock protects it then, so nobody else writes.
 */
export function createExplorer(loadModule, app) {
  const { backend, autosave, redirects, keepsCopy, cancels, previews, returnsRecord, namesSaves, hasTasks, isBare } = app;
  const { INITIAL, dueRequest, momentsOf, needsLoad, step } = loadModule("handle/save-machine.js");
  const { shownContent } = loadModule("handle/save-state.js");
  const { backupOf } = loadModule("handle/previous-page.js");
  const { contentOf } = loadModule("handle/content.js");
  const can = { load: !isBare, reload: !isBare, save: true, autosave };

  /** The world that the current event changes. */
  let world = {
    ...Object.fromEntries(UNSET_FIELDS.map((name) => [name, undefined])),
    state: INITIAL,
    lock: "loading",
    token: 1,
    previousToken: 0,
    row: { record: { ...((keepsCopy || returnsRecord) && { updatedAt: 0 }), text: "0" }, version: 1, token: 0 },
    /** The saves that have not reached the backend yet. */
    network: [],
    drafts: [],
    edits: 0,
    saves: 0,
    stamp: 1,
    /** The texts that the user has dropped with Cancel. */
    cancelled: [],
  };

  const ensure = (isTrue, rule) => {
    if (!isTrue) throw new Error(`${rule}, after: ${world.trail}`);
  };
  const shownText = () => textOf(shownContent(world.state).json);
  const access = () => ({ token: world.token, previousToken: world.previousToken, otherPages: 0, stamp: world.stamp });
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
    save({ sent, version, id }) {
      world.saves++;
      ensure(world.edits || world.hasAccepted, "5: a save without an edit");
      ensure(world.edits || !world.isConfirmed, "5: the loaded value is saved twice without a load");
      ensure(sent.json !== world.invalid, "1: an invalid value is sent again at once");
      world.running = { record: { ...sent.copy() }, version, id: namesSaves && id, token: world.token, seen: world.seen };
      ensure(world.running.record.text !== OTHER_DOCUMENT, "2: a save has the value of another document");
      world.network = [...world.network, world.running];
    },
    abort: () => (world.running = world.answer = undefined),
    keepDraft: (_, before) => (world.drafts = [...world.drafts, textOf(before.edit.json)]),
    removeDraft: ({ json }) => (world.drafts = world.drafts.filter((text) => text !== textOf(json))),
    saved: () => Object.assign(world, { isAmbiguous: false, isConfirmed: true }),
    conflict: () => ensure(world.hasCompany || world.isAmbiguous, "3: a user who is alone has a conflict"),
    answer({ isSaved }, _, event) {
      ensure(
        isSaved ? world.asked.isMet || world.hasCompany : world.state.problem || world.leaving || event.type === "discarded",
        `1: save() is ${isSaved} without a reason`,
      );
      world.asked = undefined;
    },
  };

  function dispatch(event, now) {
    const before = world.state;
    const { state, effects } = step(before, event, situation(now));
    world.state = state;
    for (const effect of effects) EFFECTS[effect.type]?.(effect, before, event);
    const isReplaced = state.replacements !== before.replacements;
    if (isReplaced && keepsCopy) world.copy = shownContent(state).json;
    if (!isReplaced && shownText() === world.typed) return;
    checkEdit();
    if (event.type === "abandoned") return;
    const isSameText = shownText() === world.typed;
    const isAfterCancel = event.type === "discarded" || (!before.edit && world.cancelled.includes(shownText()?.trim()));
    const mayChange = !before.base.content.json || world.hasCompany || world.isAmbiguous || isAfterCancel;
    ensure(isSameText || mayChange, "3: her own save has changed her text");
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
    ensure(!typed || world.isOnlyShown || isStored || textOf(state.edit?.json) === typed || drafts.includes(typed), "1: an edit is lost");
  }

  function hold() {
    dispatch({ type: "assumed", access: { ...access(), stamp: world.state.base.read?.stamp } });
    world.lock = "holding";
  }

  /** What editing.js does after each event. */
  function advance() {
    if (world.lock === "loading" && !needsLoad(world.state, can, access()) && !world.state.settling) hold();
    if (!world.task && dueRequest(world.state, situation()))
      dispatch({ type: "turn", id: namesSaves || isBare ? `${world.saves}` : shownContent(world.state).json });
    const { edit, request, due, problem } = world.state;
    checkEdit();
    ensure(!world.running || request, "1: a save competes with its retry");
    ensure(!edit || !autosave || request || due.at < Infinity || world.state.settling, "1: an edit is never saved");
    const isWarned = edit || world.drafts.length || (problem && !world.hasLoadFailed);
    ensure(world.edits || world.hasAccepted || !isWarned, "5: a warning without an edit");
    const isAtRest =
      world.lock === "holding" && !edit && !request && !momentsOf(world.state, situation()).some((at) => at > 0 && at < Infinity);
    const isOld = shownText()?.trim() !== world.row.record.text.trim();
    ensure(!isAtRest || !isOld || world.row.isUnannounced, "1: an old text is shown as stored");
  }

  function type(text, isInputEvent) {
    if (text !== world.typed)
      Object.assign(world, { undone: world.typed, typed: text, invalid: undefined, edits: world.edits + 1, isOnlyShown: false });
    Object.assign(world, { isReused: false });
    const form = {
      ...JSON.parse(world.copy ?? shownContent(world.state).json),
      get text() {
        return world.isReused ? OTHER_DOCUMENT : text;
      },
    };
    if (world.asked) ask([...world.asked.texts, text.trim()]);
    dispatch({ type: "edited", content: contentOf(form), saveAfterMs: 1000, mayBeEarly: isInputEvent });
  }

  const typeOn = () => type(`${world.typed}${world.edits + 1} `, true);

  function noteSeen() {
    const { record, version } = world.row;
    if (shownText()?.trim() === record.text.trim()) Object.assign(world, { seen: version, accepted: shownText().trim() });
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
      network: world.network.map((request) => ({ ...request, isOfEarlierPage: true })),
      isConfirmed: false,
      state: INITIAL,
      running: undefined,
      answer: undefined,
      task: undefined,
      leaving: undefined,
      asked: undefined,
      invalid: undefined,
    });

  // The backend

  /** Nothing announces a write that takes no lock, or a late save of an earlier page. */
  function write(record, isHers, isUnannounced, saveId) {
    const { version, token, record: previous } = world.row;
    world.row = {
      record: NORMALIZERS[backend](record, version),
      version: version + 1,
      token,
      isOthers: !isHers,
      isUnannounced,
      saveId,
      previous: isHers && previous,
    };
  }

  function arrive(request) {
    const { row } = world;
    const isAccepted = (isBare || request.version === row.version) && request.token >= row.token;
    world.network = world.network.filter((each) => each !== request);
    if (request === world.running)
      world.answer = isAccepted
        ? { version: row.version + 1, record: NORMALIZERS[backend](request.record, row.version) }
        : { isConflict: true };
    if (!isAccepted) return;
    const isSeen = request.seen === row.version || request.record.text.trim() === row.record.text.trim();
    ensure(!row.isOthers || isSeen, "4: somebody else's change is overwritten");
    write(request.record, true, request.isOfEarlierPage, request.id);
    // Cancel leaves no backup, so to the next page that save is somebody else's.
    if (request.isOfEarlierPage && world.cancelled.includes(request.record.text.trim())) return void (world.hasCompany = true);
    // A save that changes only the timestamp cannot be told from somebody else's change to another field, unless it is confirmed.
    world.isAmbiguous = !request.id && backend === "normalizing" && world.row.record.text === row.record.text;
    world.accepted = request.record.text.trim();
    if (world.asked) ask(world.asked.texts);
  }

  function asColleague(record) {
    Object.assign(world, { hasCompany: true, token: world.token + 1, row: { ...world.row, token: world.token + 1 } });
    write(record);
  }

  function beginTask() {
    const { edit, base } = world.state;
    world.task = { record: { ...edit.copy() }, version: base.version, token: world.token, seen: world.seen };
    dispatch({ type: "taskBegan" });
  }

  const endTask = () => Object.assign(world, { task: undefined, stamp: world.stamp + 1 });
  const extended = ({ record }) => ({ ...record, text: `${record.text}x` });
  const lateSaves = () => world.network.filter((request) => request !== world.running);

  /** Each event has a condition and an action. */
  const EVENTS = {
    edit: [isEditable, typeOn],
    undo: [() => isEditable() && world.undone, () => type(world.undone)],
    reportSameValue: [isEditable, () => type(world.typed)],
    reportEmptyEditor: [() => !shownText(), () => dispatch({ type: "edited", content: contentOf({ text: "<p></p>" }), saveAfterMs: 1000 })],
    changeInPlace: [() => world.state.edit, () => (world.isReused = true)],
    pressSave: [
      () => !autosave && isEditable() && !world.asked,
      () => {
        Object.assign(world, { invalid: undefined, hasAccepted: true });
        ask([world.typed.trim()]);
        if (world.isOnlyShown && !world.state.edit) world.asked.isMet = true;
        dispatch({ type: "asked" });
      },
    ],
    beginTask: [() => hasTasks && isEditable() && world.state.edit && !world.state.request && !world.task, beginTask],
    saveInTask: [() => world.task, () => (arrive(world.task), endTask())],
    endTask: [() => world.task, endTask],
    cancel: [
      () => cancels && world.state.edit && !world.leaving,
      () => {
        const cancelled = [
          ...world.cancelled,
          ...[world.typed, ...world.network.map(({ record }) => record.text), world.row.record.text].map((text) => text.trim()),
        ];
        Object.assign(world, { cancelled: [...new Set(cancelled)], isOnlyShown: true, invalid: undefined, drafts: [], backup: undefined });
        dispatch({ type: "discarded" });
        ensure(!world.state.edit, "1: Cancel leaves an edit");
      },
    ],
    hidePage: [() => autosave && world.state.edit, () => ((world.invalid = undefined), dispatch({ type: "hurried" }))],
    preview: [
      () => previews && (world.lock === "asking" || (!world.state.base.read && !world.drafts.length)),
      () => {
        // A handle waits only behind another owner.
        world.hasCompany ||= world.lock === "asking";
        world.isOnlyShown ||= !shownText();
        dispatch({ type: "offered", content: contentOf(world.row.record), isGlimpse: world.lock !== "asking" });
        noteSeen();
      },
    ],
    echoPreview: [() => previews && world.lock !== "holding" && shownText(), () => type(world.typed)],
    typeOverPreview: [() => previews && world.lock === "asking" && shownText(), typeOn],
    wait: [
      () => !world.state.request,
      () => {
        const hasPassed = (moment) => moment % LATER <= (world.invalid ? 10_000 : LATER);
        const expire = (timer) => (hasPassed(timer.at) ? { ...timer, at: 0 } : timer);
        const { due, retry, recheck } = world.state;
        world.state = { ...world.state, due: expire(due), retry: expire(retry), recheck: { ...recheck, at: 0 } };
      },
    ],
    load: [
      isLoading,
      () => {
        const { row, backup } = world;
        Object.assign(world, { row: { ...row, token: world.token }, backup: undefined, isConfirmed: false });
        const stored = { content: contentOf(row.record), version: row.version, saveId: namesSaves && (row.saveId || "none") };
        dispatch(isBare ? { type: "unchecked", access: access() } : { type: "loaded", stored, access: access(), backup });
        noteSeen();
      },
    ],
    store: [() => world.network.includes(world.running), () => arrive(world.running)],
    storeOldest: [() => lateSaves().length, () => arrive(lateSaves()[0])],
    storeNewest: [() => lateSaves().length > 1, () => arrive(lateSaves().at(-1))],
    answer: [
      () => world.answer,
      () => {
        const { isConflict, version, record } = world.answer;
        if (isConflict || redirects) return finish({ type: "disputed" });
        const returned = returnsRecord && contentOf(record);
        finish({ type: "answered", sent: world.state.request.sent, version: isBare ? undefined : version, returned });
      },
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
    writeWithoutLock: [() => true, () => ((world.hasCompany = true), write(extended(world.row), false, true))],
  };

  /** Without versions, a late save is stored, and its answer arrives. */
  function overtake() {
    const [request] = lateSaves();
    arrive(request);
    dispatch({ type: "overtaken", id: `late ${world.saves}`, sent: contentOf(request.record) });
  }

  const { edit, undo, wait, load, store, answer, timeOut } = EVENTS;
  const BARE_EVENTS = {
    ...{ edit, undo, wait, load, store, answer, timeOut },
    overtake: [() => lateSaves().length, overtake],
    colleagueReads: [
      () => isEditable() && !world.state.request && !world.state.unconfirmed.length && !world.network.length,
      () => (Object.assign(world, { hasCompany: true, token: world.token + 1 }), regain()),
    ],
  };

  /** Leaves out counters that only affect how long something takes, or that matter only by changing. */
  function keyOf() {
    const { base, edit, unconfirmed, request, due, retry, recheck, callers, problem, settling } = world.state;
    const { lock, leaving, token, previousToken, row, network, running, answer, drafts, backup, copy } = world;
    const { edits, typed, undone, accepted, seen, asked, invalid, isReused, hasCompany, isAmbiguous, hasLoadFailed } = world;
    return JSON.stringify([
      [
        base.content.json,
        base.isAsTyped,
        base.backendKeys,
        base.stored,
        base.version,
        base.read,
        base.disputed,
        edit?.json,
        unconfirmed,
        callers,
        problem,
        settling,
      ],
      [base.unmerged?.sent.json, !base.isGlimpse, !autosave && [!base.isOwn, !base.isPassedBack], request?.isOvertaken],
      [world.task, world.stamp, world.cancelled, !world.isOnlyShown, !autosave && [!world.hasAccepted, !world.isConfirmed]],
      [request?.token, request?.sent?.json, request?.isAbandoned, due.at, !retry.at, retry.isRepeat],
      !edit && unconfirmed.length && !recheck.at,
      [lock, leaving, token, previousToken, row, network, running, answer, drafts, backup, copy],
      [edits, typed, undone, accepted, seen, asked, invalid, !isReused, !hasCompany, !isAmbiguous, !hasLoadFailed],
    ]);
  }

  /** Explores all orders of up to `depth` events after the first load. Returns the number of steps, or throws with the shortest trail. */
  return function explore(depth) {
    world.trail = "open";
    if (isBare) dispatch({ type: "offered", content: contentOf(world.row.record) });
    advance();
    if (!previews && !isBare) EVENTS.load[1]();
    advance();
    return exploreEveryOrder({ enter: (next) => (world = next), events: isBare ? BARE_EVENTS : EVENTS, advance, keyOf }, world, depth);
  };
}
