// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.rtmlocks.gateway.budget.ConnectionBuffers;
import io.vertx.core.internal.buffer.BufferInternal;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Takes frames from Netty: gives texts that were read together to the socket in one turn, and others to Vert.x.
 *
 * <p>This is for speed: passing a text through Vert.x costs as much as parsing it. Fragments, control frames and anything that arrives
 * while reading is paused still go through Vert.x, and so do the texts that follow them, to keep the order.
 */
final class InboundFrameHandler extends ChannelInboundHandlerAdapter implements ConnectionBuffers.Intake {

    static final int TEXTS_PER_TURN_MAX = 256;

    /** Netty refuses smaller close codes that do not exist, but not larger ones. */
    private static final int CODE_MAX = 4999;

    /** Fewer than Vert.x takes before it stops reading by itself. */
    private static final int FRAMES_IN_VERTX_MAX = 16;

    private static final int FRAME_OVERHEAD_BYTES = 256;
    private static final int CONTROL_HEADER_BYTES = 6;

    private final Consumer<Runnable> dispatcher;
    private final FrameTransport.Receiver receiver;
    private final Queue<TextWebSocketFrame> receivedTexts = new ArrayDeque<>(1);
    private int framesInVertx;
    private long bytesInVertx;

    /** The size of the incomplete message so far. */
    private long partialBytes;

    private boolean isPaused;
    private ClientSocket.Closure closure = ClientSocket.Closure.OTHER;

    /** @param dispatcher runs a task at once, as a turn of the gateway's context */
    InboundFrameHandler(Consumer<Runnable> dispatcher, FrameTransport.Receiver receiver) {
        this.dispatcher = dispatcher;
        this.receiver = receiver;
    }

    /** Leaves all frames to Vert.x, which keeps them while the socket is paused. */
    void pauseReading() {
        isPaused = true;
    }

    void resumeReading() {
        isPaused = false;
    }

    /** The socket got a frame from Vert.x. */
    void onFrameFromVertx() {
        bytesInVertx -= bytesInVertx / Math.max(1, framesInVertx);
        framesInVertx--;
    }

    @Override
    public void onBytes(int count) {
        partialBytes += count;
    }

    /** The buffer that collects a message grows by doubling. */
    @Override
    public long bufferedBytes() {
        return 2 * partialBytes + bytesInVertx;
    }

    @Override
    public boolean isFull() {
        return framesInVertx >= FRAMES_IN_VERTX_MAX;
    }

    private void onDecoded(WebSocketFrame frame) {
        if (frame instanceof PingWebSocketFrame || frame instanceof PongWebSocketFrame) {
            partialBytes = Math.max(
                    0, partialBytes - CONTROL_HEADER_BYTES - frame.content().readableBytes());
        } else if (frame.isFinalFragment()) {
            partialBytes = 0;
        }
    }

    private boolean canBypassVertx() {
        return framesInVertx == 0 && !isPaused;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
        if (frame instanceof WebSocketFrame decoded) {
            onDecoded(decoded);
        }
        if (frame instanceof TextWebSocketFrame text && text.isFinalFragment() && canBypassVertx()) {
            receivedTexts.add(text);
            if (receivedTexts.size() == TEXTS_PER_TURN_MAX) {
                dispatchAll(context);
            }
        } else {
            dispatchAll(context);
            passToVertx(context, frame);
        }
    }

    private void passToVertx(ChannelHandlerContext context, Object frame) {
        framesInVertx++;
        bytesInVertx += FRAME_OVERHEAD_BYTES
                + (frame instanceof WebSocketFrame it ? it.content().readableBytes() : 0);
        context.fireChannelRead(frame instanceof CloseWebSocketFrame close ? noted(close) : frame);
    }

    /** Notes how the client closes (protocol/sessions.md). Vert.x drops the frame when the connection ends while reading is paused. */
    private CloseWebSocketFrame noted(CloseWebSocketFrame close) {
        closure = ClientSocket.Closure.ofClientCode((short) close.statusCode());
        if (close.statusCode() <= CODE_MAX) {
            return close;
        }
        close.release();
        return new CloseWebSocketFrame(WebSocketCloseStatus.PROTOCOL_ERROR);
    }

    /** How the client has closed the connection. */
    ClientSocket.Closure closure() {
        return closure;
    }

    /** A text that fails ends its turn; the others get another turn. */
    private void dispatchAll(ChannelHandlerContext context) {
        while (!receivedTexts.isEmpty()) {
            dispatcher.accept(() -> dispatch(context));
        }
    }

    private void dispatch(ChannelHandlerContext context) {
        receiver.onDataReceived();
        for (TextWebSocketFrame text = receivedTexts.poll(); text != null; text = receivedTexts.poll()) {
            if (canBypassVertx()) {
                dispatch(text);
            } else {
                passToVertx(context, text);
            }
        }
    }

    private void dispatch(TextWebSocketFrame text) {
        try {
            receiver.onText(BufferInternal.buffer(text.content()), true);
        } finally {
            text.release();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        dispatchAll(context);
        context.fireChannelReadComplete();
    }

    /** Texts before the corrupted frame are still processed. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        dispatchAll(context);
        context.fireExceptionCaught(cause);
    }
}
