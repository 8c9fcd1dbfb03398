// SPDX-License-Identifier: Apache-2.0
/**
 * Decides about the loads and saves of one document. `step` is pure, and saver.js carries out its
 * effects. The *edit* is the user's unsaved value, the *base* is the stored value on which it is
 * based, and a *doubt* is a save that may or may not be stored. save-state.js has the types.
 *
 * | event       | what follows                                                                  |
 * |-------------|-------------------------------------------------------------------------------|
 * | `edited`    | The value is the edit, unless it equals the base and there is no doubt.       |
 * | `asked`     | A save is due at once, and its caller gets an answer. For an owner, a loaded  |
 * |             | value that was passed to `edit` is the edit.                                  |
 * | `turn`      | The load or save that is due begins. One request runs at a time.              |
 * | `answered`  | What was sent is the base (see merge.js). After a conflict or an unproven     |
 * |             | redirect it is a doubt, and a load is due.                                    |
 * | `failed`    | What was sent is a doubt, and a pause begins (see retry-policy.js).           |
 * | `tick`      | A request that is overdue is aborted, and has failed.                         |
 * | `loaded`    | The load finds the edit (saved), the base or a doubt (save again), or         |
 * |             | anything else (the edit becomes a draft, unless it was an acceptance).        |
 * | `offered`   | A value that was read without the lock is the base, unless there is an edit.  |
 * | `abandoned` | The edit becomes a draft.                                                     |
 * | `discarded` | The edit is dropped. While one of its saves may still arrive, an owner with   |
 * |             | `can.recheck` loads again, with backoff.                                      |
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
 *    exist yet. That save is an *acceptance*.
 *
 * An autosave runs through `edited`, `dueRequest`, `turn`, `answered` and `saved`. A first reading
 * can skip the folders guesses/ (what the machine concludes when it cannot know) and older-apps/
 * (`touch`, `isCurrent`, apps that save by themselves, and saves without versions).
 * @format
 */
import { hasVersion, isSameJson, isSameTrimmed } from "./comparison.js";
import { contentOf, isSameEdit } from "./content.js";
import {
  FIRST_RECHECK,
  doubtsAfter,
  hasDiscardedDoubt,
  hasOpenDoubts,
  recheckAt,
} from "./guesses/doubts.js";
import { equalsBase, expectingEcho, ignoringEchoes } from "./guesses/echoes.js";
import { inheritingEdit } from "./guesses/previous-page.js";
import { doubtingAnswers, explainLoad } from "./guesses/unanswered-saves.js";
import { mergeResponse } from "./merge.js";
import { OLDER_APPS, isInOwnEditor, needsCheck, versionAfter } from "./older-apps/transitions.js";
import { isConflict, isInvalid, isRefusal } from "./results.js";
import {
  FIRST_LIMIT_MS,
  NO_FAILURES,
  afterEdit,
  afterFailure,
  afterLoad,
  afterStaleVersion,
  awaitsCorrection,
  limitAfterTimeout,
  limitOf,
  withoutPause,
} from "./retry-policy.js";
import {
  AT_ONCE,
  NEVER,
  NOT_ACCEPTED,
  NOT_SAVED,
  follows,
  isAlone,
  outdated,
  shownContent,
} from "./save-state.js";
import { abandon, answer, conflict, endLoad, revert, withoutEdit } from "./save-steps.js";
/** @import { Content } from "./content.js" */
/** @import { Finding } from "./guesses/unanswered-saves.js" */
/** @import { Failure } from "./retry-policy.js" */
/** @import { Abilities, Access, Answered, Context, Edited, Effect } from "./save-state.js" */
/** @import { Loaded, Situation, State, Transition } from "./save-state.js" */

/**
 * @typedef {typeof TRANSITIONS} Transitions
 * @typedef {{ [Type in keyof Transitions]: { type: Type } & FieldsOf<Transitions[Type]> }} Events
 * @typedef {Events[keyof Events]} Event
 */
/** @template T @typedef {T extends Transition<infer Fields> ? Fields : never} FieldsOf */

/** How long a caller of `save()` waits for its result. */
const CALLER_LIMIT_MS = 30_000;
/** An edit is saved after this multiple of `saveAfterMs`, even if the user keeps typing. */
const LONGEST_WAIT = 5;

