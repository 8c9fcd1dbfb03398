// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.version;

import java.lang.reflect.AnnotatedElement;

/**
 * The version of the commands, effects, snapshots and messages that a node knows. Each release with a new one of them has a higher version.
 *
 * <p>Nodes of several versions share a cluster while it is upgraded. A node writes to another one in the version that both know. A shard
 * uses what is new only when every node of the cluster knows it: its leader records that version in the log, and it never falls again.
 */
public final class FormatVersion {

    /**
     * The format of this build. It equals the last released format, which is frozen, until a change opens the next one by adding 1 here.
     * {@code src/test/resources/wire/released-formats.txt} lists the released formats; add-a-field.md explains the steps.
     */
    public static final int CURRENT = 19;

    /**
     * The format before {@link #CURRENT}, and the oldest that shares a cluster with this build. A leader raises an older table to it before
     * it serves, so only the table itself and its log need to know earlier formats.
     */
    public static final int PREVIOUS = 18;

    /** What an operator does about an older format. */
    public static final String UPGRADE_ROUTE = "a rolling upgrade starts from format " + PREVIOUS
            + " (release 1.1.0): upgrade all nodes to that format first, or stop all nodes and upgrade them together";

    /** The oldest version that can stand in the header of a message or a stored record. */
    public static final int OLDEST = 11;

    /**
     * The version since which a table grants locks at the end of a command, and states what clients and gateways had to infer: the mode
     * and the end of a grant, the acquire that made it, which grants a session has, and which waits its rights allow.
     */
    public static final int EXPLICIT_GRANTS = 14;

    /** The version since which a grant names the one before it, and an acquire may carry a profile or leave the times of a grant alone. */
    public static final int GRANT_HISTORY = 15;

    /** The version since which a table notes who created a lock, and has a budget of bytes. */
    public static final int STATE_BUDGET = 15;

    /** The version since which a table keeps a journal, and a hold outlasts the grant with which it began. */
    public static final int JOURNAL = 15;

    /** The version since which a release is not executed again after its reply has been dropped to save memory. */
    public static final int RELEASES_ONCE = 16;

    /** The version since which a sign-out also ends the leases that the user has taken for others. */
    public static final int TAKER_EVICTION = 16;

    /** The version since which a table keeps a small record of each finished call, and all attempts of a call share its wait. */
    public static final int CALL_RECORDS = 16;

    /** The version since which a lease has a timer of its own, and locks pass between a user's sessions and leases. */
    public static final int LEASE_CONVERSION = 16;

    /** The version since which a temporary lock stays temporary when its holder acquires it again. */
    public static final int TEMPORARY_RENEWAL = 17;

    /** The version since which a table does not execute a skipped request whose id is among those of dropped replies. */
    public static final int STRICT_SKIPS = 18;

    /** The version since which a release to the owner's own user does not restart the maximum hold time. */
    public static final int RELEASE_TO_OWN_USER = 18;

    /** The version since which a full table lets a user renew, reclaim or lease a list of their own locks, as it does a single lock. */
    public static final int LISTS_WITHOUT_ROOM = 18;

    /** The version since which a user at {@code limits.locksPerUser} can move a lock, and reclaim a list of kept locks. */
    public static final int OWN_LOCKS_COUNT_ONCE = 18;

    /** The version since which a storage write in the name of a user can be guarded by any grant of a shared lock, not only the first. */
    public static final int SHARED_GUARDS = 19;

    private FormatVersion() {}

    /**
     * The version that added an element, 0 for one that is in every version.
     *
     * @throws IllegalArgumentException for a version above {@link #CURRENT}
     */
    public static int of(AnnotatedElement element) {
        Since since = element.getAnnotation(Since.class);
        if (since != null && since.value() > CURRENT) {
            throw new IllegalArgumentException(
                    element + " is new in version " + since.value() + ": raise FormatVersion.CURRENT");
        }
        return since == null ? 0 : since.value();
    }
}
