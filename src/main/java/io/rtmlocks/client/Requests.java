// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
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
import org.jspecify.annotations.Nullable;

/**
 * The client's unanswered requests, in the order in which they were made. Each takes effect at most once: it is sent again with its id, by
 * which the service recognises it (protocol/locks.md#rules, rule 6).
 *
 * <pre>
 * state   | input                                      | next state
 * --------+--------------------------------------------+-----------------------------------
 * PENDING | the client is connected                    | SENT; if overtaken, with a new id
 * SENT    | the connection ends                        | PENDING
 * SENT    | a temporary refusal, such as a rate limit  | PENDING after a delay, if retried
 * SENT    | a reply that came out of turn (LockOrder)  | PENDING with a new id
 * SENT    | any other reply                            | done
 * PENDING | the node cannot take it (NodeAbilities)    | failed
 * PENDING | a release has become needless (LockOrder)  | done
 * any     | its timeout passes                         | failed
 * any     | new session, and a resend would be unsafe  | failed
 * --------+--------------------------------------------+-----------------------------------
 * </pre>
 *
 * Confined to the event loop.
 */
final class Requests {
    /**
     * What a request is for, which decides whether it waits in the client's queue when the rate limit is reached. The service exempts a
     * request that keeps or frees a lock from its rate limits (protocol/README.md).
     */
    enum Purpose {
        WORK,
        KEEPS_LOCK,
        FREES_LOCK
    }

    /** A request, which is also the future for its own reply. The future completes on the event loop. */
    static final class Request extends CompletableFuture<Frame> {
        private long id;
        private long serial;
        private final @Nullable Request namedAcquire;
        private final String operation;
        private final Map<String, Object> frame;
        private String text = "";
        private final Purpose purpose;
        private boolean isRetried = true;
        private boolean isInFlight;
        private boolean hasPriority;
        private int sends;
        private long sentMillis;
        private long sendNumber;

        private Runnable afterSend = () -> {};
        private @Nullable LocksException undecided;
        private int unavailableReplies;
        private @Nullable Set<String> writtenKeys;

        /** For a write that is repeated: its result, which the caller and a logout get only once the repeat has ended. */
        private @Nullable Frame earlySuccess;

        private Request(long id, Purpose purpose, String operation, Map<String, ?> fields) {
            this.purpose = purpose;
            this.operation = operation;
            this.frame = new LinkedHashMap<>(fields);
            this.namedAcquire = fields.get(ACQUIRE_ID) instanceof Request acquire ? acquire : null;
            frame.put("op", operation);
            setId(id);
        }

        private void setId(long newId) {
            id = newId;
            frame.put("id", id);
            if (namedAcquire != null) {
                frame.put(ACQUIRE_ID, namedAcquire.id);
            }
            text = Frame.write(frame);
        }

        long id() {
            return id;
        }

        /** Orders the requests as they were submitted, whereas the id may change. */
        long serial() {
            return serial;
        }

        boolean isRenumbered() {
            return id != serial;
        }

        String operation() {
            return operation;
        }

        /** The locks that the request names. */
        List<LockRef> locks() {
            return LockRef.allOf(frame).stream().distinct().toList();
        }

        boolean isStorageCall() {
            return operation.endsWith("ChannelMetadata");
        }

        boolean isWrite() {
            return isStorageCall() && !operation.equals("getChannelMetadata");
        }

        boolean commitsToStorage() {
            return operation.equals("commitLock") && frame.containsKey("storage");
        }

        /** Whether both requests write or commit the same key. A removal without {@code data} writes all keys. */
        boolean writesKeyOf(Request other) {
            if (!(isWrite() || commitsToStorage()) || !(other.isWrite() || other.commitsToStorage())) {
                return false;
            }
            boolean writesAll = writtenItems() == null || other.writtenItems() == null;
            return writesAll || !Collections.disjoint(writtenKeys(), other.writtenKeys());
        }

