// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.StateQuota;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A simple model of the state budget. It takes the sizes from the table, whose sums are checked against a recount. */
final class OracleBudget {

    @Nullable
    StateQuota quota;

    private final Map<String, Long> bytesByUser = new HashMap<>();
    private long bytes;

    /** Notes the sizes before a command. */
    void measure(StateLedger ledger, Stream<String> users) {
        bytes = ledger.bytes();
        users.forEach(userId -> bytesByUser.put(userId, ledger.bytesOf(userId)));
    }

    /** @return why the user may add nothing, null if they may */
    Rejection.@Nullable Cause refusalOf(String userId) {
        if (quota == null) {
            return null;
        }
        if (bytes >= quota.bytesMax()) {
            return Rejection.Cause.STATE_FULL;
        }
        boolean isAtShare = quota.usersAtShare().contains(userId) || bytesByUser.get(userId) >= quota.userBytesMax();
        return isAtShare ? Rejection.Cause.SHARE_FULL : null;
    }

    boolean hasTooMany(List<ChannelKey> emptyChannels) {
        return quota != null
                && emptyChannels.stream().mapToLong(StateBytes::channel).sum() > quota.shardShareBytes() / 16;
    }

    /** Whether the items of a write take more room than those that they replace. */
    static boolean grows(Map<String, Metadata.Item> items, List<Metadata.Change> changes, String author) {
        long added = changes.stream()
                .mapToLong(change -> StateBytes.item(change.key(), change.value(), author))
                .sum();
        long replaced = changes.stream()
                .map(Metadata.Change::key)
                .filter(items::containsKey)
                .mapToLong(key -> StateBytes.item(key, items.get(key)))
                .sum();
        return added > replaced;
    }
}
