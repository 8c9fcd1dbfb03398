// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.telemetry;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Every event that a node logs: its name, its level and its message. The variable parts are key-value pairs.
 * {@code src/docs/reference/logs.md} lists the events; a test compares both.
 */
public enum LogEvent {
    NODE_STARTING(Level.INFO, "the node is starting"),
    NODE_SERVES(Level.INFO, "the node is serving clients"),
    NODE_NOT_READY(Level.WARN, "the node is not ready to serve clients"),
    NODE_SERVES_AGAIN(Level.INFO, "the node is serving clients again"),
    NODE_START_FAILED(Level.ERROR, "the node failed to start"),
    NODE_FAILED(Level.ERROR, "the node cannot go on, so the process exits for its supervisor to start it again"),
    EMBEDDED_NODE_FAILED(Level.ERROR, "the embedded node cannot go on, so it has stopped and told the app"),
    INTERNAL_ERROR(Level.ERROR, "internal error: the node ended what it affected, and goes on; report the stack trace"),
    LOG_LINES_DROPPED(Level.WARN, "the reader of the log was too slow, so lines before this one were dropped"),
    UNKNOWN_LOGGER(
            Level.WARN,
            "logback.xml gives an appender to a logger that does not exist, so it stays empty: correct the name"),
    FEW_DESCRIPTORS(
            Level.WARN,
            "the open file limit is lower than limits.connections: raise LimitNOFILE in systemd, or ulimit -n"),
    SMALL_HEAP(
            Level.WARN,
            "the heap is too small for limits.connections: raise it with -Xmx or -XX:MaxRAMPercentage, or lower the limit"),
    EVENT_LOOP_BLOCKED(
            Level.ERROR, "an event loop has been blocked for 30 s, so the process exits: report the stack trace"),
    TIMES_DO_NOT_FIT(Level.WARN, "the configured timeouts are inconsistent: owners may lose their locks"),
    DATA_IN_MEMORY(Level.INFO, "data.dir is not set: locks and storage are kept in memory only"),
    GRANTS_HELD(
            Level.WARN,
            "granting no locks for this time, because clients may still rely on locks of the earlier cluster"),
    WEBHOOKS_OFF(
            Level.WARN,
            "sending no webhooks, because this is a copy: if it has receivers of its own, run 'rtm-locks webhooks enable'"),
    DATA_ON_DISK(Level.INFO, "locks and storage are persisted to disk"),
    DATA_READ_SLOWLY(Level.WARN, "the node is still reading its data folder: check the disk if this takes minutes"),
    DATA_REPAIRED(Level.WARN, "found incomplete or damaged data in the data folder"),
    DATA_STATUS_CHANGED(Level.WARN, "the status of the data folder changed"),
    DATA_FAILED(Level.ERROR, "the data folder failed: the node is shutting down"),
    COMMAND_FAILED(Level.ERROR, "internal error: a command failed, and the shard skipped it"),
    DRAINING(Level.INFO, "the node is draining: handing over its shards and disconnecting its clients"),
    DRAINED(Level.INFO, "the node has drained and is shutting down"),
    DRAIN_INCOMPLETE(Level.WARN, "the node could not finish the drain that an operator asked for"),
    NOT_DRAINED(Level.WARN, "the node is shutting down before it has finished draining"),
    CLOSE_FAILED(Level.DEBUG, "a component failed to close"),

    LOGIN_REFUSED(Level.WARN, "refused a login"),
    ORIGIN_REFUSED(
            Level.WARN,
            "refused a page: its origin is not in http.allowedOrigins and does not match the request's Host header"),
    CONNECTION_LIMITED(Level.WARN, "refused or closed a connection that exceeded a limit"),
    REQUEST_LIMITED(Level.WARN, "refused a request that exceeded a limit"),
    SESSIONS_FORGOTTEN(Level.WARN, "forgot closed sessions early, because their budget of memory is used up"),
    CLIENT_DELAYED(Level.WARN, "made a client wait because of a limit"),
    NO_WEBSOCKET(
            Level.WARN,
            "a request to /rtm was not a WebSocket upgrade: check that the proxy forwards the Upgrade and Connection headers"),

    MANAGEMENT_TOKEN_NOT_STORED(
            Level.WARN,
            "cannot store a management token, so nobody can use /admin: free some space or set management.token, and restart the node"),
    OPEN_TO_ALL(Level.WARN, "insecure.anonymous is true: clients can log in as any user"),

    NODE_JOINING(Level.INFO, "the node is looking for the other nodes"),
    LISTENS_ON_LOOPBACK(Level.WARN, "nodes on other machines cannot reach this one"),
    NODE_JOINED(Level.INFO, "a node joined the cluster"),
    NODE_LEFT(Level.WARN, "a node left the cluster or is unreachable"),
    DUPLICATE_NAME(Level.ERROR, "two nodes have the same node.name: the later one is ignored; stop it or rename it"),
    CLUSTER_BEGAN(Level.INFO, "this node has begun or joined the cluster with this ID"),
    CLUSTER_REPLACED(
            Level.ERROR,
            "a later cluster has replaced this node's: the node has stopped serving for good, and its data is kept"),
    REPORT_UNREADABLE(Level.DEBUG, "cannot decode a report from another node"),
    MESSAGE_UNREADABLE(Level.DEBUG, "cannot decode a message from another node"),
    MESSAGE_LOST(Level.DEBUG, "a message to another node was lost because the connection ended"),
    CONNECTION_REFUSED(Level.WARN, "refused a connection to the cluster port"),
    CONNECTION_GIVEN_UP(
            Level.WARN, "a connection between two nodes did not complete the handshake and will be retried"),
    NOT_LET_IN(Level.ERROR, "cannot join another node; retrying"),

