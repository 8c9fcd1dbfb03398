// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.version;

import java.lang.reflect.AnnotatedElement;

/**
 * The format version of commands, effects, snapshots and messages between nodes. A release that adds to any of these has a higher version.
 *
 * <p>During a rolling upgrade, nodes with different versions share a cluster. A node writes to another node in a version that both support.
 * A shard uses the features of a new version only once every node supports it. The shard's leader then records that version in the log, and
 * the version never decreases.
 */
public final class FormatVersion {

    /**
     * The format of this build. A released format must never change, so the first change to the format after a release adds 1 to this
     * number. {@code src/test/resources/wire/released-formats.txt} lists the released formats; add-a-field.md explains the steps.
     */
    public static final int CURRENT = 22;

    /**
     * The format before {@link #CURRENT}, and the oldest that another node of the same cluster may have. Stored data may be older still. A
     * shard's leader upgrades its lock table to at least this format before serving requests, so only the code that replays stored data
     * needs to support earlier formats.
     */
    public static final int PREVIOUS = 21;

    /** The advice in error messages about a node whose format is older than {@link #PREVIOUS}. */
    public static final String UPGRADE_ROUTE = "a rolling upgrade starts from format " + PREVIOUS
            + " (release 1.4.0): upgrade all nodes to that format first, or stop all nodes and upgrade them together";

    /** The oldest version that is accepted in the header of a message or a stored record. */
    public static final int OLDEST = 11;

    /** From this version on, sessions get {@code DEADLOCK} events. */
    public static final int DEADLOCK_EVENTS = 13;

    /** From this version on, a session's cached replies can be dropped before the session itself is forgotten. */
    public static final int REPLY_EXPIRY = 13;

    /** From this version on, a table honours the time that an offline session was promised for its return. */
    public static final int RETURN_TIME = 13;

    /** From this version on, a table records the commands that it has skipped. */
    public static final int RECORDED_SKIPS = 14;

    /**
     * From this version on, waiters get their locks at the end of a command. The table also reports facts that clients and gateways must
     * infer in earlier versions: a grant's mode and end, the acquire that created it, which grants a session has, and which waits the
     * session's rights allow.
     */
    public static final int EXPLICIT_GRANTS = 14;

    /**
     * From this version on, a grant reports the fencing token of the previous grant. An acquire may also carry the user's profile, or renew
     * a grant without restarting its time limits.
     */
    public static final int GRANT_HISTORY = 15;

    /** From this version on, a table records who created each lock, and has a memory budget. */
    public static final int STATE_BUDGET = 15;

    /** From this version on, a table keeps a journal, and a user's hold of a lock can continue over several grants. */
    public static final int JOURNAL = 15;

    /** From this version on, users can be blocked. */
    public static final int USER_BLOCKS = 15;

    /** From this version on, a resent release is not executed again, even if its cached reply has been dropped to save memory. */
    public static final int RELEASES_ONCE = 16;

    /** From this version on, a sign-out also ends the leases that the user has taken on behalf of others. */
    public static final int TAKER_EVICTION = 16;

    /**
     * From this version on, a table keeps a small record of each finished HTTP API call, and all attempts of a waiting call get its reply.
     */
    public static final int CALL_RECORDS = 16;

    /** From this version on, a lease has a timer of its own, and locks can pass between a user's sessions and leases. */
    public static final int LEASE_CONVERSION = 16;

    /** From this version on, a node forwards messages between two others that cannot reach each other. */
    public static final int RELAYS = 17;

    /** From this version on, a temporary lock stays temporary when its owner acquires it again. */
    public static final int TEMPORARY_RENEWAL = 17;

    /**
     * From this version on, a request that is skipped because it threw is never executed. In earlier versions, the table may execute the
     * request despite the skip, if the reply cache has evicted replies with ids at least as high as the request's.
     */
    public static final int STRICT_SKIPS = 18;

    /** From this version on, handing a lock over to another session of the same user does not restart the maximum hold time. */
    public static final int RELEASE_TO_OWN_USER = 18;

    /**
     * From this version on, a table that has used up its memory budget still lets a user renew, reclaim or lease a list of their own locks.
     * Earlier versions guarantee this only for a single lock.
     */
    public static final int LISTS_WITHOUT_ROOM = 18;

    /**
     * From this version on, a user who has reached {@code limits.locksPerUser} can still move a lock between their sessions, and reclaim a
     * list of kept locks.
     */
    public static final int OWN_LOCKS_COUNT_ONCE = 18;

    /** From this version on, a storage write on behalf of a user can be guarded by any grant of a shared lock, not only by the oldest. */
    public static final int SHARED_GUARDS = 19;

    /** From this version on, a session that moves between the gateways of one node gets no extra time to reconnect. */
    public static final int MOVES_WITHIN_A_NODE = 20;

    /** From this version on, a cluster has an ID, and begins only on request. */
    public static final int CLUSTER_IDS = 22;

    /** From this version on, a revocation and a removal can have a fencing token. */
    public static final int GUARDED_REVOCATIONS = 22;

    /**
     * From this version on, a retry is not executed again because its record or reply had to make room. A table refuses new calls instead
     * of evicting idempotency keys, and a full reply cache leaves a marker for the replies that it evicts.
     */
    public static final int RETRIES_ONCE = 22;

    /** From this version on, a journal keeps its entries and its webhooks' backlogs when their settings go missing. */
    public static final int RETAINED_JOURNAL = 22;

    /** From this version on, the sessions of a user that share a lock have one hold. */
    public static final int SHARED_HOLDS = 22;

    /** From this version on, the owners and waiters of a removed lock are told its {@code maxHolders}. */
    public static final int REMOVED_LIMITS = 22;

    /** From this version on, a gateway knows the current ttl of each grant, for which an owner keeps the rights that it has lost. */
    public static final int GRACE_PERIODS = 22;

    /** From this version on, a table records when each channel and lock was last used, and channels can expire. */
    public static final int LAST_USE = 22;

    /** From this version on, the user whose {@code setLock} makes a temporary lock permanent becomes its creator. */
    public static final int CREATOR_BY_SET = 22;

    /** From this version on, a gateway has a shard forget a connected session that has stopped using it. */
    public static final int FORGOTTEN_SESSIONS = 22;

    /** From this version on, unused temporary locks make room for other state, and permanent state has a limit of its own. */
    public static final int STATE_PARTS = 22;

    private FormatVersion() {}

    /**
     * Returns the version in the element's {@link Since} annotation, or 0 if the element has none and so exists in every version.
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
