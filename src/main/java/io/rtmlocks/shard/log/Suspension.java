// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.version.Since;

/**
 * What release 1.4.0 stores and reports about a replica whose node has met another cluster. A folder with any state but
 * {@link State#ACTIVE} does not serve.
 *
 * @param rival a node of the other cluster; empty in the state {@link State#ACTIVE}
 */
@Since(21)
public record Suspension(State state, String rival) {

    @Since(21)
    public enum State {
        ACTIVE,
        WAITING,
        PAUSED,
        SUSPENDED
    }
}
