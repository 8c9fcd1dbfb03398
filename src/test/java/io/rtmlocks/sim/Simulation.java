// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.bus.NodeMessages;
import io.rtmlocks.bus.ReplicaMessage;
import io.rtmlocks.bus.ShardMap;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.config.Config.UserLimit;
import io.rtmlocks.lock.SnapshotScan;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.node.SimulatedNode;
import io.rtmlocks.shard.log.LoadedTable;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.raft.EffectiveGroup;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.sim.client.Client;
import io.rtmlocks.sim.client.ClientLogins;
import io.rtmlocks.sim.client.ClientWorkload;
import io.rtmlocks.sim.client.MisbehavingWorkload;
import io.rtmlocks.sim.client.ProtocolFields;
import io.rtmlocks.sim.client.Worker;
import io.rtmlocks.sim.invariant.CommittedHistory;
import io.rtmlocks.sim.invariant.ConsensusFailures;
import io.rtmlocks.sim.invariant.GrantLedger;
import io.rtmlocks.sim.invariant.Invariant;
import io.rtmlocks.sim.invariant.InvariantViolation;
import io.rtmlocks.sim.invariant.Invariants;
import io.rtmlocks.sim.invariant.OneVotePerTerm;
import io.rtmlocks.sim.runtime.InjectedFailure;
import io.rtmlocks.sim.runtime.LoadFault;
import io.rtmlocks.sim.runtime.Network;
import io.rtmlocks.sim.runtime.SimulatedConnection;
import io.rtmlocks.sim.runtime.SimulatedDataFolder;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.sim.runtime.SimulatedVertx;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three real nodes (gateways, shards, replicated logs) and clients, run from one seed, in one thread, in virtual time.
 *
 * <p>First many faults happen. Then they end, and every request must get its reply.
 */
public final class Simulation implements SimulatedNode.Surroundings {

    static final int SHARDS = 2;

    /** Three, or as many as {@code -Drtm.sim.nodes} says, of which three have a replica of each shard. */
    public static final List<String> NODES = IntStream.range(0, Integer.getInteger("rtm.sim.nodes", 3))
            .mapToObj(i -> "n" + i)
            .toList();

    public static final ShardBootstrap BOOTSTRAP = new ShardBootstrap(
            "bootstrap", NODES.stream().map(each -> new Member(each, "i1")).toList());

    public static final List<ChannelKey> CHANNELS =
            List.of(new ChannelKey(ChannelType.MESSAGE, "c"), new ChannelKey(ChannelType.STREAM, "e"));

    /** Fewer than clients, so that some users have several sessions. */
    public static final List<String> USERS = List.of("u0", "u1", "u2", "u3", "u4");

    static final int DEFAULT_WORK_PER_SECOND = 1_500;

    private static final boolean TRACE = Boolean.getBoolean("rtm.trace");
    private static final int CLIENTS = 8;
    private static final int WORKERS = 3;
    private static final int REPLICAS_MAX = 3;
    private static final int GATEWAYS_MAX = 2;
    private static final long FAULTS_MILLIS = 60_000;
    private static final int SNAPSHOT_EVERY_ENTRIES = 200;
    private static final long RECOVERY_MILLIS = 30_000;
    private static final long STABILIZATION_MILLIS = 12_000;
    private static final int LAST_ENTRY_MILLIS_MAX = 5_000;

    /** Followers apply an entry a heartbeat after its leader, and entries may come each second. */
    private static final int LAST_ENTRY_STEP_MILLIS = 100;

    /** For the replica that a node gets when it returns shortly before the end. */
    private static final int LAST_MOVE_SECONDS_MAX = 15;

    private static final long LOSS_DELAY_MILLIS = 1_000;
    private static final long WIND_DOWN_MILLIS = 60_000;
    private static final int SCARCE_WORK_PER_SECOND = 12;
    private static final long CLOCK_OFFSET_MILLIS_MAX = 1_000_000_000;
    private static final long START_UTC_MILLIS = 1_800_000_000_000L;

