// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.client.Grant;
import io.rtmlocks.client.Revocation;
import io.rtmlocks.telemetry.LogEscaper;
import java.time.Duration;
import java.util.Set;

/**
 * Computes the deadline by which the command must have ended. Warns early enough to terminate the command when the service is silent, or
 * when the maximum hold time or a take-over notice is running out. Only one thread at a time may poll it.
 *
 * <p>Shortly before the command would have to be terminated, this class asks the service to confirm the grant. Heartbeats confirm it too,
 * but may be too far apart for a short ttl.
 */
final class GrantWatch {
    /**
     * What a poll has found.
     *
     * @param deadlineMillis when to kill the command, so that it has ended before the lock can pass on. If the lock was taken away without
     *     notice, it may already have a new owner, so there is no deadline and the command gets its whole grace period
     * @param isEnding whether it is time to terminate the command
     * @param isGone whether the service is known to have ended the grant
     * @param reason why the grant is ending, for the user
     * @param keptUntilMillis until when the service keeps the lock after a release. If the minimum hold time ends by then, {@code exec}
     *     need not wait for it
     */
    record Status(long deadlineMillis, boolean isEnding, boolean isGone, String reason, long keptUntilMillis) {
        boolean isLost(long nowMillis) {
            return isGone || nowMillis >= deadlineMillis;
        }
    }

    private static final long NO_DEADLINE = Long.MAX_VALUE / 2;
    private static final Set<String> TAKEN_AWAY = Set.of("REVOKED", "REMOVED", "CHANNEL_REMOVED");
    private static final String UNCERTAIN = "UNCERTAIN";

    /** A longer gap between two polls means that this process was suspended or stalled. */
    private static final long POLL_GAP_MILLIS_MAX = 1_000;

    /**
     * By how much the service's minimum hold may fall short of {@code --min-hold} and still count as covering it. The two differ because
     * the service counts in whole seconds, and starts counting shortly before the command starts.
     */
    private static final long KEEP_TOLERANCE_MILLIS = 2_000;

    private final Grant grant;
    private final ExpiryNotice notice;
    private final EndNotice endNotice;
    private final ServiceLink link;

    /** Why the grant has ended. The client reports this shortly after the grant has become invalid. */
    private volatile String cause = UNCERTAIN;

    /**
     * Whether the client was offline after the deadline. An offline client reports the end of a maximum hold time or a take-over notice by
     * its own clock, so its report does not prove that the service has ended the grant.
     */
    private boolean wasOfflineAfterDeadline;

    private Status status;
    private long polledMillis;

    /**
     * @param noticeMillis how long before the grant ends the command should get SIGTERM. This is capped at half of the ttl, or at half of
     *     the time that a maximum hold time or a take-over leaves
     */
    GrantWatch(Grant grant, long noticeMillis, ServiceLink link, long nowMillis) {
        this.grant = grant;
        this.notice = ExpiryNotice.ofTtl(noticeMillis, grant.ttl().toMillis());
        this.endNotice = new EndNotice(noticeMillis);
        this.link = link;
        this.polledMillis = nowMillis;
        grant.onLost(reported -> cause = reported);
        status = whileValid(nowMillis, grant.validFor().toMillis());
    }

    Status poll(long nowMillis) {
        long remainingMillis = grant.validFor().toMillis();
        // After the deadline, the grant counts as lost even if the service has confirmed it since, because the watchdog
        // process kills the command at the deadline.
        boolean isValid = remainingMillis > 0 && nowMillis < status.deadlineMillis;
        status = isValid ? whileValid(nowMillis, remainingMillis) : afterEnd(nowMillis);
        polledMillis = nowMillis;
        return status;
    }

