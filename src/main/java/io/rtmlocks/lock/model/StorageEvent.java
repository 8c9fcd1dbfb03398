// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import io.rtmlocks.lock.version.Since;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The whole storage of a channel, as it is sent to subscribers after a change, or when they subscribe.
 *
 * @param removedKeys the keys that the change has removed; empty in a snapshot, and in an event of an earlier release
 */
public record StorageEvent(
        boolean isSnapshot,
        ChannelKey channel,
        long majorRevision,
        Map<String, Metadata.Item> items,
        String publisher,
        long utcMillis,
        @Since(22) List<String> removedKeys)
        implements Effect.Published {
    public StorageEvent asSnapshot() {
        return new StorageEvent(true, channel, majorRevision, items, "", utcMillis, List.of());
    }

    /** The number of characters in the keys, values and authors of all items. */
    public int textLength() {
        return items.entrySet().stream()
                .mapToInt(item -> item.getKey().length()
                        + item.getValue().value().length()
                        + item.getValue().revision().author().length())
                .sum();
    }

    /** The event for subscribers that keep a copy of the storage. It is this one if the change is unknown, or has emptied the storage. */
    public Effect.Published asChanges() {
        Map<String, Metadata.Item> written = new LinkedHashMap<>();
        items.forEach((key, item) -> {
            if (item.revision().revision() == majorRevision) {
                written.put(key, item);
            }
        });
        return items.isEmpty() || (written.isEmpty() && removedKeys.isEmpty()) ? this : new Changes(this, written);
    }

    private record Changes(StorageEvent whole, Map<String, Metadata.Item> written) implements Effect.Published {

        @Override
        public ChannelKey channel() {
            return whole.channel;
        }

        @Override
        public EventKind kind() {
            return EventKind.STORAGE;
        }

        @Override
        public void describe(FieldWriter out) {
            List<Described> removed = whole.removedKeys.stream()
                    .<Described>map(key -> item -> item.text("key", key))
                    .toList();
            whole.describe("CHANGES", written, out);
            out.list("removed", removed);
        }
    }

    @Override
    public EventKind kind() {
        return EventKind.STORAGE;
    }

    @Override
    public void describe(FieldWriter out) {
        describe(isSnapshot ? "SNAPSHOT" : "UPDATE", items, out);
    }

    private void describe(String eventType, Map<String, Metadata.Item> listed, FieldWriter out) {
        out.text("event", "storage")
                .text("eventType", eventType)
                .channel(channel)
                .number("majorRevision", majorRevision)
                .map("metadata", listed)
                .text("publisher", publisher)
                .number("timestamp", utcMillis);
    }
}
