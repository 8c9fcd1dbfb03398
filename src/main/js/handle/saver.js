// SPDX-License-Identifier: Apache-2.0
/**
 * Drives save-machine.js for one handle. It calls the app's `isCurrent`, `load` and `save`, turns
 * their results into events, and keeps the backup. Each handle has its own saver, because two
 * handles of one lock may show different data. They share the drafts and writers.js.
 *
 * An app that calls `touch` instead of `edit` keeps the text in its own editor, where its `load`
 * overwrites it. To the machine, such an edit is a content without JSON, which equals nothing else
 * and leaves no draft.
 * @format
 */
import { FAILED } from "../base/errors.js";
import { deferred } from "../base/promises.js";
import { tryTo } from "../base/storage.js";
import { warnOnce } from "../base/warnings.js";
import { addTo, lendCopy, withAdditions } from "./additions.js";
import { isSameJson } from "./comparison.js";
import { contentOf, isSameEdit } from "./content.js";
import { activeControl } from "./guesses/controls.js";
import { createLateInput } from "./guesses/late-input.js";
import { backupOf } from "./guesses/previous-page.js";
import { isWholeRecord } from "./merge.js";
import {
  LAST_SAVE,
  fieldOf,
  isMisshapen,
  looksLikeFailure,
  requireSuccess,
  runningCalls,
  storedBy,
  versionOf,
} from "./results.js";
import { INITIAL, dueRequest, maySave, momentsOf, needsLoad, step } from "./save-machine.js";
import { CHANGED, NOT_ACCEPTED, follows, shownContent } from "./save-state.js";
/** @import { Grant, HandleOptions, LockRef, RtmError, Versioned } from "../rtm-locks.js" */
/** @import { Content } from "./content.js" */
/** @import { Call } from "./results.js" */
/** @import { Event } from "./save-machine.js" */
/** @import { Effect, Situation } from "./save-state.js" */

/**
 * @param {import("../api/handle-port.js").HandlePort} port
 * @param {import("./drafts.js").Drafts} drafts
 * @param {object} handle
 * @param {LockRef} handle.lock
 * @param {() => HandleOptions} handle.options
 * @param {() => Promise<void> | undefined} handle.nextRender
 * @param {() => import("./options.js").Model | undefined} handle.model
 * @param {() => boolean} handle.loadOnlyReads
 * @param {() => boolean} handle.isClosed whether the app has left the document
 * @param {() => Grant | undefined} handle.grant
 * @param {() => Pick<Situation, "lock" | "leaving">} handle.standing
 * @param {(under: Grant, error: RtmError) => void} handle.onConflict called after the edits have
 *   been given up
 * @param {(under: Grant, error: RtmError) => void} handle.onLoadFailed
 * @param {() => void} handle.onSaved
 * @param {() => void} handle.onEdit
 * @param {() => void} handle.onChange
 */
