// SPDX-License-Identifier: Apache-2.0
/**
 * The state machine of a handle for one lock. It decides when the handle asks for the lock and releases it, and save-machine.js decides
 * about loads and saves. The *claim* is the handle's request for the lock (shared-claims.js).
 *
 * | state | what happens | next state | function |
 * | --- | --- | --- | --- |
 * | IDLE | the handle is created without `manual`; `acquire`, `touch`, `edit` or `takeOver` | ASKING | `joinClaim` |
 * | IDLE | the handle had stopped for lack of a login or a valid token, and the client now has one | ASKING | `joinClaim` |
 * | ASKING | the lock is granted | LOADING | `takeGrant` |
 * | ASKING | the request is refused permanently, or the lock is busy with `wait: false` | IDLE | `leaveClaim` |
 * | LOADING | the data is current, at once or after a load, and no other handle has a last save to make | HOLDING | `hold` |
 * | LOADING | the load fails; a temporary failure is first retried (retry-policy.js) | IDLE | `leaveClaim` |
 * | LOADING, HOLDING | `isCurrent` says no, and there is no `load` | IDLE | `leaveClaim` |
 * | LOADING, HOLDING | the grant is lost or handed over | ASKING | `loseGrant` |
 * | LOADING, HOLDING | the same with `wait: false` or at a deadline, or a `manual` handle hands it over | IDLE | `leaveClaim` |
 * | all but IDLE | a departure finishes; see below | IDLE | `leaveClaim` |
 *
 * In HOLDING, the handle saves `saveAfterMs` after an edit. It also saves when the app calls `save`, the page is hidden, a task such as
 * `withLock` begins under the same lock, somebody begins to take the lock over, or the grant is near its *latest end* (the end of its
 * maximum hold time or of a take-over's notice). With `autosave: false`, it saves only when the app calls `save`. The handle loads
 * again when other code in the page has written, or when a save conflicts.
 *
 * A *departure* is the wait for the last save before the handle gives up the lock. It is separate from the state, because it can begin in
 * ASKING or LOADING too: edits made there still need the grant to be saved. retry-policy.js says when the handle
 * gives up.
 *
 * | reason | what begins it | once saved | if the save fails | what cancels it |
 * | --- | --- | --- | --- | --- |
 * | RELEASE | `release` | IDLE | IDLE | `acquire`, `takeOver` |
 * | CLOSE | the handle is turned off, or switches to another lock | IDLE | IDLE | |
 * | GIVE_WAY | no activity for `idleMs` while somebody waits | IDLE | keeps the lock | `acquire`, `takeOver`, `touch`, `edit` |
 * | SAVE | `give` or `logout`, which then end the grant themselves | keeps the lock | keeps the lock | |
 *
 * The `status` that the app sees is derived, because it also depends on the claim, the grant's signal and the saver:
 *
 * | state | status |
 * | --- | --- |
 * | IDLE | idle |
 * | ASKING | waiting if the claim is in the queue, otherwise pending |
 * | LOADING | pending |
 * | HOLDING | held; ending during a departure or `give`, or near the latest end; pending while `load` replaces the app's own text |
 *
 * A handle that ends with unsaved edits tells the app once, and stays listed in unsaved.js until they are discarded.
 */
import { startTimer } from "../base/clock.js";
import { BUSY, FAILED, FORBIDDEN, TOKEN_REFUSED } from "../base/errors.js";
import { guarded } from "../base/events.js";
import { deferred, ignore } from "../base/promises.js";
import { createDraftList } from "./draft-list.js";
import { createLatestSettings } from "./options.js";
import { OPENING, createPreviews } from "./previews.js";
import { createProblems } from "./problems.js";
import { deadlineFrom, hasTriesLeft, retriesLoad } from "./retry-policy.js";
import { NOT_SAVED, shownContent } from "./save-state.js";
import { createSaver } from "./saver.js";
import { NO_WAITERS, joinSharedClaim } from "./shared-claims.js";
import { createTickets } from "./tickets.js";
import { createTimetable } from "./timetable.js";
import { reportSaved, reportUnsaved } from "./unsaved.js";
/** @import { Timer } from "../base/internal.js" */
/** @import { Deferred } from "../base/promises.js" */
/** @import { Grant, HandleState, LockPhase, LockStatus, Name, RtmError, TakeOver } from "../rtm-locks.js" */
/** @import { HandleSettings } from "./options.js" */
/** @import { Member, SharedClaim } from "./shared-claims.js" */
/** @import { Timetable } from "./timetable.js" */