    private final Set<Mode> modes;
    private final boolean hasDisks;
    private final boolean isElastic;
    private final Map<String, SimulatedDisk> disksByNode = new HashMap<>();
    private final Set<String> nodesWithoutPower = new HashSet<>();
    private final Set<ObservedNode> leavingNodes = new HashSet<>();
    private final SplittableRandom random;
    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final Network network;
    private final List<CommittedHistory> histories = new ArrayList<>();
    private final Map<String, ObservedNode> nodesByName = new LinkedHashMap<>();
    private final Map<String, Integer> startCounts = new HashMap<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private final OneVotePerTerm oneVotePerTerm = new OneVotePerTerm();
    private final GrantLedger grants = new GrantLedger();
    private final ProtocolFields fields = new ProtocolFields();
    private final WebhookReceiver receiver;
    private final SignOuts signOuts;
    private final ExceptionInjector exceptions;
    private final List<Invariant> invariants;
    private final Map<List<Object>, Long> onlineEpochs = new HashMap<>();
    private final Map<String, Long> supersededMillis = new HashMap<>();
    private Defect defect = Defect.NONE;
    private LoadFault loadFault = LoadFault.NONE;
    private boolean isWindingDown;
    private long upgradedMillis = Long.MAX_VALUE;
    private long recoveredFromMillis = Long.MAX_VALUE;

    /** A simulation whose nodes keep everything in memory. */
    public Simulation(long seed) {
        this(seed, false);
    }

    /** @param hasDisks whether the nodes have disks, and the power fails */
    public Simulation(long seed, boolean hasDisks) {
        this(seed, hasDisks, false);
    }

    /** @param isElastic whether nodes join, leave and are replaced */
    Simulation(long seed, boolean hasDisks, boolean isElastic) {
        this.hasDisks = hasDisks;
        this.isElastic = isElastic;
        this.modes = Mode.of(seed);
        this.signOuts = new SignOuts(this, scheduler, new SplittableRandom(~seed));
        this.exceptions = new ExceptionInjector(this, scheduler, seed);
        this.receiver = new WebhookReceiver(this, scheduler, seed);
        this.invariants = Invariants.all(this);
        this.random = new SplittableRandom(seed);
        this.network = new Network(scheduler, random.split());
        for (int i = 0; i < SHARDS; i++) {
            histories.add(new CommittedHistory(firstVersion()));
        }
    }

    /** Each start of a node has another heap. */
    long stateBytesMax(String nodeId) {
        return (has(Mode.LITTLE_MEMORY) ? 1 : 100) * (110_000L + Math.floorMod(nodeId.hashCode(), 60_000));
    }

    /** Adds a mode that the seed may not have drawn, before {@link #run}. */
    void add(Mode mode) {
        modes.add(mode);
    }

    /** Plants a defect, before {@link #run}. */
    void plant(Defect planted) {
        defect = planted;
    }

    public Defect defect() {
        return defect;
    }

    /** @throws InvariantViolation if the run breaks an invariant */
    public void run() {
        ConsensusFailures.reset();
        trace(() -> "modes: " + modes);
        NODES.forEach(this::start);
        for (int i = 0; i < CLIENTS; i++) {
            ClientLogins logins = new ClientLogins(USERS.get(i % USERS.size()), random.split());
            Client client = new Client(this, scheduler, random.split(), "c" + i, logins);
            clients.add(client);
            new ClientWorkload(this, client, scheduler, random.split()).scheduleNext();
        }
        for (int i = 0; i < WORKERS; i++) {
            workers.add(new Worker(this, scheduler, random.split(), "w" + i));
        }
        workers.forEach(Worker::start);
        FaultInjector faultInjector = new FaultInjector(this, scheduler, network, random.split());
        faultInjector.start();
        MembershipChanges membershipChanges = new MembershipChanges(this, scheduler, random.split());
        if (isElastic) {
            membershipChanges.start();
        }
        if (has(Mode.MISBEHAVING_USER)) {
            new MisbehavingWorkload(this, scheduler, random.split()).scheduleNext();
        }
        if (has(Mode.SIGN_OUTS)) {
            signOuts.scheduleNext();
        }
        if (has(Mode.EXCEPTIONS)) {
            exceptions.scheduleNext();
        }
        scheduler.runUntil(has(Mode.LONG_RUN) ? 2 * FAULTS_MILLIS : FAULTS_MILLIS);
        faultInjector.stopAndHeal();
        exceptions.stop();
        membershipChanges.stop();
        finishRestarts();
        recoveredFromMillis = nowMillis() + STABILIZATION_MILLIS;
        scheduler.runUntil(nowMillis() + RECOVERY_MILLIS);
        isWindingDown = true;
        long deadlineMillis = nowMillis() + WIND_DOWN_MILLIS;
        while (nowMillis() < deadlineMillis && !isSettled()) {
            scheduler.runUntil(nowMillis() + 1_000);
        }
        scheduler.runUntil(nowMillis() + 3_000);
        finishMovesAndEntries();
        notifyInvariants(Invariant::checkAtEnd);
        ConsensusFailures.check();
    }