    SHARDS_NOT_HOSTED(Level.ERROR, "the replicas on this node failed to start"),
    REPLICAS_MISSING(
            Level.WARN,
            "shards are under-replicated because nodes are missing: start those nodes, or replacements with the same node.name"),
    REPLICA_FAILED(Level.ERROR, "a replica cannot load or apply its log and has stopped; its data is kept"),
    REPLICA_DAMAGED(
            Level.ERROR,
            "a replica on disk is damaged: it is replaced if a majority of the shard's replicas works; if not, use data restore"),
    REPLICA_RESTARTED(
            Level.WARN,
            "the shard works without a replica that had stopped: a new one is copying the state from the leader"),
    REPLICA_OUTDATED(
            Level.ERROR,
            "the data folder has gone back in time, as after a disk snapshot: a new replica is copying the state from the leader"),
    REPLICA_DISCARDED(Level.INFO, "deleted the data of a replica that was removed from its shard or is outdated"),

    SECRET_AMBIGUOUS(Level.WARN, "other programs may read a secret differently: save it as plain text in UTF-8"),
    SECRET_CHANGED(Level.INFO, "the file of a secret has changed: the new secret is in use"),
    SECRET_NOT_IN_USE(Level.WARN, "the file of a secret has changed, but the previous secret stays in use"),
    SIGHUP_IGNORED(
            Level.INFO,
            "SIGHUP has no effect: certificates and keys are reloaded automatically, and settings need a restart"),
    KEYS_CHANGED(Level.INFO, "auth.keysFile or auth.ticketKeysFile has changed: the new keys are in use"),
    KEY_SKIPPED(Level.WARN, "a key of auth.keysFile or auth.keysUrl cannot be used: the others are in use"),
    KEYS_UNUSABLE(Level.WARN, "auth.keysFile or auth.ticketKeysFile cannot be used: the previous keys stay in use"),
    PROVIDER_KEYS_LOADED(Level.INFO, "the keys at auth.keysUrl have been loaded and are in use"),
    PROVIDER_KEYS_UNAVAILABLE(
            Level.WARN, "the keys at auth.keysUrl cannot be loaded: the previous ones stay in use, if there are any"),
    CERTIFICATE_CHANGED(Level.INFO, "new connections use the new certificate"),
    CERTIFICATE_AWAITED(Level.WARN, "the certificate is not valid yet: the node will start once it is valid"),
    CERTIFICATE_ENDS(Level.WARN, "the certificate has expired or expires within a week: renew it"),
    CERTIFICATE_UNUSABLE(Level.ERROR, "the new certificate cannot be used: the previous one stays in use"),

    WEBHOOK_FAILED(Level.WARN, "the receiver of a webhook did not accept an event: it will be sent again"),
    WEBHOOK_EVENTS_DROPPED(
            Level.ERROR,
            "the journal dropped events that a webhook had not delivered: its receiver is told of the gap"),
    WEBHOOK_SECRETS_UNUSABLE(
            Level.WARN,
            "the secretFile or authorizationFile of a webhook cannot be used: the previous secrets stay in use"),
    OPERATOR_ACTED(Level.INFO, "an operator performed or attempted an action"),
    OPERATOR_ACTIONS_NOT_KEPT(
            Level.WARN, "the list of operator actions could not be read or written: the log still has them all"),
    API_REQUEST_FAILED(Level.ERROR, "internal error: a request to the HTTP API failed"),
    ADMINISTRATION_FAILED(Level.ERROR, "internal error: a request to the administration API failed");

    static final String NAME_KEY = "event";

    private final Level level;
    private final String message;

    LogEvent(Level level, String message) {
        this.level = level;
        this.message = message;
    }

    /** @param details keys and values in turn. As in SLF4J, a {@link Throwable} without a key at the end is the cause */
    public void log(Logger log, @Nullable Object... details) {
        LoggingEventBuilder line = on(log);
        for (int i = 0; i + 1 < details.length; i += 2) {
            line = line.addKeyValue(String.valueOf(details[i]), details[i + 1]);
        }
        line.setCause(details.length % 2 == 0 ? null : (Throwable) details[details.length - 1])
                .log();
    }

    /** Starts a log line whose details are many, or vary: add them, then call {@code log()}. */
    public LoggingEventBuilder on(Logger log) {
        boolean isEmbedded = Thread.currentThread().getThreadGroup() instanceof FailureGroup;
        LoggingEventBuilder line =
                isEmbedded && log.isEnabledForLevel(level) ? new EmbeddedLogLine(log, level) : log.atLevel(level);
        return line.setMessage(message).addKeyValue(NAME_KEY, eventName());
    }

    /** The name in the log. It is part of the documented interface and does not change. */
    public String eventName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public Level level() {
        return level;
    }

    public String message() {
        return message;
    }
}
