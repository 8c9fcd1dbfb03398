// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.microraft.RaftConfig;
import io.microraft.RaftNode;
import io.microraft.persistence.RestoredRaftState;
import io.rtmlocks.shard.log.ShardLog;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Limits and periods of a {@link ReplicatedLog}, equal on all replicas of a shard.
 *
 * @param timeScale how many times faster than real time the protocol runs. MicroRaft's periods are whole seconds, so a scale of 4 allows
 *     periods of 250 ms
 * @param pendingCommandsMax accepted commands that are not applied yet; further ones are rejected
 * @param batchCommandsMax commands in one log entry
 * @param batchBytesMax the size at which a log entry is full
 * @param entriesPerMessageMax log entries in one append request
 * @param snapshotEveryEntries entries between two snapshots of a small table; the log keeps a tenth of that before the snapshot
 * @param snapshotEveryBytes bytes of entries that trigger an earlier snapshot; the log keeps half of that before the
 *     snapshot
 * @param snapshotChunkBytes the size at which a snapshot chunk is full
 * @param learnerLagEntriesMax how many entries a learner may be behind when it is promoted
 */
public record RaftSettings(
        int timeScale,
        int pendingCommandsMax,
        int batchCommandsMax,
        int batchBytesMax,
        int entriesPerMessageMax,
        int snapshotEveryEntries,
        int snapshotEveryBytes,
        int snapshotChunkBytes,
        int learnerLagEntriesMax) {

    public static final RaftSettings STANDARD = standard(2 * 1024 * 1024);

    static final int HEARTBEAT_PERIOD_SECONDS = 1;

    private static final int ELECTION_TIMEOUT_MILLIS = 1_000;
    private static final int HEARTBEAT_TIMEOUT_SECONDS = 3;
    private static final int REPORT_PERIOD_SECONDS = 2;

    public static RaftSettings standard(int snapshotEveryBytes) {
        return new RaftSettings(
                4, ShardLog.PENDING_COMMANDS_MAX, 500, 64 * 1024, 64, 8_000, snapshotEveryBytes, 128 * 1024, 100);
    }

    /** How long a peer may be silent before it counts as failed, in real time. */
    long heartbeatTimeoutMillis() {
        return TimeUnit.SECONDS.toMillis(HEARTBEAT_TIMEOUT_SECONDS) / timeScale;
    }

    /** A builder with these settings, and with the state that the endpoint has stored, if any. */
    RaftNode.RaftNodeBuilder nodeBuilder(
            ReplicaEndpoint self,
            List<ReplicaEndpoint> initialMembers,
            @Nullable RaftStateStore store,
            @Nullable RestoredRaftState restored) {
        RaftNode.RaftNodeBuilder builder = RaftNode.newBuilder();
        if (store != null) {
            builder.setStore(store);
        }
        return restored == null
                ? builder.setConfig(config(0))
                        .setLocalEndpoint(self)
                        .setInitialGroupMembers(List.copyOf(initialMembers))
                : builder.setConfig(config(restored.getLogEntries().size())).setRestoredState(restored);
    }

    /** @param storedEntries how many entries the log begins with, for which MicroRaft must have room; see {@link LogCapacity} */
    private RaftConfig config(int storedEntries) {
        return RaftConfig.newBuilder()
                .setLeaderElectionTimeoutMillis(ELECTION_TIMEOUT_MILLIS)
                .setLeaderHeartbeatPeriodSecs(HEARTBEAT_PERIOD_SECONDS)
                .setLeaderHeartbeatTimeoutSecs(HEARTBEAT_TIMEOUT_SECONDS)
                .setRaftNodeReportPublishPeriodSecs(REPORT_PERIOD_SECONDS)
                .setAppendEntriesRequestBatchSize(entriesPerMessageMax)
                .setMaxPendingLogEntryCount(pendingCommandsMax)
                .setCommitCountToTakeSnapshot(snapshotEveryEntries + storedEntries)
                // Off, because if a replica loses its leader while it fetches snapshot chunks from followers, it never
                // asks for the rest.
                .setTransferSnapshotsFromFollowersEnabled(false)
                .build();
    }
}
