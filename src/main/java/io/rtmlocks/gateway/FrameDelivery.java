// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.bus.SessionTakeover;
import io.rtmlocks.gateway.socket.ClientSocket;
import io.rtmlocks.gateway.socket.TextFrame;
import io.rtmlocks.lock.Effect;
import io.rtmlocks.wire.FrameWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Delivers frames to the client of a session: on its connection, or on the next one.
 *
 * <p>A {@code LOCK_LOST} is sent again on the next connection until the client has acknowledged a later heartbeat, and
 * goes before all other frames there (PROTOCOL.md §5). Frames are queued while the session has no connection, and while
 * they are held back.
 */
final class FrameDelivery {

    private static final int RECENT_LOSSES_MAX = 64;

    /** A client that acknowledges no heartbeat must not fill the memory. */
    private static final int UNACKNOWLEDGED_LOSSES_MAX = 100;

    private final List<String> queuedFrames = new ArrayList<>();
    private final List<Effect.Loss> queuedLosses = new ArrayList<>();
    private final Deque<SentLoss> unacknowledgedLosses = new ArrayDeque<>();

    /** Shards may report a loss twice. */
    private final Set<Effect.Loss> recentLosses = new LinkedHashSet<>();

    private Heartbeats heartbeats = new Heartbeats();
    private @Nullable ClientSocket socket;
    private boolean isHeldBack;

    private record SentLoss(Effect.Loss loss, long afterHeartbeat) {}

    /** @return null while the session has no connection */
    @Nullable
    ClientSocket socket() {
        return socket;
    }

    /** @param newSocket the connection from now on, null for none */
    void connect(@Nullable ClientSocket newSocket) {
        socket = newSocket;
        heartbeats = new Heartbeats();
        while (!unacknowledgedLosses.isEmpty()) {
            queuedLosses.add(0, unacknowledgedLosses.removeLast().loss);
        }
    }

    /** Queues frames until {@link #release}, because a reply has to go first. */
    void holdBack() {
        isHeldBack = true;
    }

    /** Sends what is queued, losses first. */
    void release() {
        isHeldBack = false;
        List<Effect.Loss> losses = List.copyOf(queuedLosses);
        List<String> frames = List.copyOf(queuedFrames);
        queuedLosses.clear();
        queuedFrames.clear();
        losses.forEach(this::sendOrQueue);
        frames.forEach(this::send);
    }

    /** Whether frames reach the client now, and not on a connection that the session gets later. */
    boolean isOpen() {
        return socket != null && !isHeldBack;
    }

    void send(String frame) {
        if (socket == null || isHeldBack) {
            queuedFrames.add(frame);
        } else {
            socket.send(frame);
        }
    }

    /** Sends a frame that is of no use on a later connection. */
    void sendIfConnected(String frame) {
        if (socket != null) {
            send(frame);
        }
    }

    /** Sends a frame that other sessions get as well. */
    void send(TextFrame frame) {
        if (socket == null || isHeldBack) {
            queuedFrames.add(frame.text());
        } else {
            socket.send(frame);
        }
    }

    /** Sends a frame before those that other sessions get in this turn. */
    void sendFirst(String frame) {
        if (socket != null) {
            socket.flushFirst();
        }
        send(frame);
    }

    /** Sends {@code LOCK_LOST}, unless the session was sent the same loss before. */
    void sendLockLost(Effect.Loss loss) {
        boolean isNew = !recentLosses.remove(loss);
        if (recentLosses.size() >= RECENT_LOSSES_MAX) {
            recentLosses.remove(recentLosses.iterator().next());
        }
        recentLosses.add(loss);
        if (isNew) {
            sendOrQueue(loss);
        }
    }

    private void sendOrQueue(Effect.Loss loss) {
        if (socket == null || isHeldBack) {
            queuedLosses.add(loss);
        } else {
            if (unacknowledgedLosses.size() == UNACKNOWLEDGED_LOSSES_MAX) {
                unacknowledgedLosses.removeFirst();
            }
            unacknowledgedLosses.add(new SentLoss(loss, heartbeats.sent()));
            socket.flushFirst();
            socket.send(FrameWriter.event(loss));
        }
    }

