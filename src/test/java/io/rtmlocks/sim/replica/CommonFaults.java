// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.sim.runtime.LoadFault;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Restarts the nodes of a {@link GroupSimulation} with a {@link LoadFault}, mostly all of them, and later takes the fault away as a
 * rollback does. Now and then it damages the snapshot of one replica of a healthy group, for good. It runs beside {@link GroupFaults}.
 */
final class CommonFaults {

    private static final List<LoadFault> FAULTS =
            List.of(LoadFault.RESTORE, LoadFault.HEAP, LoadFault.READ, LoadFault.REPLAY);

    private static final int INTERVAL_MILLIS_MAX = 30_000;

    /** Longer than the cluster waits before it begins a shard without a majority anew. */
    private static final int FAULT_MILLIS_MAX = 45_000;

    private static final int ROLLING_MILLIS_MAX = 15_000;
    private static final int DAMAGE_ONE_IN = 4;
    private static final int SPARED_ONE_IN = 6;

    private final GroupSimulation simulation;
    private final SimulatedShard shard;
    private final SplittableRandom random;
    private final List<String> faultyNodes = new ArrayList<>();
    private long lastFailingIndex;
    private boolean isStopped;

    CommonFaults(GroupSimulation simulation, SimulatedShard shard, SplittableRandom random) {
        this.simulation = simulation;
        this.shard = shard;
        this.random = random;
        simulation
                .failures()
                .plant((process, index, command) -> process.fault() == LoadFault.REPLAY
                        && index <= lastFailingIndex
                        && command instanceof Command.ClientRequest client
                        && client.request() instanceof Request.AcquireLock);
    }

    void start() {
        after(random.nextInt(INTERVAL_MILLIS_MAX), () -> {
            if (random.nextInt(DAMAGE_ONE_IN) == 0) {
                damageOne();
                start();
            } else {
                begin(FAULTS.get(random.nextInt(FAULTS.size())));
            }
        });
    }

    void stopAndHeal() {
        isStopped = true;
        rollBack();
    }

    private void after(long millis, Runnable task) {
        shard.scheduler().after(millis, () -> {
            if (!isStopped) {
                task.run();
            }
        });
    }

    private void damageOne() {
        List<String> voters = simulation.group().voters();
        if (simulation.isHealthy() && simulation.damageSnapshot(voters.get(random.nextInt(voters.size())))) {
            shard.count("damaged snapshots");
        }
    }

    private void begin(LoadFault fault) {
        shard.count("faults of kind " + fault);
        lastFailingIndex = shard.history().size();
        boolean isRolling = random.nextBoolean();
        long lastMillis = 0;
        for (GroupNode node : simulation.nodes()) {
            String name = node.process().name();
            long millis = isRolling ? random.nextInt(ROLLING_MILLIS_MAX) : 0;
            lastMillis = Math.max(lastMillis, millis);
            if (random.nextInt(SPARED_ONE_IN) != 0) {
                after(millis, () -> {
                    faultyNodes.add(name);
                    simulation.setFault(name, fault);
                });
            }
        }
        after(lastMillis + 1 + random.nextInt(FAULT_MILLIS_MAX), () -> {
            rollBack();
            start();
        });
    }

    private void rollBack() {
        faultyNodes.forEach(name -> simulation.setFault(name, LoadFault.NONE));
        faultyNodes.clear();
    }
}
