// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.ReplicaGroup;
import java.util.List;
import java.util.Objects;

/** Lets the simulations reproduce what faulty code would store or send. */
public final class ReplicaTampering {
    private ReplicaTampering() {}

    public static void storeGroup(ReplicaStorage storage, ReplicaGroup group) {
        storage.saveGroup(group);
    }

    /** Turns an append request into a probe with an unknown number. Neither side then draws a conclusion from its rejection. */
    public static ReplicaMessage asStaleProbe(ReplicaMessage message) {
        ReplicaEnvelope envelope = Objects.requireNonNull(ReplicaEnvelope.decode(message.bytes()));
        if (!RaftMessageCodec.isFromLeader(envelope.content())
                || !(assertDoesNotThrow(() -> RaftMessageCodec.decode(envelope.content()))
                        instanceof AppendEntriesRequest request)) {
            return message;
        }
        RaftMessage probe = RaftInternals.MODEL
                .createAppendEntriesRequestBuilder()
                .setGroupId(request.getGroupId())
                .setSender(request.getSender())
                .setTerm(request.getTerm())
                .setPreviousLogIndex(request.getPreviousLogIndex())
                .setPreviousLogTerm(request.getPreviousLogTerm())
                .setLogEntries(List.of())
                .setFlowControlSequenceNumber(Integer.MAX_VALUE)
                .build();
        byte[] content = RaftMessageCodec.encode(probe, FormatVersion.PREVIOUS);
        return new ReplicaMessage(
                message.shard(),
                new ReplicaEnvelope(envelope.bootstrapId(), envelope.sender(), envelope.receiver(), content).encode());
    }
}
