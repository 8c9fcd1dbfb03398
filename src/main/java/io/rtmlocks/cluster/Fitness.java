// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

/** How far the shards can rely on a node. The constants are ordered from best to worst. */
public enum Fitness {
    /** Only such a node is offered shards for balance. */
    FAST,
    /** Its disk is slow. It takes over only from an unfit leader, and counts only when another slow node wants to stop. */
    SLOW,
    /** It drains or is being removed, or its disk is full or hangs. */
    UNFIT
}
