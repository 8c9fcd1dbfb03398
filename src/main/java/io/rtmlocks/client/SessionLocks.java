// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The locks that a session has or waits for, and the proofs that extend their validities. Confined to the event loop, except {@link
 * #request}.
 */
final class SessionLocks {
    private static final long NEVER = Long.MIN_VALUE / 2;

    /** Timers stand still while a program is suspended. Frequent checks report the loss soon after it wakes. */
    private static final long CHECK_MILLIS = 500;

    /** A validity needs no query of the shard while it lasts for so many heartbeats, or a new one for this part of its ttl. */
    private static final double ENOUGH_HEARTBEATS = 1.5;

    private static final double ENOUGH_OF_VALIDITY = 0.75;

    /** The service acknowledges only recent heartbeats. */
    private static final int HEARTBEATS_MAX = 64;

    private final Scheduler scheduler;
    private final Requests requests;
    private final WaitChanges waitChanges;
    private final Proofs proofs;
    private final TurnOrder turnOrder;
    private final Map<LockRef, LockTurns> locks = new LinkedHashMap<>();

    /** When this client replied to each heartbeat of the connection, by its number. */
    private final Map<Long, Long> heartbeatReplies = new LinkedHashMap<>();

    private long heartbeatMillis;

    /** When this client sent the latest heartbeat reply that the service has acknowledged; before the first one, the login. */
    private long acknowledgedMillis = NEVER;

    /** As {@link #acknowledgedMillis}, but only while the shards counted the session as online. */
    private long provenMillis = NEVER;

    private Runnable cancelCheck = () -> {};
    private Consumer<LockRef> unusedListener = lock -> {};

    /** The thread that has closed the client. */
    private @Nullable Thread closer;

    SessionLocks(Scheduler scheduler, Requests requests) {
        this.scheduler = scheduler;
        this.requests = requests;
        this.waitChanges = new WaitChanges(requests);
        this.turnOrder = new TurnOrder(scheduler.loop(), this::onUnused);
        this.proofs = new Proofs(this, requests);
    }

    Scheduler scheduler() {
        return scheduler;
    }

    Requests requests() {
        return requests;
    }

    TurnOrder turnOrder() {
        return turnOrder;
    }

    /** Checks a request of the user, and sends it. */
    CompletableFuture<Frame> request(String operation, Map<String, ?> given) {
        return Scheduler.checked(() -> {
            Map<String, Object> fields = RawRequest.fieldsOf(operation, given);
            return scheduler.submit(
                    () -> operation.equals("commitLock") ? commit(fields) : requests.start(operation, fields));
        });
    }

    /**
     * The service sends no event for the grants that their owner ends with a commit. The request need not name them, so it must not cross
     * an acquire: nobody could tell whether it has ended the new grant.
     */
    private CompletableFuture<Frame> commit(Map<String, Object> fields) {
        List<LockRef> named = LockRef.allOf(fields);
        if (named.stream().map(locks::get).anyMatch(turns -> turns != null && turns.isReserved())) {
            String reason = "this client is still waiting for the lock";
            return CompletableFuture.failedFuture(
                    new LocksException("commitLock", LocksException.NOT_OWNER, reason, ""));
        }
        CompletableFuture<Frame> ended = new CompletableFuture<>();
        named.forEach(lock -> turnsOf(lock).onCommitting(ended));
        boolean isOwner =
                named.stream().anyMatch(lock -> turnsOf(lock).validity().isPresent());
        return requests.start(isOwner ? Requests.Purpose.FREES_LOCK : Requests.Purpose.WORK, "commitLock", fields)
                .whenComplete((reply, failure) -> Scheduler.complete(ended, reply, failure));
    }

    LockTurns turnsOf(LockRef lock) {
        return locks.computeIfAbsent(lock, key -> new LockTurns(key, this));
    }

    /** No call uses the lock any more. */
    private void onUnused(LockTurns lock) {
        if (locks.remove(lock.lock(), lock)) {
            unusedListener.accept(lock.lock());
        }
    }

    void setUnusedListener(Consumer<LockRef> listener) {
        unusedListener = listener;
    }

    /** The locks of the channel that this client has or waits for. */
    List<LockTurns> locksIn(LockRef channel) {
        return locks.values().stream()
                .filter(each -> each.lock().ofChannel().equals(channel))
                .toList();
    }

