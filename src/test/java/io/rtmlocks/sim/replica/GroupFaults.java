// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Adds, removes, kills and cuts off the nodes of a {@link GroupSimulation}. Nodes that keep everything in memory die one at a time, but
 * the same one again and again, also while it learns what it has lost.
 */
final class GroupFaults {

    private static final int NODES_MAX = 6;
    private static final int INTERVAL_MILLIS_MIN = 500;
    private static final int INTERVAL_MILLIS_MAX = 8_000;
    private static final int DOWN_MILLIS_MAX = 2_000;
    private static final int LONG_DOWN_MILLIS_MAX = 40_000;
    private static final int LONG_DOWN_ONE_IN = 5;
    private static final int DIES_AGAIN_PERCENT = 80;
    private static final int LEARNING_MILLIS_MAX = 1_500;
    private static final int DEATH_NOTICED_MILLIS = 3_000;
    private static final int PAUSE_MILLIS_MAX = 9_000;
    private static final int PARTITION_MILLIS_MAX = 9_000;
    private static final int REMOVAL_CHECK_MILLIS = 500;
    private static final int FIRST_VOTER_DIES_ONE_IN = 4;

    /** Longer than the time for which a replica that has just started refuses to vote. */
    private static final int LOST_VOTE_MILLIS = 1_000;

    private final GroupSimulation simulation;
    private final SimulatedShard shard;
    private final SplittableRandom random;
    private final int intervalMillisMax;
    private String lastKilled = "";
    private long lastDeathMillis;
    private boolean isChangingNodes;
    private boolean isStopped;
    private boolean killsNextVoter;

    GroupFaults(GroupSimulation simulation, SimulatedShard shard, SplittableRandom random) {
        this.simulation = simulation;
        this.shard = shard;
        this.random = random;
        this.intervalMillisMax = random.nextInt(INTERVAL_MILLIS_MIN, INTERVAL_MILLIS_MAX);
        this.killsNextVoter = !simulation.hasDisks() && intervalMillisMax % FIRST_VOTER_DIES_ONE_IN == 0;
    }

    /** In some runs the first candidate restarts before anybody has heard it, and the others then need its vote in the same term. */
    void onVote(String name) {
        if (killsNextVoter) {
            killsNextVoter = false;
            simulation.isolate(name, LOST_VOTE_MILLIS);
            List<String> others =
                    Simulation.NODES.stream().filter(each -> !each.equals(name)).toList();
            others.forEach(each -> shard.network().partition(each, others, true, true, DOWN_MILLIS_MAX));
            shard.scheduler().after(0, () -> {
                simulation.kill(name);
                simulation.start(name);
            });
        }
    }

    void start() {
        shard.scheduler().after(random.nextInt(intervalMillisMax), () -> {
            if (!isStopped) {
                injectNext();
                start();
            }
        });
    }

    /** The nodes that are down start as they would have. */
    void stopAndHeal() {
        isStopped = true;
        shard.network().heal();
        simulation.nodes().forEach(each -> each.process().resume());
    }

    private void injectNext() {
        GroupNode node = any();
        switch (random.nextInt(12)) {
            case 0, 1, 2 ->
                kill(
                        random.nextBoolean() || lastKilled.isEmpty()
                                ? node.process().name()
                                : lastKilled);
            case 3, 4 -> join();
            case 5 -> remove(node);
            case 6 ->
                node.process()
                        .run(() -> node.log()
                                .transferLeadershipTo(List.of(any().process().name())));
            case 7, 8 -> partition(node);
            case 9 -> pause(node.process());
            case 10 -> shard.network().changeFaultRates(random);
            default -> restartReplica(node);
        }
    }

    private GroupNode any() {
        List<GroupNode> nodes = List.copyOf(simulation.nodes());
        return nodes.get(random.nextInt(nodes.size()));
    }

    private void kill(String name) {
        boolean isKnown = simulation.nodes().stream()
                .anyMatch(each -> each.process().name().equals(name));
        if (isKnown && (simulation.hasDisks() || (isNextDeathDue(name) && simulation.canLose(name)))) {
            lastKilled = name;
            lastDeathMillis = shard.scheduler().nowMillis();
            simulation.kill(name);
            shard.count("deaths");
            boolean isLong = random.nextInt(LONG_DOWN_ONE_IN) == 0;
            shard.scheduler()
                    .after(random.nextInt(isLong ? LONG_DOWN_MILLIS_MAX : DOWN_MILLIS_MAX), () -> restart(name));
        }
    }

    /** Until the leader knows that a learner has died, it may make it a voter, and the group needs all others. */
    private boolean isNextDeathDue(String name) {
        return name.equals(lastKilled) || shard.scheduler().nowMillis() - lastDeathMillis > DEATH_NOTICED_MILLIS;
    }

    /** Some nodes die again while they learn what they have lost. */
    private void restart(String name) {
        if (simulation.nodes().stream().anyMatch(each -> each.process().name().equals(name))) {
            simulation.start(name);
            if (!isStopped && random.nextInt(100) < DIES_AGAIN_PERCENT) {
                shard.scheduler().after(random.nextInt(LEARNING_MILLIS_MAX), () -> {
                    if (!isStopped) {
                        kill(name);
                    }
                });
            }
        }
    }

    private void join() {
        List<String> free = new ArrayList<>();
        for (int i = 0; i < NODES_MAX; i++) {
            free.add("n" + i);
        }
        simulation.nodes().forEach(each -> free.remove(each.process().name()));
        if (!free.isEmpty() && !isChangingNodes) {
            shard.count("joins");
            simulation.start(free.get(random.nextInt(free.size())));
        }
    }

    private void remove(GroupNode node) {
        if (simulation.nodes().size() > Simulation.NODES.size() && !isChangingNodes && simulation.isHealthy()) {
            isChangingNodes = true;
            continueRemoval(node);
        }
    }

    /** Asks until the node has no replica, then stops it. Gives up when it has died meanwhile. */
    private void continueRemoval(GroupNode node) {
        String name = node.process().name();
        if (isStopped || node.process().isDead()) {
            isChangingNodes = false;
        } else if (simulation.group().nodes().contains(name)) {
            simulation.nodes().forEach(each -> askToRemove(each, node));
            shard.scheduler().after(REMOVAL_CHECK_MILLIS, () -> continueRemoval(node));
        } else {
            isChangingNodes = false;
            shard.count("nodes removed");
            simulation.retire(name);
        }
    }

    /** The operator gives up when the node dies. Otherwise a paused receiver would remove it after its restart. */
    private static void askToRemove(GroupNode receiver, GroupNode node) {
        receiver.process().run(() -> {
            if (!node.process().isDead()) {
                receiver.remove(node.process().name());
            }
        });
    }

    private void partition(GroupNode node) {
        int kind = random.nextInt(3);
        int millis = random.nextInt(PARTITION_MILLIS_MAX);
        List<String> others =
                simulation.nodes().stream().map(each -> each.process().name()).toList();
        shard.network().partition(node.process().name(), others, kind != 0, kind != 1, millis);
        if (millis % 2 == 1) {
            shard.network().refuse(node.process().name(), others, millis);
        }
    }

    private void pause(SimulatedProcess process) {
        if (random.nextBoolean()) {
            process.pause();
        } else {
            process.block();
        }
        shard.scheduler().after(random.nextInt(PAUSE_MILLIS_MAX), process::resume);
    }

    private void restartReplica(GroupNode node) {
        node.process().run(() -> {
            if (simulation.isHealthy()) {
                shard.count("replicas restarted");
                simulation.restartReplica(node);
            }
        });
    }
}
