// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import java.util.List;

/** A search of an operator through a whole table, a slice at a time. The table may apply commands between the slices. */
public interface Search {

    /** How many channels, locks or sessions one slice visits. */
    int ENTRIES_PER_SLICE = 2_000;

    /** @return whether all entries have been visited */
    boolean searchSlice();

    /** The entries that have been found. */
    List<Described> entries();
}
