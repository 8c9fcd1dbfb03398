// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A queue of {@link Journal} entries, the oldest first, with binary search by number and by time. */
public final class EntryQueue {

    private List<@Nullable JournalEntry> slots = new ArrayList<>(2);
    private int head;

    public int size() {
        return slots.size() - head;
    }

    public JournalEntry get(int position) {
        return Objects.requireNonNull(slots.get(head + position));
    }

    void add(JournalEntry entry) {
        slots.add(entry);
    }

    /** Removes all entries up to and including this number, and returns whether there were any. */
    boolean removeThrough(long seq) {
        int formerSize = size();
        while (size() > 0 && get(0).seq() <= seq) {
            slots.set(head++, null);
        }
        if (head > size()) {
            slots = new ArrayList<>(slots.subList(head, slots.size()));
            head = 0;
        }
        return size() < formerSize;
    }

    /** @return the position of the first entry after this one, {@link #size} for none */
    int positionAfter(long seq) {
        return firstThat(entry -> entry.seq() > seq);
    }

    /** @return the position of the first entry that was added at this time or later, {@link #size} for none */
    int positionAt(long utcMillis) {
        return firstThat(entry -> entry.utcMillis() >= utcMillis);
    }

    private int firstThat(Predicate<JournalEntry> isLateEnough) {
        int low = 0;
        for (int high = size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (isLateEnough.test(get(middle))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
