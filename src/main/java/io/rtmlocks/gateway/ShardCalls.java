// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.api.Problem;
import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.gateway.PendingRequests.PendingRequest;
import io.rtmlocks.lock.Call;
import io.rtmlocks.lock.Caller;
import io.rtmlocks.lock.Command;
import io.rtmlocks.lock.Effect;
import io.rtmlocks.lock.Operation;
import io.rtmlocks.lock.Rejection;
import io.rtmlocks.lock.Reply;
import io.rtmlocks.lock.Request;
import io.rtmlocks.lock.Times;
import io.rtmlocks.time.TimerWheel;
import io.rtmlocks.wire.ErrorCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Call}s of this gateway that have no reply yet. Until it is overdue, each is sent again with every new stream to its shard.
 *
 * <pre>
 * the call ends because                   | the caller learns          | the shard is told, if it is for a lease
 * ----------------------------------------+----------------------------+-------------------------------------------
 * the shard replies                       | the reply                  |
 * a later attempt has taken over its wait | that                       |
 *   the same, but it may be earlier       | the outcome is unknown     |
 * no shard takes it, or one refuses it    | nothing has changed        |
 *   the same, after a copy was sent       | the outcome is unknown     | with a key: offline, so the wait is passed
 * no reply comes, or the node stops       | the outcome is unknown     |   over. Without: logout, which also ends a
 * the caller disconnects                  |                            |   lease that nobody will ever know of
 * </pre>
 *
 * <p>A reply does not say which attempt it answers, and one for an earlier attempt may promise a lease that has ended since. While such a
 * reply can be under way, a retry is sent behind a barrier: a {@code SessionOffline} in its own epoch, which changes nothing and which the
 * shard confirms. The retry accepts no lease before that confirmation.
 *
 * <p>Confined to the gateway's context.
 */
final class ShardCalls {

    /** Without a key only this gateway repeats a request, until its reply is late. */
    private static final long RETENTION_WITHOUT_KEY_MILLIS = 2L * Times.REPLY_MILLIS;

    private static final long RETENTION_WITH_KEY_MILLIS = 300_000;

    private final ShardSender shardSender;
    private final String address;
    private final GatewaySettings settings;
    private final TimerWheel timers;
    private final GatewayMeters meters;

    /** Attempts with the same idempotency key have the same session. */
    private final Map<String, List<Attempt>> attemptsBySession = new LinkedHashMap<>();

    private final Set<Caller> behindBarrier = new HashSet<>();
    private boolean isDraining;

    private record Attempt(
            Command.ClientRequest command,
            String senderId,
            boolean hasKey,
            PendingRequest pending,
            long receivedMillis,
            long receivedMonotonicMillis,
            Promise<Reply> reply) {

        Request request() {
            return command.request();
        }
    }

    ShardCalls(
            ShardSender shardSender,
            String address,
            GatewaySettings settings,
            TimerWheel timers,
            GatewayMeters meters) {
        this.shardSender = shardSender;
        this.address = address;
        this.settings = settings;
        this.timers = timers;
        this.meters = meters;
    }

    /** See {@link io.rtmlocks.api.Backend#call}. */
    Future<Reply> call(Caller caller, String userId, Request request, boolean hasKey, Admission.Admitted admitted) {
        if (isDraining) {
            return Future.failedFuture(
                    new Problem(ErrorCode.UNAVAILABLE, "this node is stopping: send the request to another one"));
        }
        long retentionMillis = hasKey ? RETENTION_WITH_KEY_MILLIS : RETENTION_WITHOUT_KEY_MILLIS;
        int shard = shardSender.shardOf(request.channel());
        String sessionId = caller.sessionId();
        if (promisesLease(request)
                && (attemptsBySession.containsKey(sessionId)
                        || shardSender.stream(shard).hasDepartureOf(sessionId))) {
            behindBarrier.add(caller);
            shardSender.send(shard, new Command.SessionOffline(sessionId, caller.epoch()));
        }
        long blockMillis = shardSender.sendBlockOf(userId, shard);
        Call call = new Call(userId, address, retentionMillis, blockMillis);
        Attempt attempt = new Attempt(
                new Command.ClientRequest(caller, request, call),
                admitted.userId(),
                hasKey,
                new PendingRequest(caller.requestId(), request, false, meters.nowNanos()),
                timers.millis(),
                timers.monotonicMillis(),
                Promise.promise());
        attempt.pending.onAdmitted(admitted);
        attemptsBySession.computeIfAbsent(sessionId, id -> new ArrayList<>(1)).add(attempt);
        shardSender.send(attempt.command, attempt.pending);
        return attempt.reply.future();
    }

