// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.raft;

import io.rtmlocks.bus.NodeMessages;
import io.rtmlocks.bus.ReplicaMessage;
import java.util.Objects;
import java.util.Optional;

/** The message with which a leader asks a replica to give up its state and start again. */
public final class RestartRequest {

    private RestartRequest() {}

    /** The request for the replica that gets these messages, which name its current endpoint. Empty if none is for the shard. */
    public static Optional<byte[]> forReceiverOf(byte[] messages, int shard) {
        return NodeMessages.decode(messages).stream()
                .filter(ReplicaMessage.class::isInstance)
                .map(ReplicaMessage.class::cast)
                .filter(message -> message.shard() == shard)
                .findAny()
                .map(message -> Objects.requireNonNull(ReplicaEnvelope.decode(message.bytes())))
                .map(seen -> new ReplicaEnvelope(seen.bootstrapId(), seen.sender(), seen.receiver(), new byte[0]))
                .map(envelope -> NodeMessages.encode(new ReplicaMessage(shard, envelope.encode())));
    }
}
