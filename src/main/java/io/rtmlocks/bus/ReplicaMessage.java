// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.bus.ShardMessage.ShardEndpoint;

/** A message between replicas of a shard. Only their logs know its form. */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record ReplicaMessage(int shard, byte[] bytes) implements ShardMessage {

    @Override
    public void deliverTo(ShardEndpoint endpoint) {
        endpoint.onReplicaMessage(bytes);
    }
}
