// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call of the user for a lock, or for several of a channel, from its beginning to its grants.
 *
 * <pre>
 * state      | input                                | next state | effect
 * -----------+--------------------------------------+------------+-----------------------------------
 * TURNS      | it has its turn for each lock        | ACQUIRING  | acquireLock
 * ACQUIRING  | granted, and surely valid for a time | DONE       | the caller gets the grants
 * ACQUIRING  | granted long ago                     | PROVING    | ask the shard
 * PROVING    | the shard has replied                | DONE       | the caller gets the grants
 * ACQUIRING  | its place ended while it was offline | ACQUIRING  | acquireLock
 * ACQUIRING  | refused                              | DONE       | the call fails
 * ACQUIRING  | the caller gives up                  | CANCELLING | cancelAcquire
 * CANCELLING | granted                              | DONE       | releaseLock
 * CANCELLING | refused                              | DONE       |
 * PROVING    | the caller gives up                  | DONE       | releaseLock
 * -----------+--------------------------------------+------------+-----------------------------------
 * </pre>
 *
 * It waits for its turns in the order of the locks' names, so that two calls do not wait for each other. Confined to the event loop.
 */
final class AcquireCall {
    private enum State {
        TURNS,
        ACQUIRING,
        PROVING,
        CANCELLING,
        DONE
    }

    /** After the timeout of a call, the service has this long to reply to the cancellation. */
    private static final long REPLY_MILLIS = 1_000;

    private final SessionLocks locks;
    private final Scheduler scheduler;
    private final Requests requests;
    private final List<LockRef> wanted;
    private final boolean isList;
    private final AcquireOptions options;
    private final boolean isWaiting;
    private final CompletableFuture<GrantList> grants = new CompletableFuture<>();
    private final List<LockTurns> turns = new ArrayList<>();
    private State state = State.TURNS;
    private Requests.@Nullable Request request;

    /**
     * @param wanted the locks, ordered by name
     * @param isList whether the service is asked for a list, which may have one lock
     * @param isWaiting whether the call waits while somebody else has a lock
     */
    AcquireCall(SessionLocks locks, List<LockRef> wanted, boolean isList, AcquireOptions options, boolean isWaiting) {
        this.locks = locks;
        this.scheduler = locks.scheduler();
        this.requests = locks.requests();
        this.wanted = wanted;
        this.isList = isList;
        this.options = options;
        this.isWaiting = isWaiting;
    }

    boolean isWaiting() {
        return isWaiting;
    }

    /**
     * Starts the call from any thread. Cancelling the future gives the locks back, whenever they come.
     *
     * @param result makes the user's result of the grants
     */
    <T> CompletableFuture<T> submit(Function<GrantList, T> result) {
        CompletableFuture<T> submitted = scheduler.submit(() -> start().thenApply(result));
        var unused = submitted.whenComplete((granted, failure) -> {
            if (submitted.isCancelled()) {
                scheduler.loop().execute(this::cancel);
            }
        });
        return submitted;
    }

    private CompletableFuture<GrantList> start() {
        Duration timeout = isWaiting ? options.timeout() : Duration.ofMillis(requests.timeoutMillis());
        if (timeout != null) {
            scheduler.onTimeout(grants, timeout.toMillis(), () -> onTimeout(timeout.toMillis()));
        }
        onTurn();
        return grants;
    }

    /** Waits for the turn of the next lock, or acquires all. */
    void onTurn() {
        if (turns.size() < wanted.size()) {
            LockTurns next = locks.turnsOf(wanted.get(turns.size()));
            turns.add(next);
            next.add(this);
        } else {
            acquire();
        }
    }

    private void acquire() {
        state = State.ACQUIRING;
        LockRef first = wanted.get(0);
        Map<String, Object> fields = isList ? first.channelFields() : first.fields();
        fields.putAll(options.fields());
        fields.put("retry", isWaiting);
        if (isList) {
            fields.put("lockNames", wanted.stream().map(LockRef::lockName).toList());
        }
        Requests.Request sent = requests.startWithoutTimeout("acquireLock", fields);
        request = sent;
        var unused = sent.whenComplete((reply, failure) -> {
            if (failure == null) {
                onGranted(reply, sent.sentMillis());
            } else if (state == State.ACQUIRING && isEndOfPlace(failure)) {
                acquire();
            } else {
                fail(failure);
            }
        });
    }

