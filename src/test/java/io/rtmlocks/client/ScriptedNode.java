// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.wire.ErrorCode;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The service as a script: the test sees each frame of the client, and writes each answer. */
final class ScriptedNode implements Transport {
    static final JsonObject LOCK =
            new JsonObject().put("channel", "c").put("channelType", "MESSAGE").put("lockName", "l");

    /** The far end of one connection. */
    static final class Connected implements Transport.Socket {
        final URI url;
        private final Transport.Listener listener;
        private final Deque<JsonObject> received = new ArrayDeque<>();
        int closedWith;

        private Connected(URI url, Transport.Listener listener) {
            this.url = url;
            this.listener = listener;
        }

        /** The connection is there; the client may log in. */
        void open() {
            listener.onOpen(this);
        }

        /** The connection breaks. */
        void close(String reason) {
            listener.onClose(1006, reason);
        }

        @Override
        public void send(String text) {
            received.add(new JsonObject(text));
        }

        @Override
        public void close(int code) {
            closedWith = code;
        }
    }

    final VirtualLoop loop = new VirtualLoop();
    private final List<Connected> connections = new ArrayList<>();

    /** The connections that {@link Failover} has opened. The script ignores them, unless it {@linkplain #turnTo turns to} one. */
    final List<Connected> spares = new ArrayList<>();

    /** What the last heartbeat before a close with 1001 says; 0 for nothing. */
    int returnMillis;

    /** Further fields of the replies to logins. */
    final JsonObject abilities = new JsonObject();

    private JsonObject lastHeartbeat = new JsonObject();

    @Override
    public void open(URI url, Listener listener) {
        boolean isSpare = StackWalker.getInstance()
                .walk(calls -> calls.anyMatch(call -> call.getClassName().equals(Failover.class.getName())));
        (isSpare ? spares : connections).add(new Connected(url, listener));
    }

    /** Makes this connection the {@link #last} one. */
    void turnTo(Connected connection) {
        connections.remove(connection);
        connections.add(connection);
    }

    ClientBuilder settings() {
        return LocksClient.builder("ws://a", "alice").url("ws://b").shuffleUrls(false);
    }

    /** Retries come after half of their longest delay. */
    LocksClient open(ClientBuilder settings) {
        RandomGenerator half = new RandomGenerator() {
            @Override
            public long nextLong() {
                return 0;
            }

            @Override
            public long nextLong(long bound) {
                return bound / 2;
            }
        };
        LocksClient client = settings.open(loop, this, half);
        loop.run();
        return client;
    }

    LocksClient loggedIn() {
        LocksClient client = open(settings());
        welcome(false);
        return client;
    }

    /** The latest connection. */
    Connected last() {
        return connections.get(connections.size() - 1);
    }

    int connectionCount() {
        return connections.size();
    }

    JsonObject accept() {
        last().open();
        loop.run();
        return expect("login");
    }

    /** Accepts the connection and its login, and returns the frame of the login. */
    JsonObject welcome(boolean isResumed, JsonObject... held) {
        return welcome(accept(), isResumed, held);
    }

    JsonObject welcome(JsonObject login, boolean isResumed, JsonObject... held) {
        JsonObject fields = new JsonObject()
                .put("resumeToken", "r" + connections.size())
                .put("resumed", isResumed)
                .put("held", new JsonArray(List.of(held)))
                .put("heartbeatMs", 5_000)
                .put("offlineAfterMs", 15_000);
        reply(login, fields.mergeIn(abilities).getMap());
        lastHeartbeat = heartbeatEvent(0, 0, true);
        return login;
    }

    void say(JsonObject frame) {
        sayAtOnce(List.of(frame));
    }

    /** All frames arrive before the client handles the first. */
    void sayAtOnce(List<JsonObject> frames) {
        frames.forEach(frame -> last().listener.onText(frame.encode()));
        loop.run();
    }

    void reply(JsonObject request, Map<String, Object> fields) {
        JsonObject reply = JsonObject.of("id", request.getLong("id"), "errorCode", 0);
        if (request.getString("op").equals("acquireLock")) {
            reply.put("mode", request.getString("mode", "exclusive"));
        }
        say(reply.mergeIn(new JsonObject(fields)));
    }

    void refuse(JsonObject request, int code) {
        refuse(request, code, "");
    }

    void refuse(JsonObject request, int code, String cause) {
        boolean isRetryable = Stream.of(ErrorCode.values())
                .filter(each -> each.number() == code)
                .anyMatch(ErrorCode::isRetryable);
        JsonObject detail = new JsonObject().put("cause", cause);
        reply(
                request,
                Map.of(
                        "errorCode",
                        code,
                        "reason",
                        "refused by the script",
                        "retryable",
                        isRetryable,
                        "detail",
                        detail));
    }

    void grant(JsonObject request, long token, int ttl) {
        reply(request, Map.of("fencingToken", token, "ttl", ttl));
    }

    private static JsonObject heartbeatEvent(long number, long acknowledged, boolean hasQuorum) {
        return new JsonObject(Map.of("event", "heartbeat", "n", number, "acked", acknowledged, "quorum", hasQuorum));
    }

    void heartbeat(long number, long acknowledged, boolean hasQuorum) {
        lastHeartbeat = heartbeatEvent(number, acknowledged, hasQuorum);
        say(lastHeartbeat);
        assertThat(expect("heartbeat").getLong("n")).isEqualTo(number);
    }

    void lockLost(String cause, long token) {
        say(LOCK.copy()
                .put("event", "session")
                .put("type", "LOCK_LOST")
                .put("cause", cause)
                .put("fencingToken", token));
    }

    /** The connection ends, and the client comes back when its delay is over. */
    void hangUp(int code) {
        if (code == 1001 && returnMillis > 0) {
            say(lastHeartbeat.copy().put("n", lastHeartbeat.getLong("n") + 1).put("returnMs", returnMillis));
        }
        last().listener.onClose(code, "");
        loop.run();
    }

    /** Takes the next frame of the client. */
    JsonObject expect(String operation) {
        loop.run();
        JsonObject frame = last().received.poll();
        assertThat(frame).as("a frame, expected " + operation).isNotNull();
        assertThat(frame.getString("op")).as(frame.encode()).isEqualTo(operation);
        return frame;
    }

    /** The next frame of the client, null if there is none. */
    JsonObject poll() {
        loop.run();
        return last().received.poll();
    }

    void expectNothing() {
        loop.run();
        assertThat(last().received).isEmpty();
    }

    /** The client acquires the lock. */
    Grant acquire(LocksClient client, long token, int ttl) {
        CompletableFuture<Grant> grant = client.acquireAsync("c", "l", AcquireOptions.EXISTING);
        grant(expect("acquireLock"), token, ttl);
        return grant.join();
    }
}
