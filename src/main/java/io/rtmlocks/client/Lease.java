// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The time for which a lock surely belongs to this client: its ttl, from the moment when the client sent something that the service has
 * proved to have received (PROTOCOL.md §2). The end of a lease is final. Thread-safe.
 */
final class Lease {
    /**
     * How a lease ended.
     *
     * @param cause see {@link Grant#onLost}
     * @param revocation null unless the lock was revoked
     */
    record Loss(String cause, @Nullable Revocation revocation) {
        static final Loss RELEASED = new Loss("RELEASED", null);
        static final Loss UNCERTAIN = new Loss("UNCERTAIN", null);
        static final Loss SESSION_LOST = new Loss("SESSION_LOST", null);
    }

    /** Clocks differ in speed. */
    private static final long VALID_MILLIS_PER_SECOND = 980;

    private static final long MILLIS_PER_SECOND = 1_000;

    private final EventLoop loop;
    private final long fencingToken;
    private final long requestedMillis;
    private final CompletableFuture<Loss> end = new CompletableFuture<>();
    private long ttlSeconds;
    private long confirmedMillis;

    /** The service has promised to wait for this client until then, even if the ttl is shorter. */
    private long returnUntilMillis = Long.MIN_VALUE;

    /** See {@link Grant#keptFor}. */
    private long keptUntilMillis;

    /** The session was resumed and the shard has not confirmed the lock since, so heartbeats prove nothing. */
    private boolean isDoubted;

    /**
     * @param grant the reply of the service for this lock
     * @param requestedMillis when the request for the lock was first sent
     */
    Lease(EventLoop loop, Frame grant, long requestedMillis) {
        this.loop = loop;
        this.fencingToken = grant.number("fencingToken");
        this.ttlSeconds = grant.number("ttl");
        this.keptUntilMillis = loop.nowMillis() + grant.number("keptMs");
        this.requestedMillis = requestedMillis;
        this.confirmedMillis = requestedMillis;
    }

    long fencingToken() {
        return fencingToken;
    }

    /** The service has received something that was sent at this time, and the lock belonged to this client then. */
    synchronized void confirm(long sentMillis) {
        isDoubted = false;
        confirmedMillis = Math.max(confirmedMillis, sentMillis);
    }

    synchronized void doubt() {
        isDoubted = true;
    }

    synchronized boolean isDoubted() {
        return isDoubted;
    }

    /**
     * The node stops or restarts. The service waits for this client for {@code returnMillis}, counted from a moment when the client was
     * online, or from the request if that is later.
     */
    synchronized void onDraining(long returnMillis, long onlineMillis) {
        long validMillis = returnMillis * VALID_MILLIS_PER_SECOND / MILLIS_PER_SECOND;
        returnUntilMillis = Math.max(returnUntilMillis, Math.max(onlineMillis, requestedMillis) + validMillis);
    }

    synchronized void setKeptMillis(long millis) {
        keptUntilMillis = loop.nowMillis() + millis;
    }

    synchronized long keptMillis() {
        return Math.max(0, keptUntilMillis - loop.nowMillis());
    }

    synchronized void extendTtl(long seconds) {
        ttlSeconds = Math.max(ttlSeconds, seconds);
    }

    synchronized long ttlSeconds() {
        return ttlSeconds;
    }

    synchronized long validMillis() {
        return ttlSeconds * VALID_MILLIS_PER_SECOND;
    }

    /** For how long from now nobody else can have the lock. */
    synchronized long leftMillis() {
        long endMillis = Math.max(confirmedMillis + validMillis(), returnUntilMillis);
        return end.isDone() ? 0 : Math.max(0, endMillis - loop.nowMillis());
    }

    /** Ends the lease if its time is over, so that a program that was suspended finds out before any timer has run. */
    void endIfOver() {
        if (leftMillis() == 0) {
            end(Loss.UNCERTAIN);
        }
    }

    /** Only the first end counts. */
    void end(Loss loss) {
        end.complete(loss);
    }

    Optional<Revocation> revocation() {
        return Optional.ofNullable(end.getNow(Loss.RELEASED).revocation());
    }

    /** Calls the listener with the cause when the lease ends, at once if it has ended; never after a release. */
    void onLost(Consumer<String> listener) {
        var unused = end.thenAccept(loss -> {
            if (!loss.equals(Loss.RELEASED)) {
                listener.accept(loss.cause());
            }
        });
    }
}
