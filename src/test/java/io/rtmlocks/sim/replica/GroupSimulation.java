// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.lock.Requests;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.node.SimulatedNode;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.Simulation;
import io.rtmlocks.sim.invariant.ConsensusFailures;
import io.rtmlocks.sim.invariant.InvariantViolation;
import io.rtmlocks.sim.runtime.LoadFault;
import io.rtmlocks.sim.runtime.Network;
import io.rtmlocks.sim.runtime.SimulatedDataFolder;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.sim.runtime.SimulatedVertx;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replicas of one shard on nodes that join, leave, die and return, without gateways and clients: a run takes a tenth of the time of
 * {@link Simulation}. Membership, placement, consensus and storage are the real ones.
 */
public final class GroupSimulation implements SimulatedNode.Surroundings {

    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final int REPLICAS_MAX = 3;
    private static final int COMMAND_INTERVAL_MILLIS_MAX = 200;
    private static final int RESTART_MILLIS = 2_000;
    private static final long FAULTS_MILLIS = 90_000;
    private static final long RECOVERY_MILLIS_MAX = 60_000;

    private final boolean hasDisks;
    private final PlantedFailures failures;
    private final SplittableRandom random;
    private final SimulatedShard shard;
    private final Map<String, GroupNode> nodes = new TreeMap<>();
    private final Map<String, SimulatedDisk> disks = new HashMap<>();
    private final Map<String, LoadFault> faults = new HashMap<>();
    private final Set<String> damagedNodes = new HashSet<>();
    private Consumer<String> onVote = node -> {};
    private boolean hasCommonFaults;
    private long lastReplicaRestartMillis = -1;
    private Defect defect = Defect.NONE;
    private long lastRequestId;
    private @Nullable Command lastCommand;
    private boolean isLastCommandApplied;

    public GroupSimulation(long seed, boolean hasDisks) {
        this(seed, hasDisks, new PlantedFailures());
    }

    GroupSimulation(long seed, boolean hasDisks, PlantedFailures failures) {
        this.hasDisks = hasDisks;
        this.failures = failures;
        this.random = new SplittableRandom(seed);
        this.shard = new SimulatedShard(random, (node, command) -> isLastCommandApplied |= command.equals(lastCommand));
        shard.onReplicaStopped(this::onStopped);
    }

    /** A simulation with disks, and with {@link CommonFaults} beside the others. */
    public static GroupSimulation withCommonFaults(long seed) {
        GroupSimulation simulation = new GroupSimulation(seed, true, PlantedFailures.none(seed));
        simulation.hasCommonFaults = true;
        return simulation;
    }

    /** Plants a defect, before {@link #run}. */
    public void plant(Defect planted) {
        defect = planted;
    }

    Defect defect() {
        return defect;
    }

    /** @throws InvariantViolation if the replicas differ, lose an entry, or do not recover from the faults */
    public void run() {
        ConsensusFailures.reset();
        Simulation.NODES.forEach(this::start);
        shard.every(
                COMMAND_INTERVAL_MILLIS_MAX,
                () -> failures.nextCommands(this::nextCommand).forEach(this::append));
        GroupFaults groupFaults = new GroupFaults(this, shard, random.split());
        groupFaults.start();
        onVote = groupFaults::onVote;
        CommonFaults commonFaults = hasCommonFaults ? new CommonFaults(this, shard, random.split()) : null;
        if (commonFaults != null) {
            commonFaults.start();
        }
        runFor(FAULTS_MILLIS);
        groupFaults.stopAndHeal();
        if (commonFaults != null) {
            commonFaults.stopAndHeal();
        }
        failures.stop();
        int appliedBefore = shard.history().size();
        long deadlineMillis = shard.scheduler().nowMillis() + RECOVERY_MILLIS_MAX;
        while (!(shard.history().size() > appliedBefore && isHealthy() && hasAgreed())) {
            if (shard.scheduler().nowMillis() > deadlineMillis) {
                throw new InvariantViolation("ReplicasAgree", "no recovery: " + describe());
            }
            runFor(100);
        }
        ConsensusFailures.check();
        failures.check(counts());
    }

    void runFor(long millis) {
        shard.runFor(millis);
    }

    /** Calls the observer after each task. */
    void runFor(long millis, Runnable observer) {
        VirtualScheduler scheduler = shard.scheduler();
        scheduler.runUntil(scheduler.nowMillis() + millis, task -> {
            task.run();
            observer.run();
        });
    }

