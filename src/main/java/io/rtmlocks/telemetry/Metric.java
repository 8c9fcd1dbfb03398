// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import java.util.List;

/**
 * Every metric: its name in Prometheus, its labels and its help text. {@code src/docs/reference/metrics.md} lists them, and those of the
 * process, which Micrometer provides; tests compare all with the output of a node.
 *
 * <p>The node that leads a shard counts the events of its locks, so a sum over all nodes counts each event once.
 */
public enum Metric {
    CONNECTIONS(Kind.GAUGE, "rtm_connections", "Open client connections, whether logged in or not"),
    HTTP_CONNECTIONS(
            Kind.GAUGE, "rtm_http_connections", "Client connections that use the HTTP fallback instead of a WebSocket"),
    BUFFER_BYTES(Kind.GAUGE, "rtm_buffer_bytes", "Bytes that connections hold of limits.bufferBytes"),
    CONNECTION_BYTES(
            Kind.GAUGE, "rtm_connection_bytes", "Estimated bytes of connections, subscriptions, rights and caches"),
    CONNECTION_BUDGET(
            Kind.GAUGE,
            "rtm_connection_budget_bytes",
            "The value of rtm_connection_bytes at which new sessions are refused"),
    OVERLOADED_THREADS(
            Kind.GAUGE,
            "rtm_overloaded_threads",
            "Threads for clients that are overloaded, so that their heaviest users are refused"),
    CONNECTIONS_OPENED(Kind.COUNTER, "rtm_connections_opened_total", "Connections opened by clients"),
    CONNECTIONS_CLOSED(
            Kind.COUNTER, "rtm_connections_closed_total", "Closed connections by close code", Label.CLOSE_CODE),
    LOGINS_QUEUED(Kind.GAUGE, "rtm_logins_queued", "Logins that wait for their turn to resume a session"),
    SESSIONS(Kind.GAUGE, "rtm_sessions", "Sessions on this node, either online or offline and resumable", Label.STATE),
    CLOSED_SESSION_BYTES(
            Kind.GAUGE, "rtm_closed_session_bytes", "Estimated bytes of closed sessions and remembered losses"),
    SUBSCRIPTIONS(Kind.GAUGE, "rtm_subscriptions", "Subscriptions of all sessions"),
    REQUESTS_IN_FLIGHT(
            Kind.GAUGE, "rtm_requests_in_flight", "Requests awaiting a reply, including those waiting for a lock"),
    FRAMES(Kind.COUNTER, "rtm_frames_total", "Text frames received from and sent to clients", Label.DIRECTION),
    FRAME_BYTES(
            Kind.COUNTER,
            "rtm_frame_bytes_total",
            "Size of the text frames: bytes received, characters sent",
            Label.DIRECTION),
    COMMANDS(Kind.COUNTER, "rtm_commands_total", "Answered requests by operation and error code", Label.OP, Label.CODE),
    COMMAND_SECONDS(
            Kind.HISTOGRAM,
            "rtm_command_seconds",
            "Time from a request to its reply, for requests that a shard answers, excluding acquireLock with retry",
            Label.OP),
    LOGINS(
            Kind.COUNTER,
            "rtm_logins_total",
            "Logins by result; refused means that the token was rejected, failed that a shard did not respond",
            Label.LOGIN),
    REFUSALS(
            Kind.COUNTER,
            "rtm_refusals_total",
            "Requests refused and connections closed because of a limit",
            Label.LIMIT),
    DELAYS(
            Kind.COUNTER,
            "rtm_delays_total",
            "Times that a connection was not read, or a login waited for its turn, because of a limit",
            Label.LIMIT),
    FELL_BEHIND(
            Kind.COUNTER,
            "rtm_subscriptions_fell_behind_total",
            "Times a subscription fell behind: the client misses events until it gets a new snapshot"),
    SNAPSHOTS_RENEWED(
            Kind.COUNTER, "rtm_snapshots_renewed_total", "Snapshots requested because events may have been lost"),
    CHANNEL_READS(
            Kind.COUNTER,
            "rtm_channel_reads_total",
            "Snapshots fetched from shards; each serves all subscribers of its channel that wait at one gateway"),
    SLOW_CONSUMER_CUTS(
            Kind.COUNTER, "rtm_slow_consumer_cuts_total", "Connections closed because the client read too slowly"),
    EVENTS_DELIVERED(Kind.COUNTER, "rtm_events_delivered_total", "Events sent to clients", Label.STREAM),
    EVENT_DELIVERY_SECONDS(
            Kind.HISTOGRAM,
            "rtm_event_delivery_seconds",
            "Time from a commit to the last write of its events by a gateway, on the node that leads the shard"),
    ANONYMOUS(Kind.GAUGE, "rtm_anonymous", "1 if clients can log in as any user (insecure.anonymous)"),