/** @type {State} */
export const INITIAL = {
  base: { content: contentOf() },
  due: NEVER,
  callers: [],
  retry: NO_FAILURES,
  limitMs: FIRST_LIMIT_MS,
  replacements: 0,
  doubts: [],
  recheck: FIRST_RECHECK,
};

// What is due

/** @param {State} state @param {Abilities} can @param {Access} access */
export function needsLoad(state, can, access) {
  if (state.base.disputed) return true;
  const isCurrent = follows(state, access) && state.base.read?.stamp === access.stamp;
  if (isCurrent) return false;
  return can.load || needsCheck(state, can, access);
}

/** @param {State} state @param {Abilities} can */
export const maySave = ({ callers }, can) => can.save && (can.autosave || callers.length > 0);

/** @param {State} state @param {Situation} situation */
function isTimeToSave({ due, callers, settling }, { now, lock, leaving }) {
  if (settling) return true;
  const isAwaited = leaving || callers.length > 0;
  return lock === "holding" && (isAwaited || now >= due.at);
}

/** The request that should begin now, if any. @param {State} state @param {Situation} situation */
export function dueRequest(state, situation) {
  const { now, access, leaving, can } = situation;
  const mustWait = state.request || now < state.retry.at;
  const isDone = leaving === "now" && !state.edit;
  if (!access || mustWait || isDone) return undefined;

  if (needsLoad(state, can, access) || now >= recheckAt(state, situation)) return "load";
  const owesSave = state.edit && maySave(state, can);
  return owesSave && isTimeToSave(state, situation) ? "save" : undefined;
}

/** When the machine needs a `tick`. @param {State} state @param {Situation} situation */
export const momentsOf = (state, situation) => [
  (state.request?.since ?? Infinity) + limitOf(state.limitMs, situation),
  state.callers[0]?.until ?? Infinity,
  ...(situation.access ? [state.due.at, state.retry.at, recheckAt(state, situation)] : []),
];

// From an edit to its confirmed save

/** @type {Transition<Edited & { mayBeEcho: boolean }>} */
function edited(state, context, { content, saveAfterMs = Infinity, replaces, mayBeEcho }) {
  const { edit, retry, problem } = state;
  const { now } = context;
  const next = { ...state, edit: content, replacements: state.replacements + (replaces ? 1 : 0) };
  if (edit && isSameEdit(content, edit)) return next;

  const latest = Math.min(state.due.latest, now + LONGEST_WAIT * saveAfterMs);
  const due = { at: Math.min(latest, now + saveAfterMs), latest };
  const scheduled = { ...next, due, retry: afterEdit(retry, problem?.error, now) };
  const result = dropIfUnchanged(scheduled, context, mayBeEcho);
  // A failure from before the first edit is not about this value, so it stands.
  return edit ? result : { ...result, problem, retry };
}

/**
 * Makes the edit the base if there is nothing to save.
 * @param {State} state
 * @param {Context} context
 * @returns {State}
 */
function dropIfUnchanged(state, context, mayBeEcho = false) {
  const { base, edit } = state;
  if (!edit) return state;
  // Without `load`, the handle cannot know that its last save is still what is stored.
  const isBaseStored = (context.can.load || base.stored) && !hasOpenDoubts(state);
  const isUnchanged = isBaseStored && equalsBase(edit, base, context, mayBeEcho);
  if (!isUnchanged) return state;

  const next = { ...withoutEdit(state), base: { ...base, content: edit, isEchoed: true } };
  return answer({ ...next, problem: undefined }, context, true);
}

/**
 * The loaded value, if `save()` should store it although it is unchanged. See invariant 5.
 * @param {State} state
 * @param {Context} context
 */
function acceptedProposal(state, { lock, access, can }) {
  const { base } = state;
  const ownsCurrentValue = lock === "holding" && access && !needsLoad(state, can, access);
  const isAccepted = can.save && base.isEchoed && !base.isOwn;
  return ownsCurrentValue && isAccepted ? base.content : undefined;
}

/** @type {Transition<{ caller: unknown }>} */
function asked(state, context, { caller }) {
  const edit = state.edit ?? acceptedProposal(state, context);
  const running = state.request?.isAbandoned ? undefined : state.request?.sent;
  const isSent = !!edit && !!running && isSameEdit(edit, running);
  const callers = [...state.callers, { caller, isSent, until: context.now + CALLER_LIMIT_MS }];
  const next = { ...state, edit, callers, retry: NO_FAILURES };
  return edit ? next : answer(next, context, true);
}

