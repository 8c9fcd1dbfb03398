// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import org.jspecify.annotations.Nullable;

/**
 * The basic rules of a lock: which fencing token comes next, who gets a free lock, and when the ttl runs. The guarantees of the lock table
 * depend on these rules.
 *
 * <p>The class is not final, because the fault injection tests override each rule with a wrong one, and check that the invariants detect
 * the fault.
 */
class LockRules {

    static final int TOKENS_PER_MILLI_BITS = 10;

    /** Fencing tokens only grow, even after the loss of all replicas, as long as the wall clock does not go back. */
    long nextToken(long last, long utcMillis) {
        return Math.max(last + 1, utcMillis << TOKENS_PER_MILLI_BITS);
    }

    /** Lock events of a channel are numbered without gaps. */
    long nextSeq(long last) {
        return last + 1;
    }

    /** A free lock goes to the online waiter that has waited longest. */
    @Nullable
    Waiter nextWaiter(WaitQueue queue) {
        return queue.firstOnline();
    }

    /**
     * Whether the session can have the lock now. The lock must have room, which means that it is free or can be shared, and no online
     * waiter may be ahead of the session. There are two exceptions. The session may overtake a waiter for several locks if that waiter is
     * blocked by a lock that the session owns. The session may also reclaim a lock that is {@linkplain Keep kept} for its user.
     *
     * <p>A {@linkplain Moderation moderated} lock is available only to reclaim it, or to the session that is taking it over.
     */
    boolean isAvailable(Lock lock, Session session, boolean isShared) {
        if (!lock.hasRoom(isShared)) {
            return lock.grants.keptFor(session, isShared) != null;
        }
        if (lock.limits.isModerated()) {
            return lock.takeOver != null && lock.takeOver.caller.session == session;
        }
        Waiter next = nextWaiter(lock.queue);
        return next == null || next.session == session || next.isBlockedBy(session);
    }

    /** The ttl runs only while the owner is offline or has unsubscribed from the channel. */
    boolean isTtlRunning(Session owner, boolean ownerLeftChannel) {
        return !owner.online || ownerLeftChannel;
    }

    /**
     * A session may send requests only while it is online, and only in its current epoch. The epoch increases whenever the session logs in
     * or comes back online, so late requests from an earlier connection are refused.
     */
    boolean canRequest(@Nullable Session session, long epoch) {
        return session != null && session.online && session.epoch == epoch;
    }
}
