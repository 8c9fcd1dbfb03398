// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;

/** A circumstance that lasts for a whole run of {@link Simulation}. Each is drawn independently, so that any of them can meet. */
public enum Mode {
    /** The faults last twice as long. */
    LONG_RUN(8),

    /** The logs are short, so replicas often catch up from a snapshot. */
    FREQUENT_SNAPSHOTS(3),

    /** Each node has the format of the previous release until it starts again. */
    ROLLING_UPGRADE(3),

    /** Each node has several gateways. */
    SEVERAL_GATEWAYS(3),

    /** Half of the connections use the HTTP fallback. */
    CLIENTS_OVER_HTTP(3),

    /** Clients send bursts to nodes that can take little work at a time. */
    OVERLOAD(3),

    /** A few busy clients spend the allowance. */
    SCARCE_ALLOWANCE(3),

    /** The allowance also applies while the node has capacity to spare. */
    STRICT_ALLOWANCE(2),

    /** The clients use up the budget for state. */
    LITTLE_MEMORY(3),

    /** An operator signs users out. */
    SIGN_OUTS(3),

    /** After a power cut of all nodes, none can load its data for a while. */
    LOAD_FAULTS(3),

    /** The nodes throw exceptions in the middle of their steps. */
    EXCEPTIONS(4),

    /** A user with narrow rights sends valid frames in any order. */
    MISBEHAVING_USER(3),

    /** A session leaves a shard after seconds without a request there. */
    BRIEF_STAYS(2);

    private final int oneIn;

    Mode(int oneIn) {
        this.oneIn = oneIn;
    }

    /** The modes of a run. They stay the same when a generator changes, or when a mode is added at the end. */
    static Set<Mode> of(long seed) {
        SplittableRandom random = new SplittableRandom(new SplittableRandom(seed).nextLong());
        Set<Mode> modes = EnumSet.allOf(Mode.class);
        modes.removeIf(mode -> random.nextInt(mode.oneIn) != 0);
        return modes;
    }
}
