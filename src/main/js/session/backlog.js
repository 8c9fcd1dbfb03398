// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a large batch of calls from blocking the client. Beginning a call takes far longer than checking its arguments, so a loop that
 * began 100,000 of them would leave heartbeats unanswered until the client's locks are lost. Such calls wait here instead.
 *
 * | a call | what happens | it is then |
 * | --- | --- | --- |
 * | new | the client has logged out | begun, so that it fails |
 * | new | the app makes many calls without a pause | DUE |
 * | new | earlier calls are due, and it is not the next call for a lock that the session owns | DUE |
 * | new | otherwise | in turn |
 * | DUE | the calls before it have left, a slice at a time | in turn |
 * | in turn | it has no time limit, its lock is new to the client, and many acquires are unsent | PARKED |
 * | in turn | otherwise | begun |
 * | PARKED | it is the oldest, and few acquires are unsent | begun |
 * | DUE, PARKED | a later call for one of its locks begins, or a flush | begun |
 * | DUE, PARKED | its signal aborts, or the client stops connecting (unless it frees a lock) | rejected |
 *
 * The calls for one lock begin in the order in which they were made, and so do those for one channel's storage. Whatever begins a call
 * without passing through here must call `flush` first.
 * @format
 */
import { now, startTimer } from "../base/clock.js";
import { channelKeyIn, channelKeyOf, keyOf, keysOf, overlap } from "../base/lock-ref.js";
import { deferred, ignore, onAbort, reasonOf } from "../base/promises.js";
import { Queue, bySerial } from "../base/queue.js";
import { isStorageCall } from "../transport/lock-order.js";
/** @import { Fields, Timer } from "../base/internal.js" */

/** How many calls of one synchronous loop begin at once. */
const BURST_MAX = 1000;
/** How many waiting calls are handled without a pause. */
const SLICE = 250;
/** Each frame from the service begins this many calls too, because browsers delay the timers of hidden pages. */
const CALLS_PER_FRAME = 4;
/** How often parked calls look for room. Polling is necessary, because an abort makes room without a frame. */
const POLL_MS = 100;
const FREEING = ["releaseLock", "commitLock", "cancelAcquire"];

/**
 * @typedef {object} Needs
 * @property {string} op
 * @property {Fields} fields
 * @property {boolean} [isPatient] it is an acquire without a time limit
 * @property {AbortSignal} [signal]
 *
 * @typedef {object} Call
 * @property {number} serial
 * @property {Needs} needs
 * @property {string[]} keys
 * @property {Call[] | undefined} earlier the previous waiting call for each of its keys; nothing once it has left the backlog
 * @property {() => void} begin
 * @property {(error: unknown) => void} reject
 * @property {() => void} stopListening
 * @property {import("../base/promises.js").Deferred<void>} [left] resolves when it leaves the backlog
 */

/** @param {Fields} fields */
const storageKeyOf = ({ channel, channelType }) => keyOf({ channel, channelType });

/** A second key of a lock, for its calls other than acquires. @param {string} key */
const changeKeyOf = (key) => `change\n${key}`;

/** The keys of a call's locks, and that of its channel if it uses the storage or lists the locks. @param {Needs} needs */
function keysOfCall(needs) {
  const { op, fields } = needs;
  if (op === "acquireLock") return keysOf(fields);
  const ofLocks = fields.lockName || fields.lockNames ? keysOf(fields) : [];
  const keys = [...ofLocks, ...ofLocks.map(changeKeyOf)];
  if (isStorageCall(needs) || "storage" in fields) return [...keys, storageKeyOf(fields)];
  return keys.length ? keys : [keyOf({ ...fields, lockName: "" })];
}

/** Whether a call ends a grant, and so must not overtake the storage calls of its channel. @param {{ op: string }} call */
export const endsGrant = ({ op }) => op === "releaseLock" || op === "commitLock";

/**
 * @param {object} client
 * @param {() => boolean} client.isCongested whether many acquires are waiting to be sent
 * @param {(fields: Fields) => boolean} client.owns whether the session has the lock
 * @param {(fields: Fields) => boolean} client.isInUse whether the session has or wants one of the locks
 * @param {() => boolean} client.isEnded whether it refuses calls until the next login
 */