    /** A replica may begin to move while the last entries arrive. All moves together have one time limit. */
    private void finishMovesAndEntries() {
        long deadlineMillis = nowMillis() + LAST_MOVE_SECONDS_MAX * 1_000L;
        do {
            while (nowMillis() < deadlineMillis && !isHealthy()) {
                scheduler.runUntil(nowMillis() + 1_000);
            }
            for (int millis = 0; millis < LAST_ENTRY_MILLIS_MAX && !isAllReceived(); millis += LAST_ENTRY_STEP_MILLIS) {
                scheduler.runUntil(nowMillis() + LAST_ENTRY_STEP_MILLIS);
            }
        } while (nowMillis() < deadlineMillis && !isHealthy());
    }

    /** Restarts the nodes that have the earlier release or are drained, one after another. */
    private void finishRestarts() {
        long deadlineMillis = nowMillis() + WIND_DOWN_MILLIS;
        for (String node : nodeNames()) {
            while (needsRestart(node) && nowMillis() < deadlineMillis) {
                scheduler.runUntil(nowMillis() + 1_000);
                if (needsRestart(node) && (canLoseNode() || !hasReplicas(node) || isLockedOut(node))) {
                    count("restarts after all faults");
                    kill(node);
                    start(node);
                }
            }
        }
    }

    /** Whether the others have gone on to a format that the node does not know, so that only its upgrade lets it in again. */
    private boolean isLockedOut(String name) {
        return nodesByName.values().stream().anyMatch(each -> each.usedVersion() > versionOf(name));
    }

    private boolean needsRestart(String name) {
        ObservedNode node = nodesByName.get(name);
        return node != null && (versionOf(name) < FormatVersion.CURRENT || node.isDraining());
    }

    public boolean has(Mode mode) {
        return modes.contains(mode);
    }

    UserLimit workPerSecond() {
        return new UserLimit(
                has(Mode.SCARCE_ALLOWANCE) ? SCARCE_WORK_PER_SECOND : DEFAULT_WORK_PER_SECOND,
                has(Mode.STRICT_ALLOWANCE));
    }

    /** The format that each node has until it starts again. */
    private int firstVersion() {
        return has(Mode.ROLLING_UPGRADE) ? FormatVersion.PREVIOUS : FormatVersion.CURRENT;
    }

    /** Whether all shards used the present release at that time. A new shard begins with the oldest one. */
    public boolean wasUpgradedAt(long millis) {
        return millis > upgradedMillis;
    }

    @Override
    public int versionOf(String node) {
        return NODES.contains(node) && startCounts.getOrDefault(node, 1) == 1 ? firstVersion() : FormatVersion.CURRENT;
    }

    int gatewaysPerNode() {
        return has(Mode.SEVERAL_GATEWAYS) ? GATEWAYS_MAX : 1;
    }

    int snapshotEveryEntries() {
        return has(Mode.FREQUENT_SNAPSHOTS) ? SNAPSHOT_EVERY_ENTRIES / 5 : SNAPSHOT_EVERY_ENTRIES;
    }

    /** Whether clients send no new requests and release their locks. */
    public boolean isWindingDown() {
        return isWindingDown;
    }

    /** Whether the nodes and the network have recovered from all faults. */
    public boolean hasRecovered() {
        return nowMillis() >= recoveredFromMillis;
    }

