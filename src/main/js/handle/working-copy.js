// SPDX-License-Identifier: Apache-2.0
/**
 * A handle's copy of the protected data, and the owner of its edits. It calls the app's `isCurrent`, `load` and `save`, at the times that
 * editing.js chooses. A *refresh* brings the copy up to date with `isCurrent` or `load`.
 *
 * | the copy is | what happens | next state |
 * | --- | --- | --- |
 * | clean | `edit`, `touch` | dirty |
 * | dirty | a save begins | saving |
 * | saving | it succeeds | clean; dirty if there are newer edits |
 * | saving | it fails, takes too long, answers "conflict", or is redirected without proof that it was stored | dirty |
 * | dirty | a refresh finds the data that the edits are based on, or what one of their saves has sent | dirty, on that version |
 * | dirty | a refresh finds the edited value | clean |
 * | dirty | a refresh finds anything else, or the handle ends | clean: the edits are a draft |
 *
 * The copy needs a refresh whenever something else may have written the data: another owner, another page of the tab, another handle or a
 * `withLock` call. It also needs one after a save that answered "conflict" or was redirected without proof of success. If the refresh after
 * such a save finds the data unchanged, the backend has refused the save, and the save counts as failed.
 *
 * An app that reports edits with `touch` instead of `edit` keeps the text in its own editor, where its `load` overwrites it. The copy then
 * has no value to compare or to keep as a draft. If there are unsaved edits, a refresh therefore reports a conflict before it loads, unless
 * `isCurrent` says that the data is unchanged.
 *
 * Each handle has its own copy, because two handles of one lock may show different data. They share only the drafts and writers.js.
 */
import { startTimer } from "../base/clock.js";
import { FAILED } from "../base/errors.js";
import { ignore } from "../base/promises.js";
import { warnOnce } from "../base/warnings.js";
import { carryOver, isResultOf, isSameExceptForSpace, isSameJson, isSameValue, lacksChanges } from "./comparison.js";
import { createEdits } from "./edits.js";
import { fieldOf, isClientError, isMisshapen, looksLikeFailure, requireSuccess, saveResponses, versionOf } from "./results.js";
/** @import { Grant, HandleOptions, LockRef, RtmError } from "../rtm-locks.js" */

/** @typedef {{ value?: unknown, json?: string }} Content the JSON is a snapshot, because the app may change the value in place */

/** The time limit of the app's callbacks. It doubles after each timeout, so that a slow callback eventually succeeds. */
const CALLBACK_MS = 30_000;

/** @param {unknown} value @returns {Content} */
const contentOf = (value) => ({ value, json: JSON.stringify(value) });

/**
 * @param {import("../api/handle-port.js").HandlePort} port
 * @param {import("./drafts.js").Drafts} drafts
 * @param {object} handle
 * @param {LockRef} handle.lock
 * @param {() => HandleOptions} handle.options
 * @param {(under: Grant, error: RtmError) => void} handle.onConflict called after the edits have been given up in a conflict
 * @param {() => boolean} handle.hasTimeLimit whether the handle will soon give up on a failing `load` or `save`
 * @param {() => void} handle.onChange
 */