        private @Nullable Object writtenItems() {
            return frame.get(isWrite() ? "data" : "storage");
        }

        private Set<String> writtenKeys() {
            if (writtenKeys == null) {
                writtenKeys = new HashSet<>();
                for (Object item : writtenItems() instanceof Collection<?> items ? items : List.of()) {
                    if (item instanceof Map<?, ?> fields) {
                        writtenKeys.add(String.valueOf(fields.get("key")));
                    }
                }
            }
            return writtenKeys;
        }

        boolean removesChannel() {
            return operation.equals("removeChannel");
        }

        boolean removesLocks() {
            return removesChannel()
                    || operation.equals("removeLock")
                    || (operation.equals("commitLock") && "remove".equals(frame.get("then")));
        }

        /** For an acquire: its further attempts do not create a missing lock. The service still recognises them as retries. */
        void stopCreating() {
            frame.remove("create");
            text = Frame.write(frame);
        }

        boolean removesOnlyIfFree() {
            return operation.equals("removeLock") && Boolean.TRUE.equals(frame.get("onlyIfFree"));
        }

        /** Whether a grant that comes first makes this removal fail. */
        boolean isGuardedRemoval() {
            return removesOnlyIfFree() || (operation.equals("removeLock") && frame.containsKey("fencingToken"));
        }

        LockRef channel() {
            return LockRef.channelOf(frame);
        }

        /** The channel whose storage the request reads or writes. */
        Optional<LockRef> storageChannel() {
            boolean usesStorage = isStorageCall() || removesChannel() || commitsToStorage();
            return usesStorage ? Optional.of(channel()) : Optional.empty();
        }

        /** Whether this is an acquire that the service may put into a lock's queue. */
        boolean mayBeQueued() {
            return operation.equals("acquireLock") && Boolean.TRUE.equals(frame.get("retry"));
        }

        /** Whether the service may withhold the reply for any length of time. */
        boolean mayBeHeld() {
            return mayBeQueued() || (operation.equals("getTicket") && Boolean.TRUE.equals(frame.get("afterAcquire")));
        }

        /** Whether this is a commit or a hand-over, which would fail after the given release. */
        boolean needsGrantOf(Request release) {
            Object token = frame.get("fencingToken");
            boolean isSameGrant =
                    token == null || token.toString().equals(String.valueOf(release.frame.get("fencingToken")));
            return isSameGrant && isCommitOrHandOver();
        }

        boolean isCommitOrHandOver() {
            return operation.equals("commitLock") || (operation.equals("releaseLock") && frame.containsKey("to"));
        }

        Purpose purpose() {
            return purpose;
        }

        /** When the request was first sent. The service cannot have executed it before this time. */
        long sentMillis() {
            return sentMillis;
        }

        /** The value of {@link Requests#sendCount} just after this request was first sent. */
        long sendNumber() {
            return sendNumber;
        }

        boolean isInFlight() {
            return isInFlight;
        }

        /** Whether the request goes ahead of a batch, because it continues a grant or a wait, or a later request has waited for it. */
        boolean hasPriority() {
            return hasPriority;
        }

        /** Whether the service has refused an attempt for the moment. */
        boolean wasRefused() {
            return undecided != null;
        }

        boolean wasSent() {
            return sends > 0;
        }

        /** Whether an earlier attempt may have taken effect, so that the reply may come from the shard's cache. */
        boolean wasResent() {
            return sends > 1;
        }

        /** A pause of grants lasts for minutes, so only a call that wants to wait, or whose outcome is still unknown, sits it out. */
        private boolean isRetriedAfter(LocksException refusal) {
            return isRetried && refusal.isUndecided() && (!refusal.isPause() || mayBeQueued() || wasResent());
        }

        /** Runs the task now, and whenever the request is sent again. */
        void followEachSendBy(Runnable task) {
            afterSend = task;
            task.run();
        }
    }

    /** The field that names an acquire. Callers set it to that {@link Request}, because its id may change until it is sent. */
    static final String ACQUIRE_ID = "acquireId";