    /** A session can expire in the last moment, and so can a lock that is kept. */
    private boolean isAllReceived() {
        return haveReplicasCaughtUp()
                && receiver.hasAll()
                && clients.stream().allMatch(each -> each.observations().hasAllEvents());
    }

    /** Whether all replicas have applied the same entries. */
    private boolean haveReplicasCaughtUp() {
        return nodesByName.values().stream()
                .allMatch(node -> node.votingStateMachines().entrySet().stream()
                        .allMatch(each -> each.getValue().scan().toSnapshot().lastIndex()
                                == histories
                                        .get(each.getKey())
                                        .snapshot()
                                        .header()
                                        .lastIndex()));
    }

    private boolean isSettled() {
        return isHealthy()
                && workers.stream().allMatch(each -> each.pending() == null)
                && receiver.hasAll()
                && clients.stream()
                        .allMatch(each -> each.requests().pendingCount() == 0
                                && each.heldLocks().all().isEmpty()
                                && each.isLoggedIn()
                                && each.isReading());
    }

    /** Starts a node unless it runs. */
    public void start(String name) {
        ObservedNode former = nodesByName.get(name);
        if (former != null && !former.process().isDead()) {
            return;
        }
        trace(() -> name + " starts");
        int number = startCounts.merge(name, 1, Integer::sum);
        SimulatedProcess process = new SimulatedProcess(
                scheduler,
                name,
                number,
                random.nextLong(-CLOCK_OFFSET_MILLIS_MAX, CLOCK_OFFSET_MILLIS_MAX),
                START_UTC_MILLIS + random.nextLong(-500, 500));
        process.setFault(loadFault);
        ObservedNode node = new ObservedNode(
                this,
                process,
                hasDisks ? "i1~" + number : "i" + number,
                hasDisks ? openFolder(process) : null,
                new Random(random.nextLong()));
        nodesByName.put(name, node);
        node.start();
    }

    private SimulatedDataFolder openFolder(SimulatedProcess process) {
        SimulatedDisk disk = disksByNode.computeIfAbsent(process.name(), none -> new SimulatedDisk());
        disk.failReads(process::isReadFailing);
        Runnable kill = () -> kill(process.name());
        return new SimulatedDataFolder(process, disk, new Random(random.nextLong()), kill, kill);
    }

    boolean hasDisks() {
        return hasDisks;
    }

    /** The nodes that start from now on have this fault. Those that run with another one are restarted. */
    void setLoadFault(LoadFault fault) {
        loadFault = fault;
        for (String name : nodeNames()) {
            SimulatedProcess process = node(name).process();
            if (!process.isDead() && process.fault() != LoadFault.NONE && process.fault() != fault) {
                kill(name);
                start(name);
            }
        }
    }

    /** Cuts the power after a few more calls to the disk, or soon. What was not synced is lost, or a part of it. */
    void cutPower(String name) {
        ObservedNode node = node(name);
        nodesWithoutPower.add(name);
        Objects.requireNonNull(disksByNode.get(name)).cutPowerAfter(random.nextInt(8));
        scheduler.after(random.nextInt(20), () -> {
            if (isRunning(node)) {
                kill(name);
            }
        });
    }

    /** Prepares the disk for the next start of the node. */
    private void releaseDisk(String name) {
        disksByNode.computeIfPresent(
                name,
                (node, disk) -> nodesWithoutPower.remove(name)
                        ? disk.afterPowerCut(new Random(random.nextLong()))
                        : disk.afterKill());
    }

    void kill(String name) {
        trace(() -> name + " is killed");
        SimulatedProcess process = node(name).process();
        if (!process.isDead()) {
            releaseDisk(name);
        }
        process.kill();
        clients.stream()
                .map(Client::connection)
                .filter(each -> each != null && each.isConnectedTo(process))
                .forEach(SimulatedConnection::disconnect);
    }

    /** Whether this run of a node has not ended: the node was neither killed nor removed since. */
    public boolean isRunning(ObservedNode node) {
        return nodesByName.get(node.process().name()) == node && !node.process().isDead();
    }

