// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The locks that a session has or waits for, and the proofs by which their leases go on. Confined to the event loop, except
 * {@link #acquire} and
 * {@link #request}.
 */
final class SessionLocks {
    private record Question(Requests.Request request, CompletableFuture<?> reply) {}

    private static final long NEVER = Long.MIN_VALUE / 2;

    /** A program that was suspended hears of its loss soon, though timers stand still meanwhile. */
    private static final long CHECK_MILLIS = 500;

    /** A lease needs no question to the shard when this much of it is left. */
    private static final double ENOUGH_HEARTBEATS = 1.5;

    private static final double ENOUGH_OF_LEASE = 0.75;

    private final EventLoop loop;
    private final Scheduler calls;
    private final Requests requests;
    private final Duration requestTimeout;
    private final Map<LockRef, LockTurns> locks = new LinkedHashMap<>();
    private final Map<LockRef, Question> questions = new LinkedHashMap<>();
    private long heartbeatMillis;
    private long latestProof = NEVER;

    /** When this client sent the latest answer to a heartbeat that the service has; before the first one, the login. */
    private long latestAcknowledged = NEVER;

    private Runnable cancelCheck = () -> {};

    SessionLocks(EventLoop loop, Scheduler calls, Requests requests, Duration requestTimeout) {
        this.loop = loop;
        this.calls = calls;
        this.requests = requests;
        this.requestTimeout = requestTimeout;
    }

    EventLoop loop() {
        return loop;
    }

    Scheduler calls() {
        return calls;
    }

    Requests requests() {
        return requests;
    }

    Duration requestTimeout() {
        return requestTimeout;
    }

    /**
     * Acquires locks of one channel: all or none. To cancel the future gives them back, whenever they come. What depends on it does not
     * run on the event loop.
     *
     * @param result makes the result for the user
     */
    <T> CompletableFuture<T> acquire(AcquireCall call, Function<GrantList, T> result) {
        CompletableFuture<T> grants = calls.call(() -> call.start().thenApply(result));
        var unused = grants.whenComplete((granted, failure) -> {
            if (grants.isCancelled()) {
                loop.execute(call::cancel);
            }
        });
        return grants;
    }

    /** Sends a request for the user. */
    CompletableFuture<Frame> request(String operation, Map<String, ?> fields) {
        return calls.call(() -> requests.start(operation, fields).reply());
    }

    LockTurns turnsOf(LockRef lock) {
        return locks.computeIfAbsent(lock, key -> new LockTurns(key, this));
    }

    /** No call uses the lock any more. */
    void onUnused(LockRef lock) {
        locks.remove(lock);
    }

    /** Whether this client has a lock of the channel, or waits for one. */
    boolean isAnyIn(LockRef channel) {
        return !locksIn(channel).isEmpty();
    }

    /** Whether this client has a lock that lives, or waits for one. */
    boolean needConnection() {
        return locks.values().stream().anyMatch(LockTurns::needsConnection);
    }

    // What the service says

    void onLogin(Frame reply, long sentMillis) {
        heartbeatMillis = reply.number("heartbeatMs");
        latestAcknowledged = sentMillis;
    }

    /** The service has the answer to a heartbeat that was sent at this time, whatever it knows about the locks. */
    void onAcknowledged(long sentMillis) {
        latestAcknowledged = sentMillis;
    }

    /** The node stops or restarts, and the service keeps the locks for this time. */
    void onSentAway(long returnMillis) {
        leases().forEach(lease -> lease.keepFor(returnMillis, latestAcknowledged));
        scheduleCheck();
    }

    /** Shards that did not reply in time are missing in the list, as are those that have forgotten the session. */
    void onResumed(List<Frame> held, long sentMillis) {
        latestProof = sentMillis;
        locks.values().forEach(LockTurns::setDoubted);
        for (Frame lock : held) {
            tell(lock, (known, frame) -> known.confirm(frame.number("fencingToken"), sentMillis));
        }
        askForDoubted();
    }

    void onNewSession() {
        latestProof = NEVER;
        List.copyOf(locks.values()).forEach(LockTurns::onNewSession);
    }

    /** The service has received something that was sent at this time, and counts the session as online. */
    void onProof(long sentMillis) {
        latestProof = sentMillis;
        locks.values().stream()
                .filter(lock -> !lock.isDoubted())
                .forEach(lock -> lock.confirm(lock.fencingToken(), sentMillis));
    }

    /** Hands an event, or another frame about a lock, to the lock if this client uses it. */
    void tell(Frame frame, BiConsumer<LockTurns, Frame> reaction) {
        LockTurns lock = locks.get(LockRef.of(frame));
        if (lock != null) {
            reaction.accept(lock, frame);
        }
    }

    /** Nothing may use the locks any more, though the service may keep them for a time. */
    void endAll(String cause) {
        locks.values().forEach(lock -> lock.end(cause));
    }

    void releaseAll() {
        for (LockTurns lock : List.copyOf(locks.values())) {
            lock.leaveToUser();
        }
    }

    // Leases

    private Stream<Lease> leases() {
        return locks.values().stream().map(LockTurns::lease).filter(Objects::nonNull);
    }

    /** A lease for a grant whose request was sent at this time. */
    Lease newLease(long ttlSeconds, long sentMillis) {
        return new Lease(loop, ttlSeconds, sentMillis, latestProof);
    }

    /** Whether it is long enough to hand it out without asking the shard. */
    boolean isLongEnough(Lease lease) {
        return lease.leftMillis()
                >= Math.min(ENOUGH_HEARTBEATS * heartbeatMillis, ENOUGH_OF_LEASE * lease.validMillis());
    }

    void scheduleCheck() {
        leases().mapToLong(Lease::leftMillis).filter(millis -> millis > 0).min().ifPresent(millis -> {
            cancelCheck.run();
            cancelCheck = loop.schedule(Math.min(CHECK_MILLIS, millis), this::checkLeases);
        });
    }

    /** Ends the leases that are over. Runs before anything else is done. */
    void checkLeases() {
        leases().forEach(Lease::endIfOver);
        scheduleCheck();
    }

    // Questions to the shards

    /** Asks for the locks of which the next heartbeat proves nothing, or proves it too late. */
    void askForDoubted() {
        for (LockTurns lock : List.copyOf(locks.values())) {
            Lease lease = lock.lease();
            if (lease != null && (lock.isDoubted() || lease.leftMillis() < ENOUGH_HEARTBEATS * heartbeatMillis)) {
                var unused = askShard(lock.lock(), NEVER);
            }
        }
    }

    /**
     * Asks the shard of a lock which locks of that channel this client has. Completes when the leases count from then.
     *
     * @param earliestMillis a question that was sent before does not count
     */
    CompletableFuture<?> askShard(LockRef lock, long earliestMillis) {
        LockRef channel = lock.ofChannel();
        Question asked = questions.get(channel);
        if (asked != null && (!asked.request.wasSent() || asked.request.sentMillis() >= earliestMillis)) {
            return asked.reply;
        }
        Requests.Request request = requests.start("getLock", channel.channelFields());
        CompletableFuture<Void> reply = request.reply()
                .thenAccept(list -> locksIn(channel).forEach(each -> compare(each, list, request.sentMillis())))
                .exceptionallyCompose(failure -> askForTickets(channel));
        Question question = new Question(request, reply);
        questions.put(channel, question);
        var unused = reply.whenComplete((nothing, failure) -> questions.remove(channel, question));
        return reply;
    }

    private List<LockTurns> locksIn(LockRef channel) {
        return locks.values().stream()
                .filter(each -> each.lock().ofChannel().equals(channel))
                .toList();
    }

    /** A login token may give the right to acquire locks, but not to list them. A ticket proves the same for one lock. */
    private CompletableFuture<Void> askForTickets(LockRef channel) {
        return CompletableFuture.allOf(locksIn(channel).stream()
                .filter(lock -> lock.fencingToken() > 0)
                .map(lock -> {
                    long token = lock.fencingToken();
                    Requests.Request request =
                            requests.start("getTicket", lock.lock().grantFields(token));
                    return request.reply().thenAccept(ticket -> lock.confirm(token, request.sentMillis()));
                })
                .toArray(CompletableFuture[]::new));
    }

    /** Each owner of a shared lock has a token of its own. */
    private static void compare(LockTurns lock, Frame reply, long sentMillis) {
        long token = lock.fencingToken();
        List<Frame> grants = reply.objects("locks").stream()
                .filter(row -> row.text("lockName").equals(lock.lock().lockName()))
                .flatMap(row -> Stream.concat(Stream.of(row), row.objects("holders").stream()))
                .filter(owner -> owner.number("fencingToken") == token)
                .toList();
        if (grants.stream().anyMatch(owner -> owner.flag("ownerOnline") || owner.flag("online"))) {
            lock.confirm(token, sentMillis);
        } else if (grants.isEmpty() && lock.isDoubted()) {
            lock.lose(token, new Lease.Loss("SESSION_LOST"));
        }
    }
}