    /** Runs until the condition holds, but for at most a minute. */
    long millisUntil(BooleanSupplier condition) {
        long millis = 0;
        while (!condition.getAsBoolean() && millis < RECOVERY_MILLIS_MAX) {
            runFor(10);
            millis += 10;
        }
        return millis;
    }

    PlantedFailures failures() {
        return failures;
    }

    boolean hasAgreed() {
        Snapshot expected = failures.expectedTable();
        return nodes.values().stream()
                .filter(each -> isVoting(each.process().name()))
                .allMatch(each -> each.replica().snapshot().equals(expected));
    }

    /**
     * Whether all nodes run, and as many replicas vote as are needed. Before the last command is applied, the group may be about to change,
     * and another replica may count in it already.
     */
    boolean isHealthy() {
        ReplicaGroup group = group();
        return isLastCommandApplied
                && !isReplicaRestarting()
                && !isPairPlanned()
                && nodes.values().stream().noneMatch(each -> each.process().isDead())
                && group.learners().isEmpty()
                && group.voters().size() == Math.min(REPLICAS_MAX, nodes.size())
                && group.voters().stream().allMatch(this::isVoting);
    }

    /** Whether the group becomes one of two, which needs both: a node leaves, and the one that joined is not known yet. */
    private boolean isPairPlanned() {
        return nodes.values().stream().anyMatch(each -> !each.process().isDead() && each.plannedReplicas() == 2);
    }

    private boolean isVoting(String name) {
        GroupNode node = nodes.get(name);
        return node != null
                && !node.process().isDead()
                && node.log().isVoter()
                && !node.replica().isStopped();
    }

    /** Lets the replica of a node begin anew, as if its group had removed it. */
    void restartReplica(GroupNode node) {
        lastReplicaRestartMillis = shard.scheduler().nowMillis();
        node.restartReplica();
    }

    /** A replica that was told to begin anew looks healthy until its next task, and its copy is lost all the same. */
    private boolean isReplicaRestarting() {
        return lastReplicaRestartMillis == shard.scheduler().nowMillis();
    }

    /** Restarts a node, if it runs, with a fault or without. Only the end of failing reads needs no restart. */
    void setFault(String name, LoadFault fault) {
        faults.put(name, fault);
        GroupNode node = nodes.get(name);
        if (node == null || node.process().isDead()) {
            return;
        }
        if (node.process().fault() == LoadFault.READ && fault == LoadFault.NONE) {
            node.process().setFault(fault);
        } else {
            kill(name);
            start(name);
        }
    }

    /**
     * Restarts a node with a wrong byte in each snapshot.
     *
     * @return whether it has one
     */
    boolean damageSnapshot(String name) {
        kill(name);
        SimulatedDisk disk = Objects.requireNonNull(disks.get(name));
        List<String> snapshots = disk.list().stream()
                .filter(file -> file.matches("snapshot-\\d+"))
                .toList();
        for (String snapshot : snapshots) {
            byte[] bytes = disk.bytes(snapshot).clone();
            bytes[bytes.length - 1]++;
            disk.setBytes(snapshot, bytes);
        }
        damagedNodes.add(name);
        start(name);
        return !snapshots.isEmpty();
    }

    private void onStopped(ReplicaNode replica, Throwable failure) {
        SimulatedProcess process = replica.process();
        shard.count("stopped replicas");
        if (process.fault() == LoadFault.NONE && !damagedNodes.contains(process.name())) {
            shard.scheduler().fail(failure);
        } else if (failure.getCause() instanceof OutOfMemoryError) {
            kill(process.name());
            shard.scheduler().after(RESTART_MILLIS, () -> restart(process.name()));
        } else if (defect.discardsWhatItCannotLoad()) {
            process.after(0, () -> node(process.name()).restartReplica());
        }
    }

    /** Starts a node again unless it has been retired. */
    void restart(String name) {
        if (nodes.containsKey(name)) {
            start(name);
        }
    }

    /**
     * Whether the others are all up and a majority without this node, which may be dead, or learn again what it has lost. Right after a
     * dead voter was removed, its successor does not vote yet, and the shard needs the two others.
     */
    boolean canLose(String name) {
        List<String> voters = group().voters();
        List<String> others = voters.stream().filter(each -> !each.equals(name)).toList();
        return isLastCommandApplied
                && !isReplicaRestarting()
                && !isPairPlanned()
                && nodes.values().stream()
                        .noneMatch(each -> each.process().isDead()
                                && !each.process().name().equals(name))
                && others.stream().allMatch(this::isVoting)
                && others.size() > voters.size() / 2;
    }

