// SPDX-License-Identifier: Apache-2.0
/**
 * Decides when a client tries another node (protocol/sessions.md#failover). The client opens a spare socket beside its current one, so it
 * loses nothing if the node was only slow. The Java client has the same rule in `Failover`, whose comment also lists the timeouts.
 *
 * | state | what happens | next state |
 * | --- | --- | --- |
 * | SERVED | a grant has half of its validity left, or the node has been silent or without quorum too long | OVERDUE: a spare opens |
 * | SERVED | the page is online again, and its socket stays silent after a `ping` | OVERDUE: a spare opens |
 * | OVERDUE | the node catches up | SERVED: the spare closes |
 * | OVERDUE | the spare has been open for `GRACE_MS` | COMMITTED: it logs in |
 * | OVERDUE, COMMITTED | the spare fails, or takes too long | the same, with another spare |
 * | any | a login is answered | SERVED |
 *
 * COMMITTED cannot be undone: a login that has been sent may still arrive and move the session to the other node, until a later login has
 * succeeded.
 */
import { now, since, startTimer } from "../base/clock.js";
/** @import { Json, Timer, WireLoginReply } from "../base/internal.js" */

/**
 * A client that has or wants a lock tries another node once a heartbeat is this late. It is also the minimum time that any client stays at
 * a node after its login.
 */
const HEARTBEAT_LATE_MS = 2500;
/**
 * How long the spare (the second socket, opened for failover) waits before it logs in. If the current node had only stalled, its delayed
 * frames may arrive just as the spare opens, and the session then need not move.
 */
const GRACE_MS = 250;
/**
 * How long a socket that is being tested may stay silent, in addition to a round trip. A socket that is merely slow is still kept, because
 * its reply needs one round trip and the spare needs several.
 */
const SOCKET_TEST_MS = 1000;
/** The minimum of the base timeout, from which the timeouts for opening a socket and for logging in are derived. */
const BASE_TIMEOUT_MS = 500;
/** The maximum of the base timeout on a slow network or at a busy node. */
const SLOW_TIMEOUT_MS = 2000;
/** The maximum of the base timeout in a long outage. */
const OUTAGE_TIMEOUT_MS = 10_000;
/** If a failover takes longer than this, the client assumes an outage. */
const OUTAGE_AFTER_MS = 5000;
const LOGIN_TIMEOUT_FACTOR = 4;
/** The round trips that an attempt needs for the name lookup, TCP, TLS and the upgrade. */
const ROUND_TRIPS_PER_TIMEOUT = 5;
/**
 * How long after a frame the client recomputes when to fail over, because the frame may have changed its grants. One check covers all
 * frames that arrive in that time.
 */
const CHECK_DELAY_MS = 1000;

/**
 * What the failover needs from the session.
 * @typedef {object} FailoverSession
 * @property {() => number} halfValidAt when the first grant has only half of its validity left
 * @property {() => number} validUntil when the first grant ends
 * @property {() => boolean} hasLocks whether the client has or wants a lock
 * @property {() => void} confirmGrants asks the shards about the grants that are running out
 * @property {() => number} roundTripMs
 *
 * @param {FailoverSession} session
 * @param {{ urls: string[], isLoggedIn: () => boolean, openSpare: () => void, closeSpare: () => void }} connection
 */
