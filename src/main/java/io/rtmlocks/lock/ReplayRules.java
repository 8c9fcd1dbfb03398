// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.version.FormatVersion;

/**
 * How the formats before {@link FormatVersion#PREVIOUS} differ from today's rules. The log stores commands, and a stored command must have
 * the outcome that it had when it was first applied. These rules serve only that replay: a leader raises its table's format before it
 * serves, so <b>every method here is false for a table that serves</b>, and a reader can skip the branches that they guard.
 *
 * <p>Two larger differences have classes of their own, {@link ReplayedSettlement} and {@link ReplayedCalls}.
 *
 * @param format the format of the table
 */
record ReplayRules(int format) {

    // Before format 13

    boolean reportsNoDeadlocks() {
        return format < 13;
    }

    /** The cached replies of a session that has ended last as long as the session's record. */
    boolean keepsRepliesOfEndedSessions() {
        return format < 13;
    }

    /** The time that an offline session was promised for its return does not extend its grants and waits. */
    boolean ignoresReturnTime() {
        return format < FormatVersion.RETURN_TIME;
    }

    // Before format 14

    /** A command that is skipped leaves no record in the table. */
    boolean forgetsSkips() {
        return format < FormatVersion.RECORDED_SKIPS;
    }

    /**
     * Waiters get their locks in the middle of a command. The table does not report a grant's mode and end, the acquire that created it,
     * which grants a session has, or how a wait began.
     */
    boolean hasImplicitGrants() {
        return format < FormatVersion.EXPLICIT_GRANTS;
    }

    // Before format 15

    /** A grant does not report the fencing token of the previous one. */
    boolean forgetsPreviousTokens() {
        return format < FormatVersion.GRANT_HISTORY;
    }

    boolean forgetsCreators() {
        return format < 15;
    }

    /** The table cannot store when a hold began, so each grant is a hold of its own. */
    boolean endsHoldsWithGrants() {
        return format < FormatVersion.JOURNAL;
    }

    // Before format 16

    /** A resent release is executed again if its cached reply was dropped. */
    boolean repeatsReleases() {
        return format < 16;
    }

    /** A sign-out does not end the leases that the user has taken for others. */
    boolean sparesDelegatedLeases() {
        return format < 16;
    }

    /** An HTTP API call is a session with a cached reply and one attempt at a time, and leaves no record. */
    boolean treatsCallsAsSessions() {
        return format < 16;
    }

    /** A lease runs on the timer of the maximum hold time, and a lock cannot pass between a user's sessions and leases. */
    boolean hasNoLeaseTimers() {
        return format < 16;
    }

    // Before format 17

    /** An owner who acquires a temporary lock again without {@code create} makes it permanent. */
    boolean makesRenewedLocksPermanent() {
        return format < 17;
    }

    // Before format 18

    /** A skipped request is executed after all if the reply cache has evicted replies with ids at least as high as its own. */
    boolean executesSomeSkippedRequests() {
        return format < 18;
    }

    /** Handing a lock to another session of the same user restarts the maximum hold time. */
    boolean restartsHoldForOwnUser() {
        return format < 18;
    }

    /** A full table lets a user reclaim or lease a single lock of their own, but not a list. */
    boolean needsRoomForOwnLists() {
        return format < 18;
    }

    /** A lock that moves between a user's sessions, and a list that is reclaimed, count twice towards {@code limits.locksPerUser}. */
    boolean countsOwnLocksTwice() {
        return format < 18;
    }

    // Before format 19

    /** Only the ticket of a shared lock's oldest grant can guard a write. */
    boolean guardsByOldestGrant() {
        return format < 19;
    }

    // Before format 20

    /** A session that moves between the gateways of one node gets the same time to return as one that moves between nodes. */
    boolean waitsAfterMovesWithinNode() {
        return format < 20;
    }
}
