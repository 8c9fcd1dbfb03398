// SPDX-License-Identifier: Apache-2.0
import { UNDECIDED } from "../../../main/js/base/errors.js";

/** What one page was granted, has sent and has heard: the oracles judge its grants by that. */
export class Witness {
  /** Grants whose signals have not aborted. */
  grants = new Set();
  /** The hand-overs that were sent and not answered, by id. */
  #handOvers = new Map();
  /** The ends that the service has stated to this page, and when each is over if it is counted from its arrival. */
  #notices = [];
  /** The acquires of handles and of `keepLock`, by id. */
  #acquiresOfPages = new Map();
  /** Those that were granted, each with its `fencingToken`. */
  #holdsOfPages = [];
  /** The fencing tokens of which the page has heard that they ended at a deadline. */
  expired = new Set();
  /** Those that ended with their channel, or by the revocation or removal of a moderated lock. */
  stopped = new Set();

  constructor(world) {
    this.world = world;
  }

  sends(text) {
    if (text.includes('"to":')) this.#handOvers.set(JSON.parse(text).id, JSON.parse(text));
    if (text.includes('"isByPage"')) this.#acquiresOfPages.set(JSON.parse(text).id, JSON.parse(text));
  }

  hears(frame) {
    const { id, errorCode, type, cause, fencingToken, resumed, timestamp, totalLocks, held = [], locks = [] } = frame;
    if (!UNDECIDED.includes(errorCode)) this.#handOvers.delete(id);
    if (!errorCode && this.#acquiresOfPages.has(id)) this.#holdsOfPages.push({ ...this.#acquiresOfPages.get(id), fencingToken });
    if (type === "LOCK_LOST" && cause === "DEADLINE") this.expired.add(fencingToken);
    const isFinal = cause === "CHANNEL_REMOVED" || (frame.moderated && ["REVOKED", "REMOVED"].includes(cause));
    if (type === "LOCK_LOST" && isFinal) this.stopped.add(fencingToken);
    for (const grant of this.grants)
      if (resumed === false || (type === "LOCK_LOST" && grant.fencingToken === fencingToken)) grant.isTold = true;
    // The SDK does not read the lists that the app asks for.
    for (const { fencingToken, endsInMs } of totalLocks ? [] : [frame, ...held, ...locks])
      if (endsInMs) this.#notices.push({ fencingToken, stated: timestamp + endsInMs, endsAt: this.world.now + endsInMs });
  }

  /** When the notice of this end is over for the page; `Infinity` if it got none. */
  noticeEndsAt(fencingToken, end) {
    const heard = this.#notices.filter((notice) => notice.fencingToken === fencingToken && Math.abs(notice.stated - end) < 1);
    return Math.min(...heard.map(({ endsAt }) => endsAt));
  }

  /** The acquires of handles and of `keepLock` that have got this grant. */
  acquiresOf(fencingToken) {
    return this.#holdsOfPages.filter((hold) => hold.fencingToken === fencingToken);
  }

  isHandingOver({ channel, lockName }) {
    return [...this.#handOvers.values()].some((frame) => frame.channel === channel && frame.lockName === lockName);
  }
}
