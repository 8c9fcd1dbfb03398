// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/**
 * How long clients, nodes and locks wait for each other.
 *
 * <p>An owner that can come back should keep its lock, and one that cannot should lose it soon. That requires the four conditions below, so
 * the times are here together, and those that follow from others are derived. Clients trust only 98 % of a promised time, because clocks
 * drift. {@code TimesTest} checks the sums, with times that it measures on both clients.
 *
 * <p><b>A connection breaks.</b> The client must reconnect while it still trusts its locks. Its last acknowledged frame may be one
 * heartbeat old, so a heartbeat interval plus the reconnect delay (5 + 2 s) must be shorter than 98 % of the ttl (9.8 s).
 *
 * <p><b>A node restarts.</b> A heartbeat interval, the restart, the reconnect delay and a slow login (5 + 15 + 2 + 3 s) must together be
 * shorter than 98 % of {@link #RETURN_MILLIS} (29.4 s).
 *
 * <p><b>An owner's node falls silent or is cut off.</b> The owner begins to move to another node after half of the 9.8 s for which it
 * trusts its locks, however long the node itself takes to notice. Opening a connection, a short pause and a slow login (1 + 0.25 + 2 s)
 * must fit into that half (4.9 s). So must two of an owner's heartbeat intervals (4 s), or owners would leave healthy nodes.
 *
 * <p><b>A waiter's node falls silent or is cut off.</b> The waiter must move before the cluster ends its wait. The time that the node needs
 * to notice, the time before the waiter gives up on the node, and the move itself (2.5 + 7.5 + 3.25 s) must together be shorter than the
 * failure detection time plus {@link #RETURN_MILLIS} (7 + 30 s). A lock that is granted to the waiter in the meantime stays reserved for it
 * for the same time.
 *
 * <p>If an owner does not move away from a failed node, its lock stays taken for about 37 to 44 s. The other nodes need up to 7 s to detect
 * the failure, give the lost node another 7 s to notice it too, and then allow {@link #RETURN_MILLIS} (30 s).
 */
public final class Times {

    /** The heartbeat interval, unless {@code session.heartbeatMs} says otherwise. */
    public static final int HEARTBEAT_MILLIS = 5_000;

    /** The heartbeat interval of a session that owns a lock. It is half as long on a node with 1,000 clients or more. */
    public static final int OWNER_HEARTBEAT_MILLIS = 2 * HEARTBEAT_MILLIS / 5;

    /** The idle timeout, after which a silent session is offline. It allows for two lost heartbeats. */
    public static final int OFFLINE_AFTER_MILLIS = 3 * HEARTBEAT_MILLIS;

    /** The ttl of a lock that is created without one. A client gets two heartbeats in that time. */
    public static final int TTL_SECONDS = 2 * HEARTBEAT_MILLIS / 1_000;

    /** The grace period in which a closed or reloaded page can come back, unless it has asked for a longer one. */
    public static final int LEAVE_GRACE_MILLIS = 2_000;

    /** The longest delay before a client reconnects, if it owns a lock or is waiting for one. */
    public static final int CLIENT_RETRY_MILLIS = 2_000;

    /** How long a replica may be too busy to send anything while its node is running, before the others consider it lost. */
    public static final int BUSY_REPLICA_MILLIS = 3_000;

    /** The timeout after which a node considers the leader of a shard lost. */
    public static final int LEADER_LOST_MILLIS = 2_500;

    /** The timeout after which a node refuses a request or a login that no shard has accepted. */
    public static final int DELIVERY_MILLIS = 3_000;

    /** The timeout after which a node reports an unknown outcome (-14002), unless the request is waiting in a queue. */
    public static final int REPLY_MILLIS = 5_000;

    /** How long a node needs to detect that another node is down, or that it is cut off itself. */
    public static final int FAILURE_DETECTION_MILLIS = 7_000;

    /** How long a node may take to stop and start again without any client losing a lock. */
    public static final int RESTART_MILLIS = 15_000;

    /** The reconnect window ({@code returnMs}): how long a session keeps its locks and waits after its node has stopped or failed. */
    public static final int RETURN_MILLIS = 2 * RESTART_MILLIS;

    /** The longest grace period that a page can ask for with {@code reloadMs}. */
    public static final int RELOAD_MILLIS_MAX = RETURN_MILLIS;

    /** How long a visible page stays online while a dialog, such as {@code confirm}, blocks its script. */
    public static final int DIALOG_MILLIS_MAX = 300_000;

    private Times() {}
}
