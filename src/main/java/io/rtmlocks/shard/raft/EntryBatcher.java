// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.microraft.RaftNode;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.shard.log.ShardLogEntry;
import io.rtmlocks.shard.log.ShardLogEntry.Proposal;
import java.util.List;

/**
 * Collects the commands that a leader has accepted into log entries. A full entry is passed to Raft at once. Any other entry waits until
 * the previous entry is committed and the next round starts, in which all leaders on this event loop replicate together
 * ({@link ReplicationRounds}). Confined to the shard's context.
 */
final class EntryBatcher {

    /** Receives the outcome of the commands, in order. */
    interface Listener {

        /** @param isApplied false if this leader cannot commit them */
        void onCompleted(List<Proposal> proposals, boolean isApplied);
    }

    private final RaftNode node;
    private final RaftSettings settings;
    private final RaftPorts ports;
    private final ScaledExecutor tasks;
    private final Listener listener;
    private ShardLogEntry.Builder nextEntry = new ShardLogEntry.Builder();
    private int pendingCommands;

    /** Whether the batcher is waiting for a round to start, or for its entry to be committed. */
    private boolean isInRound;

    /** Whether it is waiting for a round that it has not asked to start. */
    private boolean isPatient;

    EntryBatcher(RaftNode node, RaftSettings settings, RaftPorts ports, ScaledExecutor tasks, Listener listener) {
        this.node = node;
        this.settings = settings;
        this.ports = ports;
        this.tasks = tasks;
        this.listener = listener;
    }

    /** The number of accepted commands that are not applied yet. */
    int pendingCommands() {
        return pendingCommands;
    }

    /** @param version the table's format version */
    void add(String gateway, Command command, int version) {
        nextEntry.add(gateway, command, version);
        pendingCommands++;
        if (nextEntry.isFull(settings.batchCommandsMax(), settings.batchBytesMax())) {
            tasks.runOrHalt(() -> propose(() -> {}));
        } else if (!canWait(command)) {
            ports.rounds().onRequest();
            hurry();
        } else if (!isInRound) {
            isInRound = true;
            isPatient = true;
            ports.rounds().joinPatiently(ports.executor(), this::takeTurn);
        }
    }

    /** Whether no client is waiting for the command. A deadline that is applied a little later only makes a grant or a wait longer. */
    private static boolean canWait(Command command) {
        return command instanceof Command.Tick
                || command instanceof Command.SessionOffline
                || command instanceof Command.ForgetSession
                || command instanceof Command.ChannelsUsed;
    }

    /** Has the accepted commands proposed as soon as possible, because a request is among them or waits behind them. */
    void hurry() {
        if (isPatient) {
            isPatient = false;
            ports.rounds().hurry(ports.executor());
        }
        joinRound();
    }

    private void joinRound() {
        if (!isInRound && !nextEntry.proposals().isEmpty()) {
            isInRound = true;
            ports.rounds().join(ports.executor(), this::takeTurn);
        }
    }

    private void takeTurn(int round) {
        isPatient = false;
        tasks.runOrHalt(() -> propose(() -> leaveRound(round)));
    }

    private void leaveRound(int round) {
        isInRound = false;
        joinRound();
        ports.rounds().onFinished(ports.executor(), round);
    }

    private void propose(Runnable onCompleted) {
        List<Proposal> proposals = nextEntry.proposals();
        if (proposals.isEmpty()) {
            onCompleted.run();
            return;
        }
        ShardLogEntry entry = nextEntry.build(ports.clock().now());
        nextEntry = new ShardLogEntry.Builder();
        tasks.whenComplete(node.replicate(entry), failure -> {
            complete(proposals, failure == null);
            if (failure != null) {
                dropUnproposed();
            }
            onCompleted.run();
        });
    }

    /** Drops the commands that have not been proposed yet. They must not be applied after earlier ones were lost. */
    void dropUnproposed() {
        List<Proposal> unproposed = nextEntry.proposals();
        nextEntry = new ShardLogEntry.Builder();
        complete(unproposed, false);
    }

    private void complete(List<Proposal> proposals, boolean isApplied) {
        pendingCommands -= proposals.size();
        listener.onCompleted(proposals, isApplied);
    }

    /** Called when the replica has stopped, so that the other shards do not wait for it to finish the current replication round. */
    void stop() {
        ports.rounds().onReplicaStopped();
    }
}
