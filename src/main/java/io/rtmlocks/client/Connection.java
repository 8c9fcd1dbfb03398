// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The WebSocket of a client. Reconnects whenever the socket closes. If {@link Failover} finds the node too slow, this class opens a spare
 * socket, which replaces the current one if its login succeeds.
 *
 * <pre>
 * state                 | input                                       | next state
 * ----------------------+---------------------------------------------+-----------------------------
 * DISCONNECTED          | open(), or the reconnect delay is over      | CONNECTING, at the next URL
 * CONNECTING            | the service accepts the login               | CONNECTED
 * CONNECTING, CONNECTED | the socket closes, or the service is silent | DISCONNECTED
 * CONNECTED             | the service accepts the login of the spare  | DISCONNECTED, then CONNECTED at once
 * CONNECTING, CONNECTED | a refusal that retrying cannot fix          | FAILED
 * any                   | close                                       | CLOSED
 * ----------------------+---------------------------------------------+-----------------------------
 * </pre>
 *
 * Confined to the event loop.
 */
final class Connection {
    private static final int DONE = 1000;

    /** The close code with which the client keeps its session for a reconnect. */
    private static final int COMES_BACK = 4000;

    /** The close code that ends the session without a logout. Proxies never use it, so the node knows that the client has left. */
    private static final int LEAVES = 4001;

    /** The close code that a node sends when it stops or restarts. */
    private static final int DRAINING = 1001;

    static final int FRAME_TOO_LARGE = 1009;
    private static final int OVERLOADED = 1013;
    private static final int TOO_MANY_BAD_FRAMES = 4400;
    static final int TOKEN_REFUSED = 4401;
    private static final int ORIGIN_REFUSED = 4403;
    static final int TAKEN_OVER = 4409;
    private static final int RATE_LIMIT_IGNORED = 4429;

    /** Reported locally when the connection broke or never opened. This code is never sent in a close frame. */
    static final int ABNORMAL_CLOSURE = 1006;

    private static final Set<Integer> FINAL_CODES = Set.of(TOO_MANY_BAD_FRAMES, ORIGIN_REFUSED, TAKEN_OVER);
    private static final Set<Integer> OVERLOAD_CODES = Set.of(OVERLOADED, RATE_LIMIT_IGNORED);
    private static final int FAILURES_OF_OVERLOAD = 4;

    /** The maximum random delay before the first retry, after a connection is lost or a new client's first attempt fails. */
    private static final long FIRST_PAUSE_MILLIS_MAX = 500;

    /** The mean reconnect delay while the client owns or waits for a lock. Short enough to reconnect within the shortest ttl. */
    private static final long OWNER_PAUSE_MILLIS = 1_000;

    /** The upper limit of the exponential backoff, which applies to a client that neither owns nor waits for a lock. */
    private static final long PAUSE_MILLIS_MAX = 5_000;

    /** The timeout for the first attempt to connect while the client owns or waits for a lock. It doubles with each failure. */
    private static final long OWNER_ATTEMPT_MILLIS = 4_000;

    /** The time allowed for a login. When many clients reconnect at once, a node queues their logins for up to 5 s. */
    private static final long LOGIN_MILLIS = 6_000;

    private static final int DOUBLINGS_MAX = 8;
    private static final String MOVING = "moving to another node";

    private final ClientBuilder.Settings settings;
    private final Scheduler scheduler;
    private final Transport transport;
    private final SessionProtocol session;
    private final Failover failover;

    /** The configured URLs and those that the service has announced, in the order in which they are tried. */
    private List<URI> urls;

    private LinkState state = LinkState.DISCONNECTED;
    private @Nullable Attempt current;
    private @Nullable Attempt spare;
    private Runnable cancelTimer = () -> {};
    private long offlineAfterMillis;

    /**
     * Whether a shard was unavailable during the login. The node closes the connection with 1013 when that shard is back. The client then
     * reconnects at once, although that code usually means overload.
     */
    private boolean isLoginPartial;

    private int attempts;
    private int failures;

