// SPDX-License-Identifier: Apache-2.0
/**
 * Decides about the loads and saves of one document. `step` is pure, and saver.js carries out its
 * effects.
 *
 * | event | what follows |
 * | --- | --- |
 * | `edited` | The value is the edit, unless it equals the base and there is no doubt. |
 * | `offered` | A value that was read without the lock is the base, unless there is an edit. |
 * | `asked` | A save is due at once, and its caller gets an answer. For an owner, a loaded value that was passed to `edit` is the edit. |
 * | `turn` | The load or save that is due begins. One request runs at a time. |
 * | `answered` | What was sent is the base (see merge.js). After a conflict or an unproven redirect it is a doubt, and a load is due. |
 * | `loaded` | `compare` finds the edit (saved), the base or a doubt (save again), or anything else (the edit becomes a draft). |
 * | `failed` | What was sent is a doubt, and a pause begins. |
 * | `tick` | A request that is overdue is aborted, and has failed. |
 * | `abandoned` | The edit becomes a draft. |
 * | `discarded` | The edit is dropped. While one of its saves may still arrive, an owner with `can.recheck` loads again, with backoff. |
 *
 * The other events are described in `TRANSITIONS`. save-machine.test.js checks these invariants in
 * every order of events:
 *
 * 1. Each edit is stored, under way, or visibly unsaved. With `can.recheck`, an owner without an
 *    edit gets to see her late saves.
 * 2. A document only gets values that the user gave to that document.
 * 3. A user who is alone has no conflict, and her own save never changes the text that she is
 *    typing. This needs an app that uses `edit`.
 * 4. Somebody else's change is never overwritten unseen. Where 3 and 4 cannot be told apart, 4
 *    wins, except about trailing space.
 * 5. A user who changes nothing causes no save, draft or warning. But an owner can save the loaded
 *    value once, with `edit` and `save()`, because it may be a proposal for a record that does not
 *    exist yet.
 * @format
 */
import {
  compare,
  differsOnlyInTimes,
  echoOf,
  hasVersion,
  isSameContent,
  isSameJson,
  isSameTrimmed,
  originAfter,
  provesSave,
} from "./comparison.js";
import { contentOf, contentOfJson, hasSameHidden, isBlank, isSameEdit } from "./content.js";
import { mergeResponse } from "./merge.js";
import { isConflict, isInvalid, isRefusal, isTemporary } from "./results.js";
/** @import { Content } from "./content.js" */
/** @import { SaveResponse } from "./results.js" */

/**
 * @typedef {object} State
 * @property {Base} base
 * @property {Content} [edit] the user's value while it is unsaved
 * @property {Doubt[]} doubts the values that were sent since the base, and were not confirmed
 * @property {{ since: number, sent?: Content, token?: number, isAbandoned?: boolean, isOvertaken?:
 *   boolean }} [request] a load, or a save
 * @property {{ at: number, latest: number }} due when the edit is saved, and how far more typing
 *   can postpone that
 * @property {{ at: number, failures: number, triesLeft: number, isRepeat?: boolean }} retry the
 *   pause after a failure
 * @property {{ at: number, pauseMs: number }} recheck the next load that looks for the save of a
 *   discarded edit
 * @property {{ caller: unknown, until: number, isSent: boolean }[]} callers the calls of `save()`
 *   that have no result yet
 * @property {{ error: Error, isKept?: boolean }} [problem] one that is kept outlasts loads and
 *   grants, as long as there is an edit
 * @property {string} [settling] the draft of the tab's previous page that is being saved before
 *   editing begins
 * @property {number} limitMs the time limit of a request
 * @property {number} replacements how often the value has been replaced by something that the user
 *   did not type
 *
 * @typedef {object} Base what the edit is based on
 * @property {Content} content the stored value as the user knows it
 * @property {string} [stored] its JSON as last read, which differs if the backend has normalized
 *   her save
 * @property {string} [returned] the JSON of the record in the response to her save, if the handle
 *   merges it
 * @property {string} [origin] the JSON of a form that keeps its own copy, and so lacks what the
 *   backend has set since, such as a timestamp
 * @property {unknown} [version]
 * @property {boolean} [isUnnumbered] whether it is a save that returned no version
 * @property {boolean} [isOffered] whether it was read without the lock
 * @property {boolean} [isGlimpse] whether it is only shown until the first load. No edit can be
 *   based on it, unless it is echoed.
 * @property {boolean} [isEchoed] whether the app has passed it back to `edit`, and so has it in its
 *   form
 * @property {number} [shownAt] when a load or a preview gave it to the app
 * @property {boolean} [isOwn] whether it comes from the handle's own save
 * @property {Partial<Access>} [read] under which it was known to be current
 * @property {{ token?: number, response?: SaveResponse }} [disputed] demands a load, usually to
 *   explain this answer to a save
 *
 * @typedef {{ json?: string, hidden?: unknown[], outcome: "unknown" | "conflict" | "redirected" |
 *   "refused" }} Doubt
 * @typedef {{ token: number, previousToken?: number, otherPages: number, stamp: number }} Access a
 *   grant, with the counters of writers.js
 *
 * @typedef {object} Situation what the handle and its options say at the moment of an event
 * @property {number} now
 * @property {"away" | "asking" | "loading" | "holding"} lock a handle is away if it is idle or in
 *   the queue
 * @property {Access} [access] missing unless the handle has a grant that it can trust
 * @property {"soon" | "now"} [leaving] whether the grant is near its end, or the handle only waits
 *   for its last save
 * @property {{ load: boolean, check: boolean, save: boolean, autosave: boolean, merge?: boolean,
 *   repeat?: boolean, recheck?: boolean }} can `check` stands for `isCurrent`, `merge` for
 *   `mergeResponse`, and `recheck` for a `load` without side effects
 * @property {(cause: "CONFLICT" | "NOT_SAVED" | "TIMEOUT", reason: string) => Error} errorOf
 */

