// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.budget;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.rtmlocks.telemetry.FailureScope;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;

/**
 * Counts the memory that one TCP connection uses towards the {@link BufferBudget}, and pauses reading from the connection when necessary.
 * Reading is paused while the client does not read its responses, while the {@link Intake} is full, or while the budget is nearly used up
 * and this connection uses a part of it.
 *
 * <p>This handler sits between TLS and the decoder. Confined to the event loop of the connection.
 */
public final class ConnectionBuffers extends ChannelDuplexHandler {

    /** The decoded input of the connection: HTTP requests, or the frames of a WebSocket. */
    public interface Intake {

        /** Called before this many bytes are decoded. */
        void onBytes(int count);

        /** An estimate of the memory used by input that is incomplete or still waiting to be processed. */
        long bufferedBytes();

        /** Whether so much input is waiting that reading should stop. Call {@link ConnectionBuffers#update} when that changes. */
        boolean isFull();
    }

    /**
     * Reads are small, because all bytes that are read are decoded immediately, and a few bytes can become a much
     * larger object. Before a login, a read of at least half this size waits for {@link ConnectionGuard#decodeInTurn}.
     */
    private static final int READ_BYTES_MAX = 4 * 1024;

    private static final int READ_BYTES_MIN = 512;

    /**
     * How much is still read from a connection whose output is backed up. This lets a client on a slow network answer heartbeats and
     * release locks.
     */
    private static final int UNWRITABLE_READ_BYTES_MAX = 16 * 1024;

    /**
     * When a client hangs up, Netty reads all its remaining input from the kernel in one event loop turn, even if reading is paused. That
     * can be megabytes per connection. This limit is enough to reach the close frame that follows an honest client's last requests.
     */
    private static final int STOPPED_READ_BYTES_MAX = 64 * 1024;

    private static final int WRITE_OVERHEAD_BYTES = 128;

    /** Polling is necessary, because no event reports that the client has read part of the queue, or that the budget has room again. */
    private static final int RECHECK_MILLIS = 250;

    private final Channel channel;
    private final BufferBudget.Allocation allocation;
    private final ConnectionGuard guard;

    /** What has been read, and waits for {@link ConnectionGuard#decodeInTurn}. Reading is paused meanwhile. */
    private final Queue<ByteBuf> undecoded = new ArrayDeque<>(0);

    private long undecodedBytes;
    private Intake intake;
    private long queuedBytes;
    private long requestBytes;
    private long unwritableReadBytes;

    /** The bytes that arrived in the current event loop turn although reading was paused. */
    private long stoppedReadBytes;

    private boolean isStopped;
    private boolean isRecheckScheduled;

    /** Creates the handler for one connection. {@link HttpRequestGate#install} adds it to the connection's pipeline. */
    ConnectionBuffers(Channel channel, BufferBudget budget, Intake intake, ConnectionGuard guard) {
        this.channel = channel;
        this.intake = intake;
        this.guard = guard;
        this.allocation = budget.newAllocation(() -> channel.eventLoop().execute(this::evict));
    }

    /**
     * Gives a connection one small read in each turn of its event loop, so that a busy one cannot make the others wait for long. Takes
     * effect only before the first read.
     */
    public static void limitReads(Channel channel) {
        channel.config()
                .setRecvByteBufAllocator(
                        new AdaptiveRecvByteBufAllocator(READ_BYTES_MIN, READ_BYTES_MAX / 2, READ_BYTES_MAX)
                                .maxMessagesPerRead(1));
    }

    private void evict() {
        if (channel.isActive()) {
            guard.onEvicted();
            reset();
        }
    }

    /** Closes the connection with a TCP reset, so that the kernel discards its buffers too. */
    private void reset() {
        dropUndecoded();
        if (channel.isActive()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            var _ = channel.pipeline().firstContext().close();
        }
    }

    /** Called when the connection has been upgraded to a WebSocket. */
    public void upgrade(Intake frames) {
        channel.pipeline().remove(HttpRequestGate.class);
        intake = frames;
    }

    /** When the budget has to close connections, it begins with those that have not logged in. */
    public void setLoggedIn(boolean isLoggedIn) {
        allocation.setLoggedIn(isLoggedIn);
    }

    /** Counts bytes that were handed to Vert.x, which keeps them in its own queue while the connection is not writable. */
    public void onQueued(int bytes) {
        queuedBytes += bytes;
        if (!channel.isWritable()) {
            update();
        }
    }

    /** Counts the pong that Vert.x sends automatically in reply to a ping. */
    public void onPing(int bytes) {
        queuedBytes += channel.isWritable() ? 0 : WRITE_OVERHEAD_BYTES + bytes;
    }

