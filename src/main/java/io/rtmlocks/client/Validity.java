// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The time for which this client can be sure that it owns a lock. It lasts for the lock's ttl, counted from when the client sent the latest
 * message that the service has acknowledged (protocol/sessions.md#heartbeats), but not beyond the grant's {@link LatestEnd}, at which a
 * maximum hold time or a take-over ends it. Once a validity has ended, nothing revives it. Thread-safe.
 */
final class Validity {
    /**
     * How a validity ended.
     *
     * @param cause {@code RELEASED}, or one of the causes that {@link Grant#onLost} reports
     * @param revocation null unless the lock was revoked
     * @param failure what {@link Grant#removal} returns, or null
     */
    record Loss(
            String cause,
            @Nullable Revocation revocation,
            @Nullable LocksException failure) {
        static final Loss RELEASED = new Loss("RELEASED", null);
        static final Loss UNCERTAIN = new Loss("UNCERTAIN", null);
        static final Loss SESSION_LOST = new Loss("SESSION_LOST", null);

        Loss(String cause, @Nullable Revocation revocation) {
            this(cause, revocation, null);
        }

        static Loss of(Frame event) {
            return new Loss(event.text("cause"), Revocation.of(event), LocksException.ofLoss(event));
        }
    }

    /** The client relies on only 98% of each second, in case its clock runs slower than the service's. */
    private static final long VALID_MILLIS_PER_SECOND = 980;

    private static final long MILLIS_PER_SECOND = 1_000;

    private final EventLoop loop;
    private final LatestEnd latestEnd;
    private final long requestedAtMillis;
    private final CompletableFuture<Loss> end = new CompletableFuture<>();
    private long ttlSeconds;
    private long confirmedAtMillis;

    /** Until when the service keeps the lock for this client after a node has announced its shutdown, even if the ttl is shorter. */
    private long reconnectUntilMillis = Long.MIN_VALUE;

    /** Until when the lock stays unavailable to others even without this client, because of the option {@code keep} or {@code minHold}. */
    private long keptUntilMillis;

    /** Whether the shard has yet to confirm the lock after a reconnect. Until it does, an acknowledged heartbeat is not enough. */
    private boolean needsRecheck;

    /** When this client ended the validity because its {@link LatestEnd} had passed. */
    private long expiredAtMillis = LatestEnd.NONE;

    /**
     * @param grant the reply of the service for this lock
     * @param requestedAtMillis when the request for the lock was first sent
     */
    Validity(EventLoop loop, Frame grant, long requestedAtMillis, LatestEnd latestEnd) {
        this.loop = loop;
        this.latestEnd = latestEnd;
        this.ttlSeconds = grant.number("ttl");
        this.keptUntilMillis = loop.nowMillis() + grant.number("keptMs");
        this.requestedAtMillis = requestedAtMillis;
        this.confirmedAtMillis = requestedAtMillis;
    }

    /**
     * Shortens a duration from the service by the margin for clock drift, so that it never ends later on the client than at the service.
     */
    static long withDriftMargin(long millis) {
        return millis * VALID_MILLIS_PER_SECOND / MILLIS_PER_SECOND;
    }

    long fencingToken() {
        return latestEnd.fencingToken();
    }

    LatestEnd latestEnd() {
        return latestEnd;
    }

    /** Restarts the ttl from {@code sentMillis}: the service has received a message sent then, while this client owned the lock. */
    synchronized void confirm(long sentMillis) {
        needsRecheck = false;
        confirmedAtMillis = Math.max(confirmedAtMillis, sentMillis);
    }

    /** Called after a reconnect, because the lock may have been lost while the client was offline. */
    synchronized void requireRecheck() {
        needsRecheck = true;
    }

    synchronized boolean needsRecheck() {
        return needsRecheck;
    }

    /**
     * Extends the validity because the node is stopping or restarting. The service then keeps the lock for a reconnect window
     * ({@code returnMs} in the protocol). It is counted here from when the client was last known to be online, or from the acquire request
     * if that is later.
     */
    synchronized void onDraining(long windowMillis, long onlineAtMillis) {
        long startMillis = Math.max(onlineAtMillis, requestedAtMillis);
        reconnectUntilMillis = Math.max(reconnectUntilMillis, startMillis + withDriftMargin(windowMillis));
    }

    synchronized void setKeptMillis(long millis) {
        keptUntilMillis = loop.nowMillis() + millis;
    }

    synchronized long keptLeftMillis() {
        return Math.max(0, keptUntilMillis - loop.nowMillis());
    }

    synchronized void extendTtl(long seconds) {
        ttlSeconds = Math.max(ttlSeconds, seconds);
    }

    synchronized long ttlSeconds() {
        return ttlSeconds;
    }

    /** The ttl, less the margin for clock drift. */
    synchronized long validForMillis() {
        return ttlSeconds * VALID_MILLIS_PER_SECOND;
    }

    /** For how long from now nobody else can have the lock. */
    synchronized long leftMillis() {
        return leftUntil(Math.min(ttlEndMillis(), latestEnd.millis()));
    }

    /** Like {@link #leftMillis}, but considers only the ttl, and ignores any maximum hold time or take-over. */
    synchronized long ttlLeftMillis() {
        return leftUntil(ttlEndMillis());
    }

    /** When only half of the ttl is left. */
    synchronized long halfValidAtMillis() {
        return ttlEndMillis() - validForMillis() / 2;
    }

    /** The time until a maximum hold time or a take-over ends the grant; empty if neither applies. */
    Optional<Duration> endsIn() {
        long endMillis = latestEnd.millis();
        return endMillis == LatestEnd.NONE ? Optional.empty() : Optional.of(Duration.ofMillis(leftUntil(endMillis)));
    }

    synchronized long ttlEndMillis() {
        return Math.max(confirmedAtMillis + validForMillis(), reconnectUntilMillis);
    }

    private long leftUntil(long endMillis) {
        return end.isDone() ? 0 : Math.max(0, endMillis - loop.nowMillis());
    }

    /** Ends the validity if its time is over, so that a program that was suspended finds out before any timer has run. */
    void endIfOver() {
        if (!end.isDone() && leftMillis() == 0) {
            end(expire());
        }
    }

    private synchronized Loss expire() {
        if (ttlEndMillis() < latestEnd.millis()) {
            return Loss.UNCERTAIN;
        }
        expiredAtMillis = loop.nowMillis();
        return latestEnd.loss();
    }

    /** Whether the validity was ended by its {@link LatestEnd} at least {@code millis} ago. */
    synchronized boolean hasExpiredFor(long millis) {
        return expiredAtMillis <= loop.nowMillis() - millis;
    }

    /** Ends the validity. Has no effect if it has already ended. */
    void end(Loss loss) {
        end.complete(loss);
    }

    boolean isLostInOutage() {
        return loss().map(Loss::cause)
                .filter(Set.of("OFFLINE", "UNCERTAIN", "SESSION_LOST")::contains)
                .isPresent();
    }

    Optional<Revocation> revocation() {
        return loss().map(Loss::revocation);
    }

    /** How the validity has ended; empty while it lasts. */
    private Optional<Loss> loss() {
        return end.isDone() ? Optional.of(end.resultNow()) : Optional.empty();
    }

    /** Calls the listener with the cause when the validity ends, at once if it has ended; never after a release. */
    void onLost(Consumer<String> listener) {
        var _ = end.thenAccept(loss -> {
            if (!loss.equals(Loss.RELEASED)) {
                listener.accept(loss.cause());
            }
        });
    }
}
