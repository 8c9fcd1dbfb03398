// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.bus.NodePulses;
import io.rtmlocks.bus.ShardMap;
import io.rtmlocks.cluster.ClusterMap;
import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.raft.StoredReplica;
import io.rtmlocks.shard.storage.DurableLog;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.shard.storage.SimulatedThreads;
import io.rtmlocks.sim.invariant.InvariantViolation;
import io.rtmlocks.sim.runtime.SimulatedDataFolder;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Gives the nodes of a {@link SimulatedCluster} separate histories, lets them meet, and checks what the manual promises.
 *
 * <ul>
 *   <li>OneClusterGrants: a few seconds after the nodes have noticed the last start or stop, all leaders belong to one history.
 *   <li>WinnerServes: in the end the expected history serves all shards with its own leases. Every other node has joined it or says why
 *       it has stopped.
 *   <li>CopiesAreKept: each shard that a history had on a disk at the meeting is still on a disk, or has been set aside.
 * </ul>
 */
final class Meetings {
    static final int NODES_MAX = 10;

    private static final int STEP_MILLIS = 250;
    private static final int VERDICT_MILLIS = 4_000;
    private static final int HEALING_MILLIS_MAX = 90_000;
    private static final long UNTIL_THE_MEETING_MILLIS = 3_600_000;

    /** The past of one cluster. It has the same leases in every shard, by which its data is recognized. */
    static final class History {
        private final String name;
        private final Set<String> bootstrapIds = new HashSet<>();
        private final Set<String> leases = new TreeSet<>();
        private final Set<Integer> shardsOnDisk = new TreeSet<>();

        private History(String name) {
            this.name = name;
        }

