// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.rtmlocks.lock.model.Times;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Limits how many events and long replies a client has not read yet, so that no grant, loss or heartbeat waits behind them. The socket
 * cannot do that, because the buffers of the kernel and of proxies hold as much as a slow network delivers in half a minute. The answer to
 * a heartbeat proves that the client has read everything before it, and so measures the bandwidth. The window is what the connection
 * carries in a second.
 *
 * <p>Long replies always keep to the window. Events keep to it only for a while after an answer was late, so that a fast client gets a
 * burst whole. A page that could lose a lock behind a dialog gets its events in small portions, and a larger reply only once it has shown
 * that it is running.
 *
 * <p>While an answer is missing, data is held back for this long:
 *
 * <pre>
 * the client                       | events     | long replies
 * ---------------------------------+------------+----------------------------------------------------
 * has never answered               | not at all | 1 s
 * has promised to answer           | no limit   | no limit, but the queue refuses them after 10 s
 * may skip heartbeats              | 15 s       | 1.5 s, or 10 s if much data is ahead of the heartbeat
 *   and last answered late         | 15 s       | not at all
 * </pre>
 */
final class SendWindow {

    /** So little that it delays nothing. It is also the smallest window, and the least data from which bandwidth is measured. */
    private static final int LITTLE_BYTES = 32 * 1024;

    private static final int UNMEASURED_WINDOW_BYTES = 256 * 1024;

    /** Behind a dialog, Chromium stops reading after 128 KiB, and then answers no pings. The rest is for heartbeats and one more write. */
    private static final int DIALOG_WINDOW_BYTES = 40 * 1024;

    private static final int WINDOW_MILLIS = 1_000;

    /** How long a measured window is valid, unless a larger one replaces it. */
    private static final int MEASURED_MILLIS = 10_000;

    /** A transfer counts as taking at least this part of a round trip, because jitter hides shorter times. */
    private static final int JITTER_DIVISOR = 8;

    private static final int FIRST_ANSWER_MILLIS_MAX = 1_000;

    /** Ends before the {@link SendQueue} would refuse the replies of an owner. */
    private static final int ANSWER_MILLIS_MAX = 1_500;

    private static final int ANSWER_BEHIND_DATA_MILLIS_MAX = 10_000;

    /** An answer is late after a second with 256 KiB unread, after four seconds with 64 KiB, and so on. */
    private static final long LATE_BYTE_MILLIS = 256 * 1024 * 1_000;

    /** Allows for jitter, and for a page that is briefly busy. */
    private static final int LATE_MILLIS_MIN = 250;

    /** For how long after a late answer events keep to the window. */
    private static final int SLOW_MILLIS = 30_000;

    /** The first heartbeat is sent before more than this is unread, so that queued data hardly distorts the measured round-trip time. */
    private static final int FIRST_HEARTBEAT_BYTES = 8 * 1024;

    /** Each heartbeat causes work for the client, so one that keeps up gets the next only after this time, or a part of the window. */
    private static final int HEARTBEAT_GAP_MILLIS = 200;

    private static final int HEARTBEATS_PER_WINDOW = 4;

    /** While a reply waits, the heartbeat is repeated at this interval, in case the client has skipped one. */
    private static final int REPEAT_MILLIS = 500;

    private static final int MARKS_MAX = 8;
    private static final long NONE = 0;

    /**
     * A heartbeat without an answer.
     *
     * @param position how many bytes were sent before it
     * @param unreadBytes how many of those the client had not confirmed, and has had since {@code unreadSinceMillis} to read
     */
    private record Mark(long heartbeat, long sentMillis, long position, long unreadBytes, long unreadSinceMillis) {

        boolean isBehindData() {
            return unreadBytes > LITTLE_BYTES;
        }
    }

    private final LongSupplier clockMillis;
    private final BooleanSupplier needsPongs;
    private final Deque<Mark> marks = new ArrayDeque<>(1);
    private long sentBytes;
    private long readBytes;
    private long unreadSinceMillis;
    private long lastHeartbeatMillis;
    private long sentHeartbeat = NONE;
    private long answeredHeartbeat = NONE;

    private boolean hasAnswered;
    private boolean hasPromised;
    private long lastAnswerMillis = Long.MIN_VALUE;

    /** Whether its last answer to a heartbeat with little data ahead was late, for which low bandwidth cannot be the cause. */
    private boolean answersLate;

    /** The shortest time in which the client has answered. Only the time beyond it counts as lag. */
    private long roundTripMillis = FIRST_ANSWER_MILLIS_MAX;

    private long measuredBytes;
    private long measuredUntilMillis = Long.MIN_VALUE;
    private long slowUntilMillis = Long.MIN_VALUE;

