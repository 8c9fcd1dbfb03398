// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a large batch of calls from blocking the client. Beginning a call takes far longer than checking its arguments, and gets slower
 * with every unanswered request for its lock. So only a limited number of calls are under way, and the others wait here.
 *
 * Calls wait in *lanes*, so that a batch delays only calls of its kind.
 *
 * | a call | what happens | it is then |
 * | --- | --- | --- |
 * | new | the client has logged out | begun, so that it fails |
 * | new | it passes batches, and no call that it must follow is waiting | begun |
 * | new | it is an acquire that would be sent only after the current step, so that a later call could overtake it | waiting |
 * | new | its lane is empty and has room, and no call that it must follow is waiting | begun |
 * | new | otherwise | waiting |
 * | waiting | it is the first of its lane, which has room | begun, after the calls that it must follow |
 * | waiting | a call that must follow it is about to begin | begun, and counted in that call's lane |
 * | waiting | its time limit is over, and no lane has room | rejected, unless it frees a lock |
 * | waiting | its signal aborts, or it is dismissed | rejected |
 * | waiting | the client stops connecting | rejected, unless it frees a lock and the session goes on |
 *
 * waiting-calls.js decides which calls must follow each other.
 * @format
 */
import { activation, now, startTimer } from "../base/clock.js";
import { UNAVAILABLE, refusal } from "../base/errors.js";
import { onAbort, reasonOf } from "../base/promises.js";
import { Queue, bySerial } from "../base/queue.js";
import { isRemoval, isStorageCall } from "../transport/lock-order.js";
import { createWaitingCalls, isAcquire } from "./waiting-calls.js";
/** @import { Fields, Timer } from "../base/internal.js" */
/** @import { Call, Needs } from "./waiting-calls.js" */

/** How many calls of one lane can be under way. */
const UNDER_WAY_MAX = 1000;
/** How many waiting calls are handled without a pause. */
const SLICE = 250;
/** Each frame from the service begins this many calls too, because browsers delay the timers of hidden pages. */
const CALLS_PER_FRAME = 4;
/** How often waiting calls look for room. Polling is necessary, because an abort makes room without a frame. */
const POLL_MS = 100;

/**
 * @typedef {object} Lane
 * @property {Queue<Call>} calls the waiting ones
 * @property {Call[]} path leads from the first of them to the call that has to begin next
 * @property {number} underWay
 *
 * @typedef {object} Waiter what the backlog keeps of a waiting call
 * @property {Lane} lane
 * @property {() => Promise<unknown>} start
 * @property {(outcome: Promise<unknown>) => void} resolve
 * @property {(error: unknown) => void} reject
 * @property {Timer} deadline
 * @property {(() => void) | undefined} stopListening
 */

/** @returns {Lane} */
const newLane = () => ({ calls: new Queue(bySerial), path: [], underWay: 0 });

/** @param {Needs} needs */
const freesLock = ({ op }) => op === "releaseLock" || op === "commitLock" || op === "cancelAcquire";

/** Whether it is an acquire that may be queued, and so may have no answer for hours. @param {Needs} needs */
const mayQueue = (needs) => isAcquire(needs) && !!needs.fields.retry;

/**
 * @param {object} client
 * @param {number} client.timeoutMs the time limit of a call that does not queue for a lock
 * @param {() => boolean} client.isCongested whether many acquires are waiting to be sent
 * @param {(fields: Fields) => boolean} client.hasManyRequests whether many requests for one of the locks have no reply
 * @param {(fields: Fields) => boolean} client.owns whether the session has the lock
 * @param {(fields: Fields) => boolean} client.isInUse whether the session has or wants one of the locks
 * @param {() => boolean} client.isInStep whether an acquire that began now would be sent only after the current step
 * @param {() => boolean} client.isEnded whether it refuses calls until the next login
 */
