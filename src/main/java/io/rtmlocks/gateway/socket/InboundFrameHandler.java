// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.rtmlocks.gateway.budget.ConnectionBuffers;

/**
 * Watches the WebSocket frames that Netty passes to Vert.x. It counts the memory of incomplete messages and of the frames that Vert.x keeps
 * while reading is paused, and notes the client's close code.
 */
final class InboundFrameHandler extends ChannelInboundHandlerAdapter implements ConnectionBuffers.Intake {

    /** The highest valid close code. Netty rejects invalid codes below it, but not above it. */
    private static final int CODE_MAX = 4999;

    /** Reading stops at this many undelivered frames, before Vert.x reaches its own limit. */
    private static final int FRAMES_IN_VERTX_MAX = 16;

    private static final int FRAME_OVERHEAD_BYTES = 256;
    private static final int CONTROL_HEADER_BYTES = 6;

    private int framesInVertx;
    private long bytesInVertx;

    /** The size of the incomplete message so far. */
    private long partialBytes;

    private ClientSocket.Closure closure = ClientSocket.Closure.OTHER;

    /** Vert.x has delivered a frame, so it no longer keeps it. */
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
        framesInVertx++;
        bytesInVertx += FRAME_OVERHEAD_BYTES + frame.content().readableBytes();
        if (frame instanceof PingWebSocketFrame || frame instanceof PongWebSocketFrame) {
            partialBytes = Math.max(
                    0, partialBytes - CONTROL_HEADER_BYTES - frame.content().readableBytes());
        } else if (frame.isFinalFragment()) {
            partialBytes = 0;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
        if (frame instanceof WebSocketFrame decoded) {
            onDecoded(decoded);
        }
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
}
