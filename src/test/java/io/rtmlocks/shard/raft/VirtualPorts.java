// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import io.rtmlocks.bus.FailureDetector;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import io.rtmlocks.support.time.ShardClock;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The ports of a replica in virtual time. */
final class VirtualPorts {

    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int PROCESS_PAUSE_MILLIS = 100_000;

    private VirtualPorts() {}

    /** @param sender takes the messages to other replicas */
    static RaftPorts of(VirtualScheduler scheduler, long seed, BiConsumer<ReplicaEndpoint, byte[]> sender) {
        RaftPorts.ShardExecutor executor = new RaftPorts.ShardExecutor() {
            @Override
            public void execute(Runnable task) {
                scheduler.after(0, task);
            }

            @Override
            public void schedule(long delayMillis, Runnable task) {
                scheduler.after(delayMillis, task);
            }

            @Override
            public void scheduleAligned(long periodMillis, Runnable task) {
                schedule(periodMillis, task);
            }

            @Override
            public <T> void runBlocking(Callable<T> work, BiConsumer<T, @Nullable Throwable> onDone) {
                // Another thread does the work, so that it does not count as that of a turn.
                FutureTask<T> task = new FutureTask<>(work);
                new Thread(task).start();
                scheduler.after(1, () -> {
                    try {
                        onDone.accept(task.get(), null);
                    } catch (ExecutionException | InterruptedException e) {
                        onDone.accept(null, e.getCause());
                    }
                });
            }
        };
        RaftPorts.Transport transport = new RaftPorts.Transport() {
            @Override
            public void send(ReplicaEndpoint target, byte[] message) {
                sender.accept(target, message);
            }

            @Override
            public int version() {
                return FormatVersion.CURRENT;
            }

            @Override
            public boolean isGone(ReplicaEndpoint peer) {
                return false;
            }

            @Override
            public long silentMillis(ReplicaEndpoint peer) {
                return FailureDetector.NEVER_HEARD;
            }
        };
        ShardClock clock = new ShardClock(
                scheduler::nowMillis, () -> scheduler.nowMillis() * NANOS_PER_MILLI, PROCESS_PAUSE_MILLIS, 0);
        ReplicationRounds rounds = new ReplicationRounds(scheduler::nowMillis);
        return new RaftPorts(executor, transport, clock, scheduler::nowMillis, new Random(seed), rounds);
    }
}