    /** The idempotent operations, which a new session may repeat. */
    private static final Set<String> REPEATABLE = Set.of(
            "acquireLock",
            "subscribe",
            "unsubscribe",
            "getLock",
            "getTicket",
            "getChannelMetadata",
            "renewToken",
            "ping");

    /** The operations that share one rate limit (reference/limits.md). {@code acquireLock} has a separate limit. */
    static final Set<String> LIMITED = Set.of(
            "setLock",
            "cancelAcquire",
            "changeWait",
            "askForLock",
            "releaseLock",
            "commitLock",
            "revokeLock",
            "getLock",
            "getTicket",
            "removeLock",
            "removeChannel",
            "admitWaiter",
            "moveWaiter",
            "dropWaiter");

    private static final long BACKOFF_MILLIS = 500;

    /** After a request has been refused as unavailable (-14009) this many times in a row, the client tries the next node. */
    private static final int UNAVAILABLE_REPLIES_MAX = 3;

    /** The cap on the measured round-trip time. A longer round trip indicates a stall, and does not predict the next one. */
    private static final long ROUND_TRIP_MILLIS_MAX = 1_000;

    private final Scheduler scheduler;
    private final Connection connection;
    private final RequestPace acquirePace;
    private final RequestPace otherPace;
    private final RequestPace storagePace;
    private final RefusalBackoff refusals = new RefusalBackoff();
    private final LockOrder order;
    private final long timeoutMillis;
    private final Consumer<LocksException> retryListener;
    private final Set<Request> pending = new LinkedHashSet<>();
    private final Map<Long, Request> byId = new HashMap<>();

    /** Requests that have timed out on their way, by id. They keep their room in the window, or a batch that times out would all leave. */
    private final Map<Long, Request> overdue = new HashMap<>();

    private NodeAbilities node = NodeAbilities.of(new Frame(Map.of()));
    private long lastId;
    private long highestSentId;
    private long sendCount;
    private long roundTripMillis;
    private @Nullable LocksException endReason;

    /** Why there is no connection, null while there is one. */
    private @Nullable String outage = "no connection yet";

    Requests(Scheduler scheduler, Connection connection, long timeoutMillis, Consumer<LocksException> retryListener) {
        this.retryListener = retryListener;
        this.scheduler = scheduler;
        this.connection = connection;
        this.acquirePace = newPace("limits.acquirePerSecond");
        this.otherPace = newPace("limits.opsPerSecond");
        this.storagePace = newPace("limits.workPerSecond");
        this.order = new LockOrder(
                scheduler.loop(), this::transmit, this::onAwaited, () -> startWithoutTimeout("ping", Map.of()));
        this.timeoutMillis = timeoutMillis;
    }

    private RequestPace newPace(String limit) {
        return new RequestPace(
                scheduler.loop(), limit, this::send, () -> startWithoutRetry("ping", Map.of()), refusals);
    }

    boolean isLoginPartial() {
        return connection.isLoginPartial();
    }

    long timeoutMillis() {
        return timeoutMillis;
    }

    long nextId() {
        return ++lastId;
    }

    /** How many requests have been sent. Serves as a logical clock that orders requests and replies within the same millisecond. */
    long sendCount() {
        return sendCount;
    }

    /** How long a recent request took. */
    long roundTripMillis() {
        return roundTripMillis;
    }

    /** Makes a request that fails when there is no reply in time. */
    Request start(String operation, Map<String, ?> fields) {
        return start(Purpose.WORK, operation, fields);
    }

    Request start(Purpose purpose, String operation, Map<String, ?> fields) {
        return withTimeout(startWithoutTimeout(purpose, operation, fields));
    }

    /** Starts a request that continues a grant or a wait. It has priority, unless it is part of a batch of storage calls. */
    Request startWithPriority(String operation, Map<String, ?> fields) {
        Request request = new Request(nextId(), Purpose.WORK, operation, fields);
        request.hasPriority = !request.isStorageCall() || order.storageCallCount(request) < RequestWindow.RESERVE_MAX;
        order.add(request);
        return withTimeout(submit(request));
    }