    Connection(ClientBuilder.Settings settings, Scheduler scheduler, Transport transport, SessionProtocol session) {
        this.settings = settings;
        this.scheduler = scheduler;
        this.transport = transport;
        this.session = session;
        this.failover = new Failover(scheduler.loop(), session, this);
        this.urls = settings.urls();
    }

    boolean isLoggedIn() {
        return state == LinkState.CONNECTED;
    }

    boolean isOver() {
        return state == LinkState.FAILED || state == LinkState.CLOSED;
    }

    /** Sends the frame if the service has accepted the login. Returns whether it did. */
    boolean send(String text) {
        if (isLoggedIn() && current != null && current.socket != null) {
            current.socket.send(text);
            failover.checkSoon();
            return true;
        }
        return false;
    }

    void open() {
        if (current != null || isOver()) {
            return;
        }
        Attempt attempt = new Attempt(selectedUrl());
        current = attempt;
        attempt.limitTo(attemptMillis());
        become(LinkState.CONNECTING, "connecting", 0);
        attempt.open();
    }

    private URI selectedUrl() {
        return urls.get(attempts % urls.size());
    }

    /** Opens a spare socket to the next URL, after closing any previous spare. */
    void openSpare() {
        closeSpare();
        if (isLoggedIn() && current != null && current.url.equals(selectedUrl())) {
            shuffleOtherUrls();
        } else {
            attempts++;
        }
        spare = new Attempt(selectedUrl());
        spare.open();
    }

    void closeSpare() {
        closeSocket(spare, COMES_BACK);
        spare = null;
    }

    private static void closeSocket(@Nullable Attempt attempt, int code) {
        if (attempt != null && attempt.socket != null) {
            attempt.socket.close(code);
        }
    }

    private void switchTo(Attempt next, String reason, int receivedCode) {
        closeSocket(current, COMES_BACK);
        current = next;
        spare = null;
        next.limitTo(next.passedMillis() + LOGIN_MILLIS);
        become(LinkState.DISCONNECTED, reason, receivedCode);
        become(LinkState.CONNECTING, "connecting", 0);
    }

    /**
     * Replaces the node URLs that the service has announced. If all configured URLs use TLS, announced ones without TLS are ignored, so
     * that the login token is never sent unencrypted.
     */
    void setNamedUrls(List<URI> named) {
        boolean isTlsOnly = settings.urls().stream().allMatch(Connection::hasTls);
        URI latest = selectedUrl();
        urls = Stream.concat(settings.urls().stream(), named.stream().filter(url -> !isTlsOnly || hasTls(url)))
                .distinct()
                .toList();
        attempts = Math.max(0, urls.indexOf(latest));
    }

    private static boolean hasTls(URI url) {
        return url.getScheme().equals("wss");
    }

    /** Closes the connection permanently, without reconnecting. */
    void close(String reason, boolean isLoggedOut) {
        stop(LinkState.CLOSED, reason, DONE, isLoggedOut ? DONE : LEAVES);
    }

    private void setTimer(long delayMillis, Runnable task) {
        cancelTimer.run();
        cancelTimer = scheduler.loop().schedule(delayMillis, task);
    }

    private void become(LinkState next, String reason, int closeCode) {
        state = next;
        session.onState(next, reason, closeCode);
    }

    private void stop(LinkState next, String reason, int receivedCode, int sentCode) {
        cancelTimer.run();
        failover.stop();
        closeSocket(current, sentCode);
        closeSocket(spare, sentCode);
        current = null;
        spare = null;
        become(next, reason, receivedCode);
    }

    /** Goes to the next node of the list, if there is one, because this node cannot serve the client. */
    void leaveNode(String reason) {
        if (isLoggedIn() && urls.size() > 1) {
            lose(COMES_BACK, reason);
        }
    }

    boolean isLoginPartial() {
        return isLoginPartial;
    }

    private void lose(int code, String reason) {
        if (code == TAKEN_OVER && failover.isCommitted()) {
            // This client's own login on a spare socket has taken over the session, so this is not a fatal error.
            lose(COMES_BACK, MOVING);
        } else if (spare != null && spare.hasSentLogin && !FINAL_CODES.contains(code)) {
            switchTo(spare, reason, code);
        } else {
            disconnect(code, reason);
        }
    }

