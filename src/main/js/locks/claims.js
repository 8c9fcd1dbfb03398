// SPDX-License-Identifier: Apache-2.0
/**
 * Drives the state machine of the locks (lock-machine.js). It performs the steps that the machine returns, and feeds it replies, ended
 * grants and timeouts. No other module sends an acquire. Releases are sent through releases.js.
 */
import { readReleases } from "../base/arguments.js";
import { now, since, startTimer } from "../base/clock.js";
import { BUSY, FORBIDDEN, LockLostError, codeOf, refusal } from "../base/errors.js";
import { lockRefOf, locksIn, modeOf, repliesIn } from "../base/lock-ref.js";
import { abort, deferred, ignore } from "../base/promises.js";
import { changeablePartOf, fieldsOf, timesOf } from "./claim-options.js";
import { askingSignal } from "./grants.js";
import { claimOf, createLockMachine } from "./lock-machine.js";
import { isHolding, isQueued } from "./lock-turns.js";
import { mayChangeLater } from "./refusals.js";
import { createReleases } from "./releases.js";
/** @import { Acquired, AcquireReply, ClaimListener, ClaimOptions, Ref, Timer } from "../base/internal.js" */
/** @import { CommitOptions, Grant, LockRef, ReleaseOptions, Reply, RtmError, TakeOver } from "../rtm-locks.js" */
/** @import { Request, Requests, Start } from "../transport/requests.js" */
/** @import { Step } from "./lock-machine.js" */
/** @import { Claim, ClaimRequest } from "./lock-turns.js" */

/**
 * The options, listener and timers of a claim (one request of the app for a lock). They are kept apart from the `Claim`, because the state
 * machine does not need them.
 * @typedef {object} Claimant
 * @property {ClaimOptions} options
 * @property {ClaimListener} listener
 * @property {Request} [request] the claim's acquire request, until its outcome is known
 * @property {(reply: AcquireReply) => void} [onLateGrant] called if the lock is granted after the claim was withdrawn
 * @property {number} [begunAt] when `begin` returned
 * @property {Timer} [pause]
 * @property {Timer} [opening] when it fires, other claims may again overtake this claim for several locks; see lock-turns.js
 * @property {number} closedMs the delay of the next `opening` timer
 * @property {number} [deadlineAt] the end of the latest grant, if the claim must not ask again after it
 * @property {Timer} [deadline]
 */

const PAUSE_MS = 1000;
const FIRST_CLOSED_MS = 1000;

/**
 * Combines the grants of several locks into one, which ends as soon as any of them ends.
 * @param {AcquireReply} reply @param {Grant[]} locks
 */
const jointGrant = (reply, locks) => {
  const ending = new AbortController();
  const isOver = () => locks.some(({ signal }) => signal.aborted);
  for (const { signal } of locks) {
    if (signal.reason) abort(ending, signal.reason);
    signal.addEventListener("abort", () => abort(ending, signal.reason));
  }
  const validForMs = () => Math.min(...locks.map((lock) => lock.validForMs()));
  const lockNames = locks.map(({ lockName }) => lockName);
  return { ...reply, locks, lockNames, signal: askingSignal(ending, isOver), validForMs };
};

/**
 * @param {object} parts
 * @param {Requests} parts.requests
 * @param {Start} parts.start
 * @param {import("./grants.js").Grants} parts.grants
 * @param {import("./inherited-locks.js").InheritedLocks} parts.inherited
 * @param {import("./own-tokens.js").OwnTokens} parts.ownTokens
 * @param {ReturnType<typeof import("./proofs.js").createProofs>} parts.proofs
 */