    /** Whether the request takes a lease or extends one. */
    private static boolean promisesLease(Request request) {
        return request.operation() == Operation.ACQUIRE_LOCK;
    }

    private List<Attempt> find(String sessionId, Predicate<Caller> isMeant) {
        List<Attempt> attempts = attemptsBySession.get(sessionId);
        return attempts == null
                ? List.of()
                : attempts.stream()
                        .filter(each -> isMeant.test(each.command.caller()))
                        .toList();
    }

    /** @return the user who has sent a call; empty if it has ended */
    String userOf(String sessionId) {
        List<Attempt> attempts = attemptsBySession.get(sessionId);
        return attempts == null ? "" : attempts.get(0).senderId;
    }

    private List<Attempt> all() {
        return attemptsBySession.values().stream().flatMap(List::stream).toList();
    }

    private List<Attempt> allOf(int shard) {
        return all().stream()
                .filter(each -> shardSender.shardOf(each.request().channel()) == shard)
                .toList();
    }

    // Messages of shards

    /**
     * No reply of the former stream is accepted any more, so none needs a barrier. Timeouts leave out the pauses of this process, but
     * the shard goes on forgetting calls during them, and would execute an overdue one again.
     */
    void onStreamStarted(int shard) {
        for (Attempt attempt : allOf(shard)) {
            behindBarrier.remove(attempt.command.caller());
            if (isOverdue(attempt, timers.monotonicMillis() - attempt.receivedMonotonicMillis)) {
                giveUp(attempt, "the request timed out");
            } else {
                shardSender.send(attempt.command, attempt.pending);
            }
        }
    }

    void onOfflineApplied(Effect.OfflineApplied effect) {
        find(effect.sessionId(), caller -> caller.epoch() == effect.epoch())
                .forEach(attempt -> behindBarrier.remove(attempt.command.caller()));
    }

    void onRefused(CommandBatch.Refused refused) {
        allOf(refused.shard())
                .forEach(attempt -> attempt.pending.onRefused(refused.stream(), refused.sequenceNumber()));
    }

    void onReplied(Effect.Replied effect) {
        if (!attemptsBySession.containsKey(effect.sessionId())) {
            return;
        }
        Reply reply = effect.stampedReply().reply();
        Rejection rejection = reply.rejection();
        if (rejection != null) {
            meters.limits().onRejected(rejection, userOf(effect.sessionId()));
        }
        Rejection.Cause cause = rejection == null || rejection.detail() == null
                ? null
                : rejection.detail().cause();
        if (rejection != null && (cause == Rejection.Cause.STATE_FULL || cause == Rejection.Cause.SHARE_FULL)) {
            onNotApplied(effect.sessionId(), effect.requestId(), rejection.reason(), cause.name());
            return;
        }
        Predicate<Caller> isAnswered = caller ->
                caller.requestId() == effect.requestId() && (rejection != null || !behindBarrier.contains(caller));
        for (Attempt attempt : find(effect.sessionId(), isAnswered)) {
            if (!attempt.request().mayWait()) {
                meters.recordLatency(
                        attempt.request().operation(), meters.nowNanos() - attempt.pending.receivedNanos());
            }
            remove(attempt, rejection == null ? null : ErrorCode.of(rejection.kind()));
            attempt.reply.complete(reply);
        }
    }

    /** Unless this gateway got the other attempt later, that one may be an abandoned one that was delayed, and nobody else listens. */
    void onTakenOver(Effect.SessionTakenOver effect) {
        List<Attempt> both = find(
                effect.sessionId(), caller -> caller.epoch() == effect.epoch() || caller.epoch() == effect.newEpoch());
        String waits = " request with the same Idempotency-Key waits in the place of this one";
        for (Attempt attempt : find(effect.sessionId(), caller -> caller.epoch() == effect.epoch())) {
            boolean isEarlier = both.indexOf(attempt) < both.size() - 1;
            fail(
                    attempt,
                    isEarlier
                            ? new Problem(ErrorCode.ALREADY_WAITING, "a later" + waits)
                            : new Problem(
                                    ErrorCode.OUTCOME_UNKNOWN,
                                    "another" + waits + ": send it again to learn the outcome"));
        }
    }