    /** The heartbeat for whose answer events are held back. */
    private long awaitedHeartbeat = NONE;

    /** From that answer until the next heartbeat, so that the events of all the client's channels get their turn. */
    private boolean isCatchingUp;

    /** @param needsPongs whether the client would lose a lock if a dialog blocked it, and its browser stopped answering pings */
    SendWindow(LongSupplier clockMillis, BooleanSupplier needsPongs) {
        this.clockMillis = clockMillis;
        this.needsPongs = needsPongs;
    }

    // What is sent and answered

    void onSent(int bytes) {
        if (unreadBytes() == 0) {
            unreadSinceMillis = clockMillis.getAsLong();
        }
        sentBytes += bytes;
    }

    void onHeartbeatSent(long number) {
        lastHeartbeatMillis = clockMillis.getAsLong();
        sentHeartbeat = number;
        isCatchingUp = false;
        if (marks.isEmpty() || (unmarkedBytes() > 0 && marks.size() < MARKS_MAX)) {
            marks.add(new Mark(number, lastHeartbeatMillis, sentBytes, unreadBytes(), unreadSinceMillis));
        }
    }

    /** @param promises whether the client has said that it answers every heartbeat, unless it is blocked */
    void onAnswer(long number, boolean promises) {
        hasPromised = promises;
        answeredHeartbeat = Math.max(answeredHeartbeat, Math.min(number, sentHeartbeat));
        while (!marks.isEmpty() && marks.element().heartbeat <= number) {
            Mark mark = marks.remove();
            if (mark.heartbeat == number) {
                measure(mark);
            }
            readBytes = mark.position;
            lastAnswerMillis = clockMillis.getAsLong();
            unreadSinceMillis = lastAnswerMillis;
            hasAnswered = true;
        }
    }

    /** A client that has little to read seems slower than its network, so the largest recent sample counts. */
    private void measure(Mark mark) {
        long nowMillis = clockMillis.getAsLong();
        roundTripMillis = Math.min(roundTripMillis, nowMillis - mark.sentMillis);
        if (!mark.isBehindData()) {
            answersLate = nowMillis - mark.sentMillis >= ANSWER_MILLIS_MAX;
            return;
        }
        long transferMillis = nowMillis - mark.unreadSinceMillis - roundTripMillis;
        long countedMillis = Math.max(transferMillis, 1 + roundTripMillis / JITTER_DIVISOR);
        long bytes = mark.unreadBytes * (WINDOW_MILLIS + roundTripMillis) / countedMillis;
        if (nowMillis >= measuredUntilMillis || bytes >= measuredBytes) {
            measuredBytes = Math.max(LITTLE_BYTES, bytes);
            measuredUntilMillis = nowMillis + MEASURED_MILLIS;
        }
    }

    // Long replies

    /** Whether a long reply may be written, however far it goes beyond the window. It never waits for a heartbeat that was not sent. */
    boolean hasRoomForReply() {
        return marks.isEmpty() || !isFull();
    }

    long nextHeartbeat() {
        return sentHeartbeat + 1;
    }

    /**
     * Whether a reply has to wait for an answer, because the page may have opened a dialog right after its request.
     *
     * @param heartbeat the first one after the reply was queued
     */
    boolean awaitsSignOfLife(int bytes, long heartbeat) {
        return answeredHeartbeat < heartbeat && exceedsDialogWindow(bytes);
    }

    private boolean exceedsDialogWindow(long moreBytes) {
        return unreadBytes() + moreBytes > DIALOG_WINDOW_BYTES && needsPongs.getAsBoolean();
    }

    boolean isFull() {
        return unreadBytes() > windowBytes() && expectsAnswer();
    }

    private boolean expectsAnswer() {
        if (marks.isEmpty() || hasPromised) {
            return true;
        }
        int laterMillisMax = marks.element().isBehindData() ? ANSWER_BEHIND_DATA_MILLIS_MAX : ANSWER_MILLIS_MAX;
        return !answersLate && silentMillis() < (hasAnswered ? laterMillisMax : FIRST_ANSWER_MILLIS_MAX);
    }

    /** Whether a client that has promised to answer is not doing so, and may be blocked. */
    boolean isAnswerOverdue() {
        return hasPromised && silentMillis() >= ANSWER_MILLIS_MAX;
    }

    /** Whether a client that has promised to answer has stopped reading, as a page does behind a dialog. */
    boolean isBlocked() {
        return hasPromised && silentMillis() >= ANSWER_BEHIND_DATA_MILLIS_MAX;
    }

    // Events

