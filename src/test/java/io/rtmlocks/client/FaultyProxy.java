// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** A TCP proxy between a client and a node that can close, refuse and freeze connections. */
public final class FaultyProxy implements AutoCloseable {
    private final Vertx vertx = Vertx.vertx();
    private final NetClient client = vertx.createNetClient();
    private final Set<NetSocket> sockets = ConcurrentHashMap.newKeySet();
    private final NetServer server;
    private volatile boolean isDown;
    private volatile boolean isStopped;

    public FaultyProxy(int port) throws Exception {
        server = vertx.createNetServer().connectHandler(inbound -> {
            if (isDown) {
                inbound.close();
                return;
            }
            inbound.pause();
            sockets.add(inbound);
            if (isStopped) {
                return;
            }
            client.connect(port, "127.0.0.1").onSuccess(outbound -> {
                sockets.add(outbound);
                inbound.handler(outbound::write).closeHandler(v -> outbound.close());
                outbound.handler(inbound::write).closeHandler(v -> inbound.close());
                inbound.resume();
            });
        });
        server.listen(0, "127.0.0.1").toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }

    public int port() {
        return server.actualPort();
    }

    /** Closes all connections, and refuses new ones until {@link #restore}. */
    public void disconnect() {
        isDown = true;
        sockets.forEach(NetSocket::close);
        sockets.clear();
    }

    /** Keeps the connections open and accepts new ones, but forwards nothing. */
    public void stopForwarding() {
        isStopped = true;
        sockets.forEach(NetSocket::pause);
    }

    public void restore() {
        isDown = false;
        isStopped = false;
    }

    @Override
    public void close() {
        vertx.close();
    }
}
