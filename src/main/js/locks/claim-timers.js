// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps the time for the state machine, which has no clock. It owns the timers of each claim, and
 * turns them into inputs of the machine.
 * @format
 */
import { now, since, startTimer } from "../base/clock.js";
/** @import { Timer } from "../base/internal.js" */
/** @import { Claim } from "./claim.js" */
/** @import { LockMachine } from "./lock-machine.js" */
/** @import { StepLoop } from "./step-loop.js" */

/**
 * @typedef {object} Times
 * @property {number} [begunAt] when the app made the call
 * @property {Timer} [pause]
 * @property {Timer} [opening] for a claim for several locks; see list-overtaking.js
 * @property {number} closedMs the delay of the next `opening`
 * @property {Timer} [deadlock] for a claim that was in a deadlock before: delays the report of the next
 * @property {boolean} [wasDeadlocked]
 * @property {number} [deadlineAt] the end of its latest grant, if it must not ask again after that
 * @property {Timer} [deadline]
 */

/** How long a claim waits before it asks again, or repeats a change. */
export const PAUSE_MS = 1000;
const FIRST_CLOSED_MS = 1000;

/** @param {LockMachine} machine @param {StepLoop} loop */
export function createClaimTimers(machine, { input }) {
  /** @type {WeakMap<Claim, Times>} */
  const timesByClaim = new WeakMap();

  /** @param {Claim} claim */
  function timesOf(claim) {
    const times = timesByClaim.get(claim) ?? { closedMs: FIRST_CLOSED_MS };
    timesByClaim.set(claim, times);
    return times;
  }

  return {
    /** Starts counting the claim's `timeoutMs`. @param {Claim} claim @param {number} at */
    begin(claim, at) {
      timesOf(claim).begunAt = at;
    },

    /**
     * The rest of `timeoutMs`, which covers both the wait in this client and the wait at the
     * service. `keepLock` and handles have no timeout.
     * @param {Claim} claim
     */
    timeLeftMs(claim) {
      if (claim.policy.isStanding) return Infinity;
      const { timeoutMs = Infinity } = claim.request.options;
      const { begunAt } = timesOf(claim);
      if (begunAt === undefined) return timeoutMs;
      return Math.min(timeoutMs, Math.max(1, Math.ceil(timeoutMs - since(begunAt))));
    },

    /** Resumes a paused claim when its pause is over. @param {Claim} claim */
    pause(claim) {
      timesOf(claim).pause = startTimer(input(machine.resume), PAUSE_MS, claim);
    },

    /** Lets others overtake a list again, after a delay that doubles. @param {Claim} list */
    openLater(list) {
      const times = timesOf(list);
      times.opening = startTimer(input(machine.reopen), times.closedMs, list);
      times.closedMs *= 2;
    },

    /**
     * Reports a claim's first deadlock at once, and later ones after a pause. A list that yields to
     * claims which cannot start is soon deadlocked again, and would use up the rate limit.
     * @param {Claim} claim
     * @param {() => boolean} isStillWaiting
     */
    reportDeadlock(claim, isStillWaiting) {
      const times = timesOf(claim);
      const report = () => isStillWaiting() && input(machine.onDeadlock)(claim);
      const isRepeated = times.wasDeadlocked;
      times.wasDeadlocked = true;
      clearTimeout(times.deadlock);
      if (isRepeated) times.deadlock = startTimer(report, PAUSE_MS);
      else report();
    },

    /**
     * Ends a claim at `endsAt`, unless it gets its grant back first. That needs a local timer,
     * because the client may be offline by then and get no event.
     * @param {Claim} claim
     * @param {number} endsAt
     */
    expireAt(claim, endsAt) {
      const times = timesOf(claim);
      times.deadlineAt = endsAt;
      times.deadline = startTimer(input(machine.expire), endsAt - now(), claim);
    },

    /**
     * Stops the timer of `expireAt`, because the claim has been granted again.
     * @param {Claim} claim
     * @returns false if the deadline has passed already
     */
    stopDeadline(claim) {
      const times = timesOf(claim);
      if (now() >= (times.deadlineAt ?? Infinity)) return false;
      clearTimeout(times.deadline);
      times.deadlineAt = undefined;
      return true;
    },

    /** @param {Claim} claim */
    clear(claim) {
      const { pause, opening, deadlock, deadline } = timesOf(claim);
      for (const timer of [pause, opening, deadlock, deadline]) clearTimeout(timer);
    },
  };
}
