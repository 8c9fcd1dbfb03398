// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The storage of one channel: strings by key, each with a revision, and a major revision for the whole (protocol.md
 * §6).
 *
 * <p>Every write that changes something increments the major revision and gives it to the items it wrote. So revisions
 * never repeat, even for a key that was removed. A write takes effect as a whole or not at all.
 */
public final class Metadata {

    /** Writes without a check of the revision. */
    public static final long ANY_REVISION = -1;

    /** Writes only if the key does not exist yet. */
    public static final long CREATE_ONLY = 0;

    private static final int KEY_LENGTH_MAX = 32;

    private static final int ITEM_OUTPUT_BYTES = 400;

    /** A value goes to several gateways, and is copied several times on each way: to encode it, to send it, and to make it a frame. */
    private static final int OUTPUT_COPIES = 16;

    /** The reply and every event carry all items, and a short item takes ten times its size there. This bounds them. */
    private static final int KEYS_MAX = 500;

    private long majorRevision;
    private Map<String, Item> items;

    Metadata(long majorRevision, Map<String, Item> items) {

        this.majorRevision = majorRevision;
        this.items = items;
    }

    long majorRevision() {
        return majorRevision;
    }

    /** The items, in the order in which their keys were first written; unmodifiable, and never changed later. */
    Map<String, Item> items() {
        return items;
    }

    /**
     * Rejects, before a command is sent to the shard, a write that no state of the storage could accept: one that {@link #checkKeys}
     * rejects, or whose items alone are too large or too many (-12012).
     *
     * @param bytesMax of the items of a channel
     * @return the rejection, null for none
     */
    public static @Nullable Reply validate(Request any, int bytesMax) {
        List<Change> changes = changesOf(any);
        if (changes.isEmpty()) {
            return null;
        }
        Rejection rejection = checkKeys(changes);
        if (rejection == null && any.operation() != Operation.REMOVE_METADATA) {
            long bytes = changes.stream()
                    .mapToLong(change -> bytes(change.key, change.value))
                    .sum();
            rejection = changes.size() > KEYS_MAX
                    ? tooManyKeys(changes.size())
                    : bytes > bytesMax ? tooLarge(bytes, bytesMax) : null;
        }
        return rejection == null ? null : Reply.Rejected.of(any, rejection);
    }

    /** The items that a write or a commit names; none for other requests. */
    public static List<Change> changesOf(Request any) {
        Commit commit = any.commit();
        if (commit != null) {
            return commit.items();
        }
        return any instanceof Request.WriteMetadata write && write.items() != null ? write.items() : List.of();
    }

    /**
     * Rejects an illegal key (-12011) and a key that is named twice (-12013). The reason does not repeat an illegal
     * key: replies are cached, and the client decides how long a key is.
     *
     * @return the rejection, null for none
     */
    static @Nullable Rejection checkKeys(@Nullable List<Change> changes) {
        Set<String> seenKeys = new HashSet<>();
        for (Change change : changes == null ? List.<Change>of() : changes) {
            if (!isLegalKey(change.key)) {
                String reason =
                        "key " + (seenKeys.size() + 1) + " of this write must be 1 to 32 printable ASCII characters";
                return Rejection.of(Rejection.Kind.KEY_NOT_LEGAL, reason);
            }
            if (!seenKeys.add(change.key)) {
                return change.rejection(
                        Rejection.Kind.DUPLICATE_KEY, null, "the key '" + change.key + "' appears more than once");
            }
        }
        return null;
    }

    /** Writes or removes items. The caller has checked the rights, the keys and the lock guard. */
    Reply write(Request.WriteMetadata request, String author, long utcMillis, int bytesMax) {
        Map<String, Item> newItems = request.items() == null ? Map.of() : new LinkedHashMap<>(items);
        Map<String, Revision> newRevisions = new LinkedHashMap<>();
        List<Change> changes = request.items() == null ? List.of() : request.items();
        Revision revision = new Revision(majorRevision + 1, utcMillis, author);
        for (Change change : changes) {
            if (request.operation() == Operation.REMOVE_METADATA) {
                newItems.remove(change.key);
            } else {
                newItems.put(change.key, new Item(change.value, revision));
                newRevisions.put(change.key, revision);
            }
        }
        Rejection outdated = checkRevisions(request, changes);
        Rejection rejection = outdated == null ? checkSize(newItems, bytesMax) : outdated;
        if (rejection != null) {
            return Reply.Rejected.of(request, rejection);
        }
        if (!newRevisions.isEmpty() || newItems.size() < items.size()) {
            majorRevision++;
            items = Collections.unmodifiableMap(newItems);
        }
        return new Reply.MetadataWritten(
                request.channel(), items.size(), majorRevision, Collections.unmodifiableMap(newRevisions));
    }