/**
 * @typedef {Idle | Asking | Loading | Holding} State
 * @typedef {{ name: "IDLE", claim?: undefined, grant?: undefined }} Idle the handle neither has nor wants the lock
 * @typedef {{ name: "ASKING", claim: SharedClaim, grant?: undefined }} Asking it has joined a claim, and waits for the grant
 * @typedef {{ name: "LOADING", claim: SharedClaim, grant: Grant, until: number }} Loading it has the grant, but its copy may be outdated
 * @typedef {{ name: "HOLDING", claim: SharedClaim, grant: Grant, timetable: Timetable }} Holding the app has the grant, and may edit
 */

/**
 * @typedef {object} Departure
 * @property {"RELEASE" | "CLOSE" | "GIVE_WAY" | "SAVE"} reason
 * @property {number} until the moment at which the handle stops waiting for the last save
 * @property {Deferred<boolean>} done resolves to whether everything was saved
 * @property {boolean} [hasConflict] whether edits were given up in a conflict since the departure began
 */

let editings = 0;

/**
 * @param {import("../api/handle-port.js").HandlePort} port
 * @param {import("./drafts.js").Drafts} drafts
 * @param {HandleSettings} firstSettings
 */
export function createEditing(port, drafts, firstSettings, onChange = ignore) {
  const { listeners, writers, now, LockLostError, refusal } = port;
  const { lock } = firstSettings;
  const id = ++editings;

  /** Assigned only in the section "Transitions". @type {State} */
  let state = { name: "IDLE" };
  /** Set while the handle waits for its last save before giving up the lock. Never set in IDLE. @type {Departure | undefined} */
  let departure;
  /** Provides the tickets for the most recent grant. @type {import("./tickets.js").GrantTickets | undefined} */
  let grantTickets;
  let isClosed = false;
  /**
   * Whether edits reported with `touch` have been given up since the last save. The handle does not have their text, so they leave no
   * draft.
   */
  let hasLostText = false;
  /** The latest edit whose loss the app has been told about. @type {object | undefined} */
  let reportedEdit;

  // Calls of the app that are in progress. Each can span several states.
  /** The result of `acquire`. @type {Deferred<Grant | null> | undefined} */
  let acquiring;
  /** The result of the latest `save`. @type {Promise<boolean> | undefined} */
  let latestSave;
  let isTakingOver = false;
  let isGiving = false;

  // Work that is scheduled.
  /** Calls `advance` when the next save, retry, warning or time limit is due. @type {Timer} */
  let advanceTimer;
  /** The timer that tells the app about invalid options, after its call has returned. @type {Timer} */
  let refusalTimer;

  const settings = createLatestSettings(firstSettings);
  const { options, waits, nextRender, model, loadOnlyReads } = settings;
  const saver = createSaver(port, drafts, {
    lock, options, nextRender, model, loadOnlyReads, grant: () => state.grant, standing, isClosed: () => isClosed,
    onConflict, onLoadFailed, onSaved, onEdit: () => onActivity(), onChange: advance,
  });
  const { dispatch, maySave, recordPendingEdits, usesEdit } = saver;
  const problems = createProblems(options, usesEdit);
  const previews = createPreviews(lock, (content, isGlimpse) => dispatch({ type: "offered", content, isGlimpse }), {
    options, problems, onChange,
  });
  const draftList = createDraftList(drafts, (draft) => guarded(options().onDraft ?? ignore)(draft));
  const tickets = createTickets(port, { saves: () => !!options().save, onChange: advance });
  const unregister = writers.register(lock);

  const busy = () => refusal("acquireLock", BUSY, "somebody else has the lock", "BUSY");
  const notSaved = () => refusal("save", FAILED, NOT_SAVED, "NOT_SAVED");

  // Queries

  const holding = () => (state.name === "HOLDING" ? state : undefined);
  const isWaiting = () => state.name !== "IDLE" && (state.claim.state.position > 0 || state.claim.state.isQueued);
  /** Whether the handle will give up the lock even if the last save fails. */
  const isReleasing = () => departure?.reason === "RELEASE" || departure?.reason === "CLOSE";
  const isNearLatestEnd = () => state.name === "HOLDING" && state.timetable.isLastSaveDue();

  /** @returns {Pick<import("./save-state.js").Situation, "lock" | "leaving">} */
  function standing() {
    const stages = /** @type {const} */ ({ IDLE: "away", ASKING: isWaiting() ? "away" : "asking", LOADING: "loading", HOLDING: "holding" });
    return { lock: stages[state.name], leaving: (departure && "now") ?? (isNearLatestEnd() ? "soon" : undefined) };
  }

  const isUnsaved = () => !!saver.state().edit;
  const isSaving = () => !!saver.state().request?.sent;
  const owesSave = () => isUnsaved() && maySave();
  /**
   * Whether edits are known to be unsaved. If the app uses neither `edit` nor the option `save`, it may have saved them without the handle
   * knowing.
   */
  const isSurelyUnsaved = () => isUnsaved() && (!!options().save || usesEdit());

  /** The grant to show in the handle's state. It is hidden while `load` replaces the text in the app's editor, and after it has ended. */
  const shownGrant = () => (state.name === "HOLDING" && !saver.isReplacing() && !state.grant.signal.reason ? state.grant : undefined);

  /** @returns {LockStatus} */
  const status = () => {
    if (state.name === "IDLE") return "idle";
    if (shownGrant()) return departure || isNearLatestEnd() || isGiving ? "ending" : "held";
    return isWaiting() ? "waiting" : "pending";
  };

  /** Without autosave, no time has to be reserved for a final save, so the user can edit and press Save until the grant ends. */
  const isEditable = () => status() === "held" || (status() === "ending" && options().autosave === false && !departure && !isGiving);

  /** @returns {LockPhase} */
  const phase = () => {
    const current = status();
    if (state.name !== "IDLE" && !port.isOnline()) return "offline";
    if (current !== "pending") return current;
    const granted = state.claim?.state.grant;
    return granted && !granted.signal.reason ? "loading" : "connecting";
  };

  /** While the handle has the lock, what has happened to the data matters most. */
  const currentError = () => (state.grant && saver.state().problem?.error) ?? problems.error() ?? saver.state().problem?.error;

  /** The error to show in the state. A missing login token takes precedence, because it makes everything else fail. */
  const shownError = () => (state.claim && port.tokenError()) ?? currentError() ?? settings.error() ?? state.claim?.state.obstacle;

  // Transitions

  /** IDLE → ASKING: requests the lock, or joins the request that another handle of this client has made for it. */
  const joinClaim = () => {
    listen("add");
    state = { name: "ASKING", claim: joinSharedClaim(port, member) };
  };

  /** ASKING → LOADING @param {Asking} from @param {Grant} given the claim's grant, which other handles may share */
  const takeGrant = ({ claim }, given) => {
    grantTickets = tickets.of(given);
    const grant = { ...given, changedHands: !saver.follows(given), ticket: grantTickets.get };
    state = { name: "LOADING", claim, grant, until: deadlineFrom(now()) };
    problems.onGrant(grant);
    dispatch({ type: "dismissed" });
    dispatch({ type: "restarted" });
  };

  /** LOADING → HOLDING: the data is up to date, so the user may edit. @param {Loading} from */
  const hold = ({ claim, grant }) => {
    saver.trust(grant);
    if (isUnsaved()) grantTickets?.renew();
    state = { name: "HOLDING", claim, grant, timetable: createTimetable(now) };
  };

  /** LOADING, HOLDING → ASKING @returns {boolean} whether the handle had a grant */
  const loseGrant = () => {
    if (!state.grant) return false;
    state = { name: "ASKING", claim: state.claim };
    return true;
  };

  /**
   * Any state → IDLE: gives up the lock or the place in the queue, and ends any wait for the last save (`departure`).
   * @param {boolean} staysReserved whether a grant with `keepSeconds` stays reserved for the user
   * @returns {boolean} whether edits are given up that the app has not been told about
   */
  const leaveClaim = (staysReserved) => {
    const { claim } = state;
    const finished = departure;
    const keepsEdits = finished?.reason === "GIVE_WAY" && !maySave();
    const isSaved = !isSurelyUnsaved() && !finished?.hasConflict;
    state = { name: "IDLE" };
    departure = undefined;
    isTakingOver = false;
    const costsEdits = !keepsEdits && abandonEdits();
    // An app without `load` has to keep its data current by itself if it uses `wait: false`, or has released the lock with everything
    // saved. So forget the last grant. Otherwise the next grant could report a conflict just because somebody else had the lock in between.
    if (!options().load && (!waits() || (finished?.reason === "RELEASE" && isSaved))) dispatch({ type: "assumed" });
    listen("delete");
    const released = claim?.leave(member, staysReserved);
    if (!finished) return costsEdits;
    // Without a connection the release is sent later, so do not wait for it beyond the departure's time limit.
    const limit = startTimer(finished.done.resolve, finished.until - now(), isSaved);
    released?.then(() => (clearTimeout(limit), finished.done.resolve(isSaved)));
    return costsEdits;
  };

  // Wanting the lock, and stopping

  /**
   * Requests the lock if the handle is idle. If the handle was about to give up the lock after its last save, it keeps the lock instead.
   */
  const requestLock = () => {
    listeners.authorized.delete(want);
    if (departure && departure.reason !== "SAVE") stay();
    if (state.name !== "IDLE") return;
    problems.setError(settings.error());
    dispatch({ type: "dismissed" });
    // Like a refusal by the service, invalid options reach the app's callbacks only after its call has returned.
    if (settings.error()) refusalTimer ??= startTimer(refuseInvalidOptions, 0);
    else joinClaim();
  };

  function want() {
    requestLock();
    advance();
  }

  const refuseInvalidOptions = () => {
    refusalTimer = undefined;
    if (settings.error() && state.name === "IDLE") stop(settings.error());
  };

  /** Gives up the lock or the place in the queue without a last save, and tells the app why. @param {RtmError} [error] */
  const stop = (error) => {
    const costsEdits = leaveClaim(true);
    if (costsEdits) error ??= notSaved();
    if (error) {
      if (error instanceof LockLostError) problems.replaceWithLoss(error);
      else problems.setError(error);
      problems.tellLost(error, costsEdits);
    }
    advance();
  };

  /**
   * Stops trying to save the edits. A value that was passed to `edit` becomes a draft. Edits that were reported with `touch` are still in
   * the app's editor, so they continue to count as unsaved, unless the handle has `wait: false`.
   * @returns whether there are edits that the app has not been told about
   */
  const abandonEdits = () => {
    if (!isSurelyUnsaved()) return false;
    const isNews = reportedEdit !== saver.state().edit;
    reportedEdit = saver.state().edit;
    if (usesEdit() || !waits()) dispatch({ type: "abandoned" });
    hasLostText = !usesEdit();
    draftList.show();
    return isNews;
  };

  // Events of the claim and the page

  /** @type {Member} */
  const member = {
    options: () => ({ ...settings.claimOptions(), retry: waits() || isTakingOver, withTicket: options().withTicket }),
    isLeaving: () => !!state.grant && isReleasing(),
    isTakingOver: () => isTakingOver,
    onChange: advance,
    onLoss(lost) {
      const isOver = !waits() || (!!lost.detail.to && !!options().manual);
      const hadGrant = loseGrant();
      problems.replaceWithLoss(lost);
      dispatch({ type: "dismissed" });
      // Other code of the app has ended the grant, for example with `commitLock`, and may have changed the data.
      if (lost.detail.cause === "RELEASED" && !lost.detail.to) writers.noteWrite(lock);
      const costsEdits = isOver && leaveClaim(true);
      if (costsEdits || (hadGrant && !lost.detail.to)) problems.tellLost(lost, costsEdits);
      advance();
    },
    onRefusal(error) {
      problems.setError(error);
      advance();
    },
    onEnd(error) {
      const needsLogin = port.isEnded() || [FORBIDDEN, ...TOKEN_REFUSED].includes(error?.errorCode ?? 0);
      if (needsLogin && !options().manual && !isReleasing()) listeners.authorized.add(want);
      stop(error);
    },
  };

  /** @type {import("../locks/writers.js").Watcher} */
  const watcher = {
    onWrite: advance,
    onTask() {
      recordPendingEdits();
      if (!maySave()) return dispatch({ type: "sentByApp" });
      if (!isUnsaved()) return;
      dispatch({ type: "hurried" });
      saver.takeTurn();
    },
  };

  const onHidden = () => {
    recordPendingEdits();
    dispatch({ type: "hurried" });
    advance();
  };

  const onLeaving = () => {
    if (state.grant) grantTickets?.onLeaving();
    saver.onLeaving();
  };

  /** Saves pending edits before a logout, which waits for the returned promise. */
  const onLogout = () => {
    recordPendingEdits();
    return state.name === "HOLDING" && (owesSave() || isSaving()) ? depart("SAVE") : undefined;
  };

  /** @param {"add" | "delete"} change */
  const listen = (change) => {
    listeners.hidden[change](onHidden);
    listeners.leaving[change](onLeaving);
    listeners.logout[change](onLogout);
    listeners.online[change](advance);
    writers.watchersOf(lock)[change](watcher);
  };

  const onActivity = () => {
    holding()?.timetable.touch();
    if (state.name === "HOLDING") grantTickets?.renew();
    // An error normally lasts until the next save. Without `save`, the next edit clears it.
    if (state.name === "HOLDING" && !options().save && !problems.isTellingConflict()) {
      problems.clearError();
      dispatch({ type: "dismissed" });
    }
    reportEditDuringLoad();
    if (isReleasing()) advance();
    else want();
  };

  /** Reports a conflict for every edit during a `load`, so that the app can copy its latest text before `load` replaces it. */
  const reportEditDuringLoad = () => {
    if (!saver.isReplacing() || problems.isTellingConflict()) return;
    const rendered = nextRender();
    if (rendered) rendered.then(() => (dispatch({ type: "questioned" }), advance()));
    else dispatch({ type: "questioned" });
  };

  // Loading and saving

  /** @param {Grant} under @param {RtmError} error */
  function onConflict(under, error) {
    hasLostText = !!options().save && !usesEdit();
    if (departure) departure.hasConflict = true;
    problems.tellConflict(under, error);
  }

  /** @param {Grant} under @param {RtmError} error */
  function onLoadFailed(under, error) {
    const deadline = state.name === "LOADING" ? state.until : undefined;
    const isRetried = retriesLoad(error, deadline, now(), !!options().load);
    // Do not stop the handle if the grant's signal has aborted, which may have caused the failure. Either the grant is lost, which `onLoss`
    // handles, or the service confirms the grant and the load is retried.
    if (state.grant === under && !isRetried && !under.signal.aborted) stop(error);
  }

  function onSaved() {
    if (state.grant) problems.clearError();
    hasLostText = false;
    reportSaved(lock);
  }

  const requestSave = () => {
    recordPendingEdits();
    const result = (latestSave = new Promise((caller) => dispatch({ type: "asked", caller })));
    advance();
    return result;
  };

  const discard = () => {
    recordPendingEdits();
    if (isSurelyUnsaved()) problems.clearError();
    dispatch({ type: "discarded" });
    hasLostText = false;
    draftList.discardAll();
    advance();
  };

  /** @type {import("./unsaved.js").Source} */
  const unsaved = {
    save: async () => (options().autosave === false ? latestSave : owesSave() && requestSave()),
    forgetLostText: () => void (hasLostText = false),
    describe() {
      const shown = draftList.get();
      const isPending = isSurelyUnsaved() && !(isClosed && state.name === "IDLE");
      if (!isPending && !hasLostText && !shown.length) return undefined;
      const stage = isPending ? "pending" : "givenUp";
      return { lock, userId: drafts.userId, stage, drafts: shown, error: shownError() ?? problems.lost(), discard };
    },
  };

  // Departures

  /**
   * Begins a departure: the wait for the last save before the lock is given up. If a departure is already in progress, it gets the new
   * reason and a new time limit, unless its reason is RELEASE or CLOSE.
   * @param {Departure["reason"]} reason @returns {Promise<boolean>} whether everything was saved
   */
  const depart = (reason) => {
    if (state.name === "IDLE") {
      const isSaved = !isSurelyUnsaved();
      if (abandonEdits()) tellNotSaved();
      advance();
      return Promise.resolve(isSaved);
    }
    if (!departure) dispatch({ type: "restarted" });
    if (!departure || !isReleasing()) departure = { done: deferred(), ...departure, reason, until: deadlineFrom(now()) };
    const { done } = departure;
    advance();
    return done.promise;
  };

  /** @param {Departure} departure */
  const mustWait = ({ reason, until, hasConflict }) => {
    const { name, grant } = state;
    // Wait for a pending reload of the data too: it may show that the app has saved the edits by itself, so that nothing is lost.
    const maySettle = owesSave() || (isSurelyUnsaved() && !!grant && saver.needsLoad(grant));
    const canSave = maySettle && hasTriesLeft(saver.state().retry) && !isWaiting() && (name === "HOLDING" || isReleasing());
    const needsTicket = reason === "CLOSE" && name === "HOLDING" && !options().save && tickets.isInGrace();
    const needsText = hasConflict && saver.isReplacing();
    return now() < until && (isSaving() || canSave || needsTicket || needsText);
  };

  /** @param {Departure} departure */
  const finishDeparture = ({ reason }) => {
    if (isReleasing()) {
      if (leaveClaim(reason === "CLOSE")) tellNotSaved();
    } else if (reason === "GIVE_WAY" && !owesSave() && holding()?.timetable.isWanted()) {
      leaveClaim(false);
      const lost = new LockLostError({ cause: "IDLE" });
      problems.setLoss(lost);
      problems.tellLost(lost);
    } else stay();
  };

  /** Ends the wait for the last save, but keeps the lock or the place in the queue. */
  const stay = () => {
    departure?.done.resolve(!owesSave());
    departure = undefined;
    holding()?.timetable.touch();
    state.claim?.wakeMembers();
  };

  const tellNotSaved = () => {
    problems.setError(currentError() ?? notSaved());
    problems.tellLost(notSaved(), true);
  };

  /** @param {Name} userId */
  const give = async (userId) => {
    recordPendingEdits();
    isGiving = true;
    try {
      if (state.name !== "HOLDING") throw refusal("releaseLock", FAILED, "this page does not have the lock");
      if (!(await depart("SAVE"))) throw currentError() ?? notSaved();
      await holding()?.grant.handOver(userId);
    } finally {
      isGiving = false;
      advance();
    }
  };

  // Doing what is due

  /**
   * Recomputes when to warn the user, make the last save and release an idle lock for a waiter, and starts whichever is due.
   * @param {Holding} held @returns {number[]} the moments at which `advance` must run again
   */
  const followTimetable = ({ claim, grant, timetable }) => {
    const end = port.grants.endOf(grant);
    const isWanted = claim.state.waiters.some(({ online }) => online);
    const needsTicket = !!options().save && tickets.areUsed();
    const { isNewEnd, givesWayAt, lastSaveAt, warningsAt } = timetable.update(options(), end ?? {}, { isWanted, needsTicket });
    if (isNewEnd && end?.revokedBy) dispatch({ type: "hurried" });
    if (end && timetable.shown.endsAt && options().autosave === false) grantTickets?.renew(true);
    // The same user is taking the lock over in another tab, so hand it over without waiting for the notice period.
    if (isNewEnd && end?.revokedBy === grant.owner) queueMicrotask(() => give(grant.owner).catch(ignore));
    if (now() >= givesWayAt && !departure) {
      // Notify the app first, so that it sees the grant even if the handle releases it immediately for inactivity.
      onChange();
      depart("GIVE_WAY");
    }
    return [...warningsAt, givesWayAt, lastSaveAt];
  };

  /**
   * Starts using the claim's grant, if it has arrived. A handle that is giving up the lock does so only if it still has edits to save.
   * @param {Asking} asking
   * @param {number} moment
   */
  const takeGrantIfReady = (asking, moment) => {
    const { claim } = asking;
    const needsGrant = !departure || (owesSave() && moment < departure.until);
    if (claim.state.grant && needsGrant && !claim.isAwaitingLastSave(member)) takeGrant(asking, claim.state.grant);
  };

  /**
   * Lets the user edit, if the data is current and no other handle is about to change it with its last save. During its own departure,
   * a handle does not wait here, or two that have taken the grant would wait for each other.
   * @param {Loading} loading
   */
  const holdIfReady = (loading) => {
    const isCurrent = !saver.needsLoad(loading.grant) && !saver.state().settling;
    if (isCurrent && (departure || !loading.claim.isAwaitingLastSave(member))) hold(loading);
  };

  const previewPosition = () => {
    if (state.name === "ASKING" && isWaiting()) return state.claim.state.position;
    const isOpening = (state.name === "ASKING" || state.name === "LOADING") && !saver.state().base.read;
    // The previous page, or a handle that is closing, may still be saving.
    const isAtRest = () => !drafts.list().length && writers.watchersOf(lock).size === 1;
    return isOpening && firstSettings.previewsAtOnce && isAtRest() ? OPENING : undefined;
  };

  const notifyApp = () => {
    if (status() === "held" || status() === "idle") {
      acquiring?.resolve(holding()?.grant ?? null);
      acquiring = undefined;
    }
    // Hide the drafts until the first `load` has finished, because the loaded data may show that a draft was saved after all.
    if (!options().load || !["connecting", "loading"].includes(phase())) draftList.show();
    if (draftList.isShown() && options().onDraft) queueMicrotask(draftList.report);
    reportUnsaved(unsaved);
    onChange();
  };

  /**
   * Runs the state machine after every change: makes the transitions, loads and saves that are due, and sets the timer for the next ones.
   * Several steps call the app, which may re-enter this function through the handle, so each step reads `state` and `departure` again.
   */
  function advance() {
    const startedAt = now();
    if (isTakingOver && !state.claim?.isTakingOver()) {
      isTakingOver = false;
      state.claim?.update();
    }
    if (isWaiting() && !waits() && !isTakingOver) return stop(/** @type {RtmError} */ (problems.error()) ?? busy());
    if (state.name === "ASKING") takeGrantIfReady(state, startedAt);
    saver.update();
    previews.update(previewPosition());
    if (state.name === "LOADING") holdIfReady(state);
    const moments = state.name === "HOLDING" ? followTimetable(state) : [];
    if (saver.isDue()) saver.takeTurn();
    moments.push(...saver.moments());
    if (departure && !mustWait(departure)) {
      finishDeparture(departure);
      return advance();
    }
    if (departure) moments.push(departure.until, tickets.graceEndsAt());
    clearTimeout(advanceTimer);
    const nextMoment = Math.min(...moments.filter((moment) => moment > startedAt));
    if (nextMoment < Infinity) advanceTimer = startTimer(advance, nextMoment - now());
    notifyApp();
  }

  return {
    lock,
    give,
    discard,
    save: requestSave,
    start: () => (options().manual ? advance() : want()),

    /** @returns {HandleState} */
    state() {
      const { claim } = state;
      const held = holding();
      return {
        lock,
        status: status(),
        phase: phase(),
        editable: isEditable(),
        autosave: !!options().save && options().autosave !== false,
        value: shownContent(saver.state()).value,
        contentKey: `${id}.${saver.state().replacements}`,
        version: saver.state().base.version,
        drafts: draftList.get(),
        grant: shownGrant() ?? null,
        position: claim?.state.position ?? 0,
        waiters: held?.claim.state.waiters ?? NO_WAITERS,
        unsaved: isUnsaved(),
        saving: saver.state().callers.length > 0,
        takingOver: !!claim?.isTakingOver(),
        expiresAt: held?.timetable.shown.expiresAt,
        endsAt: held?.timetable.shown.endsAt,
        editableUntil: held?.timetable.shown.editableUntil,
        endCause: held?.timetable.shown.endCause,
        lost: problems.lost(),
        error: shownError(),
      };
    },

    /** @param {HandleSettings} next for the same lock and mode */
    update(next) {
      const isStarted = (options().manual && !next.options.manual) || !!refusalTimer;
      settings.update(next);
      state.claim?.update();
      if (isStarted) want();
      else advance();
    },

    acquire() {
      const { promise } = (acquiring ??= deferred());
      if (holding()?.timetable.shown.endCause === "IDLE") holding()?.timetable.touch();
      want();
      return promise;
    },

    /** @param {"RELEASE" | "CLOSE"} reason */
    release(reason) {
      isClosed = reason === "CLOSE";
      recordPendingEdits();
      listeners.authorized.delete(want);
      clearTimeout(refusalTimer);
      refusalTimer = undefined;
      const departed = depart(reason);
      if (reason === "CLOSE") departed.then(unregister);
      return departed;
    },

    touch() {
      saver.touch();
      onActivity();
    },

    /** @param {unknown} change @param {boolean} [replaces] */
    edit(change, replaces) {
      recordPendingEdits();
      saver.edit(change, replaces);
    },

    /** @param {TakeOver} [how] */
    takeOver(how) {
      isTakingOver = true;
      problems.clearError();
      requestLock();
      state.claim?.update();
      state.claim?.keeper.takeOver(how);
      advance();
    },

    cancelTakeOver() {
      state.claim?.keeper.cancelTakeOver();
      advance();
    },
  };
}

/** @typedef {ReturnType<typeof createEditing>} Editing */
