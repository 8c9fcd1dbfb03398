// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import io.rtmlocks.lock.version.Since;

/**
 * Whether a replica has stopped serving because its node has met another cluster. In every state but {@link State#ACTIVE}, it keeps its
 * data, but neither serves clients, nor votes, nor replicates entries. {@code cluster.SplitClusterGuard} has the transitions.
 *
 * @param rival a node of the other cluster; empty in the state {@link State#ACTIVE}
 */
@Since(21)
public record Suspension(State state, String rival) {

    public static final Suspension NONE = new Suspension(State.ACTIVE, "");

    /** In the order of increasing severity. */
    @Since(21)
    public enum State {
        ACTIVE,
        /** This cluster outranks the other one, but too few of its nodes are up to take over. */
        WAITING,
        /** The other cluster outranks this one, unless nodes that are down return with this one's data. */
        PAUSED,
        /** The other cluster outranks this one. */
        SUSPENDED
    }

    /** The suspension that the name of a rival stands for in formats before 21, which have no other states. */
    public static Suspension by(String rival) {
        return rival.isEmpty() ? NONE : new Suspension(State.SUSPENDED, rival);
    }

    public boolean isActive() {
        return state == State.ACTIVE;
    }

    public boolean isFinal() {
        return state == State.SUSPENDED;
    }
}