export function createWorkingCopy({ now, refusal, writers }, drafts, { lock, options, onConflict, hasTimeLimit, onChange }) {
  const edits = createEdits(now, hasTimeLimit);
  /** What the edits are based on. @type {Content} */
  let base = {};
  /** @type {unknown} */
  let version;
  /**
   * The latest value that was passed to `edit`. It stays undefined if the app only calls `touch`, and keeps the text in its own editor.
   * @type {Content | undefined}
   */
  let edited;
  /**
   * The JSON of each value that was sent in a save and may have been stored, although no confirmation has arrived.
   * @type {Set<string | undefined>}
   */
  const sent = new Set();
  /** The values in `sent` whose save was neither confirmed nor refused. @type {Set<string | undefined>} */
  const unanswered = new Set();
  /**
   * The fencing token of the latest grant under which the copy was known to be up to date, and `writers.otherPages()` at that time.
   * @type {{ token: number, otherPages: number } | undefined}
   */
  let verified;
  /**
   * The value of `writers.stampOf(lock)` when the copy was last current. It differs once other code in the page has written.
   * @type {number | undefined}
   */
  let seenStamp;
  /**
   * Set if the last save reported a conflict or was redirected without proof of success. The next refresh finds out what is stored.
   * @type {{ under: Grant, response?: object } | undefined}
   */
  let refused;
  /**
   * Whether a refused save has already been retried because the backend had a new version with the same data. A second such refusal counts
   * as a failure.
   */
  let hasRepeated = false;
  /** The latest `load` has returned something of an unexpected shape. */
  let isLoadMisshapen = false;
  /**
   * Set while `load` runs. After a timeout, it stays set until that `load` ends or a later refresh succeeds.
   * @type {{ under: Grant } | undefined}
   */
  let loading;
  /**
   * The latest `value` in the handle's options. `isNew` is true until this value or newer data has become `base`.
   * @type {Content & { isNew?: boolean }}
   */
  let offered = {};
  let limitMs = CALLBACK_MS;

  const { isUnsaved } = edits;
  const changed = () =>
    refusal("save", FAILED, "the latest edits were not saved, because somebody else may have changed the data", "CONFLICT");
  const notAccepted = () => refusal("save", FAILED, "the backend did not accept the latest edits", "NOT_SAVED");
  /**
   * Warns if `load` did not return `{ value, version }`. An app that uses only `touch` gets no warning, because it displays the data
   * itself.
   */
  const warnOfMisshapenLoad = () => {
    if (!isLoadMisshapen || !edited) return;
    warnOnce("load did not return { value, version }, so the handle has no value to show, and an edit replaces all of the stored data. "
      + "If load shows the data itself, return { version } or nothing.");
  };
  const hasValue = () => !!edited || base.json !== undefined;
  const content = () => (isUnsaved() && edited ? edited : base);

  /**
   * Calls the app with a time limit.
   * @template T
   * @param {"isCurrent" | "load" | "save"} name @param {() => T} callback
   * @param {() => void} [onLate] called if the callback succeeds after its time limit
   * @returns {Promise<Awaited<T>>}
   */
  const call = (name, callback, onLate = ignore) => new Promise((resolve, reject) => {
    const result = Promise.resolve(writers.call(callback));
    const timer = startTimer(() => {
      reject(refusal(name, FAILED, `${name} did not finish within ${limitMs / 1000} seconds`, "TIMEOUT"));
      limitMs *= 2;
      result.then(onLate, ignore);
    }, limitMs);
    result.then(resolve, reject).then(() => clearTimeout(timer));
  });

  const forgetSaves = () => {
    sent.clear();
    unanswered.clear();
    hasRepeated = false;
  };

  /** @param {Content} stored */
  const rebase = (stored) => {
    base = stored;
    offered.isNew = false;
    for (const json of drafts.list()) if (isSameJson(json, stored.json)) drafts.remove(json);
  };

  const backUp = () => drafts.backUp(isUnsaved() && edited?.json ? [edited.json] : [], base.json);

  /** Drops the unsaved edits. If they were made with `edit`, their value becomes a draft. */
  const giveUp = () => {
    if (edited && isUnsaved()) {
      if (isSameJson(edited.json, base.json) && !sent.size) edits.drop();
      backUp();
      drafts.giveUp();
      base = contentOf(base.json && JSON.parse(base.json));
      seenStamp = undefined;
    }
    forgetSaves();
    edits.drop();
  };

  const conflict = (/** @type {Grant} */ under) => {
    giveUp();
    onConflict(under, changed());
  };

  /** Whether it is certain that nobody else has had the lock since the copy was last current. @param {Grant} grant */
  const follows = ({ fencingToken, previousToken }) =>
    verified?.otherPages === writers.otherPages() && [fencingToken, previousToken].includes(verified.token);

  const verify = (/** @type {Grant} */ { fencingToken }) => void (verified = { token: fencingToken, otherPages: writers.otherPages() });

  /**
   * Returns the sent values that match the stored data, and whose save may therefore have succeeded.
   * @param {Content & { version: unknown }} stored
   * @param {Grant} under
   */
  const landedSaves = (stored, under) => {
    const wasOnlyWriter = follows(under) && seenStamp === writers.stampOf(lock);
    const isNormalized = (/** @type {string | undefined} */ json) => unanswered.has(json) && isResultOf(json, { ...base, version }, stored);
    const exact = [...sent].filter((json) => isSameJson(json, stored.json));
    return exact.length || !wasOnlyWriter ? exact : [...sent].filter(isNormalized);
  };

  /**
   * Makes the loaded data the new `base`. Unsaved edits are dropped if they turn out to be stored, given up as a conflict if somebody else
   * has changed the data, and otherwise kept.
   * @param {unknown} result of `load`
   * @param {Grant} under
   * @returns {Error | undefined} an error if the backend refused the last save although nobody had changed the data
   */
  const compare = (result, under) => {
    const stored = { ...contentOf(fieldOf(result, "value")), version: fieldOf(result, "version") };
    const isSameVersion = JSON.stringify(stored.version) === JSON.stringify(version);
    const isUnchanged = (version !== undefined && isSameVersion) || (!!stored.json && isSameJson(stored.json, base.json));
    const landed = landedSaves(stored, under);
    if (isUnsaved() && edited) {
      const isStored = isSameJson(stored.json, edited.json) || (landed.length === 1 && landed[0] === edited.json);
      // The edits equal the stored data, so they need no save. The exception is an unconfirmed save with the version still unchanged: the
      // backend may yet apply that save, and overwrite the data.
      if (isStored && !(isSameVersion && sent.size)) edits.drop();
      else if (!isUnchanged && !isStored) {
        // The stored data has changed. If one of this handle's own saves (`landed`) explains that, merge the backend's changes into the
        // edits. It is a conflict if no save matches, the merge fails, or several matching saves give different results.
        const [carried, ...others] = landed.map((json) => carryOver(json, stored.json, edited?.value));
        if (carried === undefined || others.some((other) => !isSameValue(other, carried))) conflict(under);
        else edited = contentOf(carried);
      }
    }
    const isUnexplained = isUnsaved() && !!edited && refused?.under === under && (isSameVersion || !landed.length);
    const hasFailed = isUnexplained && (isSameVersion || hasRepeated);
    if (!isSameVersion && !hasFailed) edits.forgetFailures();
    if (!isSameVersion || !isUnsaved()) forgetSaves();
    hasRepeated = isUnexplained;
    rebase(stored);
    version = stored.version;
    backUp();
    return hasFailed ? Object.assign(notAccepted(), refused?.response) : undefined;
  };

  /**
   * Called when a `load` finishes after its timeout or after its grant has ended. It may have put outdated text into the app's editor, so
   * the copy needs another refresh.
   */
  const onLateLoad = () => {
    if (edited) return;
    verified = undefined;
    onChange();
  };

  /** Without versions, a save that finishes after its time limit may have overwritten later ones, so save again. */
  const onLateSave = (/** @type {Grant} */ under) => {
    if (version !== undefined || under.signal.aborted || seenStamp !== writers.stampOf(lock)) return;
    if (edited) edited = content();
    edits.add(0);
    onChange();
  };

  /**
   * Whether the data must be loaded again to find out if a redirected save was stored. The redirect may have led to a sign-in page, or to a
   * GET of the document. The response is trusted only if it has a new version that no earlier save can have caused, and if any document in
   * its body includes the edits.
   * @param {Content} saved @param {unknown} nextVersion @param {{ body?: unknown, hasMoved?: boolean }} [response]
   */
  const mustCheckRedirect = (saved, nextVersion, response = {}) => {
    const isOldVersion = `${nextVersion ?? version}` === `${version}` && !isSameExceptForSpace(saved.json, base.json);
    if (edited && base.json && version !== undefined && options().load)
      return isOldVersion || unanswered.size > 0 || lacksChanges(response, base.json, saved.json);
    warnOnce("save was redirected, and counts as stored. If a redirect can lead to a sign-in page, pass redirect: \"error\" to fetch.");
    return false;
  };

  /** @param {Grant} under @returns {Promise<boolean>} whether the backend has confirmed the save */
  const store = async (under) => {
    under.signal.throwIfAborted();
    const saved = content();
    const data = hasValue() || version !== undefined ? { value: saved.value, version } : undefined;
    const save = () => (data ? options().save?.(under, data) : /** @type {(grant: Grant) => unknown} */ (options().save)(under));
    sent.add(saved.json);
    saveResponses.delete(under);
    const noteUnanswered = () => sent.has(saved.json) && unanswered.add(saved.json);
    const next = await call("save", async () => requireSuccess("save", await save()), () => onLateSave(under)).catch((error) => {
      if (!isClientError(error)) noteUnanswered();
      throw error;
    });
    const response = saveResponses.get(under);
    const isRedirected = next !== "conflict" && Object(response ?? next).redirected === true;
    const isDoubtful = isRedirected && mustCheckRedirect(saved, versionOf(next), response);
    if (isDoubtful) noteUnanswered();
    if (isDoubtful || (data && next === "conflict")) {
      refused = { under, response };
      return false;
    }
    if (looksLikeFailure(next, version))
      warnOnce("save returned something that does not look like a version, but the edits count as stored. To report a failure, throw.");
    // The edits were given up during the save. Newer edits are not based on them, so the saved value must not become the base.
    if (edited && !sent.has(saved.json)) {
      if (saved.json) drafts.remove(saved.json);
      return true;
    }
    forgetSaves();
    rebase(saved);
    if (version !== undefined) version = versionOf(next) ?? version;
    return true;
  };

  return {
    edits,
    giveUp,
    conflict,
    follows,
    verify,
    hasValue,
    value: () => content().value,
    version: () => version,
    /** Whether the app has passed a value to `edit`. Only then does the handle have something to keep as a draft. */
    hasEditedValue: () => !!edited,
    /** If a running `load` may replace the text in the app's editor, returns the grant that was passed to that `load`. */
    replacingUnder: () => (edited ? undefined : loading?.under),

    /** Forgets under which grant the copy was current, because the app keeps the data up to date by itself until the next grant. */
    forget: () => void (verified = undefined),

    /**
     * Marks all writes by other code in this page as seen, so that they cause no reload. This is for an app that keeps and saves its text
     * by itself, and so already knows what it has written.
     */
    acceptWrites: () => void (seenStamp = writers.stampOf(lock)),

    /**
     * Notes that the app may be saving the edited value by itself. If the next `load` returns that value, it is then not mistaken for
     * somebody else's change.
     */
    expectWrite: () => void (isUnsaved() && sent.add(edited?.json)),

    touch() {
      const { save, load, isCurrent, onConflict: reports, saveAfterMs } = options();
      if (!edited && (save || load || isCurrent || reports)) edits.add(saveAfterMs);
    },

    /** @param {unknown} value */
    edit(value) {
      const next = contentOf(value);
      if (!next.json) throw new TypeError("edit needs a value that JSON can represent");
      edited = next;
      edits.add(options().saveAfterMs);
      backUp();
      drafts.remove(next.json);
      warnOfMisshapenLoad();
    },

    /** Adopts a new option `value`, unless it would replace unsaved edits or the result of `load`. @param {boolean} hasLock */
    followOption(hasLock) {
      const { value, load } = options();
      if (value !== offered.value && contentOf(value).json !== offered.json) offered = { ...contentOf(value), isNew: value !== undefined };
      if (!offered.isNew || isUnsaved() || (hasLock && load)) return;
      if (offered.json !== base.json) [version, seenStamp] = [undefined, undefined];
      rebase({ value: offered.value, json: offered.json });
    },

    /** Shows the stored value to a user who waits. The next grant loads it again. @param {() => boolean} isWanted */
    async preview(isWanted) {
      const stored = contentOf(fieldOf(await requireSuccess("preview", await options().preview?.(lock)), "value"));
      if (!isWanted() || isUnsaved() || !stored.json || stored.json === base.json) return;
      [version, seenStamp] = [undefined, undefined];
      rebase(stored);
    },

    /** @param {Grant} under */
    needsRefresh(under) {
      const { isCurrent, load } = options();
      if (refused || !follows(under) || (loading && !edited)) return !!(isCurrent || load || verified || refused);
      return seenStamp !== writers.stampOf(lock) && !!(load || (isCurrent && isUnsaved()));
    },

    /** Makes the copy current, or throws. @param {Grant} under @param {() => boolean} isWanted whether the handle still has that grant */
    async refresh(under, isWanted) {
      const stamp = writers.stampOf(lock);
      const isVouched = !refused && !!options().isCurrent && (await call("isCurrent", () => options().isCurrent?.(under)));
      if (!isWanted()) return;
      const { isCurrent, load } = options();
      if (!isVouched && isCurrent && !load) {
        refused = undefined;
        throw changed();
      }
      if (!isVouched && isUnsaved() && !(edited && load)) conflict(under);
      let failure;
      if (!isVouched && load && isWanted()) {
        const mine = (loading = { under });
        onChange();
        const run = async () => requireSuccess("load", await load(under));
        const result = await call("load", () => run().finally(() => loading === mine && (loading = undefined)), onLateLoad);
        if (!isWanted()) return onLateLoad();
        isLoadMisshapen = isMisshapen(result);
        warnOfMisshapenLoad();
        failure = compare(result, under);
      }
      if (!isWanted()) return;
      verify(under);
      [seenStamp, refused, loading] = [stamp, undefined, undefined];
      if (failure) throw failure;
    },

    /**
     * @param {Grant} under
     * @param {(error?: Error) => void} onOutcome is not called after a conflict or a doubtful redirect, where only the next load can tell
     *   the outcome
     */
    async save(under, onOutcome) {
      const stamp = writers.stampOf(lock);
      // A promise can be rejected without a reason, which must not look like a success.
      await edits.save(() => store(under)).then(() => refused || onOutcome(), (error) => onOutcome(error || notAccepted()));
      backUp();
      const isUpToDate = seenStamp === stamp && writers.stampOf(lock) === stamp;
      writers.noteWrite(lock);
      if (isUpToDate) seenStamp = writers.stampOf(lock);
    },
  };
}