    /** Whether the client was offline for so long that it has lost its place in the queue: the wait begins anew. */
    private static boolean isEndOfPlace(Throwable failure) {
        return failure instanceof LocksException refusal && refusal.detail().equals("OFFLINE");
    }

    private void onGranted(Frame reply, long sentMillis) {
        Map<String, Frame> granted = new LinkedHashMap<>();
        reply.objects("locks").forEach(lock -> granted.put(lock.text("lockName"), lock));
        boolean isProven = true;
        for (LockTurns lock : turns) {
            Lease lease = locks.newLease(granted.getOrDefault(lock.lock().lockName(), reply), sentMillis);
            isProven &= lock.onGranted(lease, options);
        }
        if (state == State.CANCELLING) {
            release();
            return;
        }
        state = State.PROVING;
        if (isProven) {
            handOut();
        } else {
            var unused = locks.confirm(wanted.get(0), sentMillis).whenComplete((proof, failure) -> handOut());
        }
    }

    /** The locks are surely valid for a time, or lost. */
    void handOut() {
        if (state == State.PROVING) {
            state = State.DONE;
            grants.complete(new GrantList(turns.stream().map(LockTurns::handOut).toList()));
        }
    }

    private void release() {
        state = State.DONE;
        turns.forEach(LockTurns::release);
    }

    /** Ends the call without a lock. */
    void fail(Throwable failure) {
        leaveTurns();
        grants.completeExceptionally(failure);
    }

    private void leaveTurns() {
        state = State.DONE;
        turns.forEach(lock -> lock.leave(this));
    }

    /** The caller does not want the locks any more: grants that come all the same are released. */
    private void giveUp() {
        Requests.Request sent = request;
        if (state == State.PROVING) {
            release();
        } else if (state == State.ACQUIRING && sent != null && sent.wasSent()) {
            state = State.CANCELLING;
            sent.followEachSendBy(this::sendCancellation);
        } else if (state != State.CANCELLING) {
            forget();
        }
    }

    private void sendCancellation() {
        var unused = requests.startWithoutTimeout("cancelAcquire", wanted.get(0).fields());
    }

    private void forget() {
        if (request != null) {
            requests.forget(request);
        }
        leaveTurns();
    }

    /** The session is over, and with it the wait. */
    void onNewSession() {
        if (state == State.CANCELLING) {
            forget();
        }
    }

    private void cancel() {
        if (grants.isDone()) {
            var unused = grants.thenCompose(GrantList::releaseAsync);
        } else {
            abort(new LocksException("acquireLock", LocksException.NOT_ACQUIRED, "cancelled", "CANCELLED"));
        }
    }

    /** Fails the call, and gives back the locks that it has got or still gets. */
    void abort(LocksException reason) {
        grants.completeExceptionally(reason);
        giveUp();
    }

    /** The place of the call in the queue of the service. */
    void onWaiting(Frame event) {
        if (state == State.ACQUIRING && request != null && request.id() == event.number("requestId")) {
            scheduler.callListener(() -> options.listeners().onWaiting().accept(QueuePlace.of(event)));
        }
    }

    /** Fails the call as busy if the service replies to the cancellation, else as unavailable. */
    private void onTimeout(long millis) {
        String notAcquired = "not acquired within " + millis + " ms";
        LocksException busy = new LocksException("acquireLock", LocksException.NOT_ACQUIRED, notAcquired, "TIMEOUT");
        Requests.Request sent = request;
        boolean isHeldHere = turns.stream().anyMatch(LockTurns::isHeld);
        LocksException outage = isHeldHere ? null : requests.outageOf(sent);
        boolean isGranted = state == State.PROVING;
        giveUp();
        if (outage != null || isGranted) {
            failAsUnavailable(notAcquired, outage);
        } else if (sent == null) {
            grants.completeExceptionally(busy);
        } else {
            scheduler.onTimeout(grants, REPLY_MILLIS, () -> failAsUnavailable(notAcquired, requests.outageOf(sent)));
            var unused = sent.whenComplete((reply, failure) -> grants.completeExceptionally(busy));
        }
    }

    /** @param outage null if the service is silent */
    private void failAsUnavailable(String notAcquired, @Nullable LocksException outage) {
        LocksException cause = outage != null
                ? outage
                : new LocksException("acquireLock", LocksException.UNAVAILABLE, "the service does not answer", "");
        grants.completeExceptionally(new LocksException(
                "acquireLock", cause.code(), notAcquired + ": " + cause.getMessage(), cause.detail()));
    }
}
