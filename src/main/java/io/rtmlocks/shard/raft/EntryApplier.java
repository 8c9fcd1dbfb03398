// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.rtmlocks.shard.log.AppliedMark;
import io.rtmlocks.shard.log.LoadedTable;
import io.rtmlocks.shard.log.ShardLog.ShardStateMachine;
import io.rtmlocks.shard.log.ShardLogEntry;
import io.rtmlocks.shard.log.ShardLogEntry.Proposal;
import io.rtmlocks.support.time.Slices;
import io.rtmlocks.wire.binary.SnapshotPart;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Applies committed entries and snapshots to a replica's state machine, without blocking the event loop for long. MicroRaft delivers a
 * whole snapshot, or all entries that a restarted replica has stored, in one call. The replica goes on voting and storing entries while its
 * table catches up.
 *
 * <pre>
 * state      | input                                  | action
 * -----------+----------------------------------------+-----------------------------------------------------------------------------
 * up to date | an entry                               | apply it at once
 * up to date | more entries than fit into one message | queue them, and apply them in short slices; a leader applies all at once
 * behind     | an entry                               | queue it, and apply the two oldest queued entries, so that the queue shrinks
 * any        | a snapshot                             | drop the queued entries, and build the table on another thread
 * loading    | an entry                               | queue it
 * loading    | the table is built                     | install the table, and apply the queued entries in short slices
 * any        | building or applying fails             | stop the replica
 * </pre>
 *
 * <p>Confined to the shard's context.
 */
final class EntryApplier {

    static final int COMMANDS_PER_SLICE = 1_000;

    /** The replica. Called on the shard's context. */
    interface Host {

        /** Whether the replica accepts commands as the leader. If so, committed entries must be applied without delay. */
        boolean isServing();

        void beforeCommand();

        void onApplied(ShardLogEntry entry);
    }

    /** @param entry null if the log entry changes the members of the Raft group, and so has no commands */
    private record Committed(long index, @Nullable ShardLogEntry entry) {}

    private final RaftInternals raft;
    private final RaftSettings settings;
    private final RaftPorts.ShardExecutor executor;
    private final ScaledExecutor tasks;
    private final ShardStateMachine stateMachine;
    private final Host host;
    private final Slices slices;
    private final LogCompaction compaction;
    private final AppliedMark mark;
    private final Queue<Committed> backlog = new ArrayDeque<>();
    private long lastCommandIndex;

    /** The index of the snapshot whose table is being built, 0 for none. */
    private long loadingIndex;

    private boolean isSliceScheduled;

    /** @param store null if the replica keeps everything in memory */
    EntryApplier(
            RaftInternals raft,
            RaftSettings settings,
            RaftPorts.ShardExecutor executor,
            ScaledExecutor tasks,
            ShardStateMachine stateMachine,
            @Nullable RaftStateStore store,
            AppliedMark mark,
            Host host) {
        this.raft = raft;
        this.settings = settings;
        this.executor = executor;
        this.tasks = tasks;
        this.stateMachine = stateMachine;
        this.host = host;
        this.slices = (delayMillis, task) -> executor.schedule(delayMillis, () -> tasks.runUnlessStopped(task));
        this.compaction = new LogCompaction(raft, settings, stateMachine, store, slices);
        this.mark = mark;
    }

    /** Whether the state machine lacks something that the log has committed. */
    boolean isCatchingUp() {
        return loadingIndex != 0 || !backlog.isEmpty();
    }

    /** @param entry null if the log entry changes the members of the Raft group, and so has no commands */
    void onCommitted(long index, @Nullable ShardLogEntry entry) {
        tasks.runUnlessStopped(() -> {
            compaction.onCommitted();
            backlog.add(new Committed(index, entry));
            if (loadingIndex != 0) {
                return;
            }
            boolean isOneOfMany = raft.commitIndex() - index >= settings.entriesPerMessageMax();
            int count = host.isServing() ? backlog.size() : isOneOfMany ? 0 : 2;
            for (int i = 0; i < count && !backlog.isEmpty(); i++) {
                applyNext();
            }
            scheduleSlice();
        });
    }

    private void scheduleSlice() {
        if (backlog.isEmpty() || isSliceScheduled) {
            return;
        }
        isSliceScheduled = true;
        slices.schedule(Slices.PAUSE_MILLIS, () -> {
            isSliceScheduled = false;
            if (loadingIndex == 0) {
                applySlice();
            }
        });
    }

    private void applySlice() {
        long endIndex = lastCommandIndex + COMMANDS_PER_SLICE;
        while (lastCommandIndex < endIndex && !backlog.isEmpty()) {
            applyNext();
        }
        scheduleSlice();
    }

    private void applyNext() {
        Committed next = backlog.remove();
        ShardLogEntry entry = next.entry;
        if (entry != null) {
            for (Proposal each : entry.proposals()) {
                host.beforeCommand();
                compaction.beforeCommand(each.command());
                stateMachine.apply(++lastCommandIndex, entry.moment(), each.gateway(), each.command());
            }
            entry.discardProposals();
        }
        compaction.onApplied(entry == null ? 0 : entry.bytes());
        mark.onApplied(next.index, lastCommandIndex);
        if (backlog.isEmpty()) {
            compaction.startIfDue(next.index);
        }
        if (entry != null) {
            host.onApplied(entry);
        }
    }

    /** Called when a snapshot from the leader or from the disk has replaced the start of the log. */
    void onSnapshot(long index, List<SnapshotPart> parts) {
        backlog.clear();
        compaction.onSnapshotReplaced();
        loadingIndex = index;
        Callable<LoadedTable> load = () -> LoadedTable.of(parts);
        tasks.runUnlessStopped(() -> executor.runBlocking(
                load,
                (table, failure) -> tasks.runUnlessStopped(() -> {
                    if (loadingIndex != index) {
                        return;
                    }
                    if (failure != null) {
                        throw new IllegalStateException(
                                "the snapshot at entry " + index + " cannot be loaded", failure);
                    }
                    install(table);
                })));
    }

    void startOwedSnapshot() {
        compaction.startIfOwed();
    }

    private void install(LoadedTable loaded) {
        loadingIndex = 0;
        lastCommandIndex = loaded.snapshot().lastIndex();
        stateMachine.install(loaded);
        compaction.onTableInstalled(loaded.snapshot().bytes(), lastCommandIndex);
        applySlice();
    }
}