    /** Whether this client has a lock or waits for one. */
    boolean needConnection() {
        return locks.values().stream().anyMatch(LockTurns::needsConnection);
    }

    /** Changes the wait of the call that has its turn for the lock now. */
    CompletableFuture<Void> changeWait(LockRef lock, AcquireOptions terms) {
        return Optional.ofNullable(locks.get(lock))
                .flatMap(LockTurns::call)
                .map(call -> waitChanges.inOrder(() -> call.changeWait(terms, waitChanges)))
                .orElseGet(() -> CompletableFuture.failedFuture(AcquireCall.notWaiting()));
    }

    // Replies and events

    /** A time before the service sent what arrives now. */
    long acknowledgedMillis() {
        return acknowledgedMillis;
    }

    /** @param sentMillis a time before the login was sent */
    void onLogin(Frame reply, long sentMillis) {
        heartbeatMillis = reply.number("heartbeatMs");
        heartbeatReplies.clear();
        waitChanges.onLogin();
        acknowledgedMillis = sentMillis;
        checkValidities();
        if (reply.flag("resumed")) {
            provenMillis = sentMillis;
            onResumed(reply.objects("held"), sentMillis);
        } else {
            provenMillis = NEVER;
            requests.onNewSession();
            List.copyOf(locks.values()).forEach(LockTurns::onNewSession);
        }
    }

    /** The list lacks the locks of shards that have forgotten the session, and of those that did not reply in time. */
    private void onResumed(List<Frame> held, long sentMillis) {
        validities().forEach(Validity::doubt);
        for (Frame grant : held) {
            find(grant).ifPresent(lock -> lock.latestEndOf(grant).onResumed(grant, sentMillis));
            validityOf(grant).ifPresent(validity -> validity.confirm(sentMillis));
        }
        checkValidities();
        confirmDoubted();
    }

    /** The validity of the grant that the frame names, if this client has it. */
    private Optional<Validity> validityOf(Frame grant) {
        return find(grant)
                .flatMap(LockTurns::validity)
                .filter(validity -> validity.fencingToken() == grant.number("fencingToken"));
    }

    /** @param repliedMillis a time before the reply to this heartbeat was sent */
    void onHeartbeat(Frame heartbeat, long repliedMillis) {
        heartbeatReplies.put(heartbeat.number("n"), repliedMillis);
        Long acknowledged = heartbeatReplies.get(heartbeat.number("acked"));
        heartbeatReplies.remove(heartbeat.number("n") - HEARTBEATS_MAX);
        if (acknowledged != null) {
            acknowledgedMillis = acknowledged;
        }
        if (acknowledged != null && heartbeat.flag("quorum")) {
            provenMillis = acknowledged;
            validities().filter(validity -> !validity.isDoubted()).forEach(validity -> validity.confirm(provenMillis));
        }
        if (heartbeat.fields().containsKey("held")) {
            onHeld(heartbeat.objects("held"));
        }
        long returnMillis = heartbeat.number("returnMs");
        if (returnMillis > 0) {
            heldValidities()
                    .filter(validity -> !isUnreported(validity))
                    .forEach(validity -> validity.onDraining(returnMillis, acknowledgedMillis));
            scheduleCheck();
        }
        releaseExpired();
        confirmDoubted();
    }

    /** Heartbeats say nothing about the locks of a shard that the login reply lacked. */
    private boolean isUnreported(Validity validity) {
        return requests.isLoginPartial() && validity.isDoubted();
    }

    /** A heartbeat lists all grants of the session: the others have ended, and these need no other proof. */
    private void onHeld(List<Frame> held) {
        Set<Validity> listed =
                held.stream().flatMap(grant -> validityOf(grant).stream()).collect(Collectors.toSet());
        listed.stream().filter(validity -> !isUnreported(validity)).forEach(validity -> validity.confirm(provenMillis));
        for (LockTurns lock : List.copyOf(locks.values())) {
            lock.validity()
                    .filter(validity -> !listed.contains(validity) && !isUnreported(validity))
                    .ifPresent(validity -> lock.lose(validity.fencingToken(), Validity.Loss.SESSION_LOST));
        }
    }

    /**
     * The service may keep a lock beyond the end at which this client has given it up, such as when a take-over is withdrawn at the last
     * moment. Its owner was told that the service took it, and need not close the grant. Also releases the lock of a thread that has
     * died while a closed client waits for it.
     */
    private void releaseExpired() {
        for (LockTurns lock : List.copyOf(locks.values())) {
            if (isClosed()) {
                var unused = lock.close();
            } else if (!lock.isInUse()
                    && lock.heldValidity()
                            .filter(validity -> validity.hasExpiredFor(heartbeatMillis))
                            .isPresent()) {
                lock.release();
            }
        }
    }

