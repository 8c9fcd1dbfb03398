// SPDX-License-Identifier: Apache-2.0
/**
 * Connects claims to their callers. It passes what a caller or the session does to the state
 * machine (lock-machine.js), and tells each claim's listener what has become of it. The steps that
 * send a request or start a timer are handed to the file that owns those.
 * @format
 */
import { now } from "../base/clock.js";
import { LockLostError } from "../base/errors.js";
import { channelRefOf } from "../base/lock-ref.js";
import { ignore } from "../base/promises.js";
import { createAcquireReplies, grantsIn } from "./acquire-replies.js";
import { createAcquireRequests } from "./acquire-requests.js";
import { createChangeRequests } from "./change-requests.js";
import { createClaimTimers } from "./claim-timers.js";
import { createClaim, isAsking, isDone, isHolding, isPaused, isQueued } from "./claim.js";
import { createLockMachine } from "./lock-machine.js";
import { createReleaseRequests } from "./release-requests.js";
import { createStepLoop } from "./step-loop.js";
/** @import { ClaimListener, ClaimOptions, Ref } from "../base/internal.js" */
/** @import { JointGrant } from "./acquire-replies.js" */
/** @import { ClaimPolicy } from "./claim-policies.js" */
/** @import { AskingClaim, Claim, HoldingClaim } from "./claim.js" */
/** @import { Step } from "./lock-machine.js" */

/**
 * The parts of the session that claims use.
 * @typedef {object} ClaimParts
 * @property {import("../session/backlog.js").Backlog} backlog
 * @property {import("../transport/requests.js").Requests} requests
 * @property {import("../transport/requests.js").Start} start
 * @property {import("./grants.js").Grants} grants
 * @property {import("./inherited-locks.js").InheritedLocks} inherited
 * @property {import("./own-tokens.js").OwnTokens} ownTokens
 * @property {ReturnType<typeof import("./confirmer.js").createConfirmer>} confirmer
 */

