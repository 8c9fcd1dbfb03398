// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import org.jspecify.annotations.Nullable;

/** How well the disk with a node's data folder works. */
enum DiskState {
    /** Also for a node without a data folder. */
    GOOD,
    SLOW,
    FULL,
    STALLED;

    /** The worst that applies. */
    static DiskState of(@Nullable MemberStorage data) {
        if (data == null) {
            return GOOD;
        }
        if (data.isStalled()) {
            return STALLED;
        }
        if (data.isFull()) {
            return FULL;
        }
        return data.isSlow() ? SLOW : GOOD;
    }
}