    /** The lock that the frame names, if this client uses it. */
    Optional<LockTurns> find(Frame frame) {
        return Optional.ofNullable(locks.get(LockRef.of(frame)));
    }

    /** Nothing may use the locks any more, though the service may keep them for a time. */
    void endAll(String cause) {
        validities().forEach(validity -> validity.end(new Validity.Loss(cause, null)));
    }

    /** The client ends. Completes when no other thread uses a lock, so that the logout may follow. */
    CompletableFuture<Void> close(Thread closingThread) {
        closer = closingThread;
        endAll("CLOSED");
        List<LockTurns> all = List.copyOf(locks.values());
        turnOrder.inOneStep(() -> all.stream()
                .flatMap(lock -> lock.waiting().stream())
                .distinct()
                .toList()
                .forEach(call -> call.abort(LocksException.closed())));
        CompletableFuture<Void> endOfWork =
                CompletableFuture.allOf(all.stream().map(LockTurns::close).toArray(CompletableFuture[]::new));
        if (!endOfWork.isDone()) {
            all.forEach(lock -> lock.call().ifPresent(call -> call.abort(LocksException.closed())));
        }
        return endOfWork;
    }

    /** Whether the client is ending, which also ends the grants that are still on their way. */
    boolean isClosed() {
        return closer != null;
    }

    boolean isClosedBy(Thread thread) {
        return thread.equals(closer);
    }

    // Validities

    private Stream<Validity> validities() {
        return locks.values().stream().flatMap(lock -> lock.validity().stream());
    }

    private Stream<Validity> heldValidities() {
        return locks.values().stream().flatMap(lock -> lock.heldValidity().stream());
    }

    /** When the first grant has only half of its validity left. */
    long halfValidMillis() {
        return earliest(Validity::halfValidMillis);
    }

    /** When the ttl of the first grant ends. */
    long validUntilMillis() {
        return earliest(Validity::ttlEndMillis);
    }

    private long earliest(ToLongFunction<Validity> moment) {
        return heldValidities()
                .filter(validity -> validity.leftMillis() > 0)
                .mapToLong(moment)
                .min()
                .orElse(Failover.NEVER);
    }

    /** The validity of a grant whose request was sent at this time. */
    Validity newValidity(Frame grant, long sentMillis, LatestEnd latestEnd) {
        Validity validity = new Validity(scheduler.loop(), grant, sentMillis, latestEnd);
        validity.confirm(provenMillis);
        return validity;
    }

    /** Whether a call can have the new validity without a query of the shard. */
    boolean isLongEnough(Validity validity) {
        return validity.ttlLeftMillis()
                >= Math.min(ENOUGH_HEARTBEATS * heartbeatMillis, ENOUGH_OF_VALIDITY * validity.validMillis());
    }

    private void scheduleCheck() {
        heldValidities()
                .mapToLong(Validity::leftMillis)
                .filter(millis -> millis > 0)
                .min()
                .ifPresent(millis -> {
                    cancelCheck.run();
                    cancelCheck = scheduler.loop().schedule(Math.min(CHECK_MILLIS, millis), this::checkValidities);
                });
    }

    /** Ends the validities that are over. Runs before each frame, which could extend them. */
    void checkValidities() {
        heldValidities().forEach(Validity::endIfOver);
        scheduleCheck();
    }

    // Queries of the shards

    /** Queries the locks for which the next heartbeat proves nothing, or comes too late. No proof revives a validity that has ended. */
    void confirmDoubted() {
        Predicate<Validity> needsProof = validity -> validity.leftMillis() > 0
                && (validity.isDoubted() || validity.ttlLeftMillis() < ENOUGH_HEARTBEATS * heartbeatMillis);
        for (LockTurns lock : List.copyOf(locks.values())) {
            if (lock.heldValidity().filter(needsProof).isPresent()) {
                var unused = confirm(lock.lock(), 0);
            }
        }
    }

    /** See {@link Proofs#confirm}. */
    CompletableFuture<?> confirm(LockRef lock, long sendNumber) {
        return proofs.confirm(lock, sendNumber);
    }
}
