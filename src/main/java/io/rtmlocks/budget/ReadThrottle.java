// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Measures how long the node takes for what a connection sends, and charges that to a {@link TimeShare}. While the share is used up, the
 * bytes wait here, undecoded, and the connection is not read.
 *
 * <p>The address pays until a token has been accepted, and then gets its time back, so any number of users can share one. A connection that
 * sends little never waits: it can log in, answer heartbeats and release locks whatever the others of its share do.
 *
 * <p>Sits between TLS and {@link ConnectionBuffers}. Confined to the event loop of the connection.
 */
public final class ReadThrottle extends ChannelInboundHandlerAdapter {

    /** Enough for a handshake and a login. */
    private static final int CREDIT_BYTES_MAX = 3 * 1024;

    private static final int CREDIT_BYTES_PER_SECOND = 100;

    /** A read that takes longer has been interrupted, by the garbage collector for one. */
    private static final int READ_MICROS_MAX = 5_000;

    /** When a client hangs up, Netty reads all that the kernel has of it, whether or not reading has been stopped. */
    private static final int WAITING_BYTES_MAX = 32 * 1024;

    /** Retries are rounded to this, so that those of many connections wake the event loop once. */
    private static final int RETRY_MILLIS_MIN = 25;

    private static final int RETRY_MILLIS_MAX = 1_600;

    private final Supplier<TimeShare> address;
    private final LongSupplier nanos;
    private final RateLimit credit;
    private final Queue<ByteBuf> waiting = new ArrayDeque<>(0);
    private Supplier<TimeShare> payer;
    private Runnable onChange = () -> {};
    private long refundableMicros;

    /** Whether the latest read has completed an HTTP request that a user pays for. */
    private boolean isFree;

    private int waitingBytes;
    private int retryMillis = RETRY_MILLIS_MIN;

    /** @param paidMicros what the address has been charged for accepting the connection */
    public ReadThrottle(Supplier<TimeShare> address, long paidMicros, LongSupplier nanos) {
        this.address = address;
        this.nanos = nanos;
        this.payer = address;
        this.refundableMicros = paidMicros;
        this.credit = new RateLimit(CREDIT_BYTES_PER_SECOND, CREDIT_BYTES_MAX, nowMillis());
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
    }

    /** @param listener run when {@link #waitingBytes} has changed */
    void setListener(Runnable listener) {
        onChange = listener;
    }

    int waitingBytes() {
        return waitingBytes;
    }

    /** That of the address, whoever pays. */
    TimeShare addressShare() {
        return address.get();
    }

    /** From now on the user pays. */
    public void onLoggedIn(Supplier<TimeShare> user) {
        refund();
        payer = user;
    }

    /** The {@link Allowance} of a user pays for the present HTTP request. */
    void onRequestAuthenticated() {
        refund();
        isFree = true;
        credit.take(-CREDIT_BYTES_MAX, 0, nowMillis());
    }

    /**
     * No login answers for what the connection has sent so far.
     *
     * @param responseCost in units of {@link Cost}, because a response is written outside of any read
     */
    void onRequestUnauthenticated(int responseCost) {
        address.get().charge(Cost.toMicros(responseCost));
        refundableMicros = 0;
    }

    private void refund() {
        if (refundableMicros > 0) {
            address.get().charge(-refundableMicros);
            refundableMicros = 0;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (waiting.isEmpty() && hasTurn(bytes)) {
            pass(context, bytes);
        } else if (waitingBytes > WAITING_BYTES_MAX) {
            bytes.release();
            Future<?> unused = context.close();
        } else {
            if (waiting.isEmpty()) {
                retryLater(context);
            }
            waiting.add(bytes);
            waitingBytes += bytes.readableBytes();
            onChange.run();
        }
    }

    private boolean hasTurn(ByteBuf bytes) {
        return credit.takeIfAvailable(bytes.readableBytes(), nowMillis())
                || payer.get().waitMillis() == 0;
    }

    private void pass(ChannelHandlerContext context, ByteBuf bytes) {
        isFree = false;
        long startNanos = nanos.getAsLong();
        context.fireChannelRead(bytes);
        chargeSince(startNanos);
    }

    /** Texts that were read together are handled only now. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        long startNanos = nanos.getAsLong();
        context.fireChannelReadComplete();
        chargeSince(startNanos);
    }

    @SuppressWarnings("ReferenceEquality")
    private void chargeSince(long startNanos) {
        if (!isFree) {
            long micros = Math.min(READ_MICROS_MAX, TimeUnit.NANOSECONDS.toMicros(nanos.getAsLong() - startNanos));
            payer.get().charge(micros);
            refundableMicros += payer == address ? micros : 0;
        }
    }

    private void retryLater(ChannelHandlerContext context) {
        int delayMillis = retryMillis - Math.floorMod(nowMillis(), RETRY_MILLIS_MIN);
        Future<?> unused = context.executor().schedule(() -> retry(context), delayMillis, TimeUnit.MILLISECONDS);
    }

    /** Backs off, because thousands of connections may wait for the same share. */
    private void retry(ChannelHandlerContext context) {
        passWaiting(context);
        if (waiting.isEmpty()) {
            retryMillis = RETRY_MILLIS_MIN;
            onChange.run();
        } else {
            retryMillis = Math.min(RETRY_MILLIS_MAX, 2 * retryMillis);
            retryLater(context);
        }
    }

    private void passWaiting(ChannelHandlerContext context) {
        while (!waiting.isEmpty() && hasTurn(waiting.element())) {
            ByteBuf next = waiting.remove();
            waitingBytes -= next.readableBytes();
            pass(context, next);
            channelReadComplete(context);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        passWaiting(context);
        waiting.forEach(ByteBuf::release);
        waiting.clear();
        waitingBytes = 0;
        context.fireChannelInactive();
    }
}