    /** The latest group that a running node knows. */
    ReplicaGroup group() {
        return nodes.values().stream()
                .filter(each -> !each.process().isDead())
                .map(GroupNode::group)
                .reduce(ReplicaGroup.NONE, ReplicaGroup::latest);
    }

    /** The node that leads; an empty text for none. */
    String leader() {
        return nodes.values().stream()
                .filter(each -> !each.process().isDead() && each.log().isLeader())
                .map(each -> each.process().name())
                .findFirst()
                .orElse("");
    }

    /** Drops all messages from and to a node for a while. */
    void isolate(String name, int millis) {
        shard.network().partition(name, nodes.keySet(), true, true, millis);
    }

    Network network() {
        return shard.network();
    }

    String describe() {
        return group() + " of "
                + nodes.values().stream()
                        .map(each -> each.process().processId()
                                + (each.process().isDead()
                                        ? " dead"
                                        : each.replica().isStopped()
                                                ? " stopped"
                                                : each.log().isVoter() ? " votes" : "")
                                + (each.log().isLeader() ? " and leads" : ""))
                        .toList();
    }

    /** Asks every node: the leader appends it. */
    void append(Command command) {
        lastCommand = command;
        isLastCommandApplied = false;
        nodes.values().forEach(node -> node.process().run(() -> node.replica().append(command)));
    }

    boolean isLastCommandApplied() {
        return isLastCommandApplied;
    }

    Command nextCommand() {
        if (lastRequestId == 0 || random.nextInt(20) == 0) {
            return new Command.SessionOnline("s", ++lastRequestId, "u", "g");
        }
        Caller caller = new Caller("s", Long.MAX_VALUE, ++lastRequestId);
        return random.nextBoolean()
                ? new Command.ClientRequest(caller, Requests.acquire(CHANNEL, "l", false, 60))
                : new Command.ClientRequest(caller, Requests.release(CHANNEL, "l"));
    }

    /** Starts a node unless it runs. */
    void start(String name) {
        GroupNode former = nodes.get(name);
        if (former != null && !former.process().isDead()) {
            return;
        }
        SimulatedProcess process = shard.newProcess(name);
        process.setFault(faults.getOrDefault(name, LoadFault.NONE));
        GroupNode node = new GroupNode(
                this,
                shard,
                process,
                (hasDisks ? "i1~" : "i") + defect.startNumber(process.startNumber()),
                hasDisks ? openFolder(process) : null,
                new Random(random.nextLong()));
        nodes.put(name, node);
        node.start();
    }

    private SimulatedDataFolder openFolder(SimulatedProcess process) {
        SimulatedDisk disk = disks.computeIfAbsent(process.name(), none -> new SimulatedDisk());
        disk.failReads(process::isReadFailing);
        Runnable kill = () -> kill(process.name());
        return new SimulatedDataFolder(process, disk, new Random(random.nextLong()), kill, kill);
    }

    boolean hasDisks() {
        return hasDisks;
    }

    void kill(String name) {
        SimulatedProcess process = node(name).process();
        if (!process.isDead()) {
            process.kill();
            disks.computeIfPresent(name, (node, disk) -> disk.afterPowerCut(new Random(random.nextLong())));
        }
    }

    /** Stops a node for good. */
    void retire(String name) {
        kill(name);
        nodes.remove(name);
    }

    GroupNode node(String name) {
        GroupNode node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException("no node " + name);
        }
        return node;
    }

    Collection<GroupNode> nodes() {
        return List.copyOf(nodes.values());
    }

    @Override
    public void route(SimulatedVertx sender, String address, Class<?> type, byte[] message) {
        if (type == ReplicaMessage.class && shard.voteIn(message) != null) {
            onVote.accept(sender.process().name());
        }
        for (GroupNode node : nodes.values()) {
            if (node.replica().hasAddress(address)) {
                shard.network().connect(sender, node.process());
                shard.network()
                        .sendDatagram(
                                sender.process().name(),
                                node.process().name(),
                                () -> node.process().run(() -> node.replica().receive(address, message)));
            }
        }
    }

    @Override
    public void sendToOthers(SimulatedProcess sender, Consumer<SimulatedNode> message) {
        for (String name : List.copyOf(nodes.keySet())) {
            if (!name.equals(sender.name())) {
                shard.network().sendInOrder(sender.name(), name, () -> {
                    GroupNode node = nodes.get(name);
                    if (node != null) {
                        node.process().run(() -> message.accept(node));
                    }
                });
            }
        }
    }

    public Map<String, Long> counts() {
        return shard.counts();
    }
}
