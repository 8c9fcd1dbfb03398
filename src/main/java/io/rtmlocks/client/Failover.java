// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import org.jspecify.annotations.Nullable;

/**
 * Decides when a client tries another node (protocol/sessions.md#failover). It opens a spare socket beside the one that it has, so a node
 * that was only slow costs nothing. The browser SDK has the same rule in {@code failover.js}.
 *
 * <pre>
 * state              | input                                           | next state
 * -------------------+-------------------------------------------------+-----------------------------
 * SERVED             | a grant has half of its validity left, or the   | OVERDUE: a spare opens
 *                    |   node has not served the session for too long  |
 * OVERDUE            | the node catches up                             | SERVED: the spare closes
 * OVERDUE            | the spare has been open for GRACE_MILLIS        | COMMITTED: it logs in
 * OVERDUE, COMMITTED | the spare fails, or takes too long              | the same, with another spare
 * any                | a login is answered                             | SERVED
 * </pre>
 *
 * <p>Timeouts are measured in steps, whose length depends on the situation:
 *
 * <pre>
 * situation                                | length of a step
 * -----------------------------------------+---------------------------------------------------------------
 * normally                                 | 0.5 s
 * on a slow network                        | twice the time that connecting and logging in took, or five
 *                                          |   round trips of a request if that is less; at most 2 s
 * at a node with many clients              | half of spreadMs; at most 2 s
 * the client neither owns nor wants a lock | 2 s
 * after 5 s of failed attempts             | grows gradually to 10 s
 * </pre>
 *
 * <p>A device that has just switched from Wi-Fi to a mobile network might need longer to connect than the timeout allows. After one spare
 * has failed to open in time, the client therefore gives the next ones at least 2 s. If one of those times out too, the timeout keeps
 * doubling as far as {@link #grownMillis} allows. With the default ttl, an owner keeps its grant on a new network with round trips of up to
 * 600 ms, or about 300 ms if the attempt of 2 s reaches a dead node.
 *
 * <p>The default ttl leaves an owner time for about nine attempts if they are refused, five if the connection never opens, or three if the
 * login hangs. Over the HTTP transport, an attempt that reaches a dead machine hangs at the login.
 *
 * <p>There is no way back from COMMITTED: a login that was sent can take the session at any time, until a later one has succeeded.
 * Confined to the event loop.
 */
final class Failover {
    static final long NEVER = Long.MAX_VALUE;

    /** A heartbeat may be this late for a client that has or wants a lock. No client leaves a node sooner after its login. */
    private static final long LATE_MILLIS = 2_500;

    /** A node that wakes from a stall accepts the spare and catches up at the same moment. It needs no login then. */
    private static final long GRACE_MILLIS = 250;

    // The time between two attempts: the least, the most on a slow line or in a crowd, and the most in a long outage
    private static final long STEP_MILLIS = 500;
    private static final long SLOW_STEP_MILLIS = 2_000;
    private static final long OUTAGE_STEP_MILLIS = 10_000;

    /** A move that takes longer has met an outage. */
    private static final long MOVE_MILLIS = 5_000;

    private static final int STEPS_PER_LOGIN = 4;

    /** For a name lookup, TCP, TLS and the upgrade. */
    private static final int ROUND_TRIPS_PER_STEP = 5;

    /** Frames change the grants. They are looked at this much later, once for all frames. */
    private static final long REVIEW_MILLIS = 1_000;

    private record Login(long atMillis, long tookMillis, long heartbeatMillis, long offlineAfterMillis) {}

    private final EventLoop loop;
    private final SessionProtocol session;
    private final Connection connection;
    private Login login = new Login(0, 0, 0, 0);
    private long spreadMillis;

    /** A random part of that, for which a client without locks lets the others go first. */
    private long yieldMillis;

    private boolean hasQuorum;

    /** The latest heartbeat with a quorum, or the login. */
    private long quorumMillis;

    /** The same, or a later frame: on a slow line, the next heartbeat may be queued behind many others. */
    private long servedMillis;

    private boolean isCommitted;
    private long overdueSinceMillis = NEVER;
    private long attemptMillis;
    private boolean isOpening;

    /** The longest time for which a socket of this move has failed to open, 0 if none has hung. */
    private long hungMillis;

    private long nextAttemptMillis;

    /** Sends the login of the open spare. */
    private @Nullable Runnable logIn;

    private long reviewMillis = NEVER;
    private Runnable cancelReview = () -> {};

    Failover(EventLoop loop, SessionProtocol session, Connection connection) {
        this.loop = loop;
        this.session = session;
        this.connection = connection;
    }

    /** Whether a login was sent beside the connection. */
    boolean isCommitted() {
        return isCommitted && connection.isLoggedIn();
    }

    /** A socket begins to open. Behind a single URL it may well reach the failed node again, so it gets less time. */
    void onAttempt(int urlCount) {
        attemptMillis = loop.nowMillis();
        isOpening = true;
        waitFor(Math.max(Math.min(2, urlCount) * stepMillis(), grownMillis()), null);
    }

    /** The login waits for its token, which another socket would not get sooner. */
    void onOpen() {
        isOpening = false;
        waitFor(STEPS_PER_LOGIN * SLOW_STEP_MILLIS, null);
    }