export function createBacklog({ timeoutMs, isCongested, hasManyRequests, owns, isInUse, isInStep, isEnded }) {
  /** For the calls that concern a lock which the session has or wants, and that follow no waiting call. */
  const prompt = newLane();
  /** For the other calls that concern such a lock, by its key. @type {Map<string, Lane>} */
  const lanesOfLocks = new Map();
  const [timedWaits, tries, storage, others, patientWaits] = Array.from({ length: 5 }, newLane);
  const lanesByPriority = () => [prompt, ...lanesOfLocks.values(), timedWaits, tries, storage, others, patientWaits];
  const calls = createWaitingCalls();
  /** @type {Map<Call, Waiter>} */
  const waiters = new Map();
  /** The calls whose time limit is over, in the order in which that happened. @type {Queue<Call>} */
  const overdue = new Queue(() => 0);
  /** @type {Timer} */
  let timer;
  let timerMs = Infinity;

  /** @param {Call} call */
  const isCrowded = (call) => (call.lockKeys.length > 0 || isRemoval(call)) && hasManyRequests(call.fields);

  /** @param {string} key */
  function laneOfLock(key) {
    const lane = lanesOfLocks.get(key) ?? newLane();
    lanesOfLocks.set(key, lane);
    return lane;
  }

  /** @param {Call} call */
  function laneOf(call) {
    if (call.passesBatch) return laneOfLock(call.lockKeys[0]);
    const mayConcernWait = isAcquire(call) || freesLock(call) || call.op === "askForLock";
    const continuesUse = mayConcernWait ? isInUse(call.fields) : owns(call.fields);
    if (continuesUse) return calls.firstBefore(call) || isCrowded(call) ? laneOfLock(call.lockKeys[0]) : prompt;
    if (mayQueue(call)) return call.fields.timeoutMs ? timedWaits : patientWaits;
    if (isAcquire(call)) return tries;
    return isStorageCall(call) ? storage : others;
  }

  /** @param {Call} call */
  function timeLimitMsOf(call) {
    if (freesLock(call) || call.passesBatch || activation()) return Infinity;
    return mayQueue(call) ? (call.fields.timeoutMs ?? Infinity) : timeoutMs;
  }

  /** @param {Lane} lane @param {Call} call */
  function hasRoom(lane, call) {
    if (lane.underWay >= UNDER_WAY_MAX || isCrowded(call)) return false;
    const addsToWaits = (lane === timedWaits || lane === patientWaits) && mayQueue(call) && !isInUse(call.fields);
    return !(addsToWaits && isCongested());
  }

  /**
   * Counts a call until it has an outcome, or only until the app's loop ends if that could keep others waiting for too long. An acquire
   * may wait for hours, or for a release that is in the lane of its lock.
   * @param {Lane} lane @param {Call} call @param {Promise<unknown>} outcome
   */
  function count(lane, call, outcome) {
    const isInLaneOfKind = [tries, storage, others].includes(lane);
    const mayBlock = lane === prompt || (isAcquire(call) && (mayQueue(call) || !isInLaneOfKind));
    const makeRoom = () => {
      lane.underWay--;
      const wasFull = lane.underWay === UNDER_WAY_MAX - 1;
      if (wasFull) wakeIn(0);
    };
    lane.underWay++;
    (mayBlock ? Promise.resolve() : outcome).then(makeRoom, makeRoom);
  }

  /** @param {Call} call one that is waiting */
  function remove(call) {
    const waiter = /** @type {Waiter} */ (waiters.get(call));
    waiters.delete(call);
    calls.delete(call);
    overdue.delete(call);
    waiter.lane.calls.delete(call);
    clearTimeout(waiter.deadline);
    waiter.stopListening?.();
    if (!waiters.size) stop();
    return waiter;
  }

  /** @param {Call} call @param {Lane} lane */
  function begin(call, lane) {
    const { start, resolve, reject } = remove(call);
    try {
      // The app's own abort listener may have run before ours.
      if (call.signal?.aborted) throw reasonOf(call.signal);
      const outcome = start();
      count(lane, call, outcome);
      resolve(outcome);
    } catch (error) {
      reject(error);
    }
  }

  /** Begins a call, and those that it must follow, without a pause and outside all lanes. @param {Call} call */
  function force(call) {
    const lane = { ...newLane(), path: [call] };
    for (let next = calls.nextOn(lane.path); next; next = calls.nextOn(lane.path)) begin(next, lane);
  }

  /** @param {Lane} lane @param {number} countMax @returns {number} how many calls have begun */
  function advance(lane, countMax) {
    let begun = 0;
    for (; begun < countMax && lane.calls.size; begun++) {
      if (!calls.nextOn(lane.path)) lane.path.push(/** @type {Call} */ (lane.calls.find()));
      const next = /** @type {Call} */ (calls.nextOn(lane.path));
      if (!hasRoom(lane, next)) break;
      begin(next, lane);
    }
    return begun;
  }

  /** @param {number} countMax how many calls to handle at most */
  function work(countMax) {
    let left = countMax;
    for (const lane of lanesByPriority()) left -= advance(lane, left);
    for (const [key, lane] of lanesOfLocks) if (!lane.calls.size && !lane.underWay) lanesOfLocks.delete(key);
    for (const call of overdue.list(undefined, (_, index) => index < left)) {
      remove(call).reject(refusal(call.op, UNAVAILABLE, "not sent in time, because of the earlier calls of this client"));
    }
    wakeIn(left > 0 && !overdue.size ? POLL_MS : 0);
  }

  /** @param {number} delayMs */
  function wakeIn(delayMs) {
    if (!waiters.size || delayMs >= timerMs) return;
    clearTimeout(timer);
    timerMs = delayMs;
    timer = startTimer(onTimer, delayMs);
  }

  function onTimer() {
    timerMs = Infinity;
    work(SLICE);
  }

  function stop() {
    clearTimeout(timer);
    timerMs = Infinity;
    lanesOfLocks.clear();
    for (const lane of lanesByPriority()) lane.path = [];
  }

  /** @param {Call} call */
  function onDeadline(call) {
    overdue.add(call);
    wakeIn(0);
  }

  return {
    /**
     * Calls `start`, at once or later.
     * @template T
     * @param {Needs} needs
     * @param {(calledAt?: number) => Promise<T>} start gets the time of the call if that has waited
     * @returns {Promise<T>}
     */
    run(needs, start) {
      if (isEnded()) return start();
      const call = calls.create(needs);
      if (call.passesBatch && !calls.firstBefore(call)) return start();
      const lane = laneOf(call);
      const isFirst = !lane.calls.size;
      const couldBeOvertaken = isAcquire(call) && isInStep();
      if (isFirst && !couldBeOvertaken && !calls.firstBefore(call) && hasRoom(lane, call)) {
        const outcome = start();
        count(lane, call, outcome);
        return outcome;
      }
      return new Promise((resolve, reject) => {
        const { signal } = needs;
        const calledAt = now();
        waiters.set(call, {
          lane,
          start: () => start(calledAt),
          resolve: /** @type {Waiter["resolve"]} */ (resolve),
          reject,
          deadline: startTimer(onDeadline, timeLimitMsOf(call), call),
          stopListening: signal && onAbort(signal, () => remove(call).reject(reasonOf(signal))),
        });
        calls.add(call);
        lane.calls.add(call);
        if (isFirst && !isInStep()) advance(lane, SLICE);
        wakeIn(0);
      });
    },

    onFrame() {
      if (waiters.size) work(CALLS_PER_FRAME);
    },

    isEmpty: () => !waiters.size,

    /** Whether such a call would have to follow a waiting one. @param {Needs} needs */
    holdsBack: (needs) => !!waiters.size && !!calls.firstBefore(calls.create(needs)),

    /** Begins the calls that an acquire of these locks must follow. @param {Fields} fields */
    flush(fields) {
      const acquire = calls.create({ op: "acquireLock", fields });
      for (let call = calls.firstBefore(acquire); call; call = calls.firstBefore(acquire)) force(call);
    },

    /** Begins all calls but the acquires that no other call needs, because the client is about to go. */
    flushBeforeLeaving: () => [...waiters.keys()].filter((call) => !isAcquire(call)).forEach(force),

    /** The options of the acquires that are waiting for locks of a channel. @param {Fields} channel */
    acquiresIn: (channel) => calls.acquiresOf(channel).map(({ fields }) => fields),

    /** Rejects the acquires of a lock, or of all locks of a channel. @param {Fields} ref @param {unknown} error */
    dismiss(ref, error) {
      for (const call of calls.acquiresOf(ref)) remove(call).reject(error);
    },

    /** Rejects the calls. Those that free a lock stay, unless the session is over. @param {(op: string) => unknown} errorOf */
    fail(errorOf) {
      for (const call of waiters.keys()) if (isEnded() || !freesLock(call)) remove(call).reject(errorOf(call.op));
    },
  };
}

/** @typedef {ReturnType<typeof createBacklog>} Backlog */
