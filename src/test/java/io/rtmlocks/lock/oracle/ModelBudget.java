// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.StateQuota;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A simple model of the state budget. It takes the sizes from the table, whose sums are checked against a recount. */
final class ModelBudget {

    @Nullable
    StateQuota quota;

    private final Oracle.Sizes sizes;
    private final Map<String, Long> bytesByUser = new HashMap<>();
    private long bytes;

    ModelBudget(Oracle.Sizes sizes) {
        this.sizes = sizes;
    }

    /** Notes the sizes before a command. */
    void measure(long tableBytes, Stream<String> users, ToLongFunction<String> bytesOfUser) {
        bytes = tableBytes;
        users.forEach(userId -> bytesByUser.put(userId, bytesOfUser.applyAsLong(userId)));
    }

    long bytes() {
        return bytes;
    }

    long bytesOf(String userId) {
        return bytesByUser.get(userId);
    }

    boolean hasTooMany(List<ChannelKey> emptyChannels) {
        return quota != null && emptyChannels.stream().mapToLong(sizes::channel).sum() > quota.shardShareBytes() / 16;
    }

    /** Whether the items of a write take more room than those that they replace. */
    boolean grows(Map<String, Metadata.Item> items, List<Metadata.Change> changes, String author) {
        long added = changes.stream()
                .mapToLong(change -> sizes.item(change.key(), change.value(), author))
                .sum();
        long replaced = changes.stream()
                .map(Metadata.Change::key)
                .filter(items::containsKey)
                .mapToLong(key -> sizes.item(
                        key, items.get(key).value(), items.get(key).revision().author()))
                .sum();
        return added > replaced;
    }
}
