// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What a client and the service tell each other about their session, over as many connections as it takes: login, heartbeats, events and
 * logout. Joins connection, requests, locks and listeners.
 *
 * <p>After each login, in this order: leases that are over end, subscriptions are renewed, requests without a reply are sent again. When
 * the service could not resume the session, its locks are lost.
 *
 * <p>Confined to the event loop, except {@link #awaitLogin} and {@link #close}.
 */
final class SessionProtocol {
    private static final System.Logger LOG = System.getLogger(LocksClient.class.getName());
    private static final long LOGOUT_MILLIS = 5_000;

    /** The service acknowledges the latest ones. */
    private static final int HEARTBEATS_MAX = 64;

    private final ClientBuilder.Settings settings;
    private final EventLoop loop;
    private final Connection connection;
    private final Requests requests;
    private final ChannelListeners listeners;
    private final SessionLocks locks;
    private final Scheduler calls;
    private final Map<Long, Long> heartbeats = new LinkedHashMap<>();
    private final CompletableFuture<Void> loggedIn = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final LoginToken token;
    private @Nullable String resumeToken;
    private int heartbeatsWithoutQuorum;
    private boolean isClosing;
    private boolean isEnded;
    private Runnable cancelLogoutTimer = () -> {};
    private String lastReason = "no connection yet";

    SessionProtocol(ClientBuilder.Settings settings, EventLoop loop, Transport transport, RandomGenerator random) {
        this.settings = settings;
        this.loop = loop;
        this.token = new LoginToken(loop, random, settings.token(), settings.tokenSupplier());
        this.connection = new Connection(
                loop,
                transport,
                random,
                settings.urls(),
                settings.connectTimeout().toMillis(),
                this);
        this.requests =
                new Requests(loop, random, connection, settings.requestTimeout().toMillis());
        this.calls = new Scheduler(loop);
        this.locks = new SessionLocks(loop, calls, requests, settings.requestTimeout());
        this.listeners = new ChannelListeners(requests, locks::isAnyIn);
        loop.execute(connection::open);
    }

    EventLoop loop() {
        return loop;
    }

    Scheduler calls() {
        return calls;
    }

    SessionLocks locks() {
        return locks;
    }

    ChannelListeners listeners() {
        return listeners;
    }

    String channelType() {
        return settings.channelType();
    }

    /** Completes at the first login. Fails when the service refuses it, or does not reply in time. */
    CompletableFuture<Void> awaitLogin() {
        long limitMillis = settings.connectTimeout().toMillis();
        loop.execute(() -> loop.schedule(limitMillis, () -> {
            String reason = "no login within " + limitMillis + " ms: " + lastReason;
            loggedIn.completeExceptionally(new LocksException("login", LocksException.UNAVAILABLE, reason, ""));
        }));
        return loggedIn;
    }

    // Login

    CompletionStage<Map<String, Object>> loginFrame() {
        Map<String, Object> frame = new LinkedHashMap<>();
        frame.put("id", requests.nextId());
        frame.put("op", "login");
        frame.put("userId", settings.userId());
        if (resumeToken != null) {
            frame.put("resumeToken", resumeToken);
        }
        return token.forLogin().thenApply(present -> {
            present.ifPresent(text -> frame.put("token", text));
            return frame;
        });
    }

    LoginToken.Refusal onTokenRefused() {
        return token.onRefused();
    }

    /** Whether it has a lock that lives, or waits for one, and so needs a connection soon. */
    boolean needsConnection() {
        return locks.needConnection();
    }

    /** @param sentMillis when the attempt began, which is before the login was sent */
    void onLogin(Frame reply, long sentMillis) {
        boolean isFirst = resumeToken == null;
        token.onAccepted();
        resumeToken = reply.text("resumeToken");
        locks.onLogin(reply, sentMillis);
        heartbeats.clear();
        heartbeatsWithoutQuorum = 0;
        locks.checkLeases();
        if (reply.flag("resumed")) {
            locks.onResumed(reply.objects("held"), sentMillis);
        } else if (!isFirst) {
            requests.onNewSession();
            locks.onNewSession();
        }
        listeners.renewAll();
        requests.sendAll();
        loggedIn.complete(null);
    }

    void onState(LinkState state, String reason, int closeCode) {
        if (state == LinkState.DISCONNECTED) {
            requests.onDisconnected(reason);
        }
        if (closeCode == Connection.FRAME_TOO_LARGE) {
            requests.failLongest(reason);
        }
        if (closeCode == Connection.TAKEN_OVER) {
            locks.endAll("TAKEN_OVER");
        }
        if (connection.isOver()) {
            LocksException failure = new LocksException("login", LocksException.FAILED, reason, state.name());
            loggedIn.completeExceptionally(failure);
            requests.end(failure);
        }
        lastReason = reason;
        calls.tell(() -> settings.linkListener().accept(state, reason));
    }

    // Messages

    /** Takes replies to requests, and events. */
    void onFrame(Frame frame) {
        locks.checkLeases();
        switch (frame.text("event")) {
            case "" -> requests.onReply(frame);
            case "heartbeat" -> onHeartbeat(frame);
            case "session" -> onSessionEvent(frame);
            default -> listeners.onEvent(frame);
        }
    }

    /** Answers at once: by that the service and this client know until when the locks are safe. */
    private void onHeartbeat(Frame heartbeat) {
        long number = heartbeat.number("n");
        long repliedMillis = loop.nowMillis();
        if (connection.send(Frame.write(Map.of("op", "heartbeat", "n", number)))) {
            heartbeats.put(number, repliedMillis);
        }
        Long acknowledged = heartbeats.get(heartbeat.number("acked"));
        if (acknowledged != null) {
            locks.onAcknowledged(acknowledged);
        }
        if (heartbeat.flag("quorum") && acknowledged != null) {
            locks.onProof(acknowledged);
        }
        long returnMillis = heartbeat.number("returnMs");
        if (returnMillis > 0) {
            locks.onSentAway(returnMillis);
        }
        heartbeats.remove(number - HEARTBEATS_MAX);
        locks.askForDoubted();
        heartbeatsWithoutQuorum = heartbeat.flag("quorum") ? 0 : heartbeatsWithoutQuorum + 1;
        if (heartbeatsWithoutQuorum >= Connection.HEARTBEATS_WITHOUT_QUORUM_MAX) {
            connection.leaveNode("the node has no quorum");
        }
    }

    private void onSessionEvent(Frame event) {
        switch (event.text("type")) {
            case "LOCK_LOST" ->
                locks.tell(event, (lock, lost) -> lock.lose(lost.number("fencingToken"), Lease.Loss.of(lost)));
            case "WAITING" -> locks.tell(event, LockTurns::onWaiting);
            case "LOCK_WANTED", "LOCK_ENDING", "LOCK_KEPT" -> locks.tell(event, LockTurns::onOwnerEvent);
            case "NODES" -> connection.setNamedUrls(nodeUrls(event));
            case "SUBSCRIPTION_ENDED" -> listeners.onEvent(event);
            case "TOKEN_WILL_EXPIRE" ->
                token.renew(next ->
                        requests.start("renewToken", Map.of("token", next)).reply());
            default -> {}
        }
        calls.tell(() -> settings.sessionListener().accept(event));
    }

    /** Without those that Java does not take, such as one with an underscore in its host name. */
    private static List<URI> nodeUrls(Frame event) {
        List<URI> urls = new ArrayList<>();
        for (Frame node : event.objects("nodes")) {
            try {
                urls.add(ClientBuilder.nodeUrl(node.text("url")));
            } catch (IllegalArgumentException e) {
                LOG.log(System.Logger.Level.WARNING, "cannot use the URL of a node: {0}", e.getMessage());
            }
        }
        return urls;
    }

    // End

    /** Logs out, which releases all locks. Completes when the service has replied, or has been silent for some seconds. */
    CompletableFuture<Void> close() {
        loop.execute(() -> {
            if (isClosing) {
                return;
            }
            isClosing = true;
            locks.endAll("CLOSED");
            locks.releaseAll();
            if (resumeToken == null || connection.isOver()) {
                end();
            } else {
                cancelLogoutTimer = loop.schedule(LOGOUT_MILLIS, this::end);
                var unused = requests.startWithoutTimeout("logout", Map.of())
                        .reply()
                        .whenComplete((reply, failure) -> end());
            }
        });
        return closed;
    }

    private void end() {
        if (!isEnded) {
            isEnded = true;
            cancelLogoutTimer.run();
            connection.close("the client is closed");
            loop.stop();
            closed.complete(null);
        }
    }
}
