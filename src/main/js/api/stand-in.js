// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a place in the service's queue for an exclusive Web Locks request (the *writer*) while it waits for shared requests of its own page
 * (the *readers*).
 *
 * The service does not let a session wait for a lock that it holds in shared mode, so readers of other pages would overtake that writer. A
 * second session of the same user, the *stand-in*, waits instead. Once the stand-in has the lock, the writer moves the lock to its own
 * session. If the stand-in fails, the writer simply asks for the lock when its turn in the page comes.
 */
import { startTimer } from "../base/clock.js";
import { deferred, ignore } from "../base/promises.js";
import { WEB_LOCK } from "../locks/claim-policies.js";
import { isQueued, isShared } from "../locks/claim.js";
import { blockerOf } from "../locks/lock-turns.js";
import { createSession } from "../session/session.js";
import { createLockApi } from "./lock-api.js";
/** @import { ClaimOptions, Settings, Timer } from "../base/internal.js" */
/** @import { Claim } from "../locks/claim.js" */
/** @import { Grant } from "../rtm-locks.js" */
/** @import { Session } from "../session/session.js" */

/**
 * The take-over options with which the page's own session takes the lock from the stand-in (the second session that has waited for it). The
 * stand-in releases as soon as it is notified. The notice period matters only if another tab of the user has got the lock meanwhile.
 */
const MOVE = { own: true, noticeSeconds: 60 };
/** The second session logs out when it has not been needed for this long. */
const IDLE_MS = 10_000;

/** @param {Claim} claim */
const waitsForOwnReaders = (claim) => {
  const before = claim.locks[0]?.claims.slice(0, claim.locks[0].claims.indexOf(claim)) ?? [];
  return !isShared(claim) && isQueued(claim) && before.length > 0 && before.every(isShared);
};

/** @param {Session} own @param {Settings} settings */
export function createStandIn({ claims, listeners, token, isOnline }, settings) {
  /** @type {{ session: Session, runTask: import("./lock-api.js").LockApi["runTask"] } | undefined} */
  let second;
  /**
   * One promise for each acquire that the second session has just started. It resolves when the service has queued, granted or refused the
   * acquire.
   * @type {Set<Promise<void>>}
   */
  const arrivals = new Set();
  /** For each lock that the second session holds, the function that releases it, by fencing token. @type {Map<number, () => void>} */
  const grants = new Map();
  let places = 0;
  /** @type {Timer} */
  let timer;

  const close = () => {
    clearTimeout(timer);
    listeners.logout.delete(close);
    second?.session.logout();
    return (second = undefined);
  };

  const open = () => {
    /** Closes the second session when it loses its connection. Reconnecting would double the client's attempts during an outage. */
    const giveUp = () => {
      if (second?.session !== session) return;
      session.connection.close({ state: "FAILED", reason: "the connection is lost" });
      close();
    };
    const onEvent = (/** @type {string} */ type, /** @type {unknown} */ event) => {
      if (type === "lockEnding") grants.get(/** @type {Grant} */ (event).fencingToken)?.();
      if (type === "linkState" && !session.isOnline()) queueMicrotask(giveUp);
    };
    const session = createSession({ ...settings, urls: [...settings.urls], token: token(), onFrame: undefined, isStandIn: true }, onEvent);
    listeners.logout.add(close);
    return { session, runTask: createLockApi(session).runTask };
  };

  /** @param {Claim} claim @param {ClaimOptions} options @param {AbortController} dismissal */
  const standIn = async (claim, { ttl, onWaiting }, dismissal) => {
    const { signal } = dismissal;
    /** @type {import("../base/promises.js").Deferred<void>} */
    const arrival = deferred();

    /** @type {ClaimOptions["onWaiting"]} */
    const onPlace = (place) => {
      arrival.resolve();
      if (!isQueued(claim)) return dismissal.abort();
      claims.defer(claim);
      onWaiting?.(place);
    };

    const offer = (/** @type {Grant} */ { fencingToken, signal: ended }) => new Promise((resolve) => {
      const end = () => resolve(grants.delete(fencingToken));
      arrival.resolve();
      // The second session now holds the lock on behalf of `claim`. Release it if `claim` no longer needs it, or is still behind shared
      // requests of this page. Those requests may be waiting for this very lock at the service, so keeping it could deadlock.
      if (signal.aborted || !isQueued(claim) || blockerOf(claim)) return end();
      grants.set(fencingToken, end);
      for (const each of [signal, ended]) each.addEventListener("abort", end);
      claims.proceed(claim, MOVE);
    });

    places++;
    clearTimeout(timer);
    arrivals.add(arrival.promise);
    arrival.promise.then(() => arrivals.delete(arrival.promise));
    second ??= open();
    const options = { ...claim.request.refs[0], create: true, retry: true, ttl, signal, onWaiting: onPlace };
    await second.runTask(options, offer, { policy: WEB_LOCK }).catch(ignore);
    arrival.resolve();
    if (isQueued(claim)) claims.proceed(claim);
    if (--places === 0 && second) timer = startTimer(close, IDLE_MS);
  };

  return {
    /** Returns a promise that resolves when the service has received all acquires of the second session, or nothing if it already has. */
    arrivals: () => (arrivals.size ? Promise.all(arrivals) : undefined),

    /**
     * If this is an exclusive claim that is queued behind shared claims of the same page, lets a second session (the stand-in) wait in the
     * service's queue on its behalf, so that other pages cannot overtake it.
     * @param {Claim} claim already passed to `claims.begin` @param {ClaimOptions} options
     * @returns {() => void} ends the stand-in; call it when the claim has the lock or has ended
     */
    keepPlace(claim, options) {
      if (!waitsForOwnReaders(claim) || !isOnline()) return ignore;
      const dismissal = new AbortController();
      standIn(claim, options, dismissal);
      return () => dismissal.abort();
    },
  };
}

/** @typedef {ReturnType<typeof createStandIn>} StandIn */