    private void disconnect(int code, String reason) {
        if (isLoggedIn() && current != null && urls.contains(current.url)) {
            attempts = urls.indexOf(current.url);
        }
        LoginToken.Refusal refusal = code == TOKEN_REFUSED ? session.token().onRefused() : LoginToken.Refusal.TRY_LATER;
        boolean isFinal = FINAL_CODES.contains(code) || refusal == LoginToken.Refusal.IS_FINAL;
        boolean isShardBack = code == OVERLOADED && isLoggedIn() && isLoginPartial;
        boolean isAtOnce =
                refusal == LoginToken.Refusal.TRY_AT_ONCE || (code == DRAINING && isLoggedIn()) || isShardBack;
        boolean isOwner = session.needsConnection() && code != TOKEN_REFUSED;
        failures += OVERLOAD_CODES.contains(code) && !isShardBack ? FAILURES_OF_OVERLOAD : 0;
        if (!isLoggedIn()) {
            attempts++;
            // Opening a spare socket also advances the position in the URL list, so the next URL may be the one that
            // has just failed. Skip it.
            attempts += current != null && current.url.equals(selectedUrl()) ? 1 : 0;
        } else if (!isShardBack) {
            shuffleOtherUrls();
        }
        stop(isFinal ? LinkState.FAILED : LinkState.DISCONNECTED, reason, code, COMES_BACK);
        if (!isOver()) {
            setTimer(isAtOnce ? 0 : pauseMillis(failures++, isOwner), this::open);
        }
    }

    /** Moves the selected URL to the end and shuffles the rest, so that the clients of a failed node spread over the others. */
    private void shuffleOtherUrls() {
        List<URI> order = new ArrayList<>(urls);
        Collections.rotate(order, -(attempts % order.size()) - 1);
        for (int i = order.size() - 2; i > 0; i--) {
            Collections.swap(order, i, (int) scheduler.jitterMillis(i + 1L));
        }
        urls = order;
        attempts = 0;
    }

    private void onText(Attempt attempt, String text) {
        Frame frame;
        try {
            frame = Frame.parse(text);
        } catch (IllegalArgumentException e) {
            attempt.fail(COMES_BACK, "the service sent " + e.getMessage());
            return;
        }
        if (attempt == current && isLoggedIn()) {
            onFrame(frame);
        } else if (frame.number("errorCode") == 0) {
            onLogin(attempt, frame);
        } else {
            onLoginRefused(attempt, LocksException.of("login", frame));
        }
    }

    private void onFrame(Frame frame) {
        restartIdleTimer();
        failover.onFrame(frame);
        // After a login on a spare socket, the old node may not know that the session has moved. Remove everything but
        // the sequence number from that node's heartbeats, so that they do not extend the validity of any grant.
        boolean isVoid = failover.isCommitted() && frame.text("event").equals("heartbeat");
        session.onFrame(isVoid ? new Frame(Map.of("event", "heartbeat", "n", frame.number("n"))) : frame);
    }

    private void onLogin(Attempt attempt, Frame reply) {
        if (attempt == spare) {
            switchTo(attempt, MOVING, COMES_BACK);
        }
        closeSpare();
        attempts = Math.max(0, urls.indexOf(attempt.url));
        offlineAfterMillis = reply.number("offlineAfterMs");
        isLoginPartial = reply.flag("partial");
        failures = 0;
        // The session sends its pending requests before the listeners learn of the new state.
        state = LinkState.CONNECTED;
        restartIdleTimer();
        failover.onLogin(reply, attempt.startedMillis);
        session.onLogin(reply, attempt.startedMillis);
        become(LinkState.CONNECTED, "logged in", 0);
    }

    private void onLoginRefused(Attempt attempt, LocksException refusal) {
        boolean isToken =
                refusal.code() == LocksException.TOKEN_INVALID || refusal.code() == LocksException.TOKEN_EXPIRED;
        int code = isToken ? TOKEN_REFUSED : refusal.isUndecided() ? COMES_BACK : TOO_MANY_BAD_FRAMES;
        attempt.fail(code, String.valueOf(refusal.getMessage()));
    }