/**
 * @typedef {{ content: Content, version?: unknown }} Stored
 * @typedef {Pick<Base, "stored" | "origin" | "version"> & { doubts: Doubt[], token?: number }}
 *   Unconfirmed
 * @typedef {{ json: string, base?: string, sent?: Unconfirmed }} Backup
 * @typedef {{ type: "load" | "saved" }
 *   | { type: "abort", isEarly: boolean }
 *   | { type: "keepDraft", backup?: Backup }
 *   | { type: "save", sent: Content, version: unknown }
 *   | { type: "removeDraft", json?: string }
 *   | { type: "answer", caller: unknown, isSaved: boolean }
 *   | { type: "conflict" | "loadFailed", error: Error }} Effect
 * @typedef {Situation & { emit: (...effects: Effect[]) => void }} Context
 * @typedef {{ [Type in keyof typeof TRANSITIONS]: { type: Type } & FieldsOf<(typeof
 *   TRANSITIONS)[Type]> }} Events
 * @typedef {Events[keyof Events]} Event
 */
/**
 * @template T
 * @typedef {T extends (state: State, context: Context, event: infer Fields) => State ? Fields :
 *   never} FieldsOf
 */

/**
 * The time limit of `save()`, and the first one of a request. The latter doubles after each
 * timeout, so that a slow request succeeds.
 */
const LIMIT_MS = 30_000;
/**
 * When a last save is repeated, if that is safe. The first attempt may only be slow, so it goes on
 * until the lock is released.
 */
const LAST_SAVE_LIMIT_MS = 12_000;
/** The pause after a failure, doubled after each further one. */
const PAUSE_MS = 1000;
const PAUSE_MS_MAX = 30_000;
/** The longest pause while others wait for the first load or the last save. */
const URGENT_PAUSE_MS_MAX = 4000;
/**
 * An edit is saved after this multiple of `saveAfterMs` at the latest, even if the user keeps
 * typing.
 */
const LONGEST_WAIT = 5;
/**
 * An edit that comes this soon after a value was shown is a watcher's. No user reorders anything so
 * quickly.
 */
const ECHO_MS = 1000;
/** The backup is written at each keystroke, so it has only the latest doubts. */
const BACKUP_DOUBTS_MAX = 4;

const [NEVER, AT_ONCE] = [Infinity, 0].map((at) => ({ at, latest: at }));
/**
 * The last save before a release has three tries, which `retryAfterLoad` can renew. A temporary
 * failure does not use one up.
 */
const NO_FAILURES = { at: 0, failures: 0, triesLeft: 3 };

const FIRST_RECHECK = { at: 0, pauseMs: PAUSE_MS };

export const CHANGED =
  "the latest edits were not saved, because somebody else may have changed the data";
export const NOT_ACCEPTED = "the backend did not accept the latest edits";
export const NOT_SAVED = "the latest edits could not be saved";

/** @type {State} */
export const INITIAL = {
  base: { content: contentOf() },
  doubts: [],
  due: NEVER,
  retry: NO_FAILURES,
  recheck: FIRST_RECHECK,
  callers: [],
  limitMs: LIMIT_MS,
  replacements: 0,
};

