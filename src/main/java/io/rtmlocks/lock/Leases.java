// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static java.util.concurrent.TimeUnit.SECONDS;

import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The requests for a {@link Lease} that exists. A lease begins like any other grant, in {@link Acquisition}, and loses a lock like any
 * other owner: to its deadline, a revocation, a take-over or a removal. Its other locks stay, because the backend may be working on them.
 *
 * <pre>
 * the lease has      | get      | extend             | commit             | end
 * -------------------+----------+--------------------+--------------------+-----------------
 * all its locks      | the view | a later deadline   | see {@link Commit} | all are released
 * only some of them  | the view | rejected: ended    | rejected: ended    | these are released
 * none               | rejected: ended
 * </pre>
 *
 * <p>No request moves a deadline forward, so a lease never expires before an end that a reply has stated.
 */
final class Leases {

    private final ApplyContext context;

    Leases(ApplyContext context) {
        this.context = context;
    }

    /** @param caller gets the reply */
    void execute(Request.OfLease request, Session caller) {
        Session holder = holderOf(request);
        List<Owner> grants = grantsOf(holder, request);
        boolean needsAll = request instanceof Lease.Extend || request instanceof Lease.Finish;
        if (grants.isEmpty() || (needsAll && !isIntact(grants))) {
            context.reject(caller, ended(holder, request.channel()));
        } else if (request instanceof Lease.Extend extend) {
            extend(grants, extend.seconds(), caller);
        } else if (request instanceof Lease.Finish finish) {
            finish.commit().apply(grants, caller, context);
            // It had lost nothing before, and a lock that it has removed itself is not lost.
            grants.get(0).session.takePendingLosses();
        } else if (request instanceof Lease.End) {
            context.reply(caller, new Reply.LocksReleased(request.channel()));
            grants.forEach(
                    own -> own.lock.endOwnership(own, null, LockEvent.Cause.RELEASED, own.session.userId, context));
        } else {
            context.reply(caller, view(grants));
        }
    }

    /** A lock that limits the time to hold allows an extension only when it would allow a renewal. */
    private void extend(List<Owner> grants, long seconds, Session caller) {
        long nowMillis = context.moment.monotonicMillis();
        List<Owner> tooShort = grants.stream()
                .filter(own -> own.holdLeftMillis(nowMillis) < SECONDS.toMillis(seconds))
                .toList();
        for (Owner own : tooShort) {
            if (own.lock.limits.maxHoldSeconds() > 0 && !own.mayRestartHold(context)) {
                String reason = "the lock '" + own.lock.name() + "' has a maximum hold time, and "
                        + (own.lock.limits.isFixed() ? "is not renewable" : "others are waiting for it");
                context.reject(caller, Rejection.notAcquired(own.lock, Rejection.Cause.DEADLINE, reason));
                return;
            }
        }
        tooShort.forEach(own -> own.extendLease(seconds, context));
        context.reply(caller, view(grants));
    }

    /**
     * A reply that promises a lease must not be repeated once the lease is gone.
     *
     * @param session that of the call
     * @return the reply for a retry of the request
     */
    StampedReply repeat(Request request, Session session, StampedReply first) {
        boolean isPromise =
                request.operation() == Operation.ACQUIRE_LOCK && first.reply().rejection() == null;
        if (!isPromise) {
            return first;
        }
        Session holder = request instanceof Request.OfLease ofLease ? holderOf(ofLease) : session;
        List<Owner> grants = grantsOf(holder, request);
        return context.stamp(
                isIntact(grants) ? view(grants) : Reply.Rejected.of(request, ended(holder, request.channel())));
    }

    private @Nullable Session holderOf(Request.OfLease request) {
        Session session = context.sessions.get(Lease.sessionIdOf(request.leaseId()));
        return session != null && session.isCall() ? session : null;
    }

    /** @return the grants of the lease that the request names, or that it has begun */
    private static List<Owner> grantsOf(@Nullable Session holder, Request request) {
        List<Owner> grants = holder == null ? List.of() : holder.presentGrants();
        boolean isMeant = !grants.isEmpty()
                && grants.get(0).lock.channelKey().equals(request.channel())
                && (!(request instanceof Request.OfLease named)
                        || named.leaseId().equals(leaseOf(grants).id()));
        return isMeant ? grants : List.of();
    }

    private static boolean isIntact(List<Owner> grants) {
        return !grants.isEmpty() && grants.size() == leaseOf(grants).lockCount();
    }

    private static Lease leaseOf(List<Owner> grants) {
        return Objects.requireNonNull(grants.get(0).terms.lease());
    }

    Lease.View view(List<Owner> grants) {
        Owner first = grants.get(0);
        return new Lease.View(
                first.lock.channelKey(),
                first.session.userId,
                leaseOf(grants),
                context.moment.utcMillis()
                        + grants.stream()
                                .mapToLong(own -> own.endsInMillis(context))
                                .min()
                                .orElseThrow(),
                grants.stream()
                        .map(own -> new Lease.Member(own.lock.name(), own.fencingToken))
                        .toList());
    }

    /** Names the first loss, while the table remembers it. */
    private static Rejection ended(@Nullable Session holder, ChannelKey channel) {
        List<Effect.Loss> losses = holder == null ? List.of() : holder.pendingLosses;
        String reason = losses.stream()
                .filter(loss -> loss.channel().equals(channel))
                .map(loss -> "the lease has lost the lock '" + loss.lockName() + "' (" + loss.cause() + ")")
                .findFirst()
                .orElse("the lease has ended, or the channel never had it");
        return Rejection.of(Rejection.Kind.NOT_OWNER, reason);
    }
}