    /** Tells the next gateway the recent losses that the client knows for certain, and the frames that it has not got. */
    SessionTakeover.Confirmed handOver(SessionTakeover takeover) {
        List<Effect.Loss> acknowledged = new ArrayList<>(recentLosses);
        unacknowledgedLosses.forEach(each -> acknowledged.remove(each.loss));
        acknowledged.removeAll(queuedLosses);
        return new SessionTakeover.Confirmed(
                takeover.sessionId(), takeover.loginCount(), true, acknowledged, List.copyOf(queuedFrames));
    }

    /** Sends the frames that waited at the former gateway first, and none of the losses that the client acknowledged there. */
    void continueAfter(SessionTakeover.Confirmed former) {
        recentLosses.addAll(former.acknowledgedLosses());
        queuedLosses.removeAll(former.acknowledgedLosses());
        queuedFrames.addAll(0, former.queuedFrames());
    }

    void sendHeartbeat(boolean isConfirmedOnline) {
        if (socket != null) {
            socket.send(heartbeats.nextEvent(isConfirmedOnline));
        }
    }

    /** See {@link Heartbeats#lastEvent}. */
    void sendLastHeartbeat(boolean isConfirmedOnline, int returnMs) {
        if (socket != null) {
            socket.send(heartbeats.lastEvent(isConfirmedOnline, returnMs));
        }
    }

    /** Whether the last heartbeat had {@code quorum:false}. */
    boolean isUnconfirmed() {
        return heartbeats.wasUnconfirmed();
    }

    /** The client has received all that was sent before this heartbeat. */
    void onHeartbeatAcknowledged(long heartbeat) {
        heartbeats.acknowledge(heartbeat);
        long acknowledged = heartbeats.highestAcknowledged();
        while (!unacknowledgedLosses.isEmpty() && unacknowledgedLosses.getFirst().afterHeartbeat < acknowledged) {
            unacknowledgedLosses.removeFirst();
        }
    }

    /** The heartbeats of one connection. By them the client knows until when its locks cannot expire (PROTOCOL.md §2). */
    private static final class Heartbeats {

        private long sent;
        private long highestAcknowledged;

        /** The highest number that the client had acknowledged when all shards last counted the session as online. */
        private long acknowledgedWhileConfirmed;

        private boolean wasUnconfirmed;

        /**
         * @param isConfirmedOnline whether all shards that know the session count it as online
         */
        String nextEvent(boolean isConfirmedOnline) {
            return nextEvent(isConfirmedOnline, highestAcknowledged, 0);
        }

        /**
         * The last event before the service closes the connection. From what it acknowledges the client counts how long its locks wait for
         * it, so that must be nothing that came while a shard may have counted the session as offline.
         *
         * @param returnMs for how long they wait at least, 0 for no longer than the ttl
         */
        String lastEvent(boolean isConfirmedOnline, int returnMs) {
            return nextEvent(
                    isConfirmedOnline, isConfirmedOnline ? highestAcknowledged : acknowledgedWhileConfirmed, returnMs);
        }

        private String nextEvent(boolean isConfirmedOnline, long acknowledged, int returnMs) {
            long n = ++sent;
            wasUnconfirmed = !isConfirmedOnline;
            if (isConfirmedOnline) {
                acknowledgedWhileConfirmed = acknowledged;
            }
            return FrameWriter.event(out -> {
                out.text("event", "heartbeat")
                        .number("n", n)
                        .number("acked", acknowledged)
                        .flag("quorum", isConfirmedOnline);
                if (returnMs > 0) {
                    out.number("returnMs", returnMs);
                }
            });
        }

        /** Ignores numbers that were never sent. */
        void acknowledge(long n) {
            if (n <= sent) {
                highestAcknowledged = Math.max(highestAcknowledged, n);
            }
        }

        /** Whether the last heartbeat had {@code quorum:false}. */
        boolean wasUnconfirmed() {
            return wasUnconfirmed;
        }

        /** The number of the last heartbeat, 0 for none. */
        long sent() {
            return sent;
        }

        /** The highest number that the client has acknowledged, 0 for none. */
        long highestAcknowledged() {
            return highestAcknowledged;
        }
    }
}
