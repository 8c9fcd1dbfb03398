// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.client.Grant;
import io.rtmlocks.client.Revocation;
import io.rtmlocks.telemetry.LogEscaper;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Reports that the lock of a command is lost, or will be soon because the service is silent or the time of the grant is over: early enough
 * to terminate the command. Polls the grant until it ends.
 *
 * <p>Before it gives a grant up, it asks the service about the lock, because heartbeats may be too rare for a short ttl.
 */
final class GrantWatch {
    /**
     * The lock is lost or about to expire.
     *
     * @param reason the reason, for the user
     * @param remainingMillis how long the lock is still owned for certain; 0 if it is lost
     */
    record Loss(String reason, long remainingMillis) {}

    private static final Executor NEXT_POLL =
            CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);

    private final Grant grant;
    private final ExpiryNotice notice;
    private final EndNotice endNotice;
    private final Supplier<String> lastFailure;
    private final CompletableFuture<Loss> lost = new CompletableFuture<>();

    /**
     * @param noticeMillis how long before its end an expiring grant is reported; at most half of the ttl, or of the time until its end
     * @param lastFailure why there is no connection
     */
    GrantWatch(Grant grant, long noticeMillis, Supplier<String> lastFailure) {
        this.grant = grant;
        this.notice = ExpiryNotice.ofTtl(noticeMillis, grant.ttl().toMillis());
        this.endNotice = new EndNotice(noticeMillis);
        this.lastFailure = lastFailure;
        grant.onLost(cause -> lost.complete(new Loss(reasonOf(cause), 0)));
        check();
    }

    /** Whether the service itself keeps the lock from others for a time, so that this process need not. */
    boolean isKeptByService() {
        return !grant.keptFor().isZero();
    }

    CompletableFuture<Loss> lost() {
        return lost;
    }

    private void check() {
        long remainingMillis = grant.validFor().toMillis();
        if (remainingMillis == 0) {
            // onLost reports the cause.
            return;
        }
        long endsInMillis = grant.endsIn().map(Duration::toMillis).orElse(Long.MAX_VALUE);
        ExpiryNotice ofEnd = endNotice.of(endsInMillis);
        boolean isEndFirst = endsInMillis <= remainingMillis;
        if (isEndFirst && ofEnd.isDue(remainingMillis)) {
            lost.complete(new Loss(
                    "its maximum hold time or take-over notice is about to end", ofEnd.usableMillis(remainingMillis)));
        } else if (!isEndFirst && notice.isDue(remainingMillis)) {
            lost.complete(new Loss(reasonOf("UNCERTAIN"), notice.usableMillis(remainingMillis)));
        } else if (notice.beginCheckIfDue(remainingMillis)) {
            grant.confirm();
        }
        NEXT_POLL.execute(this::check);
    }

    private String reasonOf(String cause) {
        return switch (cause) {
            case "UNCERTAIN" ->
                "no answer from the service, so another client may own the lock soon (" + lastFailure.get() + ")";
            case "SESSION_LOST" -> "the lock expired while the connection was broken";
            default ->
                "the service ended the grant: " + cause
                        + grant.revocation().map(GrantWatch::explanation).orElse("");
        };
    }

    /** Who takes the lock, and why, as the rest of a sentence. */
    static String explanation(Revocation revocation) {
        LogEscaper text = new LogEscaper().raw(" by ").quotedIfNeeded(revocation.revokedBy());
        return revocation.reason().isEmpty()
                ? text.toString()
                : text.raw(", ").quoted(revocation.reason()).toString();
    }

    /** The notice before the end of a grant. Its command first gets half of the time that was left when that end became known. */
    static final class EndNotice {
        /** An end that moves by more between two polls is another one. */
        private static final long MOVE_MILLIS_MAX = 1_000;

        private final long noticeMillis;
        private long lastEndsInMillis = Long.MAX_VALUE;
        private ExpiryNotice notice;

        EndNotice(long noticeMillis) {
            this.noticeMillis = noticeMillis;
            this.notice = new ExpiryNotice(noticeMillis, lastEndsInMillis);
        }

        /** @param endsInMillis what the present poll has found, {@code Long.MAX_VALUE} for no end */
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
        /** The notice is at most this part of the ttl, so that a short network failure does not end the grant. */
        private static final int NOTICE_TTL_DIVISOR = 2;

        /** With a shorter ttl, the client may still be moving to another node when half of it has passed. */
        private static final long LONG_TTL_MILLIS = 30_000;

        private static final int NOTICE_SHORT_TTL_DIVISOR = 5;

        /** The time between the end of the notice and the end of the grant, for killing a process. */
        private static final long MARGIN_MILLIS_MAX = 300;

        private static final int MARGIN_TTL_DIVISOR = 10;
        private static final long CHECK_AHEAD_MILLIS_MAX = 2_000;
        private static final int CHECK_AHEAD_TTL_DIVISOR = 5;

        /** Keeps the checks below the rate limit of a session. */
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

        /** For a grant that the service does not confirm. Leaves the client time to resume it at another node. */
        static ExpiryNotice ofTtl(long noticeMillis, long ttlMillis) {
            long limitMillis = ttlMillis < LONG_TTL_MILLIS ? ttlMillis / NOTICE_SHORT_TTL_DIVISOR : noticeMillis;
            return new ExpiryNotice(Math.min(noticeMillis, limitMillis), ttlMillis);
        }

        boolean isDue(long remainingMillis) {
            return remainingMillis <= noticeMillis;
        }

        /** How long the grant may still be used, so that there is time to stop its user. */
        long usableMillis(long remainingMillis) {
            return Math.max(0, remainingMillis - marginMillis);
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
