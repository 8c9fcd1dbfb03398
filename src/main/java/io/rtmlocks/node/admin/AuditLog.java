// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import io.rtmlocks.telemetry.LogEvent;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Records the actions of operators at this node, including refused and failed ones. Each action is a log event; the latest
 * {@value #ENTRIES_MAX} are kept in memory. Thread-safe.
 */
final class AuditLog {

    static final int ENTRIES_MAX = 200;

    private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

    private final String node;
    private final LongSupplier utcMillis;
    private final Deque<JsonObject> entries = new ArrayDeque<>();

    AuditLog(String node, LongSupplier utcMillis) {
        this.node = node;
        this.utcMillis = utcMillis;
    }

    /** What to record of a successful action's reply: whether the action changed anything, and whom it affected. */
    static JsonObject outcomeOf(JsonObject reply) {
        JsonObject outcome = JsonObject.of("result", reply.getBoolean("changed", true) ? "done" : "nothing changed");
        Stream.of("owner", "holderCount", "userId", "known", "removedLocks", "removedKeys", "removed", "kept")
                .filter(reply::containsKey)
                .forEach(field -> outcome.put(field, reply.getValue(field)));
        return outcome;
    }

    /** @param details the action, its target and who asked for it, from {@link AdminRequest#auditDetails}, and its outcome */
    synchronized void add(JsonObject details) {
        LoggingEventBuilder event = LogEvent.OPERATOR_ACTED.on(LOG);
        for (Map.Entry<String, Object> detail : details) {
            event = event.addKeyValue(detail.getKey(), detail.getValue());
        }
        event.log();
        if (entries.size() == ENTRIES_MAX) {
            entries.removeFirst();
        }
        entries.add(
                JsonObject.of("timestamp", utcMillis.getAsLong(), "node", node).mergeIn(details));
    }

    /** The recorded actions, the oldest first. */
    synchronized JsonArray all() {
        return new JsonArray(entries.stream().map(JsonObject::copy).toList());
    }
}
