// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.wire.binary.BadMessageException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A vote as other replicas hear of it: a granted one, or that of a candidate for itself. */
public record Vote(int shard, ReplicaEndpoint voter, int term, ReplicaEndpoint candidate) {

    /** @return null for a message that tells of no vote */
    public static @Nullable Vote in(ReplicaMessage message) {
        ReplicaEnvelope envelope = ReplicaEnvelope.decode(message.bytes());
        if (envelope == null || envelope.isEndpointAnnouncement() || TableTransfer.isMessage(envelope.content())) {
            return null;
        }
        try {
            RaftMessage content = RaftMessageCodec.decode(envelope.content());
            if (content instanceof VoteRequest) {
                return new Vote(message.shard(), envelope.sender(), content.getTerm(), envelope.sender());
            }
            return content instanceof VoteResponse response && response.isGranted()
                    ? new Vote(message.shard(), envelope.sender(), content.getTerm(), envelope.receiver())
                    : null;
        } catch (BadMessageException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** The same message with its sender as the receiver. A granted vote becomes one for a second candidate. */
    public static ReplicaMessage readdressedToSender(ReplicaMessage message) {
        ReplicaEnvelope envelope = Objects.requireNonNull(ReplicaEnvelope.decode(message.bytes()));
        ReplicaEndpoint sender = envelope.sender();
        return new ReplicaMessage(
                message.shard(),
                new ReplicaEnvelope(envelope.bootstrapId(), sender, sender, envelope.content()).encode());
    }
}
