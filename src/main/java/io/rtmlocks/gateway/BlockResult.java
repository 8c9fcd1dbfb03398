// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.lock.model.UserBlock;
import org.jspecify.annotations.Nullable;

/**
 * The result of signing a user out, or of lifting a user's block.
 *
 * @param block null if nothing was changed
 * @param missingShards how many shards have not confirmed the block in time
 */
public record BlockResult(Outcome outcome, @Nullable UserBlock block, int missingShards) {

    public enum Outcome {
        /** All shards have committed the block. */
        DONE,
        /** Some shards have not confirmed the block. When they are back, they get it from any gateway that has it. */
        UNCONFIRMED,
        /** No shard has confirmed the block. It takes effect only if a shard still commits it. */
        UNKNOWN,
        /** The gateway reaches no shard. */
        UNAVAILABLE,
        /** There is no room for one more block. */
        FULL,
        /** The user has no block to lift. */
        NOT_BLOCKED
    }
}