// Queries

/** @param {State} state */
export const shownContent = ({ edit, base }) => edit ?? base.content;

/** @param {Base} base @param {Access} access */
const isAlone = ({ read }, { token, previousToken }) =>
  read?.token !== undefined && [token, previousToken].includes(read.token);

/**
 * Whether no other owner and no other page of the tab has had the lock since the base was read.
 * @param {State} state
 * @param {Access} access
 */
export const follows = ({ base }, access) =>
  isAlone(base, access) && base.read?.otherPages === access.otherPages;

/** @param {State} state @param {Situation["can"]} can @param {Access} access */
export const needsLoad = (state, can, access) =>
  !!state.base.disputed ||
  (follows(state, access)
    ? state.base.read?.stamp !== access.stamp && (can.load || (can.check && !!state.edit))
    : can.load || can.check || state.base.read?.token !== undefined);

/** @param {State} state @param {Situation["can"]} can */
export const maySave = ({ callers }, can) => can.save && (can.autosave || callers.length > 0);

/**
 * When to look for a discarded save that may still arrive. The user may be typing by then, so
 * `load` must not write to her editor.
 * @param {State} state
 * @param {Pick<Situation, "lock" | "can">} situation
 */
function recheckAt({ edit, doubts, recheck }, { lock, can }) {
  const mayStillArrive = !edit && doubts.some(({ outcome }) => outcome === "unknown");
  return mayStillArrive && can.recheck && lock === "holding" ? recheck.at : Infinity;
}

/** The request that should begin now, if any. @param {State} state @param {Situation} situation */
export function dueRequest(state, { now, lock, access, leaving, can }) {
  if (!access || state.request || now < state.retry.at || (leaving === "now" && !state.edit))
    return undefined;
  if (needsLoad(state, can, access) || now >= recheckAt(state, { lock, can })) return "load";
  const isDue =
    state.settling ||
    (lock === "holding" && (!!leaving || state.callers.length > 0 || now >= state.due.at));
  return state.edit && isDue && maySave(state, can) ? "save" : undefined;
}

/** @param {State} state @param {Situation} situation */
const limitOf = ({ limitMs }, { leaving, can }) =>
  leaving === "now" && can.repeat ? LAST_SAVE_LIMIT_MS : limitMs;

/**
 * The moments at which the machine needs a `tick`.
 * @param {State} state
 * @param {Situation} situation
 */
export const momentsOf = (state, situation) => [
  (state.request?.since ?? Infinity) + limitOf(state, situation),
  state.callers[0]?.until ?? Infinity,
  ...(situation.access ? [state.due.at, state.retry.at, recheckAt(state, situation)] : []),
];

/** @param {Doubt[]} doubts @param {Doubt} doubt */
const withDoubt = (doubts, doubt) => [
  ...doubts.filter(
    (each) =>
      each.outcome !== doubt.outcome ||
      (each.outcome !== "refused" && !(each.json === doubt.json && hasSameHidden(each, doubt))),
  ),
  doubt,
];

/** @param {Content} sent @param {Doubt["outcome"]} outcome @returns {Doubt} */
const doubtOf = ({ json, hidden }, outcome) => ({ json, hidden, outcome });

/**
 * The doubts, with that of the save that is running.
 * @param {State} state
 * @param {Doubt["outcome"]} outcome
 */
const doubtsAfter = ({ doubts, request }, outcome) =>
  request?.sent && !request.isAbandoned
    ? withDoubt(doubts, doubtOf(request.sent, outcome))
    : doubts;

/**
 * The saves that may have been stored, or may yet be. A refused one is only remembered in case a
 * load finds it.
 * @param {State} state
 */
const openDoubts = (state) =>
  doubtsAfter(state, "unknown").filter(({ outcome }) => outcome !== "refused");

/**
 * What the next page of the tab needs. A doubt that equals the edit has no `json`.
 * @param {State} state
 * @returns {Backup | undefined}
 */
export function backupOf(state) {
  const { content, stored, origin, version, read } = state.base;
  const json = state.edit?.json;
  const doubts = openDoubts(state)
    .slice(-BACKUP_DOUBTS_MAX)
    .map((doubt) => ({
      json: doubt.json === json ? undefined : doubt.json,
      outcome: doubt.outcome,
    }));
  const sent = {
    doubts,
    stored: stored === content.json ? undefined : stored,
    origin,
    version,
    token: read?.token,
  };
  return json
    ? { json, base: content.json, sent: doubts.length && !state.edit?.hasTypes ? sent : undefined }
    : undefined;
}