    LOCK_EVENTS(Kind.COUNTER, "rtm_lock_events_total", "Lock events by type", Label.EVENT_TYPE),
    HANDOFFS(
            Kind.COUNTER,
            "rtm_handoffs_total",
            "Locks granted to a waiter when the owner lost them, by cause",
            Label.CAUSE),
    WAIT_SECONDS(
            Kind.LONG_HISTOGRAM,
            "rtm_wait_seconds",
            "Time that granted requests of sessions waited in the queue of a lock"),
    HOLD_SECONDS(Kind.LONG_HISTOGRAM, "rtm_hold_seconds", "Time from the grant of a lock to its end"),
    CHANNELS(Kind.GAUGE, "rtm_channels", "Channels in the shards that this node leads"),
    LOCKS(Kind.GAUGE, "rtm_locks", "Locks in the shards that this node leads"),
    LOCKS_HELD(Kind.GAUGE, "rtm_locks_held", "Locks with an owner in the shards that this node leads"),
    WAITERS(Kind.GAUGE, "rtm_waiters", "Requests waiting in lock queues in the shards that this node leads"),
    IDEMPOTENCY_KEY_BYTES(
            Kind.GAUGE,
            "rtm_idempotency_key_bytes",
            "Estimated size of the remembered HTTP requests of the shards that this node leads"),
    JOURNAL_BYTES(Kind.GAUGE, "rtm_journal_bytes", "Estimated size of the journals of the shards that this node leads"),
    WEBHOOK_DELIVERIES(Kind.COUNTER, "rtm_webhook_deliveries_total", "Webhook requests that their receiver accepted"),
    WEBHOOK_FAILURES(Kind.COUNTER, "rtm_webhook_failures_total", "Webhook requests that failed and will be retried"),
    WEBHOOK_BACKLOG(
            Kind.GAUGE,
            "rtm_webhook_backlog",
            "Events that webhooks have yet to deliver in the shards that this node leads"),
    WEBHOOK_DELAY(
            Kind.GAUGE,
            "rtm_webhook_delay_seconds",
            "Age of the oldest event that a webhook has yet to deliver; 0 if there is none"),
    WEBHOOK_DROPPED(
            Kind.COUNTER,
            "rtm_webhook_dropped_total",
            "Events that the journal dropped, or an operator skipped, before a webhook had delivered them"),
    QUEUED_COMMANDS(Kind.GAUGE, "rtm_queued_commands", "Uncommitted commands in the shards that this node leads"),

    LOG_COMMANDS(
            Kind.COUNTER,
            "rtm_log_commands_total",
            "Commands that the shards led by this node have committed; reads are not among them"),
    COMMAND_FAILURES(
            Kind.COUNTER,
            "rtm_command_failures_total",
            "Commands that failed with an internal error on one of this node's replicas"),
    SHARDS_HOSTED(Kind.GAUGE, "rtm_shards_hosted", "Shards with a replica on this node"),
    SHARDS_LED(Kind.GAUGE, "rtm_shards_led", "Shards that this node leads"),
    SHARDS_WITHOUT_LEADER(
            Kind.GAUGE,
            "rtm_shards_without_leader",
            "Shards without a reachable leader: requests for them are refused"),
    LEADER_CHANGES(
            Kind.COUNTER,
            "rtm_leader_changes_total",
            "Times this node gained or lost the leadership of a shard",
            Label.CHANGE),
    REPLICAS_MISSING(Kind.GAUGE, "rtm_replicas_missing", "Replicas whose node is missing, across all shards"),
    REPLICAS_BEHIND(
            Kind.GAUGE,
            "rtm_replicas_behind",
            "Replicas that are missing committed entries in the shards that this node leads"),
    REPLICA_LAG(
            Kind.GAUGE,
            "rtm_replica_lag_entries",
            "Number of committed entries by which the slowest replica is behind"),
    REPLICA_RESTARTS(
            Kind.COUNTER,
            "rtm_replica_restarts_total",
            "Times a replica on this node had stopped, and was replaced by a copy from the leader"),