/** @type {Transition} */
function turn(state, context) {
  const type = dueRequest(state, context);
  if (!type) return state;
  const request = { since: context.now, token: context.access?.token };
  const sent = shownContent(state);
  context.emit({ type, sent, version: state.base.version });
  if (type === "load") return { ...state, request };

  const callers = state.callers.map((each) => ({ ...each, isSent: true }));
  return { ...state, request: { ...request, sent }, due: NEVER, callers };
}

/** The backend has stored a save. @type {Transition<Answered>} */
function answered(state, context, event) {
  const { edit, request, doubts } = state;
  context.emit({ type: "removeDraft", json: state.settling ?? event.sent.json }, { type: "saved" });
  // The edit has become a draft meanwhile, and what the user sees is not based on it.
  if (request?.isAbandoned) return { ...state, request: undefined };
  // An earlier save may have overwritten this one, so the edit is saved again.
  if (request?.isOvertaken) return { ...saved(state, context, event, false), doubts };

  const isLatestEdit = !!edit && isSameEdit(edit, event.sent);
  return saved(state, context, event, isLatestEdit);
}

/**
 * Makes what was sent the base.
 * @param {State} state
 * @param {Context} context
 * @param {Answered} event
 * @param {boolean} isLatestEdit whether nothing is left to save
 * @returns {State}
 */
function saved(state, context, { sent, version, returned }, isLatestEdit) {
  const { base, edit } = state;
  const merged = (/** @type {Content} */ mine) =>
    returned && mine.json ? mergeResponse(mine, { base, sent, returned }) : mine;
  const confirmed = sent.json && (isLatestEdit ? edit : contentOf(sent.copy()));

  const next = {
    ...(isLatestEdit ? withoutEdit(state) : { ...state, edit: edit && merged(edit) }),
    base: {
      content: confirmed ? merged(confirmed) : base.content,
      ...versionAfter(base, version),
      // An app may show the text in its `load`, which has not seen the edit of the previous page.
      read: (state.settling ? outdated(base) : base).read,
      isOwn: true,
      disputed: base.disputed,
      returned: returned?.json,
    },
    request: undefined,
    retry: NO_FAILURES,
    problem: undefined,
    doubts: [],
    // If the edit was discarded meanwhile, the editor has to show it again.
    replacements: state.replacements + (edit ? 0 : 1),
  };
  return answer(next, context, true);
}

// Failures

/** @param {State} state @param {Error} error @returns {Failure} */
function failureOf({ request, edit, problem }, error) {
  const sent = request?.sent;
  const isLatestEdit = !!sent && !!edit && isSameEdit(sent, edit);
  return { error, previousError: problem?.error, isSave: !!sent, isLatestEdit };
}

/** @param {State} state */
const isDiscardedSave = ({ request, edit }) => !!request?.sent && !edit;

/**
 * Whether the app is shown that the request has failed, even if nobody waits for its result. A
 * failure that comes with the loss of the lock is no news.
 * @param {State} state
 * @param {Context} context
 */
function isNews(state, { lock, access }) {
  const { request, problem } = state;
  const isUnderThisGrant = access && access.token === request?.token;
  const hidesKeptProblem = lock !== "holding" && problem?.isKept;
  return isUnderThisGrant && !hidesKeptProblem && !isDiscardedSave(state);
}

/**
 * Ends the request with a failure.
 * @param {State} state
 * @param {Context} context
 * @param {Failure} failure
 * @returns {State}
 */
function fail(state, context, failure, wasResent = false) {
  const { error, isSave } = failure;
  const { callers } = state;
  const hasCallers = callers.length > 0;
  const isShown = isNews(state, context) || hasCallers;
  const isSurelyRefused = isRefusal(error) && !wasResent;
  // A correction that was saved while the invalid value was under way still gets its attempt.
  const waiting = isSave && isInvalid(error) ? callers.filter(({ isSent }) => !isSent) : [];
  const refused = callers.filter((each) => !waiting.includes(each));
  return {
    ...answer({ ...state, callers: refused }, context, false),
    callers: waiting,
    request: undefined,
    doubts: doubtsAfter(state, isSurelyRefused ? "refused" : "unknown"),
    due: state.edit ? { ...state.due, at: 0 } : NEVER,
    retry: isDiscardedSave(state) ? state.retry : afterFailure(state.retry, failure, context),
    problem: isShown ? { error, isKept: hasCallers } : state.problem,
    settling: undefined,
  };
}

