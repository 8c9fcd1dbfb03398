// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Metadata.Change;
import io.rtmlocks.lock.model.Metadata.Item;
import io.rtmlocks.lock.model.Metadata.Revision;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The storage of one channel: strings by key, each with a revision, and a major revision for the storage as a whole
 * (protocol/channels.md#storage).
 *
 * <p>Every write that changes something increments the major revision and gives it to the items it wrote. So revisions never repeat, even
 * for a key that was removed. A write takes effect as a whole or not at all.
 */
final class StoredItems {

    /** The estimated bytes of heap for each item that is sent to clients, without its value. */
    private static final int ITEM_OUTPUT_BYTES = 400;

    /**
     * The estimated bytes of heap for each character of a value that is sent to clients. The value goes to several gateways, and is copied
     * several times for each: when it is encoded, sent, and put into a frame.
     */
    private static final int OUTPUT_COPIES = 16;

    private long majorRevision;
    private ItemMap items;

    /** The size of the items, as {@code limits.metadataBytes} counts it. */
    private long bytes;

    StoredItems(long majorRevision, Map<String, Item> items) {
        this.majorRevision = majorRevision;
        this.items = ItemMap.EMPTY.with(items);
        items.forEach((key, item) -> bytes += bytesOf(key, item));
    }

    long majorRevision() {
        return majorRevision;
    }

    /** The items, in the order in which their keys were first written; unmodifiable, and never changed later. */
    Map<String, Item> items() {
        return items;
    }

    /** Writes or removes items. The caller has checked the rights, the keys and the lock guard. */
    Reply write(Request.WriteMetadata request, String author, long utcMillis, int bytesMax) {
        List<Change> changes = Metadata.changesOf(request);
        Revision revision = new Revision(majorRevision + 1, utcMillis, author);
        boolean isRemoval = request.operation() == Operation.REMOVE_METADATA;
        Set<String> keys = new HashSet<>();
        Map<String, Item> written = new LinkedHashMap<>();
        Map<String, Revision> newRevisions = new LinkedHashMap<>();
        for (Change change : changes) {
            keys.add(change.key());
            if (!isRemoval) {
                written.put(change.key(), new Item(change.value(), revision));
                newRevisions.put(change.key(), revision);
            }
        }
        ItemMap newItems = ItemMap.EMPTY;
        long newBytes = 0;
        if (request.items() != null) {
            newItems = isRemoval ? items.without(keys) : items.with(written);
            newBytes = bytes + bytesOf(keys, newItems) - bytesOf(keys, items);
        }
        Rejection outdated = checkRevisions(request, changes);
        Rejection rejection = outdated == null ? checkSize(newItems.size(), newBytes, bytesMax) : outdated;
        if (rejection != null) {
            return Reply.Rejected.of(request, rejection);
        }
        if (!newRevisions.isEmpty() || newItems.size() < items.size()) {
            majorRevision++;
            items = newItems;
            bytes = newBytes;
        }
        return new Reply.MetadataWritten(
                request.channel(), items.size(), majorRevision, Collections.unmodifiableMap(newRevisions));
    }

    void clear() {
        if (!items.isEmpty()) {
            majorRevision++;
            items = ItemMap.EMPTY;
            bytes = 0;
        }
    }

    private @Nullable Rejection checkRevisions(Request.WriteMetadata request, List<Change> changes) {
        boolean isMajorOutdated = request.majorRevision() == Metadata.CREATE_ONLY
                ? !items.isEmpty()
                : request.majorRevision() != Metadata.ANY_REVISION && request.majorRevision() != majorRevision;
        if (isMajorOutdated) {
            String reason = "the channel's metadata has revision " + majorRevision + ", not " + request.majorRevision();
            return Rejection.of(Rejection.Kind.OUTDATED_REVISION, reason);
        }
        for (Change change : changes) {
            Item item = items.get(change.key());
            if (item == null && request.operation() == Operation.UPDATE_METADATA) {
                String reason = "there is no key '" + change.key() + "' to update";
                return change.rejection(Rejection.Kind.OUTDATED_REVISION, Rejection.Cause.NO_SUCH_KEY, reason);
            }
            long current = item == null ? Metadata.CREATE_ONLY : item.revision().revision();
            if (change.revision() != Metadata.ANY_REVISION && change.revision() != current) {
                String reason = "the key '" + change.key() + "' has revision " + current + ", not " + change.revision();
                return change.rejection(Rejection.Kind.OUTDATED_REVISION, null, reason);
            }
        }
        return null;
    }

    /**
     * Rejects a write that would exceed the limits. If the storage is already too large because a limit was lowered, a write is still
     * accepted as long as it does not make the storage larger.
     */
    private @Nullable Rejection checkSize(int newCount, long newBytes, int bytesMax) {
        if (newCount > Metadata.KEYS_MAX && newCount > items.size()) {
            return Metadata.tooManyKeys(newCount);
        }
        return newBytes > bytesMax && newBytes > bytes ? Metadata.tooLarge(newBytes, bytesMax) : null;
    }

    /** Estimates how much heap is needed to send all items to clients. */
    long outputBytes() {
        return items.values().stream()
                .mapToLong(item ->
                        ITEM_OUTPUT_BYTES + (long) OUTPUT_COPIES * item.value().length())
                .sum();
    }

    private static long bytesOf(Set<String> keys, ItemMap among) {
        return keys.stream().mapToLong(key -> bytesOf(key, among.get(key))).sum();
    }

    private static long bytesOf(String key, @Nullable Item item) {
        return item == null ? 0 : Metadata.bytes(key, item.value());
    }
}
