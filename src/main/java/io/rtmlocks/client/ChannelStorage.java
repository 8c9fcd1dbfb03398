// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The storage of a channel, a small key-value store for strings. If you pass a grant as the guard of a write, the write succeeds only while
 * this client owns that lock, which the service checks in the same step as it writes. To work with revisions, use
 * {@link LocksClient#request}. This class is thread-safe.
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
        Frame reply = Waits.forReply(locks.request("getChannelMetadata", channel.channelFields()));
        Frame items = reply.object("metadata");
        Map<String, String> values = new LinkedHashMap<>();
        items.fields().keySet().forEach(key -> values.put(key, items.object(key).text("value")));
        return values;
    }

    /**
     * Writes the values atomically: either all of them or none.
     *
     * @param guard the grant of a lock in this channel, or null to write unconditionally
     * @throws LocksException with the code -12008 if this client no longer owns the lock
     */
    public void write(Map<String, String> values, @Nullable Grant guard) {
        change("setChannelMetadata", itemsOf(values), guard);
    }

    static List<Map<String, String>> itemsOf(Map<String, String> values) {
        return values.entrySet().stream()
                .map(entry -> Map.of("key", entry.getKey(), "value", entry.getValue()))
                .toList();
    }

    /**
     * Removes the given keys, ignoring any that do not exist. The guard works as it does for {@link #write}.
     *
     * @throws LocksException with the code -10014 if the collection is empty
     */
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
        Waits.forReply(locks.request(operation, fields));
    }
}