    private Request withTimeout(Request request) {
        scheduler.onTimeout(request, timeoutMillis, () -> {
            if (request.isInFlight && !request.mayBeHeld()) {
                overdue.put(request.id, request);
            }
            fail(request, "timed out waiting for a reply");
        });
        return request;
    }

    /**
     * Starts a request that is never resent, because a retry could take effect after later requests. A temporary refusal fails it, and a
     * reconnect drops it.
     */
    Request startWithoutRetry(String operation, Map<String, ?> fields) {
        Request request = startWithoutTimeout(operation, fields);
        request.isRetried = false;
        return request;
    }

    Request startWithoutTimeout(String operation, Map<String, ?> fields) {
        return startWithoutTimeout(Purpose.WORK, operation, fields);
    }

    Request startWithoutTimeout(Purpose purpose, String operation, Map<String, ?> fields) {
        Request request = new Request(nextId(), purpose, operation, fields);
        order.add(request);
        return submit(request);
    }

    /** Gives a request its place among those for its locks, without sending it. Follow with {@link #startReserved} or {@link #forget}. */
    Request reserve(String operation, Map<String, ?> fields) {
        Request request = new Request(nextId(), Purpose.WORK, operation, fields);
        order.add(request);
        order.onDelayed(request);
        return request;
    }

    /** @param fields replace those of the reservation */
    Request startReserved(Request request, Map<String, ?> fields) {
        request.frame.putAll(fields);
        // The service tells the order of a session's acquires by their ids.
        request.setId(nextId());
        return submit(request);
    }

    private Request submit(Request request) {
        if (endReason == null) {
            request.serial = request.id;
            pending.add(request);
            byId.put(request.id, request);
            transmit(request);
        } else {
            forget(request);
            request.completeExceptionally(endReason);
        }
        return request;
    }

    private void transmit(Request request) {
        RequestPace pace = paceOf(request);
        if (pace != null && pace.holdsBack(request)) {
            order.onDelayed(request);
        } else {
            send(request);
        }
    }

    private void onAwaited(Request request) {
        request.hasPriority = true;
        RequestPace pace = paceOf(request);
        if (pace != null) {
            pace.onAwaited(request);
        }
    }

    private @Nullable RequestPace paceOf(Request request) {
        if (request.operation.equals("acquireLock")) {
            return acquirePace;
        }
        if (request.isStorageCall()) {
            return storagePace;
        }
        return LIMITED.contains(request.operation) ? otherPace : null;
    }

    private boolean send(Request request) {
        boolean isDue = pending.contains(request) && !request.isInFlight && !order.holdsBack(request);
        if (isDue && order.dropsRepeat(request)) {
            forget(request);
            return false;
        }
        if (isDue && order.isNeedlessRelease(request)) {
            forget(request);
            request.complete(new Frame(Map.of()));
            return false;
        }
        if (!isDue || !connection.isLoggedIn()) {
            return false;
        }
        // A shard that has dropped replies takes every lower id for a resent request, and would never execute this one.
        if (!request.wasSent() && request.id < highestSentId) {
            renumber(request);
        }
        LocksException refusal = node.refusalOf(request.operation, request.frame, request.text);
        if (refusal != null) {
            request.undecided = refusal;
            fail(request, String.valueOf(refusal.getMessage()));
            return false;
        }
        if (!connection.send(request.text)) {
            return false;
        }
        request.isInFlight = true;
        highestSentId = Math.max(highestSentId, request.id);
        if (request.sends++ == 0) {
            request.sentMillis = scheduler.loop().nowMillis();
            request.sendNumber = ++sendCount;
        }
        order.onSent(request);
        RequestPace pace = paceOf(request);
        if (pace != null) {
            pace.onSent(request);
        }
        request.afterSend.run();
        return true;
    }