        private boolean includes(String bootstrapId) {
            return bootstrapIds.stream().anyMatch(bootstrapId::startsWith);
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private record Copy(int node, SimulatedDisk disk) {}

    private final SimulatedCluster cluster;
    private final int shards;
    private final boolean hasFolders;
    private final List<History> histories = new ArrayList<>();
    private final Set<Integer> running = new TreeSet<>();
    private final Set<Integer> withDisk = new TreeSet<>();
    private final List<Copy> setAside = new ArrayList<>();
    private boolean haveMet;

    /** When all nodes know of the latest start or stop. */
    private long lastChangeMillis;

    Meetings(long seed, int shards, boolean hasFolders) {
        this.shards = shards;
        this.hasFolders = hasFolders;
        cluster = new SimulatedCluster(
                seed,
                Map.of(),
                1,
                "cluster.shards",
                "" + shards,
                "data.dir",
                hasFolders ? "data" : "",
                "http.threads",
                "1",
                "lock.ttlMaxSeconds",
                "10");
    }

    // --- before the meeting

    /** Cuts these nodes off from all others, and begins a cluster with them. */
    History begin(String name, List<Integer> nodes) {
        for (int inside : nodes) {
            IntStream.range(0, NODES_MAX).filter(each -> !nodes.contains(each)).forEach(outside -> {
                cluster.breakLink(inside, outside, UNTIL_THE_MEETING_MILLIS);
                cluster.breakLink(outside, inside, UNTIL_THE_MEETING_MILLIS);
            });
        }
        cluster.configure("cluster.size", "" + nodes.size());
        nodes.forEach(this::start);
        cluster.configure("cluster.size", "" + NODES_MAX);
        History history = new History(name);
        histories.add(history);
        awaitService(history, nodes);
        grant(history, nodes.get(0), name);
        return history;
    }

    private void awaitService(History history, List<Integer> nodes) {
        cluster.await("a serving cluster", () -> nodes.stream().allMatch(each -> isReady(each) && isPlaced(each)));
        mapOf(nodes.get(0)).bootstraps().values().forEach(each -> history.bootstrapIds.add(each.id()));
    }

    private void grant(History history, int node, String lease) {
        for (int shard = 0; shard < shards; shard++) {
            assertThat(leaseStatus(node, shard, lease)).isEqualTo(201);
        }
        history.leases.add(lease);
        cluster.runFor(1_000);
    }

    /** Two voters of the first shard lose their state, so it recovers from the third disk or, without folders, starts empty. */
    void loseMostOfFirstShard(History history, List<Integer> nodes) {
        ShardBootstrap before = mapOf(nodes.get(0)).bootstraps().get(0);
        List<Integer> voters = votersOf(nodes.get(0), 0);
        cluster.restartReplicas(0, voters.get(0), voters.get(1));
        cluster.await(
                "a new bootstrap",
                () -> nodes.stream()
                                .noneMatch(each -> mapOf(each)
                                        .bootstraps()
                                        .getOrDefault(0, before)
                                        .equals(before))
                        && votersOf(nodes.get(0), 0).size() == voters.size());
        awaitService(history, nodes);
        cluster.await(
                "the end of the pause",
                () -> nodes.stream().allMatch(each -> reasonOf(each).isEmpty()));
        if (!hasFolders) {
            history.leases.forEach(
                    lease -> assertThat(leaseStatus(nodes.get(0), 0, lease)).isEqualTo(201));
        }
        cluster.runFor(1_000);
    }

    /**
     * Makes folders for {@code names} from a backup, as {@code data restore} does. The original then grants a lease that the backup lacks.
     *
     * @param source a running node of the original
     * @param installed the nodes that are stopped and get their folder
     */
    History restore(History original, int source, List<Integer> names, List<Integer> installed) {
        return restore(original, source, names, installed, () -> grant(original, source, "after-the-backup"));
    }

    /** Restores a cluster that has stopped serving from its own folders, so the result has all its leases. */
    History restoreFromFolders(History original, int source, List<Integer> names) {
        return restore(original, source, names, names, () -> {});
    }

    private History restore(
            History original, int source, List<Integer> names, List<Integer> installed, Runnable afterBackup) {
        long utcMillis = cluster.process(source).utcMillis();
        List<Snapshot> tables = IntStream.range(0, shards)
                .mapToObj(shard -> {
                    int voter = votersOf(source, shard).get(0);
                    return SimulatedDataFolder.replay(cluster.disk(voter), "n" + voter, shard)
                            .afterRestoreAt(utcMillis);
                })
                .toList();
        ShardBootstrap bootstrap = ShardBootstrap.ofRestore(
                "copy@" + utcMillis,
                names.stream().collect(Collectors.toMap(node -> "n" + node, node -> "copy" + node)));
        History restored = new History("restored");
        histories.add(restored);
        restored.bootstrapIds.add(bootstrap.id());
        restored.leases.addAll(original.leases);
        afterBackup.run();
        for (int node : installed) {
            stop(node);
            cluster.installDisk(node, "copy" + node, restoredDisk("n" + node, bootstrap, tables));
            withDisk.add(node);
        }
        // A restore takes longer than the other nodes need to notice that a node has stopped.
        cluster.runFor(NodePulses.ABSENT_MILLIS + 1_000);
        return restored;
    }

    private SimulatedDisk restoredDisk(String node, ShardBootstrap bootstrap, List<Snapshot> tables) {
        SimulatedDisk disk = new SimulatedDisk();
        SimulatedThreads threads = new SimulatedThreads(1);
        assertDoesNotThrow(() -> {
            try (DurableLog log = SimulatedDataFolder.openOffline(disk, node, threads)) {
                for (int shard = 0; shard < shards; shard++) {
                    ReplicaStorage storage = new ReplicaStorage(log, shard);
                    Map<String, String> replicas = bootstrap.initialMembersOf(shard);
                    if (replicas.containsKey(node)) {
                        StoredReplica.write(storage, bootstrap.encode(), node, replicas, tables.get(shard), () -> {});
                    } else {
                        storage.writeBootstrap(bootstrap.encode(), () -> {});
                    }
                    threads.runAll();
                }
            }
        });
        return disk;
    }

    void loseDisk(int node) {
        stop(node);
        withDisk.remove(node);
        cluster.replaceDisk(node);
    }

    /** The nodes that vote in any shard, as a running node knows them. */
    Set<Integer> votersKnownTo(int node) {
        return IntStream.range(0, shards)
                .boxed()
                .flatMap(shard -> votersOf(node, shard).stream())
                .collect(Collectors.toSet());
    }

    private List<Integer> votersOf(int node, int shard) {
        return mapOf(node).groupOf(shard).voters().stream()
                .map(name -> Integer.parseInt(name.substring(1)))
                .toList();
    }

    // --- the meeting

    /** Connects all nodes. */
    void meet() {
        histories.forEach(history -> history.shardsOnDisk.addAll(shardsWithCopyOf(history)));
        cluster.network().heal();
        haveMet = true;
        lastChangeMillis = Math.max(lastChangeMillis, nowMillis());
    }

    void start(int node) {
        if (running.add(node)) {
            cluster.launch(node);
            lastChangeMillis = Math.max(lastChangeMillis, nowMillis());
        }
        if (hasFolders) {
            withDisk.add(node);
        }
    }

    void stop(int node) {
        if (running.remove(node)) {
            cluster.node(node).setAside().forEach(disk -> setAside.add(new Copy(node, disk)));
            cluster.kill(node);
            lastChangeMillis = Math.max(lastChangeMillis, nowMillis() + NodePulses.ABSENT_MILLIS);
        }
    }

    /** Starts each of the nodes, and gives the clusters time to decide after each start. */
    void startInTurn(List<Integer> nodes) {
        for (int node : nodes) {
            start(node);
            runFor(2 * VERDICT_MILLIS);
        }
    }

    void runFor(long millis) {
        for (long left = millis; left > 0; left -= STEP_MILLIS) {
            cluster.runFor(Math.min(left, STEP_MILLIS));
            boolean isDecided = haveMet && nowMillis() - lastChangeMillis >= VERDICT_MILLIS;
            require(!isDecided || granting().size() <= 1, "OneClusterGrants", "both have leaders");
        }
    }

    /** The histories that have a leader in any shard. */
    Set<History> granting() {
        return running.stream()
                .flatMap(node -> replicasOf(node).values().stream())
                .filter(replica -> replica.term() > 0)
                .map(replica -> historyOf(replica.bootstrapId()))
                .collect(Collectors.toSet());
    }

    /** Waits until the winner serves, and then checks the data of all histories. */
    void assertGoesOn(History winner) {
        runFor(Math.max(0, lastChangeMillis - nowMillis()) + VERDICT_MILLIS);
        for (int millis = 0; !isSettledFor(winner); millis += STEP_MILLIS) {
            require(millis < HEALING_MILLIS_MAX, "WinnerServes", "waited in vain for " + winner);
            runFor(STEP_MILLIS);
        }
        for (History history : histories) {
            require(
                    shardsWithCopyOf(history).containsAll(history.shardsOnDisk),
                    "CopiesAreKept",
                    history + " has lost a shard");
        }
        int node = nodesOf(winner).get(0);
        for (int shard = 0; shard < shards; shard++) {
            Set<String> leases = leasesAt(node, shard);
            require(leases.equals(winner.leases), "WinnerServes", "shard " + shard + " has the leases " + leases);
        }
    }

    private boolean isSettledFor(History winner) {
        List<Integer> members = nodesOf(winner);
        return !members.isEmpty()
                && running.stream().allMatch(node -> members.contains(node) ? isReady(node) : hasStopped(node));
    }

    /** The running nodes on which all shards have this history. */
    List<Integer> nodesOf(History history) {
        return running.stream()
                .filter(node -> mapOf(node).bootstraps().values().stream()
                                .filter(each -> history.includes(each.id()))
                                .count()
                        == shards)
                .toList();
    }

    private boolean isReady(int node) {
        return cluster.node(node).core().state().isReady()
                && mapOf(node).leaders().size() == shards;
    }

    /** Whether no replica is moving, and the node has deleted those that it has given away. */
    private boolean isPlaced(int node) {
        ClusterMap map = mapOf(node);
        return replicasOf(node).entrySet().stream().allMatch(each -> {
            Set<String> voters = Set.copyOf(map.groupOf(each.getKey()).voters());
            return map.nextNodesOf(each.getKey()).equals(voters)
                    && each.getValue().isVoter() == voters.contains("n" + node);
        });
    }

    boolean hasStopped(int node) {
        return mapOf(node).suspensions().size() == shards && reasonOf(node).contains("began separate clusters");
    }

    String reasonOf(int node) {
        return cluster.node(node).core().state().reason();
    }

    private Set<Integer> shardsWithCopyOf(History history) {
        List<Copy> copies = new ArrayList<>(setAside);
        withDisk.forEach(node -> copies.add(new Copy(node, cluster.disk(node))));
        running.forEach(node -> cluster.node(node).setAside().forEach(disk -> copies.add(new Copy(node, disk))));
        return IntStream.range(0, shards)
                .filter(shard ->
                        copies.stream().anyMatch(copy -> leasesIn(copy, shard).equals(history.leases)))
                .boxed()
                .collect(Collectors.toSet());
    }

    private static Set<String> leasesIn(Copy copy, int shard) {
        return SimulatedDataFolder.replay(copy.disk, "n" + copy.node, shard).snapshot().channels().stream()
                .flatMap(channel -> channel.locks().stream())
                .map(lock -> lock.name())
                .collect(Collectors.toSet());
    }

    private Set<String> leasesAt(int node, int shard) {
        return call(node, shard, "GET", "locks", new JsonObject()).getJsonArray("locks").stream()
                .map(lock -> ((JsonObject) lock).getString("lockName"))
                .collect(Collectors.toSet());
    }

    private int leaseStatus(int node, int shard, String lock) {
        JsonObject lease = JsonObject.of("lockName", lock, "create", true, "seconds", 3_600);
        return call(node, shard, "POST", "leases", lease).getInteger("httpStatus");
    }

    private JsonObject call(int node, int shard, String method, String path, JsonObject body) {
        String channel = Stream.iterate(0, number -> number + 1)
                .map(number -> "hall" + number)
                .filter(name -> new ShardMap(shards).shardOf(new ChannelKey(ChannelType.MESSAGE, name)) == shard)
                .findFirst()
                .orElseThrow();
        return cluster.resultOf(cluster.startApiCall(node, method, channel, path, body));
    }

    private History historyOf(String bootstrapId) {
        return histories.stream()
                .filter(each -> each.includes(bootstrapId))
                .findFirst()
                .orElseThrow(
                        () -> new InvariantViolation("CopiesAreKept", "a shard has started empty as " + bootstrapId));
    }

    private ClusterMap mapOf(int node) {
        return cluster.node(node).cluster().map();
    }

    private Map<Integer, ReplicaStatus> replicasOf(int node) {
        return cluster.node(node).core().shards().replicas();
    }

    private long nowMillis() {
        return cluster.scheduler().nowMillis();
    }

    private void require(boolean holds, String invariant, String problem) {
        if (!holds) {
            String nodes = running.stream().map(this::describe).collect(Collectors.joining());
            throw new InvariantViolation(invariant, problem + " at " + nowMillis() + " ms" + nodes);
        }
    }

    private String describe(int node) {
        ClusterMap map = mapOf(node);
        List<History> byShard = map.bootstraps().values().stream()
                .map(each -> historyOf(each.id()))
                .toList();
        return "\nn" + node + " " + byShard + " voters " + votersKnownTo(node) + " leaders " + map.leaders()
                + " suspensions " + map.suspensions() + ": " + reasonOf(node);
    }
}
