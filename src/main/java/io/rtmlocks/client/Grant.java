// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lock that this client holds. Nobody else can get the lock while {@link #validFor} is above zero, unless somebody takes it away, for
 * example with {@code revokeLock}, and this client has not yet heard of it (see {@code src/docs/concepts/guarantees.md#not-promised}).
 *
 * <p>A program that is paused between checking {@code validFor} and writing may still write too late, and no client can prevent that. Send
 * the {@link #token} with each write, and have the data store refuse older tokens. This class is thread-safe.
 */
public final class Grant implements AutoCloseable {
    /** How long {@link #close} waits for the reply. The client then keeps trying in the background; at worst, the ttl frees the lock. */
    static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(5);

    private final SessionLocks locks;
    private final LockTurns turns;
    private final Validity validity;
    private final AcquireOptions options;
    private final Callbacks callbacks;

    /** Runs {@link AcquireOptions#onEnding}, whose notice must not be used up by other listeners. */
    private final Executor warnings;

    /** The number of unanswered requests that may end the grant, such as a handover. The grant is invalid while there are any. */
    private final AtomicInteger suspensions = new AtomicInteger();

    /** Whether the listener was told that the grant ends soon. Confined to the event loop. */
    private boolean isEnding;

    /** Whether the grant was released, even after its loss. Confined to the event loop. */
    private boolean isReleased;

    /** Kept apart from the validity, which may have run out before the service could report this. */
    private volatile @Nullable LocksException removal;

    /** How often {@link #removeLossListeners} was called. A listener is active while this is the same as when it was added. */
    private final AtomicInteger listenerRemovals = new AtomicInteger();

    Grant(SessionLocks locks, LockTurns turns, Validity validity, AcquireOptions options, Callbacks callbacks) {
        this.locks = locks;
        this.turns = turns;
        this.validity = validity;
        this.options = options;
        this.callbacks = callbacks;
        this.warnings = callbacks.newListenerQueue();
    }

    public String channel() {
        return turns.lock().channel();
    }

    public String lockName() {
        return turns.lock().lockName();
    }

    /** Returns the fencing token, which is higher than that of every earlier grant of the lock. */
    public long token() {
        return validity.fencingToken();
    }

    /** Returns the ttl, which is how long this client keeps the lock if it goes offline. */
    public Duration ttl() {
        return Duration.ofSeconds(validity.ttlSeconds());
    }

    /**
     * Returns the time from now during which nobody else can get the lock. Each heartbeat from the service extends it, but never beyond
     * {@link #endsIn}. Once it reaches zero, it stays zero: close the grant and acquire the lock again. While the lock's shard is down, it
     * counts down even though the client is connected.
     */
    public Duration validFor() {
        validity.endIfOver();
        return suspensions.get() > 0 ? Duration.ZERO : Duration.ofMillis(validity.leftMillis());
    }

    /**
     * Returns the time until the grant ends even if the connection stays healthy, because of a maximum hold time or a take-over. The result
     * is empty if there is no such end.
     */
    public Optional<Duration> endsIn() {
        return validity.endsIn();
    }

    /**
     * Returns how much longer the lock stays unavailable to others regardless of what happens to this client, as requested with
     * {@link AcquireOptions#keep} or {@link AcquireOptions#minHold}. The result is zero for a lock that ends with its client.
     */
    public Duration keptFor() {
        return Duration.ofMillis(validity.keptLeftMillis());
    }

    /** Asks the service whether this client still owns the lock. If it does, {@link #validFor} is counted from the moment of this call. */
    public void confirm() {
        var _ = locks.scheduler()
                .submit(() -> locks.confirm(turns.lock(), locks.requests().sendCount()));
    }

    /**
     * Asks the service for a new ttl or a new maximum hold time, which is counted from now. A shorter ttl has no effect, and a longer one
     * needs the right {@code set}.
     *
     * @param terms the new options, of which only {@link AcquireOptions#ttl}, {@link AcquireOptions#maxHold}, {@link AcquireOptions#keep},
     *     {@link AcquireOptions#minHold} and {@link AcquireOptions#note} are used. If none of them is set, the call only checks that this
     *     client still owns the lock
     * @return false if this client no longer owns the lock, or if the hold time could not be restarted because others are waiting or the
     *     lock is not renewable
     * @throws LocksException if the service refuses the request or does not reply
     */
    public boolean renew(@Nullable AcquireOptions terms) {
        return Waits.forReply(renewAsync(terms));
    }

    /** Like {@link #renew}, but an interrupt does not end the call. The thread stays interrupted. */
    public boolean renewUninterruptibly(@Nullable AcquireOptions terms) {
        return Waits.uninterruptibly(renewAsync(terms));
    }

    /** Like {@link #renew}, but does not block. */
    public CompletableFuture<Boolean> renewAsync(@Nullable AcquireOptions terms) {
        AcquireOptions wanted = AcquireOptions.orDefault(terms);
        return callbacks.deliver(Scheduler.checked(() -> {
            RequestCheck.check("acquireLock", options.renewalFields(wanted));
            return locks.scheduler().submit(() -> turns.renew(this, wanted));
        }));
    }

    /**
     * Calls the listener when the lock is lost, or immediately if it has been lost already. The listener receives the cause:
     * {@code REVOKED}, {@code REMOVED}, {@code CHANNEL_REMOVED}, {@code OFFLINE}, {@code MAX_HOLD}, {@code DEADLINE}, {@code CLOSED},
     * {@code SESSION_LOST} if the service no longer knows this client's session, {@code TAKEN_OVER} if another connection has resumed it,
     * or {@code UNCERTAIN} if the service has been silent for 98 % of the lock's ttl.
     *
     * <p>When {@link #validFor} reaches zero, the listener is called without waiting for a message from the service. If {@link #endsIn} has
     * run out, the cause is {@code MAX_HOLD}, {@code DEADLINE} or, for a take-over, {@code REVOKED}. The listener is called even while
     * other listeners are blocking, but not for a grant that you have already {@linkplain #close closed}.
     *
     * <p>Close a lost grant too, because the service may still keep the lock for this client. The client does not release it for you, since
     * your work may still be running. Until you close the grant, other calls for the lock wait, including those of this client.
     */
    public void onLost(Consumer<String> listener) {
        int removals = listenerRemovals.get();
        validity.onLost(cause -> callbacks.callListenerAtOnce(() -> {
            if (removals == listenerRemovals.get()) {
                listener.accept(cause);
            }
        }));
    }

    /** Like {@link #onLost}, but the listener receives the cause as an enum. */
    public void whenLost(Consumer<EndCause> listener) {
        onLost(cause -> listener.accept(EndCause.of(cause)));
    }

    /** Removes the listeners of {@link #onLost} and {@link #whenLost}, for a grant that you keep after its work has ended. */
    public void removeLossListeners() {
        listenerRemovals.incrementAndGet();
    }

    /** Returns who revoked the lock and why. The result is empty unless {@link #onLost} has reported {@code REVOKED}. */
    public Optional<Revocation> revocation() {
        return validity.revocation();
    }

    /**
     * Returns the failure that a waiting call gets if this grant has ended because its lock or channel was removed, or its moderated lock
     * revoked. Before your code asks for a lost lock again by itself, check {@link LocksException#isDismissal} and
     * {@link LocksException#removedMaxHolders}.
     */
    public Optional<LocksException> removal() {
        return Optional.ofNullable(removal).map(LocksException::copy);
    }

    void end(Validity.Loss loss) {
        if (loss.failure() != null) {
            removal = loss.failure();
        }
        validity.end(loss);
    }

    /**
     * Hands the lock over to a user who is waiting for it, ahead of those who have waited longer. Stop using the lock before you call this
     * method.
     *
     * @throws LocksException with the detail {@code NOT_WAITING} if the user has no online client that is waiting for this lock alone. In
     *     that case, this client keeps the lock
     */
    public void handOver(String userId) {
        Waits.forReply(handOverAsync(userId));
    }

    /** Like {@link #handOver}, but does not block. */
    public CompletableFuture<Void> handOverAsync(String userId) {
        return callbacks.deliver(Scheduler.checked(() -> {
            RequestCheck.check("releaseLock", Map.of("to", Objects.requireNonNullElse(userId, "")));
            suspend();
            return locks.scheduler()
                    .submit(() -> turns.handOver(this, userId)
                            .whenComplete((_, failure) -> endUnlessRefused(failure))
                            .thenApply(_ -> null));
        }));
    }

    /**
     * Makes {@link #validFor} return zero until {@link #endUnlessRefused} is called. Call this before sending a request that may end the
     * grant, such as a handover, because somebody else may get the lock before the reply arrives.
     */
    void suspend() {
        suspensions.incrementAndGet();
    }

    /**
     * Undoes {@link #suspend} when the request has completed. The grant ends unless the request certainly had no effect. Runs on the event
     * loop.
     */
    void endUnlessRefused(@Nullable Throwable failure) {
        if (failure == null) {
            turns.lose(token(), Validity.Loss.RELEASED);
        } else if (failure instanceof LocksException refusal && !refusal.isWithoutEffect()) {
            var _ = release();
        }
        suspensions.decrementAndGet();
    }

    /**
     * Writes to the channel's storage and releases the lock in one step, if this client still owns it. The grant ends with this call,
     * whatever the outcome, even if the service refuses a key or the size of the storage.
     *
     * @param values may be empty
     * @throws LocksException with the code -14006 or -14008 if this client no longer owns the lock. Nothing is written then
     */
    public void commit(Map<String, String> values) {
        Waits.forReply(commitAsync(values, false));
    }

    /** Like {@link #commit}, but removes the lock, so that nobody can acquire it again. */
    public void commitAndRemove(Map<String, String> values) {
        Waits.forReply(commitAsync(values, true));
    }

    /** Like {@link #commit} or {@link #commitAndRemove}, but does not block. */
    public CompletableFuture<Void> commitAsync(Map<String, String> values, boolean removes) {
        Map<String, Object> fields = fields();
        fields.put("storage", ChannelStorage.itemsOf(values));
        fields.put("then", removes ? "remove" : "release");
        return callbacks.deliver(
                locks.scheduler().submit(() -> turns.commit(this, fields).thenApply(_ -> null)));
    }

    /**
     * Requests a ticket: a signed JSON Web Token that proves to a backend that this user currently owns the lock. It expires within a
     * minute, so get a new one for each request to the backend.
     *
     * @throws LocksException if this client no longer owns the lock
     */
    public String ticket() {
        return Waits.forReply(ticketAsync());
    }

    /** Like {@link #ticket}, but does not block. */
    public CompletableFuture<String> ticketAsync() {
        return callbacks.deliver(locks.request("getTicket", fields()).thenApply(reply -> reply.text("ticket")));
    }

    /**
     * Releases the lock and waits up to 5 seconds for the reply. If the client is disconnected, the lock is released once it has
     * reconnected.
     *
     * @throws LocksException if the service refuses the release, so that the lock stays taken. A lock that was already lost is no error
     */
    @Override
    public void close() {
        Waits.forRefusal(RELEASE_TIMEOUT, releaseAsync());
    }

    /** Releases the lock without blocking. The future completes when the service has replied, and fails as {@link #close} does. */
    public CompletableFuture<Void> releaseAsync() {
        return callbacks.deliver(submitRelease());
    }

    /** Like {@link #releaseAsync}, but the future does not depend on the application's executor. */
    CompletableFuture<Void> submitRelease() {
        return locks.scheduler().submit(this::release);
    }

    /** Like {@link #close}, but does not block. */
    CompletableFuture<Void> closeAsync() {
        return locks.scheduler().submit(() -> {
            CompletableFuture<Void> closed = release().copy();
            locks.scheduler().onTimeout(closed, RELEASE_TIMEOUT.toMillis(), () -> closed.complete(null));
            return closed;
        });
    }

    /** Like {@link #releaseAsync}, for callers that are already on the event loop. */
    CompletableFuture<Void> release() {
        return turns.release(this);
    }

    @Override
    public String toString() {
        return "Grant[" + turns.lock() + ", token " + token() + ']';
    }

    void onReleased() {
        isReleased = true;
    }

    /** Whether an outage has ended this grant, but its lock is meant to stay reserved for the user. Runs on the event loop. */
    boolean isKeptAfterOutage() {
        return !isReleased && validity.isLostInOutage() && validity.keptLeftMillis() > 0;
    }

    Validity validity() {
        return validity;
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
        if (event.text("type").equals("LOCK_WANTED")) {
            callbacks.callListener(() -> options.listeners().onWanted().accept(LockWanted.of(this, event)));
            return true;
        }
        boolean wasEnding = isEnding;
        isEnding = event.text("type").equals("LOCK_ENDING");
        // LOCK_KEPT is also sent when the maximum hold time changes. Pass it on only if it cancels an earlier warning.
        if (isEnding || wasEnding) {
            EventLoop loop = locks.scheduler().loop();
            long arrivalMillis = loop.nowMillis();
            warnings.execute(() -> options.listeners()
                    .onEnding()
                    .accept(LockEnding.of(this, event, loop.nowMillis() - arrivalMillis)));
        }
        return true;
    }
}
