// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

/** A message between the replicas of a shard. Its bytes are opaque to the bus. */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record ReplicaMessage(int shard, byte[] bytes) implements ShardMessage {}
