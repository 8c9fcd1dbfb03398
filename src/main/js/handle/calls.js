// SPDX-License-Identifier: Apache-2.0
/**
 * Calls the app's `load` and `save` for saver.js, and turns their results into events of
 * save-machine.js.
 * @format
 */
import { deferred } from "../base/promises.js";
import { tryTo } from "../base/storage.js";
import { warnOnce } from "../base/warnings.js";
import { addTo, lendCopy, withAdditions } from "./additions.js";
import { contentOf, isSameEdit } from "./content.js";
import { isWholeRecord } from "./merge.js";
import { asksIsCurrent, mayHaveOverwritten, questionBase } from "./older-apps/events.js";
import {
  fieldOf,
  isMisshapen,
  looksLikeFailure,
  requireSuccess,
  runningCalls,
  storedBy,
  versionOf,
} from "./results.js";
import { NOT_ACCEPTED } from "./save-state.js";
/** @import { Grant, Versioned } from "../rtm-locks.js" */
/** @import { Content } from "./content.js" */
/** @import { Call } from "./results.js" */
/** @import { Event } from "./save-machine.js" */
/** @import { Answered, Stored } from "./save-state.js" */

/**
 * @typedef {Call & { under: Grant, abort: (why?: string) => void, ended?: Promise<unknown> }} Run
 * @typedef {{ sent: Content, version: unknown }} Save
 */

const REDIRECTED =
  "save was redirected, and counts as stored. " +
  'If a redirect can lead to a sign-in page, pass redirect: "error" to fetch.';
const NOTHING_TO_MERGE =
  "mergeResponse has no effect, because save did not return the whole stored record.";
const NOT_A_VERSION =
  "save returned something that does not look like a version, but the edits count as stored. " +
  "To report a failure, throw.";

/**
 * @param {import("../locks/writers.js").Writers} writers
 * @param {import("./drafts.js").Drafts} drafts
 * @param {import("./options.js").LatestSettings} settings
 * @param {import("./saver.js").Handle} handle
 * @param {import("./saver.js").Machine} machine
 */