export function createBacklog({ isCongested, owns, isInUse, isEnded }) {
  /** @type {Queue<Call>} */
  const due = new Queue(bySerial);
  /** @type {Queue<Call>} */
  const parked = new Queue(bySerial);
  /** The latest waiting call for each key. @type {Map<string, Call>} */
  const latest = new Map();
  let lastSerial = 0;
  /** The call that is beginning right now. @type {Call | undefined} */
  let current;
  /** Counts the calls that the app has made without a pause. @type {{ ofOwnLocks: number, others: number } | undefined} */
  let burst;
  /** @type {Timer} */
  let timer;
  let timerMs = Infinity;

  /** @param {string[]} keys */
  const latestOf = (keys) => /** @type {Call[]} */ (keys.map((key) => latest.get(key)).filter(Boolean));

  /** The latest calls that a release must not overtake: storage calls, and changes of its lock (lock-order.js). @param {Fields} ref */
  const latestChangesOf = (ref) => (latest.size ? latestOf([...keysOf(ref).map(changeKeyOf), storageKeyOf(ref)]) : []);

  /** @param {Needs} needs */
  const mustPark = ({ isPatient, fields }) => isPatient && (parked.size > 0 || isCongested()) && !isInUse(fields);

  const mayUnpark = () => parked.size > 0 && !isCongested();

  /** @param {Needs} needs @param {Call[]} earlier the calls that it must not overtake */
  function mustPause({ op, fields }, earlier) {
    if (!burst) queueMicrotask(() => (burst = undefined));
    burst ??= { ofOwnLocks: 0, others: 0 };
    const isOwnLock = FREEING.includes(op) ? isInUse(fields) : owns(fields);
    if (isOwnLock && !earlier.length) return ++burst.ofOwnLocks > BURST_MAX;
    return ++burst.others > BURST_MAX || due.size > 0;
  }

  /** @param {Call} call */
  function remove(call) {
    due.delete(call);
    parked.delete(call);
    call.earlier = undefined;
    call.stopListening();
    call.left?.resolve();
    for (const key of call.keys) if (latest.get(key) === call) latest.delete(key);
  }

  /** @param {Call} call @param {AbortSignal} signal */
  function abort(call, signal) {
    call.reject(reasonOf(signal));
    // Later calls find the earlier ones through this one.
    const isLink = call.earlier?.some(({ earlier }) => earlier);
    if (!isLink) remove(call);
    setTimer();
  }

  /** Begins these calls, and the earlier ones that they must not overtake. @param {Call[]} calls */
  function begin(calls) {
    const all = new Set(calls);
    for (const call of all) call.earlier?.forEach((earlier) => all.add(earlier));
    for (const call of [...all].sort(bySerial)) {
      // Beginning a call can run code of the app, which may have flushed the next one.
      if (!call.earlier) continue;
      remove(call);
      const outer = current;
      current = call;
      try {
        if (call.needs.signal?.aborted) throw reasonOf(call.needs.signal);
        call.begin();
      } catch (error) {
        call.reject(error);
      }
      current = outer;
    }
    setTimer();
  }

  /** @param {number} count how many calls to handle at most */
  function work(count) {
    for (let left = count; left > 0; left--) {
      const isParked = mayUnpark();
      const call = (isParked ? parked : due).find();
      if (!call) break;
      due.delete(call);
      if (!isParked && mustPark(call.needs)) parked.add(call);
      else begin([call]);
    }
    setTimer();
  }

  function onTimer() {
    timerMs = Infinity;
    work(SLICE);
  }

  function setTimer() {
    const pollMs = parked.size ? POLL_MS : Infinity;
    const delayMs = due.size || mayUnpark() ? 0 : pollMs;
    if (delayMs === timerMs) return;
    clearTimeout(timer);
    timerMs = delayMs;
    timer = startTimer(onTimer, delayMs);
  }

  /** @param {string[]} keys */
  function flushKeys(keys) {
    if (latest.size) begin(latestOf(keys));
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
      const { fields, signal } = needs;
      const keys = keysOfCall(needs);
      const earlier = latestOf(endsGrant(needs) ? [...keys, storageKeyOf(fields)] : keys);
      const isDue = mustPause(needs, earlier);
      if (!isDue && !mustPark(needs)) {
        if (earlier.length) begin(earlier);
        return start();
      }
      return new Promise((resolve, reject) => {
        const calledAt = now();
        /** @type {Call} */
        const call = {
          serial: ++lastSerial,
          needs,
          keys,
          earlier,
          begin: () => resolve(start(calledAt)),
          reject,
          stopListening: signal ? onAbort(signal, () => abort(call, signal)) : ignore,
        };
        for (const key of keys) latest.set(key, call);
        (isDue ? due : parked).add(call);
        setTimer();
      });
    },

    onFrame() {
      if (due.size || parked.size) work(CALLS_PER_FRAME);
    },

    /** Begins the calls for these locks. @param {Fields} ref */
    flush: (ref) => flushKeys(keysOf(ref)),

    /** Begins the calls that a release must not overtake. @param {Fields} ref */
    flushChanges(ref) {
      // If the release itself has waited here, the remaining calls were made after it.
      const hasWaited = current && endsGrant(current.needs) && overlap(current.needs.fields, ref);
      if (!hasWaited) begin(latestChangesOf(ref));
    },

    /** Waits for those calls instead, if there are any. @param {Fields} ref */
    afterChanges(ref) {
      const departures = latestChangesOf(ref).map((call) => (call.left ??= deferred()).promise);
      return departures.length ? Promise.all(departures) : undefined;
    },

    /** The options of the acquires that are waiting for locks of a channel. @param {Fields} channel */
    acquiresIn(channel) {
      const channelKey = channelKeyOf(channel);
      const all = [...parked.list(), ...due.list()].map(({ needs }) => needs);
      const acquires = all.filter(({ op, signal }) => op === "acquireLock" && !signal?.aborted);
      return acquires.map(({ fields }) => fields).filter((fields) => channelKeyOf(fields) === channelKey);
    },

    /** Begins all calls for a channel. @param {Fields} channel */
    flushChannel(channel) {
      const channelKey = channelKeyOf(channel);
      flushKeys([...latest.keys()].filter((key) => channelKeyIn(key) === channelKey));
    },

    /** Begins the calls that have a time limit, because the client is about to go. */
    flushImpatient: () => begin(due.list().filter(({ needs }) => !needs.isPatient)),

    /** Rejects the calls. Those that free a lock stay, unless the session is over. @param {(op: string) => unknown} errorOf */
    fail(errorOf) {
      for (const call of [...parked.list(), ...due.list()]) {
        if (FREEING.includes(call.needs.op) && !isEnded()) continue;
        remove(call);
        call.reject(errorOf(call.needs.op));
      }
      setTimer();
    },
  };
}