    private Status whileValid(long nowMillis, long remainingMillis) {
        long endsInMillis = grant.endsIn().map(Duration::toMillis).orElse(Long.MAX_VALUE);
        ExpiryNotice ofEnd = endNotice.of(endsInMillis);
        boolean isEndFirst = endsInMillis <= remainingMillis;
        ExpiryNotice first = isEndFirst ? ofEnd : notice;
        // A maximum hold time or a take-over can require SIGTERM now even though the ttl would run out first
        // (isEndFirst is false). That happens if the grace period is longer than the ttl.
        boolean isEndDue = ofEnd.isDue(endsInMillis);
        if (notice.beginCheckIfDue(remainingMillis)) {
            grant.confirm();
        } else if (!notice.isChecking()) {
            link.onDecided();
        }
        return new Status(
                nowMillis + first.usableMillis(remainingMillis),
                isEndDue || first.isDue(remainingMillis),
                false,
                isEndDue || isEndFirst
                        ? "its maximum hold time or take-over notice is about to end"
                        : link.whyUnconfirmed() + ", so another client may own the lock soon",
                keptUntilMillis(nowMillis, endsInMillis));
    }

    /**
     * Returns until when the service would keep the lock taken if {@code exec} released it now. That can fall short of {@code --min-hold},
     * because the service caps it at {@code lock.keepMaxSeconds}; {@code exec} then holds the lock itself. If the service keeps the lock up
     * to its maximum hold time, {@code exec} could not hold it any longer either, so the result is {@link #NO_DEADLINE}.
     */
    private long keptUntilMillis(long nowMillis, long endsInMillis) {
        long keptMillis = grant.keptFor().toMillis();
        if (keptMillis == 0) {
            return nowMillis;
        }
        long coveredMillis = keptMillis + KEEP_TOLERANCE_MILLIS;
        return coveredMillis >= endsInMillis ? NO_DEADLINE : nowMillis + coveredMillis;
    }

    /**
     * The status of a grant that is no longer valid. The deadline for killing the command stays as it was at the last poll, except that a
     * revoked or removed lock has no deadline. Once the deadline has passed, later reports do not change the reason shown to the user.
     */
    private Status afterEnd(long nowMillis) {
        String ended = cause;
        long deadlineMillis = status.deadlineMillis;
        boolean isOver = nowMillis >= deadlineMillis;
        wasOfflineAfterDeadline |= isOver && !link.isConnected();
        boolean isGone = status.isGone || (!ended.equals(UNCERTAIN) && !wasOfflineAfterDeadline);
        String reason = status.reason;
        if (isOver && polledMillis < deadlineMillis && nowMillis - polledMillis > POLL_GAP_MILLIS_MAX) {
            reason = "it expired while exec was suspended or the machine was asleep";
        } else if (isGone && !isOver) {
            reason = reasonOf(ended);
            deadlineMillis = TAKEN_AWAY.contains(ended) ? NO_DEADLINE : deadlineMillis;
        }
        return new Status(deadlineMillis, isGone || isOver || status.isEnding, isGone, reason, nowMillis);
    }

    private String reasonOf(String ended) {
        return ended.equals("SESSION_LOST")
                ? "the service no longer knows this session"
                : "the service ended the grant: " + ended
                        + grant.revocation().map(GrantWatch::explanation).orElse("");
    }

    /** Says who is taking the lock and why, as a phrase to append to a message, such as {@code by bob, "the disk is full"}. */
    static String explanation(Revocation revocation) {
        String by = " by " + LogEscaper.quotedIfNeeded(revocation.revokedBy());
        return revocation.reason().isEmpty() ? by : by + ", " + LogEscaper.quoted(revocation.reason());
    }

    /**
     * Decides how early to terminate the command when a maximum hold time or a take-over is going to end the grant. The notice, which is
     * the time from SIGTERM to SIGKILL, is at most half of the time that was left when the end became known.
     */
    static final class EndNotice {
        /**
         * If the time until the grant's end changes by more than this between two polls, the end has been rescheduled, as by a take-over,
         * and the time for SIGTERM is computed again.
         */
        private static final long MOVE_MILLIS_MAX = 1_000;

        private final long noticeMillis;
        private long lastEndsInMillis = Long.MAX_VALUE;
        private ExpiryNotice notice;

