// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import io.rtmlocks.node.admin.AdminNode.Totals;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a node has done in each interval of the last ten minutes, for the charts of the operators' page. Thread-safe. */
final class Activity {

    static final int INTERVAL_SECONDS = 10;

    private static final int INTERVAL_MILLIS = 1_000 * INTERVAL_SECONDS;
    private static final int SAMPLES_MAX = 60;

    private final Deque<JsonObject> samples = new ArrayDeque<>();
    private @Nullable Totals last;
    private long lastEndMillis;

    /** The first call in each interval records the sample for the previous interval. Further calls in the same interval do nothing. */
    synchronized void add(long utcMillis, Totals totals) {
        if (!isDue(utcMillis)) {
            return;
        }
        long endMillis = lastIntervalEnd(utcMillis);
        if (last != null) {
            samples.removeIf(sample -> sample.getLong("at") >= endMillis);
            samples.add(JsonObject.of(
                    "at", endMillis,
                    "connections", totals.connections(),
                    "grants", totals.grants() - last.grants(),
                    "waits", totals.waits() - last.waits(),
                    "waitMs", totals.waitMillis() - last.waitMillis()));
        }
        if (samples.size() > SAMPLES_MAX) {
            samples.remove();
        }
        last = totals;
        lastEndMillis = endMillis;
    }

    /** Whether {@link #add} would begin a new interval. */
    synchronized boolean isDue(long utcMillis) {
        return lastIntervalEnd(utcMillis) != lastEndMillis;
    }

    private static long lastIntervalEnd(long utcMillis) {
        return utcMillis - utcMillis % INTERVAL_MILLIS;
    }

    synchronized List<JsonObject> samples() {
        return samples.stream().map(JsonObject::copy).toList();
    }

    /** Adds up the samples of all nodes for each interval, the oldest first. */
    static List<JsonObject> sum(Stream<JsonObject> samplesOfNodes) {
        return List.copyOf(samplesOfNodes
                .collect(Collectors.toMap(each -> each.getLong("at"), each -> each, Activity::plus, TreeMap::new))
                .values());
    }

    private static JsonObject plus(JsonObject one, JsonObject other) {
        for (String field : List.of("connections", "grants", "waits", "waitMs")) {
            one.put(field, one.getLong(field) + other.getLong(field));
        }
        return one;
    }
}