    /** The latest copy of a request was not applied. */
    void onNotApplied(String sessionId, long requestId, String reason, @Nullable String cause) {
        List<Attempt> attempts = find(sessionId, caller -> caller.requestId() == requestId);
        attempts.forEach(
                attempt -> giveUp(attempt, attempts.size() > 1 || attempt.pending.isPossiblyApplied(), reason, cause));
    }

    /** The shard cannot take the call yet, and has applied no earlier copy. */
    void onNotSent(Caller caller, String reason, @Nullable String cause) {
        find(caller.sessionId(), caller::equals).forEach(attempt -> giveUp(attempt, false, reason, cause));
    }

    // Ends without a reply

    void abandon(Caller abandoned) {
        find(abandoned.sessionId(), abandoned::equals).forEach(attempt -> giveUp(attempt, "the connection is closed"));
    }

    /** Requests that do not wait still get their replies. */
    void drain() {
        isDraining = true;
        all().stream()
                .filter(attempt -> attempt.request().mayWait())
                .forEach(attempt -> giveUp(attempt, "this node is stopping"));
    }

    /** Called periodically. */
    void failLateCalls(long nowMillis) {
        for (Attempt attempt : all()) {
            long ageMillis = nowMillis - attempt.receivedMillis;
            boolean isUndelivered = attempt.pending.isSurelyNotApplied()
                    && (ageMillis >= settings.deliveryTimeoutMs()
                            || shardSender.streamOf(attempt.request().channel()).isLeaderLost(nowMillis));
            if (isUndelivered) {
                giveUp(attempt, "no shard accepted the request");
            } else if (isOverdue(attempt, ageMillis)) {
                giveUp(attempt, "the request timed out");
            }
        }
    }

    private boolean isOverdue(Attempt attempt, long ageMillis) {
        long waitMillis = attempt.request() instanceof Request.AcquireLock acquire
                ? acquire.waiting().timeoutMillis()
                : 0;
        return ageMillis >= waitMillis + settings.replyTimeoutMs();
    }

    private void giveUp(Attempt attempt, String reason) {
        boolean isUnknown = !attempt.pending.isSurelyNotApplied();
        giveUp(attempt, isUnknown, reason + (isUnknown ? "" : ", and nothing changed: send it again"), null);
    }

    private void giveUp(Attempt attempt, boolean isPossiblyApplied, String reason, @Nullable String cause) {
        boolean isUnknown = isPossiblyApplied && !attempt.command.isReadOnly();
        boolean needsDeparture =
                attempt.hasKey ? promisesLease(attempt.request()) : attempt.request() instanceof Request.AcquireLock;
        if (isUnknown && needsDeparture) {
            Caller caller = attempt.command.caller();
            shardSender.announceDeparture(
                    attempt.request().channel(),
                    caller,
                    attempt.hasKey
                            ? new Command.SessionOffline(caller.sessionId(), caller.epoch())
                            : new Command.SessionLogout(caller.sessionId(), caller.epoch()));
        }
        ErrorCode code = isUnknown ? ErrorCode.OUTCOME_UNKNOWN : ErrorCode.UNAVAILABLE;
        String detail =
                isUnknown ? reason + ". It may have been applied: send it again with the same Idempotency-Key" : reason;
        fail(attempt, cause == null ? new Problem(code, detail) : new Problem(code, detail, cause));
    }

    private void fail(Attempt attempt, Problem problem) {
        remove(attempt, problem.code());
        attempt.reply.tryFail(problem);
    }

    private void remove(Attempt attempt, @Nullable ErrorCode error) {
        attempt.pending.onReply();
        behindBarrier.remove(attempt.command.caller());
        attemptsBySession.computeIfPresent(attempt.command.sessionId(), (id, attempts) -> {
            attempts.remove(attempt);
            return attempts.isEmpty() ? null : attempts;
        });
        meters.countReply(attempt.request().operation(), error);
    }
}