// Parts of transitions

/** @param {Base} base @returns {Base} */
const outdated = (base) => ({ ...base, read: { ...base.read, stamp: undefined } });

/** @param {State} state @param {Context} context @param {boolean} isSaved @returns {State} */
function answer(state, { emit }, isSaved) {
  const isOpen = (/** @type {State["callers"][0]} */ { isSent }) =>
    isSaved && !!state.edit && !isSent;
  for (const { caller } of state.callers.filter((each) => !isOpen(each)))
    emit({ type: "answer", caller, isSaved });
  return { ...state, callers: state.callers.filter(isOpen) };
}

/** @param {State} state @returns {State} */
const withoutEdit = (state) => ({
  ...state,
  edit: undefined,
  due: NEVER,
  retry: NO_FAILURES,
  settling: undefined,
});

/**
 * Makes the edit the base if there is nothing to save.
 * @param {State} state
 * @param {Context} context
 * @returns {State}
 */
function dropIfUnchanged(state, context, mayBeEcho = false) {
  const { base, edit } = state;
  // A form that passes a preview or a loaded value back may have its own order of keys.
  const isPreview = base.isOffered && context.can.load && context.lock !== "holding";
  const isSame = isPreview || mayBeEcho ? isSameContent : isSameEdit;
  // Without `load`, the handle cannot know that its last save is still what is stored.
  const isUnchanged =
    edit &&
    isSame(edit, base.content) &&
    (context.can.load || base.stored) &&
    !openDoubts(state).length;
  if (!isUnchanged) return state;
  return answer(
    { ...withoutEdit(state), base: { ...base, content: edit, isEchoed: true }, problem: undefined },
    context,
    true,
  );
}

/**
 * Shows the base instead of the edit. A load follows unless the base is known to be stored.
 * @param {State} state
 * @param {Context} context
 * @returns {State}
 */
function revert(state, context) {
  const base = {
    ...state.base,
    content: state.edit?.json ? contentOf(state.base.content.copy()) : state.base.content,
  };
  const isKnown = state.edit?.json && base.content.json && !openDoubts(state).length;
  return answer(
    {
      ...withoutEdit(state),
      base: isKnown ? base : outdated(base),
      replacements: state.replacements + 1,
    },
    context,
    false,
  );
}

/**
 * Makes the edit a draft. Later edits are not based on it, so its saves count as somebody else's.
 * @param {State} state
 * @param {Context} context
 * @returns {State}
 */
function abandon(state, context) {
  context.emit({ type: "keepDraft", backup: backupOf(state) });
  return {
    ...revert(state, context),
    doubts: [],
    request: state.request && { ...state.request, isAbandoned: !!state.request.sent?.json },
  };
}

/** @param {State} state @param {Context} context @returns {State} */
function conflict(state, context) {
  const [next, error] = [abandon(state, context), context.errorOf("CONFLICT", CHANGED)];
  context.emit({ type: "conflict", error });
  return { ...next, problem: { error, isKept: true } };
}

/**
 * Ends the request with a failure.
 * @param {State} state
 * @param {Context} context
 * @param {Error} error
 * @returns {State}
 */
function fail(state, context, error, wasResent = false) {
  const { request, retry, problem, callers, edit } = state;
  const { now, lock, leaving, access } = context;
  // A failure that comes with the loss of the lock is no news, unless somebody waits for the
  // result.
  const isNews =
    access &&
    access.token === request?.token &&
    (lock === "holding" || !problem?.isKept) &&
    (edit || !request.sent);
  const pauseMs = Math.min(
    leaving === "now" || lock === "loading" ? URGENT_PAUSE_MS_MAX : PAUSE_MS_MAX,
    PAUSE_MS * 2 ** retry.failures,
  );
  // A correction that was saved while the invalid value was under way still gets its attempt.
  const later = request?.sent && isInvalid(error) ? callers.filter(({ isSent }) => !isSent) : [];
  return {
    ...answer(
      { ...state, callers: callers.filter((each) => !later.includes(each)) },
      context,
      false,
    ),
    callers: later,
    request: undefined,
    doubts: doubtsAfter(state, isRefusal(error) && !wasResent ? "refused" : "unknown"),
    due: edit ? { ...state.due, at: 0 } : NEVER,
    retry: {
      ...retry,
      at: now + pauseMs,
      failures: retry.failures + 1,
      triesLeft: retry.triesLeft - (isTemporary(error) ? 0 : 1),
    },
    problem: isNews || callers.length ? { error, isKept: callers.length > 0 } : problem,
    settling: undefined,
  };
}

