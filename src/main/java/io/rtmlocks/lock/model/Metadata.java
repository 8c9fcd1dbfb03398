// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The items of a channel's storage, the changes that requests make to them, and the limits of both (protocol/channels.md#storage). */
public final class Metadata {

    /** As the expected revision of a write, means that the revision is not checked. */
    public static final long ANY_REVISION = -1;

    /** As the expected revision of a write, means that the key must not exist yet. */
    public static final long CREATE_ONLY = 0;

    private static final int KEY_LENGTH_MAX = 32;

    /**
     * The maximum number of keys in a channel. Replies and events carry all items, and a short item becomes ten times as large in JSON. A
     * limit on the stored bytes alone would therefore not keep those messages small.
     */
    public static final int KEYS_MAX = 500;

    private Metadata() {}

    /**
     * Rejects a write that would fail whatever the storage contains: one that {@link #checkKeys} rejects, or whose own items are already
     * too large or too many (-12012).
     *
     * <p>This check runs before the command is sent to the shard, so that such a write takes no space in the log of every replica.
     *
     * @param bytesMax the maximum size of all items in a channel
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
     * Rejects an illegal key (-12011) and a key that is named twice (-12013). The reason does not quote an illegal key, because replies are
     * cached, and a client could make the key arbitrarily long.
     *
     * @return the rejection, null for none
     */
    public static @Nullable Rejection checkKeys(List<Change> changes) {
        Set<String> seenKeys = new HashSet<>();
        for (Change change : changes) {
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

    private static boolean isLegalKey(String key) {
        return !key.isEmpty() && key.length() <= KEY_LENGTH_MAX && key.chars().allMatch(c -> c >= ' ' && c <= '~');
    }

    public static long bytes(String key, String value) {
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

    public static Rejection tooManyKeys(int keys) {
        String reason = "the channel's metadata would have " + keys + " keys, but the limit is " + KEYS_MAX;
        return Rejection.of(Rejection.Kind.METADATA_TOO_LARGE, reason);
    }

    public static Rejection tooLarge(long bytes, int bytesMax) {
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
        public Rejection rejection(Rejection.Kind kind, Rejection.@Nullable Cause cause, String reason) {
            return new Rejection(kind, reason, new Rejection.Detail(cause, null, key));
        }
    }

    /** The revision, time and author of the write that last changed an item. */
    public record Revision(long revision, long updatedUtcMillis, String author) implements Described {
        @Override
        public void describe(FieldWriter out) {
            out.number("revision", revision).number("updated", updatedUtcMillis).text("authorUid", author);
        }
    }

    /** One stored item. */
    public record Item(String value, Revision revision) implements Described {
        public Item withRevision(long number) {
            return new Item(value, new Revision(number, revision.updatedUtcMillis, revision.author));
        }

        @Override
        public void describe(FieldWriter out) {
            revision.describe(out.text("value", value));
        }
    }
}
