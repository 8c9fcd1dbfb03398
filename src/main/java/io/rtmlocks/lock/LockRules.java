// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import org.jspecify.annotations.Nullable;

/**
 * The decisions on which the guarantees of the table rest.
 *
 * <p>Not final: the fault injection tests override each of them and check that the invariants detect the fault.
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
     * A request gets a lock that has room, unless an online waiter is ahead of it. It may overtake a waiter that also needs another lock
     * which the requesting session owns. A request also gets a lock that is kept for its user.
     */
    boolean isAvailable(Lock lock, Session session, boolean isShared) {
        if (!lock.hasRoom(isShared)) {
            return lock.grants.keptFor(session, isShared) != null;
        }
        Waiter next = nextWaiter(lock.queue);
        return next == null || next.session == session || next.isBlockedBy(session);
    }

    /** The ttl runs only while the owner is offline or has unsubscribed from the channel. */
    boolean isTtlRunning(Session owner, boolean ownerLeftChannel) {
        return !owner.online || ownerLeftChannel;
    }

    /** A session may send requests only while it is online, and only in its current epoch. */
    boolean canRequest(@Nullable Session session, long epoch) {
        return session != null && session.online && session.epoch == epoch;
    }
}