export function createClaims({ requests, start, grants, inherited, ownTokens, proofs }) {
  const machine = createLockMachine();
  const releases = createReleases({ requests, grants, start, onReleased: inherited.forget });
  /** @type {WeakMap<Claim, Claimant>} */
  const claimants = new WeakMap();
  const claimantOf = (/** @type {Claim} */ claim) => /** @type {Claimant} */ (claimants.get(claim));
  /** The active page claims, which are those of `keepLock` and of handles. @type {Set<Claim>} */
  const pages = new Set();
  let isRunning = false;

  /**
   * Performs all pending steps of the machine. If a step runs app code that calls the client, this loop performs the resulting steps too.
   */
  function run() {
    if (isRunning) return;
    isRunning = true;
    try {
      for (let step = machine.next(); step; step = machine.next()) perform(step);
    } finally {
      isRunning = false;
    }
  }

  /**
   * Wraps a function that changes the machine, so that the resulting steps run after it.
   * @template {unknown[]} A @template R @param {(...args: A) => R} change
   */
  const input = (change) => (/** @type {A} */ ...args) => {
    const result = change(...args);
    run();
    return result;
  };

  /**
   * Sends a request, and holds back later requests for the same lock until it is answered or has timed out.
   * @template T @param {LockRef} lock @param {() => Promise<T>} send
   */
  const inFlight = async (lock, send) => {
    const { promise, resolve } = deferred();
    machine.onSent(lock, promise);
    try {
      return await send();
    } finally {
      resolve(input(machine.onOutcome)(lock, promise));
    }
  };

  /** @param {Step} step */
  function perform(step) {
    if (step.type === "RELEASE") return void releaseOne({ ...step.ref, fencingToken: step.token, keep: step.keep }).catch(ignore);
    const { claim } = step;
    const claimant = claimantOf(claim);
    const { listener, request } = claimant;
    switch (step.type) {
      case "ACQUIRE":
        return acquire(claim, claimant);
      case "JOIN":
        return listener.onGrant({ ...step.grant, changedHands: false });
      case "CHANGE_WAIT":
        return changeWait(claim, request?.id);
      case "CHANGE_TERMS":
        return changeTerms(claim, claimant);
      case "CANCEL":
        return request && requests.cancel(request.fields, request.id);
      case "ABANDON":
        return request && abandon(claim, request);
      case "PAUSE":
        if (claim.phase !== "PAUSED") return;
        claimant.pause = startTimer(input(machine.resume), PAUSE_MS, claim);
        return listener.onQueued?.();
      case "OPEN_LATER":
        claimant.opening = startTimer(input(machine.openAgain), claimant.closedMs, claim);
        return void (claimant.closedMs *= 2);
      case "YIELD":
        return listener.onQueued?.();
      case "REFUSE":
        return listener.onRefusal?.(step.error);
      case "END":
        close(claim);
        return listener.onEnd(step.error);
    }
  }

  const close = (/** @type {Claim} */ claim) => {
    const { pause, opening, deadline } = claimantOf(claim);
    for (const timer of [pause, opening, deadline]) clearTimeout(timer);
    pages.delete(claim);
  };

  // Acquire

  /**
   * The rest of `timeoutMs`, which covers both the wait in this client and the wait at the service. `keepLock` and handles have no timeout.
   * @param {Claim} claim
   */
  const timeLeftMs = (claim) => {
    const { options: { timeoutMs = Infinity }, begunAt } = claimantOf(claim);
    if (claim.policy.isStanding) return Infinity;
    if (begunAt === undefined) return timeoutMs;
    return Math.min(timeoutMs, Math.max(1, Math.ceil(timeoutMs - since(begunAt))));
  };

  /** @param {Claim} claim @param {Claimant} claimant */
  function acquire(claim, claimant) {
    const { options, listener } = claimant;
    const { onWaiting, onWanted, message } = options;
    const timeoutMs = timeLeftMs(claim);
    const fields = fieldsOf({ ...options, timeoutMs: timeoutMs < Infinity ? timeoutMs : undefined }, claim);
    const ifAsking = (/** @type {() => void} */ tell) => claim.phase === "ASKING" && input(tell)();
    listener.onAsk?.();
    try {
      const onReply = (/** @type {AcquireReply} */ reply, /** @type {Request} */ request) => onAcquired(claim, reply, request);
      // The machine keeps such a grant while the claim is asking, and releases it if the claim ends without it.
      const onEarlyGrant = (/** @type {AcquireReply} */ reply, /** @type {Request} */ request) =>
        recordReply(reply, request).forEach((lock) => machine.onUnclaimedGrant(lock));
      const more = { ...inherited.claim(fields), waitMs: fields.retry ? timeoutMs : 0, onWaiting, onWanted, onReply, onEarlyGrant };
      claimant.request = start("acquireLock", fields, more);
      claimant.request.promise.then(
        (grant) => ifAsking(() => onGrant(claim, grant)),
        (error) => ifAsking(() => machine.onRefusal(claim, error)),
      );
      const wantsTicket = options.withTicket && !claim.isShared && !options.lockNames;
      if (wantsTicket) claimant.request.firstTicket = proofs.askBehind(claimant.request);
      if (message) start("askForLock", { ...lockRefOf(fields), message }).promise.catch(ignore);
    } catch (error) {
      ifAsking(() => machine.onRefusal(claim, /** @type {RtmError} */ (error)));
    }
  }

  /**
   * Gives up an acquire. If it has to be cancelled at the service, later requests for its locks are held back until the cancellation is
   * answered or the lock is granted after all.
   * @param {Claim} claim @param {Request} request
   */
  const abandon = (claim, request) => {
    requests.abandon(request, "withdrawn");
    const cancel = requests.matching("cancelAcquire", request.fields).at(-1);
    if (!cancel) return;
    const outcome = new Promise((resolve) => cancel.promise.then((claimantOf(claim).onLateGrant = resolve), resolve));
    for (const lock of claim.refs) inFlight(lock, () => outcome);
  };

  /**
   * Records the fencing tokens and time limits in the reply to an acquire. This is needed for every reply, because acquiring a lock that
   * the session already holds can change when the existing grant ends.
   * @param {AcquireReply} reply @param {Request} request
   */
  const recordReply = (reply, { sentAt = 0 }) => {
    const replies = repliesIn(reply);
    grants.onAcquired(replies, sentAt);
    for (const lock of replies) {
      inherited.forget(lock);
      ownTokens.add(lock);
    }
    return replies;
  };

  /** @param {Claim} claim @param {AcquireReply} reply @param {Request} request */
  const onAcquired = async (claim, reply, request) => {
    const { options, onLateGrant } = claimantOf(claim);
    onLateGrant?.(reply);
    const keep = claim.policy.isStanding && claim.staysReserved !== false;
    const accepted = recordReply(reply, request).map(async (lock) => accept(lock, request, keep));
    run();
    const locks = await Promise.all(accepted);
    return options.lockNames ? jointGrant(reply, locks) : locks[0];
  };

  /**
   * Turns one lock of a reply into a grant. Throws and lets the state machine release the lock if the request was abandoned, was granted in
   * the wrong mode, or has raced with a release.
   * @param {Acquired} lock @param {Request} request
   */
  const accept = (lock, request, keep = false) => {
    const { isAbandoned, sentAt = 0, onWanted, firstTicket, fields } = request;
    const isOtherMode = lock.mode && lock.mode !== modeOf(fields);
    if (isAbandoned || isOtherMode || releases.crosses(lock, request)) {
      machine.onUnclaimedGrant(lock, keep);
      if (!isOtherMode) throw new LockLostError({ cause: "LOST" });
      throw refusal("acquireLock", BUSY, `the previous page was waiting in "${lock.mode}" mode: try again`, "OTHER_MODE");
    }
    const ticket = () => proofs.getTicket(lockRefOf(lock));
    const handOver = async (/** @type {unknown} */ to) => void (await release(readReleases({ ...lockRefOf(lock), to: to ?? "" })));
    const onAdded = () => machine.onAnswer(lock);
    return grants.add({ ...lock, changedHands: true, ticket, handOver }, sentAt, { onWanted, onAdded, firstTicket });
  };

  /** @param {Claim} claim @param {Grant & { locks?: Grant[] }} grant */
  function onGrant(claim, grant) {
    const claimant = claimantOf(claim);
    const { options, listener, deadlineAt = Infinity } = claimant;
    const isLast = claim.policy.isLastGrant(grant, options);
    if (now() >= deadlineAt) return machine.expire(claim);
    clearTimeout(claimant.deadline);
    claimant.deadlineAt = undefined;
    machine.onGrant(claim, grant, isLast);
    if (claim.policy.isManaged && !isHolding(claim)) return;
    const locks = grant.locks ?? [grant];
    // A grant may have ended while the client was waiting for the shard to confirm it.
    for (const lock of locks) if (lock.signal.reason) machine.onGrantEnd(lock, lock.signal.reason.detail.cause, claim);
    if (claim.policy.isStanding && !isHolding(claim)) return;
    for (const lock of locks) lock.changedHands = ownTokens.show(lock);
    listener.onGrant(grant);
  }

  // Changes to a running `keepLock` or handle

  /** @param {Claim} claim @param {Parameters<typeof machine.onChanged>[1]} sent @param {() => Request} send */
  const change = async (claim, sent, send) => {
    const tell = input(machine.onChanged);
    try {
      await inFlight(claim.refs[0], () => send().promise);
      tell(claim, sent);
    } catch (thrown) {
      const error = /** @type {RtmError} */ (thrown);
      if (mayChangeLater(error) && claim.phase !== "DONE") startTimer(tell, PAUSE_MS, claim, sent, error);
      else tell(claim, sent, error);
    }
  };

  /** @param {Claim} claim @param {number} [acquireId] */
  const changeWait = (claim, acquireId) => {
    const { refs, takeOver } = claim;
    change(claim, { takeOver }, () => start("changeWait", { ...refs[0], acquireId, takeOver }));
  };

  /**
   * Changes the time limits or the note of a grant by acquiring the lock again. If the lock was lost meanwhile, the reply may be a new
   * grant.
   * @param {Claim} claim @param {Claimant} claimant
   */
  const changeTerms = (claim, { options }) => {
    const renew = !claim.sentTerms?.startsWith(timesOf(options));
    const fields = { ...fieldsOf(options, claim), note: options.note ?? "", retry: false, renew };
    const onReply = input((/** @type {AcquireReply} */ reply, /** @type {Request} */ request) =>
      machine.onUnclaimedGrant(recordReply(reply, request)[0], claim.staysReserved !== false));
    change(claim, { terms: claim.terms }, () => start("acquireLock", { ...fields, timeoutMs: undefined }, { onReply }));
  };

  // Release

  /** @param {Ref & ReleaseOptions} fields @returns {Promise<Reply>} */
  const releaseOne = async (fields) => {
    const lock = lockRefOf(fields);
    const heldToken = lock.fencingToken ?? machine.tokenOf(lock);
    // If the service may refuse the release, keep the grant until the reply arrives. It may refuse a hand-over, or a release with a fencing
    // token that this client has not received.
    const endsAtOnce = !fields.to && (heldToken ?? 0) <= (machine.tokenOf(lock) ?? Infinity);
    return inFlight(lock, async () => {
      if (endsAtOnce) machine.onGone(lock);
      try {
        const reply = await releases.release(fields, endsAtOnce);
        if (!endsAtOnce && heldToken) machine.onGone({ ...lock, fencingToken: heldToken });
        return reply;
      } catch (error) {
        if (endsAtOnce && heldToken && codeOf(error) === FORBIDDEN) machine.onReleaseRefused(lock, heldToken);
        throw error;
      }
    });
  };

  /**
   * Performs a release that the app has requested. Several locks are released one by one, because the service refuses a whole list if one
   * of its grants has ended.
   * @param {(Ref & ReleaseOptions)[]} locks
   * @returns {Promise<Reply>}
   */
  const release = async (locks) => (await input(() => Promise.all(locks.map(releaseOne)))())[0];

  /**
   * Sends `commitLock`. The app's grants end at once, whatever the outcome. If the commit fails, the session may still own the locks, so
   * they are then released.
   * @param {Ref & CommitOptions} fields
   */
  const commit = (fields) => {
    const locks = locksIn(fields).map((lock) => ({ ...lock, fencingToken: lock.fencingToken ?? machine.tokenOf(lock) }));
    const outcome = deferred();
    for (const lock of locks) {
      const fencingToken = Math.min(lock.fencingToken ?? 0, machine.tokenOf(lock) ?? Infinity);
      inFlight(lock, () => outcome.promise.catch(() => (fencingToken ? releaseOne({ ...lock, fencingToken }) : undefined))).catch(ignore);
      machine.onGone(lock);
    }
    outcome.resolve(releases.commit(fields, locks));
    return outcome.promise;
  };

  /**
   * Resolves when the requests in flight for these locks have finished, and so has any release that was waiting for them.
   * @param {LockRef[]} locks
   */
  const released = async (locks) => {
    const outcomes = () => Promise.all(locks.flatMap(machine.inFlightOf));
    await (locks.some(machine.owesRelease) ? outcomes().then(outcomes) : outcomes());
  };

  /**
   * Calls `tell` for each of these claims that belongs to `keepLock` or a handle, and holds a grant.
   * @param {Iterable<Claim>} claims @param {(claim: Claim) => void} tell
   */
  const forHoldingPages = (claims, tell) => [...claims].filter((claim) => claim.policy.isStanding && isHolding(claim)).forEach(tell);

  return {
    machine,
    release,
    commit: input(commit),
    released,
    timeLeftMs,
    isHandingOver: releases.isHandingOver,

    /**
     * Creates a claim, the client's record of one request for a lock. It does nothing until it is passed to `begin`.
     * @param {ClaimOptions} options
     * @param {Pick<ClaimRequest, "policy" | "mayJoin" | "steals">} how
     * @param {ClaimListener} listener
     */
    create(options, how, listener) {
      const isShared = options.mode === "shared" && !options.lockNames;
      const refs = locksIn({ ...options, fencingToken: undefined });
      const claim = claimOf({ ...changeablePartOf(options), ...how, ...how.policy.requestOf(options, isShared), refs, isShared });
      claimants.set(claim, { options, listener, closedMs: FIRST_CLOSED_MS });
      return claim;
    },

    /**
     * Starts a claim. The claim of `keepLock` or a handle sends its request a microtask later, so that it includes any changes that the app
     * makes until then.
     * @param {Claim} claim
     */
    begin(claim) {
      if (claim.phase === "DONE") return;
      if (claim.policy.isStanding) {
        pages.add(claim);
        queueMicrotask(() => input(machine.resume)(claim));
      }
      input(machine.add)(claim);
      if (isQueued(claim)) claimantOf(claim).listener.onQueued?.();
      claimantOf(claim).begunAt = now();
    },

    /** @param {Claim} claim @param {boolean} [staysReserved] */
    withdraw(claim, staysReserved) {
      close(claim);
      input(machine.withdraw)(claim, staysReserved);
    },

    /**
     * Releases a grant of `acquireLock` that ended before the app received it. The session may still own the lock, and the app would never
     * release it.
     */
    giveBack: input((/** @type {Claim} */ claim, /** @type {Grant & { locks?: Grant[] }} */ grant) => {
      machine.withdraw(claim);
      for (const lock of grant.locks ?? [grant]) if (machine.tokenOf(lock) === lock.fencingToken) machine.onUnclaimedGrant(lock, true);
    }),

    /** @param {Claim} claim of `keepLock` or a handle @param {ClaimOptions} options for the same lock and mode */
    update(claim, options) {
      claimantOf(claim).options = options;
      input(machine.update)(claim, changeablePartOf(options));
    },

    /**
     * @param {Claim} claim of `keepLock` or a handle
     * @param {TakeOver} [takeOver] if omitted, the claim returns to its original place in the queue
     */
    takeOver: (claim, takeOver) => input(machine.update)(claim, { takeOver }),

    /**
     * Updates a Web Locks claim for which a second session is waiting at the service (stand-in.js). The claim is postponed during that
     * wait, and then takes the lock over from that session.
     * @param {Claim} claim @param {Pick<ClaimRequest, "isPostponed" | "takeOver">} changes
     */
    followStandIn: (claim, changes) => input(machine.update)(claim, changes),

    cancel: input(machine.cancel),

    /**
     * Stores the message of `askForLock` in the lock's claims that have not sent their acquire yet. They send it together with the acquire.
     * @param {Ref & { message: string }} ask @returns whether there are such claims
     */
    leaveMessage(ask) {
      const queued = machine.claimsOf(ask).filter(isQueued).map(claimantOf);
      for (const claimant of queued) claimant.options = { ...claimant.options, message: ask.message };
      return queued.length > 0;
    },

    // Events from the session

    releaseUnclaimed: input(machine.onUnclaimedGrant),
    onGone: input(machine.onGone),
    onNewSession: input(machine.onNewSession),

    /** @param {Ref & { requestId: number }} event */
    onDeadlock: (event) =>
      machine.claimsOf(event).filter((claim) => claimantOf(claim).request?.id === event.requestId).forEach(input(machine.onDeadlock)),

    /** @type {import("./grants.js").OnEnd} */
    onGrantEnd(lock, error, endsAt, abortSignal) {
      if (error.detail.cause !== "RELEASED") ownTokens.lose(lock);
      forHoldingPages(machine.claimsOf(lock), (page) => {
        const claimant = claimantOf(page);
        claimant.listener.onLoss?.(error);
        if (!page.isLast) return;
        // Use a local timer, because the client may be offline at the deadline and get no event.
        claimant.deadlineAt = endsAt;
        claimant.deadline = startTimer(input(machine.expire), endsAt - now(), page);
      });
      machine.onGrantEnd(lock, error.detail.cause);
      abortSignal();
      run();
    },

    /** @param {string} cause */
    onClientEnd(cause) {
      forHoldingPages(pages, (page) => claimantOf(page).listener.onLoss?.(new LockLostError({ cause })));
      input(machine.onClientEnd)();
    },
  };
}

/** @typedef {ReturnType<typeof createClaims>} Claims */
