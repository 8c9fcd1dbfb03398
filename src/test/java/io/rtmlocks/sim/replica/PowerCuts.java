// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import io.rtmlocks.sim.runtime.Network;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Cuts the power of nodes: at any moment, and in those in which a replica has just promised something. A promise that is not on the disk
 * by then is broken. Before some cuts a sync fails, after which the system keeps in memory what is not on the disk.
 */
final class PowerCuts {

    private static final int INTERVAL_MILLIS_MAX = 400;

    /** In one of so many cases, the next cut comes before the shard serves again. */
    private static final int IMPATIENCE = 12;

    private static final int OFF_MILLIS_MAX = 40;
    private static final int LONG_OFF_MILLIS_MAX = 3_000;
    private static final int FAILED_SYNC_ONE_IN = 4;
    private static final int DISK_CALLS_MAX = 12;
    private static final int ISOLATION_MILLIS = 2_500;
    private static final int SHORT_ISOLATION_MILLIS = 20;

    private final ReplicaSimulation simulation;
    private final VirtualScheduler scheduler;
    private final Network network;
    private final SplittableRandom random;
    private boolean awaitsAcknowledgement;
    private boolean awaitsVote;
    private boolean hasProgress;
    private boolean isStopped;

    PowerCuts(ReplicaSimulation simulation, VirtualScheduler scheduler, Network network, SplittableRandom random) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.network = network;
        this.random = random;
    }

    void start() {
        scheduler.after(random.nextInt(INTERVAL_MILLIS_MAX), () -> {
            if (!isStopped) {
                if (hasProgress || random.nextInt(IMPATIENCE) == 0) {
                    hasProgress = false;
                    planNext();
                }
                start();
            }
        });
    }

    void stop() {
        isStopped = true;
        awaitsAcknowledgement = false;
        awaitsVote = false;
        network.heal();
    }

    private void planNext() {
        if (random.nextInt(FAILED_SYNC_ONE_IN) == 0) {
            List<String> nodes = simulation.nodeNames();
            simulation.failNextSync(nodes.get(random.nextInt(nodes.size())));
        }
        switch (random.nextInt(5)) {
            case 0, 1 -> awaitsAcknowledgement = true;
            case 2 -> {
                awaitsVote = true;
                cutLeader();
            }
            default -> cutSome();
        }
    }

    /** A replica has applied an entry for the first time: clients may know of it. */
    void onAcknowledged(String node) {
        hasProgress = true;
        if (awaitsAcknowledgement) {
            awaitsAcknowledgement = false;
            boolean isEverywhere = random.nextBoolean();
            for (String each : simulation.nodeNames()) {
                if (isEverywhere || each.equals(node) || random.nextBoolean()) {
                    scheduler.after(0, () -> cut(each, false));
                }
            }
        }
    }

    /** The voter loses its power. Another replica stands in the same term, because it does not hear of the candidate. */
    void onVote(String voter, String candidate) {
        if (awaitsVote && random.nextBoolean()) {
            awaitsVote = false;
            scheduler.after(random.nextInt(3), () -> cut(voter, false));
            int isolationMillis = voter.equals(candidate) ? SHORT_ISOLATION_MILLIS : ISOLATION_MILLIS;
            for (String each : simulation.nodeNames()) {
                if (!each.equals(candidate)) {
                    network.partition(candidate, each, isolationMillis);
                    network.partition(each, candidate, isolationMillis);
                }
            }
        }
    }

    private void cutLeader() {
        simulation.nodeNames().stream()
                .filter(each -> simulation.node(each).log().isLeader())
                .forEach(each -> cut(each, false));
    }

    /** One node, several or all, each in the middle of what its disk does. Sometimes the process dies, and the power stays. */
    private void cutSome() {
        List<String> nodes = simulation.nodeNames();
        String first = nodes.get(random.nextInt(nodes.size()));
        boolean isEverywhere = random.nextInt(4) == 0;
        boolean hasPower = random.nextInt(4) == 0;
        for (String each : nodes) {
            if (isEverywhere || each.equals(first) || random.nextInt(4) == 0) {
                if (hasPower) {
                    simulation.kill(each);
                    startLater(each, OFF_MILLIS_MAX);
                } else {
                    simulation.cutPowerAfter(each, random.nextInt(DISK_CALLS_MAX));
                    scheduler.after(random.nextInt(30), () -> cut(each, random.nextInt(8) == 0));
                }
            }
        }
    }

    private void cut(String node, boolean isLong) {
        simulation.cutPower(node);
        startLater(node, isLong ? LONG_OFF_MILLIS_MAX : OFF_MILLIS_MAX);
    }

    private void startLater(String node, int offMillisMax) {
        scheduler.after(1 + random.nextInt(offMillisMax), () -> simulation.start(node));
    }
}
