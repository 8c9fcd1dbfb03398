// SPDX-License-Identifier: Apache-2.0
/**
 * The locks and waits of the previous page, in the session that this page has resumed.
 *
 * | state | what happens | next state |
 * | --- | --- | --- |
 * | UNCLAIMED | the app acquires the lock | claimed: the same grant, the same place in the queue |
 * | claimed | the service refuses, because the session has the lock in the other mode | UNCLAIMED |
 * | UNCLAIMED | after a reload, the app reads `held` or `waiting` of the login reply | claimed: the app is responsible for all of them |
 * | UNCLAIMED | `RELOAD_CLAIM_MS` after a reload, `VISIT_CLAIM_MS` on another page | given back: released, or out of the queue |
 *
 * So a lock does not travel along unseen when a link leads from one page of a site to the next.
 */
import { startTimer } from "./clock.js";
import { keyOf } from "./lock-ref.js";

/** The ttl that a lock has by default: so long it would wait for a page that is offline. */
const RELOAD_CLAIM_MS = 10_000;
/** As the service waits for a tab that was closed. */
const VISIT_CLAIM_MS = 2000;

/** @param {{ giveBack: (lock: any) => void }} options `giveBack`: releases the lock, or ends the wait of its `requestId` */
export function createInheritedLocks({ giveBack }) {
  /** By lock: its reference with the fencing token, or with the id of the request that waits. @type {Map<string, any>} */
  const unclaimed = new Map();
  /** The same for held locks that the app has asked for and not got yet. @type {Map<string, any>} */
  const claimed = new Map();
  /** Requests of the page before whose wait was given up: a grant that crosses that is given back. @type {Set<number>} */
  const cancelled = new Set();
  /** @type {any} */
  let timer;

  const clear = () => {
    clearTimeout(timer);
    unclaimed.clear();
    claimed.clear();
  };

  /** Takes out the locks for which a request waits, and returns their keys in its order. */
  const forget = (/** @type {number} */ id) => {
    const keys = [...unclaimed.keys()].filter((key) => id && unclaimed.get(key).requestId === id);
    keys.forEach((key) => unclaimed.delete(key));
    return keys;
  };

  const giveUp = (/** @type {any} */ lock) => {
    cancelled.add(lock.requestId);
    giveBack(lock);
  };

  const giveAllBack = () => {
    unclaimed.forEach(giveUp);
    clear();
  };

  const onClaimReply = (/** @type {any} */ reply) => {
    const key = keyOf(reply);
    if (reply.detail?.cause === "OTHER_MODE" && claimed.has(key)) unclaimed.set(key, claimed.get(key));
    else if ("waitedMs" in reply && claimed.delete(key)) unclaimed.delete(key);
  };

  return {
    clear,

    /** Takes over from the page before. @param {any} reply to the login @param {boolean} isReload */
    inherit(reply, isReload) {
      clear();
      for (const key of ["held", "waiting"]) {
        const locks = reply[key] ?? [];
        for (const lock of locks) unclaimed.set(keyOf(lock), lock);
        const read = () => {
          clearTimeout(timer);
          return locks;
        };
        if (isReload) Object.defineProperty(reply, key, { get: read, enumerable: true });
      }
      if (unclaimed.size) timer = startTimer(giveAllBack, isReload ? RELOAD_CLAIM_MS : VISIT_CLAIM_MS);
    },

    /**
     * The app acquires these locks, one or several. Returns the id of the request that waits for the same ones already, to go on from its
     * place.
     * @param {any} fields of the request
     */
    claim({ lockNames, lockName = lockNames[0], retry, ...channel }) {
      const locks = (lockNames ?? [lockName]).map((/** @type {string} */ name) => ({ ...channel, lockName: name }));
      const claimOne = (/** @type {any} */ lock) => {
        const { requestId, fencingToken } = unclaimed.get(keyOf(lock)) ?? {};
        if (fencingToken) claimed.set(keyOf(lock), unclaimed.get(keyOf(lock)));
        const requested = forget(requestId);
        unclaimed.delete(keyOf(lock));
        if (retry && `${requested}` === `${locks.map(keyOf)}`) return requestId;
        if (requestId) giveUp({ ...lock, requestId });
      };
      const [id] = locks.map(claimOne);
      return id;
    },

    /** The lock was released: its place in the queue is gone, too. */
    onReleased: (/** @type {any} */ lock) => unclaimed.delete(keyOf(lock)),

    /** Any reply. One to a request of the page before ends its wait. */
    onReply(/** @type {any} */ { id, errorCode, ...reply }) {
      const isCancelled = cancelled.delete(id);
      const isInherited = (isCancelled || forget(id).length) && !errorCode;
      if (!isInherited && !claimed.size) return;
      for (const each of reply.locks ?? [reply]) {
        const lock = { ...reply, ...each };
        if (!isInherited) onClaimReply(lock);
        else if (isCancelled) giveBack(lock);
        else unclaimed.set(keyOf(lock), lock);
      }
    },
  };
}
