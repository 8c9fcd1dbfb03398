// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.RaftMessage;
import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.Suspension;
import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.ShardStorage;
import io.rtmlocks.wire.binary.BinaryCodecs;
import io.rtmlocks.wire.binary.BinaryWriter;
import java.nio.charset.StandardCharsets;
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

    public static void discard(ReplicaStorage storage) {
        storage.discard(ReplicaStorage.DiscardReason.REMOVED, storage.restarts());
    }

    /** Writes a suspension under the keys that release 1.4.0 uses. */
    public static void storeSuspension(DurableLog log, int shard, Suspension.State state) {
        ShardStorage identity = log.shard(2_048 + shard, Runnable::run);
        if (state == Suspension.State.SUSPENDED) {
            identity.saveState(1, "rival".getBytes(StandardCharsets.UTF_8));
        } else {
            Suspension stored = new Suspension(state, "rival");
            identity.saveState(
                    2,
                    new BinaryWriter()
                            .value(stored, BinaryCodecs.of(Suspension.class))
                            .toBytes());
        }
    }
}
