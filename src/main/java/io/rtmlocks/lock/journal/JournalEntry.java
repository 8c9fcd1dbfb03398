// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.journal;

import io.rtmlocks.lock.model.Hold;

/**
 * The start or the end of a hold in a {@link Journal}.
 *
 * @param seq grows from entry to entry
 * @param utcMillis when it was added; never before that of an earlier entry, even if the clock was set back
 */
public record JournalEntry(long seq, long utcMillis, Hold hold) {

    /** The heap that an entry takes apart from its texts: its objects, its index slots, and its share of a replica's snapshots. */
    private static final int FIXED_BYTES = 600;

    /** An estimate of the heap that it takes. */
    long bytes() {
        return FIXED_BYTES + hold.textBytes();
    }
}
