// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import io.vertx.core.Future;
import io.vertx.core.http.WebSocket;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.internal.http.WebSocketInternal;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** How a test client reaches a node: a WebSocket or HTTP requests, real or simulated. */
public interface ClientLink {

    int NO_CODE = 1006;
    long TIMEOUT_MILLIS = 30_000;

    /** Keeps a client that polls within the burst of its rate limit for many seconds. */
    long POLL_INTERVAL_MILLIS = 10;

    /** Begins to read. */
    void open(Consumer<String> onText, Runnable onClosed);

    void send(String text);

    /** Stops reading, so that frames queue at the server. */
    void pause();

    void resume();

    Future<Void> close(int code);

    /** Ends the connection as a broken network does. */
    void disconnect();

    /** With which code the connection ended, {@link #NO_CODE} for none. */
    int closeCode();

    @Nullable
    String closeReason();

    /** Waits until the condition holds. Fails if it does not in time. A simulated link lets virtual time pass. */
    default void await(String what, BooleanSupplier condition) {
        Awaitility.await(what)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(POLL_INTERVAL_MILLIS))
                .atMost(Duration.ofMillis(TIMEOUT_MILLIS))
                .until(condition::getAsBoolean);
    }

    /**
     * Waits for a condition that only a frame or the end of the connection can change.
     *
     * @param monitor held by the caller, and notified of both
     * @return whether the condition held in time
     */
    default boolean awaitArrival(Object monitor, BooleanSupplier condition) {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        while (!condition.getAsBoolean()) {
            long leftNanos = deadlineNanos - System.nanoTime();
            if (leftNanos <= 0) {
                return false;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(monitor, leftNanos);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
        return true;
    }

    /**
     * A WebSocket, which does not read yet.
     *
     * @param client kept because Vert.x closes the sockets of a client that is garbage collected
     */
    record OfWebSocket(WebSocketClient client, WebSocket socket) implements ClientLink {

        @Override
        public void open(Consumer<String> onText, Runnable onClosed) {
            socket.textMessageHandler(onText::accept);
            socket.closeHandler(v -> onClosed.run());
            socket.resume();
        }

        @Override
        public void send(String text) {
            socket.writeTextMessage(text);
        }

        @Override
        public void pause() {
            socket.pause();
        }

        @Override
        public void resume() {
            socket.resume();
        }

        @Override
        public Future<Void> close(int code) {
            return socket.close((short) code);
        }

        @Override
        public void disconnect() {
            ((WebSocketInternal) socket).channelHandlerContext().close();
        }

        @Override
        public int closeCode() {
            Short code = socket.closeStatusCode();
            return code == null ? NO_CODE : code;
        }

        @Override
        public @Nullable String closeReason() {
            return socket.closeReason();
        }
    }
}
