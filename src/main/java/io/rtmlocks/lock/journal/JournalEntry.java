// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.journal;

import io.rtmlocks.lock.model.Hold;

/**
 * The start or the end of a hold in a {@link Journal}.
 *
 * @param seq the entry's number, which is higher than that of every earlier entry
 * @param utcMillis when the entry was added. It is never earlier than the time of the previous entry, even if the clock was set back
 */
public record JournalEntry(long seq, long utcMillis, Hold hold) {

    /** The heap that an entry takes apart from its texts: its objects, its index slots, and its share of a replica's snapshots. */
    private static final int FIXED_BYTES = 600;

    /** An estimate of the heap that the entry takes. */
    long bytes() {
        return FIXED_BYTES + hold.textBytes();
    }
}
