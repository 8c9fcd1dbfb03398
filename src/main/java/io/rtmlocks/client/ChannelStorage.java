// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The storage of a channel: small texts by key. With a grant as guard, a write happens only while the lock belongs to this client; the
 * service checks that in the same step. Use {@link LocksClient#request} for revisions. Thread-safe.
 */
public final class ChannelStorage {
    private final SessionLocks locks;
    private final LockRef channel;

    ChannelStorage(SessionLocks locks, LockRef channel) {
        this.locks = locks;
        this.channel = channel;
    }

    /** Returns all keys with their values. */
    public Map<String, String> read() {
        Frame reply = LocksClient.await(locks.request("getChannelMetadata", channel.channelFields()));
        Frame items = reply.object("metadata");
        Map<String, String> values = new LinkedHashMap<>();
        items.fields().keySet().forEach(key -> values.put(key, items.object(key).text("value")));
        return values;
    }

    /**
     * Writes all values, or none.
     *
     * @param guard a grant of a lock of this channel, or null
     * @throws LocksException with the code -12008 if the lock does not belong to this client any more
     */
    public void write(Map<String, String> values, @Nullable Grant guard) {
        List<Map<String, String>> data = values.entrySet().stream()
                .map(entry -> Map.of("key", entry.getKey(), "value", entry.getValue()))
                .toList();
        change("setChannelMetadata", data, guard);
    }

    /** Removes these keys. Missing ones are no error. The guard is that of {@link #write}. */
    public void remove(Collection<String> keys, @Nullable Grant guard) {
        change(
                "removeChannelMetadata",
                keys.stream().map(key -> Map.of("key", key)).toList(),
                guard);
    }

    private void change(String operation, List<?> data, @Nullable Grant guard) {
        Map<String, Object> fields = channel.channelFields();
        fields.put("data", data);
        if (guard != null) {
            fields.putAll(Map.of("lockName", guard.lockName(), "fencingToken", guard.token()));
            if (guard.options().isShared()) {
                fields.put("mode", "shared");
            }
        }
        LocksClient.await(locks.request(operation, fields));
    }
}