/**
 * @param {State} state
 * @param {Context} context
 * @param {{ error: Error, isTimeout?: boolean, wasResent?: boolean }} event
 * @returns {State}
 */
function failed(state, context, { error, isTimeout, wasResent }) {
  const [next, sent] = [fail(state, context, error, wasResent), state.request?.sent];
  if (!sent) context.emit({ type: "loadFailed", error });
  if (sent?.json && state.base.version !== undefined && (isTimeout || isConflict(error)))
    return { ...next, base: outdated(next.base) };
  if (!sent || !isInvalid(error) || !next.edit || !isSameEdit(sent, next.edit) || context.leaving) {
    // The user may have undone the edit meanwhile. A caller of `save()` still needs the reason.
    return {
      ...dropIfUnchanged(next, context),
      ...(state.callers.length > 0 && { problem: next.problem }),
    };
  }

  // The same value can only become valid through a change in the backend, so it is offered again
  // rarely.
  const failures = isInvalid(state.problem?.error) ? state.retry.failures : 0;
  return {
    ...next,
    retry: {
      ...next.retry,
      at: context.now + PAUSE_MS_MAX * 2 ** failures,
      failures: failures + 1,
    },
  };
}

/**
 * Ends a load that has succeeded.
 * @param {State} state
 * @param {Context} context
 * @param {{ access: Access }} event
 * @returns {State}
 */
const confirmed = (state, { now, lock }, { access }) => ({
  ...state,
  base: { ...state.base, read: access, disputed: undefined },
  request: undefined,
  recheck: { at: now + state.recheck.pauseMs, pauseMs: 2 * state.recheck.pauseMs },
  problem: state.problem?.isKept || (lock === "holding" && state.edit) ? state.problem : undefined,
});

/**
 * Takes over an edit that the tab's previous page was saving, unless somebody else may have changed
 * the document since. Its draft stays until it is stored, because an app that shows the text in its
 * `load` does not show the edit.
 * @param {State} state
 * @param {Context} context
 * @param {{ stored: Stored, access: Access, backup?: Backup }} event
 * @returns {State}
 */
function inherit(state, { can }, { stored, access, backup }) {
  if (!backup?.sent || state.edit || !can.save || !stored.content.json) return state;
  const { doubts, token, ...rest } = backup.sent;
  const base = { ...rest, content: contentOfJson(backup.base), read: { token } };
  const known = {
    base,
    edit: contentOfJson(backup.json),
    doubts: doubts.map((doubt) => ({ ...doubt, json: doubt.json ?? backup.json })),
  };
  const { mine, isStored } = compare(known, stored, isAlone(base, access));
  if (!mine || !(isStored || isAlone(base, access) || stored.version !== undefined)) return state;
  const replacements = state.replacements + (isSameContent(mine, state.base.content) ? 0 : 1);
  return { ...state, ...known, replacements, settling: can.autosave ? backup.json : undefined };
}

/**
 * Other code that has written under the lock may have removed the cause of a refusal, so the tries
 * begin again. That ends with the third failure of any kind, or frequent tasks would keep the lock
 * from those who wait.
 * @param {State} state
 * @param {Access} access
 */
function retryAfterLoad({ base, retry }, { stamp }) {
  const { triesLeft } = NO_FAILURES;
  return (base.read?.stamp ?? stamp) !== stamp && retry.failures < triesLeft
    ? { ...retry, triesLeft }
    : retry;
}

/**
 * @param {State} state
 * @param {Context} context
 * @param {{ stored: Stored, access: Access }} event
 * @returns {State}
 */
