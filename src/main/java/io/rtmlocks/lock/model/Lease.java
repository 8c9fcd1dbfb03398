// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.lock.version.Since;
import java.util.List;

/**
 * Marks the grants of a {@link Call} as a lease. Such grants last for the time in their {@link GrantTerms}, whether or not their session is
 * online. {@code Leases} has the rules.
 *
 * @param id the id by which the backend refers to the lease, from {@link #idOf}
 * @param takenBy the backend's user, who may have taken the lease on behalf of another user
 * @param ref a text by which the backend recognizes the lease, or an empty text
 * @param lockCount how many locks the lease had at its start
 */
@Since(15)
public record Lease(String id, String takenBy, String ref, int lockCount) {

    private static final char SEPARATOR = '.';

    /**
     * A lease's id consists of its call's session id and the attempt that began the call. The session id lets the table find the lease. The
     * attempt distinguishes the lease from an earlier one that had the same idempotency key.
     */
    public static String idOf(Caller caller) {
        return caller.sessionId() + SEPARATOR + Long.toString(caller.epoch(), Character.MAX_RADIX);
    }

    public static String sessionIdOf(String leaseId) {
        return leaseId.substring(0, Math.max(0, leaseId.lastIndexOf(SEPARATOR)));
    }

    /** Reads a lease. */
    @Since(15)
    public record Get(ChannelKey channel, String leaseId) implements Request.OfLease {
        @Override
        public Operation operation() {
            return Operation.GET_LOCK;
        }
    }

    /** @param seconds the minimum time from now for which the lease lasts */
    @Since(15)
    public record Extend(ChannelKey channel, String leaseId, long seconds) implements Request.OfLease {
        @Override
        public Operation operation() {
            return Operation.ACQUIRE_LOCK;
        }
    }

    /**
     * Releases the locks that a lease still has.
     *
     * @param keepSeconds how long the locks are then kept for the user, see {@code LeaseConversion}; 0 to free them
     */
    @Since(15)
    public record End(
            ChannelKey channel, String leaseId, @Since(16) long keepSeconds) implements Request.OfLease {
        @Override
        public Operation operation() {
            return Operation.RELEASE_LOCK;
        }
    }

    /** Writes to the storage and ends the lease, in one step. This fails if the lease has lost any of its locks. */
    @Since(15)
    public record Finish(ChannelKey channel, String leaseId, Commit commit) implements Request.OfLease {
        @Override
        public Operation operation() {
            return Operation.COMMIT_LOCK;
        }
    }

    /**
     * A lease as its backend sees it.
     *
     * @param endUtcMillis the earliest end of its grants
     * @param locks the locks that the lease still has
     */
    @Since(15)
    public record View(ChannelKey channel, String owner, Lease lease, long endUtcMillis, List<Member> locks)
            implements Reply.OfLease {

        @Override
        public int cacheWeight() {
            return locks.size();
        }

        @Override
        public void describeResult(FieldWriter out) {
            out.text("id", lease.id)
                    .text("owner", owner)
                    .text("takenBy", lease.takenBy)
                    .optionalText("ref", lease.ref)
                    .flag("intact", locks.size() == lease.lockCount)
                    .number("expiresAt", endUtcMillis)
                    .list("locks", locks);
        }
    }

    /** One grant of a lease. */
    @Since(15)
    public record Member(String lockName, long fencingToken) implements Described {
        @Override
        public void describe(FieldWriter out) {
            out.text("lockName", lockName).number("fencingToken", fencingToken);
        }
    }
}
