// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.util.concurrent.TimeUnit;

/** A TCP proxy to a node that delays all bytes, in both directions and in order. */
public final class DelayProxy {

    private static final long START_SECONDS_MAX = 20;

    private final Vertx vertx;
    private final NetClient client;
    private final SocketAddress target;
    private final int port;
    private volatile Line line;

    /** The connections of a line end with it, without a notice to either side. */
    private static final class Line {
        private final long delayMs;
        private final long connectMs;
        private volatile boolean isDead;

        Line(long delayMs, long connectMs) {
            this.delayMs = delayMs;
            this.connectMs = connectMs;
        }
    }

    public DelayProxy(Vertx vertx, SocketAddress target, long delayMs) {
        this(vertx, SocketAddress.inetSocketAddress(0, "127.0.0.1"), target, delayMs);
    }

    /** @param address where the proxy listens */
    DelayProxy(Vertx vertx, SocketAddress address, SocketAddress target, long delayMs) {
        this.vertx = vertx;
        this.target = target;
        this.line = new Line(delayMs, 0);
        client = vertx.createNetClient();
        NetServer server = vertx.createNetServer().connectHandler(this::onConnect);
        try {
            port = server.listen(address)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(START_SECONDS_MAX, TimeUnit.SECONDS)
                    .actualPort();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    public SocketAddress address() {
        return SocketAddress.inetSocketAddress(port, "127.0.0.1");
    }

    /** The present connections fall silent. New ones have this delay, and need a round trip to connect. */
    void changeNetwork(long delayMs) {
        line.isDead = true;
        line = new Line(delayMs, 2 * delayMs);
    }

    private void onConnect(NetSocket clientSocket) {
        Line used = line;
        clientSocket.pause();
        Future<Void> handshake = used.connectMs == 0 ? Future.succeededFuture() : vertx.timer(used.connectMs);
        handshake
                .compose(v -> client.connect(target))
                .onSuccess(nodeSocket -> {
                    forward(clientSocket, nodeSocket, used);
                    forward(nodeSocket, clientSocket, used);
                    clientSocket.resume();
                })
                .onFailure(failure -> clientSocket.close());
    }

    private void forward(NetSocket from, NetSocket to, Line used) {
        from.handler(bytes -> deliver(used, () -> to.write(bytes)));
        from.closeHandler(v -> deliver(used, to::close));
    }

    private void deliver(Line used, Runnable arrival) {
        if (!used.isDead) {
            vertx.setTimer(used.delayMs, id -> arrival.run());
        }
    }
}
