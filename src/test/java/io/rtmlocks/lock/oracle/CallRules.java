// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StampedReply;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls of the HTTP API: their attempts, and the answer to a repeated call, which takes effect once. */
final class CallRules {

    private final Oracle oracle;
    private final Model model;

    CallRules(Oracle oracle, Model model) {
        this.oracle = oracle;
        this.model = model;
    }

    void executeCall(Command.ClientRequest client, Call call, RequestRules.Action action) {
        ModelSession known = model.findSession(model.caller().sessionId());
        ModelCall finished = findCall(model.caller().sessionId());
        ModelSession here = new ModelSession();
        here.id = model.caller().sessionId();
        here.userId = call.userId();
        here.gateway = call.gateway();
        here.online = true;
        long id = model.caller().requestId();
        Request request = client.request();
        Rejection.Cause noRoom = oracle.room.refusalOf(request, here);
        boolean isRetry = finished != null ? finished.requestId() == id : known != null && known.callRequestId == id;
        if (client.isForbidden() && (client.isReadOnly() || !isRetry)) {
            oracle.replies.reject(here, request, Rejection.Kind.FORBIDDEN, null, null);
        } else if (client.isReadOnly()) {
            action.run(here);
        } else if (finished != null ? finished.requestId() != id : known != null && known.callRequestId != id) {
            oracle.replies.sendReply(
                    here, id, new StampedReply(model.moment.utcMillis(), RequestRules.reusedIdReply(request)));
        } else if (!model.waitersOf(known).isEmpty()) {
            beginAttempt(known, call);
            if (client.isForbidden()) {
                oracle.waiting.forbid(known, new Command.WaitForbidden(client.caller(), request.channel(), "", false));
            }
        } else if (finished != null || known != null) {
            oracle.replies.sendReply(
                    here, id, new StampedReply(model.moment.utcMillis(), repeated(request, finished, known)));
        } else if (oracle.pause.refuses(request, here)) {
            oracle.pause.refuse();
        } else if (isCallBlocked(call) || isTakerBanned(request)) {
            oracle.replies.reject(here, request, Rejection.Kind.FORBIDDEN, null, null);
        } else if (noRoom != null) {
            oracle.replies.reject(here, request, Rejection.Kind.FAILED, noRoom, null);
        } else if (!oracle.records.admits(call, request)) {
            oracle.replies.reject(here, request, Rejection.Kind.FAILED, Rejection.Cause.KEYS_FULL, null);
        } else {
            here.epoch = model.caller().epoch();
            here.callRequestId = id;
            here.callRetentionMillis = call.retentionMillis();
            here.senderId = CallRecordRules.senderOf(call, request);
            model.sessions.add(here);
            action.run(here);
        }
        model.cachedReplies.removeIf(each -> each.session() == here);
    }

    private boolean isCallBlocked(Call call) {
        return model.blocks.stream()
                .filter(block -> block.userId().equals(call.userId())
                        && block.tokens() != null
                        && block.endMillis() > model.moment.utcMillis())
                .anyMatch(block -> block.stampMillis() > call.blockStampMillis()
                        || block.tokens().allUntilMillis() > model.moment.utcMillis());
    }

    private boolean isTakerBanned(Request request) {
        return request instanceof Request.AcquireLock acquire
                && isCallBlocked(new Call(acquire.terms().lease().takenBy(), "", 1, Long.MAX_VALUE));
    }

    private void beginAttempt(ModelSession session, Call call) {
        boolean wasAway = !session.online;
        if (!wasAway && session.epoch != model.caller().epoch()) {
            session.otherAttempts.removeIf(
                    other -> other.epoch() == model.caller().epoch());
            session.otherAttempts.add(new Call.Attempt(session.gateway, session.epoch));
        }
        session.online = true;
        session.epoch = model.caller().epoch();
        session.gateway = call.gateway();
        session.callRetentionMillis = call.retentionMillis();
        if (wasAway) {
            oracle.sessions.resumeWaits(session);
        }
    }

    /** The retry of a request that got or extended a lease learns whether the lease still holds. */
    private Reply repeated(Request request, @Nullable ModelCall finished, @Nullable ModelSession session) {
        if (finished != null && finished.reply() != null && !(finished.reply() instanceof Lease.View)) {
            return finished.reply();
        }
        List<ModelHolder> grants = request instanceof Request.OfLease named
                ? oracle.leases.holdersOfLease(request.channel(), named.leaseId())
                : model.holdersOf(session);
        return !grants.isEmpty() && grants.size() == grants.get(0).lease.lockCount()
                ? oracle.leases.leaseView(grants)
                : oracle.leases.leaseGone(request, grants);
    }

    void replyToCall(ModelSession session, long id, Reply reply) {
        Stream.concat(Stream.of(session.gateway), session.otherAttempts.stream().map(Call.Attempt::gateway))
                .distinct()
                .forEach(gateway -> model.effects.add(new Effect.Replied(
                        gateway,
                        session.id,
                        id,
                        oracle.replies.isDeferred(session, id),
                        new StampedReply(model.moment.utcMillis(), reply),
                        oracle.replies.subjectOf(session, id, reply))));
        oracle.sessions.goOffline(session);
        if (reply instanceof Lease.View view && !model.holdersOf(session).isEmpty()) {
            session.lease = new ModelLease(view.channel(), view.lease().id());
        } else {
            oracle.records.rememberReply(session, id, reply);
        }
    }

    void endCalls() {
        oracle.records.rememberEndedLeases();
        for (ModelSession session : List.copyOf(model.sessions)) {
            if (session.callRetentionMillis > 0
                    && model.waitersOf(session).isEmpty()
                    && model.holders.stream().noneMatch(holder -> holder.session == session)) {
                oracle.sessions.removeSession(session);
            }
        }
    }

    private @Nullable ModelCall findCall(String id) {
        return oracle.records
                .known()
                .filter(call -> call.id().equals(id))
                .findFirst()
                .orElse(null);
    }
}
