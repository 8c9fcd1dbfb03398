// SPDX-License-Identifier: Apache-2.0
/**
 * Reads all owners and waiters of a lock while there are more than its events list. The watchers of
 * a lock share one read at a time. An event that arrives meanwhile causes one more read.
 * @format
 */
import { startTimer } from "../base/clock.js";
import { LACKS_RIGHT } from "../base/errors.js";
import { channelRefOf, keyOf } from "../base/lock-ref.js";
import { backoffMs } from "../transport/requests.js";
/** @import { LockDetail, LockRef, RtmError } from "../rtm-locks.js" */
/** @import { Watcher } from "./subscriptions.js" */

/**
 * @typedef {object} List
 * @property {Set<Watcher>} readers
 * @property {LockDetail} [whole] the latest reply
 * @property {RtmError} [error] why the latest read has failed
 * @property {boolean} [lacksRight] a read was forbidden, so further ones ask for no new login token
 * @property {number} [version] of the view when the latest read began
 * @property {boolean} [isBusy] a read, or the pause after it, is under way
 */

/** The least time between two reads, which is also that between two `QUEUE` events. */
const PAUSE_MS = 250;

/** @param {import("../session/session.js").Session} session */
export function createWholeLists({ subscriptions, start }) {
  /** @type {Map<string, List>} */
  const lists = new Map();

  /** @param {LockRef} lock @param {List} list */
  function review(lock, list) {
    const { locks, isStale } = subscriptions.look(lock);
    const view = locks?.get(lock.lockName);
    if (!view?.version) list.whole = list.error = undefined;
    if (list.isBusy) return;
    if (!list.readers.size) lists.delete(keyOf(lock));
    if (!view?.version) return;
    if (!list.readers.size || isStale || list.version === view.version) return;
    list.version = view.version;
    read(lock, list);
  }

  /** @param {LockRef} lock @param {List} list */
  async function read(lock, list) {
    list.isBusy = true;
    try {
      const fields = { ...channelRefOf(lock), only: lock.lockName, whole: true };
      const { promise } = start("getLock", fields, { mayLackRight: list.lacksRight });
      [list.whole] = (await promise).locks;
      list.lacksRight = false;
      list.error = undefined;
    } catch (error) {
      list.error = /** @type {RtmError} */ (error);
      list.lacksRight ||= LACKS_RIGHT.includes(list.error.errorCode);
      if (list.error.retryable) list.version = undefined;
    }
    review(lock, list);
    for (const reader of [...list.readers]) reader.onChange();
    const endPause = () => {
      list.isBusy = false;
      review(lock, list);
    };
    startTimer(endPause, list.error ? backoffMs() : PAUSE_MS);
  }

  return {
    /** @param {LockRef} lock @returns {Pick<List, "whole" | "error">} */
    of: (lock) => lists.get(keyOf(lock)) ?? {},

    /** Watches a lock, and tells the reader of each read too. @param {LockRef} lock @param {Watcher} reader */
    watch(lock, reader) {
      /** @type {List} */
      const list = lists.get(keyOf(lock)) ?? { readers: new Set() };
      lists.set(keyOf(lock), list);
      list.readers.add(reader);
      const onChange = () => {
        review(lock, list);
        reader.onChange();
      };
      const end = subscriptions.watch(lock, { ...reader, onChange });
      review(lock, list);
      return () => {
        end();
        if (list.readers.delete(reader)) review(lock, list);
      };
    },
  };
}
