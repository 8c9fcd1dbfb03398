// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.admin;

import io.rtmlocks.shard.LockHistory;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Merges the histories of a lock from all replicas. A replica lacks the transitions before it joined. */
final class MergedLockHistory {
    private MergedLockHistory() {}

    /** The latest transitions, newest first. */
    static List<JsonObject> merge(Stream<JsonObject> transitions) {
        Map<Long, JsonObject> bySeq = new TreeMap<>(Comparator.reverseOrder());
        transitions.forEach(transition -> bySeq.put(transition.getLong("seq"), withoutCommonFields(transition)));
        return bySeq.values().stream().limit(LockHistory.PER_LOCK_MAX).toList();
    }

    /** Removes the fields that are the same in all events of a lock. */
    private static JsonObject withoutCommonFields(JsonObject event) {
        JsonObject copy = event.copy();
        List.of("event", "channel", "channelType", "lockName").forEach(copy::remove);
        return copy;
    }

    /** The owners of the lock with the times of their ownership, the newest first. A current owner has no {@code until}. */
    static JsonArray holdPeriods(List<JsonObject> history) {
        Map<Long, JsonObject> byToken = new TreeMap<>(Comparator.reverseOrder());
        for (int i = history.size() - 1; i >= 0; i--) {
            JsonObject transition = history.get(i);
            Long token = transition.getLong("fencingToken");
            if (token == null) {
                continue;
            }
            if (transition.getString("eventType").equals("ACQUIRED")) {
                byToken.put(
                        token,
                        new JsonObject()
                                .put("owner", transition.getString("publisher"))
                                .put("fencingToken", token)
                                .put("from", transition.getLong("timestamp")));
            } else if (transition.getString("eventType").equals("REMOVED")) {
                byToken.values().forEach(hold -> end(hold, transition));
            } else if (byToken.containsKey(token)) {
                end(byToken.get(token), transition);
            }
        }
        return new JsonArray(List.copyOf(byToken.values()));
    }

    private static void end(JsonObject hold, JsonObject transition) {
        if (!hold.containsKey("until")) {
            hold.put("until", transition.getLong("timestamp")).put("ended", transition.getString("cause"));
        }
    }
}