    /**
     * Whether events may be sent. Once false, this stays false until {@link #releaseEvents} returns true.
     *
     * @param queuedBytes the events that wait behind a long reply
     */
    boolean hasRoomForEvents(long queuedBytes) {
        if (awaitedHeartbeat == NONE && isBehind()) {
            awaitedHeartbeat = marks.getLast().heartbeat;
            slowUntilMillis = clockMillis.getAsLong() + SLOW_MILLIS;
        } else if (awaitedHeartbeat == NONE && exceedsDialogWindow(queuedBytes)) {
            awaitedHeartbeat = marks.isEmpty() ? nextHeartbeat() : marks.element().heartbeat;
        }
        return awaitedHeartbeat == NONE;
    }

    /** Whether events are held back only for about a round trip, from a client that keeps up. */
    boolean isAwaitingAck() {
        return awaitedHeartbeat != NONE && !isSlow() && !isLate();
    }

    private boolean isBehind() {
        if (!hasAnswered || isCatchingUp || marks.isEmpty() || hasStoppedAnswering()) {
            return false;
        }
        return isLate() || (isSlow() && unreadBytes() > windowBytes());
    }

    private boolean isSlow() {
        return clockMillis.getAsLong() < slowUntilMillis;
    }

    private boolean isLate() {
        if (marks.isEmpty() || unreadBytes() <= LITTLE_BYTES) {
            return false;
        }
        long lateMillis = clockMillis.getAsLong() - marks.element().sentMillis - roundTripMillis;
        return lateMillis > Math.max(LATE_MILLIS_MIN, LATE_BYTE_MILLIS / unreadBytes());
    }

    /** After this time, a client that is merely slow is offline, and gets no events for that reason. */
    private boolean hasStoppedAnswering() {
        return !hasPromised && silentMillis() >= Times.OFFLINE_AFTER_MILLIS;
    }

    /**
     * Call this after each answer, and periodically.
     *
     * @return whether events were held back, and can be sent now
     */
    boolean releaseEvents() {
        boolean isAnswered = answeredHeartbeat >= awaitedHeartbeat;
        if (awaitedHeartbeat == NONE || !(isAnswered || hasStoppedAnswering())) {
            return false;
        }
        awaitedHeartbeat = NONE;
        isCatchingUp = isSlow();
        return true;
    }

    // Extra heartbeats

    /** Whether to send a heartbeat before these events, to learn early whether the client answers, and its round-trip time. */
    boolean needsHeartbeatBeforeEvents(int bytes) {
        return !hasAnswered && marks.isEmpty() && unreadBytes() + bytes > FIRST_HEARTBEAT_BYTES;
    }

    /** Whether to send a heartbeat before this reply, to learn quickly whether the client answers while it waits for replies. */
    boolean needsHeartbeatBeforeReply(int bytes) {
        return marks.isEmpty() && unreadBytes() + bytes > LITTLE_BYTES;
    }

    /** Whether to send a heartbeat after what has been written, so that its answer makes room for more. */
    boolean needsHeartbeat() {
        if (unreadBytes() <= LITTLE_BYTES || unmarkedBytes() == 0 || marks.size() == MARKS_MAX || !expectsAnswer()) {
            return false;
        }
        long gapBytes = needsPongs.getAsBoolean()
                ? LITTLE_BYTES
                : Math.max(LITTLE_BYTES, Math.min(UNMEASURED_WINDOW_BYTES, windowBytes() / HEARTBEATS_PER_WINDOW));
        boolean isDue = marks.isEmpty() && clockMillis.getAsLong() - lastHeartbeatMillis >= HEARTBEAT_GAP_MILLIS;
        return isCatchingUp || isDue || unmarkedBytes() >= gapBytes;
    }

    /** Whether it is time for another heartbeat while a reply waits. */
    boolean needsHeartbeatAgain() {
        return clockMillis.getAsLong() - lastHeartbeatMillis >= REPEAT_MILLIS;
    }

    private long unreadBytes() {
        return sentBytes - readBytes;
    }

    /** The bytes that no heartbeat's answer will confirm. */
    private long unmarkedBytes() {
        return sentBytes - (marks.isEmpty() ? readBytes : marks.getLast().position);
    }

    /** For how long an answer has been awaited, without any other answer in between. */
    private long silentMillis() {
        Mark oldest = marks.peek();
        return oldest == null ? 0 : clockMillis.getAsLong() - Math.max(oldest.sentMillis, lastAnswerMillis);
    }

    private long windowBytes() {
        return clockMillis.getAsLong() < measuredUntilMillis ? measuredBytes : UNMEASURED_WINDOW_BYTES;
    }
}
