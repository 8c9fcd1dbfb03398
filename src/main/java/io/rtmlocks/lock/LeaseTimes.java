// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.rtmlocks.version.FormatVersion;
import java.util.Objects;

/**
 * The two timers of a leased grant: the lease's own, and that of the lock's maximum hold time. The earlier one ends the grant.
 *
 * <pre>
 * input                | the lease's timer             | the lock's timer
 * ---------------------+-------------------------------+-----------------------------------------------------
 * the grant            | its seconds                   | the limit, or what the user has left of it
 * an extension         | the seconds from now at least | starts anew, if the lock is renewable and nobody waits
 * the lock's new limit |                               | starts anew, but does not end the grant earlier
 * </pre>
 *
 * <p>Neither input brings the end of a grant forward, so a lease never expires before an end that a reply has stated.
 *
 * <p>Before {@link FormatVersion#LEASE_CONVERSION} the lock's timer stands for both. Such a lease gets its own timer when one of them changes.
 */
final class LeaseTimes {

    private LeaseTimes() {}

    /** @param holdMillisMax what the user has left of the lock's limit */
    static void start(Grant grant, long holdMillisMax, ApplyContext context) {
        long holdMillis = Math.min(limitMillis(grant), holdMillisMax);
        // Nobody could be warned.
        grant.isEnding = true;
        if (context.knows(FormatVersion.LEASE_CONVERSION)) {
            grant.leaseEnd = context.scheduleAfter(leaseMillis(grant, context), grant.holdEndAction());
            setHoldEnd(grant, holdMillis, context);
        } else {
            grant.holdEnd =
                    context.scheduleAfter(Math.min(holdMillis, leaseMillis(grant, context)), grant.holdEndAction());
        }
    }

    /** Whether an extension could give the grant more time. */
    static boolean canExtend(Grant grant, ApplyContext context) {
        long nowMillis = context.moment.monotonicMillis();
        return !hasLimit(grant)
                || grant.mayRestartHold(context)
                || grant.ownLeftMillis(nowMillis) < grant.holdLeftMillis(nowMillis);
    }

    /** The grant lasts for this time from now, as far as the lock's limit allows. */
    static void extend(Grant grant, long seconds, ApplyContext context) {
        grant.setTerms(grant.terms.asLease(seconds, grant.terms.lease()));
        if (!context.knows(FormatVersion.LEASE_CONVERSION)) {
            grant.holdEnd = context.extend(grant.holdEnd, Math.min(limitMillis(grant), leaseMillis(grant, context)));
            return;
        }
        separate(grant, context);
        grant.leaseEnd = context.extend(grant.leaseEnd, leaseMillis(grant, context));
        if (!hasLimit(grant) || grant.mayRestartHold(context)) {
            restartHold(grant, grant.holdLeftMillis(context.moment.monotonicMillis()), context);
        }
    }

    static void limitChanged(Grant grant, ApplyContext context) {
        if (context.knows(FormatVersion.LEASE_CONVERSION)) {
            separate(grant, context);
            restartHold(grant, grant.ownLeftMillis(context.moment.monotonicMillis()), context);
        }
    }

    private static void separate(Grant grant, ApplyContext context) {
        if (grant.leaseEnd == null) {
            long dueMillis = Objects.requireNonNull(grant.holdEnd).dueMillis();
            grant.leaseEnd = context.deadlines.schedule(dueMillis, grant.holdEndAction());
        }
    }

    private static void restartHold(Grant grant, long millisMin, ApplyContext context) {
        setHoldEnd(grant, Math.max(limitMillis(grant), millisMin), context);
    }

    private static void setHoldEnd(Grant grant, long millis, ApplyContext context) {
        context.deadlines.cancel(grant.holdEnd);
        grant.holdEnd = hasLimit(grant) ? context.scheduleAfter(millis, grant.holdEndAction()) : null;
    }

    private static boolean hasLimit(Grant grant) {
        return grant.lock.limits.maxHoldSeconds() > 0;
    }

    private static long limitMillis(Grant grant) {
        return hasLimit(grant) ? SECONDS.toMillis(grant.lock.limits.maxHoldSeconds()) : Long.MAX_VALUE;
    }

    private static long leaseMillis(Grant grant, ApplyContext context) {
        return Math.min(SECONDS.toMillis(grant.terms.maxHoldSeconds()), context.limits.keepMillisMax());
    }
}