    public ObservedNode node(String name) {
        return Objects.requireNonNull(nodesByName.get(name));
    }

    public List<Client> clients() {
        return clients;
    }

    public List<Worker> workers() {
        return workers;
    }

    public SignOuts signOuts() {
        return signOuts;
    }

    /** The true time, which the clocks of the nodes do not show. */
    public long utcMillis() {
        return START_UTC_MILLIS + nowMillis();
    }

    public WebhookReceiver receiver() {
        return receiver;
    }

    public GrantLedger grants() {
        return grants;
    }

    public ProtocolFields fields() {
        return fields;
    }

    public List<CommittedHistory> histories() {
        return histories;
    }

    public CommittedHistory historyOf(ChannelKey channel) {
        return histories.get(new ShardMap(SHARDS).shardOf(channel));
    }

    public long nowMillis() {
        return scheduler.nowMillis();
    }

    /** The nodes that run, or are to run again. */
    public List<String> nodeNames() {
        return List.copyOf(nodesByName.keySet());
    }

    /** Whether the node has a replica of any shard. */
    boolean hasReplicas(String name) {
        return IntStream.range(0, SHARDS)
                .anyMatch(shard -> groupOf(shard).nodes().contains(name));
    }

    /** Asks all nodes to move the replicas away from this one. */
    void remove(String name) {
        leavingNodes.add(node(name));
        nodesByName
                .values()
                .forEach(each -> each.process().run(() -> each.cluster().remove(name)));
    }

    /** Stops a node for good. */
    void retire(String name) {
        kill(name);
        nodesByName.remove(name);
    }

    /** Whether all nodes run and all replicas vote, each shard has as many as it needs, and so one node can fail. */
    public boolean isHealthy() {
        return canLoseNode()
                && IntStream.range(0, SHARDS)
                        .allMatch(shard -> groupOf(shard).nodes().size() == replicasNeeded());
    }

    /** The same also while a shard has a replica too many: none moves before all nodes have the later release. */
    private boolean canLoseNode() {
        return loadFault == LoadFault.NONE
                && !exceptions.hasStoppedReplica()
                && nodesByName.values().stream().noneMatch(this::expectsTooFewNodes)
                && nodesByName.values().stream()
                        .noneMatch(each -> each.process().isDead())
                && IntStream.range(0, SHARDS).allMatch(this::isFullyReplicated);
    }

    /** An operator removes a node while its successor is out of reach. That asks for groups of two, which survive no loss. */
    private boolean expectsTooFewNodes(ObservedNode node) {
        return node.cluster().map().nodes().stream()
                        .filter(each -> !each.isLeaving() && !leavingNodes.contains(nodesByName.get(each.name())))
                        .count()
                < replicasNeeded();
    }

    private int replicasNeeded() {
        return Math.min(REPLICAS_MAX, nodesByName.size());
    }

    private boolean isFullyReplicated(int shard) {
        ReplicaGroup group = groupOf(shard);
        return group.learners().isEmpty()
                && group.voters().size() >= replicasNeeded()
                && group.voters().stream()
                        .allMatch(node -> nodesByName.containsKey(node) && votesInFullGroup(node, shard));
    }

    /** A group that shrinks to two needs both voters even before the change is committed. */
    private boolean votesInFullGroup(String node, int shard) {
        ShardLog log = node(node).logsByShard().get(shard);
        return log != null && log.isVoter() && EffectiveGroup.of(log).voters().size() >= replicasNeeded();
    }

    /** The groups of the shards, and the nodes that run. */
    public String describeReplicas() {
        return IntStream.range(0, SHARDS).mapToObj(this::groupOf).toList() + " of "
                + nodesByName.values().stream()
                        .map(each -> each.process().processId()
                                + (each.process().isDead() ? " dead" : " votes in ")
                                + each.votingStateMachines().keySet())
                        .toList();
    }

    /** The latest group that a running node knows. */
    private ReplicaGroup groupOf(int shard) {
        return nodesByName.values().stream()
                .filter(each -> !each.process().isDead())
                .map(each -> each.logsByShard().get(shard))
                .filter(Objects::nonNull)
                .map(ShardLog::group)
                .reduce(ReplicaGroup.NONE, ReplicaGroup::latest);
    }

