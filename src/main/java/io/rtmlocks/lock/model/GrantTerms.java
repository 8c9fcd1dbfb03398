// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.version.Since;
import org.jspecify.annotations.Nullable;

/**
 * The terms that a client asks for when it acquires a lock. They stay with the waiter and the owner.
 *
 * @param isShared whether others may own the lock at the same time
 * @param maxHoldSeconds how long the session may keep the lock; 0 for no other limit than that of the lock
 * @param withWaiters whether the owner is told who waits for the lock
 * @param keepSeconds how long after the grant the lock belongs to the user, even if the session ends; see {@code Keep}
 * @param minHoldSeconds how long after the grant the lock stays taken, even if it is released earlier
 * @param note a text of the owner for all who see the lock; null to leave it as it is
 * @param keepsTimes whether a renewal leaves the maximum hold time and the keep period running instead of restarting them
 * @param profile from the login token; null for none
 * @param lease null unless the grant is part of a lease
 */
public record GrantTerms(
        boolean isShared,
        long maxHoldSeconds,
        boolean withWaiters,
        @Since(13) long keepSeconds,
        @Since(13) long minHoldSeconds,
        @Since(13) @Nullable String note,
        @Since(15) boolean keepsTimes,
        @Since(15) @Nullable Profile profile,
        @Since(15) @Nullable Lease lease) {

    /** The terms of a request that names none. */
    public static final GrantTerms DEFAULT = new GrantTerms(false, 0, false, 0, 0, null);

    /** Terms that a table of an earlier format understands as well. */
    public GrantTerms(
            boolean isShared,
            long maxHoldSeconds,
            boolean withWaiters,
            long keepSeconds,
            long minHoldSeconds,
            @Nullable String note) {
        this(isShared, maxHoldSeconds, withWaiters, keepSeconds, minHoldSeconds, note, false, null, null);
    }

    public GrantTerms withProfile(Profile newProfile) {
        return new GrantTerms(
                isShared,
                maxHoldSeconds,
                withWaiters,
                keepSeconds,
                minHoldSeconds,
                note,
                keepsTimes,
                newProfile,
                lease);
    }

    /** The terms of a lease that lasts for this time. */
    public GrantTerms asLease(long seconds, @Nullable Lease newLease) {
        return new GrantTerms(isShared, seconds, false, 0, 0, note, false, profile, newLease);
    }

    /** The terms of a lease that has ended, and leaves its lock to the user for this time. */
    public GrantTerms asKept(long seconds) {
        return new GrantTerms(isShared, 0, false, seconds, 0, note, false, profile, null);
    }

    /** The terms of an owner that acquires the lock again, or of the user's next session. */
    public GrantTerms renewed(GrantTerms latest, boolean timesGoOn) {
        boolean keepsHold = timesGoOn || latest.maxHoldSeconds == 0;
        boolean keepsKeep = timesGoOn || !latest.outlivesSession();
        return new GrantTerms(
                isShared,
                keepsHold ? maxHoldSeconds : latest.maxHoldSeconds,
                withWaiters || latest.withWaiters,
                keepsKeep ? keepSeconds : latest.keepSeconds,
                keepsKeep ? minHoldSeconds : latest.minHoldSeconds,
                latest.note == null ? note : latest.note,
                latest.keepsTimes,
                latest.profile,
                lease);
    }

    /** For how long the lock stays taken without a session that is online, as a lease or a kept lock; 0 for other grants. */
    public long secondsWithoutSession() {
        return lease == null ? Math.max(keepSeconds, minHoldSeconds) : maxHoldSeconds;
    }

    boolean outlivesSession() {
        return keepSeconds > 0 || minHoldSeconds > 0;
    }

    /** The terms of a grant that its session has left: no client is there to get {@code LOCK_WANTED}. */
    public GrantTerms withoutWaiters() {
        return new GrantTerms(
                isShared, maxHoldSeconds, false, keepSeconds, minHoldSeconds, note, keepsTimes, profile, lease);
    }
}