export function createSaver({ now, refusal, writers }, drafts, { lock, options, ...handle }) {
  let state = INITIAL;
  /**
   * The latest load or save.
   * @type {Call & { under: Grant, abort: (reason?: string) => void, ended?: Promise<unknown> }}
   */
  let call;
  /**
   * The call whose `load` is running. After a timeout, it stays set until that `load` ends or a
   * later one does.
   * @type {typeof call | undefined}
   */
  let loading;
  /** The grant that the handle had when the page was left. @type {Grant | undefined} */
  let leftUnder;
  /**
   * The latest option `value`. It is new until it, or newer data, has become the base.
   * @type {{ content: Content, isNew?: boolean }}
   */
  let option = { content: contentOf() };
  /**
   * The stamp that this handle's latest save gave the lock, and the stamp of the last write by
   * other code.
   */
  let ownWrite = { stamp: NaN, after: NaN };
  /** See `sourceOf`. @type {string | undefined} */
  let source;
  let [usesEdit, isLoadMisshapen, isAwaitingTurn] = [false, false, false];
  /**
   * The state's `replacements` after the latest edit. If they have grown, the app's form may hold
   * what the handle has shown since.
   */
  let replacementsAtEdit = 0;
  const lateInput = createLateInput(
    (content) => state.replacements === replacementsAtEdit && record(content),
  );

  const stamp = () =>
    writers.stampOf(lock) === ownWrite.stamp ? ownWrite.after : writers.stampOf(lock);

  /** @param {Grant} grant */
  const accessOf = ({ fencingToken, previousToken }) => ({
    token: fencingToken,
    previousToken,
    otherPages: writers.otherPages(),
    stamp: stamp(),
  });

  const can = ({ load, isCurrent, save, autosave, mergeResponse } = options()) => ({
    load: !!load,
    check: !!isCurrent,
    save: !!save,
    autosave: autosave !== false,
    merge: !!mergeResponse,
    recheck: usesEdit && handle.loadOnlyReads(),
    repeat: autosave !== false && call?.isRepeatable,
  });

  /** @type {Situation["errorOf"]} */
  const errorOf = (cause, reason) =>
    refusal(cause === "TIMEOUT" && !state.request?.sent ? "load" : "save", FAILED, reason, cause);

  /** @returns {Situation} */
  const situation = (grant = handle.grant()) => ({
    ...handle.standing(),
    now: now(),
    access: grant && !grant.signal.reason ? accessOf(grant) : undefined,
    can: can(),
    errorOf,
  });

  /** @param {Event} event */
  function dispatch(event) {
    const [before, next] = [state, step(state, event, situation())];
    state = next.state;
    usesEdit ||= !!state.edit?.json;
    next.effects.forEach(carryOut);
    if (
      state.edit === before.edit &&
      state.request === before.request &&
      state.doubts === before.doubts
    )
      return;
    backUp(backupOf(state));
    if (isLoadMisshapen && usesEdit) {
      warnOnce(
        "load did not return { value, version }, so the handle has no value to show, and an edit replaces all of the stored data. " +
          "If load shows the data itself, return { version } or nothing.",
      );
    }
  }

  /**
   * One lock may guard several values, so a backup says where its own came from. Without a URL,
   * only a lock's sole handle knows that.
   */
  const sourceOf = (/** @type {Call} */ { url }) =>
    url ?? (writers.watchersOf(lock).size > 1 ? undefined : `${globalThis.location?.href}`);

  /** @param {Partial<import("./guesses/previous-page.js").Backup>} [backup] */
  const backUp = ({ json, ...rest } = {}) =>
    drafts.backUp(json ? [json] : [], { ...rest, source: rest.sent && source });

  /** @param {Effect} effect */
  function carryOut(effect) {
    switch (effect.type) {
      case "load":
        return begin(load);
      case "save":
        return begin((mine) => save(mine, effect));
      case "abort":
        return call.abort(effect.isEarly ? LAST_SAVE : undefined);
      case "answer":
        return /** @type {(isSaved: boolean) => void} */ (effect.caller)(effect.isSaved);
      case "keepDraft":
        backUp(effect.backup);
        return drafts.giveUp();
      case "removeDraft":
        option.isNew = false;
        return drafts
          .list()
          .filter((json) => isSameJson(json, effect.json))
          .forEach(drafts.remove);
      case "saved":
        return handle.onSaved();
      case "conflict":
        return handle.onConflict(call.under, /** @type {RtmError} */ (effect.error));
      case "loadFailed":
        return handle.onLoadFailed(call.under, /** @type {RtmError} */ (effect.error));
    }
  }

  /**
   * Runs a request, and reports its result unless it has been aborted.
   * @param {(mine: typeof call) => Promise<Event>} run
   */
  function begin(run) {
    const controller = new AbortController();
    const { signal } = controller;
    const under = /** @type {Grant} */ (handle.grant());
    /** @type {typeof call} */
    const mine = (call = {
      under,
      signal,
      abort: controller.abort.bind(controller),
      leaving: deferred(),
      headers: call?.headers,
    });
    if (under === leftUnder) mine.leaving.resolve();
    runningCalls.set(mine.under, mine);
    // A promise can be rejected without a reason.
    const result = run(mine).catch(
      (error) =>
        /** @type {Event} */ ({
          type: "failed",
          wasResent: mine.wasResent,
          error: error || errorOf("NOT_SAVED", NOT_ACCEPTED),
        }),
    );
    call.ended = Promise.race([
      result.then(
        (event) =>
          signal.aborted ||
          dispatch(state.request?.sent || isWanted(mine) ? event : { type: "cancelled" }),
      ),
      new Promise((resolve) => signal.addEventListener("abort", resolve)),
    ]).finally(() => runningCalls.delete(mine.under));
  }

  const isWanted = (/** @type {typeof call} */ { under, signal }) =>
    handle.grant() === under && !signal.aborted;

  /** @param {typeof call} mine @returns {Promise<Event>} */
  async function load(mine) {
    const { under } = mine;
    const access = accessOf(under);
    const isVouched =
      !state.base.disputed &&
      can().check &&
      (await writers.call(() => options().isCurrent?.(under)));
    if (isWanted(mine)) loading = undefined;
    if (isVouched || !isWanted(mine)) return { type: "confirmed", access };
    dispatch({ type: "checked" });
    if (can().check && !can().load) throw errorOf("CONFLICT", CHANGED);
    dispatch({ type: "questioned" });
    if (!can().load || !isWanted(mine)) return { type: "confirmed", access };
    loading = mine;
    handle.onChange();
    const run = async () => requireSuccess("load", await options().load?.(under));
    const result = await writers.call(run).finally(() => loading === mine && (loading = undefined));
    // A late `load` may have put outdated text into the app's editor.
    if (!isWanted(mine) && !usesEdit) report({ type: "assumed" });
    [isLoadMisshapen, source] = [isMisshapen(result), sourceOf(mine)];
    const stored = {
      content: contentOf(fieldOf(result, "value")),
      version: fieldOf(result, "version"),
    };
    return {
      type: "loaded",
      stored,
      access,
      backup: isWanted(mine) && source ? drafts.takeBackup(source) : undefined,
    };
  }

  const originalOf = (/** @type {object} */ part) => handle.model()?.originalOf(part) ?? part;

  /**
   * Gives what the app's `save` has added to the edit, and to the app's objects unless they may
   * hold another record by now.
   * @param {Content} sent
   * @param {import("./additions.js").Additions} additions
   * @returns {Content} what was sent, with the additions
   */
  function shareAdditions(sent, additions) {
    if (!additions.size) return sent;
    const { edit } = state;
    const amended = withAdditions(sent, additions, originalOf);
    const { value: form, json } = edit ?? sent;
    const mayBeRefilled = tryTo(() => JSON.stringify(form)) !== json;
    // An edit that equals what was sent must go on doing so, even if the app has built it from
    // other objects.
    if (edit)
      dispatch({
        type: "amended",
        edit: isSameEdit(edit, sent) ? amended : withAdditions(edit, additions, originalOf),
      });
    for (const [part, added] of additions) {
      const hasLeft = handle.isClosed() || (part === form && mayBeRefilled);
      if (!hasLeft) addTo(part, added);
    }
    return amended;
  }

  /**
   * @param {typeof call} mine
   * @param {{ sent: Content, version: unknown }} effect
   * @returns {Promise<Event>}
   */
  async function save(mine, { sent, version }) {
    const { under, signal } = mine;
    under.signal.throwIfAborted();
    const hasData = !!(sent.json ?? state.base.content.json) || version !== undefined;
    const { value, takeAdditions } = lendCopy(sent, originalOf);
    // The signal is not enumerable, because apps send the whole object.
    const data = hasData
      ? [Object.defineProperty({ value, version }, "signal", { value: signal })]
      : [];
    let outcome;
    try {
      const running = writers.call(() =>
        options().save?.(under, .../** @type {[Versioned]} */ (data)),
      );
      // The user may copy a row while the request runs, so an ID that `save` has chosen must be
      // there before.
      sent = shareAdditions(sent, takeAdditions());
      outcome = await running;
    } finally {
      sent = shareAdditions(sent, takeAdditions());
    }
    const result = await requireSuccess("save", outcome);
    const stored = can().merge && result !== "conflict" ? await storedBy(result, mine) : undefined;
    const returned =
      stored && isWholeRecord(sent, stored.value) ? contentOf(stored.value) : undefined;
    if (
      signal.aborted &&
      version === undefined &&
      !under.signal.aborted &&
      state.base.read?.stamp === stamp()
    ) {
      report({ type: "overwritten", sent });
    }
    const nextVersion = stored ? stored.version : versionOf(result);
    const answer = /** @type {const} */ ({
      type: "answered",
      sent,
      version: nextVersion,
      response: mine.response,
      returned,
    });
    if (hasData && result === "conflict") return { ...answer, dispute: "conflict" };
    if (Object(mine.response ?? result).redirected === true) {
      if (sent.json && state.base.content.json && version !== undefined && can().load)
        return { ...answer, dispute: "redirected" };
      warnOnce(
        'save was redirected, and counts as stored. If a redirect can lead to a sign-in page, pass redirect: "error" to fetch.',
      );
    }
    if (stored && !returned)
      warnOnce("mergeResponse has no effect, because save did not return the whole stored record.");
    if (!returned && looksLikeFailure(result, version)) {
      warnOnce(
        "save returned something that does not look like a version, but the edits count as stored. To report a failure, throw.",
      );
    }
    return answer;
  }

  /** @param {Event} event */
  function report(event) {
    dispatch(event);
    handle.onChange();
  }

  /**
   * Waits until no other code in the page is loading or saving under this lock, and then runs the
   * request that is due.
   */
  function takeTurn() {
    if (isAwaitingTurn) return;
    isAwaitingTurn = true;
    writers.inTurn(lock, async () => {
      while (handle.nextRender()) await handle.nextRender();
      isAwaitingTurn = false;
      dispatch({ type: "turn" });
      const { request } = state;
      if (!request) return;
      queueMicrotask(handle.onChange);
      await call.ended;
      const after = stamp();
      if (request.sent) writers.noteWrite(lock);
      ownWrite = { stamp: writers.stampOf(lock), after };
      handle.onChange();
    });
  }

  /** @param {Content} content @param {boolean} [replaces] */
  function record(content, replaces) {
    if (!content.json) throw new TypeError("edit needs a value that JSON can represent");
    const control = activeControl();
    const { saveAfterMs } = options();
    usesEdit = true;
    dispatch({
      type: "edited",
      content,
      replaces,
      saveAfterMs,
      hasOwnValue: !!option.content.json,
      isTyped: !!control,
    });
    drafts.remove(content.json);
    replacementsAtEdit = state.replacements;
    handle.onEdit();
  }

  return {
    dispatch,
    takeTurn,
    state: () => state,
    moments: () => momentsOf(state, situation()),
    isDue: () => !!dueRequest(state, situation()),
    maySave: () => maySave(state, can()),
    follows: (/** @type {Grant} */ grant) => follows(state, accessOf(grant)),
    needsLoad: (/** @type {Grant} */ grant) => needsLoad(state, can(), accessOf(grant)),
    /** Counts the base as current under this grant. */
    trust: (/** @type {Grant} */ grant) =>
      dispatch({ type: "assumed", access: { ...accessOf(grant), stamp: state.base.read?.stamp } }),
    /**
     * Whether the app has passed a value to `edit`. Only then does the handle have something to
     * keep as a draft.
     */
    usesEdit: () => usesEdit,
    /** Whether a running `load` may replace the text in the app's editor. */
    isReplacing: () => !usesEdit && !!loading,

    onLeaving() {
      leftUnder = handle.grant();
      call?.leaving.resolve();
    },

    /** Tells the machine the time, and what has changed in the options. */
    update() {
      const { value, load, save } = options();
      const content = value === option.content.value ? option.content : contentOf(value);
      if (content.json !== option.content.json) option = { content, isNew: true };
      if (option.isNew && !(handle.grant() && load))
        dispatch({ type: "offered", content: option.content });
      // An app that keeps and saves its text by itself knows what the page has written.
      if (
        handle.standing().lock === "holding" &&
        !save &&
        !usesEdit &&
        !state.base.content.json &&
        !loading
      ) {
        dispatch({ type: "assumed", access: { ...state.base.read, stamp: stamp() } });
      }
      dispatch({ type: "tick" });
    },

    touch() {
      const { save, load, isCurrent, onConflict, saveAfterMs } = options();
      const { value } = state.base.content;
      if (!usesEdit && (save || load || isCurrent || onConflict))
        dispatch({ type: "edited", content: { value, copy: () => value }, saveAfterMs });
    },

    /**
     * @param {unknown} change the new value, or a function that derives it from the newest one
     * @param {boolean} [replaces]
     */
    edit(change, replaces) {
      const content = contentOf(
        typeof change === "function" ? change(shownContent(state).value) : change,
      );
      lateInput.follow(content, activeControl());
      record(content, replaces);
    },

    /** Records what the app has changed without reporting it yet. */
    recordPendingEdits() {
      handle.model()?.flush();
      lateInput.settle();
    },
  };
}