    void onReply(Frame reply) {
        Request request = byId.get(reply.number("id"));
        if (request == null) {
            onLateReply(reply);
            return;
        }
        LocksException refusal = reply.number("errorCode") == 0 ? null : LocksException.of(request.operation, reply);
        RequestPace pace = paceOf(request);
        if (pace != null && (refusal == null || !refusal.isRateLimited())) {
            pace.onReply();
        }
        if (refusal != null && request.isRetriedAfter(refusal)) {
            onUndecided(request, refusal, pace);
            return;
        }
        if (order.needsRepeat(request, reply)) {
            repeatInTurn(request, reply);
            return;
        }
        if (refusal == null && request.removesLocks()) {
            order.onRemoved(request);
        }
        forget(request);
        if (refusal == null) {
            long tookMillis = scheduler.loop().nowMillis() - request.sentMillis - reply.number("waitedMs");
            roundTripMillis = Math.clamp(tookMillis, 0, ROUND_TRIP_MILLIS_MAX);
            request.complete(reply);
        } else {
            request.completeExceptionally(refusal);
        }
    }

    /** Frees the room of an overdue request. After a refusal for the rate limit, that takes as long as a retry would. */
    private void onLateReply(Frame reply) {
        Request request = overdue.remove(reply.number("id"));
        if (request != null && reply.number("errorCode") == LocksException.RATE_LIMITED) {
            refusals.onRefused(scheduler.loop().nowMillis());
            scheduler.loop().schedule(BACKOFF_MILLIS, () -> forget(request));
        } else if (request != null) {
            forget(request);
        }
    }

    /** Repeats a request that has overtaken an earlier one for its lock. It needs a new id, because the service has cached this reply. */
    private void repeatInTurn(Request request, Frame reply) {
        boolean hasSucceeded = reply.number("errorCode") == 0;
        request.sends = 0;
        request.isInFlight = false;
        renumber(request);
        order.postpone(request);
        if (hasSucceeded && request.isWrite()) {
            request.earlySuccess = reply;
        }
        transmit(request);
        if (hasSucceeded && !request.isWrite()) {
            request.complete(reply);
        }
    }

    private void renumber(Request request) {
        byId.remove(request.id);
        request.setId(nextId());
        byId.put(request.id, request);
    }

    private void onUndecided(Request request, LocksException refusal, @Nullable RequestPace pace) {
        request.isInFlight = false;
        request.undecided = refusal;
        retryListener.accept(refusal);
        // An attempt that certainly had no effect does not count as sent, because wasSent() is used to decide whether
        // the request may have taken effect.
        request.sends -= refusal.isWithoutEffect() ? 1 : 0;
        order.postpone(request);
        // A rate-limited request normally goes into its pacing queue, which then slows down. The exceptions get their
        // own retry timer below: a storage call, which has no fixed rate, and a request of otherPace that the per-user
        // work limit has refused, because otherPace also serves releases and confirmations, which that never refuses.
        if (refusal.isRateLimited()) {
            refusals.onRefused(scheduler.loop().nowMillis());
        }
        boolean hasOwnTimer = pace == storagePace || (pace == otherPace && refusal.isOverAllowance());
        if (pace != null && refusal.isRateLimited() && !hasOwnTimer) {
            pace.onRefused(request);
            return;
        }
        scheduler.loop().schedule(backoffMillis(refusal), () -> transmit(request));
        boolean isUnreachable =
                refusal.code() == LocksException.UNAVAILABLE && refusal.detail().isEmpty();
        request.unavailableReplies = isUnreachable ? request.unavailableReplies + 1 : 0;
        if (request.unavailableReplies >= UNAVAILABLE_REPLIES_MAX) {
            connection.leaveNode("the node cannot reach any shard: " + refusal.getMessage());
        }
    }

    long backoffMillis(LocksException refusal) {
        return Math.max(BACKOFF_MILLIS, refusal.retryAfterMillis()) + scheduler.jitterMillis(BACKOFF_MILLIS);
    }

