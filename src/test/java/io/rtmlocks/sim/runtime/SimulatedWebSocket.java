// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.rtmlocks.sim.Defect;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.ServerWebSocket;
import io.vertx.core.http.WebSocketFrame;
import io.vertx.core.http.WebSocketFrameType;
import io.vertx.core.internal.http.WebSocketInternal;
import io.vertx.core.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A WebSocket between a client and a machine: in order, sometimes slow, and it may break, at one end or at both.
 *
 * <p>The server's end is what the gateway gets. A client that does not read lets frames pile up there.
 */
public final class SimulatedWebSocket implements SimulatedConnection {

    private static final int WRITE_QUEUE_FRAMES = 8;

    /** Of every client, for the log. */
    private static final SocketAddress ADDRESS = SocketAddress.inetSocketAddress(0, "127.0.0.1");

    private final VirtualScheduler scheduler;
    private final SimulatedProcess serverProcess;
    private final ClientHandler client;
    private final String clientName;
    private final Defect defect;
    private final Queue<Runnable> unreadArrivals = new ArrayDeque<>();
    private final Queue<WebSocketFrame> pausedFrames = new ArrayDeque<>();
    private Handler<WebSocketFrame> frameHandler = frame -> {};
    private Handler<Object> drainHandler = none -> {};
    private Handler<Object> closeHandler = none -> {};
    private LongUnaryOperator arrivalMillis;
    private int pings;
    private long lastToServerMillis;
    private long lastToClientMillis;
    private @Nullable ChannelInboundHandler inbound;
    private boolean isReading = true;
    private boolean isPaused;
    private boolean isBlackholed;
    private boolean isClosedAtClient;
    private boolean isClosedAtServer;

    public SimulatedWebSocket(
            VirtualScheduler scheduler,
            SimulatedProcess serverProcess,
            SplittableRandom random,
            ClientHandler client,
            String clientName,
            Defect defect) {
        this.clientName = clientName;
        this.defect = defect;
        this.scheduler = scheduler;
        this.serverProcess = serverProcess;
        this.arrivalMillis = sentMillis -> sentMillis + random.nextInt(DELAY_MILLIS_MAX);
        this.client = client;
    }

    /** Replaces the random delays. The function maps the time at which a frame is sent to that of its arrival. */
    public void setArrivalTimes(LongUnaryOperator newArrivalMillis) {
        arrivalMillis = newArrivalMillis;
    }

    /** The number of pings that the server has sent. */
    public int pings() {
        return pings;
    }

    // --- the client's end

    @Override
    public void send(String text) {
        for (String frame : defect.fromClient(text)) {
            toServer(WebSocketFrame.textFrame(frame, true));
        }
    }

    @Override
    public void close(int code) {
        deliverLater(true, () -> {
            if (!isClosedAtServer) {
                deliverCloseFrame(code);
                onClosedAtServer();
            }
        });
        isClosedAtClient = true;
    }

    @Override
    public void blackhole() {
        isBlackholed = true;
    }

    @Override
    public void disconnect() {
        deliverLater(true, this::onClosedAtServer);
        onClosedAtClient(ABNORMAL_CLOSURE);
    }

    @Override
    public void setReading(boolean shouldRead) {
        isReading = shouldRead;
        while (isReading && !isBlackholed && !isClosedAtClient && !unreadArrivals.isEmpty()) {
            unreadArrivals.remove().run();
        }
        if (isReading) {
            deliverLater(true, () -> drainHandler.handle(null));
        }
    }

    @Override
    public boolean isClientReading() {
        return isReading;
    }

    @Override
    public boolean isConnectedTo(SimulatedProcess other) {
        return serverProcess == other;
    }

    private void toServer(WebSocketFrame frame) {
        if (!isClosedAtClient) {
            deliverLater(true, () -> {
                if (isPaused) {
                    pausedFrames.add(frame);
                } else if (!isClosedAtServer) {
                    frameHandler.handle(frame);
                }
            });
        }
    }

    private void onClosedAtClient(int code) {
        if (!isClosedAtClient) {
            isClosedAtClient = true;
            client.onClose(code);
        }
    }

    private void onClosedAtServer() {
        if (!isClosedAtServer) {
            isClosedAtServer = true;
            closeHandler.handle(null);
        }
    }

