// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.CommandBatch;
import io.rtmlocks.bus.LiveNodes;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.shard.ShardMeters;
import io.rtmlocks.shard.ShardVerticle;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.raft.RaftSettings;
import io.rtmlocks.shard.raft.ReplicatedLogFactory;
import io.rtmlocks.shard.webhook.Webhooks;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.sim.runtime.SimulatedVertx;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.Meters;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What an idle node sends to one other node does not depend on the size of the cluster, so its traffic grows linearly at most. */
class IdleTrafficTest {

    private static final int SMALL = 3;
    private static final int LARGE = 18;
    private static final long IDLE_MILLIS = 20_000;

    private static List<String> names(int nodes) {
        return IntStream.range(0, nodes).mapToObj(i -> "n" + (100 + i)).toList();
    }

    @Test
    void announcementsOfALeader_growLinearly() {
        assertThat(announcedBytes(LARGE) / (LARGE - 1))
                .isEqualTo(announcedBytes(SMALL) / (SMALL - 1))
                .isPositive();
    }

    private static long announcedBytes(int size) {
        CountedNode node = new CountedNode(size);
        ShardVerticle shard = node.host(ShardLog.Factory.inMemory());
        for (String other : names(size).subList(1, size)) {
            for (String gateway : List.of(NodeBus.addressOf(other), "1." + NodeBus.addressOf(other))) {
                shard.onMessage(new CommandBatch(0, gateway, 1, 0, List.of(), List.of(), null, 0));
            }
        }
        return node.idleBytes();
    }

    @Test
    void replicaThatWasGivenAway_talksOnlyToItsFormerGroup() {
        assertThat(bytesOfRemovedReplica(LARGE))
                .isEqualTo(bytesOfRemovedReplica(SMALL + 1))
                .isPositive();
    }

    private static long bytesOfRemovedReplica(int size) {
        CountedNode node = new CountedNode(size);
        List<String> names = names(size);
        Map<String, String> incarnations = names.stream().collect(Collectors.toMap(name -> name, name -> "first"));
        Map<String, String> initial = Map.of(names.get(0), "first", names.get(1), "first", names.get(2), "first");
        ShardVerticle shard = node.host(new ReplicatedLogFactory(
                "id",
                names.get(0),
                "first",
                number -> initial,
                (name, incarnation) -> NodeBus.addressOf(name),
                RaftSettings.STANDARD,
                node.bus,
                node.clocks,
                number -> null,
                new byte[0],
                new ConcurrentHashMap<>()));
        ReplicaGroup latest = new ReplicaGroup(9, names.subList(1, 4), List.of());
        node.process.every(500, () -> {
            shard.log().onMembershipChange(incarnations);
            shard.log().onPlan(latest, latest.nodes(), true);
        });
        return node.idleBytes();
    }

    /** The first node of a cluster, whose messages are counted and dropped. */
    private static final class CountedNode {
        private final VirtualScheduler scheduler = new VirtualScheduler();
        private final SimulatedProcess process = new SimulatedProcess(scheduler, "first", 1, 0, 0);
        private final NodeClocks clocks = new NodeClocks(process::utcMillis, process::nanos, new Random(1));
        private final SimulatedVertx platform =
                new SimulatedVertx(process, (from, address, type, message) -> count(message));
        private final NodeBus bus;
        private long bytes;

        CountedNode(int size) {
            bus = new NodeBus(platform.asVertx(), names(size).get(0));
            Set<String> addresses = names(size).stream().map(NodeBus::addressOf).collect(Collectors.toSet());
            bus.setLiveNodes(new LiveNodes(addresses, size / 2 + 1));
        }

        private void count(byte[] message) {
            bytes += message.length;
        }

        ShardVerticle host(ShardLog.Factory logs) {
            ShardMeters meters = new ShardMeters(Meters.unexported(), clocks.nanos());
            ShardVerticle shard = new ShardVerticle(
                    0,
                    TableLimits.STANDARD,
                    clocks.clock(15_000),
                    bus,
                    logs,
                    meters,
                    Webhooks.of(List.of(), Meters.unexported()));
            platform.deploy(shard);
            return shard;
        }

        long idleBytes() {
            scheduler.runUntil(IDLE_MILLIS);
            bytes = 0;
            scheduler.runUntil(2 * IDLE_MILLIS);
            return bytes;
        }
    }
}
