// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.raft.Vote;
import io.rtmlocks.sim.invariant.CommittedHistory;
import io.rtmlocks.sim.invariant.InvariantViolation;
import io.rtmlocks.sim.invariant.OneVotePerTerm;
import io.rtmlocks.sim.runtime.Network;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What the simulations of a single shard have in common: virtual time, a network, processes, commands, and what holds whatever happens.
 * All replicas apply the same entries, and none votes twice in a term.
 */
final class SimulatedShard implements ReplicaNode.Observer {

    private static final long START_UTC_MILLIS = 1_800_000_000_000L;
    private static final long CLOCK_OFFSET_MILLIS_MAX = 1_000_000_000;

    private final SplittableRandom random;
    private final BiConsumer<ReplicaNode, Command> onFirstApplied;
    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final Network network;
    private final CommittedHistory history = new CommittedHistory(FormatVersion.CURRENT);
    private final OneVotePerTerm oneVotePerTerm = new OneVotePerTerm();
    private final Map<String, Integer> starts = new HashMap<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private BiConsumer<ReplicaNode, Throwable> onStopped = (node, failure) -> scheduler.fail(failure);

    /** @param onFirstApplied called when a replica is the first to apply a command */
    SimulatedShard(SplittableRandom random, BiConsumer<ReplicaNode, Command> onFirstApplied) {
        this.random = random;
        this.onFirstApplied = onFirstApplied;
        this.network = new Network(scheduler, random.split());
    }

    VirtualScheduler scheduler() {
        return scheduler;
    }

    Network network() {
        return network;
    }

    CommittedHistory history() {
        return history;
    }

    Map<String, Long> counts() {
        return counts;
    }

    void runFor(long millis) {
        scheduler.runUntil(scheduler.nowMillis() + millis);
    }

    /** Runs a command again and again, for good. */
    void every(int intervalMillisMax, Runnable appendNext) {
        scheduler.after(1 + random.nextInt(intervalMillisMax), () -> {
            appendNext.run();
            every(intervalMillisMax, appendNext);
        });
    }

    /** Starts another process of a node. */
    SimulatedProcess newProcess(String node) {
        return new SimulatedProcess(
                scheduler,
                node,
                starts.merge(node, 1, Integer::sum),
                random.nextLong(CLOCK_OFFSET_MILLIS_MAX),
                START_UTC_MILLIS);
    }

    /** @return the vote in a message that a replica sends, or null */
    @Nullable
    Vote voteIn(byte[] message) {
        return check(() -> oneVotePerTerm.onMessage(message));
    }

    @Override
    public void onApplied(ReplicaNode node, long index, Moment moment, Command command) {
        boolean isFirst = index > history.size();
        check(() -> history.onApplied(node.process().processId(), index, moment, command));
        if (isFirst) {
            onFirstApplied.accept(node, command);
        }
    }

    /** Sets what happens when a replica stops. By default that ends the run. */
    void onReplicaStopped(BiConsumer<ReplicaNode, Throwable> handler) {
        onStopped = handler;
    }

    @Override
    public void onStopped(ReplicaNode node, Throwable failure) {
        onStopped.accept(node, failure);
    }

    /** Ends the run if an invariant does not hold. */
    private <T> @Nullable T check(Supplier<@Nullable T> step) {
        try {
            return step.get();
        } catch (InvariantViolation violation) {
            scheduler.fail(violation);
            return null;
        }
    }

    @Override
    public void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }
}
