// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.lock.version.Since;
import org.jspecify.annotations.Nullable;

/**
 * The terms that a client asks for when it acquires a lock. They are stored with the waiter, and then with the grant.
 *
 * @param isShared whether others may own the lock at the same time
 * @param maxHoldSeconds how long the session may keep the lock; 0 if only the lock's own limit applies
 * @param withWaiters whether the owner is told who is waiting for the lock
 * @param keepSeconds how long after the grant the lock belongs to the user, even if the session ends; see {@code Keep}
 * @param minHoldSeconds how long after the grant the lock stays taken, even if it is released earlier
 * @param note the owner's note for everybody who can see the lock; null to leave the note unchanged
 * @param keepsTimes whether a renewal leaves the maximum hold time and the keep period running instead of restarting them
 * @param profile the profile from the login token; null for none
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

    /** The terms for a lock that is kept for the user for this time, after its lease has ended. */
    public GrantTerms asKept(long seconds) {
        return new GrantTerms(isShared, 0, false, seconds, 0, note, false, profile, null);
    }

    /**
     * The terms after the owner has acquired the lock again, or after another session of the user has reclaimed it.
     *
     * @param latest the terms of the new request
     * @param timesGoOn whether the maximum hold time and the keep period continue unchanged
     */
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

    boolean outlivesSession() {
        return keepSeconds > 0 || minHoldSeconds > 0;
    }

    /** The same terms without {@code LOCK_WANTED} events. This is for a kept lock, which has no client that could receive them. */
    public GrantTerms withoutWaiters() {
        return new GrantTerms(
                isShared, maxHoldSeconds, false, keepSeconds, minHoldSeconds, note, keepsTimes, profile, lease);
    }
}