    private void restartIdleTimer() {
        setTimer(
                offlineAfterMillis,
                () -> lose(COMES_BACK, "the service sent nothing for " + offlineAfterMillis + " ms"));
    }

    // Backoff, as in all clients of the service

    /** @param earlierFailures how many attempts have failed since the last login */
    private long pauseMillis(int earlierFailures, boolean isOwner) {
        if (earlierFailures == 0) {
            return scheduler.jitterMillis(FIRST_PAUSE_MILLIS_MAX);
        }
        return backoffMillis(isOwner ? 1 : earlierFailures, scheduler);
    }

    /** The delay after the given number of failures: exponential backoff with a jitter of up to 50% either way. */
    static long backoffMillis(int failures, Scheduler scheduler) {
        long meanMillis = doubled(OWNER_PAUSE_MILLIS, failures - 1);
        return Math.min(PAUSE_MILLIS_MAX, meanMillis / 2 + scheduler.jitterMillis(meanMillis));
    }

    private long attemptMillis() {
        return session.needsConnection() ? doubled(OWNER_ATTEMPT_MILLIS, failures) : Long.MAX_VALUE;
    }

    private static long doubled(long millis, int times) {
        return millis << Math.min(times, DOUBLINGS_MAX);
    }

    /** One attempt to connect, and its socket. The socket's events are ignored once it is neither the current one nor the spare. */
    private final class Attempt implements Transport.Listener {
        private final URI url;
        private final long startedMillis = scheduler.loop().nowMillis();
        private Transport.@Nullable Socket socket;
        private long limitMillis;
        private boolean hasSentLogin;

        Attempt(URI url) {
            this.url = url;
        }

        void open() {
            failover.onAttempt(urls.size());
            transport.open(url, this);
        }

        void fail(int code, String reason) {
            if (this == current) {
                lose(code, reason);
                return;
            }
            if (code == TOKEN_REFUSED && session.token().onRefused() == LoginToken.Refusal.IS_FINAL) {
                disconnect(code, reason);
                return;
            }
            closeSpare();
            failover.onSpareFailed();
        }

        /** @param millis counted from the start of the attempt */
        void limitTo(long millis) {
            limitMillis = Math.min(millis, settings.connectTimeout().toMillis());
            setTimer(limitMillis - passedMillis(), () -> lose(COMES_BACK, url + " is not responding"));
        }

        private long passedMillis() {
            return scheduler.loop().nowMillis() - startedMillis;
        }

        private void ifCurrent(Runnable task) {
            scheduler.loop().execute(() -> {
                if (this == current || this == spare) {
                    task.run();
                }
            });
        }

        @Override
        public void onOpen(Transport.Socket opened) {
            scheduler.loop().execute(() -> {
                if (this != current && this != spare) {
                    opened.close(COMES_BACK);
                    return;
                }
                socket = opened;
                if (this == current) {
                    closeSpare();
                    limitTo(Math.max(limitMillis, passedMillis() + LOGIN_MILLIS));
                }
                failover.onOpen();
                session.token()
                        .forLogin()
                        .whenComplete((token, failure) -> ifCurrent(() -> {
                            if (failure != null) {
                                fail(COMES_BACK, "could not get a login token: " + failure.getMessage());
                            } else if (this == current) {
                                logIn(opened, token);
                            } else {
                                failover.onSpareReady(() -> logIn(opened, token));
                            }
                        }));
            });
        }

        /** Sends the login on this socket. Abandons any other attempt that is still connecting, because only the latest login counts. */
        private void logIn(Transport.Socket opened, Optional<String> token) {
            if (this == current) {
                closeSpare();
            } else if (!isLoggedIn()) {
                switchTo(this, MOVING, COMES_BACK);
            }
            hasSentLogin = true;
            failover.onLoginSent();
            opened.send(session.loginFrame(token));
        }

        @Override
        public void onText(String text) {
            ifCurrent(() -> Connection.this.onText(this, text));
        }

        @Override
        public void onClose(int code, String reason) {
            ifCurrent(() -> fail(code, reason.isEmpty() ? "the connection ended with " + code : reason));
        }
    }
}
