// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.RealTime;
import io.rtmlocks.history.History;
import io.rtmlocks.history.PossibleExpiry;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client that follows the protocol: after a failure it resumes its session at another node, and it retries a request with the same id
 * until it knows the outcome. It also records when its locks may have expired. Confined to one thread.
 */
final class LoadClient {

    static final int TTL_SECONDS = 30;
    private static final Set<Integer> OUTCOME_UNKNOWN = Set.of(-14002, -12018);
    private static final Set<Integer> NO_QUORUM = Set.of(-14009, -12019);
    private static final Set<String> READS = Set.of("subscribe", "getLock", "getChannelMetadata");
    private static final long TIMEOUT_SECONDS = 240;
    private static final long REPLY_SECONDS_MAX = 4;
    private static final long IDLE_MILLIS_MAX = 6_000;
    private static final long PAUSE_MILLIS = 50;

    /** Receives the outcome of one request. */
    interface ReplyListener {
        /** @param reply null if the outcome is unknown */
        void onReply(long invokedNanos, long returnedNanos, @Nullable JsonObject reply);
    }

    final String user;
    private final ClientNetwork network;
    private final History history;
    private final Consumer<JsonObject> events;
    private final Map<Long, Long> heartbeatNanos = new ConcurrentHashMap<>();
    private final int preferredNode;
    private int node;
    private volatile @Nullable Connection connection;
    private volatile int connectionCount;
    private @Nullable String resumeToken;
    private long lastId;

    /** Nodes that were all killed forget a session that has changed nothing. */
    private boolean hasChangedAnything;

    private volatile long leaseValidUntilNanos;

    LoadClient(ClientNetwork network, History history, String user, int node, Consumer<JsonObject> events) {
        this.network = network;
        this.history = history;
        this.user = user;
        this.node = node;
        preferredNode = node;
        this.events = events;
    }

    private void onEvent(JsonObject event) {
        if (!"heartbeat".equals(event.getString("event"))) {
            events.accept(event);
            return;
        }
        long nowNanos = System.nanoTime();
        Long sent = heartbeatNanos.get(event.getLong("acked"));
        if (sent != null && event.getBoolean("quorum")) {
            extendLease(sent, nowNanos);
        }
        Connection currentConnection = connection;
        if (currentConnection != null) {
            heartbeatNanos.put(event.getLong("n"), nowNanos);
            currentConnection.send(new JsonObject().put("op", "heartbeat").put("n", event.getLong("n")));
        }
    }

    private synchronized void extendLease(long acknowledgedNanos, long nowNanos) {
        if (leaseValidUntilNanos != 0 && nowNanos > leaseValidUntilNanos) {
            history.add(new PossibleExpiry(user, leaseValidUntilNanos));
        }
        leaseValidUntilNanos =
                Math.max(leaseValidUntilNanos, acknowledgedNanos + TimeUnit.SECONDS.toNanos(TTL_SECONDS));
    }

    /** Tries the nodes in turn until one accepts the login. Resumes the session if there is one. */
    void connect() throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        Exception last = new IllegalStateException("no attempt");
        while (System.nanoTime() < deadline) {
            try {
                login(Connection.to(network.address(user, node), network.webSockets(), this::onEvent));
                return;
            } catch (ForgottenException e) {
                throw e;
            } catch (Exception e) {
                last = e;
                node = (node + 1) % network.size();
                RealTime.sleepMillis(PAUSE_MILLIS);
            }
        }
        throw new IllegalStateException(user + " could not log in at any node", last);
    }

    private void login(Connection newConnection) throws Exception {
        long startNanos = System.nanoTime();
        JsonObject request = new JsonObject()
                .put("id", ++lastId)
                .put("op", "login")
                .put("userId", user)
                .put("token", ClientNetwork.loginToken(user));
        if (resumeToken != null) {
            request.put("resumeToken", resumeToken);
        }
        heartbeatNanos.clear();
        connectionCount++;
        connection = newConnection;
        try {
            JsonObject welcome = newConnection.request(request).get(2 * REPLY_SECONDS_MAX, TimeUnit.SECONDS);
            if (welcome.getInteger("errorCode") != 0) {
                throw new IllegalStateException(welcome.encode());
            }
            if (hasChangedAnything && !welcome.getBoolean("resumed")) {
                throw new ForgottenException(user);
            }
            resumeToken = welcome.getString("resumeToken");
            extendLease(startNanos, System.nanoTime());
        } catch (Exception e) {
            newConnection.drop();
            throw e;
        }
    }

    private static final class ForgottenException extends IllegalStateException {
        ForgottenException(String user) {
            super("the session of " + user + " was not resumed");
        }
    }

    private Connection connectedOrReconnect() throws Exception {
        Connection currentConnection = connection;
        if (currentConnection == null || currentConnection.isClosed()) {
            connectToNextNode();
        }
        return Objects.requireNonNull(connection);
    }

    private void connectToNextNode() throws Exception {
        if (connection != null) {
            connection.drop();
            node = (node + 1) % network.size();
        }
        connect();
    }

    /** Reconnects, first to the preferred node. */
    void reconnect() throws Exception {
        if (connection != null) {
            connection.drop();
        }
        node = preferredNode;
        connect();
    }

    /** Changes with each connection. Events and subscriptions belong to one. */
    int connectionCount() {
        return connectionCount;
    }

    /** Whether the client is disconnected, or has received nothing for too long. */
    boolean isCutOff() {
        return connection == null || connection.isClosed() || connection.idleMillis() > IDLE_MILLIS_MAX;
    }

    /** Retries the request until a reply tells its outcome. */
    JsonObject request(ReplyListener listener, String op, Object... fields) throws Exception {
        JsonObject frame = new JsonObject().put("id", ++lastId).put("op", op);
        for (int i = 0; i < fields.length; i += 2) {
            frame.put((String) fields[i], fields[i + 1]);
        }
        long invokedNanos = System.nanoTime();
        try {
            JsonObject reply = retryUntilReply(frame, invokedNanos + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS));
            listener.onReply(invokedNanos, System.nanoTime(), reply);
            hasChangedAnything |= !READS.contains(op) && reply.getInteger("errorCode") == 0;
            return reply;
        } catch (Exception e) {
            listener.onReply(invokedNanos, Long.MAX_VALUE, null);
            throw e;
        }
    }

    private JsonObject retryUntilReply(JsonObject frame, long deadlineNanos) throws Exception {
        while (System.nanoTime() < deadlineNanos) {
            Connection currentConnection = connectedOrReconnect();
            try {
                JsonObject reply = currentConnection.request(frame).get(REPLY_SECONDS_MAX, TimeUnit.SECONDS);
                int code = reply.getInteger("errorCode");
                if (!OUTCOME_UNKNOWN.contains(code)) {
                    return reply;
                }
                connectToNextNode();
            } catch (TimeoutException e) {
                if (currentConnection.idleMillis() > IDLE_MILLIS_MAX) {
                    connectToNextNode();
                }
            } catch (ExecutionException e) {
                currentConnection.drop();
            }
        }
        throw new IllegalStateException(user + " got no reply to " + frame);
    }

    /** Like {@link #request}, and sends a new request if the shard had no quorum. */
    JsonObject requestUntilDecided(ReplyListener listener, String op, Object... fields) throws Exception {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (true) {
            JsonObject reply = request(listener, op, fields);
            if (!NO_QUORUM.contains(reply.getInteger("errorCode"))) {
                return reply;
            }
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(user + " is refused: " + reply);
            }
            connectToNextNode();
        }
    }

    void close() {
        if (connection != null) {
            connection.close();
        }
    }
}