    /** Routes a message between nodes. Messages of replicas can be lost, doubled and reordered. */
    @Override
    public void route(SimulatedVertx sender, String address, Class<?> type, byte[] message) {
        for (ObservedNode node : nodesByName.values()) {
            if (node.platform().hasConsumer(address)
                    && !network.stalls(sender.process().name(), node.process().name(), address, message.length)) {
                SimulatedProcess receiver = node.process();
                network.connect(sender, receiver);
                Runnable arrival = () -> receiver.run(() -> {
                    if (isConnected(sender.process().name(), node) && isReadable(receiver.name(), message)) {
                        node.platform().receive(address, message);
                    }
                });
                if (type == ReplicaMessage.class) {
                    observeVote(message);
                    network.sendDatagram(sender.process().name(), receiver.name(), arrival);
                } else {
                    network.sendInOrder(sender.process().name(), receiver.name(), arrival);
                }
            }
        }
    }

    /** Whether both know what the other one's shards use. A node that was away when the others went on to a version stays out. */
    private boolean isConnected(String sender, ObservedNode receiver) {
        ObservedNode from = nodesByName.get(sender);
        return from != null
                && versionOf(sender) >= receiver.usedVersion()
                && versionOf(receiver.process().name()) >= from.usedVersion();
    }

    /** Whether the node knows the version of the message. A sender may not know that the node is up, and write in its own. */
    private boolean isReadable(String receiver, byte[] message) {
        boolean isReadable = NodeMessages.versionOf(message) <= versionOf(receiver);
        if (!isReadable) {
            count("messages of a later release");
        }
        return isReadable;
    }

    private void checkKnown(String node, Command command) {
        int version = versionOf(node);
        if (!CommandBatch.isKnown(command, version)
                || (command instanceof Command.VersionRaised raised && raised.version() > version)) {
            throw new InvariantViolation(
                    "NodesKnowWhatTheyApply", node + " of version " + version + " applies " + command);
        }
    }

    private void observeVote(byte[] message) {
        try {
            oneVotePerTerm.onMessage(message);
        } catch (InvariantViolation violation) {
            scheduler.fail(violation);
        }
    }

    @Override
    public void sendToOthers(SimulatedProcess sender, Consumer<SimulatedNode> message) {
        nodeNames().stream()
                .filter(name -> !name.equals(sender.name()))
                .forEach(name -> sendToNode(sender, name, message));
    }

    /** The message also arrives if the node restarts meanwhile. */
    private void sendToNode(SimulatedProcess sender, String name, Consumer<SimulatedNode> message) {
        network.sendInOrder(sender.name(), name, () -> {
            ObservedNode node = nodesByName.get(name);
            if (node != null && isConnected(sender.name(), node)) {
                node.process().run(() -> message.accept(node));
            }
        });
    }

    /** Adds the recording of committed commands to a state machine. */
    ShardLog.ShardStateMachine withHistory(int shard, String replica, ShardLog.ShardStateMachine stateMachine) {
        return new RecordingStateMachine(shard, replica, stateMachine);
    }

    private final class RecordingStateMachine implements ShardLog.ShardStateMachine {
        private final int shard;
        private final String replica;
        private final ShardLog.ShardStateMachine stateMachine;

        RecordingStateMachine(int shard, String replica, ShardLog.ShardStateMachine stateMachine) {
            this.shard = shard;
            this.replica = replica;
            this.stateMachine = stateMachine;
        }

        @Override
        public void apply(long index, Moment moment, String gateway, Command command) {
            Command applied = defect.applied(replica, command);
            onApplied(shard, replica, index, moment, applied);
            node(replica.substring(replica.indexOf('@') + 1))
                    .process()
                    .failurePoints()
                    .passEntry();
            stateMachine.apply(index, moment, gateway, applied);
        }

        @Override
        public void read(Moment moment, String gateway, Command command) {
            onRead(shard, replica, moment, command);
            stateMachine.read(moment, gateway, command);
        }

        @Override
        public TableLimits limits() {
            return stateMachine.limits();
        }

