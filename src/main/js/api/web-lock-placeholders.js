// SPDX-License-Identifier: Apache-2.0
/**
 * Keeps a place in the service's queue for an exclusive Web Locks request, while it waits for
 * shared requests of its own page.
 *
 * The service does not let a session wait for a lock that it holds in shared mode, so shared
 * requests of other pages would overtake the exclusive one. A second session of the same user
 * therefore sends a placeholder request. Once that is granted, the real request moves the lock to
 * its own session. If the placeholder fails, the real request simply asks when its turn has come.
 * @format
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
/** @import { LockApi } from "./lock-api.js" */

/**
 * The take-over with which the page's own session takes the lock from the second one, which
 * releases it as soon as it is notified. The notice period matters only if another tab of the user
 * has got the lock meanwhile.
 */
const MOVE = { own: true, noticeSeconds: 60 };
/** The second session logs out when it has not been needed for this long. */
const IDLE_MS = 10_000;

/** @param {Claim} claim */
const isExclusive = (claim) => !isShared(claim);

/** @param {Claim} claim */
function isBehindOnlySharedClaims(claim) {
  if (isShared(claim) || !isQueued(claim)) return false;
  const { claims } = claim.locks[0];
  return claims.find() !== claim && claims.find(isExclusive) === claim;
}

/** @param {Session} own @param {Settings} settings */
export function createPlaceholders({ claims, listeners, token, isOnline }, settings) {
  /** @type {{ session: Session, runTask: LockApi["runTask"] } | undefined} */
  let second;
  /**
   * One promise for each placeholder that has just been sent. It resolves when the service has
   * queued, granted or refused it.
   * @type {Set<Promise<void>>}
   */
  const arrivals = new Set();
  /**
   * For each lock that the second session holds, the function that releases it, by fencing token.
   * @type {Map<number, () => void>}
   */
  const grants = new Map();
  let placeholderCount = 0;
  /** @type {Timer} */
  let idleTimer;

  /** @returns {undefined} so that the logout of the page's own session does not wait for this */
  function close() {
    clearTimeout(idleTimer);
    listeners.logout.delete(close);
    second?.session.logout();
    second = undefined;
  }

  function open() {
    /** Reconnecting the second session would double the client's attempts during an outage. */
    const giveUp = () => {
      if (second?.session !== session) return;
      session.connection.close({ state: "FAILED", reason: "the connection is lost" });
      close();
    };
    /** @param {string} type @param {unknown} event */
    const onEvent = (type, event) => {
      if (type === "lockEnding") grants.get(/** @type {Grant} */ (event).fencingToken)?.();
      if (type === "linkState" && !session.isOnline()) queueMicrotask(giveUp);
    };
    const session = createSession(
      {
        ...settings,
        urls: [...settings.urls],
        token: token(),
        onFrame: undefined,
        isPlaceholder: true,
      },
      onEvent,
    );
    listeners.logout.add(close);
    return { session, runTask: createLockApi(session).runTask };
  }

  /** @param {Claim} claim @param {AbortController} dismissal */
  async function runPlaceholder(claim, dismissal) {
    const { signal } = dismissal;
    const { options, refs } = claim.request;
    const { ttl, onWaiting: tellApp } = options;
    /** @type {import("../base/promises.js").Deferred<void>} */
    const arrival = deferred();

    /** @type {ClaimOptions["onWaiting"]} */
    const onWaiting = (place) => {
      arrival.resolve();
      if (!isQueued(claim)) return dismissal.abort();
      claims.defer(claim);
      tellApp?.(place);
    };

    /** Holds the lock until the claim takes it over. @param {Grant} grant */
    const hold = (grant) =>
      new Promise((resolve) => {
        const release = () => resolve(grants.delete(grant.fencingToken));
        arrival.resolve();
        const isNeeded = !signal.aborted && isQueued(claim);
        // If shared requests of this page are still ahead of the claim, they may be waiting for
        // this very lock at the service, so keeping it could deadlock.
        if (!isNeeded || blockerOf(claim)) return release();
        grants.set(grant.fencingToken, release);
        for (const each of [signal, grant.signal]) each.addEventListener("abort", release);
        claims.proceed(claim, MOVE);
      });

    placeholderCount++;
    clearTimeout(idleTimer);
    arrivals.add(arrival.promise);
    arrival.promise.then(() => arrivals.delete(arrival.promise));
    second ??= open();
    const placeholder = { ...refs[0], create: true, retry: true, ttl, signal, onWaiting };
    await second.runTask(placeholder, hold, { policy: WEB_LOCK }).catch(ignore);

    arrival.resolve();
    if (isQueued(claim)) claims.proceed(claim);
    placeholderCount--;
    if (second && !placeholderCount) idleTimer = startTimer(close, IDLE_MS);
  }

  return {
    /** Resolves when the service has received all placeholders; nothing if it already has. */
    arrivals: () => (arrivals.size ? Promise.all(arrivals) : undefined),

    /**
     * Sends a placeholder for this claim, if it needs one.
     * @param {Claim} claim already passed to `claims.begin`
     * @returns {() => void} ends the placeholder; call it when the claim has the lock or has ended
     */
    keepPlace(claim) {
      if (!isBehindOnlySharedClaims(claim) || !isOnline()) return ignore;
      const dismissal = new AbortController();
      runPlaceholder(claim, dismissal);
      return () => dismissal.abort();
    },
  };
}

/** @typedef {ReturnType<typeof createPlaceholders>} Placeholders */
