// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.ClientBuilder;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.invariant.InvariantViolation;
import io.rtmlocks.sim.runtime.Latencies;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One node of three fails under real Java clients, all with the default settings. No grant may end, and each lock must pass to its waiters
 * in their order, whenever its owner releases it. A client has the URLs of all nodes, or that of a balancer that never notices a failure.
 * The nodes may be far apart, and may have slow disks.
 */
final class FailoverSimulation {
    static final String NO_GRANT_ENDS = "AFailedNodeCostsNoGrant";
    static final String NO_PLACE_IS_LOST = "AFailedNodeCostsNoPlace";

    enum Fault {
        KILLED,
        FROZEN,
        UNPLUGGED,
        CUT_OFF,
        UNHEARD,
        DEAF
    }

    private static final int NODES = 3;
    private static final int LOCKS = 9;
    private static final int CLIENTS_PER_LOCK = 3;
    private static final int SETTLE_MILLIS = 3_000;
    private static final int BRIEF_MILLIS_MAX = 12_000;
    private static final int RUN_MILLIS = 30_000;

    private record Contender(String name, CompletableFuture<Grant> grant) {}

    private final SplittableRandom random;
    private final SimulatedCluster cluster;
    private final RealClients clients;
    private final List<Queue<Contender>> queues =
            Stream.<Queue<Contender>>generate(ArrayDeque::new).limit(LOCKS).toList();
    private final Fault fault;
    private final int victim;
    private final int faultMillis;

    FailoverSimulation(long seed, Defect defect) {
        random = new SplittableRandom(seed);
        cluster = random.nextBoolean()
                ? SimulatedCluster.started(random.nextLong(), Map.of(), NODES, "data.dir", "simulated")
                : SimulatedCluster.started(random.nextLong(), Map.of(), NODES);
        clients = new RealClients(cluster, random.split(), defect);
        fault = Fault.values()[Math.floorMod(seed, Fault.values().length)];
        victim = random.nextInt(NODES);
        faultMillis = random.nextInt(3) == 0 ? random.nextInt(BRIEF_MILLIS_MAX) : 2 * RUN_MILLIS;
    }

    void run() {
        for (int place = 0; place < CLIENTS_PER_LOCK; place++) {
            for (int lock = 0; lock < LOCKS; lock++) {
                queues.get(lock).add(contend("client" + lock + "-" + place, "channel" + lock));
                cluster.runFor(random.nextInt(100, 300));
            }
        }
        Latencies.draw(random, cluster.network(), IntStream.range(0, NODES).mapToObj(cluster::process));
        cluster.runFor(random.nextInt(SETTLE_MILLIS, 3 * SETTLE_MILLIS));
        clients.trace(toString());
        injectFault();
        for (Queue<Contender> queue : queues.subList(0, LOCKS / 2)) {
            clients.schedule(random.nextInt(RUN_MILLIS / 2), () -> passOn(queue));
        }
        cluster.runFor(RUN_MILLIS);
        for (int place = 0; place < CLIENTS_PER_LOCK; place++) {
            queues.stream().filter(queue -> !queue.isEmpty()).forEach(this::passOn);
            cluster.runFor(SETTLE_MILLIS);
        }
    }

    private Contender contend(String name, String channel) {
        int first = random.nextInt(NODES);
        LocksClient client;
        if (random.nextBoolean()) {
            client = clients.open(name, LocksClient.builder("ws://balancer", name), new Balancer());
        } else {
            ClientBuilder builder = LocksClient.builder("ws://n" + first, name).shuffleUrls(false);
            IntStream.range(1, NODES).forEach(i -> builder.url("ws://n" + (first + i) % NODES));
            client = clients.open(
                    name, builder, url -> Integer.parseInt(url.getHost().substring(1)));
        }
        CompletableFuture<Grant> granted = client.acquireAsync(channel, "lock", AcquireOptions.CREATE);
        var _ = granted.thenAccept(grant ->
                grant.onLost(cause -> cluster.scheduler().fail(violation(NO_GRANT_ENDS, name + " got " + cause))));
        return new Contender(name, granted);
    }

    private void passOn(Queue<Contender> queue) {
        Contender owner = queue.remove();
        if (!owner.grant.isDone() || owner.grant.isCompletedExceptionally()) {
            throw violation(NO_PLACE_IS_LOST, "it is the turn of " + owner.name);
        }
        var _ = owner.grant.join().releaseAsync();
    }

    private void injectFault() {
        SimulatedProcess process = cluster.process(victim);
        switch (fault) {
            case KILLED -> {
                cluster.kill(victim);
                clients.refuseAt(victim);
            }
            case FROZEN -> {
                process.pause();
                clients.schedule(faultMillis, process::resume);
            }
            case UNPLUGGED -> {
                process.kill();
                cluster.isolate(victim, 2 * RUN_MILLIS);
            }
            case CUT_OFF, UNHEARD, DEAF -> {
                List<String> peers = IntStream.range(1, NODES)
                        .mapToObj(i -> "n" + (victim + i) % NODES)
                        .toList();
                cluster.network()
                        .partition(process.name(), peers, fault != Fault.DEAF, fault != Fault.UNHEARD, faultMillis);
            }
        }
    }

    private InvariantViolation violation(String invariant, String what) {
        return new InvariantViolation(invariant, what + " at " + clients.nowMillis() + " ms; " + this);
    }

    @Override
    public String toString() {
        return "n" + victim + " is " + fault + " for " + faultMillis + " ms";
    }

    /** Picks any node, but the same one at most four times in a row. */
    private final class Balancer implements ToIntFunction<URI> {
        private static final int REPEATS_MAX = 3;

        private int latest;
        private int repeats;

        @Override
        public int applyAsInt(URI url) {
            int step = random.nextInt(repeats < REPEATS_MAX ? 0 : 1, NODES);
            repeats = step == 0 ? repeats + 1 : 0;
            latest = (latest + step) % NODES;
            return latest;
        }
    }
}