function loaded(state, context, { stored, access }) {
  const { content, version } = stored;
  const { base, edit, retry } = state;
  const { landed, mine, isStored } = compare(state, stored, isAlone(base, access));
  const isSameVersion = hasVersion(base, version);
  // After a conflict, the fields that were carried over may be somebody else's, so the editor must
  // show them. But a browser that loses an answer sends the save again, and gets a conflict too. An
  // app that merges responses shows such fields without a new key.
  const mayBeForeign = mine !== edit && landed[0]?.outcome === "conflict";
  const needsNewKey =
    mayBeForeign && !context.can.merge && !differsOnlyInTimes(mine?.json, edit?.json);
  // Like any confirmed save, a redirected one ends the earlier doubts. The backend may keep its
  // version, so repeating it would not help.
  const isConfirmed = landed.some(
    (doubt) => doubt.outcome === "redirected" && doubt === state.doubts.at(-1),
  );
  const sentJson = landed.at(-1)?.json ?? (isStored ? edit?.json : undefined);
  const origin = mine && !mayBeForeign ? originAfter(base, sentJson, content.json) : undefined;
  const isUnchanged = isSameJson(base.content.json, content.json);
  const marks = {
    isEchoed: base.isEchoed && isUnchanged,
    isOwn: landed.length > 0 || (base.isOwn && !!mine),
  };
  /**
   * A save can still arrive while the version is the one that it expects.
   * @param {State} from
   * @param {Content} shown
   * @returns {State}
   */
  const rebase = (from, shown) => ({
    ...confirmed(from, context, { access }),
    base: {
      content: isSameJson(shown.json, content.json) ? content : shown,
      stored: content.json,
      origin,
      version,
      read: access,
      ...marks,
    },
    doubts:
      isSameVersion && !isConfirmed ? from.doubts.filter((doubt) => !landed.includes(doubt)) : [],
    retry: isSameVersion ? retryAfterLoad(from, access) : NO_FAILURES,
    replacements: from.replacements + (needsNewKey ? 1 : 0),
  });
  context.emit({ type: "removeDraft", json: content.json });

  if (!edit?.json) {
    const isReplaced = !mine && content.json !== base.content.json;
    const next = rebase(state, (!edit && mine) || content);
    const shownAt = marks.isOwn ? undefined : context.now;
    return {
      ...next,
      base: { ...next.base, shownAt },
      replacements: state.replacements + (isReplaced ? 1 : 0),
    };
  }
  if (!mine) return rebase(conflict(state, context), content);
  if (isStored && !openDoubts(rebase(state, mine)).length) {
    context.emit({ type: "removeDraft", json: state.settling ?? edit.json });
    return answer({ ...withoutEdit(rebase(state, mine)), problem: undefined }, context, true);
  }
  const next = { ...rebase(state, content), edit: mine };
  if (landed.length)
    return landed.at(-1) === state.doubts.at(-1) ? answer(next, context, true) : next;
  if (base.disputed?.token !== access.token) return next;

  // Nobody has changed the value, so the backend has refused the save. A new version of the same
  // value explains that once.
  if (!isSameVersion && !retry.isRepeat)
    return { ...next, retry: { ...NO_FAILURES, isRepeat: true } };
  const error = Object.assign(context.errorOf("NOT_SAVED", NOT_ACCEPTED), base.disputed.response);
  return fail({ ...next, retry, request: state.request }, context, error);
}

/**
 * @param {State} state
 * @param {Context} context
 * @param {{ sent: Content, version?: unknown, dispute?: "conflict" | "redirected", response?:
 *   SaveResponse, returned?: Content }} event
 * @returns {State}
 */
function answered(state, context, { sent, version, dispute, response, returned }) {
  const { base, edit, request } = state;
  // A new version proves nothing if an earlier save can have caused it.
  if (
    dispute &&
    (dispute === "conflict" ||
      state.doubts.length ||
      !provesSave(base, sent, { ...response, version }))
  ) {
    const disputed = { token: request?.token, response };
    return {
      ...state,
      base: { ...base, disputed },
      request: undefined,
      doubts: doubtsAfter(state, dispute),
      due: edit ? AT_ONCE : NEVER,
    };
  }
  context.emit({ type: "removeDraft", json: state.settling ?? sent.json }, { type: "saved" });
  if (request?.isAbandoned) return { ...state, request: undefined };
  const isLatest = edit && isSameEdit(edit, sent) && !request?.isOvertaken;
  const merged = (/** @type {Content} */ mine) =>
    returned && mine.json ? mergeResponse(mine, { base, sent, returned }) : mine;
  const saved = sent.json && (isLatest ? edit : contentOf(sent.copy()));
  const next = {
    ...(isLatest ? withoutEdit(state) : { ...state, edit: edit && merged(edit) }),
    base: {
      content: saved ? merged(saved) : base.content,
      returned: returned?.json,
      isOwn: true,
      disputed: base.disputed,
      isUnnumbered: base.version === undefined || (version ?? undefined) === undefined,
      version: base.version === undefined ? undefined : (version ?? base.version),
      // An app may show the text in its `load`, which has not seen the edit of the previous page.
      read: (state.settling ? outdated(base) : base).read,
    },
    doubts: request?.isOvertaken ? state.doubts : [],
    replacements: state.replacements + (edit ? 0 : 1),
  };
  return answer(
    { ...next, request: undefined, retry: NO_FAILURES, problem: undefined },
    context,
    true,
  );
}

