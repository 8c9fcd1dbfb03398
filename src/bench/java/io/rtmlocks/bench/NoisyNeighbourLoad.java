// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import org.jspecify.annotations.Nullable;

/** An {@link NoisyNeighbour} at work, between {@link #start} and {@link #stop}; on one context. */
final class NoisyNeighbourLoad {

    private static final int PENDING_HANDSHAKES_MAX = 1_000;
    private static final int STATUS_INDEX = "HTTP/1.1 ".length();
    private static final Buffer UPGRADE =
            Buffer.buffer("GET /rtm HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                    + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n");

    private final Vertx vertx;
    private final Context context;
    private final WebSocketClient webSockets;
    private final WebSocketConnectOptions connectOptions;
    private final NoisyNeighbour neighbour;
    private final NetClient netClient;
    private @Nullable WebSocket socket;
    private boolean isRunning;
    private boolean isConnecting;
    private int pendingHandshakes;
    private long timer;
    private long id;
    private volatile long requestCount;
    private volatile long closedConnections;

    NoisyNeighbourLoad(
            Vertx vertx, WebSocketClient webSockets, WebSocketConnectOptions connectOptions, NoisyNeighbour neighbour) {
        this.vertx = vertx;
        this.context = vertx.getOrCreateContext();
        this.webSockets = webSockets;
        this.connectOptions = connectOptions;
        this.neighbour = neighbour;
        this.netClient = vertx.createNetClient();
    }

    Future<Void> start() {
        return onContext(() -> {
            isRunning = true;
            timer = vertx.setPeriodic(1, 1_000 / neighbour.batchesPerSecond(), tick -> onTick());
        });
    }

    Future<Void> stop() {
        return onContext(() -> {
            isRunning = false;
            vertx.cancelTimer(timer);
            if (socket != null) {
                socket.close();
            }
        });
    }

    private Future<Void> onContext(Runnable action) {
        Promise<Void> done = Promise.promise();
        context.runOnContext(v -> {
            action.run();
            done.complete();
        });
        return done.future();
    }

    /** How often it asked, in all. */
    long requestCount() {
        return requestCount;
    }

    /** How many of its connections were refused, or ended by the node. */
    long closedConnections() {
        return closedConnections;
    }

    private void onTick() {
        int batchSize = neighbour.requestsPerSecond() / neighbour.batchesPerSecond();
        if (neighbour.isConnectOnly()) {
            for (int i = 0; i < batchSize && pendingHandshakes < PENDING_HANDSHAKES_MAX; i++) {
                attemptHandshake();
            }
            return;
        }
        if (socket == null) {
            connect();
        }
        for (int i = 0; i < batchSize && socket != null; i++) {
            requestCount++;
            neighbour.sendRequest(socket, ++id);
        }
    }

    private void connect() {
        if (isConnecting) {
            return;
        }
        isConnecting = true;
        webSockets.connect(connectOptions).onComplete(connected -> {
            isConnecting = false;
            if (connected.succeeded() && isRunning) {
                onConnected(connected.result());
            } else if (connected.succeeded()) {
                connected.result().close();
            }
        });
    }

    private void onConnected(WebSocket connected) {
        socket = connected;
        id = 1;
        connected.textMessageHandler(text -> {});
        connected.closeHandler(v -> {
            closedConnections += isRunning ? 1 : 0;
            socket = null;
        });
        connected.writeTextMessage("{\"id\":1,\"op\":\"login\",\"userId\":\"offender\"}");
    }

    /** Connects with as little work as can be, for it takes place on the node's own processors. */
    private void attemptHandshake() {
        pendingHandshakes++;
        requestCount++;
        netClient.connect(connectOptions.getPort(), connectOptions.getHost()).onComplete(connected -> {
            if (connected.failed()) {
                pendingHandshakes--;
                closedConnections++;
            } else {
                onConnected(connected.result());
            }
        });
    }

    /** It may be told that it may not enter, or just be sent away. */
    private void onConnected(NetSocket connection) {
        boolean[] isAccepted = {false};
        connection.exceptionHandler(e -> {});
        connection.handler(response -> {
            isAccepted[0] = response.getByte(STATUS_INDEX) == '1';
            connection.close();
        });
        connection.closeHandler(v -> {
            pendingHandshakes--;
            closedConnections += isAccepted[0] ? 0 : 1;
        });
        connection.write(UPGRADE);
    }
}
