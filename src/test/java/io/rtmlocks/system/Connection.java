// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.internal.http.WebSocketInternal;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A connection to a node. It matches replies to requests by id, and passes events to a consumer on the event loop. */
final class Connection {

    private static final long CONNECT_SECONDS_MAX = 3;

    private final WebSocket socket;
    private final Consumer<JsonObject> events;
    private final Map<Long, CompletableFuture<JsonObject>> pendingReplies = new ConcurrentHashMap<>();
    private volatile long lastReceivedNanos = System.nanoTime();
    private volatile boolean isClosed;

    private Connection(WebSocket socket, Consumer<JsonObject> events) {
        this.socket = socket;
        this.events = events;
        socket.textMessageHandler(this::onText);
        socket.closeHandler(v -> onClose());
        socket.exceptionHandler(failure -> onClose());
        socket.resume();
    }

    static Connection to(SocketAddress address, WebSocketClient webSockets, Consumer<JsonObject> events)
            throws Exception {
        WebSocketConnectOptions options = new WebSocketConnectOptions()
                .setHost(address.host())
                .setPort(address.port())
                .setTimeout(TimeUnit.SECONDS.toMillis(CONNECT_SECONDS_MAX))
                .setAllowOriginHeader(false)
                .setURI("/rtm");
        return webSockets
                .connect(options)
                .map(socket -> {
                    socket.pause();
                    return new Connection(socket, events);
                })
                .toCompletionStage()
                .toCompletableFuture()
                .get(2 * CONNECT_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private void onText(String text) {
        lastReceivedNanos = System.nanoTime();
        JsonObject frame = new JsonObject(text);
        Long id = frame.getLong("id");
        CompletableFuture<JsonObject> reply = id == null ? null : pendingReplies.remove(id);
        if (reply != null) {
            reply.complete(frame);
        } else if (id == null) {
            events.accept(frame);
        }
    }

    private void onClose() {
        isClosed = true;
        pendingReplies
                .values()
                .forEach(reply -> reply.completeExceptionally(new IllegalStateException("connection lost")));
    }

    boolean isClosed() {
        return isClosed;
    }

    long idleMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastReceivedNanos);
    }

    CompletableFuture<JsonObject> request(JsonObject frame) {
        CompletableFuture<JsonObject> reply = new CompletableFuture<>();
        pendingReplies.put(frame.getLong("id"), reply);
        send(frame);
        if (isClosed) {
            onClose();
        }
        return reply;
    }

    /** A frame for a closed connection is dropped. */
    void send(JsonObject frame) {
        try {
            socket.writeTextMessage(frame.encode());
        } catch (IllegalStateException e) {
            onClose();
        }
    }

    /** Closes the TCP connection without a close frame. */
    void drop() {
        ((WebSocketInternal) socket).channelHandlerContext().close();
        onClose();
    }

    void close() {
        socket.close((short) 1000);
    }
}