        @Override
        public int version() {
            return stateMachine.version();
        }

        @Override
        public SnapshotScan scan() {
            return stateMachine.scan();
        }

        @Override
        public long forgottenReplies() {
            return stateMachine.forgottenReplies();
        }

        @Override
        public boolean lacksEarlierCommand() {
            return stateMachine.lacksEarlierCommand();
        }

        @Override
        public boolean isSettled() {
            return stateMachine.isSettled();
        }

        @Override
        public boolean hasThrownAt(long index) {
            return stateMachine.hasThrownAt(index);
        }

        @Override
        public void onLogFailed(Throwable failure) {
            count("stopped replicas");
            if (loadFault == LoadFault.NONE && !InjectedFailure.isCauseOf(failure)) {
                scheduler.fail(failure);
            }
            stateMachine.onLogFailed(failure);
        }

        @Override
        public void install(@Nullable LoadedTable loaded) {
            stateMachine.install(loaded);
        }

        @Override
        public void onLeader(int term) {
            count("leaders");
            stateMachine.onLeader(term);
        }

        @Override
        public void onFollower() {
            stateMachine.onFollower();
        }

        @Override
        public void onCommandsDropped(String gateway) {
            count("commands dropped");
            stateMachine.onCommandsDropped(gateway);
        }
    }

    private void onApplied(int shard, String replica, long index, Moment moment, Command command) {
        try {
            trace(() -> replica + " applies " + index + " of shard " + shard + ": " + command);
            checkKnown(replica.substring(replica.indexOf('@') + 1), command);
            observeEpoch(shard, command);
            List<Effect> committed = histories.get(shard).onApplied(replica, index, moment, command);
            List<Effect> effects = committed.isEmpty() ? committed : defect.effects(command, committed);
            if (histories.stream().allMatch(CommittedHistory::isUpgraded)) {
                upgradedMillis = Math.min(upgradedMillis, nowMillis());
            }
            List<GrantLedger.Entry> ended = grants.record(effects, nowMillis());
            notifyInvariants(invariant -> invariant.onApplied(shard, command, effects));
            ended.forEach(entry -> notifyInvariants(invariant -> invariant.onGrantEnded(command, entry)));
        } catch (InvariantViolation | RuntimeException failure) {
            scheduler.fail(failure);
        }
    }

    private void onRead(int shard, String replica, Moment moment, Command command) {
        try {
            count("reads");
            trace(() -> replica + " reads in shard " + shard + ": " + command);
            histories.get(shard).onRead(replica, moment, command);
        } catch (InvariantViolation | RuntimeException failure) {
            scheduler.fail(failure);
        }
    }

    private void observeEpoch(int shard, Command command) {
        if (command instanceof Command.SessionOnline online) {
            onlineEpochs.put(List.of(shard, online.sessionId()), online.epoch());
        } else if (command instanceof Command.SessionOffline offline
                && offline.epoch() > onlineEpochs.getOrDefault(List.of(shard, offline.sessionId()), Long.MAX_VALUE)) {
            supersededMillis.put(offline.sessionId(), nowMillis());
        }
    }

    /**
     * Whether a login at another node, given up there, has just taken the session offline. Its losses wait until the shard hears from the
     * node that has it.
     */
    public boolean isSuperseded(String sessionId) {
        return nowMillis() - supersededMillis.getOrDefault(sessionId, -LOSS_DELAY_MILLIS) < LOSS_DELAY_MILLIS;
    }

    public void notifyInvariants(Consumer<Invariant> action) {
        invariants.forEach(action);
    }

    /** Prints an event if {@code -Drtm.trace=true} is set. */
    public void trace(Supplier<Object> what) {
        if (TRACE) {
            System.out.println(nowMillis() + " " + what.get());
        }
    }

    public void count(String what) {
        counts.merge(what, 1L, Long::sum);
    }

    public Map<String, Long> counts() {
        return counts;
    }

    /** Differs if two runs differ in any event. */
    int traceHash() {
        return Objects.hash(histories.stream().map(CommittedHistory::traceHash).toList(), counts, nowMillis());
    }
}
