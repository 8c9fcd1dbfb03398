// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetServer;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy to a server. It delays all bytes in order, and a new connection takes one more round trip. It can also refuse connections or
 * fall silent. It ends when it is closed, or with its Vert.x instance.
 */
public final class NetworkLine implements AutoCloseable {

    private static final String LOOPBACK = "127.0.0.1";

    private final Vertx vertx;
    private final NetClient client;
    private final NetServer listener;
    private final SocketAddress server;
    private final Set<NetSocket> sockets = ConcurrentHashMap.newKeySet();
    private volatile Route route;
    private volatile boolean isRefusing;

    /** The way that a connection takes for its whole life. */
    private static final class Route {
        private final long roundTripMs;
        private volatile boolean isSilent;

        Route(long roundTripMs) {
            this.roundTripMs = roundTripMs;
        }
    }

    /** Nobody listens before {@link #listenAt}. */
    public NetworkLine(Vertx vertx, SocketAddress server, long roundTripMs) {
        this.vertx = vertx;
        this.server = server;
        route = new Route(roundTripMs);
        client = vertx.createNetClient();
        listener = vertx.createNetServer().connectHandler(this::onConnect);
    }

    /** Opens a line from a free port of this machine. */
    public static NetworkLine open(Vertx vertx, SocketAddress server, long roundTripMs) {
        NetworkLine line = new NetworkLine(vertx, server, roundTripMs);
        Futures.await(line.listenAt(loopback(0)));
        return line;
    }

    /** Opens a line to a server on this machine. */
    public static NetworkLine open(Vertx vertx, int serverPort, long roundTripMs) {
        return open(vertx, loopback(serverPort), roundTripMs);
    }

    public static SocketAddress loopback(int port) {
        return SocketAddress.inetSocketAddress(port, LOOPBACK);
    }

    public Future<?> listenAt(SocketAddress address) {
        return listener.listen(address);
    }

    public int port() {
        return listener.actualPort();
    }

    /** Closes all connections, and refuses new ones until {@link #restore}. */
    public void disconnect() {
        isRefusing = true;
        sockets.forEach(NetSocket::close);
    }

    /** Accepts connections but forwards nothing, not even a close. These connections stay silent after {@link #restore}. */
    public void fallSilent() {
        route.isSilent = true;
    }

    /** Lets new connections through again. */
    public void restore() {
        if (route.isSilent) {
            route = new Route(route.roundTripMs);
        }
        isRefusing = false;
    }

    /** The present connections fall silent, and new ones have this round-trip time. */
    public void changeNetwork(long roundTripMs) {
        fallSilent();
        route = new Route(roundTripMs);
    }

    @Override
    public void close() {
        listener.close();
        client.close();
    }

    private void onConnect(NetSocket near) {
        Route used = route;
        sockets.add(near);
        if (isRefusing) {
            near.close();
            return;
        }
        near.pause();
        deliver(
                used,
                used.roundTripMs,
                () -> client.connect(server)
                        .onSuccess(far -> {
                            sockets.add(far);
                            forward(near, far, used);
                            forward(far, near, used);
                            near.resume();
                        })
                        .onFailure(failure -> near.close()));
    }

    private void forward(NetSocket from, NetSocket to, Route used) {
        from.handler(bytes -> deliver(used, used.roundTripMs / 2, () -> to.write(bytes)));
        from.closeHandler(closed -> {
            sockets.remove(from);
            deliver(used, used.roundTripMs / 2, to::close);
        });
    }

    private void deliver(Route used, long delayMs, Runnable arrival) {
        if (used.isSilent) {
            return;
        }
        if (delayMs == 0) {
            arrival.run();
        } else {
            vertx.setTimer(delayMs, timer -> arrival.run());
        }
    }
}