    STATE_BYTES(Kind.GAUGE, "rtm_state_bytes", "Estimated heap of the replicated state on this node"),
    STATE_BUDGET(
            Kind.GAUGE,
            "rtm_state_budget_bytes",
            "The most replicated state that this node accepts (limits.stateBytes)"),
    STATE_PERMANENT(
            Kind.GAUGE, "rtm_state_permanent_bytes", "The part of the state that is permanent locks and storage"),
    STATE_PERMANENT_BUDGET(
            Kind.GAUGE,
            "rtm_state_permanent_budget_bytes",
            "The most permanent locks and storage that this node accepts"),
    STATE_LARGEST_USER(
            Kind.GAUGE,
            "rtm_state_largest_user_bytes",
            "State of the user who holds the most on this node; 0 while all have little"),
    STATE_USER_BUDGET(
            Kind.GAUGE,
            "rtm_state_user_budget_bytes",
            "The most state that one user may hold (limits.statePercentPerUser)"),

    DISK_SYNC_SECONDS(Kind.HISTOGRAM, "rtm_disk_sync_seconds", "Time to write and sync a batch of changes to disk"),
    DISK_LOG_BYTES(Kind.GAUGE, "rtm_disk_log_bytes", "Size of the log in data.dir, excluding snapshots"),
    DISK_FREE_BYTES(Kind.GAUGE, "rtm_disk_free_bytes", "Free space on the file system that holds data.dir"),
    DISK_FULL(
            Kind.GAUGE,
            "rtm_disk_full",
            "1 if the log is out of disk space, in which case the node refuses requests that add data"),
    DISK_STALLED(
            Kind.GAUGE,
            "rtm_disk_stalled",
            "1 if the disk with data.dir is unresponsive or takes seconds per operation"),
    DISK_SNAPSHOT_AGE(
            Kind.GAUGE, "rtm_disk_snapshot_age_seconds", "Time since the last snapshot of a shard, or since the start"),

    CERTIFICATE_END(
            Kind.GAUGE,
            "rtm_certificate_end_time_seconds",
            "When the first certificate or authority in use expires, in seconds since the Unix epoch; 0 if the settings name none",
            Label.SECTION),
    STALE_FILES(
            Kind.GAUGE,
            "rtm_stale_files",
            "Certificates, keys and secrets whose changed files are not in use, because they are invalid or need a restart"),

    QUORUM(Kind.GAUGE, "rtm_quorum", "1 if this node can reach a quorum of nodes"),
    NODES(Kind.GAUGE, "rtm_nodes", "Nodes that this node can reach, including itself"),
    CLUSTER_SIZE(Kind.GAUGE, "rtm_cluster_size", "Nodes that belong to the cluster, including those that are down"),
    READY(Kind.GAUGE, "rtm_ready", "1 if /health/ready answers 200, even if the node grants no locks at the moment"),
    CONDITION(Kind.GAUGE, "rtm_condition", "1 for each problem that /health/ready reports", Label.CONDITION),
    INTERNAL_ERRORS(
            Kind.COUNTER,
            "rtm_internal_errors_total",
            "Unexpected failures outside commands, by what they ended",
            Label.SCOPE),
    LOG_LINES_DROPPED(
            Kind.COUNTER,
            "rtm_log_lines_dropped_total",
            "Log lines dropped because the reader of the log was too slow"),
    MESSAGES_DROPPED(
            Kind.COUNTER,
            "rtm_node_messages_dropped_total",
            "Messages from other nodes that could not be decoded or were addressed to another recipient",
            Label.MESSAGE),
    EVENT_LOOP_LAG(Kind.HISTOGRAM, "rtm_event_loop_lag_seconds", "Time that a task waits for its event loop"),
    EVENT_LOOP_STUCK(
            Kind.GAUGE, "rtm_event_loop_stuck_seconds", "How long an event loop has been blocked; 0 if none is");

    public enum Kind {
        /** A current value. */
        GAUGE,
        /** The number of events since the start of the process. */
        COUNTER,
        /** Durations from 100 µs to 5 s. */
        HISTOGRAM,
        /** Durations from 10 ms to 1 h. */
        LONG_HISTOGRAM
    }

    private final Kind kind;
    private final String prometheusName;
    private final String help;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
    private final List<Label> labels;

    Metric(Kind kind, String prometheusName, String help, Label... labels) {
        this.kind = kind;
        this.prometheusName = prometheusName;
        this.help = help;
        this.labels = List.of(labels);
    }

    public Kind kind() {
        return kind;
    }

    /** The name in Prometheus, with the unit before {@code _total}. */
    public String prometheusName() {
        return prometheusName;
    }

    public String help() {
        return help;
    }

    public List<Label> labels() {
        return labels;
    }
}
