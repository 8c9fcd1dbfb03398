// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.past;

import io.rtmlocks.bus.NodeMessages;
import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.node.DataRestore;
import io.rtmlocks.node.SimulatedFolder;
import io.rtmlocks.node.SimulatedNode;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.runtime.Network;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.sim.runtime.SimulatedVertx;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.Failures;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The machines of a {@link PastSimulation}, with their network and a supervisor for each node. */
final class PastCluster implements SimulatedNode.Surroundings {
    static final int REPLICAS = 3;
    static final int SHARD = 0;

    private static final long START_UTC_MILLIS = 1_800_000_000_000L;
    private static final int RESTART_MILLIS = 2_000;

    final VirtualScheduler scheduler = new VirtualScheduler();
    final Network network;

    private final SplittableRandom random;
    private final Defect defect;
    private final Map<String, PastNode> nodes = new TreeMap<>();
    private final Map<String, Integer> versions = new HashMap<>();
    private final Set<PastNode> reverted = new HashSet<>();
    private int installedVersion;
    private int starts;
    private int folders;

    PastCluster(SplittableRandom random, Defect defect) {
        this.random = random;
        this.defect = defect;
        network = new Network(scheduler, random.split());
        installedVersion = random.nextBoolean() ? FormatVersion.PREVIOUS : FormatVersion.CURRENT;
    }

    Defect defect() {
        return defect;
    }

    long utcMillis() {
        return START_UTC_MILLIS + scheduler.nowMillis();
    }

    /** The nodes that run, or are about to run again. */
    List<PastNode> nodes() {
        return List.copyOf(nodes.values());
    }

    @Override
    public int versionOf(String node) {
        return versions.get(node);
    }

    /** Each node has the current format from its next start on. */
    void installCurrentRelease() {
        installedVersion = FormatVersion.CURRENT;
    }

    SimulatedFolder emptyFolder(String node) {
        return new SimulatedFolder(node, node, "f" + ++folders, new SimulatedDisk());
    }

    /** Starts a cluster as an earlier release began it. With one initial member, it is one that was recovered from a single disk. */
    void begin(String bootstrapId, List<String> initialMembers) {
        List<SimulatedFolder> begun =
                initialMembers.stream().map(this::emptyFolder).toList();
        SimulatedFolder.beginWithoutId(begun, 1, bootstrapId);
        begun.forEach(this::start);
    }

    /** Starts these nodes with folders that the current release has restored from the backups. */
    void restore(List<SimulatedFolder> backups, List<String> names) {
        installCurrentRelease();
        List<SimulatedFolder> restored = names.stream().map(this::emptyFolder).toList();
        NodeClocks clocks = new NodeClocks(this::utcMillis, () -> 0, new Random(random.nextLong()));
        SimulatedFolder.restore(backups, restored, 1, DataRestore.Purpose.REPLACE, clocks);
        restored.forEach(this::start);
    }

    void start(SimulatedFolder folder) {
        SimulatedProcess process =
                new SimulatedProcess(scheduler, folder.node(), ++starts, random.nextInt(1_000_000), START_UTC_MILLIS);
        PastNode node = new PastNode(this, process, folder, new Random(random.nextLong()));
        versions.put(folder.node(), installedVersion);
        nodes.put(folder.node(), node);
        node.start();
    }

    void startFromImage(SimulatedFolder image) {
        start(image.copy());
        reverted.add(nodes.get(image.node()));
    }

    /** Cuts the node's power, and takes its disk out of the cluster. */
    SimulatedFolder stop(PastNode node) {
        node.process().kill();
        nodes.remove(node.name());
        return node.folder.afterPowerCut(new Random(random.nextLong()));
    }

    void restart(PastNode node, int downMillis) {
        if (!node.process().isDead()) {
            node.process().kill();
            scheduler.after(downMillis, () -> start(stop(node)));
        }
    }

    /** Runs a step of the node, and restarts the node if the step ends its process. */
    <T> T supervise(PastNode node, Supplier<T> step) {
        Failures.setExit((reason, cause) -> restart(node, RESTART_MILLIS));
        try {
            return step.get();
        } finally {
            Failures.setExit(null);
        }
    }

    @Override
    public void route(SimulatedVertx sender, String address, Class<?> type, byte[] sent) {
        for (PastNode node : nodes.values()) {
            if (node.platform().hasConsumer(address)) {
                byte[] message = type == ReplicaMessage.class && reverted.contains(node) ? toReverted(sent) : sent;
                network.connect(sender, node.process());
                network.sendDatagram(
                        sender.process().name(),
                        node.name(),
                        () -> node.process().run(() -> node.platform().receive(address, message)));
            }
        }
    }

    private byte[] toReverted(byte[] sent) {
        ReplicaMessage message = (ReplicaMessage) NodeMessages.decode(sent).get(0);
        return NodeMessages.encode(defect.toRevertedReplica(message), NodeMessages.versionOf(sent));
    }

    @Override
    public void sendToOthers(SimulatedProcess sender, Consumer<SimulatedNode> message) {
        for (PastNode node : nodes.values()) {
            if (node.process() != sender) {
                network.sendInOrder(
                        sender.name(), node.name(), () -> node.process().run(() -> message.accept(node)));
            }
        }
    }
}
