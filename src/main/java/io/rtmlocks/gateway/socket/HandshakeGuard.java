// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.util.concurrent.Future;
import io.rtmlocks.config.Config.GatewayLimits;
import io.rtmlocks.gateway.socket.AcceptThrottle.AcceptRate;
import io.rtmlocks.telemetry.Limit;
import io.rtmlocks.time.TimerWheel;
import io.rtmlocks.time.TimerWheel.Timer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.impl.HttpServerConnection;
import io.vertx.core.internal.http.WebSocketInternal;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Guards connections until they are WebSockets: applies {@link ConnectionLimits}, and closes a connection whose next request is not
 * complete in time. {@link AcceptThrottle} refuses connections that begin too fast before they come here.
 *
 * <p>Browsers open connections that they may need later. One without a part of a request counts as no refusal.
 */
final class HandshakeGuard {

    private final ConnectionLimits connectionLimits;
    private final GatewayLimits limits;
    private final TimerWheel timers;
    private final SocketMeters meters;
    private final Executor afterCurrentTurn;

    /** The listening channel that has an {@link AcceptThrottle}. */
    private @Nullable Channel throttledListener;

    /** For each connection that is no WebSocket, the timer that closes it. */
    private final Map<Channel, Timer> requestTimers = new HashMap<>();

    /** @param afterCurrentTurn runs a task on the gateway's context, after the tasks that are queued there */
    HandshakeGuard(
            GatewayLimits limits,
            ConnectionLimits connectionLimits,
            TimerWheel timers,
            SocketMeters meters,
            Executor afterCurrentTurn) {
        this.connectionLimits = connectionLimits;
        this.limits = limits;
        this.timers = timers;
        this.meters = meters;
        this.afterCurrentTurn = afterCurrentTurn;
    }

    private static Channel channelOf(HttpConnection connection) {
        return ((HttpServerConnection) connection).channelHandlerContext().channel();
    }

    void onConnection(HttpConnection connection) {
        Channel channel = channelOf(connection);
        installAcceptThrottle(channel.parent());
        String address = connection.remoteAddress().hostAddress();
        Limit exceededLimit = connectionLimits.admitConnection(address, timers.monotonicMillis());
        if (exceededLimit != null) {
            meters.limitExceeded(exceededLimit, address);
            close(channel);
            return;
        }
        ChannelPipeline pipeline = channel.pipeline();
        pipeline.addBefore(pipeline.context(HttpRequestDecoder.class).name(), null, new RequestBytes());
        startRequestTimer(channel);
        channel.closeFuture()
                .addListener(done -> afterCurrentTurn.execute(() -> {
                    cancelRequestTimer(channel);
                    connectionLimits.releaseConnection(address);
                }));
    }

    /**
     * Vert.x gives no access to the listening channel but through its connections, so the first connection installs the throttle. The
     * gateways of a node share the channel.
     */
    private void installAcceptThrottle(Channel listener) {
        if (listener.equals(throttledListener)) {
            return;
        }
        throttledListener = listener;
        synchronized (connectionLimits) {
            if (listener.pipeline().get(AcceptThrottle.class) == null) {
                AcceptRate rate = new AcceptRate(limits, timers.monotonicMillis());
                listener.pipeline()
                        .addFirst(new AcceptThrottle(
                                rate, timers::monotonicMillis, meters::limitExceeded, afterCurrentTurn));
            }
        }
    }

    /** The head of a request has come that is no WebSocket handshake. */
    void onRequest(HttpServerRequest request) {
        startRequestTimer(channelOf(request.connection()));
    }

    /** Starts the time for one more request. */
    private void startRequestTimer(Channel channel) {
        cancelRequestTimer(channel);
        RequestBytes bytes = channel.pipeline().get(RequestBytes.class);
        bytes.haveArrived = false;
        requestTimers.put(channel, timers.after(limits.handshakeWithinMs(), () -> {
            if (bytes.haveArrived) {
                meters.limitExceeded(Limit.HANDSHAKE_TIME, hostAddress(channel));
            }
            close(channel);
        }));
    }

    private static String hostAddress(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress()
                : "";
    }

    private static void close(Channel channel) {
        Future<?> unused = channel.close();
    }

    private void cancelRequestTimer(Channel channel) {
        Timer timer = requestTimers.remove(channel);
        if (timer != null) {
            timer.cancel();
        }
    }

    /** The response may take any time: the time for the next request begins when it ends. */
    void onRequestComplete(HttpServerRequest request) {
        Channel channel = channelOf(request.connection());
        cancelRequestTimer(channel);
        request.response().endHandler(v -> {
            if (channel.isActive()) {
                startRequestTimer(channel);
            }
        });
    }

    /** @return the HTTP status that refuses a client at this address, or null */
    @Nullable
    HttpResponseStatus refusalStatus(String address) {
        Limit exceededLimit = connectionLimits.admitHandshake(address, timers.monotonicMillis());
        if (exceededLimit == null) {
            return null;
        }
        meters.limitExceeded(exceededLimit, address);
        return exceededLimit == Limit.HANDSHAKES_PER_SECOND
                ? HttpResponseStatus.SERVICE_UNAVAILABLE
                : HttpResponseStatus.TOO_MANY_REQUESTS;
    }

    /** The connection is a WebSocket now; its {@link ClientSocket} has timeouts of its own. */
    void onUpgraded(ServerWebSocket webSocket) {
        Channel channel =
                ((WebSocketInternal) webSocket).channelHandlerContext().channel();
        cancelRequestTimer(channel);
        channel.pipeline().remove(RequestBytes.class);
    }

    /** Notes whether a part of the next request has arrived. */
    private static final class RequestBytes extends ChannelInboundHandlerAdapter {
        private boolean haveArrived;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            haveArrived = true;
            context.fireChannelRead(message);
        }
    }
}
