// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Gathers the frames that a turn of the event loop writes to a socket, and flushes each socket once, at the end of the turn.
 *
 * <p>This saves time, because each flush is a system call, which often also has to wake a sleeping client. Flushing many sockets still
 * takes a while, so the sockets of clients that have just lost or been granted a lock go first ({@link SocketWriter#flushFirst}). The
 * frames of one socket keep their order. Confined to the gateway's context.
 */
final class WriteCoalescer {

    static final int FRAMES_PER_FLUSH_MAX = 256;
    static final int BUFFERED_BYTES_MAX = 32 * 1024;

    private final Executor afterCurrentTurn;
    private final Queue<SocketWriter> prioritySockets = new ArrayDeque<>();
    private final Queue<SocketWriter> otherSockets = new ArrayDeque<>();
    private boolean isFlushScheduled;

    /** @param afterCurrentTurn runs a task on the gateway's context, after the tasks that are queued there */
    WriteCoalescer(Executor afterCurrentTurn) {
        this.afterCurrentTurn = afterCurrentTurn;
    }

    private void scheduleFlush(Queue<SocketWriter> queue, SocketWriter socket) {
        queue.add(socket);
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            afterCurrentTurn.execute(this::flushScheduled);
        }
    }

    private void flushScheduled() {
        isFlushScheduled = false;
        flushAll(prioritySockets);
        flushAll(otherSockets);
    }

    private static void flushAll(Queue<SocketWriter> sockets) {
        for (SocketWriter next = sockets.poll(); next != null; next = sockets.poll()) {
            next.flushNow();
        }
    }

    /**
     * Gathers the frames of one socket. Sits directly below the handler of Vert.x, so that no frame overtakes those gathered here.
     */
    final class SocketWriter extends ChannelOutboundHandlerAdapter {
        private final List<byte[]> bufferedTexts = new ArrayList<>();
        private int bufferedBytes;
        private int pendingFrames;
        private @Nullable ChannelHandlerContext channelContext;

        /** Flushes this socket before the others at the end of the turn. */
        void flushFirst() {
            scheduleFlush(prioritySockets, this);
        }

        /** Adds a text for this socket alone; the texts of a turn share one buffer. */
        void addText(byte[] utf8) {
            bufferedTexts.add(utf8);
            bufferedBytes += TextFrame.HEADER_BYTES_MAX + utf8.length;
            if (bufferedBytes >= BUFFERED_BYTES_MAX) {
                writeBuffered();
            }
            flushLater();
        }

        private void writeBuffered() {
            if (channelContext != null && !bufferedTexts.isEmpty()) {
                ByteBuf buffer = channelContext.alloc().directBuffer(bufferedBytes);
                bufferedTexts.forEach(utf8 -> TextFrame.encode(utf8, buffer));
                clearBuffered();
                var _ = channelContext.write(buffer);
            }
        }

        private void clearBuffered() {
            bufferedTexts.clear();
            bufferedBytes = 0;
        }

        private void flushLater() {
            pendingFrames++;
            if (pendingFrames == 1) {
                scheduleFlush(otherSockets, this);
            } else if (pendingFrames == FRAMES_PER_FLUSH_MAX
                    || (channelContext != null && !channelContext.channel().isWritable())) {
                flushNow();
            }
        }

        private void flushNow() {
            if (channelContext != null && pendingFrames > 0) {
                pendingFrames = 0;
                writeBuffered();
                channelContext.flush();
            }
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            channelContext = context;
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            channelContext = null;
            clearBuffered();
        }

        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            writeBuffered();
            var _ = context.write(message, promise);
        }

        @Override
        public void flush(ChannelHandlerContext context) {
            flushLater();
        }

        @Override
        public void close(ChannelHandlerContext context, ChannelPromise promise) {
            flushNow();
            var _ = context.close(promise);
        }
    }
}