/** @param {ClaimParts} parts */
export function createClaims(parts) {
  const machine = createLockMachine(
    (channel) => parts.requests.matching("removeChannel", channelRefOf(channel))[0]?.earlierClaims,
  );
  const loop = createStepLoop(machine, perform);
  const { input } = loop;
  const timers = createClaimTimers(machine, loop);
  const releases = createReleaseRequests(parts, machine, loop);
  const replies = createAcquireReplies(parts, machine, loop, releases);
  const acquires = createAcquireRequests(parts, machine, loop, replies, onGrant);
  const changes = createChangeRequests(parts, machine, loop, replies);

  /** @type {WeakMap<Claim, ClaimListener>} */
  const listeners = new WeakMap();
  /** The running claims of `keepLock` and handles, oldest first. @type {Set<Claim>} */
  const standing = new Set();

  /** @param {Claim} claim */
  const listenerOf = (claim) => /** @type {ClaimListener} */ (listeners.get(claim));

  /** @param {Step} step @returns {void} */
  function perform(step) {
    if (step.type === "RELEASE") return void releases.releaseUnwanted(step.fields).catch(ignore);
    if (step.type === "DISMISS") return parts.backlog.dismiss(step.ref, step.error);

    const { claim } = step;
    const listener = listenerOf(claim);
    switch (step.type) {
      case "ACQUIRE": {
        const timeoutMs = timers.timeLeftMs(claim);
        listener.onAsk?.();
        return acquires.send(claim, timeoutMs);
      }
      case "CANCEL":
        return acquires.cancel(claim);
      case "ABANDON":
        return acquires.abandon(claim);
      case "CHANGE_WAIT":
        return changes.changeWait(claim, step.change, acquires.idOf(claim));
      case "CHANGE_TERMS":
        return changes.changeTerms(claim, step.change, step.renew);
      case "PAUSE":
        if (!isPaused(claim)) return;
        timers.pause(claim);
        return listener.onQueued?.();
      case "OPEN_LATER":
        return timers.openLater(claim);
      case "REQUEUED":
        return listener.onQueued?.();
      case "JOIN":
        return listener.onGrant({ ...step.grant, changedHands: false });
      case "REFUSE":
        return listener.onRefusal?.(step.error);
      case "END":
        close(claim);
        return listener.onEnd(step.error);
    }
  }

  /** @param {Claim} claim */
  function close(claim) {
    timers.clear(claim);
    standing.delete(claim);
  }

  /** @param {AskingClaim} claim @param {JointGrant} grant */
  function onGrant(claim, grant) {
    const isInTime = timers.stopDeadline(claim);
    if (!isInTime) return machine.expire(claim);

    machine.onGrant(claim, grant);
    const hasYielded = claim.policy.isManaged && !isHolding(claim);
    if (hasYielded) return;

    // A grant may have ended while the client was waiting for the shard to confirm it.
    const locks = grantsIn(grant);
    for (const lock of locks) {
      const { reason } = lock.signal;
      if (reason) machine.onGrantEnd(lock, reason.detail.cause, claim);
    }
    const waitsForNextGrant = claim.policy.isStanding && !isHolding(claim);
    if (waitsForNextGrant) return;

    for (const lock of locks) lock.changedHands = parts.ownTokens.show(lock);
    listenerOf(claim).onGrant(grant);
  }

  return {
    machine,
    ...releases,
    isInStep: loop.isRunning,
    timeLeftMs: timers.timeLeftMs,

    // Calls of the app

    /**
     * Creates a claim, which does nothing until it is passed to `begin`.
     * @param {ClaimOptions} options
     * @param {ClaimPolicy} policy
     * @param {ClaimListener} listener
     */
    create(options, policy, listener) {
      const claim = createClaim(options, policy);
      listeners.set(claim, listener);
      return claim;
    },

    /**
     * Starts a claim. The claim of `keepLock` or a handle sends its request a microtask later, so
     * that it includes any changes that the app makes until then.
     * @param {Claim} claim
     * @param {number} [calledAt] when the app made the call, if it has waited in the backlog
     */
    begin(claim, calledAt) {
      if (isDone(claim)) return;
      if (claim.policy.isStanding) {
        standing.add(claim);
        queueMicrotask(() => input(machine.resume)(claim));
      }
      if (calledAt !== undefined) timers.begin(claim, calledAt);
      machine.add(claim);
      loop.run();
      if (isQueued(claim)) listenerOf(claim).onQueued?.();
      timers.begin(claim, calledAt ?? now());
    },

    /** @param {Claim} claim @param {boolean} [staysReserved] */
    withdraw(claim, staysReserved) {
      close(claim);
      machine.withdraw(claim, staysReserved);
      loop.run();
    },

    /**
     * Releases a grant of `acquireLock` that ended before the app received it. The session may
     * still own the lock, and the app would never release it.
     * @param {Claim} claim
     * @param {JointGrant} grant
     */
    giveBack(claim, grant) {
      machine.withdraw(claim);
      for (const lock of grantsIn(grant)) {
        if (machine.tokenOf(lock) === lock.fencingToken) machine.onUnclaimedGrant(lock, true);
      }
      loop.run();
    },

    /** @param {Ref} channel */
    removeChannel(channel) {
      const earlierClaims = machine.claimsIn(channel);
      /** @param {unknown} reply */
      const onReply = (reply) => {
        input(machine.onChannelRemoved)(earlierClaims);
        return reply;
      };
      return parts.start("removeChannel", channel, { earlierClaims, onReply }).promise;
    },

    update: input(machine.update),
    takeOver: input(machine.takeOver),
    defer: input(machine.defer),
    proceed: input(machine.proceed),
    cancel: input(machine.cancel),
    leaveMessage: machine.leaveMessage,

    // Events from the session

    releaseUnclaimed: input(machine.onUnclaimedGrant),
    onLost: input(machine.onLost),
    onGone: input(machine.onGone),
    onAuthorized: input(machine.onAuthorized),
    onNewSession: input(machine.onNewSession),

    /** @param {Ref & { requestId: number }} event */
    onDeadlock(event) {
      /** @param {Claim} claim */
      const isMeant = (claim) => isAsking(claim) && acquires.idOf(claim) === event.requestId;
      const deadlocked = machine.claimsOf(event, isAsking).find(isMeant);
      if (deadlocked) timers.reportDeadlock(deadlocked, () => isMeant(deadlocked));
    },

    /** @type {import("./grants.js").OnEnd} */
    onGrantEnd(lock, error, endsAt, abortSignal) {
      const { cause } = error.detail;
      if (cause !== "RELEASED") parts.ownTokens.lose(lock);
      for (const claim of /** @type {HoldingClaim[]} */ (machine.claimsOf(lock, isHolding))) {
        if (claim.policy.isStanding) listenerOf(claim).onLoss?.(error);
        if (claim.state.isFinal) timers.expireAt(claim, endsAt);
      }
      machine.onGrantEnd(lock, cause);
      abortSignal();
      loop.run();
    },

    /** @param {string} cause */
    onClientEnd(cause) {
      for (const claim of [...standing].filter(isHolding)) {
        listenerOf(claim).onLoss?.(new LockLostError({ cause }));
      }
      machine.onClientEnd(cause);
      loop.run();
    },
  };
}

/** @typedef {ReturnType<typeof createClaims>} Claims */
