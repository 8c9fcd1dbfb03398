// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import io.rtmlocks.auth.Rights;
import io.rtmlocks.client.Transport;
import io.rtmlocks.lock.model.Times;
import io.rtmlocks.wire.FrameWriter;
import io.rtmlocks.wire.LoginOptions;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the service in memory, with its heartbeats and its idle timeout. Confined to the clock's event loop, except the two
 * methods that the client calls.
 */
final class MemorySocket implements Transport.Socket {

    /** What the client's login token would allow. */
    final Rights rights;

    private final TestClock clock;
    private final MemoryGateway gateway;
    private final Transport.Listener client;

    /** Null before the login, and after the end of the connection. */
    private @Nullable MemorySession session;

    private boolean isClosed;
    private long heartbeats;
    private long acknowledged;
    private Runnable cancelHeartbeat = () -> {};
    private Runnable cancelIdleTimeout = () -> {};

    MemorySocket(TestClock clock, MemoryGateway gateway, Transport.Listener client, Rights rights) {
        this.rights = rights;
        this.clock = clock;
        this.gateway = gateway;
        this.client = client;
    }

    @Override
    public void send(String text) {
        clock.execute(() -> {
            if (!isClosed) {
                restartIdleTimeout();
                gateway.onText(this, text);
            }
        });
    }

    @Override
    public void close(int code) {
        clock.execute(() -> gateway.onClosed(this, code));
    }

    @Nullable
    MemorySession session() {
        return session;
    }

    void logIn(MemorySession newSession) {
        session = newSession;
        scheduleHeartbeat(newSession);
        restartIdleTimeout();
    }

    /** The service sends a frame. */
    void deliver(String text) {
        client.onText(text);
    }

    /** The service closes the connection. */
    void hangUp(int code, String reason) {
        end();
        client.onClose(code, reason);
    }

    void end() {
        isClosed = true;
        session = null;
        cancelHeartbeat.run();
        cancelIdleTimeout.run();
    }

    void onHeartbeatReply(long number) {
        acknowledged = Math.max(acknowledged, number);
    }

    private void scheduleHeartbeat(MemorySession present) {
        cancelHeartbeat = clock.schedule(Times.HEARTBEAT_MILLIS, () -> {
            long number = ++heartbeats;
            scheduleHeartbeat(present);
            deliver(FrameWriter.event(out -> {
                out.text("event", "heartbeat")
                        .number("n", number)
                        .number("acked", acknowledged)
                        .flag("quorum", present.isOnline);
                if (present.isOnline && present.options.withHeld() && present.grants.size() <= LoginOptions.HELD_MAX) {
                    out.list("held", present.grants);
                }
            }));
        });
    }

    private void restartIdleTimeout() {
        MemorySession present = session;
        if (present != null) {
            cancelIdleTimeout.run();
            cancelIdleTimeout = clock.schedule(Times.OFFLINE_AFTER_MILLIS, () -> gateway.goOffline(present, 0));
        }
    }
}
