// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.browser.lifecycle;

import static io.rtmlocks.harness.RunningNode.await;

import io.rtmlocks.harness.FreePorts;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetSocket;
import io.vertx.core.net.SocketAddress;

/** A TCP line to a server, from a port of this machine where nobody listens before {@link #open}. */
public final class NetworkLine {

    private final Vertx vertx;
    private final NetClient client;
    private final SocketAddress server;
    private final int port = FreePorts.one();
    private volatile long roundTripMs;
    private volatile boolean isSilent;

    public NetworkLine(Vertx vertx, SocketAddress server, long roundTripMs) {
        this.vertx = vertx;
        this.server = server;
        this.roundTripMs = roundTripMs;
        client = vertx.createNetClient();
    }

    /** A line to a server of this machine. */
    static NetworkLine to(int serverPort, Vertx vertx, long roundTripMs) {
        return new NetworkLine(vertx, SocketAddress.inetSocketAddress(serverPort, "127.0.0.1"), roundTripMs);
    }

    public int port() {
        return port;
    }

    public NetworkLine open() {
        await(vertx.createNetServer().connectHandler(this::onConnect).listen(port, "127.0.0.1"));
        return this;
    }

    void openAfter(long ms) {
        vertx.setTimer(
                ms,
                timer -> vertx.createNetServer().connectHandler(this::onConnect).listen(port, "127.0.0.1"));
    }

    public void setRoundTripMs(long ms) {
        roundTripMs = ms;
    }

    /** From now on nothing arrives, and no side is told. */
    void fallSilent() {
        isSilent = true;
    }

    /** The handshake of a new connection takes a round trip as well. */
    private void onConnect(NetSocket near) {
        near.pause();
        afterMs(
                roundTripMs,
                () -> client.connect(server)
                        .onSuccess(far -> {
                            forward(near, far);
                            forward(far, near);
                            near.resume();
                        })
                        .onFailure(failure -> near.close()));
    }

    private void forward(NetSocket from, NetSocket to) {
        long delayMs = roundTripMs / 2;
        from.handler(bytes -> afterMs(delayMs, () -> {
            if (!isSilent) {
                to.write(bytes);
            }
        }));
        from.closeHandler(closed -> afterMs(delayMs, to::close));
    }

    private void afterMs(long delayMs, Runnable action) {
        if (delayMs == 0) {
            action.run();
        } else {
            vertx.setTimer(delayMs, timer -> action.run());
        }
    }
}
