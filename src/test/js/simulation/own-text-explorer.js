// SPDX-License-Identifier: Apache-2.0
/**
 * Like save-explorer.js, for apps that keep the text in their own editor, save it themselves, or have no versions. The backend always
 * checks the fencing token.
 * @format
 */
import { exploreEveryOrder } from "./every-order.js";

const LATER = 1e9;
const errorOf = (cause) => ({ cause });

/**
 * @param {(name: string) => any} loadModule
 * @param {object} app
 * @param {boolean} [app.touches] whether it calls `touch` instead of `edit`, and its `load` shows the text
 * @param {boolean} [app.checks] whether it has `isCurrent`
 * @param {boolean} [app.savesItself] whether it saves in a `withLock` task, and has no `save`
 * @param {boolean} [app.hasNoVersions]
 * @param {boolean} [app.cancels] whether it has a Cancel button
 * @param {boolean} [app.rechecks] whether the machine may repeat its `load` after Cancel
 */
export function createOwnTextExplorer(loadModule, { touches, checks, savesItself, hasNoVersions, cancels, rechecks }) {
  const { INITIAL, dueRequest, momentsOf, needsLoad, step } = loadModule("handle/save-machine.js");
  const { shownContent } = loadModule("handle/save-state.js");
  const { contentOf } = loadModule("handle/content.js");
  const can = { load: true, check: !!checks, save: !savesItself, autosave: true, recheck: rechecks };

  let world = {
    state: INITIAL,
    lock: "loading",
    token: 1,
    previousToken: 0,
    stamp: 1,
    row: { text: "0", version: 1, token: 0 },
    /** The saves that have not reached the backend yet, and those that have timed out and are stored, but not answered yet. */
    network: [],
    lateAnswers: [],
    edits: 0,
    trail: "open",
  };

  const ensure = (isTrue, rule) => {
    if (!isTrue) throw new Error(`${rule}, after: ${world.trail}`);
  };
  const access = () => ({ token: world.token, previousToken: world.previousToken, otherPages: 0, stamp: world.stamp });
  const situation = (now = 0) => ({ now, lock: world.lock, access: world.lock === "asking" ? undefined : access(), can, errorOf });
  const shownText = () => (touches ? world.editor : shownContent(world.state).value);
  const versionOf = ({ version }) => (hasNoVersions ? undefined : version);
  const isLoading = () => world.state.request && !world.state.request.sent;

  // The page. `unsaved` is the user's latest text, until it is stored, cancelled or given to her as a draft.

  const EFFECTS = {
    save({ sent, version }) {
      ensure(world.edits, "5: a save without an edit");
      world.running = { text: touches ? world.editor : sent.value, version, token: world.token, seen: world.seen };
      world.network = [...world.network, world.running];
    },
    abort: () => (world.running = world.answer = undefined),
    conflict() {
      ensure(world.edits, "5: a conflict without an edit");
      ensure(world.hasCompany || touches, "3: a user who is alone has a conflict");
      world.unsaved = undefined;
      // From now on, the saves of that text count as somebody else's, who has taken no lock.
      world.network = world.network.map((request) => (request === world.running ? request : { ...request, isUnannounced: true }));
    },
  };

  function dispatch(event, now) {
    const { state, effects } = step(world.state, event, situation(now));
    world.state = state;
    for (const effect of effects) EFFECTS[effect.type]?.(effect);
  }

  /** What editing.js does after each event. */
  function advance() {
    if (world.lock === "loading" && !needsLoad(world.state, can, access())) {
      dispatch({ type: "assumed", access: { ...access(), stamp: world.state.base.read?.stamp } });
      world.lock = "holding";
    }
    if (dueRequest(world.state, situation())) dispatch({ type: "turn" });
    const { edit, request, due } = world.state;
    ensure(!world.unsaved || (edit && shownText() === world.unsaved), "1: an edit is lost");
    ensure(!edit || request || due.at < Infinity, "1: an edit is never saved");
    const hasTimer = momentsOf(world.state, situation()).some((at) => at > 0 && at < Infinity);
    const isAtRest = world.lock === "holding" && !edit && !request && !hasTimer && !world.lateAnswers.length;
    ensure(!isAtRest || shownText() === world.row.text || world.row.isUnannounced, "1: an old text is shown as stored");
  }

  function type() {
    const text = `${shownText()}${++world.edits}`;
    Object.assign(world, { editor: text, unsaved: text });
    dispatch({ type: "edited", content: touches ? { copy() {} } : contentOf(text), saveAfterMs: 1000 });
  }

  /** What calls.js does for the effect `load`. */
  function load() {
    const row = (world.row = { ...world.row, token: world.token });
    const { base } = world.state;
    if (checks && !base.disputed && base.version === row.version) return dispatch({ type: "confirmed", access: access() });
    dispatch({ type: "checked" });
    dispatch({ type: "questioned" });
    if (touches) world.editor = row.text;
    dispatch({ type: "loaded", stored: { content: contentOf(touches ? undefined : row.text), version: versionOf(row) }, access: access() });
    if (shownText() === row.text) world.seen = row.version;
  }

  function finish(event) {
    EFFECTS.abort();
    dispatch(event);
  }

  // The backend

  function write(text, isOthers) {
    world.row = { text, version: world.row.version + 1, token: world.token, isOthers };
    if (text === world.unsaved) world.unsaved = undefined;
  }

  function arrive(request) {
    const { row } = world;
    const isAccepted = (hasNoVersions || request.version === row.version) && request.token >= row.token;
    world.network = world.network.filter((each) => each !== request);
    if (request === world.running)
      world.answer = isAccepted ? { version: versionOf({ version: row.version + 1 }) } : { dispute: "conflict" };
    if (!isAccepted) return;
    ensure(!row.isOthers || request.seen === row.version, "4: somebody else's change is overwritten");
    write(request.text);
    Object.assign(world.row, { token: request.token, isUnannounced: request.isUnannounced });
    if (request !== world.running && hasNoVersions) world.lateAnswers = [...world.lateAnswers, request];
  }

  const lateSaves = () => world.network.filter((request) => request !== world.running);

  const EVENTS = {
    edit: [() => world.lock === "holding", type],
    cancel: [() => cancels && world.state.edit, () => ((world.unsaved = undefined), dispatch({ type: "discarded" }))],
    wait: [
      () => !world.state.request,
      () => {
        const [due, retry, recheck] = ["due", "retry", "recheck"].map((name) => ({ ...world.state[name], at: 0 }));
        world.state = { ...world.state, due: world.state.edit ? due : world.state.due, retry, recheck };
      },
    ],
    load: [isLoading, load],
    store: [() => world.network.includes(world.running), () => arrive(world.running)],
    storeOldest: [() => lateSaves().length, () => arrive(lateSaves()[0])],
    answer: [() => world.answer, () => finish({ type: "answered", sent: world.state.request.sent, ...world.answer })],
    answerLate: [
      () => world.lateAnswers.length,
      () => {
        const [{ text, token }, ...others] = world.lateAnswers;
        world.lateAnswers = others;
        if (token === world.token && world.lock !== "asking") dispatch({ type: "overwritten", sent: contentOf(text) });
      },
    ],
    timeOut: [() => world.state.request, () => dispatch({ type: "tick" }, LATER)],
    saveInATask: [
      () => savesItself && world.lock === "holding" && world.state.edit && !world.state.request,
      () => {
        dispatch({ type: "sentByApp" });
        ensure(!world.row.isOthers || world.seen === world.row.version, "4: somebody else's change is overwritten");
        write(shownText());
        world.stamp++;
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
    regainLock: [
      () => world.lock === "asking",
      () => {
        Object.assign(world, { lock: "loading", previousToken: world.token, token: world.token + 1 });
        dispatch({ type: "restarted" });
      },
    ],
    readWithLock: [() => world.lock === "asking", () => Object.assign(world, { hasCompany: true, token: world.token + 1 })],
    writeWithLock: [
      () => world.lock === "asking",
      () => {
        Object.assign(world, { hasCompany: true, token: world.token + 1 });
        write(`${world.row.text}x`, true);
      },
    ],
  };

  function keyOf({ state: { base, edit, doubts, request, due, retry, recheck }, trail, ...rest }) {
    const timers = [due.at, !retry.at, retry.isRepeat, !recheck.at];
    return JSON.stringify([base, edit, doubts, request && { ...request, since: 0 }, timers, Object.entries(rest).sort()]);
  }

  return function explore(depth) {
    advance();
    load();
    advance();
    return exploreEveryOrder({ enter: (next) => (world = next), events: EVENTS, advance, keyOf }, world, depth);
  };
}
