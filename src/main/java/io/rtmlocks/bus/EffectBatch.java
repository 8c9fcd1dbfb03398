// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.lock.model.Effect;
import java.util.List;

/**
 * Effects that a shard's leader sends to a gateway, in order.
 *
 * @param stream the number of the stream to which this batch belongs, see {@link CommandBatch}
 * @param sequenceNumber the position of this batch among those that the leader has sent in the stream, starting at 0
 * @param committedNanos when the first effect was committed, on the clock of this process; {@link #UNKNOWN_COMMIT_TIME} from another node
 */
public record EffectBatch(int shard, long stream, long sequenceNumber, List<Effect> effects, long committedNanos)
        implements GatewayMessage {

    /** Replaces the commit time in a batch from another node, because the clocks of two nodes cannot be compared. */
    public static final long UNKNOWN_COMMIT_TIME = 0;

    /** Tells the leader that the gateway has sent its clients every {@code LOCK_LOST} in the stream, up to and including this batch. */
    public record LockLostAck(int shard, String gateway, long stream, long sequenceNumber) implements ShardMessage {}
}
