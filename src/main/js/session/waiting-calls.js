// SPDX-License-Identifier: Apache-2.0
/**
 * The order among the calls that wait in the backlog (backlog.js). Once they have begun, lock-order.js keeps it.
 *
 * | a call | follows these earlier calls |
 * | --- | --- |
 * | any | the removals of its channel |
 * | for a lock | those for that lock; but a release that the SDK makes by itself passes acquires |
 * | that uses a channel's storage, or releases one of its locks | those that use this storage |
 * | `getLock` | those for the channel's locks, other than acquires |
 * | `removeChannel` | all calls for the channel |
 * @format
 */
import { channelKeyOf, keyOf, keysOf } from "../base/lock-ref.js";
import { dequeue, enqueue, isAny } from "../base/queue.js";
import { isRemoval, isStorageCall } from "../transport/lock-order.js";
/** @import { Fields } from "../base/internal.js" */
/** @import { Queue } from "../base/queue.js" */

/**
 * @typedef {object} Needs
 * @property {string} op
 * @property {Fields} fields
 * @property {AbortSignal} [signal]
 * @property {boolean} [isBySdk] it is a release that the app has not called for
 * @property {boolean} [passesBatch] it waits only for the calls that it must follow, and without a time limit
 *
 * @typedef {Needs & { serial: number, channelKey: string, lockKeys: string[] }} Call
 * @typedef {import("../base/queue.js").Kind<Call>} Kind
 */

/** @param {Needs} needs */
export const isAcquire = ({ op }) => op === "acquireLock";

/** @param {Fields} fields */
const namesLocks = ({ lockName, lockNames }) => !!(lockName || lockNames);

/** @type {Kind} */
const isChange = (call) => call.lockKeys.length > 0 && !isAcquire(call);
/** @type {Kind} */
const usesStorage = (call) => isStorageCall(call) || "storage" in call.fields;

/** The kinds of calls in its channel that a call must follow. @param {Call} call @returns {Kind[]} */
function awaitedInChannel(call) {
  if (isRemoval(call)) return [isAny];
  if (call.op === "getLock") return [isRemoval, isChange];
  const endsGrant = call.op === "releaseLock" || call.op === "commitLock";
  return endsGrant || usesStorage(call) ? [isRemoval, usesStorage] : [isRemoval];
}

export function createWaitingCalls() {
  /** @type {Map<string, Queue<Call>>} */
  const byChannel = new Map();
  /** @type {Map<string, Queue<Call>>} */
  const byLock = new Map();
  let lastSerial = 0;

  /** A waiting call that this one must follow. @param {Call} call */
  function firstBefore(call) {
    const channel = byChannel.get(call.channelKey);
    if (!channel) return undefined;
    const awaitedOfLock = call.isBySdk ? isChange : isAny;
    const ofLocks = call.lockKeys.map((key) => byLock.get(key)?.find(awaitedOfLock));
    const ofChannel = awaitedInChannel(call).map((kind) => channel.find(kind));
    return [...ofLocks, ...ofChannel].find((other) => other && other.serial < call.serial);
  }

  /** @param {Call} call */
  const isWaiting = (call) => !!byChannel.get(call.channelKey)?.has(call);

  return {
    firstBefore,

    /** A call that comes after all others. It waits only once it is added. @param {Needs} needs @returns {Call} */
    create({ op, fields, signal, isBySdk, passesBatch }) {
      const lockKeys = namesLocks(fields) ? keysOf(fields) : [];
      return { op, fields, signal, isBySdk, passesBatch, serial: ++lastSerial, channelKey: channelKeyOf(fields), lockKeys };
    },

    /** @param {Call} call */
    add(call) {
      enqueue(byChannel, call.channelKey, call);
      for (const key of call.lockKeys) enqueue(byLock, key, call);
    },

    /** @param {Call} call */
    delete(call) {
      dequeue(byChannel, call.channelKey, call);
      for (const key of call.lockKeys) dequeue(byLock, key, call);
    },

    /**
     * The call that has to begin next, so that the first one of the path can begin in the end.
     * @param {Call[]} path calls that each follow the next one; it is updated, so that a long chain is walked only once
     * @returns {Call | undefined} nothing if none of them is still waiting
     */
    nextOn(path) {
      while (path.length && !isWaiting(path[path.length - 1])) path.pop();
      const last = path.at(-1);
      for (let call = last && firstBefore(last); call; call = firstBefore(call)) path.push(call);
      return path.at(-1);
    },

    /** The waiting acquires of a lock, or of all locks of a channel. @param {Fields} ref */
    acquiresOf: (ref) => (namesLocks(ref) ? byLock.get(keyOf(ref)) : byChannel.get(channelKeyOf(ref)))?.list(isAcquire) ?? [],
  };
}