    /** @param bytes the size of a pending request; negative when the request has been answered */
    public void addRequestBytes(long bytes) {
        requestBytes += bytes;
        update();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        stoppedReadBytes += isStopped ? bytes.readableBytes() : 0;
        if (stoppedReadBytes > STOPPED_READ_BYTES_MAX) {
            bytes.release();
            reset();
        } else if (!allocation.mayDecode()) {
            bytes.release();
            evict();
        } else if (undecoded.isEmpty() && (allocation.isLoggedIn() || bytes.readableBytes() < READ_BYTES_MAX / 2)) {
            decode(context, bytes);
        } else {
            undecoded.add(bytes);
            undecodedBytes += bytes.capacity();
            guard.decodeInTurn(() -> decodeNext(context));
        }
        update();
    }

    private void decode(ChannelHandlerContext context, ByteBuf bytes) {
        unwritableReadBytes += channel.isWritable() ? 0 : bytes.readableBytes();
        intake.onBytes(bytes.readableBytes());
        context.fireChannelRead(bytes);
    }

    private void decodeNext(ChannelHandlerContext context) {
        ByteBuf bytes = undecoded.poll();
        if (bytes != null) {
            undecodedBytes -= bytes.capacity();
            decode(context, bytes);
            context.fireChannelReadComplete();
            update();
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        stoppedReadBytes = 0;
        context.fireChannelReadComplete();
    }

    /** Ignores requests to read while reading is paused. A decoder makes such a request whenever it has an incomplete message. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (!isStopped) {
            context.read();
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes) {
            queuedBytes = Math.max(0, queuedBytes - bytes.readableBytes());
        }
        var _ = context.write(message, promise);
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        context.flush();
        update();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            unwritableReadBytes = 0;
        }
        context.fireChannelWritabilityChanged();
        queuedBytes = channel.isWritable() ? 0 : queuedBytes;
        update();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        // A client may send a release and close the connection without waiting for the response.
        while (!undecoded.isEmpty()) {
            decodeNext(context);
        }
        allocation.close();
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        dropUndecoded();
        context.fireExceptionCaught(cause);
    }

    private void dropUndecoded() {
        undecoded.forEach(ByteBuf::release);
        undecoded.clear();
    }

    /** Whether the client keeps sending although it does not read its responses. */
    public boolean isJammed() {
        return unwritableReadBytes >= UNWRITABLE_READ_BYTES_MAX;
    }

    /** Recomputes the connection's memory use, and pauses or resumes reading. */
    public void update() {
        allocation.hold(undecodedBytes + intake.bufferedBytes() + requestBytes + queuedBytes + unsentBytes());
        boolean wasStopped = isStopped;
        isStopped = !undecoded.isEmpty() || intake.isFull() || isJammed() || !allocation.mayRead();
        if (!wasStopped && !allocation.mayRead() && !allocation.isClosed()) {
            guard.onStoppedForBudget();
        }
        // Vert.x also switches auto-read on and off, but it only switches it off while the intake is full.
        if (isStopped || wasStopped) {
            channel.config().setAutoRead(!isStopped);
        }
        if (wasStopped && !isStopped) {
            // If Vert.x switched auto-read on during the pause, read() ignored the resulting request. Switching
            // auto-read on a second time does not start a read, so start one explicitly.
            channel.read();
        }
        if (allocation.isCounted() && !isRecheckScheduled) {
            isRecheckScheduled = true;
            var _ = channel.eventLoop()
                    .schedule(() -> FailureScope.TASK.run(this::recheck), RECHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void recheck() {
        isRecheckScheduled = false;
        update();
    }

    /**
     * One connection's share of a buffer. If several connections are sending the same buffer, its size is divided among them. The whole
     * buffer counts until it has been sent completely.
     */
    static int shareOf(ByteBuf bytes) {
        return bytes.writerIndex()
                / Math.max(1, Objects.requireNonNullElse(bytes.unwrap(), bytes).refCnt());
    }

    /** The memory used by output that the kernel has not accepted yet. */
    private long unsentBytes() {
        ChannelOutboundBuffer unsent = channel.unsafe().outboundBuffer();
        if (unsent == null || unsent.isEmpty()) {
            return 0;
        }
        long[] total = {0};
        try {
            unsent.forEachFlushedMessage(message -> {
                if (message instanceof ByteBuf bytes) {
                    total[0] += WRITE_OVERHEAD_BYTES + shareOf(bytes);
                }
                return true;
            });
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        return total[0];
    }
}
