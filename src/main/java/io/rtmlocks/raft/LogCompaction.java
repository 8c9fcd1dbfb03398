// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.raft;

import static io.rtmlocks.raft.RaftModelCodec.MODEL;

import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.log.RaftLog;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotEntry;
import io.rtmlocks.log.ShardLog.ShardStateMachine;
import io.rtmlocks.log.ShardLogEntry;
import io.rtmlocks.wire.SnapshotCodec;
import io.rtmlocks.wire.SnapshotPart;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Replaces applied log entries by a snapshot when there are many or large ones, or when the last snapshot keeps many replies in memory that
 * the table has forgotten. The log keeps some entries before the snapshot for followers that are slightly behind. All replicas take their
 * snapshots at the same indexes.
 *
 * <p>This replaces the snapshots of MicroRaft 0.9, which counts entries but not their size. MicroRaft takes none of its
 * own, because it always finds one at the index where it would. Two snapshots closer to each other than the number of
 * kept entries would leave gaps in the log.
 */
final class LogCompaction {

    private static final int RETAINED_BYTES_DIVISOR = 2;

    private final RaftNodeImpl node;
    private final RaftSettings settings;
    private final ShardStateMachine stateMachine;
    private final @Nullable RaftStateStore store;
    private final int retainedEntriesMax;
    private long bytesSinceSnapshot;
    private long forgottenAtSnapshot;

    /** @param store null if the replica keeps everything in memory */
    LogCompaction(
            RaftNodeImpl node, RaftSettings settings, ShardStateMachine stateMachine, @Nullable RaftStateStore store) {
        this.node = node;
        this.settings = settings;
        this.stateMachine = stateMachine;
        this.store = store;
        this.retainedEntriesMax = RaftLog.getMaxLogEntryCountToKeepAfterSnapshot(settings.snapshotEveryEntries());
    }

    /** Called after each applied entry, in order. */
    void onApplied(long index, int entryBytes) {
        bytesSinceSnapshot += entryBytes;
        if (bytesSinceSnapshot >= settings.snapshotEveryBytes()
                || index % settings.snapshotEveryEntries() == 0
                || stateMachine.forgottenReplies() - forgottenAtSnapshot >= settings.snapshotEveryEntries()) {
            RaftLog log = node.state().log();
            SnapshotEntry snapshot = createSnapshot(log.getLogEntry(index));
            log.setSnapshot(snapshot, lastDiscardedIndex(log, index));
            if (store != null) {
                store.saveSnapshot(snapshot);
            }
            onSnapshotInstalled();
        }
    }

    /** The log begins with a new snapshot, of this replica or of the leader. */
    void onSnapshotInstalled() {
        bytesSinceSnapshot = 0;
        forgottenAtSnapshot = stateMachine.forgottenReplies();
    }

    private SnapshotEntry createSnapshot(LogEntry lastEntry) {
        RaftGroupMembersView members =
                node.state().committedGroupMembers().populate(MODEL.createRaftGroupMembersViewBuilder());
        List<SnapshotPart> parts = SnapshotCodec.encode(stateMachine.snapshot(), settings.snapshotChunkBytes());
        return RaftModelCodec.snapshotEntry(lastEntry.getTerm(), lastEntry.getIndex(), parts, members);
    }

    /** @return index of the last entry to discard */
    private long lastDiscardedIndex(RaftLog log, long snapshotIndex) {
        long index = snapshotIndex;
        long remainingBytes = settings.snapshotEveryBytes() / RETAINED_BYTES_DIVISOR;
        while (snapshotIndex - index < retainedEntriesMax && log.containsLogEntry(index)) {
            remainingBytes -= log.getLogEntry(index).getOperation() instanceof ShardLogEntry batch ? batch.bytes() : 0;
            if (remainingBytes < 0) {
                break;
            }
            index--;
        }
        return index;
    }
}