    private @Nullable Rejection checkRevisions(Request.WriteMetadata request, List<Change> changes) {
        boolean isMajorOutdated = request.majorRevision() == CREATE_ONLY
                ? !items.isEmpty()
                : request.majorRevision() != ANY_REVISION && request.majorRevision() != majorRevision;
        if (isMajorOutdated) {
            String reason = "the channel's metadata has revision " + majorRevision + ", not " + request.majorRevision();
            return Rejection.of(Rejection.Kind.OUTDATED_REVISION, reason);
        }
        for (Change change : changes) {
            Item item = items.get(change.key);
            if (item == null && request.operation() == Operation.UPDATE_METADATA) {
                String reason = "there is no key '" + change.key + "' to update";
                return change.rejection(Rejection.Kind.OUTDATED_REVISION, Rejection.Cause.NO_SUCH_KEY, reason);
            }
            long current = item == null ? CREATE_ONLY : item.revision.revision;
            if (change.revision != ANY_REVISION && change.revision != current) {
                String reason = "the key '" + change.key + "' has revision " + current + ", not " + change.revision;
                return change.rejection(Rejection.Kind.OUTDATED_REVISION, null, reason);
            }
        }
        return null;
    }

    /** A storage that is over a limit, because the limit was lowered, accepts every write that does not make it larger. */
    private @Nullable Rejection checkSize(Map<String, Item> newItems, int bytesMax) {
        if (newItems.size() > KEYS_MAX && newItems.size() > items.size()) {
            return tooManyKeys(newItems.size());
        }
        long bytes = bytes(newItems);
        return bytes > bytesMax && bytes > bytes(items) ? tooLarge(bytes, bytesMax) : null;
    }

    private static boolean isLegalKey(String key) {
        return !key.isEmpty() && key.length() <= KEY_LENGTH_MAX && key.chars().allMatch(c -> c >= ' ' && c <= '~');
    }

    /** Roughly the heap that all items take on their way to clients. */
    long outputBytes() {
        return items.values().stream()
                .mapToLong(item -> ITEM_OUTPUT_BYTES + (long) OUTPUT_COPIES * item.value.length())
                .sum();
    }

    private static long bytes(Map<String, Item> items) {
        return items.entrySet().stream()
                .mapToLong(entry -> bytes(entry.getKey(), entry.getValue().value))
                .sum();
    }

    private static long bytes(String key, String value) {
        return key.length() + utf8Length(value);
    }

    private static long utf8Length(String text) {
        long bytes = 0;
        for (int i = 0; i < text.length(); ) {
            int c = text.codePointAt(i);
            bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : c < 0x10000 ? 3 : 4;
            i += Character.charCount(c);
        }
        return bytes;
    }

    private static Rejection tooManyKeys(int keys) {
        String reason = "the channel's metadata would have " + keys + " keys, but the limit is " + KEYS_MAX;
        return Rejection.of(Rejection.Kind.METADATA_TOO_LARGE, reason);
    }

    private static Rejection tooLarge(long bytes, int bytesMax) {
        String reason =
                "the channel's metadata would have " + bytes + " bytes, but limits.metadataBytes allows " + bytesMax;
        return Rejection.of(Rejection.Kind.METADATA_TOO_LARGE, reason);
    }

    /**
     * One item of a write.
     *
     * @param value the new value; ignored by a removal
     * @param revision {@link #ANY_REVISION}, {@link #CREATE_ONLY}, or the revision that the item must have
     */
    public record Change(String key, String value, long revision) {
        private Rejection rejection(Rejection.Kind kind, Rejection.@Nullable Cause cause, String reason) {
            return new Rejection(kind, reason, new Rejection.Detail(cause, null, key));
        }
    }

    /** The write that an item comes from. */
    public record Revision(long revision, long updatedUtcMillis, String author) implements Described {
        @Override
        public void describe(FieldWriter out) {
            out.number("revision", revision).number("updated", updatedUtcMillis).text("authorUid", author);
        }
    }

    /** One stored item. */
    public record Item(String value, Revision revision) implements Described {
        long bytes(String key) {
            return StateBytes.item(key, value, revision.author);
        }

        Item skipRevisions(long count) {
            return new Item(value, new Revision(revision.revision + count, revision.updatedUtcMillis, revision.author));
        }

        @Override
        public void describe(FieldWriter out) {
            revision.describe(out.text("value", value));
        }
    }
}
