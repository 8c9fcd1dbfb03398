// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.cluster.Fitness;
import org.jspecify.annotations.Nullable;

/** How well the disk with a node's data folder works. */
enum DiskState {
    /** Also for a node without a data folder. */
    GOOD(Fitness.FAST),
    SLOW(Fitness.SLOW),
    FULL(Fitness.UNFIT),
    /** It takes seconds for each call, or has only just begun to hang. */
    STALLED(Fitness.SLOW),
    HUNG(Fitness.UNFIT);

    final Fitness fitness;

    DiskState(Fitness fitness) {
        this.fitness = fitness;
    }

    /** The worst that applies. */
    static DiskState of(@Nullable MemberStorage data) {
        if (data == null) {
            return GOOD;
        }
        if (data.isStalled()) {
            return data.speed().isSyncOverdue() ? HUNG : STALLED;
        }
        if (data.isFull()) {
            return FULL;
        }
        return data.speed().isSlow() ? SLOW : GOOD;
    }
}
