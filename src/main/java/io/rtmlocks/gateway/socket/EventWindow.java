// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.rtmlocks.lock.model.Times;
import java.util.function.LongSupplier;

/**
 * Tells from a client's answers to heartbeats whether it keeps up with its events. The socket cannot tell, because the buffers of the
 * kernel and of proxies hold as much data as a slow network delivers in half a minute, and a grant would wait behind all of it.
 *
 * <p>An answer proves that the client has read everything before that heartbeat. One heartbeat is timed at a time, and the client is behind
 * while its answer is overdue. A client that has been behind also gets a send window for a while, which limits its unread data to what it
 * can read in a second. Other clients have no window, so that they get a burst of events whole. A client that has never answered a
 * heartbeat, or has stopped answering, is never behind.
 */
final class EventWindow {

    /** A client with at most this many unread bytes never counts as behind. With more, it is sent a heartbeat to measure its lag. */
    private static final int WINDOW_BYTES_MIN = 32 * 1024;

    /** An answer is overdue after a second with 256 KiB unread, after four seconds with 64 KiB, and so on. */
    private static final long OVERDUE_BYTE_MILLIS = 256 * 1024 * 1_000;

    /** An answer may always be this late before it counts as overdue, to allow for jitter and for a page that is briefly busy. */
    private static final int OVERDUE_MILLIS_MIN = 250;

    private static final int ROUND_TRIP_MILLIS_MAX = 1_000;

    /** The first heartbeat is sent before more than this is unread, so that queued data hardly distorts the measured round-trip time. */
    private static final int FIRST_HEARTBEAT_BYTES = 8 * 1024;

    /** Each heartbeat causes work for the client, so one that keeps up gets the next only after this time, or this many bytes. */
    private static final int HEARTBEAT_GAP_MILLIS = 200;

    private static final int HEARTBEAT_GAP_BYTES = 128 * 1024;

    /** After this time without any answer, a client that is merely slow is offline, and gets no events for that reason. */
    private static final int SILENT_MILLIS_MAX = Times.OFFLINE_AFTER_MILLIS;

    private static final int WINDOW_MILLIS = 1_000;
    private static final int LIMITED_MILLIS = 30_000;
    private static final long NONE = 0;

    private final LongSupplier clockMillis;
    private boolean hasAnswered;
    private long lastAnswerMillis;
    private long unreadBytes;

    /**
     * The shortest time in which the client has answered a heartbeat. This counts as network latency, and only the time beyond it as lag.
     */
    private long roundTripMillis = ROUND_TRIP_MILLIS_MAX;

    private long timedHeartbeat = NONE;
    private long heartbeatSentMillis;
    private long bytesBeforeHeartbeat;

    private long windowBytes;
    private long limitedUntilMillis = Long.MIN_VALUE;

    EventWindow(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    void onSent(int bytes) {
        unreadBytes += bytes;
    }

    /** Whether to send a heartbeat before these bytes, to learn early whether the client answers heartbeats, and its round-trip time. */
    boolean needsFirstHeartbeat(int bytes) {
        return !hasAnswered && timedHeartbeat == NONE && unreadBytes + bytes > FIRST_HEARTBEAT_BYTES;
    }

    /** Whether to send an extra heartbeat now, to measure the client's lag. */
    boolean needsHeartbeat() {
        if (timedHeartbeat != NONE || unreadBytes <= WINDOW_BYTES_MIN) {
            return false;
        }
        long nowMillis = clockMillis.getAsLong();
        return nowMillis < limitedUntilMillis
                || unreadBytes > HEARTBEAT_GAP_BYTES
                || nowMillis - heartbeatSentMillis >= HEARTBEAT_GAP_MILLIS;
    }

    void onHeartbeatSent(long number) {
        if (timedHeartbeat == NONE) {
            heartbeatSentMillis = clockMillis.getAsLong();
            timedHeartbeat = number;
            bytesBeforeHeartbeat = unreadBytes;
        }
    }

    /** @return whether events may have been held back, and can be sent now */
    boolean onAnswer(long number) {
        lastAnswerMillis = clockMillis.getAsLong();
        if (timedHeartbeat == NONE || number < timedHeartbeat) {
            return false;
        }
        hasAnswered = true;
        boolean wasBehind = isBehind();
        timedHeartbeat = NONE;
        unreadBytes -= bytesBeforeHeartbeat;
        long waitedMillis = clockMillis.getAsLong() - heartbeatSentMillis;
        roundTripMillis = Math.min(roundTripMillis, waitedMillis);
        if (bytesBeforeHeartbeat > WINDOW_BYTES_MIN) {
            windowBytes = bytesBeforeHeartbeat
                    * (WINDOW_MILLIS + roundTripMillis)
                    / Math.max(1, waitedMillis - roundTripMillis);
        }
        return wasBehind;
    }

    /**
     * Treats a client that has stopped answering like one that never did. Call this periodically.
     *
     * @return whether events may have been held back, and can be sent now
     */
    boolean giveUpIfSilent() {
        long silentMillis = clockMillis.getAsLong() - Math.max(heartbeatSentMillis, lastAnswerMillis);
        if (!hasAnswered || timedHeartbeat == NONE || silentMillis < SILENT_MILLIS_MAX) {
            return false;
        }
        hasAnswered = false;
        return true;
    }

    /** Whether the client has fallen behind its events. Once true, this stays true until the client answers, or is given up. */
    boolean isBehind() {
        if (!hasAnswered || timedHeartbeat == NONE || unreadBytes <= WINDOW_BYTES_MIN) {
            return false;
        }
        long nowMillis = clockMillis.getAsLong();
        long lateMillis = nowMillis - heartbeatSentMillis - roundTripMillis;
        boolean isOverdue = lateMillis > Math.max(OVERDUE_MILLIS_MIN, OVERDUE_BYTE_MILLIS / unreadBytes);
        boolean isBehind = isOverdue || (nowMillis < limitedUntilMillis && unreadBytes > windowBytes);
        if (isBehind) {
            limitedUntilMillis = nowMillis + LIMITED_MILLIS;
        }
        return isBehind;
    }
}
