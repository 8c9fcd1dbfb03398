// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A lock that belongs to this client. Nobody else can have it while {@link #validFor} is above zero, unless somebody takes it away before
 * this client hears of it, such as by {@code revokeLock} (protocol.md, "Not promised").
 *
 * <p>No client can promise that a program that was suspended between a look at {@code validFor} and a write does not write late. So send
 * {@link #token} with each write, and refuse older tokens where the data is. Thread-safe.
 */
public final class Grant implements AutoCloseable {
    private static final long RELEASE_SECONDS_MAX = 5;

    private final SessionLocks locks;
    private final LockTurns turns;
    private final Lease lease;
    private final AcquireOptions options;

    /** The hand-overs that the service has not refused. */
    private final AtomicInteger handOvers = new AtomicInteger();

    /** Whether the listener was told that the grant ends soon. Confined to the event loop. */
    private boolean isEnding;

    Grant(SessionLocks locks, LockTurns turns, Lease lease, AcquireOptions options) {
        this.locks = locks;
        this.turns = turns;
        this.lease = lease;
        this.options = options;
    }

    public String channel() {
        return turns.lock().channel();
    }

    public String lockName() {
        return turns.lock().lockName();
    }

    /** The fencing token: higher than that of every earlier grant of the lock. */
    public long token() {
        return lease.fencingToken();
    }

    /** How long the lock waits for this client when it is offline. */
    public Duration ttl() {
        return Duration.ofSeconds(lease.ttlSeconds());
    }

    /**
     * For how long from now nobody else can have the lock. It grows with each heartbeat of the service, but not beyond
     * {@link #endsIn}. Once it is zero it stays zero; close the grant then, and acquire the lock again.
     */
    public Duration validFor() {
        lease.endIfOver();
        return handOvers.get() > 0 ? Duration.ZERO : Duration.ofMillis(lease.leftMillis());
    }

    /**
     * In how long the grant ends even with a good connection, because of its longest time to hold or a take-over. Nothing if it has no
     * such end, or the nodes have an earlier release that does not state it.
     */
    public Optional<Duration> endsIn() {
        return lease.endsIn();
    }

    /**
     * For how long from now the lock is not free for others, whatever becomes of this client: {@link AcquireOptions#keep} or
     * {@link AcquireOptions#minHold}. Zero for a lock that ends with its client.
     */
    public Duration keptFor() {
        return Duration.ofMillis(lease.keptMillis());
    }

    /** Asks the service whether the lock still belongs to this client. If it does, {@link #validFor} then counts from this moment. */
    public void confirm() {
        var unused = locks.scheduler()
                .submit(() -> locks.confirm(turns.lock(), locks.requests().sendCount()));
    }

    /**
     * Asks the service for another ttl and another longest time to hold, which counts from now. A shorter ttl changes nothing.
     *
     * @param terms only {@link AcquireOptions#ttl}, {@link AcquireOptions#maxHold}, {@link AcquireOptions#keep},
     *     {@link AcquireOptions#minHold} and {@link AcquireOptions#note} matter. With none of them this only asks whether the lock still
     *     belongs to this client
     * @return false if the lock does not belong to this client any more, or others wait for it and so its time to hold does not start anew
     * @throws LocksException if the service refuses the request, or does not reply
     */
    public boolean renew(AcquireOptions terms) {
        return LocksClient.await(renewAsync(terms));
    }

    /** As {@link #renew}, without blocking. */
    public CompletableFuture<Boolean> renewAsync(AcquireOptions terms) {
        Objects.requireNonNull(terms, "terms");
        return locks.scheduler().submit(() -> turns.renew(this, terms));
    }

    /**
     * Calls the listener when the lock is lost, at once if it is. It gets the cause: {@code REVOKED}, {@code REMOVED}, {@code OFFLINE},
     * {@code MAX_HOLD}, {@code SESSION_LOST} when the service has forgotten this client, or {@code UNCERTAIN} when it has been silent for
     * about the ttl of the lock. At the end of {@link #endsIn} it is called without a word from the service. After {@link #close} the
     * listener is not called. No other listener can hold this one up.
     */
    public void onLost(Consumer<String> listener) {
        lease.onLost(cause -> locks.scheduler().callListenerAtOnce(() -> listener.accept(cause)));
    }

    /** Who revoked the lock, and why; nothing unless {@link #onLost} has got {@code REVOKED}. */
    public Optional<Revocation> revocation() {
        return lease.revocation();
    }

    /**
     * Gives the lock to a user who waits for it, before all who have waited longer. Stop using the lock before you call this.
     *
     * @throws LocksException with the detail {@code NOT_WAITING} if no client of the user is online and waits for this lock alone. Then the
     *     lock still belongs to this client
     */
    public void handOver(String userId) {
        LocksClient.await(handOverAsync(userId));
    }

    /** As {@link #handOver}, without blocking. */
    public CompletableFuture<Void> handOverAsync(String userId) {
        handOvers.incrementAndGet();
        return locks.scheduler()
                .submit(() -> turns.handOver(this, userId))
                .whenComplete((reply, refusal) -> handOvers.addAndGet(refusal == null ? 0 : -1));
    }

    /**
     * A signed proof for a backend that this user has the lock now: a JSON Web Token. It expires within a minute, so ask for one with each
     * request to the backend.
     *
     * @throws LocksException if the lock does not belong to this client any more
     */
    public String ticket() {
        return LocksClient.await(ticketAsync());
    }

    /** As {@link #ticket}, without blocking. */
    public CompletableFuture<String> ticketAsync() {
        return locks.request("getTicket", fields()).thenApply(reply -> reply.text("ticket"));
    }

    /** Releases the lock, and waits a few seconds for the reply. Without a connection, the lock is released when there is one. */
    @Override
    public void close() {
        awaitRelease(releaseAsync());
    }

    static void awaitRelease(CompletableFuture<Void> released) {
        try {
            released.get(RELEASE_SECONDS_MAX, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The client goes on trying, and the service frees the lock when the ttl has passed.
        }
    }

    /** Releases the lock. Completes when the service has replied. */
    public CompletableFuture<Void> releaseAsync() {
        return locks.scheduler().submit(() -> turns.release(this));
    }

    @Override
    public String toString() {
        return "Grant[" + turns.lock() + ", token " + token() + ']';
    }

    Lease lease() {
        return lease;
    }

    AcquireOptions options() {
        return options;
    }

    /** A new map with the fields that name this grant in a request. */
    Map<String, Object> fields() {
        return turns.lock().grantFields(token());
    }

    /** Passes an event for the owner to its listener. Returns false if the event is about another grant. */
    boolean deliver(Frame event) {
        if (event.number("fencingToken") != token()) {
            return false;
        }
        String type = event.text("type");
        // LOCK_KEPT also reports a new time to hold, which is no news for a listener that was never warned.
        if (isEnding || !type.equals("LOCK_KEPT")) {
            locks.scheduler().callListener(() -> options.listeners().onOwnerEvent(this, event));
        }
        isEnding = type.equals("LOCK_WANTED") ? isEnding : type.equals("LOCK_ENDING");
        return true;
    }
}
