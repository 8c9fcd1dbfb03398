// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.past;

import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.node.SimulatedFolder;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.raft.ReplicaTampering;
import io.rtmlocks.shard.raft.ReplicatedLog;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.invariant.ConsensusFailures;
import io.rtmlocks.sim.runtime.InjectedFailure;
import io.rtmlocks.telemetry.ServiceState.Condition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * One cluster lives through a random history of {@link Event}s, then through random faults, and then through a disaster. After each of
 * them it must heal, see {@link PastOracle}. The operator does only what the manual says.
 */
final class PastSimulation {
    private static final List<String> NAMES = List.of("n0", "n1", "n2", "n3", "n4");
    private static final List<Event> DISASTERS =
            List.of(Event.TWO_DISKS_LOST, Event.DISK_REVERTED, Event.REPLICAS_HALTED);
    private static final int EVENTS_MAX = 9;
    private static final int FAULTS = 5;
    private static final int FAULT_MILLIS_MAX = 8_000;

    /** A machine takes longer to boot than the others need to elect a leader. */
    private static final int BOOT_MILLIS = 3_000;

    enum Event {
        NODE_ADDED,
        NODE_REMOVED,
        NODE_REPLACED,
        OLD_NODE_RETURNS,
        DISK_REPLACED,
        DISK_REVERTED,
        TWO_DISKS_LOST,
        RESTORED,
        UPGRADED,
        /** Folders have the group of an earlier bootstrap, as release 1.1.0 left them after a recovery or a restore. */
        STALE_GROUP_STORED,
        /** A passing exception stops the replicas of some or all nodes, including idle ones. */
        REPLICAS_HALTED
    }

    private final Random random;
    private final SplittableRandom networkRandom;
    private final PastCluster cluster;
    private final PastOracle oracle;
    private final List<Event> history = new ArrayList<>();

    /** A snapshot of each disk from before each event. */
    private final List<SimulatedFolder> images = new ArrayList<>();

    PastSimulation(long seed, Defect defect) {
        networkRandom = new SplittableRandom(seed);
        random = new Random(networkRandom.nextLong());
        cluster = new PastCluster(networkRandom.split(), defect);
        oracle = new PastOracle(cluster);
    }

    /** @return what has happened */
    List<Event> run() {
        ConsensusFailures.reset();
        cluster.begin("first@1", NAMES.subList(0, PastCluster.REPLICAS));
        oracle.awaitHealing();
        for (int left = random.nextInt(EVENTS_MAX); left >= 0; left--) {
            liveThrough(any(Stream.of(Event.values()).filter(this::isPossible).toList()));
        }
        for (int i = 0; i < FAULTS; i++) {
            injectFault(any(cluster.nodes()), random.nextInt(FAULT_MILLIS_MAX));
            oracle.runFor(random.nextInt(FAULT_MILLIS_MAX));
        }
        cluster.network.heal();
        oracle.runFor(FAULT_MILLIS_MAX);
        oracle.awaitHealing();
        liveThrough(any(DISASTERS));
        ConsensusFailures.check();
        return history;
    }

    private boolean isPossible(Event event) {
        return switch (event) {
            case NODE_ADDED, NODE_REPLACED -> !freeNames().isEmpty();
            case NODE_REMOVED -> cluster.nodes().size() > PastCluster.REPLICAS;
            case OLD_NODE_RETURNS -> !imagesOf(freeNames()).isEmpty();
            default -> true;
        };
    }

    private void liveThrough(Event event) {
        history.add(event);
        cluster.nodes().forEach(each -> images.add(each.folder.copy()));
        oracle.runFor(BOOT_MILLIS);
        if (Boolean.getBoolean("rtm.trace")) {
            System.out.println(cluster.scheduler.nowMillis() + " " + event + " in " + cluster.nodes());
        }
        carryOut(event);
        oracle.runFor(BOOT_MILLIS);
        emptyReplacedNodes();
        oracle.awaitHealing();
    }

    /** As their health says. */
    private void emptyReplacedNodes() {
        for (PastNode node : cluster.nodes()) {
            if (node.cluster().problems().containsKey(Condition.REPLACED)) {
                cluster.start(cluster.emptyFolder(cluster.stop(node).node()));
            }
        }
    }

