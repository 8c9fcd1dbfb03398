// SPDX-License-Identifier: Apache-2.0
/**
 * When a client tries another node (protocol/sessions.md#failover). It opens a spare socket beside the one that it has, so a node that was
 * only slow costs nothing. The Java client has the same rule in `Failover`.
 *
 * | state | what happens | next state |
 * | --- | --- | --- |
 * | SERVED | a grant has half of its validity left, or the node has not served the session for too long | OVERDUE: a spare opens |
 * | OVERDUE | the node catches up | SERVED: the spare closes |
 * | OVERDUE | the spare has been open for `GRACE_MS` | COMMITTED: it logs in |
 * | OVERDUE, COMMITTED | the spare fails, or takes too long | the same, with another spare |
 * | any | a login is answered | SERVED |
 *
 * There is no way back from COMMITTED: a login that was sent can take the session at any time, until a later one has succeeded.
 */
import { now, since, startTimer } from "../base/clock.js";
/** @import { Json, Timer, WireLoginReply } from "../base/internal.js" */

/** A heartbeat may be this late for a client that has or wants a lock. No client leaves a node sooner after its login. */
const LATE_MS = 2500;
/** A node that wakes from a stall accepts the spare and catches up at the same moment. It needs no login then. */
const GRACE_MS = 250;
/** The time between two attempts: the least, the most on a slow line or in a crowd, and the most in a long outage. */
const STEP_MS = 500;
const SLOW_STEP_MS = 2000;
const OUTAGE_STEP_MS = 10_000;
/** A move that takes longer has met an outage. */
const MOVE_MS = 5000;
const STEPS_PER_LOGIN = 4;
/** For a name lookup, TCP, TLS and the upgrade. */
const ROUND_TRIPS_PER_STEP = 5;
/** Frames change the grants. They are looked at this much later, once for all frames. */
const REVIEW_MS = 1000;

/**
 * @typedef {object} Stakes
 * @property {() => number} halfValidAt when the first grant has only half of its validity left
 * @property {() => number} validUntil when the first grant ends
 * @property {() => boolean} hasLocks whether the client has or wants a lock
 * @property {() => void} askForProofs asks the shards about the grants that are running out
 * @property {() => number} roundTripMs
 *
 * @param {Stakes} stakes
 * @param {{ urls: string[], isLoggedIn: () => boolean, openSpare: () => void, closeSpare: () => void }} connection
 */
