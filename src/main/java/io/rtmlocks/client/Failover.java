// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a client tries another node (protocol/sessions.md#failover). The client opens a spare socket, and keeps its current one
 * open, so that it can stay if the node was only slow. The browser SDK has the same rule in {@code failover.js}.
 *
 * <pre>
 * state              | input                                           | next state
 * -------------------+-------------------------------------------------+-----------------------------
 * SERVED             | a grant has half of its validity left, or the   | OVERDUE: a spare opens
 *                    |   node has not served the session for too long  |
 * OVERDUE            | the node catches up                             | SERVED: the spare closes
 * OVERDUE            | the spare has been open for GRACE_MILLIS        | COMMITTED: the spare logs in
 * OVERDUE, COMMITTED | the spare fails, or takes too long              | the same, with another spare
 * any                | a login is answered                             | SERVED
 * </pre>
 *
 * <p>Opening a socket may take once or twice the base timeout, and logging in four times as long as that timeout. It depends on the
 * situation:
 *
 * <pre>
 * situation                                | base timeout
 * -----------------------------------------+---------------------------------------------------------------
 * normally                                 | 0.5 s
 * on a slow network                        | twice the time that connecting and logging in took, or five
 *                                          |   round trips of a request if that is less; at most 2 s
 * at a node with many clients              | half of the spreadMs in the node's heartbeats; at most 2 s
 * the client neither owns nor wants a lock | 2 s
 * after 5 s of failed attempts             | grows gradually to 10 s
 * </pre>
 *
 * <p>For a client without a grant, a slow network stretches the timeout of a login only half as much, so that a waiter can try two frozen
 * nodes and keep its place.
 *
 * <p>A device that has just switched from Wi-Fi to a mobile network might need longer to connect than the timeout allows. After one spare
 * has failed to open in time, the client therefore gives the next ones at least 2 s. If one of those times out too, the timeout keeps
 * doubling as far as {@link #backoffTimeoutMillis} allows. With the default ttl, an owner keeps its grant on a new network with round trips
 * of up to 600 ms, or about 300 ms if the first 2 s attempt is wasted on a dead node.
 *
 * <p>The default ttl leaves an owner time for about nine attempts if they are refused, five if the connection never opens, or three if the
 * login hangs. Over the HTTP transport, an attempt that reaches a dead machine hangs at the login.
 *
 * <p>Once COMMITTED, the client cannot stay on its old connection, even if the old node recovers. The spare's login may still arrive and
 * move the session at any time, until a later login has succeeded. Confined to the event loop.
 */
final class Failover {
    static final long NEVER = Long.MAX_VALUE;

    /**
     * How late a heartbeat may be before a client that owns or wants a lock tries another node. Also the minimum time between a login and
     * the next failover.
     */
    private static final long HEARTBEAT_LATE_MILLIS = 2_500;

    /**
     * The delay between opening the spare and logging in on it. A node that recovers from a stall accepts the spare and answers on the old
     * socket at about the same time, which makes the login unnecessary.
     */
    private static final long GRACE_MILLIS = 250;

    // The base timeout: its minimum, its maximum on a slow network or a busy node, and its maximum in a long outage.
    private static final long BASE_TIMEOUT_MILLIS = 500;
    private static final long SLOW_TIMEOUT_MILLIS = 2_000;
    private static final long OUTAGE_TIMEOUT_MILLIS = 10_000;

    /** A failover that takes longer than this is treated as an outage, and its attempts become less frequent. */
    private static final long OUTAGE_AFTER_MILLIS = 5_000;

    private static final int LOGIN_TIMEOUT_FACTOR = 4;

    /** The round trips needed to open a socket: for the DNS lookup, TCP, TLS and the WebSocket upgrade. */
    private static final int ROUND_TRIPS_PER_TIMEOUT = 5;

    /** Any frame can change when a failover is due. That time is recomputed after this delay, so that many frames cause one check. */
    private static final long CHECK_DELAY_MILLIS = 1_000;

    private record Login(long atMillis, long tookMillis, long heartbeatMillis, long offlineAfterMillis) {}

    private final EventLoop loop;
    private final SessionProtocol session;
    private final Connection connection;
    private Login login = new Login(0, 0, 0, 0);
    private long spreadMillis;

    /** A random delay below {@code spreadMillis}. A client without locks adds it to its failover time, so that owners move first. */
    private long jitterMillis;

    private boolean hasQuorum;

    /** The time of the latest heartbeat that reported a quorum, or else of the login. */
    private long quorumMillis;

    /**
     * The time of the node's latest sign of life. While it has a quorum, any frame counts, because on a slow network the next
     * heartbeat may be queued behind many other frames.
     */
    private long signOfLifeMillis;

    private boolean isCommitted;
    private long overdueSinceMillis = NEVER;
    private long attemptMillis;
    private boolean isOpening;

    /** The longest time that a socket has spent trying to open before it timed out during this failover; 0 if none has timed out. */
    private long hungMillis;

    private long nextAttemptMillis;

    /** Sends the login on the spare socket; null unless a spare is open and waiting to log in. */
    private @Nullable Runnable pendingLogin;

    private long checkAtMillis = NEVER;
    private Runnable cancelCheck = () -> {};

    Failover(EventLoop loop, SessionProtocol session, Connection connection) {
        this.loop = loop;
        this.session = session;
        this.connection = connection;
    }

    /** Whether a login has been sent on a spare socket while the old connection is still in use. */
    boolean isCommitted() {
        return isCommitted && connection.isLoggedIn();
    }

    /**
     * Starts the timeout for opening a socket. With a single URL the timeout is shorter, because that URL may lead to the failed node
     * again.
     */
    void onAttempt(int urlCount) {
        attemptMillis = loop.nowMillis();
        isOpening = true;
        scheduleAttempt(Math.max(Math.min(2, urlCount) * baseTimeoutMillis(), backoffTimeoutMillis()), null);
    }

    /** Allows a long time for getting the login token once the socket is open, because trying another socket would not speed that up. */
    void onOpen() {
        isOpening = false;
        scheduleAttempt(LOGIN_TIMEOUT_FACTOR * SLOW_TIMEOUT_MILLIS, null);
    }

    /**
     * Schedules the spare's login, and meanwhile asks the old node to confirm the grants. After a stall or an election, that answer can
     * arrive sooner than a heartbeat would, and make the failover unnecessary.
     */
    void onSpareReady(Runnable sendLogin) {
        if (connection.isLoggedIn()) {
            session.locks().confirmGrants();
        }
        scheduleAttempt(GRACE_MILLIS, sendLogin);
    }

    void onSpareFailed() {
        isOpening = false;
        scheduleAttempt(attemptMillis + baseTimeoutMillis() - loop.nowMillis(), null);
    }

    void onLoginSent() {
        isCommitted = true;
        scheduleAttempt(
                LOGIN_TIMEOUT_FACTOR * baseTimeoutMillis(session.locks().validUntilMillis() == NEVER ? 0.5 : 1), null);
    }

    void onLogin(Frame reply, long startedMillis) {
        long nowMillis = loop.nowMillis();
        login = new Login(
                nowMillis, nowMillis - startedMillis, reply.number("heartbeatMs"), reply.number("offlineAfterMs"));
        quorumMillis = nowMillis;
        signOfLifeMillis = nowMillis;
        hasQuorum = true;
        isCommitted = false;
        endFailover();
        scheduleAttempt(CHECK_DELAY_MILLIS, null);
    }

    void onFrame(Frame frame) {
        if (frame.text("event").equals("heartbeat")) {
            hasQuorum = frame.flag("quorum");
            spreadMillis = frame.number("spreadMs");
            if (hasQuorum) {
                quorumMillis = loop.nowMillis();
                jitterMillis = spreadMillis > 0 ? session.locks().scheduler().jitterMillis(spreadMillis) : 0;
            }
        }
        signOfLifeMillis = hasQuorum ? loop.nowMillis() : quorumMillis;
        checkSoon();
    }

    void checkSoon() {
        checkBy(loop.nowMillis() + CHECK_DELAY_MILLIS);
    }

    void stop() {
        cancelCheck.run();
        checkAtMillis = NEVER;
    }

    private long overdueAtMillis() {
        long halfValidAtMillis = session.locks().halfValidAtMillis();
        if (!connection.isLoggedIn()) {
            return Math.min(halfValidAtMillis, afterSignOfLife(1));
        }
        if (isCommitted) {
            return Long.MIN_VALUE;
        }
        long silenceMillisMax = session.needsConnection()
                ? login.heartbeatMillis + HEARTBEAT_LATE_MILLIS
                : login.offlineAfterMillis + jitterMillis;
        return Math.max(
                login.atMillis + HEARTBEAT_LATE_MILLIS,
                Math.min(halfValidAtMillis, signOfLifeMillis + silenceMillisMax));
    }

    /**
     * The time this many heartbeat intervals after the node's latest sign of life; never, unless the client has or wants a lock. A
     * disconnected waiter keeps its place for a ttl that it does not know, so it assumes the default ttl, which is two intervals.
     */
    private long afterSignOfLife(int heartbeats) {
        return login.heartbeatMillis > 0 && session.needsConnection()
                ? signOfLifeMillis + heartbeats * login.heartbeatMillis
                : NEVER;
    }

    private long baseTimeoutMillis() {
        return baseTimeoutMillis(1);
    }

    /** @param connectFraction the fraction of the estimated time to connect that the timeout has to cover */
    private long baseTimeoutMillis(double connectFraction) {
        // Estimate how long connecting takes, from the round-trip time and from the duration of the last login. Use the
        // smaller estimate, because a stall may have inflated either. Before the first reply, there is no round-trip
        // time.
        long tripsMillis = ROUND_TRIPS_PER_TIMEOUT * session.locks().requests().roundTripMillis();
        long connectMillis = Math.min(2 * login.tookMillis, tripsMillis == 0 ? Long.MAX_VALUE : tripsMillis);
        long coveredMillis = (long) (connectFraction * Math.min(SLOW_TIMEOUT_MILLIS, connectMillis));
        long slowMillis = session.needsConnection()
                ? Math.min(SLOW_TIMEOUT_MILLIS, Math.max(coveredMillis, spreadMillis / 2))
                : SLOW_TIMEOUT_MILLIS;
        long outageMillis =
                overdueSinceMillis == NEVER ? 0 : loop.nowMillis() - overdueSinceMillis - OUTAGE_AFTER_MILLIS;
        return Math.max(Math.max(BASE_TIMEOUT_MILLIS, slowMillis), Math.min(OUTAGE_TIMEOUT_MILLIS, outageMillis / 2));
    }

    /**
     * The longer timeout for opening a socket after an earlier one has timed out, or 0 if none has. It grows because the network may have
     * become slower. But the cause may also be a dead node, so only the first long attempt may take more than half of the time until a
     * grant expires, a waiter loses its place, or the session goes offline.
     */
    private long backoffTimeoutMillis() {
        if (hungMillis < SLOW_TIMEOUT_MILLIS) {
            return hungMillis == 0 ? 0 : SLOW_TIMEOUT_MILLIS;
        }
        long placeLostMillis = afterSignOfLife(2) > loop.nowMillis() ? afterSignOfLife(2) : NEVER;
        long offlineMillis = connection.isLoggedIn() ? signOfLifeMillis + login.offlineAfterMillis : placeLostMillis;
        long leftMillis = Math.min(session.locks().validUntilMillis(), offlineMillis) - loop.nowMillis();
        return Math.min(OUTAGE_TIMEOUT_MILLIS, Math.min(2 * hungMillis, leftMillis / 2));
    }

    /** @param sendLogin sends the login when the time has passed; null to open another spare instead */
    private void scheduleAttempt(long millis, @Nullable Runnable sendLogin) {
        pendingLogin = sendLogin;
        nextAttemptMillis = loop.nowMillis() + millis;
        checkBy(nextAttemptMillis);
    }

    private void checkBy(long millis) {
        if (millis < checkAtMillis) {
            stop();
            checkAtMillis = millis;
            cancelCheck = loop.schedule(Math.max(0, millis - loop.nowMillis()), this::check);
        }
    }

    private void check() {
        stop();
        long overdueAtMillis = overdueAtMillis();
        long nowMillis = loop.nowMillis();
        if (nowMillis < overdueAtMillis) {
            // If this ends a failover, the timeout of its spare must not delay the next one.
            nextAttemptMillis = Math.min(nextAttemptMillis, overdueSinceMillis);
            endFailover();
            pendingLogin = null;
            connection.closeSpare();
            checkBy(overdueAtMillis);
            return;
        }
        overdueSinceMillis = Math.min(overdueSinceMillis, nowMillis);
        if (nowMillis < nextAttemptMillis) {
            checkBy(nextAttemptMillis);
        } else if (pendingLogin != null) {
            pendingLogin.run();
        } else {
            hungMillis = Math.max(hungMillis, isOpening ? nowMillis - attemptMillis : 0);
            connection.openSpare();
        }
    }

    private void endFailover() {
        overdueSinceMillis = NEVER;
        isOpening = false;
        hungMillis = 0;
    }
}