    void onDisconnected(String reason) {
        outage = reason;
        for (Request request : pending) {
            if (request.isInFlight) {
                order.onReplyLost(request);
            }
            request.isInFlight = false;
            request.unavailableReplies = 0;
        }
    }

    /**
     * Explains what keeps a request from being answered, or returns null if a reply may be on its way. If {@code request} is null, checks
     * only that there is a connection.
     */
    @Nullable
    LocksException outageOf(@Nullable Request request) {
        if (outage != null) {
            return new LocksException("acquireLock", LocksException.UNAVAILABLE, outage, "");
        }
        if (request == null || request.isInFlight || request.isDone()) {
            return null;
        }
        String reason = "the request was still queued because of the service's rate limit";
        return request.undecided == null
                ? new LocksException(request.operation, LocksException.RATE_LIMITED, reason, "")
                : request.undecided;
    }

    /** Completes when the pending requests that a logout must not overtake have ended, whatever their outcome. */
    CompletableFuture<?> afterChanges() {
        CompletableFuture<?>[] changes = pending.stream()
                .filter(request -> request.isCommitOrHandOver() || order.delaysLogout(request))
                .toArray(CompletableFuture[]::new);
        // The last step is a task of its own, so that the releases that have waited for these requests leave first.
        return changes.length == 0
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.allOf(changes).handleAsync((_, _) -> true, scheduler.loop()::execute);
    }

    /** Must come before anything is sent on the new connection. */
    void onLogin(Frame reply) {
        node = NodeAbilities.of(reply);
    }

    void onConnected() {
        outage = null;
        overdue.clear();
        List.of(acquirePace, otherPace, storagePace).forEach(RequestPace::onConnected);
        all().stream().filter(request -> !request.isRetried).forEach(this::forget);
        all().forEach(this::transmit);
    }

    /** Fails the requests that may have had their effect in the previous session: the new one cannot deduplicate them. */
    void onNewSession() {
        for (Request request : all()) {
            if (request.wasSent() && !REPEATABLE.contains(request.operation)) {
                fail(request, "the session ended");
            }
            request.sends = 0;
        }
    }

    /**
     * Fails the longest sent request, after the service has closed the connection because a frame was too large. Resending that request
     * would close the next connection too. This happens with a node that does not state its limit.
     */
    void failLongest(String reason) {
        all().stream()
                .filter(Request::wasSent)
                .max(Comparator.comparingInt(request -> request.text.length()))
                .ifPresent(request -> fail(request, reason));
    }

    /** Fails all pending and future requests. Called when the client will never connect again. */
    void end(LocksException reason) {
        endReason = reason;
        for (Request request : all()) {
            forget(request);
            request.completeExceptionally(reason);
        }
    }

    /** Stops resending the request, and ignores its reply. The request's future is not completed, unless it has succeeded before. */
    void forget(Request request) {
        pending.remove(request);
        byId.remove(request.id);
        order.remove(request);
        RequestPace pace = paceOf(request);
        if (pace != null && !overdue.containsKey(request.id)) {
            pace.onEnded(request);
        }
        if (request.earlySuccess != null) {
            request.complete(request.earlySuccess);
        }
    }

    private void fail(Request request, String reason) {
        forget(request);
        int code = request.wasSent() ? LocksException.OUTCOME_UNKNOWN : LocksException.UNAVAILABLE;
        LocksException failure = new LocksException(request.operation, code, reason, "");
        // Report the last refusal, unless it claims that nothing changed while another attempt may have taken effect.
        LocksException refusal = request.undecided;
        boolean isRefusalTrue = refusal != null && !(request.wasSent() && refusal.isWithoutEffect());
        request.completeExceptionally(isRefusalTrue ? refusal : failure);
    }

    /** A copy, because a request that completes may start others. */
    private List<Request> all() {
        return List.copyOf(pending);
    }
}
