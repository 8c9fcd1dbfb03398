// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import io.rtmlocks.shard.LockHistory;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Merges the histories of a lock from all replicas. Each replica lacks the transitions from before it joined. */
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

    /**
     * The latest holds, the newest first. Holds that have not ended have no {@code until}, and are taken from the most up-to-date replica.
     */
    static List<JsonObject> holds(NodeQueries.Replies replies) {
        Stream<JsonObject> lasting = replies.byAddress().values().stream()
                .max(Comparator.comparing(reply -> reply.getLong("lastIndex", 0L)))
                .stream()
                .flatMap(reply -> NodeQueries.objects(reply, "lastingHolds"));
        Map<Long, JsonObject> byId = new TreeMap<>(Comparator.reverseOrder());
        Stream.concat(lasting, replies.objects("endedHolds")).forEach(hold -> byId.put(hold.getLong("holdId"), hold));
        return byId.values().stream()
                .limit(LockHistory.PER_LOCK_MAX)
                .map(MergedLockHistory::summary)
                .toList();
    }

    private static JsonObject summary(JsonObject hold) {
        JsonObject summary = ClusterView.select(hold, "owner", "fencingToken", "from");
        return hold.containsKey("until")
                ? summary.put("until", hold.getLong("until")).put("ended", hold.getString("cause"))
                : summary;
    }
}
