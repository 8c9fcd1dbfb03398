// SPDX-License-Identifier: Apache-2.0
/**
 * The calls of this client for each lock, in order. To the service a client is one owner, so here its calls take turns; those in shared
 * mode that follow each other run together. A call for several locks joins all their queues in one step, so no two calls wait for each
 * other.
 *
 * | state   | what happens                                                                      | next state |
 * |---------|-----------------------------------------------------------------------------------|------------|
 * | WAITING | in each of its queues, every call before it has left, or shares the lock with it  | RUNNING    |
 * | RUNNING | other clients wait, and calls before it still share the lock                      | WAITING    |
 * | RUNNING | refused, aborted, or its grant ended and was given back                           | left       |
 *
 * A call that steals the lock goes to the front and runs at once.
 */
import { keyOf, locksIn } from "./lock-ref.js";
import { deferred } from "./promises.js";

/** @typedef {{ wish: any, keys: string[], isShared: boolean, isRunning: boolean, turn: any }} Call */

const SHARED = "shared";

export function createLocalQueue() {
  /** @type {Map<string, Call[]>} */
  const queues = new Map();

  const queueOf = (/** @type {string} */ key) => queues.get(key) ?? [];

  /** Whether every call before it shares the lock with it. */
  const isNext = (/** @type {Call} */ call) => (/** @type {string} */ key) => {
    const queue = queueOf(key);
    return queue[0] === call || queue.slice(0, queue.indexOf(call) + 1).every(({ isShared }) => isShared);
  };

  const run = (/** @type {string} */ key) => {
    for (const call of queueOf(key)) {
      if (!call.keys.every(isNext(call))) return;
      call.isRunning = true;
      call.turn.resolve();
    }
  };

  /** The calls that wait here, not at the service. */
  const waitingFor = (/** @type {any} */ lock) => queueOf(keyOf(lock)).filter(({ isRunning }) => !isRunning);

  return {
    isBusy: (/** @type {any} */ wish) =>
      locksIn(wish).some((lock) => queueOf(keyOf(lock)).some(({ isShared }) => !isShared || wish.mode !== SHARED)),

    /** The call shares the lock no longer. @returns {any} whether others of this client do */
    unshare(/** @type {Call} */ call) {
      const { isShared, keys } = call;
      call.isShared = false;
      return isShared && queueOf(keys[0]).some(({ isShared, isRunning }) => isShared && isRunning);
    },

    /** Lets the calls that run end before this one goes on, and other clients after them. */
    yield(/** @type {Call} */ call) {
      const queue = queueOf(call.keys[0]);
      queue.push(...queue.splice(queue.indexOf(call), 1));
      Object.assign(call, { isRunning: false, turn: deferred() });
    },

    /**
     * @param {any} wish for one lock or several
     * @param {boolean} [isFirst]
     * @returns {Call} whose `turn.promise` resolves when it may run
     */
    enter(wish, isFirst) {
      const keys = locksIn(wish).map(keyOf);
      const call = { wish, keys, isShared: wish.mode === SHARED && !wish.lockNames, isRunning: false, turn: deferred() };
      for (const key of keys) queues.set(key, isFirst ? [call, ...queueOf(key)] : [...queueOf(key), call]);
      run(keys[0]);
      return call;
    },

    leave(/** @type {Call} */ call) {
      for (const key of call.keys) {
        const queue = queueOf(key).filter((each) => each !== call);
        if (queue.length) queues.set(key, queue);
        else queues.delete(key);
      }
      call.keys.forEach(run);
    },

    /** Refuses the calls that wait here for this lock. @returns {boolean} whether there were any */
    cancel(/** @type {any} */ lock, /** @type {unknown} */ error) {
      const waiting = waitingFor(lock);
      for (const { turn } of waiting) turn.reject(error);
      return !!waiting.length;
    },

    /** Gives the calls that wait here for this lock a message for its owner. @returns {boolean} whether there are any */
    ask(/** @type {any} */ lock) {
      const waiting = waitingFor(lock);
      for (const call of waiting) call.wish.message = lock.message;
      return !!waiting.length;
    },

    /** The arguments of all calls that wait here, not at the service. */
    waiting: () => [...new Set([...queues.values()].flat())].filter(({ isRunning }) => !isRunning).map(({ wish }) => wish),
  };
}