/** @type {Transition<{ error: Error, isTimeout?: boolean, wasResent?: boolean }>} */
function failed(state, context, { error, isTimeout, wasResent }) {
  const failure = failureOf(state, error);
  const next = fail(state, context, failure, wasResent);
  if (!failure.isSave) context.emit({ type: "loadFailed", error });

  const isVersionedSave = state.request?.sent?.json && state.base.version !== undefined;
  const backendMayBeNewer = isTimeout || isConflict(error);
  if (isVersionedSave && backendMayBeNewer) return { ...next, base: outdated(next.base) };
  if (awaitsCorrection(failure, context)) return next;

  // The user may have undone the edit meanwhile. A caller of `save()` still needs the reason.
  const result = dropIfUnchanged(next, context);
  return state.callers.length ? { ...result, problem: next.problem } : result;
}

/** @type {Transition} */
function tick(state, context) {
  const { request, callers, problem } = state;
  const { now, lock, can, errorOf } = context;
  const limitMs = limitOf(state.limitMs, context);
  if (request && now >= request.since + limitMs) {
    context.emit({ type: "abort", isEarly: limitMs < state.limitMs });
    const name = request.sent ? "save" : "load";
    const error = errorOf("TIMEOUT", `${name} did not finish within ${limitMs / 1000} seconds`);
    const next = { ...state, limitMs: limitAfterTimeout(state.limitMs, context) };
    return failed(next, context, { error, isTimeout: true });
  }

  if (!callers.length) return state;
  const mayStillSave = request?.sent || (can.save && lock !== "away");
  if (mayStillSave && now < callers[0].until) return state;
  const error = problem?.error ?? errorOf("NOT_SAVED", NOT_SAVED);
  return answer({ ...state, problem: { error, isKept: true } }, context, false);
}

// Loads

/** @type {Transition<Loaded>} */
function loaded(state, context, event) {
  const { base, edit } = state;
  const { content } = event.stored;
  const load = { ...event, ...explainLoad(state, context, event) };
  const { mine, landed } = load;
  context.emit({ type: "removeDraft", json: content.json });

  if (!edit?.json) return showLoaded(state, context, load);
  if (!mine) return expectingEcho(replaceEdit(state, context, load), context, edit);

  const whenSaved = load.isStored && rebase(state, context, load, mine);
  if (whenSaved && !hasOpenDoubts(whenSaved)) {
    context.emit({ type: "removeDraft", json: state.settling ?? edit.json });
    const next = answer({ ...withoutEdit(whenSaved), problem: undefined }, context, true);
    return mine === edit ? next : expectingEcho(next, context, edit);
  }

  // The edit has to be saved again.
  const next = { ...rebase(state, context, load, content), edit: mine };
  if (landed.length) {
    const hasLatestSaveLanded = landed.at(-1) === state.doubts.at(-1);
    return hasLatestSaveLanded ? answer(next, context, true) : next;
  }
  if (base.disputed?.token !== event.access.token) return next;

  // Nobody has changed the value, so the backend has refused the save.
  const retry = !hasVersion(base, event.stored.version) && afterStaleVersion(state.retry);
  if (retry) return { ...next, retry };
  const error = Object.assign(context.errorOf("NOT_SAVED", NOT_ACCEPTED), base.disputed.response);
  const refused = { ...next, retry: state.retry, request: state.request };
  return fail(refused, context, failureOf(refused, error));
}

/**
 * Ends a load that finds a value on which the edit is not based. That is a conflict, unless the
 * user has changed nothing since her acceptance.
 * @type {Transition<Loaded & Finding>}
 */
function replaceEdit(state, context, load) {
  const { base, edit, replacements } = state;
  const { content } = load.stored;
  const hasNothingToLose = load.mayBeAccepted && edit && isSameEdit(edit, base.content);
  if (!hasNothingToLose) return rebase(conflict(state, context), context, load, content);

  const next = { ...withoutEdit(state), replacements: replacements + 1, problem: undefined };
  return rebase(answer(next, context, true), context, load, content);
}

/** Ends a load when there is no edit to compare with it. @type {Transition<Loaded & Finding>} */
function showLoaded(state, context, load) {
  const { mine, marks } = load;
  const { content } = load.stored;
  const keepsOwnSpelling = mine && !state.edit;
  const isReplaced = !mine && content.json !== state.base.content.json;
  const next = rebase(state, context, load, keepsOwnSpelling ? mine : content);
  return {
    ...next,
    base: { ...next.base, shownAt: marks.isOwn ? undefined : context.now },
    replacements: state.replacements + (isReplaced ? 1 : 0),
  };
}

