// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The locks that a session has or waits for, and the {@link Validity} of each grant, which logins, heartbeats and queries extend. Confined
 * to the event loop, except {@link #request}.
 */
final class SessionLocks {
    private static final long NEVER = Long.MIN_VALUE / 2;

    /**
     * The longest interval between checks for expired grants. Timers stand still while the machine is suspended, so a single long timer
     * would report an expiry long after the machine has woken.
     */
    private static final long CHECK_MILLIS = 500;

    /**
     * A grant needs no confirmation from its shard while it stays valid for this many heartbeat intervals. For a new grant, the fraction
     * {@link #ENOUGH_OF_VALIDITY} of its full validity is also enough.
     */
    private static final double ENOUGH_HEARTBEATS = 1.5;

    private static final double ENOUGH_OF_VALIDITY = 0.75;

    /** How many heartbeat replies are remembered. The service acknowledges only recent ones. */
    private static final int HEARTBEATS_MAX = 64;

    private final Scheduler scheduler;
    private final Requests requests;
    private final GrantConfirmer confirmer;
    private final TurnOrder turnOrder;
    private final Map<LockRef, LockTurns> locks = new LinkedHashMap<>();

    // Indexes of the locks, so that the cost of a frame does not grow with the calls that are waiting.
    private final Set<LockTurns> granted = new LinkedHashSet<>();
    private final Map<LockRef, Set<LockTurns>> grantedByChannel = new HashMap<>();
    private final Map<LockRef, Set<LockTurns>> locksByChannel = new HashMap<>();

    /** When this client replied to each heartbeat of the connection, by its number. */
    private final Map<Long, Long> heartbeatReplies = new LinkedHashMap<>();

    private long heartbeatMillis;

    /** When this client sent the latest heartbeat reply that the service has acknowledged. Until there is one, when the login began. */
    private long acknowledgedMillis = NEVER;

    /**
     * The latest time at which the shards certainly counted the session as online. It follows {@link #acknowledgedMillis}, but only for
     * heartbeats that report a quorum, and logins that resume the session.
     */
    private long provenMillis = NEVER;

    /** No held grant runs out before this time, at which the timer of {@link #cancelCheck} is due. */
    private long checkMillis = Long.MAX_VALUE;

    private Runnable cancelCheck = () -> {};
    private CompletableFuture<?> latestWaitChange = CompletableFuture.completedFuture(null);
    private Consumer<LockRef> unusedListener = _ -> {};

    /** The threads that have closed the client, and those that wait for the JVM to exit. They do no more work under their locks. */
    private final Set<Thread> finishedThreads = new HashSet<>();

    SessionLocks(Scheduler scheduler, Requests requests) {
        this.scheduler = scheduler;
        this.requests = requests;
        this.turnOrder = new TurnOrder(scheduler.loop(), this::onUnused);
        this.confirmer = new GrantConfirmer(this, requests);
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

    /** Validates a request from the application, and sends it. May be called from any thread. */
    CompletableFuture<Frame> request(String operation, Map<String, ?> given) {
        return Scheduler.checked(() -> {
            Map<String, Object> fields = RawRequest.fieldsOf(operation, given);
            return scheduler.submit(() ->
                    operation.equals("commitLock") ? commit(fields) : start(Requests.Purpose.WORK, operation, fields));
        });
    }

    /**
     * Sends a request of the application. If it removes a lock or a channel, the acquire calls that were made earlier fail like the
     * service's waiters. One that still waits inside this client, or is being retried, would otherwise create the lock again.
     */
    CompletableFuture<Frame> start(Requests.Purpose purpose, String operation, Map<String, Object> fields) {
        LocksException ofWaiters = switch (operation) {
            case "removeChannel" -> LocksException.channelRemoved();
            case "removeLock" -> LocksException.removed();
            case "commitLock" -> "remove".equals(fields.get("then")) ? LocksException.removed() : null;
            default -> null;
        };
        if (ofWaiters == null && !operation.equals("revokeLock") && !operation.equals("dropWaiter")) {
            return isUnderGrant(operation, fields) || operation.equals("askForLock")
                    ? requests.startWithPriority(operation, fields)
                    : requests.start(purpose, operation, fields);
        }
        List<LockTurns> affected = locksEndedBy(operation, fields);
        if (operation.equals("removeLock") && Boolean.TRUE.equals(fields.get("onlyIfFree"))) {
            affected.forEach(lock -> TurnOrder.firstOf(lock).ifPresent(AcquireCall::reserveIfNext));
        }
        List<Supplier<Stream<AcquireCall>>> earlier =
                affected.stream().map(LockTurns::callsSoFar).toList();
        Requests.Request request = requests.start(purpose, operation, fields);
        affected.forEach(lock -> lock.onEnding(request));
        CompletableFuture<Frame> result = new CompletableFuture<>();
        var _ = request.whenComplete((reply, failure) -> {
            if (failure == null && ofWaiters != null) {
                refuse(earlier.stream().flatMap(Supplier::get).toList(), ofWaiters);
            }
            Scheduler.complete(result, reply, failure);
        });
        return result;
    }

    /** Whether this asks for the ticket of a lock that the client holds, or uses the storage of a channel in which it holds one. */
    private boolean isUnderGrant(String operation, Map<String, Object> fields) {
        if (operation.equals("getTicket")) {
            return LockRef.allOf(fields).stream()
                    .flatMap(lock -> find(lock).stream())
                    .anyMatch(granted::contains);
        }
        return operation.endsWith("ChannelMetadata")
                && grantedIn(LockRef.channelOf(fields)).findAny().isPresent();
    }

    private List<LockTurns> locksEndedBy(String operation, Map<String, Object> fields) {
        return operation.equals("removeChannel")
                ? List.copyOf(locksByChannel.getOrDefault(LockRef.channelOf(fields), Set.of()))
                : LockRef.allOf(fields).stream()
                        .flatMap(lock -> find(lock).stream())
                        .toList();
    }

    void refuse(List<AcquireCall> calls, LocksException failure) {
        turnOrder.inOneStep(() -> calls.stream().filter(call -> !call.isDone()).forEach(call -> call.abort(failure)));
    }

    /**
     * Sends a raw {@code commitLock}, and ends the affected grants locally, because the service sends the owner no event for them. The
     * commit is refused while an acquire of one of its locks is pending: a commit need not carry a fencing token, so the client could not
     * tell whether it has ended the new grant.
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
        return start(isOwner ? Requests.Purpose.FREES_LOCK : Requests.Purpose.WORK, "commitLock", fields)
                .whenComplete((reply, failure) -> Scheduler.complete(ended, reply, failure));
    }

    LockTurns turnsOf(LockRef lock) {
        return locks.computeIfAbsent(lock, key -> {
            LockTurns turns = new LockTurns(key, this);
            locksByChannel
                    .computeIfAbsent(key.ofChannel(), _ -> new LinkedHashSet<>())
                    .add(turns);
            return turns;
        });
    }

    void setGranted(LockTurns lock, boolean isGranted) {
        LockRef channel = lock.lock().ofChannel();
        if (isGranted) {
            granted.add(lock);
            grantedByChannel
                    .computeIfAbsent(channel, _ -> new LinkedHashSet<>())
                    .add(lock);
        } else {
            granted.remove(lock);
            grantedByChannel.computeIfPresent(channel, (_, all) -> all.remove(lock) && all.isEmpty() ? null : all);
        }
    }

    /** Forgets a lock that no call holds or waits for any more. */
    private void onUnused(LockTurns lock) {
        if (locks.remove(lock.lock(), lock)) {
            locksByChannel.computeIfPresent(
                    lock.lock().ofChannel(), (_, all) -> all.remove(lock) && all.isEmpty() ? null : all);
            unusedListener.accept(lock.lock());
        }
    }

    void setUnusedListener(Consumer<LockRef> listener) {
        unusedListener = listener;
    }

    /** Whether this client has a lock of the channel, or waits for one. */
    boolean usesChannel(LockRef channel) {
        return locksByChannel.containsKey(channel);
    }

    /** The locks of the channel that the service has granted to this client. */
    Stream<LockTurns> grantedIn(LockRef channel) {
        return grantedByChannel.getOrDefault(channel, Set.of()).stream();
    }

    /** Whether this client has a lock or waits for one. */
    boolean needConnection() {
        return locks.values().stream().anyMatch(LockTurns::needsConnection);
    }

    /** Turns the call that is waiting for the lock at the service into a take-over, or back into an ordinary wait. */
    CompletableFuture<Void> changeWait(LockRef lock, AcquireOptions terms) {
        return Optional.ofNullable(locks.get(lock))
                .flatMap(LockTurns::call)
                .map(call -> changeWaitInOrder(call, terms))
                .orElseGet(() -> CompletableFuture.failedFuture(AcquireCall.notWaiting()));
    }

    /** Starts a change when the earlier ones have ended, so that a retry cannot undo a later change. */
    private CompletableFuture<Void> changeWaitInOrder(AcquireCall call, AcquireOptions terms) {
        CompletableFuture<Void> result =
                latestWaitChange.handle((_, _) -> true).thenCompose(_ -> call.changeWait(terms));
        latestWaitChange = result;
        return result;
    }

    // Replies and events

    /** A lower bound for the time at which the service sent any frame that arrives now. */
    long acknowledgedMillis() {
        return acknowledgedMillis;
    }

    /** @param sentMillis a time before the login was sent */
    void onLogin(Frame reply, long sentMillis) {
        heartbeatMillis = reply.number("heartbeatMs");
        heartbeatReplies.clear();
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

    /**
     * Confirms the grants that the login reply lists as held, and queries the others. A grant can be missing either because its shard has
     * forgotten the session, or merely because that shard did not answer in time.
     */
    private void onResumed(List<Frame> held, long sentMillis) {
        validities().forEach(Validity::requireRecheck);
        for (Frame grant : held) {
            find(grant).ifPresent(lock -> lock.latestEndOf(grant).onResumed(grant, sentMillis));
            validityOf(grant).ifPresent(validity -> validity.confirm(sentMillis));
        }
        checkValidities();
        confirmGrants();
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
            validities()
                    .filter(validity -> !validity.needsRecheck())
                    .forEach(validity -> validity.confirm(provenMillis));
        }
        if (heartbeat.fields().containsKey("held")) {
            onHeld(heartbeat.objects("held"));
        }
        long returnMillis = heartbeat.number("returnMs");
        if (returnMillis > 0) {
            heldValidities()
                    .filter(validity -> !isUnreported(validity))
                    .forEach(validity -> validity.onDraining(returnMillis, acknowledgedMillis));
        }
        releaseExpired();
        confirmGrants();
    }

    /** Whether the grant's shard may have been unavailable during the login, in which case heartbeats do not cover the grant. */
    private boolean isUnreported(Validity validity) {
        return requests.isLoginPartial() && validity.needsRecheck();
    }

    /** Handles a heartbeat that lists the session's grants: confirms the listed ones, and treats the missing ones as lost. */
    private void onHeld(List<Frame> held) {
        Set<Validity> listed =
                held.stream().flatMap(grant -> validityOf(grant).stream()).collect(Collectors.toSet());
        listed.stream().filter(validity -> !isUnreported(validity)).forEach(validity -> validity.confirm(provenMillis));
        for (LockTurns lock : List.copyOf(granted)) {
            lock.validity()
                    .filter(validity -> !listed.contains(validity) && !isUnreported(validity))
                    .ifPresent(validity -> lock.lose(validity.fencingToken(), Validity.Loss.SESSION_LOST));
        }
    }

    /**
     * Releases the grants that this client has ended by its own clock, at their {@link LatestEnd}. The service may still keep such a lock,
     * for example if a take-over was withdrawn at the last moment. The application was told that the service took the lock, and so may
     * never close the grant.
     *
     * <p>While the client is closing, also releases the locks whose work has ended.
     */
    private void releaseExpired() {
        for (LockTurns lock : List.copyOf(granted)) {
            if (isClosed()) {
                var _ = lock.close();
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
        return find(LockRef.of(frame));
    }

    Optional<LockTurns> find(LockRef lock) {
        return Optional.ofNullable(locks.get(lock));
    }

    /** Reports all grants as lost, without releasing them. The service may keep the locks for a while. */
    void endAll(String cause) {
        validities().forEach(validity -> validity.end(new Validity.Loss(cause, null)));
    }

    /**
     * Reports all grants as lost and releases their locks, because the client is closing. A lock that another thread still uses stays held.
     * Completes when no such lock is left, so that the client can log out. Each thread that closes the client calls this.
     */
    CompletableFuture<Void> close(Thread closingThread) {
        finishedThreads.add(closingThread);
        granted.stream()
                .flatMap(lock -> lock.worker().stream())
                .distinct()
                .filter(SessionLocks::isExiting)
                .forEach(finishedThreads::add);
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

    /** A thread never returns from {@link System#exit}, and waits there for the shutdown hook that may be closing the client. */
    private static boolean isExiting(Thread thread) {
        return Stream.of(thread.getStackTrace())
                .anyMatch(call -> call.getClassName().equals(Runtime.class.getName())
                        && call.getMethodName().equals("exit"));
    }

    /** Whether a thread is known to work under a lock. */
    boolean hasRunningWorker() {
        return locks.values().stream().anyMatch(lock -> lock.isInUse() && lock.hasRunningWorker());
    }

    /** Whether the client is closing or closed. Any grant that arrives from then on is released at once. */
    boolean isClosed() {
        return !finishedThreads.isEmpty();
    }

    boolean mayStillWork(Thread thread) {
        return thread.isAlive() && !finishedThreads.contains(thread);
    }

    // Validities

    private Stream<Validity> validities() {
        return granted.stream().flatMap(lock -> lock.validity().stream());
    }

    private Stream<Validity> heldValidities() {
        return granted.stream().flatMap(lock -> lock.heldValidity().stream());
    }

    /** The earliest time at which a held grant has only half of its ttl left. */
    long halfValidAtMillis() {
        return earliest(Validity::halfValidAtMillis);
    }

    /** The earliest time at which the ttl of a held grant runs out. */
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

    /** Whether a new grant is valid for long enough to be returned to the caller without first being confirmed by the shard. */
    boolean isLongEnough(Validity validity) {
        return validity.ttlLeftMillis()
                >= Math.min(ENOUGH_HEARTBEATS * heartbeatMillis, ENOUGH_OF_VALIDITY * validity.validForMillis());
    }

    /** Ends the validities that have run out. */
    private void checkValidities() {
        cancelCheck.run();
        checkMillis = Long.MAX_VALUE;
        granted.forEach(this::checkValidity);
    }

    /** Runs before each frame is handled, so that a late frame cannot revive a validity. */
    void checkValiditiesIfDue() {
        if (scheduler.loop().nowMillis() >= checkMillis) {
            checkValidities();
        }
    }

    /** Ends a held grant now or when it runs out. Call this whenever a grant is new, or its end may have moved closer. */
    void checkValidity(LockTurns lock) {
        lock.heldValidity().ifPresent(validity -> {
            long nowMillis = scheduler.loop().nowMillis();
            long delayMillis = Math.min(CHECK_MILLIS, validity.leftMillis());
            if (delayMillis == 0) {
                validity.endIfOver();
            } else if (nowMillis + delayMillis < checkMillis) {
                cancelCheck.run();
                checkMillis = nowMillis + delayMillis;
                cancelCheck = scheduler.loop().schedule(delayMillis, this::checkValidities);
            }
        });
    }

    // Queries of the shards

    /**
     * Asks the shards to confirm the grants that are unconfirmed since a reconnect, or that could expire before the next heartbeat. Grants
     * that have already expired are skipped, because their loss is final.
     */
    void confirmGrants() {
        Predicate<Validity> needsConfirmation = validity -> validity.leftMillis() > 0
                && (validity.needsRecheck() || validity.ttlLeftMillis() < ENOUGH_HEARTBEATS * heartbeatMillis);
        for (LockTurns lock : List.copyOf(granted)) {
            if (lock.heldValidity().filter(needsConfirmation).isPresent()) {
                var _ = confirm(lock.lock(), 0);
            }
        }
    }

    /** Asks the shard whether this client still owns the lock; see {@link GrantConfirmer#confirm}. */
    CompletableFuture<?> confirm(LockRef lock, long sendNumber) {
        return confirmer.confirm(lock, sendNumber);
    }
}