export function createFailover(session, { urls, isLoggedIn, openSpare, closeSpare }) {
  const { halfValidAt, validUntil, hasLocks, confirmGrants, roundTripMs } = session;
  let login = { at: 0, tookMs: 0, heartbeatMs: 0, offlineAfterMs: 0 };
  /** The window over which a node with many clients wants them to spread their reconnects, from its latest heartbeat. */
  let spreadMs = 0;
  /** A random delay of up to `spreadMs`. A client without locks waits this much longer, so that owners and waiters move first. */
  let jitterMs = 0;
  let hasQuorum = true;
  /** The time of the latest heartbeat in which the node reported a quorum, or of the login. */
  let quorumAt = 0;
  /**
   * The node's latest sign of life. While it has a quorum, any frame counts, because on a slow network the next heartbeat may be queued
   * behind many other frames.
   */
  let signOfLifeAt = 0;
  let isCommitted = false;
  let overdueSince = Infinity;
  let attemptAt = 0;
  let isOpening = false;
  /** The longest time that a socket of the current failover has spent opening without success, or 0 if none has hung. */
  let hungMs = 0;
  let nextAttemptAt = 0;
  /** Set while the spare socket is open and waiting to log in. Calling it sends the login. @type {(() => void) | undefined} */
  let pendingLogin;
  /** Set while the socket is being tested. @type {{ silentSince: number } | undefined} */
  let socketTest;
  let checkAt = Infinity;
  /** @type {Timer} */
  let timer;

  /**
   * The time this many heartbeat intervals after the node's latest sign of life; never, unless the client has or wants a lock. A
   * disconnected waiter keeps its place for a ttl that it does not know, so it assumes the default ttl, which is two intervals.
   * @param {number} heartbeats
   */
  const afterSignOfLife = (heartbeats) => (login.heartbeatMs && hasLocks() ? signOfLifeAt + heartbeats * login.heartbeatMs : Infinity);

  /** When the node becomes overdue, so that a spare must be opened. */
  const overdueAt = () => {
    if (!isLoggedIn()) return Math.min(halfValidAt(), afterSignOfLife(1));
    if (isCommitted) return -Infinity;
    const silenceMsMax = hasLocks() ? login.heartbeatMs + HEARTBEAT_LATE_MS : login.offlineAfterMs + jitterMs;
    const testFailsAt = socketTest ? socketTest.silentSince + SOCKET_TEST_MS + roundTripMs() : Infinity;
    return Math.max(login.at + HEARTBEAT_LATE_MS, Math.min(halfValidAt(), signOfLifeAt + silenceMsMax, testFailsAt));
  };

  /** @param {number} connectFraction the fraction of the estimated time to connect that the timeout has to cover */
  const baseTimeoutMs = (connectFraction = 1) => {
    // Estimate the time to connect from the last login and from a recent round trip. Either may include a stall, so take the lower
    // estimate. Before the first reply, only the login's duration is known, and the round trip is 0.
    const roundTripsMs = ROUND_TRIPS_PER_TIMEOUT * roundTripMs();
    const connectMs = Math.min(SLOW_TIMEOUT_MS, 2 * login.tookMs, roundTripsMs || Infinity);
    const slowMs = hasLocks() ? Math.min(SLOW_TIMEOUT_MS, Math.max(connectFraction * connectMs, spreadMs / 2)) : SLOW_TIMEOUT_MS;
    const outageMs = since(overdueSince) - OUTAGE_AFTER_MS;
    return Math.max(BASE_TIMEOUT_MS, slowMs, Math.min(OUTAGE_TIMEOUT_MS, outageMs / 2));
  };

  /**
   * The minimum time to allow for opening a socket after an earlier one has hung, or 0 if none has. It starts at `SLOW_TIMEOUT_MS` and then
   * doubles, because the network may be slower than measured. The doubled time is capped at half of the time until a grant or wait ends
   * or the session goes offline, which leaves time for another attempt if this one reaches a dead node.
   */
  const backoffTimeoutMs = () => {
    if (hungMs === 0) return 0;
    if (hungMs < SLOW_TIMEOUT_MS) return SLOW_TIMEOUT_MS;
    const placeLostAt = afterSignOfLife(2) > now() ? afterSignOfLife(2) : Infinity;
    const leftMs = Math.min(validUntil(), isLoggedIn() ? signOfLifeAt + login.offlineAfterMs : placeLostAt) - now();
    return Math.min(OUTAGE_TIMEOUT_MS, 2 * hungMs, leftMs / 2);
  };

  const stop = () => {
    clearTimeout(timer);
    checkAt = Infinity;
  };

  /** Makes sure that `check` runs no later than this moment. */
  const checkBy = (/** @type {number} */ moment) => {
    if (moment >= checkAt) return;
    stop();
    checkAt = moment;
    timer = startTimer(check, Math.ceil(moment - now()));
  };

  /** @param {number} ms @param {() => void} [sendLogin] runs after the delay; by default, another spare is opened */
  const scheduleAttempt = (ms, sendLogin) => {
    pendingLogin = sendLogin;
    nextAttemptAt = now() + ms;
    checkBy(nextAttemptAt);
  };

  const endFailover = () => {
    overdueSince = Infinity;
    isOpening = false;
    hungMs = 0;
  };

  /** Closes the spare if the node is not overdue. Otherwise takes the next step when it is due: opens a spare, or logs in on it. */
  function check() {
    stop();
    const moment = overdueAt();
    if (now() < moment) {
      // If this ends a failover, the timeout of its spare must not delay the next one.
      nextAttemptAt = Math.min(nextAttemptAt, overdueSince);
      endFailover();
      pendingLogin = undefined;
      closeSpare();
      return checkBy(moment);
    }
    overdueSince = Math.min(overdueSince, now());
    if (now() < nextAttemptAt) return checkBy(nextAttemptAt);
    if (isOpening) hungMs = Math.max(hungMs, since(attemptAt));
    if (pendingLogin) pendingLogin();
    else openSpare();
  }

  const checkSoon = () => checkBy(now() + CHECK_DELAY_MS);

  return {
    stop,
    checkSoon,
    spreadMs: () => spreadMs,
    /**
     * Whether a login has been sent on a second socket while the current one is still logged in, so that the session may move at any time.
     */
    isCommitted: () => isCommitted && isLoggedIn(),

    /**
     * Tests the socket after a change of network, which can leave it open but dead. Only the reply passes the test. Other frames just
     * restart its timeout, because they may have arrived before the change.
     * @param {Promise<unknown>} reply of a request that has just been sent
     */
    testSocket(reply) {
      const test = { silentSince: socketTest?.silentSince ?? now() };
      const endTest = () => {
        if (socketTest === test) socketTest = undefined;
      };
      socketTest = test;
      reply.then(endTest, endTest);
      checkSoon();
    },

    /**
     * Called when a socket begins to open, and schedules the next attempt. With a single URL, that attempt comes sooner, because this
     * socket is likely to reach the failed node again.
     */
    onAttempt() {
      attemptAt = now();
      isOpening = true;
      const factor = Math.min(2, urls.length);
      scheduleAttempt(Math.max(factor * baseTimeoutMs(), backoffTimeoutMs()));
    },

    /**
     * Called when a socket has opened. Postpones the next attempt generously, because the login may have to wait for the app's `getToken`,
     * and another socket would not speed that up.
     */
    onOpen() {
      isOpening = false;
      scheduleAttempt(LOGIN_TIMEOUT_FACTOR * SLOW_TIMEOUT_MS);
    },

    onSpareFailed() {
      isOpening = false;
      scheduleAttempt(baseTimeoutMs() - since(attemptAt));
    },

    /**
     * Called when the spare socket is ready to log in. First asks the current node to confirm the grants. If that node has just recovered
     * from a stall or an election, its reply extends them sooner than a heartbeat would, and the session need not move.
     */
    onSpareReady(/** @type {() => void} */ sendLogin) {
      if (isLoggedIn()) confirmGrants();
      scheduleAttempt(GRACE_MS, sendLogin);
    },

    /**
     * Starts the timeout for the login. For a client without a grant, a slow network lengthens it only half as much, so that a waiter has
     * time to try two frozen nodes before it loses its place in the queue.
     */
    onLoginSent() {
      isCommitted = true;
      const hasGrant = validUntil() < Infinity;
      scheduleAttempt(LOGIN_TIMEOUT_FACTOR * baseTimeoutMs(hasGrant ? 1 : 1 / 2));
    },

    onLogin(/** @type {WireLoginReply} */ { heartbeatMs, offlineAfterMs }, /** @type {number} */ startedAt) {
      login = { at: now(), tookMs: since(startedAt), heartbeatMs, offlineAfterMs };
      quorumAt = signOfLifeAt = now();
      hasQuorum = true;
      isCommitted = false;
      socketTest = undefined;
      endFailover();
      scheduleAttempt(CHECK_DELAY_MS);
    },

    onFrame(/** @type {Json} */ frame) {
      if (frame.event === "heartbeat") {
        hasQuorum = frame.quorum;
        spreadMs = frame.spreadMs ?? 0;
        if (hasQuorum) {
          quorumAt = now();
          jitterMs = spreadMs ? spreadMs * Math.random() : 0;
        }
      }
      signOfLifeAt = hasQuorum ? now() : quorumAt;
      if (socketTest) socketTest.silentSince = now();
      checkSoon();
    },
  };
}