    private void carryOut(Event event) {
        switch (event) {
            case NODE_ADDED -> cluster.start(cluster.emptyFolder(any(freeNames())));
            case NODE_REMOVED -> remove(any(cluster.nodes()));
            case NODE_REPLACED -> replace(any(oracle.voters()));
            case OLD_NODE_RETURNS -> cluster.start(any(imagesOf(freeNames())).copy());
            case DISK_REPLACED -> loseDisks(1);
            case DISK_REVERTED -> revert(any(oracle.voters()));
            case TWO_DISKS_LOST -> loseDisks(2);
            case RESTORED -> restore();
            case UPGRADED -> upgrade();
            case STALE_GROUP_STORED -> storeStaleGroup();
            case REPLICAS_HALTED ->
                some(cluster.nodes(), 1 + random.nextInt(cluster.nodes().size()))
                        .forEach(this::halt);
        }
    }

    private void remove(PastNode node) {
        cluster.nodes().forEach(each -> each.cluster().remove(node.name()));
        oracle.await(
                "the removal of " + node.name(),
                () -> cluster.nodes().stream()
                        .noneMatch(each -> each.group().nodes().contains(node.name())));
        images.add(cluster.stop(node));
    }

    /** Without the operator's command, the cluster gives the dead node up after a while. */
    private void replace(PastNode dead) {
        SimulatedFolder successor = cluster.emptyFolder(any(freeNames()));
        images.add(cluster.stop(dead));
        cluster.start(successor);
        oracle.runFor(BOOT_MILLIS);
        if (random.nextInt(4) > 0) {
            cluster.nodes().forEach(each -> each.cluster().remove(dead.name()));
        }
    }

    private void loseDisks(int count) {
        List<PastNode> lost = some(oracle.voters(), count);
        lost.forEach(cluster::stop);
        oracle.runFor(BOOT_MILLIS);
        for (PastNode node : lost) {
            cluster.start(cluster.emptyFolder(node.name()));
            oracle.runFor(random.nextInt(BOOT_MILLIS));
        }
        if (count > 1) {
            oracle.await(
                    "health to name the restore",
                    () -> cluster.nodes().stream()
                            .anyMatch(each -> each.cluster().problems().containsKey(Condition.DATA_LOST)));
            restore();
        }
    }

    private void revert(PastNode node) {
        cluster.stop(node);
        oracle.runFor(BOOT_MILLIS + random.nextInt(FAULT_MILLIS_MAX));
        cluster.startFromImage(any(imagesOf(List.of(node.name()))));
    }

    private void restore() {
        SimulatedFolder backup = any(oracle.voters()).folder.copy();
        cluster.nodes().forEach(cluster::stop);
        oracle.runFor(BOOT_MILLIS);
        oracle.onRestore();
        cluster.restore(List.of(backup), some(NAMES, PastCluster.REPLICAS));
    }

    private void upgrade() {
        cluster.installCurrentRelease();
        for (PastNode node : cluster.nodes()) {
            cluster.restart(node, BOOT_MILLIS);
            oracle.awaitHealing();
        }
        oracle.await(
                "the current format",
                () -> oracle.voters().stream().allMatch(each -> each.shard().version() == FormatVersion.CURRENT));
    }

    private void storeStaleGroup() {
        ReplicaGroup stale = new ReplicaGroup(1_000_000, some(NAMES, PastCluster.REPLICAS), List.of());
        List<SimulatedFolder> folders = some(
                        cluster.nodes(), 1 + random.nextInt(cluster.nodes().size()))
                .stream()
                .map(cluster::stop)
                .toList();
        for (SimulatedFolder folder : folders) {
            folder.edit(PastCluster.SHARD, storage -> ReplicaTampering.storeGroup(storage, stale));
            oracle.runFor(random.nextInt(FAULT_MILLIS_MAX));
            cluster.start(folder);
        }
    }

    private void halt(PastNode node) {
        ShardLog log = node.shard().log();
        log.halt(new InjectedFailure());
        if (cluster.defect().discardsWhatItCannotLoad()) {
            ((ReplicatedLog.Host) log).onRemoved();
        }
    }

    private void injectFault(PastNode node, int millis) {
        switch (random.nextInt(4)) {
            case 0 -> cluster.restart(node, millis);
            case 1 -> cluster.network.partition(node.name(), NAMES, true, random.nextBoolean(), millis);
            case 2 -> cluster.network.changeFaultRates(networkRandom);
            default -> {
                node.process().pause();
                cluster.scheduler.after(millis, node.process()::resume);
            }
        }
    }

    private List<String> freeNames() {
        return NAMES.stream()
                .filter(name ->
                        cluster.nodes().stream().noneMatch(each -> each.name().equals(name)))
                .toList();
    }

    private List<SimulatedFolder> imagesOf(List<String> nodes) {
        return images.stream().filter(each -> nodes.contains(each.node())).toList();
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private <T> List<T> some(List<T> all, int count) {
        List<T> shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, count);
    }
}
