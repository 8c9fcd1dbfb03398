// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import java.util.Map;

/** The whole storage of a channel, as it is sent to subscribers after a change, or when they subscribe. */
public record StorageEvent(
        boolean isSnapshot,
        ChannelKey channel,
        long majorRevision,
        Map<String, Metadata.Item> items,
        String publisher,
        long utcMillis)
        implements Effect.Published {
    public StorageEvent asSnapshot() {
        return new StorageEvent(true, channel, majorRevision, items, "", utcMillis);
    }

    @Override
    public EventKind kind() {
        return EventKind.STORAGE;
    }

    @Override
    public void describe(FieldWriter out) {
        out.text("event", "storage")
                .text("eventType", isSnapshot ? "SNAPSHOT" : "UPDATE")
                .channel(channel)
                .number("majorRevision", majorRevision)
                .map("metadata", items)
                .text("publisher", publisher)
                .number("timestamp", utcMillis);
    }
}
