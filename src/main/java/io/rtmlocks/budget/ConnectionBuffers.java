// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.Future;
import io.rtmlocks.telemetry.FailureScope;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Counts what one TCP connection holds towards the {@link BufferBudget}, and decides whether it is read. It is not read while its client
 * does not read, while its {@link Intake} is full, or while the budget is tight.
 *
 * <p>Sits between TLS and the decoder. Confined to the event loop of the connection.
 */
public final class ConnectionBuffers extends ChannelDuplexHandler {

    /** The decoded input of the connection: HTTP requests, or the frames of a WebSocket. */
    public interface Intake {

        /** These are about to be decoded. */
        void onBytes(int count);

        /** An estimate of the memory for what is incomplete or waits. */
        long bufferedBytes();

        /** Whether so much input is waiting that reading should stop. Call {@link ConnectionBuffers#update} when that changes. */
        boolean isFull();
    }

    /** Whatever is read is also decoded, and a few bytes can become a much larger object. */
    private static final int READ_BYTES_MAX = 4 * 1024;

    private static final int READ_BYTES_MIN = 512;

    /** A client on a slow line can still answer heartbeats and release locks. */
    private static final int UNWRITABLE_READ_BYTES_MAX = 16 * 1024;

    /**
     * When a client hangs up, Netty reads all that the kernel has for it in one turn, even if reading has stopped. That can be megabytes
     * for each connection. This much is enough to find the close frame behind an honest client's last requests.
     */
    private static final int STOPPED_READ_BYTES_MAX = 64 * 1024;

    private static final int WRITE_OVERHEAD_BYTES = 128;

    /** Polling is necessary, because no event reports that the client has read part of the queue, or that the budget has room again. */
    private static final int RECHECK_MILLIS = 250;

    private final Channel channel;
    private final BufferBudget.Allocation allocation;
    private final ConnectionGuard guard;
    private Intake intake;
    private long queuedBytes;
    private long requestBytes;
    private long unwritableReadBytes;

    /** Those of the present turn. */
    private long stoppedReadBytes;

    private boolean isStopped;
    private boolean isRecheckScheduled;

    /** See {@link HttpRequestGate#install}. */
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

    /** Closes the connection so that the kernel drops what it holds as well. */
    private void reset() {
        if (channel.isActive()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            Future<?> unused = channel.pipeline().firstContext().close();
        }
    }

    /** The connection has become a WebSocket. */
    public void upgrade(Intake frames) {
        channel.pipeline().remove(HttpRequestGate.class);
        intake = frames;
    }

    /** The budget closes connections with a login last. */
    public void setLoggedIn(boolean isLoggedIn) {
        allocation.setLoggedIn(isLoggedIn);
    }

    /** These bytes have been handed to Vert.x, which keeps them in a queue of its own while the connection cannot be written to. */
    public void onQueued(int bytes) {
        queuedBytes += bytes;
        if (!channel.isWritable()) {
            update();
        }
    }

    /** Vert.x answers a ping by itself. */
    public void onPing(int bytes) {
        queuedBytes += channel.isWritable() ? 0 : WRITE_OVERHEAD_BYTES + bytes;
    }

    /** @param bytes of a request that is under way; negative when it has its reply */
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
        } else {
            unwritableReadBytes += channel.isWritable() ? 0 : bytes.readableBytes();
            intake.onBytes(bytes.readableBytes());
            context.fireChannelRead(bytes);
        }
        update();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        stoppedReadBytes = 0;
        context.fireChannelReadComplete();
    }

    /** A decoder asks for more when it has a part of a message. */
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
        Future<?> unused = context.write(message, promise);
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
        allocation.close();
        context.fireChannelInactive();
    }

    /** Whether the client goes on sending, though it does not read. */
    public boolean isJammed() {
        return unwritableReadBytes >= UNWRITABLE_READ_BYTES_MAX;
    }

    /** Counts again, and stops or resumes reading. */
    public void update() {
        allocation.hold(intake.bufferedBytes() + requestBytes + queuedBytes + unsentBytes());
        boolean wasStopped = isStopped;
        isStopped = intake.isFull() || isJammed() || !allocation.mayRead();
        if (!wasStopped && !allocation.mayRead() && !allocation.isClosed()) {
            guard.onStoppedForBudget();
        }
        // Vert.x switches reading on and off as well, but off only while the intake is full.
        if (isStopped || wasStopped) {
            channel.config().setAutoRead(!isStopped);
        }
        if (wasStopped && !isStopped) {
            // If Vert.x has switched it on meanwhile, that read was dropped, and switching it on again starts none.
            channel.read();
        }
        if (allocation.isCounted() && !isRecheckScheduled) {
            isRecheckScheduled = true;
            Future<?> unused = channel.eventLoop()
                    .schedule(() -> FailureScope.TASK.run(this::recheck), RECHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void recheck() {
        isRecheckScheduled = false;
        update();
    }

    /** A buffer that several connections are sending is divided among them, and counts until it has been sent completely. */
    static int shareOf(ByteBuf bytes) {
        return bytes.writerIndex()
                / Math.max(1, Objects.requireNonNullElse(bytes.unwrap(), bytes).refCnt());
    }

    /** What the kernel has not taken yet. */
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
