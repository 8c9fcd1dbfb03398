// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/**
 * The table of times (timeouts.md): how long clients, nodes and locks wait for each other.
 *
 * <p>An owner that can come back keeps its lock, and one that cannot gives it up soon: that holds only if these times fit each other. So
 * they are here together, and those that follow from others are derived. {@code TimesTest} has the sums, with the times of the clients.
 */
public final class Times {

    /** The time between two heartbeats of the service, unless {@code session.heartbeatMs} says otherwise. */
    public static final int HEARTBEAT_MILLIS = 5_000;

    /** The time between two heartbeats of a session that owns a lock. */
    public static final int OWNER_HEARTBEAT_MILLIS = 2 * HEARTBEAT_MILLIS / 5;

    /** The idle timeout after which a session is offline: two heartbeats may be lost. */
    public static final int OFFLINE_AFTER_MILLIS = 3 * HEARTBEAT_MILLIS;

    /** The ttl of a lock that is set without one. A client gets two heartbeats in that time. */
    public static final int TTL_SECONDS = 2 * HEARTBEAT_MILLIS / 1_000;

    /** The time in which a page that left may come back, unless it asks for more. */
    public static final int LEAVE_GRACE_MILLIS = 2_000;

    /** The longest pause of a client that owns a lock, or waits for one, before it tries to connect again. */
    public static final int CLIENT_RETRY_MILLIS = 2_000;

    /** The time for which a replica whose node runs may be too busy to send anything, before the others give it up. */
    public static final int BUSY_REPLICA_MILLIS = 3_000;

    /** The timeout after which a gateway counts the leader of a shard as lost. */
    public static final int LEADER_LOST_MILLIS = 2_500;

    /** The timeout after which a gateway refuses a request, or a login, that no shard takes. */
    public static final int DELIVERY_MILLIS = 3_000;

    /** The timeout after which the outcome of a request that does not wait is unknown. */
    public static final int REPLY_MILLIS = 5_000;

    /** The time in which the failure detector of a node notices that another node is down, or that it is cut off itself. */
    public static final int FAILURE_DETECTION_MILLIS = 7_000;

    /** The time in which a node may stop and start again without the loss of a lock. */
    public static final int RESTART_MILLIS = 15_000;

    /** The time for which the locks and waits of a session stay at least when the service causes its absence. */
    public static final int RETURN_MILLIS = 2 * RESTART_MILLIS;

    /** The longest time for which a page that left may come back. */
    public static final int RELOAD_MILLIS_MAX = RETURN_MILLIS;

    /** The time for which the session of a visible page stays online while its code stands still, as it does behind a dialog. */
    public static final int DIALOG_MILLIS_MAX = 300_000;

    private Times() {}
}