/**
 * Makes what a load has found the base.
 * @param {State} state
 * @param {Context} context
 * @param {Loaded & Finding} load
 * @param {Content} shown the stored value as the user knows it
 * @returns {State}
 */
function rebase(state, context, load, shown) {
  const { access } = load;
  const { content, version } = load.stored;
  const hasPageWritten = (state.base.read?.stamp ?? access.stamp) !== access.stamp;
  return {
    ...endLoad(state, context, load),
    base: {
      content: isSameJson(shown.json, content.json) ? content : shown,
      stored: content.json,
      version,
      read: access,
      ...load.marks,
    },
    doubts: state.doubts.filter((doubt) => !load.settled.includes(doubt)),
    retry: afterLoad(state.retry, hasVersion(state.base, version), hasPageWritten),
    replacements: state.replacements + (load.needsNewKey ? 1 : 0),
  };
}

/** @type {Transition<{ content: Content, isGlimpse?: boolean }>} */
function offered(state, { now, can, emit }, { content, isGlimpse }) {
  const { base, edit } = state;
  const { json } = content;
  if (edit || !json) return state;
  emit({ type: "removeDraft", json });
  const offer = { content, isOffered: true, isGlimpse };
  if (isSameJson(json, base.content.json)) return { ...state, base: { ...base, ...offer } };

  const isNormalizedBase = base.stored
    ? isSameJson(json, base.stored)
    : isSameTrimmed(json, base.content.json);
  if (isNormalizedBase) return state;

  // Without `load`, a new value may be the app's own state, which it is about to pass to `edit`.
  const stored = can.load || !base.content.json ? json : undefined;
  return {
    ...state,
    base: { ...offer, stored, shownAt: now, read: outdated(base).read },
    replacements: state.replacements + 1,
  };
}

/** @type {Transition} */
function discarded(state, context) {
  const next = state.edit ? revert(state, context) : state;
  const disputed = next.base.disputed ?? (isInOwnEditor(state, context.can) ? {} : undefined);
  const base = { ...next.base, isEchoed: false, disputed };
  return { ...next, base, recheck: FIRST_RECHECK, problem: undefined };
}

/** @satisfies {Record<string, Transition<never>>} */
const TRANSITIONS = {
  edited: ignoringEchoes(edited),
  asked,
  turn,
  answered: doubtingAnswers(answered),
  failed,
  tick,
  loaded: inheritingEdit(loaded),
  offered,
  abandoned: abandon,
  discarded,

  /** The app's `save` has added properties to the objects of the edit. */
  amended: (state, _, /** @type {{ edit: Content }} */ { edit }) => ({ ...state, edit }),

  /** The edit should be saved now, for example because the page is hidden. */
  hurried: (state) =>
    state.edit ? { ...state, due: AT_ONCE, retry: withoutPause(state.retry) } : state,

  /** A grant or a departure begins, so earlier failures no longer count. */
  restarted(state, { access }) {
    const { base } = state;
    const isStillAlone = access && isAlone(base, access);
    const read = isStillAlone ? { ...base.read, token: access.token } : base.read;
    const next = { ...state, base: { ...base, read }, retry: NO_FAILURES };
    // A discarded save may have arrived since the last load, even if nobody else has had the lock.
    // An app that keeps the text itself is spared this load, which would overwrite its editor.
    const isNewGrant = read?.token !== base.read?.token;
    const mayBeOld = isNewGrant && base.content.json && hasDiscardedDoubt(state);
    return mayBeOld ? { ...next, base: outdated(next.base) } : next;
  },

  /** The base counts as current under this access, or under none. */
  assumed: (state, _, /** @type {{ access?: Partial<Access> }} */ { access }) => ({
    ...state,
    base: { ...state.base, read: access },
  }),

  /** Something newer has happened to the lock. */
  dismissed(state, { can }) {
    const keepsProblem = state.problem?.isKept && state.edit && can.save;
    return keepsProblem ? state : { ...state, problem: undefined };
  },

  /** The grant of a load has ended, so its result is of no use. */
  cancelled: (state) => ({ ...state, request: undefined }),

  ...OLDER_APPS,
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
