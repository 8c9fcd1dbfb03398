// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.lock.version.Since;

/**
 * The wish to begin a cluster.
 *
 * @param isNew whether no client can have a lock from an earlier installation, so that grants need no pause
 * @param ignoresMissing whether the addresses in {@code cluster.members} that do not answer are known to be dead
 */
@Since(22)
public record InitRequest(boolean isNew, boolean ignoresMissing) {

    /** The effect of {@code cluster.initBefore}, and the constant wish of a node without a data folder. */
    static final InitRequest AUTOMATIC = new InitRequest(true, false);

    /** The request that results if both are made at once. */
    InitRequest and(InitRequest other) {
        return new InitRequest(isNew && other.isNew, ignoresMissing || other.ignoresMissing);
    }
}