export function createFailover(stakes, { urls, isLoggedIn, openSpare, closeSpare }) {
  const { halfValidAt, validUntil, hasLocks, askForProofs, roundTripMs } = stakes;
  let login = { at: 0, tookMs: 0, heartbeatMs: 0, offlineAfterMs: 0 };
  let spreadMs = 0;
  /** A random part of that, for which a client without locks lets the others go first. */
  let yieldMs = 0;
  let hasQuorum = true;
  /** The latest heartbeat with a quorum, or the login. */
  let quorumAt = 0;
  /** The same, or a later frame: on a slow line, the next heartbeat may be queued behind many others. */
  let servedAt = 0;
  let isCommitted = false;
  let overdueSince = Infinity;
  let attemptAt = 0;
  let isOpening = false;
  /** The longest time for which a socket of this move has failed to open, 0 if none has hung. */
  let hungMs = 0;
  let nextAttemptAt = 0;
  /** Sends the login of the open spare. @type {(() => void) | undefined} */
  let logIn;
  let reviewAt = Infinity;
  /** @type {Timer} */
  let timer;

  const dueAt = () => {
    if (!isLoggedIn()) return halfValidAt();
    if (isCommitted) return -Infinity;
    const patienceMs = hasLocks() ? login.heartbeatMs + LATE_MS : login.offlineAfterMs + yieldMs;
    return Math.max(login.at + LATE_MS, Math.min(halfValidAt(), servedAt + patienceMs));
  };

  const stepMs = () => {
    // Either measurement may have met a stall. A waiter that has had no reply yet knows only the first.
    const lineMs = Math.min(2 * login.tookMs, ROUND_TRIPS_PER_STEP * roundTripMs() || Infinity);
    const slowMs = hasLocks() ? Math.min(SLOW_STEP_MS, Math.max(lineMs, spreadMs / 2)) : SLOW_STEP_MS;
    return Math.max(STEP_MS, slowMs, Math.min(OUTAGE_STEP_MS, (since(overdueSince) - MOVE_MS) / 2));
  };

  /**
   * After a socket has hung, the client may be on a slower line than it has measured, so its attempts grow. The socket may as well have met
   * a dead node. Only the first long attempt may therefore take more than half of the time until a grant ends or the session goes offline.
   */
  const grownMs = () => {
    if (hungMs < SLOW_STEP_MS) return hungMs && SLOW_STEP_MS;
    const leftMs = Math.min(validUntil(), isLoggedIn() ? servedAt + login.offlineAfterMs : Infinity) - now();
    return Math.min(OUTAGE_STEP_MS, 2 * hungMs, leftMs / 2);
  };

  const stop = () => {
    clearTimeout(timer);
    reviewAt = Infinity;
  };

  const reviewBy = (/** @type {number} */ moment) => {
    if (moment >= reviewAt) return;
    stop();
    reviewAt = moment;
    timer = startTimer(review, Math.ceil(moment - now()));
  };

  /** @param {number} ms @param {() => void} [thenLogIn] without it, another spare follows */
  const wait = (ms, thenLogIn) => {
    logIn = thenLogIn;
    nextAttemptAt = now() + ms;
    reviewBy(nextAttemptAt);
  };

  const endMove = () => {
    overdueSince = Infinity;
    isOpening = false;
    hungMs = 0;
  };

  function review() {
    stop();
    const moment = dueAt();
    if (now() < moment) {
      nextAttemptAt = Math.min(nextAttemptAt, overdueSince);
      endMove();
      logIn = undefined;
      closeSpare();
      return reviewBy(moment);
    }
    overdueSince = Math.min(overdueSince, now());
    if (now() < nextAttemptAt) return reviewBy(nextAttemptAt);
    if (isOpening) hungMs = Math.max(hungMs, since(attemptAt));
    (logIn ?? openSpare)();
  }

  const reviewSoon = () => reviewBy(now() + REVIEW_MS);

  return {
    stop,
    reviewSoon,
    spreadMs: () => spreadMs,
    /** Whether a login was sent beside the connection. */
    isCommitted: () => isCommitted && isLoggedIn(),

    /** A socket begins to open. Behind a single URL it may well reach the failed node again, so it gets less time. */
    onAttempt() {
      attemptAt = now();
      isOpening = true;
      wait(Math.max(Math.min(2, urls.length) * stepMs(), grownMs()));
    },

    /** The login waits for its token, which another socket would not get sooner. */
    onOpen() {
      isOpening = false;
      wait(STEPS_PER_LOGIN * SLOW_STEP_MS);
    },

    onSpareFailed() {
      isOpening = false;
      wait(stepMs() - since(attemptAt));
    },

    /** After a stall or an election, the old node can answer a question sooner than its heartbeats prove anything. */
    onSpareReady(/** @type {() => void} */ sendLogin) {
      if (isLoggedIn()) askForProofs();
      wait(GRACE_MS, sendLogin);
    },

    onLoginSent() {
      isCommitted = true;
      wait(STEPS_PER_LOGIN * stepMs());
    },

    onLogin(/** @type {WireLoginReply} */ { heartbeatMs, offlineAfterMs }, /** @type {number} */ startedAt) {
      login = { at: now(), tookMs: since(startedAt), heartbeatMs, offlineAfterMs };
      quorumAt = servedAt = now();
      hasQuorum = true;
      isCommitted = false;
      endMove();
      wait(REVIEW_MS);
    },

    onFrame(/** @type {Json} */ frame) {
      if (frame.event === "heartbeat") {
        ({ quorum: hasQuorum, spreadMs = 0 } = frame);
        if (hasQuorum) [quorumAt, yieldMs] = [now(), spreadMs && spreadMs * Math.random()];
      }
      servedAt = hasQuorum ? now() : quorumAt;
      reviewSoon();
    },
  };
}
