// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.rtmlocks.config.Config.GatewayLimits;
import io.rtmlocks.support.time.TimerWheel;
import io.rtmlocks.support.time.TimerWheel.Timer;
import java.util.function.BooleanSupplier;

/**
 * Closes an HTTP connection whose next request does not come, or is not complete in time.
 *
 * <pre>
 * the connection                                     | is closed after
 * ---------------------------------------------------+----------------------------------------------------------
 * has sent nothing yet                               | handshakeWithinMs
 * has sent a part of a request                       | handshakeWithinMs, and is reported as refused by a limit
 * is idle after a request                            | idleConnectionMs, because load balancers reuse it
 * is idle, and there are too many idle connections   | handshakeWithinMs
 * </pre>
 *
 * Confined to the gateway's event loop.
 */
final class HttpConnectionTimeout extends ChannelInboundHandlerAdapter {

    /** Closes the connection. */
    interface Listener {

        /**
         * @param isLate whether the client had begun a request. If not, the timeout is not worth reporting, because browsers open
         *     connections that they never use
         */
        void onTimeout(boolean isLate);
    }

    private final String address;
    private final GatewayLimits limits;
    private final ConnectionLimits connectionLimits;
    private final TimerWheel timers;
    private final BooleanSupplier isComplete;
    private final Listener listener;
    private Timer timer = Timer.NONE;

    /** When the connection opened, its latest response ended, or its latest request began. */
    private long sinceMillis;

    private boolean haveBytesArrived;
    private boolean isCountedAsIdle;

    /** @param isComplete whether a request has come, and the latest one is complete */
    HttpConnectionTimeout(
            String address,
            GatewayLimits limits,
            ConnectionLimits connectionLimits,
            TimerWheel timers,
            BooleanSupplier isComplete,
            Listener listener) {
        this.address = address;
        this.limits = limits;
        this.connectionLimits = connectionLimits;
        this.timers = timers;
        this.isComplete = isComplete;
        this.listener = listener;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (isIdle()) {
            sinceMillis = timers.millis();
        }
        haveBytesArrived = true;
        context.fireChannelRead(message);
    }

    private boolean isIdle() {
        return !haveBytesArrived && isComplete.getAsBoolean();
    }

    /** Restarts the timeout, to wait for the next request. */
    void awaitRequest() {
        cancel();
        haveBytesArrived = false;
        sinceMillis = timers.millis();
        check();
    }

    /**
     * Closes the connection if its time is up. Runs at least once in each {@code handshakeWithinMs}, so a request that begins on an idle
     * connection needs no timer of its own.
     */
    private void check() {
        long passedMillis = timers.millis() - sinceMillis;
        boolean isIdle = passedMillis >= limits.handshakeWithinMs() && isIdle();
        isCountedAsIdle = isCountedAsIdle || (isIdle && connectionLimits.admitIdle(address));
        long leftMillis =
                (isIdle && isCountedAsIdle ? limits.idleConnectionMs() : limits.handshakeWithinMs()) - passedMillis;
        if (leftMillis > 0) {
            timer = timers.after(Math.min(leftMillis, limits.handshakeWithinMs()), this::check);
        } else {
            listener.onTimeout(haveBytesArrived);
        }
    }

    void cancel() {
        timer.cancel();
        if (isCountedAsIdle) {
            isCountedAsIdle = false;
            connectionLimits.releaseIdle(address);
        }
    }
}