    /** After a stall or an election, the old node can answer a query sooner than its heartbeats prove anything. */
    void onSpareReady(Runnable sendLogin) {
        if (connection.isLoggedIn()) {
            session.locks().confirmDoubted();
        }
        waitFor(GRACE_MILLIS, sendLogin);
    }

    void onSpareFailed() {
        isOpening = false;
        waitFor(attemptMillis + stepMillis() - loop.nowMillis(), null);
    }

    void onLoginSent() {
        isCommitted = true;
        waitFor(STEPS_PER_LOGIN * stepMillis(), null);
    }

    void onLogin(Frame reply, long startedMillis) {
        long nowMillis = loop.nowMillis();
        login = new Login(
                nowMillis, nowMillis - startedMillis, reply.number("heartbeatMs"), reply.number("offlineAfterMs"));
        quorumMillis = nowMillis;
        servedMillis = nowMillis;
        hasQuorum = true;
        isCommitted = false;
        endMove();
        waitFor(REVIEW_MILLIS, null);
    }

    void onFrame(Frame frame) {
        if (frame.text("event").equals("heartbeat")) {
            hasQuorum = frame.flag("quorum");
            spreadMillis = frame.number("spreadMs");
            if (hasQuorum) {
                quorumMillis = loop.nowMillis();
                yieldMillis = spreadMillis > 0 ? session.locks().scheduler().jitterMillis(spreadMillis) : 0;
            }
        }
        servedMillis = hasQuorum ? loop.nowMillis() : quorumMillis;
        reviewSoon();
    }

    void reviewSoon() {
        reviewBy(loop.nowMillis() + REVIEW_MILLIS);
    }

    void stop() {
        cancelReview.run();
        reviewMillis = NEVER;
    }

    private long dueMillis() {
        long halfValidMillis = session.locks().halfValidMillis();
        if (!connection.isLoggedIn()) {
            return halfValidMillis;
        }
        if (isCommitted) {
            return Long.MIN_VALUE;
        }
        long patienceMillis = session.needsConnection()
                ? login.heartbeatMillis + LATE_MILLIS
                : login.offlineAfterMillis + yieldMillis;
        return Math.max(login.atMillis + LATE_MILLIS, Math.min(halfValidMillis, servedMillis + patienceMillis));
    }

    private long stepMillis() {
        // Either measurement may have met a stall. A waiter that has had no reply yet knows only the first.
        long tripsMillis = ROUND_TRIPS_PER_STEP * session.locks().requests().roundTripMillis();
        long lineMillis = Math.min(2 * login.tookMillis, tripsMillis == 0 ? Long.MAX_VALUE : tripsMillis);
        long slowMillis = session.needsConnection()
                ? Math.min(SLOW_STEP_MILLIS, Math.max(lineMillis, spreadMillis / 2))
                : SLOW_STEP_MILLIS;
        long outageMillis = overdueSinceMillis == NEVER ? 0 : loop.nowMillis() - overdueSinceMillis - MOVE_MILLIS;
        return Math.max(Math.max(STEP_MILLIS, slowMillis), Math.min(OUTAGE_STEP_MILLIS, outageMillis / 2));
    }

    /**
     * After a socket has hung, the client may be on a slower line than it has measured, so its attempts grow. The socket may as well have
     * met a dead node. Only the first long attempt may therefore take more than half of the time until a grant ends or the session goes
     * offline.
     */
    private long grownMillis() {
        if (hungMillis < SLOW_STEP_MILLIS) {
            return hungMillis == 0 ? 0 : SLOW_STEP_MILLIS;
        }
        long offlineMillis = connection.isLoggedIn() ? servedMillis + login.offlineAfterMillis : NEVER;
        long leftMillis = Math.min(session.locks().validUntilMillis(), offlineMillis) - loop.nowMillis();
        return Math.min(OUTAGE_STEP_MILLIS, Math.min(2 * hungMillis, leftMillis / 2));
    }

    /** @param thenLogIn null if another spare follows */
    private void waitFor(long millis, @Nullable Runnable thenLogIn) {
        logIn = thenLogIn;
        nextAttemptMillis = loop.nowMillis() + millis;
        reviewBy(nextAttemptMillis);
    }

    private void reviewBy(long millis) {
        if (millis < reviewMillis) {
            stop();
            reviewMillis = millis;
            cancelReview = loop.schedule(Math.max(0, millis - loop.nowMillis()), this::review);
        }
    }

    private void review() {
        stop();
        long dueMillis = dueMillis();
        long nowMillis = loop.nowMillis();
        if (nowMillis < dueMillis) {
            nextAttemptMillis = Math.min(nextAttemptMillis, overdueSinceMillis);
            endMove();
            logIn = null;
            connection.closeSpare();
            reviewBy(dueMillis);
            return;
        }
        overdueSinceMillis = Math.min(overdueSinceMillis, nowMillis);
        if (nowMillis < nextAttemptMillis) {
            reviewBy(nextAttemptMillis);
        } else if (logIn != null) {
            logIn.run();
        } else {
            hungMillis = Math.max(hungMillis, isOpening ? nowMillis - attemptMillis : 0);
            connection.openSpare();
        }
    }

    private void endMove() {
        overdueSinceMillis = NEVER;
        isOpening = false;
        hungMillis = 0;
    }
}
