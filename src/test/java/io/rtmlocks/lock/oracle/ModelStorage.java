// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StorageEvent;
import io.rtmlocks.lock.model.TableLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A simple model of protocol/channels.md: one list with the storage of all channels. */
final class ModelStorage {

    private static final int KEY_LENGTH_MAX = 32;

    private record Entry(ChannelKey channel, String key, Metadata.Item item) {}

    TableLimits limits;
    private List<Entry> entries = new ArrayList<>();
    private final Map<ChannelKey, Long> revisions = new LinkedHashMap<>();
    private long highestEvictedRevision;
    private boolean wasChanged;
    private List<String> removedKeys = List.of();

    ModelStorage(TableLimits limits) {
        this.limits = limits;
    }

    /** Whether the last write changed something. */
    boolean wasChanged() {
        return wasChanged;
    }

    Reply write(
            Request.WriteMetadata command, boolean isGuardSatisfied, boolean hasRoom, String author, long utcMillis) {
        wasChanged = false;
        Rejection rejection = checkRequest(command, isGuardSatisfied, hasRoom);
        if (rejection != null) {
            return rejectedReply(command, rejection);
        }
        ChannelKey channel = command.channel();
        List<Entry> previousEntries = entries;
        long revision = revision(channel) + 1;
        entries = new ArrayList<>(previousEntries);
        Metadata.Revision newRevision = new Metadata.Revision(revision, utcMillis, author);
        Map<String, Metadata.Revision> newRevisions = new LinkedHashMap<>();
        for (Metadata.Change change : changes(command)) {
            if (command.operation() == Operation.REMOVE_METADATA) {
                entries.removeIf(entry -> matches(entry, channel, change.key()));
            } else {
                put(new Entry(channel, change.key(), new Metadata.Item(change.value(), newRevision)));
                newRevisions.put(change.key(), newRevision);
            }
        }
        if (bytes(entries, channel) > limits.metadataBytesMax()
                && bytes(entries, channel) > bytes(previousEntries, channel)) {
            entries = previousEntries;
            return rejectedReply(command, new Rejection(Rejection.Kind.METADATA_TOO_LARGE, "", null));
        }
        wasChanged = !newRevisions.isEmpty() || entries.size() != previousEntries.size();
        removedKeys = previousEntries.stream()
                .filter(entry ->
                        entry.channel.equals(channel) && !items(channel).containsKey(entry.key))
                .map(Entry::key)
                .toList();
        if (wasChanged) {
            revisions.put(channel, revision);
        }
        return new Reply.MetadataWritten(channel, items(channel).size(), revision(channel), newRevisions);
    }

    void clear(ChannelKey channel) {
        if (entries.removeIf(entry -> entry.channel.equals(channel))) {
            revisions.put(channel, revision(channel) + 1);
        }
    }

    private void put(Entry entry) {
        for (int i = 0; i < entries.size(); i++) {
            if (matches(entries.get(i), entry.channel, entry.key)) {
                entries.set(i, entry);
                return;
            }
        }
        entries.add(entry);
    }

    private static boolean matches(Entry entry, ChannelKey channel, String key) {
        return entry.channel.equals(channel) && entry.key.equals(key);
    }

    private List<Metadata.Change> changes(Request.WriteMetadata command) {
        if (command.items() != null) {
            return command.items();
        }
        return items(command.channel()).keySet().stream()
                .map(key -> new Metadata.Change(key, "", Metadata.ANY_REVISION))
                .toList();
    }

    private @Nullable Rejection checkRequest(Request.WriteMetadata command, boolean isGuardSatisfied, boolean hasRoom) {
        List<Metadata.Change> changes = changes(command);
        for (int i = 0; i < changes.size(); i++) {
            String key = changes.get(i).key();
            if (key.isEmpty() || key.length() > KEY_LENGTH_MAX || !key.matches("[ -~]+")) {
                return new Rejection(Rejection.Kind.KEY_NOT_LEGAL, "", null);
            }
            if (changes.subList(0, i).stream().anyMatch(earlier -> earlier.key().equals(key))) {
                return keyRejection(Rejection.Kind.DUPLICATE_KEY, null, key);
            }
        }
        if (!isGuardSatisfied) {
            return new Rejection(Rejection.Kind.LOCK_GUARD, "", null);
        }
        if (!hasRoom) {
            return new Rejection(
                    Rejection.Kind.FAILED, "", new Rejection.Detail(Rejection.Cause.TOO_MANY_CHANNELS, null, null));
        }
        return checkRevisions(command, changes);
    }

    private @Nullable Rejection checkRevisions(Request.WriteMetadata command, List<Metadata.Change> changes) {
        Map<String, Metadata.Item> items = items(command.channel());
        long requiredRevision = command.majorRevision();
        if ((requiredRevision == 0 && !items.isEmpty())
                || (requiredRevision > 0 && requiredRevision != revision(command.channel()))) {
            return new Rejection(Rejection.Kind.OUTDATED_REVISION, "", null);
        }
        for (Metadata.Change change : changes) {
            Metadata.Item item = items.get(change.key());
            if (command.operation() == Operation.UPDATE_METADATA && item == null) {
                return keyRejection(Rejection.Kind.OUTDATED_REVISION, Rejection.Cause.NO_SUCH_KEY, change.key());
            }
            long currentRevision = item == null ? 0 : item.revision().revision();
            if (change.revision() >= 0 && change.revision() != currentRevision) {
                return keyRejection(Rejection.Kind.OUTDATED_REVISION, null, change.key());
            }
        }
        return null;
    }

    private static Rejection keyRejection(Rejection.Kind kind, Rejection.@Nullable Cause cause, String key) {
        return new Rejection(kind, "", new Rejection.Detail(cause, null, key));
    }

    private static Reply rejectedReply(Request.WriteMetadata command, Rejection rejection) {
        return new Reply.Rejected(command.operation(), command.channel(), command.lockName(), rejection);
    }

    private static long bytes(List<Entry> entries, ChannelKey channel) {
        return entries.stream()
                .filter(entry -> entry.channel.equals(channel))
                .mapToLong(entry -> (entry.key + entry.item.value()).getBytes(StandardCharsets.UTF_8).length)
                .sum();
    }

    long revision(ChannelKey channel) {
        return revisions.getOrDefault(channel, highestEvictedRevision);
    }

    void addChannel(ChannelKey channel) {
        revisions.putIfAbsent(channel, highestEvictedRevision);
    }

    /** @param highestEvicted highest revision of all evicted channels */
    void evict(ChannelKey channel, long highestEvicted) {
        revisions.remove(channel);
        highestEvictedRevision = highestEvicted;
    }

    Map<String, Metadata.Item> items(ChannelKey channel) {
        Map<String, Metadata.Item> items = new LinkedHashMap<>();
        entries.stream()
                .filter(entry -> entry.channel.equals(channel))
                .forEach(entry -> items.put(entry.key, entry.item));
        return items;
    }

    Reply read(ChannelKey channel) {
        Map<String, Metadata.Item> items = items(channel);
        return new Reply.MetadataItems(channel, items.size(), revision(channel), items);
    }

    StorageEvent event(ChannelKey channel, boolean isSnapshot, String publisher, long utcMillis) {
        return new StorageEvent(
                isSnapshot,
                channel,
                revision(channel),
                items(channel),
                publisher,
                utcMillis,
                isSnapshot ? List.of() : removedKeys);
    }
}