export function createCalls(writers, drafts, { lock, options, model }, handle, machine) {
  const { state, dispatch, can, accessOf, errorOf, usesEdit } = machine;
  /** The latest load or save. @type {Run} */
  let latest;
  /**
   * The call whose `load` is running. After a timeout, it stays set until that `load` ends or a
   * later one does.
   * @type {Run | undefined}
   */
  let loading;
  /** The latest `load` that has returned. @type {{ source?: string, isMisshapen?: boolean }} */
  let lastLoad = {};
  /** The grant that the handle had when the page was left. @type {Grant | undefined} */
  let leftUnder;

  /** @param {Run} call */
  const isWanted = ({ under, signal }) => handle.grant() === under && !signal.aborted;

  /** @param {Event} event */
  function report(event) {
    dispatch(event);
    handle.onChange();
  }

  /**
   * Runs a request, and reports its result unless it has been aborted.
   * @param {(call: Run) => Promise<Event>} run
   */
  function begin(run) {
    const controller = new AbortController();
    const { signal } = controller;
    const under = /** @type {Grant} */ (handle.grant());
    const abort = controller.abort.bind(controller);
    /** @type {Run} */
    const call = { under, signal, abort, leaving: deferred(), headers: latest?.headers };
    latest = call;
    if (under === leftUnder) call.leaving.resolve();
    runningCalls.set(under, call);

    /** A promise can be rejected without a reason. @param {Error} [error] @returns {Event} */
    const asFailure = (error) => ({
      type: "failed",
      wasResent: call.wasResent,
      error: error || errorOf("NOT_SAVED", NOT_ACCEPTED),
    });
    /** @param {Event} event */
    const finish = (event) => {
      if (signal.aborted) return;
      const isOfUse = state().request?.sent || isWanted(call);
      dispatch(isOfUse ? event : { type: "cancelled" });
    };
    call.ended = Promise.race([
      run(call).catch(asFailure).then(finish),
      new Promise((resolve) => signal.addEventListener("abort", resolve)),
    ]).finally(() => runningCalls.delete(under));
  }

  // Loads

  /**
   * One lock may guard several values, so a backup says where its own came from. Without a URL,
   * only a lock's sole handle knows that.
   * @param {Call} call
   */
  const sourceOf = ({ url }) =>
    url ?? (writers.watchersOf(lock).size > 1 ? undefined : `${globalThis.location?.href}`);

  /** @param {Run} call @returns {Promise<Event>} */
  async function load(call) {
    const { under } = call;
    const access = accessOf(under);
    const isVouched =
      asksIsCurrent(machine) && (await writers.call(() => options().isCurrent?.(under)));
    if (isWanted(call)) loading = undefined;
    if (isVouched || !isWanted(call)) return { type: "confirmed", access };
    questionBase(machine);
    if (!can().load || !isWanted(call)) return { type: "confirmed", access };

    loading = call;
    handle.onChange();
    const run = async () => requireSuccess("load", await options().load?.(under));
    const result = await writers.call(run).finally(() => {
      if (loading === call) loading = undefined;
    });
    // A late `load` may have put outdated text into the app's editor.
    if (!isWanted(call) && !usesEdit()) report({ type: "assumed" });

    const source = sourceOf(call);
    lastLoad = { source, isMisshapen: isMisshapen(result) };
    /** @type {Stored} */
    const stored = {
      content: contentOf(fieldOf(result, "value")),
      version: fieldOf(result, "version"),
    };
    const backup = isWanted(call) && source ? drafts.takeBackup(source) : undefined;
    return { type: "loaded", stored, access, backup };
  }

  // Saves

  const originalOf = (/** @type {object} */ part) => model()?.originalOf(part) ?? part;

  /**
   * Gives what the app's `save` has added to the edit, and to the app's objects unless they may
   * hold another record by now.
   * @param {Content} sent
   * @param {import("./additions.js").Additions} additions
   * @returns {Content} what was sent, with the additions
   */
  function shareAdditions(sent, additions) {
    if (!additions.size) return sent;
    const { edit } = state();
    const amended = withAdditions(sent, additions, originalOf);
    const { value: form, json } = edit ?? sent;
    const mayBeRefilled = tryTo(() => JSON.stringify(form)) !== json;
    if (edit) {
      // An edit that equals what was sent must go on doing so, even if the app has built it from
      // other objects.
      const next = isSameEdit(edit, sent) ? amended : withAdditions(edit, additions, originalOf);
      dispatch({ type: "amended", edit: next });
    }
    for (const [part, added] of additions) {
      const hasLeft = handle.isClosed() || (part === form && mayBeRefilled);
      if (!hasLeft) addTo(part, added);
    }
    return amended;
  }

  /** @param {Run} call @param {Save} effect @returns {Promise<Event>} */
  async function save(call, { sent, version }) {
    const { under, signal } = call;
    under.signal.throwIfAborted();
    const hasData = !!(sent.json ?? state().base.content.json) || version !== undefined;
    const { value, takeAdditions } = lendCopy(sent, originalOf);
    // The signal is not enumerable, because apps send the whole object.
    const data = Object.defineProperty({ value, version }, "signal", { value: signal });
    const rest = /** @type {[Versioned]} */ (hasData ? [data] : []);
    let outcome;
    try {
      const running = writers.call(() => options().save?.(under, ...rest));
      // The user may copy a row while the request runs, so an ID that `save` has chosen must be
      // there before.
      sent = shareAdditions(sent, takeAdditions());
      outcome = await running;
    } finally {
      sent = shareAdditions(sent, takeAdditions());
    }

    const result = await requireSuccess("save", outcome);
    const stored = can().merge && result !== "conflict" ? await storedBy(result, call) : undefined;
    const returned =
      stored && isWholeRecord(sent, stored.value) ? contentOf(stored.value) : undefined;
    if (mayHaveOverwritten(machine, call, version)) report({ type: "overwritten", sent });

    /** @type {Answered & { type: "answered" }} */
    const answer = {
      type: "answered",
      sent,
      version: stored ? stored.version : versionOf(result),
      response: call.response,
      returned,
    };
    if (hasData && result === "conflict") return { ...answer, dispute: "conflict" };
    if (Object(call.response ?? result).redirected === true) {
      const hasValues = sent.json && state().base.content.json;
      const canLoadTell = hasValues && version !== undefined && can().load;
      if (canLoadTell) return { ...answer, dispute: "redirected" };
      warnOnce(REDIRECTED);
    }
    if (stored && !returned) warnOnce(NOTHING_TO_MERGE);
    if (!returned && looksLikeFailure(result, version)) warnOnce(NOT_A_VERSION);
    return answer;
  }

  return {
    load: () => begin(load),
    save: (/** @type {Save} */ effect) => begin((call) => save(call, effect)),
    latest: () => latest,
    lastLoad: () => lastLoad,
    isLoading: () => !!loading,

    onLeaving() {
      leftUnder = handle.grant();
      latest?.leaving.resolve();
    },
  };
}
