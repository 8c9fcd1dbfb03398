// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.Revocation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests for an existing lease, and how a lock passes from a user to a lease and back. */
final class LeaseRules {

    private final Oracle oracle;
    private final Model model;

    LeaseRules(Oracle oracle, Model model) {
        this.oracle = oracle;
        this.model = model;
    }

    void onLease(ModelSession session, Request.OfLease request) {
        List<ModelHolder> grants = holdersOfLease(request.channel(), request.leaseId());
        boolean isIntact =
                !grants.isEmpty() && grants.size() == grants.get(0).lease.lockCount();
        if (request instanceof Lease.Get && !grants.isEmpty()) {
            oracle.replies.reply(session, request, leaseView(grants));
        } else if (request instanceof Lease.End end && !grants.isEmpty()) {
            oracle.replies.reply(session, request, new Reply.LocksReleased(request.channel()));
            grants.forEach(own -> endLease(own, end.keepSeconds(), session));
        } else if (request instanceof Lease.Extend extend && isIntact) {
            extendLease(session, extend, grants);
        } else if (request instanceof Lease.Finish && isIntact) {
            long leftMillis = grants.stream()
                    .mapToLong(oracle.grantTimes::endsInMillis)
                    .min()
                    .orElseThrow();
            oracle.records.beforeCommit(session, leftMillis);
            oracle.releasing.commit(session, request, grants);
            model.committed = model.holders.contains(grants.get(0)) ? null : grants.get(0).session;
        } else {
            oracle.replies.reply(session, request, leaseGone(request, grants));
        }
    }

    private void extendLease(ModelSession session, Lease.Extend extend, List<ModelHolder> grants) {
        List<ModelHolder> tooShort = grants.stream()
                .filter(own -> oracle.grantTimes.leaseLeftMillis(own) < extend.seconds() * Model.MILLIS_PER_SECOND)
                .toList();
        ModelLock limited = Model.first(
                tooShort.stream()
                        .filter(own -> model.hasTimer("end", own)
                                && model.leftMillis("end", own) <= model.leftMillis("lease", own))
                        .map(own -> own.lock)
                        .toList(),
                lock -> !oracle.grantTimes.isRenewable(lock));
        if (limited != null) {
            oracle.replies.reject(
                    session,
                    extend,
                    Rejection.Kind.NOT_ACQUIRED,
                    Rejection.Cause.DEADLINE,
                    oracle.replies.currentOwner(limited));
            return;
        }
        for (ModelHolder own : tooShort) {
            long endMillis = model.moment.monotonicMillis()
                    + oracle.grantTimes.leaseMillis(extend.seconds() * Model.MILLIS_PER_SECOND);
            model.timers.replaceAll(
                    timer -> timer.subject() == own && timer.kind().equals("lease") && timer.dueMillis() < endMillis
                            ? new Timer(endMillis, timer.serial(), timer.kind(), own)
                            : timer);
            if (oracle.grantTimes.isRenewable(own.lock)) {
                oracle.grantTimes.startHold(
                        own, Math.max(GrantTimeRules.holdMillis(own), model.leftMillis("end", own)));
            }
        }
        oracle.replies.reply(session, extend, leaseView(grants));
    }

    private void endLease(ModelHolder own, long seconds, ModelSession caller) {
        if (seconds == 0 || own.isShared || own.lock.takeOver != null) {
            oracle.releasing.release(own);
            return;
        }
        model.onGrantEnded(own);
        own.isLeft = true;
        own.lease = null;
        model.cancelTimer("lease", own);
        oracle.grantTimes.startHold(
                own, Math.min(GrantTimeRules.holdMillis(own), Math.max(0, model.leftMillis("end", own))));
        oracle.grantTimes.restartKeep(own, new GrantTerms(false, 0, false, seconds, 0, null, false, null, null));
        oracle.grants.leave(own, LockEvent.Type.KEPT, null, caller.userId);
    }

    List<ModelHolder> holdersOfLease(ChannelKey channel, String leaseId) {
        return model.holders.stream()
                .filter(holder -> holder.lease != null && holder.lease.id().equals(leaseId))
                .filter(holder -> holder.lock.channel.equals(channel))
                .toList();
    }

    Reply leaseView(List<ModelHolder> grants) {
        ModelHolder first = grants.get(0);
        return new Lease.View(
                first.lock.channel,
                first.session.userId,
                first.lease,
                model.moment.utcMillis()
                        + grants.stream()
                                .mapToLong(oracle.grantTimes::endsInMillis)
                                .min()
                                .orElseThrow(),
                grants.stream()
                        .map(each -> new Lease.Member(each.lock.name, each.fencingToken))
                        .toList());
    }

    /** It names a lease that still has locks, and says if one was committed or is no longer known. */
    Reply leaseGone(Request request, List<ModelHolder> grants) {
        boolean isCommitted = oracle.records
                .known()
                .filter(ModelCall::isCommitted)
                .anyMatch(call -> request instanceof Request.OfLease named
                        ? call.lease().equals(new ModelLease(request.channel(), named.leaseId()))
                        : call.id().equals(model.caller().sessionId()));
        boolean isUnknown = grants.isEmpty()
                && request instanceof Request.OfLease named
                && oracle.records
                        .known()
                        .noneMatch(call -> new ModelLease(request.channel(), named.leaseId()).equals(call.lease()));
        if (isUnknown) {
            return Reply.Rejected.of(
                    request, Rejection.of(Rejection.Kind.NOT_OWNER, Rejection.Cause.UNKNOWN_LEASE, ""));
        }
        Rejection.Detail detail = isCommitted
                ? new Rejection.Detail(Rejection.Cause.COMMITTED, null, null)
                : grants.isEmpty()
                        ? null
                        : new Rejection.Detail(
                                null, null, null, grants.get(0).lease.id(), 0, false, null);
        return Reply.Rejected.of(request, new Rejection(Rejection.Kind.NOT_OWNER, "", detail));
    }

    /** Who acts with these terms. */
    static String actor(ModelSession session, GrantTerms terms) {
        return terms.lease() == null ? session.userId : terms.lease().takenBy();
    }

    static boolean asksForConversion(Request.AcquireLock request) {
        Request.TakeOverTerms takeOver = request.takeOver();
        return request.terms().lease() != null && takeOver != null && takeOver.isOwn() && takeOver.noticeSeconds() == 0;
    }

    /** Whether the lease of this request may take the lock from a session or a lease of its user. */
    boolean isConverted(@Nullable ModelLock lock, ModelSession session, Request.AcquireLock request) {
        ModelHolder owner = model.owner(lock);
        return asksForConversion(request)
                && owner != null
                && !owner.isShared
                && !owner.isLeft
                && owner.session.userId.equals(session.userId)
                && (owner.lease == null || !request.terms().lease().takenBy().equals(session.userId))
                && (lock.takeOver == null || lock.takeOver.isOwn());
    }

    void convertAll(List<ModelLock> wanted, ModelSession session, Request.AcquireLock request) {
        for (ModelLock lock : wanted) {
            if (isConverted(lock, session, request)) {
                ModelHolder owner = model.owner(lock);
                model.conversion =
                        new Revocation(session.userId, request.takeOver().reason());
                oracle.events.sendLoss(owner, LockEvent.Cause.REVOKED);
                model.cancelTimer("keep", owner);
                owner.isForUser = true;
                oracle.grants.leave(owner, LockEvent.Type.RELEASED, LockEvent.Cause.REVOKED, session.userId);
                model.conversion = null;
            }
        }
    }
}
