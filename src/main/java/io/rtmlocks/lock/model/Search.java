// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import java.util.List;

/** An operator's search of a whole table, which runs in slices. The table may apply commands between the slices. */
public interface Search {

    /** How many channels, locks or sessions one slice visits. */
    int ENTRIES_PER_SLICE = 2_000;

    /** @return whether all entries have been visited */
    boolean searchSlice();

    /** The entries that have been found. */
    List<Described> entries();
}
