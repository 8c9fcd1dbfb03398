// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StampedReply;
import io.rtmlocks.lock.model.Subject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds replies and refusals, and sends them or keeps them for an offline session. */
final class ReplyRules {

    private final Oracle oracle;
    private final Model model;

    ReplyRules(Oracle oracle, Model model) {
        this.oracle = oracle;
        this.model = model;
    }

    void reply(ModelSession session, Request request, Reply reply) {
        if (session.callRetentionMillis > 0) {
            oracle.calls.replyToCall(session, model.caller().requestId(), reply);
            return;
        }
        StampedReply stampedReply = new StampedReply(model.moment.utcMillis(), reply);
        if (ReplyCacheRules.isDeduplicated(request.operation())) {
            oracle.replyCache.cacheReply(
                    session, model.caller().requestId(), request.operation(), request.lockName(), stampedReply);
        }
        sendReply(session, model.caller().requestId(), stampedReply);
    }

    void reply(ModelWaiter waiter, Reply reply) {
        if (waiter.session().callRetentionMillis > 0) {
            oracle.calls.replyToCall(waiter.session(), waiter.requestId(), reply);
            return;
        }
        StampedReply stampedReply = new StampedReply(model.moment.utcMillis(), reply);
        if (waiter.session().online) {
            oracle.replyCache.cacheReply(
                    waiter.session(),
                    waiter.requestId(),
                    Operation.ACQUIRE_LOCK,
                    waiter.firstLock().name,
                    stampedReply);
        }
        sendReply(waiter.session(), waiter.requestId(), stampedReply);
    }

    void sendReply(ModelSession session, long id, StampedReply stampedReply) {
        sendOrKeep(
                session,
                new Effect.Replied(
                        session.gateway,
                        session.id,
                        id,
                        isDeferred(session, id),
                        stampedReply,
                        subjectOf(session, id, stampedReply.reply())));
    }

    void sendOrKeep(ModelSession session, Effect effect) {
        if (session.online) {
            model.effects.add(effect);
        } else {
            session.pendingEffects.add(effect);
        }
    }

    Subject subjectOf(ModelSession session, long id, Reply reply) {
        return isDeferred(session, id)
                ? Subject.ofWait(reply)
                : Subject.of(((Command.ClientRequest) model.command).request());
    }

    boolean isDeferred(ModelSession session, long id) {
        return !(model.command instanceof Command.ClientRequest request)
                || !request.caller().sessionId().equals(session.id)
                || request.caller().requestId() != id;
    }

    Reply granted(ModelHolder holder, long waitedMillis) {
        return new Reply.Granted(
                holder.lock.channel,
                holder.lock.name,
                holder.session.userId,
                holder.ttlSeconds,
                holder.fencingToken,
                Math.max(0, waitedMillis),
                false,
                oracle.grantTimes.keptMillis(holder),
                holder.mode(),
                oracle.grantTimes.endsInMillis(holder),
                holder.previousToken,
                holder.lock.isFixed);
    }

    Reply granted(List<ModelHolder> granted, boolean isList, long sinceMonotonicMillis) {
        long waitedMillis = Math.max(0, model.moment.monotonicMillis() - sinceMonotonicMillis);
        ModelHolder first = granted.get(0);
        if (first.lease != null) {
            return oracle.leases.leaseView(granted);
        }
        if (!isList) {
            return granted(first, waitedMillis);
        }
        List<Reply.GrantedLock> locks = granted.stream()
                .map(each -> new Reply.GrantedLock(
                        each.lock.name,
                        each.fencingToken,
                        each.ttlSeconds,
                        oracle.grantTimes.keptMillis(each),
                        oracle.grantTimes.endsInMillis(each),
                        each.previousToken,
                        each.lock.isFixed))
                .toList();
        return new Reply.LocksGranted(first.lock.channel, first.session.userId, locks, waitedMillis, first.mode());
    }

    void reject(
            ModelSession session,
            Request request,
            Rejection.Kind kind,
            Rejection.@Nullable Cause cause,
            Rejection.@Nullable CurrentOwner currentOwner) {
        reply(
                session,
                request,
                rejectedReply(request.operation(), request.channel(), request.lockName(), kind, cause, currentOwner));
    }

    void rejectFor(
            ModelLock lock,
            ModelSession session,
            Request request,
            Rejection.Kind kind,
            Rejection.@Nullable Cause cause) {
        boolean isBusy = kind == Rejection.Kind.NOT_ACQUIRED || kind == Rejection.Kind.NOT_OWNER;
        Rejection.CurrentOwner owner = isBusy ? currentOwner(lock) : null;
        reply(session, request, rejectedReply(request.operation(), request.channel(), lock.name, kind, cause, owner));
    }

    static Reply rejectedReply(
            Operation operation,
            ChannelKey channel,
            String lock,
            Rejection.Kind kind,
            Rejection.@Nullable Cause cause,
            Rejection.@Nullable CurrentOwner currentOwner) {
        Rejection.Detail detail =
                cause == null && currentOwner == null ? null : new Rejection.Detail(cause, currentOwner, null);
        return new Reply.Rejected(operation, channel, lock, new Rejection(kind, "", detail));
    }

    Rejection.CurrentOwner currentOwner(ModelLock lock) {
        int waiters = model.queue(lock).size();
        ModelHolder owner = model.owner(lock);
        return owner == null
                ? new Rejection.CurrentOwner("", 0, waiters, null)
                : new Rejection.CurrentOwner(owner.session.userId, owner.sinceUtcMillis, waiters, owner.profile);
    }
}
