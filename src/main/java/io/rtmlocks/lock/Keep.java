// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static java.util.concurrent.TimeUnit.SECONDS;

import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.LockEvent;
import org.jspecify.annotations.Nullable;

/**
 * The time for which a lock stays taken after its session has left it: for the user ({@code keepSeconds}), whose next session goes on with
 * it, or for nobody ({@code minHoldSeconds}). The time counts from the grant.
 *
 * <pre>
 * the lock  | input                                  | next      | effects
 * ----------+----------------------------------------+-----------+-----------------------------------------------------
 * OWNED     | its time has passed                    | OWNED     | (the lock is like any other)
 * OWNED     | the session logs out                   | KEPT      | RELEASED (LOGOUT), which names the owner as before
 * OWNED     | the ttl passes, kept for the user      | KEPT      | LOCK_LOST, EXPIRED (OFFLINE), which names it as well
 * OWNED     | release, kept for nobody               | KEPT      | reply, RELEASED, which names it as well
 * KEPT      | a session of the user acquires it or   | OWNED     | reply, ACQUIRED; it is kept until the same time
 *           |   waits for it, kept for the user      |           |
 * KEPT      | a session of the user releases it,     | FREE      | reply, RELEASED, grant next
 *           |   kept for the user                    |           |
 * KEPT      | its time has passed                    | FREE      | EXPIRED (OFFLINE), grant next
 * any       | revoke, remove, take over, or the time | as in     |
 *           |   to hold has passed                   |   Lock    |
 * ----------+----------------------------------------+-----------+-----------------------------------------------------
 * </pre>
 *
 * Nobody keeps a lock that another user takes over, or that the owner releases to a waiting user.
 */
final class Keep {

    private final Grant grant;

    /** Whether the next session of the user has the lock before all others; else nobody has it. */
    final boolean isForUser;

    /** Null when the time has passed. */
    @Nullable
    Deadline end;

    Keep(Grant grant, boolean isForUser) {
        this.grant = grant;
        this.isForUser = isForUser;
    }

    /** @return null for a grant that ends with its session, as nearly all do */
    static @Nullable Keep of(Grant grant, GrantTerms terms, ApplyContext context) {
        long seconds = context.limits.keepSecondsOf(terms);
        if (seconds == 0 || grant.terms.isShared()) {
            return null;
        }
        Keep keep = new Keep(grant, terms.keepSeconds() > 0);
        keep.end = context.scheduleAfter(SECONDS.toMillis(seconds), keep.endAction());
        return keep;
    }

    /** The same for the next session of the user, until the same time. */
    Keep passTo(Grant next, ApplyContext context) {
        Keep keep = new Keep(next, isForUser);
        keep.end = end == null ? null : context.deadlines.schedule(end.dueMillis(), keep.endAction());
        return keep;
    }

    Deadline.Action endAction() {
        return new Deadline.Action(grant.lock, context -> {
            end = null;
            if (grant.isKept()) {
                grant.lock.expire(grant, LockEvent.Cause.OFFLINE, context);
            }
        });
    }

    /** Whether the lock stays with the owner when its session loses it for this reason. */
    boolean outlasts(LockEvent.Cause cause, ApplyContext context) {
        return end != null
                && end.dueMillis() > context.moment.monotonicMillis()
                && (grant.lock.takeOver == null || grant.lock.takeOver.isOwn)
                && (cause == LockEvent.Cause.LOGOUT
                        || cause == (isForUser ? LockEvent.Cause.OFFLINE : LockEvent.Cause.RELEASED));
    }

    /** @return for how long from now, 0 when the time has passed; not beyond the longest time to hold */
    long leftMillis(long nowMillis) {
        return end == null ? 0 : Math.max(1, Math.min(end.dueMillis() - nowMillis, grant.holdLeftMillis(nowMillis)));
    }
}