        EndNotice(long noticeMillis) {
            this.noticeMillis = noticeMillis;
            this.notice = new ExpiryNotice(noticeMillis, lastEndsInMillis);
        }

        /** @param endsInMillis the time until a maximum hold time or a take-over ends the grant; {@code Long.MAX_VALUE} if neither does */
        ExpiryNotice of(long endsInMillis) {
            if (Math.abs(lastEndsInMillis - endsInMillis) > MOVE_MILLIS_MAX) {
                notice = new ExpiryNotice(noticeMillis, endsInMillis);
            }
            lastEndsInMillis = endsInMillis;
            return notice;
        }
    }

    /** Decides from the remaining time of a grant when to ask the service about it, and when to give it up. */
    static final class ExpiryNotice {
        /** The command is terminated at most half a ttl before the grant expires, so that a brief network failure does not end it. */
        private static final int NOTICE_TTL_DIVISOR = 2;

        /**
         * With a ttl below this, the command is terminated at most a fifth of the ttl before the grant expires, instead of half. Half of a
         * short ttl may not be enough for the client to reconnect to another node.
         */
        private static final long LONG_TTL_MILLIS = 30_000;

        private static final int NOTICE_SHORT_TTL_DIVISOR = 5;

        /** The command gets SIGKILL up to this long before the grant ends, so that its processes are gone in time. */
        private static final long MARGIN_MILLIS_MAX = 300;

        private static final int MARGIN_TTL_DIVISOR = 10;
        private static final long CHECK_AHEAD_MILLIS_MAX = 2_000;
        private static final int CHECK_AHEAD_TTL_DIVISOR = 5;

        /** The minimum time between two requests to confirm the grant, which keeps them below the rate limit of a session. */
        private static final long CHECK_INTERVAL_MILLIS = 100;

        private final long marginMillis;
        private final long noticeMillis;
        private final long checkAheadMillis;
        private long lastCheckRemainingMillis = Long.MAX_VALUE;

        ExpiryNotice(long noticeMillis, long ttlMillis) {
            this.marginMillis = Math.min(MARGIN_MILLIS_MAX, ttlMillis / MARGIN_TTL_DIVISOR);
            this.noticeMillis = Math.min(noticeMillis, ttlMillis / NOTICE_TTL_DIVISOR) + marginMillis;
            this.checkAheadMillis = Math.min(CHECK_AHEAD_MILLIS_MAX, ttlMillis / CHECK_AHEAD_TTL_DIVISOR);
        }

        /**
         * Creates the schedule for a grant whose ttl is running out. It terminates the command late enough that the client can first try to
         * resume its session at another node.
         */
        static ExpiryNotice ofTtl(long noticeMillis, long ttlMillis) {
            long limitMillis = ttlMillis < LONG_TTL_MILLIS ? ttlMillis / NOTICE_SHORT_TTL_DIVISOR : noticeMillis;
            return new ExpiryNotice(Math.min(noticeMillis, limitMillis), ttlMillis);
        }

        boolean isDue(long remainingMillis) {
            return remainingMillis <= noticeMillis;
        }

        /** The remaining time of the grant, less a margin for killing the command. */
        long usableMillis(long remainingMillis) {
            return Math.max(0, remainingMillis - marginMillis);
        }

        /** Whether the grant is so close to its expiry that the service is being asked to confirm it. */
        boolean isChecking() {
            return lastCheckRemainingMillis != Long.MAX_VALUE;
        }

        /** Whether the caller must ask the service now, so that a grant does not expire while the service is reachable. */
        boolean beginCheckIfDue(long remainingMillis) {
            if (remainingMillis > noticeMillis + checkAheadMillis) {
                lastCheckRemainingMillis = Long.MAX_VALUE;
                return false;
            }
            boolean isDue = lastCheckRemainingMillis - remainingMillis >= CHECK_INTERVAL_MILLIS;
            lastCheckRemainingMillis = isDue ? remainingMillis : lastCheckRemainingMillis;
            return isDue;
        }
    }
}
