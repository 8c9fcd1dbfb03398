// SPDX-License-Identifier: Apache-2.0
/**
 * Gets the app's pending calls to the service before the client goes. A logout gives them some time to take their turns and to be retried.
 * After that time, or when the page is left, whatever is still waiting leaves at once, in its order.
 *
 * An acquire is of no use to a client that goes, so it is sent only for the sake of a later call for its lock, such as a guarded write.
 * @format
 */
import { startTimer } from "../base/clock.js";
import { UNAVAILABLE, refusal } from "../base/errors.js";
/** @import { Request } from "./requests.js" */

/** The changes that outlast the session, and that are retried if the service throttles them. */
const IS_LASTING = /^(set|remove|revoke|commit)Lock$|(Waiter|Channel)$/;

/**
 * @param {object} requests
 * @param {() => Request[]} requests.all
 * @param {(request: Request) => void} requests.transmit
 * @param {(request: Request, reason: string, isSessionOver: boolean) => void} requests.abandon
 * @param {ReturnType<typeof import("./lock-order.js").createLockOrder>} order
 */
export function createLastCalls({ all, transmit, abandon }, order) {
  /** @type {(() => void) | undefined} */
  let onFlushed;

  const isAcquire = (/** @type {Request} */ { op }) => op === "acquireLock";
  const isWaiting = (/** @type {Request} */ request) => !request.sends || !!request.backoff || order.isPostponed(request);
  const isNeeded = (/** @type {Request} */ request) => !isAcquire(request) || order.after(request).some((later) => !isAcquire(later));

  /** @param {Request} request */
  function delaysLogout(request) {
    const hasCaller = !request.isAbandoned && !request.isPatient;
    return hasCaller && (isWaiting(request) || IS_LASTING.test(request.op));
  }

  function flush() {
    for (const request of all().filter(isNeeded)) {
      request.isFlushed = true;
      if (!isWaiting(request)) continue;
      clearTimeout(request.backoff);
      transmit(request);
    }
    const tell = onFlushed;
    onFlushed = undefined;
    tell?.();
  }

  return {
    flush,

    /** Fails all acquires, because the client logs out. */
    endAcquires() {
      for (const request of all().filter(isAcquire)) {
        if (!isWaiting(request) || !isNeeded(request)) abandon(request, "logged out", true);
        request.isAbandoned = true;
        request.reject(refusal(request.op, UNAVAILABLE, "logged out"));
      }
    },

    /**
     * Calls `next` once the pending calls are answered or flushed. It does so synchronously, because the page may be about to end.
     * @param {number} waitMsMax
     * @param {() => void} next
     */
    afterPending(waitMsMax, next) {
      const timer = startTimer(flush, waitMsMax);
      const finish = () => {
        clearTimeout(timer);
        next();
      };
      onFlushed = finish;
      const outcomes = all()
        .filter(delaysLogout)
        .map(({ promise }) => promise);
      if (outcomes.length) Promise.allSettled(outcomes).then(() => onFlushed === finish && flush());
      else flush();
    },
  };
}
