// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.rtmlocks.shard.log.PendingReads;
import java.util.function.Consumer;

/**
 * Before pending reads run, confirms with a round of heartbeats that this replica still leads (Raft's read index). That is needed only if
 * no command is pending, because a commit proves the same.
 *
 * <p>Only one round runs at a time. Otherwise MicroRaft would let a new read join a running round, whose responses may have been sent
 * before the read arrived and so prove nothing about it.
 */
final class ReadBarrier {

    private final RaftInternals raft;
    private final ScaledExecutor tasks;
    private final PendingReads reads;
    private final Consumer<String> onDropped;
    private boolean isUnderWay;

    /** @param onDropped gets each gateway whose reads could not be confirmed */
    ReadBarrier(RaftInternals raft, ScaledExecutor tasks, PendingReads reads, Consumer<String> onDropped) {
        this.raft = raft;
        this.tasks = tasks;
        this.reads = reads;
        this.onDropped = onDropped;
    }

    /** Starts a round at the end of this turn, if the reads need one then. */
    void request() {
        if (!isUnderWay && reads.needConfirmation()) {
            isUnderWay = true;
            raft.execute(this::start);
        }
    }

    private void start() {
        if (!reads.needConfirmation()) {
            isUnderWay = false;
            return;
        }
        long lastNumber = reads.lastNumber();
        tasks.whenComplete(raft.confirmLeadership(), failure -> {
            isUnderWay = false;
            if (failure == null) {
                reads.runUpTo(lastNumber);
                request();
            } else {
                reads.drop(0).forEach(onDropped);
            }
        });
    }
}