    /** Delivers in order in each direction; nothing after the connection has broken. */
    private void deliverLater(boolean isToServer, Runnable arrival) {
        long lastArrivalMillis = isToServer ? lastToServerMillis : lastToClientMillis;
        long atMillis = Math.max(lastArrivalMillis, arrivalMillis.applyAsLong(scheduler.nowMillis()));
        if (isToServer) {
            lastToServerMillis = atMillis;
        } else {
            lastToClientMillis = atMillis;
        }
        scheduler.after(atMillis - scheduler.nowMillis(), () -> {
            if (isBlackholed) {
                return;
            }
            if (isToServer) {
                serverProcess.run(arrival);
            } else {
                arrival.run();
            }
        });
    }

    // --- the server's end

    public ServerWebSocket serverSocket() {
        ChannelPipeline pipeline = new Stub()
                .answer("get", none -> null)
                .run("addBefore", given -> inbound = given[2] instanceof ChannelInboundHandler it ? it : inbound)
                .as(ChannelPipeline.class);
        Channel nettyChannel = new Stub().answer("pipeline", none -> pipeline).as(Channel.class);
        ChannelHandlerContext channelContext = new Stub()
                .answer("name", none -> "library")
                .answer("channel", none -> nettyChannel)
                .answer("handler", none -> null)
                .answer("pipeline", none -> pipeline)
                .answer("close", none -> closeFromServer(ABNORMAL_CLOSURE))
                .as(ChannelHandlerContext.class);
        return new Stub()
                .run("setWriteQueueMaxSize", given -> {})
                .run("exceptionHandler", given -> {})
                .run("frameHandler", given -> frameHandler = handler(given))
                .run("drainHandler", given -> drainHandler = handler(given))
                .run("closeHandler", given -> closeHandler = handler(given))
                .answer("authority", none -> null)
                .answer("headers", none -> MultiMap.caseInsensitiveMultiMap())
                .answer("remoteAddress", none -> ADDRESS)
                .answer("isSsl", none -> false)
                .answer("isClosed", none -> isClosedAtServer)
                .answer("writeQueueFull", none -> unreadArrivals.size() >= WRITE_QUEUE_FRAMES)
                .answer("writeTextMessage", given -> write((String) given[0]))
                .answer("writePing", none -> ping())
                .answer("close", given -> closeFromServer(given.length == 0 ? ABNORMAL_CLOSURE : (Short) given[0]))
                .run("pause", none -> isPaused = true)
                .run("resume", none -> resume())
                .answer("channelHandlerContext", none -> channelContext)
                .as(ServerWebSocket.class, WebSocketInternal.class);
    }

    @SuppressWarnings("unchecked")
    private static <T> Handler<T> handler(Object[] given) {
        return (Handler<T>) given[0];
    }

    private @Nullable Object write(String text) {
        serverProcess.failurePoints().pass();
        serverProcess.countWrite();
        for (String frame : defect.toClient(clientName, text)) {
            client.onFrameSent(frame);
            toClient(() -> client.onText(frame));
        }
        return null;
    }

    private @Nullable Object ping() {
        pings++;
        toClient(() -> toServer(frame(WebSocketFrameType.PONG, Buffer.buffer())));
        return null;
    }

    private @Nullable Object closeFromServer(int code) {
        if (!isClosedAtServer) {
            toClient(() -> onClosedAtClient(code));
            serverProcess.after(0, this::onClosedAtServer);
        }
        return null;
    }

    private void toClient(Runnable arrival) {
        deliverLater(false, () -> {
            if (isClosedAtClient) {
                return;
            }
            if (isReading) {
                arrival.run();
            } else {
                unreadArrivals.add(arrival);
            }
        });
    }

    private void resume() {
        isPaused = false;
        while (!isPaused && !pausedFrames.isEmpty() && !isClosedAtServer) {
            frameHandler.handle(pausedFrames.remove());
        }
    }

    /** Delivers the close frame before frames that are still queued, if the gateway knows the connection. */
    private void deliverCloseFrame(int code) {
        ChannelInboundHandler handler = inbound;
        if (handler == null) {
            return;
        }
        ChannelHandlerContext next =
                new Stub().run("fireChannelRead", given -> {}).as(ChannelHandlerContext.class);
        try {
            handler.channelRead(next, new CloseWebSocketFrame(code, ""));
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private static WebSocketFrame frame(WebSocketFrameType type, Buffer content) {
        return new Stub()
                .answer("type", none -> type)
                .answer("binaryData", none -> content)
                .as(WebSocketFrame.class);
    }
}
