// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.journal;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.LockRef;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link Journal}, the oldest first, with an index for each channel and each lock.
 *
 * <p>Entries are immutable, and the link from one entry to the next never changes once it is set. An {@link #iterator} therefore needs no
 * copy, and returns the entries that existed when it was created, whatever is added or removed later. {@code SnapshotScan} relies on this.
 */
public final class JournalEntries implements Iterable<JournalEntry> {

    /** The lock name under which the index lists all entries of a channel. No real lock can have this name. */
    private static final String ALL_LOCKS = "";

    private final Map<LockRef, EntryQueue> index = new HashMap<>();
    private @Nullable Link first;
    private @Nullable Link last;
    private int size;
    private long bytes;

    private static final class Link {
        private final JournalEntry entry;
        private @Nullable Link next;

        Link(JournalEntry entry) {
            this.entry = entry;
        }
    }

    public int size() {
        return size;
    }

    long bytes() {
        return bytes;
    }

    @Nullable
    JournalEntry oldest() {
        return first == null ? null : first.entry;
    }

    /** @param lockName empty for all locks of the channel */
    public EntryQueue of(ChannelKey channel, String lockName) {
        EntryQueue found = index.get(new LockRef(channel, lockName));
        return found == null ? new EntryQueue() : found;
    }

    void add(JournalEntry entry) {
        Link link = new Link(entry);
        if (last == null) {
            first = link;
        } else {
            last.next = link;
        }
        last = link;
        size++;
        bytes += entry.bytes();
        keysOf(entry)
                .forEach(key ->
                        index.computeIfAbsent(key, any -> new EntryQueue()).add(entry));
    }

    void removeOldest() {
        Link link = Objects.requireNonNull(first);
        first = link.next;
        last = first == null ? null : last;
        size--;
        bytes -= link.entry.bytes();
        for (LockRef key : keysOf(link.entry)) {
            EntryQueue queue = Objects.requireNonNull(index.get(key));
            if (queue.removeThrough(link.entry.seq()) && queue.size() == 0) {
                index.remove(key);
            }
        }
    }

    private static List<LockRef> keysOf(JournalEntry entry) {
        Hold hold = entry.hold();
        return List.of(new LockRef(hold.channel(), ALL_LOCKS), new LockRef(hold.channel(), hold.lockName()));
    }

    @Override
    public Iterator<JournalEntry> iterator() {
        return first == null
                ? Collections.emptyIterator()
                : Stream.iterate(first, link -> Objects.requireNonNull(link.next))
                        .limit(size)
                        .map(link -> link.entry)
                        .iterator();
    }
}