/**
 * @param {State} state
 * @param {Context} context
 * @param {{ content: Content, saveAfterMs?: number, replaces?: boolean, hasOwnValue?: boolean,
 *   isTyped?: boolean }} event
 * @returns {State}
 */
function edited(
  state,
  context,
  { content, saveAfterMs = Infinity, replaces, hasOwnValue, isTyped },
) {
  const { now, can } = context;
  // Rich-text editors report their empty content when they open, before there is a document to
  // edit.
  const isOpening =
    can.load && !can.check && !hasOwnValue && state.base.read?.token === undefined && !state.edit;
  if (isOpening && content.json && !content.isOpaque && isBlank(JSON.parse(content.json)))
    return state;
  // A watcher passes the opening preview back. Saving only a part of it would remove the other
  // fields.
  const mayBeEcho = state.base.isGlimpse && (!state.edit || state.base.isEchoed) && !isTyped;
  const echo = mayBeEcho ? echoOf(content, state.base.content) : undefined;
  const base = echo ? { ...state.base, isEchoed: echo !== "none" } : state.base;
  if (echo === "part") return { ...state, base };
  const next = {
    ...state,
    base,
    edit: content,
    replacements: state.replacements + (replaces ? 1 : 0),
  };
  if (state.edit && isSameEdit(content, state.edit)) return next;
  const latest = Math.min(state.due.latest, now + LONGEST_WAIT * saveAfterMs);
  const isCorrection = isInvalid(state.problem?.error) && state.retry.at > now;
  const due = { at: Math.min(latest, now + saveAfterMs), latest };
  const isJustShown = !state.edit && now < (base.shownAt ?? -Infinity) + ECHO_MS;
  const result = dropIfUnchanged(
    { ...next, due, retry: isCorrection ? NO_FAILURES : state.retry },
    context,
    isJustShown,
  );
  return state.edit ? result : { ...result, problem: state.problem, retry: state.retry };
}

