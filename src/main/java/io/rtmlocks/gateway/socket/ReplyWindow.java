// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;

/**
 * Decides whether a long reply may be written. It limits a client's unread data to what its line carries in a second, so that a later grant
 * or heartbeat does not wait behind megabytes in the network's buffers. The answer to a heartbeat proves that the client has read
 * everything before it, and so measures the line.
 *
 * <p>A slow line delays only an answer that has much data ahead of it. If any other answer is late or missing, the client is the cause, so
 * its answers say nothing about the line, and the window does not apply.
 *
 * <pre>
 * the oldest unanswered heartbeat          | the window applies for
 * -----------------------------------------+-----------------------
 * is the first of the connection           | 1 s
 * has little data ahead of it              | 1.5 s
 * has much data ahead of it                | 10 s
 * follows a late answer to one with little | no time
 * </pre>
 */
final class ReplyWindow {

    private static final int FIRST_ANSWER_MILLIS_MAX = 1_000;

    /** Ends before the {@link SendQueue} would refuse the replies of an owner. */
    private static final int ANSWER_MILLIS_MAX = 1_500;

    private static final int ANSWER_BEHIND_DATA_MILLIS_MAX = 10_000;
    private static final int LITTLE_BYTES = 32 * 1024;

    private static final int WINDOW_MILLIS = 1_000;
    private static final int UNMEASURED_WINDOW_BYTES = 256 * 1024;

    /** The least data from which the rate of a line is measured. It is also the smallest window. */
    private static final int SAMPLE_BYTES_MIN = 64 * 1024;

    private static final int SAMPLES_PER_WINDOW = 4;

    /** A transfer counts as taking at least this part of a round trip, because jitter hides shorter times. */
    private static final int JITTER_DIVISOR = 8;

    /** How long a measured window is valid, unless a larger one replaces it. */
    private static final int MEASURED_MILLIS = 10_000;

    /** While a reply waits, the heartbeat is repeated at this interval, in case the client has skipped one. */
    private static final int REPEAT_MILLIS = 500;

    private static final int MARKS_MAX = 8;

    /**
     * A heartbeat without an answer.
     *
     * @param position how many bytes were sent before it
     * @param sampleBytes how many of those were sent after the previous heartbeat, from {@code sampleStartMillis} on
     */
    private record Mark(
            long heartbeat,
            long sentMillis,
            long position,
            boolean isBehindData,
            long sampleBytes,
            long sampleStartMillis) {}

    private final LongSupplier clockMillis;
    private final Deque<Mark> marks = new ArrayDeque<>(1);
    private long sentBytes;
    private long readBytes;
    private long sampleBytes;
    private long sampleStartMillis;
    private long lastHeartbeatMillis;

    private boolean hasAnswered;
    private boolean answersLate;
    private long lastAnswerMillis = Long.MIN_VALUE;

    /** The shortest time in which the client has answered. */
    private long roundTripMillis = ANSWER_MILLIS_MAX;

    private long measuredBytes;
    private long measuredUntilMillis = Long.MIN_VALUE;

    ReplyWindow(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    void onSent(int bytes) {
        if (sampleBytes == 0) {
            sampleStartMillis = clockMillis.getAsLong();
        }
        sampleBytes += bytes;
        sentBytes += bytes;
    }

    void onHeartbeatSent(long number) {
        lastHeartbeatMillis = clockMillis.getAsLong();
        if (marks.isEmpty() || (sampleBytes > 0 && marks.size() < MARKS_MAX)) {
            boolean isBehindData = unreadBytes() > LITTLE_BYTES;
            marks.add(new Mark(number, lastHeartbeatMillis, sentBytes, isBehindData, sampleBytes, sampleStartMillis));
        }
        sampleBytes = 0;
    }

    void onAnswer(long number) {
        while (!marks.isEmpty() && marks.element().heartbeat <= number) {
            Mark mark = marks.remove();
            if (mark.heartbeat == number) {
                measure(mark);
            }
            readBytes = mark.position;
            lastAnswerMillis = clockMillis.getAsLong();
            hasAnswered = true;
        }
    }

    /** A sample can only underestimate the line, so the largest recent one counts. */
    private void measure(Mark mark) {
        long nowMillis = clockMillis.getAsLong();
        long waitedMillis = nowMillis - mark.sentMillis;
        roundTripMillis = Math.min(roundTripMillis, waitedMillis);
        if (!mark.isBehindData) {
            answersLate = waitedMillis >= ANSWER_MILLIS_MAX;
        }
        if (mark.sampleBytes < SAMPLE_BYTES_MIN) {
            return;
        }
        long transferMillis = nowMillis - mark.sampleStartMillis - roundTripMillis;
        long countedMillis = Math.max(transferMillis, 1 + roundTripMillis / JITTER_DIVISOR);
        long bytes = mark.sampleBytes * (WINDOW_MILLIS + roundTripMillis) / countedMillis;
        if (!isMeasured() || bytes >= measuredBytes) {
            measuredBytes = Math.max(SAMPLE_BYTES_MIN, bytes);
            measuredUntilMillis = nowMillis + MEASURED_MILLIS;
        }
    }

    /** Whether a long reply may be written, however far it goes beyond the window. It never waits for a heartbeat that was not sent. */
    boolean hasRoom() {
        return marks.isEmpty() || !isFull();
    }

    boolean isFull() {
        return unreadBytes() > windowBytes() && applies();
    }

    private boolean applies() {
        Mark oldest = marks.peek();
        if (oldest == null || answersLate) {
            return !answersLate;
        }
        long waitedMillis = clockMillis.getAsLong() - Math.max(oldest.sentMillis, lastAnswerMillis);
        if (!hasAnswered) {
            return waitedMillis < FIRST_ANSWER_MILLIS_MAX;
        }
        return waitedMillis < (oldest.isBehindData ? ANSWER_BEHIND_DATA_MILLIS_MAX : ANSWER_MILLIS_MAX);
    }

    /** Whether to send a heartbeat ahead of this reply, to learn quickly whether the client answers while it waits for replies. */
    boolean needsHeartbeatBefore(int bytes) {
        return marks.isEmpty() && unreadBytes() + bytes > LITTLE_BYTES;
    }

    /** Whether to send a heartbeat after a reply, so that its answer makes room for further replies. */
    boolean needsHeartbeatAfter() {
        long gapBytes = Math.max(SAMPLE_BYTES_MIN, windowBytes() / SAMPLES_PER_WINDOW);
        return sampleBytes >= gapBytes && (marks.isEmpty() || applies());
    }

    /** Whether to send another heartbeat while a reply waits for room. */
    boolean needsHeartbeatAgain() {
        return !hasRoom() && clockMillis.getAsLong() - lastHeartbeatMillis >= REPEAT_MILLIS;
    }

    private long unreadBytes() {
        return sentBytes - readBytes;
    }

    private boolean isMeasured() {
        return clockMillis.getAsLong() < measuredUntilMillis;
    }

    private long windowBytes() {
        return isMeasured() ? measuredBytes : UNMEASURED_WINDOW_BYTES;
    }
}