/** @satisfies {Record<string, (state: State, context: Context, event: never) => State>} */
const TRANSITIONS = {
  edited,
  answered,
  failed,
  loaded: (state, context, /** @type {Parameters<typeof inherit>[2]} */ event) =>
    loaded(inherit(state, context, event), context, event),
  abandoned: abandon,
  discarded(state, context) {
    const next = state.edit ? revert(state, context) : state;
    // Only `load` removes the text from the app's own editor, so `isCurrent` must not skip it.
    const isInEditor = state.edit && !state.edit.json && context.can.load && context.can.check;
    const disputed = next.base.disputed ?? (isInEditor ? {} : undefined);
    return {
      ...next,
      base: { ...next.base, isEchoed: false, disputed },
      recheck: FIRST_RECHECK,
      problem: undefined,
    };
  },

  offered(
    state,
    { now, can, emit },
    /** @type {{ content: Content, isGlimpse?: boolean }} */ { content, isGlimpse },
  ) {
    const { base, edit, replacements } = state;
    if (edit || !content.json) return state;
    emit({ type: "removeDraft", json: content.json });
    if (isSameJson(content.json, base.content.json))
      return { ...state, base: { ...base, content, isOffered: true, isGlimpse } };
    if (
      base.stored
        ? isSameJson(content.json, base.stored)
        : isSameTrimmed(content.json, base.content.json)
    )
      return state;
    // Without `load`, a new value may be the app's own state, which it is about to pass to `edit`.
    const stored = can.load || !base.content.json ? content.json : undefined;
    const offered = {
      content,
      stored,
      isOffered: true,
      isGlimpse,
      shownAt: now,
      read: outdated(base).read,
    };
    return { ...state, base: offered, replacements: replacements + 1 };
  },

  asked(state, context, /** @type {{ caller: unknown }} */ { caller }) {
    const { base, request } = state;
    const { lock, access, can } = context;
    const ownsCurrentValue = lock === "holding" && access && !needsLoad(state, can, access);
    const acceptsLoadedValue = ownsCurrentValue && can.save && base.isEchoed && !base.isOwn;
    const edit = state.edit ?? (acceptsLoadedValue ? base.content : undefined);
    const isSent =
      !!edit && !!request?.sent && !request.isAbandoned && isSameEdit(edit, request.sent);
    const next = {
      ...state,
      edit,
      retry: NO_FAILURES,
      callers: [...state.callers, { caller, isSent, until: context.now + LIMIT_MS }],
    };
    return edit ? next : answer(next, context, true);
  },

  turn(state, context) {
    const type = dueRequest(state, context);
    if (!type) return state;
    const [request, sent] = [
      { since: context.now, token: context.access?.token },
      shownContent(state),
    ];
    context.emit({ type, sent, version: state.base.version });
    if (type === "load") return { ...state, request };
    return {
      ...state,
      request: { ...request, sent },
      due: NEVER,
      callers: state.callers.map((each) => ({ ...each, isSent: true })),
    };
  },

  tick(state, context) {
    const { request, callers, problem } = state;
    const { now, lock, can, errorOf } = context;
    const limitMs = limitOf(state, context);
    if (request && now >= request.since + limitMs) {
      context.emit({ type: "abort", isEarly: limitMs < state.limitMs });
      const error = errorOf(
        "TIMEOUT",
        `${request.sent ? "save" : "load"} did not finish within ${limitMs / 1000} seconds`,
      );
      return failed({ ...state, limitMs: Math.max(state.limitMs, 2 * limitMs) }, context, {
        error,
        isTimeout: true,
      });
    }
    if (
      !callers.length ||
      ((request?.sent || (can.save && lock !== "away")) && now < callers[0].until)
    )
      return state;
    return answer(
      {
        ...state,
        problem: { error: problem?.error ?? errorOf("NOT_SAVED", NOT_SAVED), isKept: true },
      },
      context,
      false,
    );
  },

  /** The app's `save` has added properties to the objects of the edit. */
  amended: (state, _, /** @type {{ edit: Content }} */ { edit }) => ({ ...state, edit }),
  /** The edit should be saved now, for example because the page is hidden. */
  hurried: (state) =>
    state.edit ? { ...state, due: AT_ONCE, retry: { ...state.retry, at: 0 } } : state,
  /** A grant or a departure begins, so earlier failures no longer count. */
  restarted({ base, ...state }, { access }) {
    const read =
      access && isAlone(base, access) ? { ...base.read, token: access.token } : base.read;
    return { ...state, base: { ...base, read }, retry: NO_FAILURES };
  },
  /** Something newer has happened to the lock. */
  dismissed: (state, { can }) =>
    state.problem?.isKept && state.edit && can.save ? state : { ...state, problem: undefined },
  /** The grant of a load has ended, so its result is of no use. */
  cancelled: (state) => ({ ...state, request: undefined }),

  // For apps that keep the text or save it themselves, or that have no versions

  /** `isCurrent` has vouched for the base, or there is no `load` to ask. */
  confirmed,
  /**
   * The stored data may have changed, and `load` begins or is running. An edit that cannot be
   * compared with its result is a conflict.
   */
  questioned: (state, context) =>
    state.edit && !(state.edit.json && context.can.load) ? conflict(state, context) : state,
  /** `isCurrent` has answered, and `load` gets a time limit of its own. */
  checked: (state, { now, can }) => ({
    ...state,
    base: can.load ? state.base : { ...state.base, disputed: undefined },
    request: { ...state.request, since: now },
  }),
  /** The base counts as current under this access, or under none. */
  assumed: (state, _, /** @type {{ access?: Partial<Access> }} */ { access }) => ({
    ...state,
    base: { ...state.base, read: access },
  }),
  /** The app may be saving the edit by itself. */
  sentByApp: (state) =>
    state.edit?.json
      ? { ...state, doubts: withDoubt(state.doubts, doubtOf(state.edit, "conflict")) }
      : state,
  /**
   * A save without a version has finished after its time limit, and may have overwritten later
   * ones.
   */
  overwritten: (state, _, /** @type {{ sent: Content }} */ { sent }) => ({
    ...state,
    edit: state.edit ?? (sent.json ? state.base.content : sent),
    doubts: withDoubt(state.doubts, doubtOf(sent, "unknown")),
    request: state.request && { ...state.request, isOvertaken: true },
    due: AT_ONCE,
  }),
};

/**
 * @param {State} state
 * @param {Event} event
 * @param {Situation} situation
 * @returns {{ state: State, effects: Effect[] }}
 */
export function step(state, event, situation) {
  /** @type {Effect[]} */
  const effects = [];
  const context = { ...situation, emit: effects.push.bind(effects) };
  return { state: TRANSITIONS[event.type](state, context, /** @type {never} */ (event)), effects };
}
