// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.past;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.cluster.ClusterState;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.ShardBootstrap;
import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.config.Config;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.shard.ShardMeters;
import io.rtmlocks.shard.ShardVerticle;
import io.rtmlocks.shard.log.EarlierGrants;
import io.rtmlocks.shard.log.ReplicaGroup;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.raft.RaftSettings;
import io.rtmlocks.shard.raft.ReplicaStorage;
import io.rtmlocks.shard.raft.ReplicatedLogFactory;
import io.rtmlocks.shard.raft.StoredReplica;
import io.rtmlocks.shard.webhook.Webhooks;
import io.rtmlocks.sim.SimulatedNode;
import io.rtmlocks.sim.runtime.SimulatedDataFolder;
import io.rtmlocks.sim.runtime.SimulatedMembership;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.sim.runtime.SimulatedVertx;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.Meters;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * One run of a node of a {@link PastCluster}: a real shard with its storage, bootstrap and placement, but no gateway. This class stands for
 * {@code Cluster}, {@code ClusterTasks} and {@code ReplicaRecovery}, which need threads and real files.
 */
final class PastNode {
    private static final int SHARD = Folder.SHARD;
    private static final Config CONFIG = Config.of(Map.of("cluster.shards", "1", "cluster.replaceAfter", "40s"));
    private static final RaftSettings RAFT = new RaftSettings(4, 500, 20, 4_096, 16, 150, 50_000, 8_192, 20);
    private static final Meters METERS = Meters.unexported();

    final SimulatedProcess process;
    final SimulatedVertx platform;
    final Folder folder;
    final ReplicaStorage storage;
    final ClusterState state;

    private final PastCluster cluster;
    private final Member self;
    private final NodeBus bus;
    private final NodeClocks clocks;
    private final SimulatedMembership membership;
    private @Nullable ShardBootstrap hosted;
    private @Nullable ShardVerticle shard;

    PastNode(PastCluster cluster, SimulatedProcess process, Folder folder, Random random) {
        this.cluster = cluster;
        this.process = process;
        this.folder = folder;
        self = Member.withFolder(folder.node(), folder.id(), "i" + process.startNumber());
        storage = new SimulatedDataFolder(process, folder.disk(), random, process::kill, process::kill)
                .openReplica(SHARD);
        platform = new SimulatedVertx(process, cluster::route);
        clocks = new NodeClocks(process::utcMillis, process::nanos, random);
        bus = new NodeBus(platform.asVertx(), self.id());
        state = new ClusterState(
                self, CONFIG, PastCluster.REPLICAS, storedBootstraps(), () -> self.id() + "@" + process.utcMillis());
        membership = new SimulatedMembership(process, self, bus, state, cluster::versionOf);
    }

    private Map<Integer, StoredBootstrap> storedBootstraps() {
        if (storage.bootstrap().length == 0) {
            return Map.of();
        }
        ShardBootstrap bootstrap = assertDoesNotThrow(() -> ShardBootstrap.decode(storage.bootstrap()));
        return Map.of(SHARD, new StoredBootstrap(bootstrap, storage.isVoter(), storage.group()));
    }

    void start() {
        bus.shared().setLimits(TableLimits.STANDARD);
        bus.open();
        platform.startPulses(bus.pulses());
        membership.listen(platform.asVertx().getOrCreateContext());
        tick();
        process.every(SimulatedMembership.CHECK_MILLIS, this::tick);
    }

    private void tick() {
        ReplicaStatus own = status();
        ReplicaGroup group = cluster.defect().group(own.group());
        membership.update(Map.of(
                SHARD,
                new ReplicaStatus(
                        own.bootstrapId(),
                        own.isVoter(),
                        own.isStopped(),
                        own.isReplacement(),
                        own.term(),
                        group,
                        own.laggingVoters())));
        state.setService(!own.isStopped(), 1);
        if (shard != null) {
            shard.log().onMembershipChange(membership.stateIds());
            cluster.supervise(this, () -> state.map().passPlanTo(SHARD, shard().log()));
        }
        ShardBootstrap bootstrap = state.map().bootstraps().get(SHARD);
        if (bootstrap != null && !bootstrap.equals(hosted)) {
            hosted = bootstrap;
            replaceReplica(bootstrap);
        }
        cluster.sendToOthers(this, other -> other.membership.onHeartbeat(self));
        membership.sendReports(false);
    }

    private void replaceReplica(ShardBootstrap next) {
        if (shard != null) {
            bus.unregisterShard(SHARD);
            shard.stop();
            shard = null;
        }
        boolean isOutdated = state.outdatedCopies().get(SHARD);
        if (storage.hasStateOfOther(next.encode())) {
            Folder backup = folder.copy();
            storage.discard(ReplicaStorage.DiscardReason.SET_ASIDE);
            if (next.isRecoveredBy(self) && !isOutdated) {
                Snapshot table = backup.restoredTable(next.recoveredUtcMillis());
                StoredReplica.write(
                        storage,
                        next.encode(),
                        name(),
                        next.initialMembersOf(SHARD),
                        table,
                        () -> process.after(0, () -> host(next)));
                return;
            }
        }
        if (isOutdated) {
            storage.rejoin(next.encode());
        }
        host(next);
    }

    private void host(ShardBootstrap bootstrap) {
        ReplicatedLogFactory logs = new ReplicatedLogFactory(
                bootstrap.id(),
                name(),
                self.stateId(),
                bootstrap::initialMembersOf,
                membership::addressOf,
                RAFT,
                bus,
                clocks,
                number -> storage,
                bootstrap.encode());
        bus.shared().setBootstrapId(SHARD, bootstrap.id());
        shard = new ShardVerticle(
                SHARD,
                TableLimits.STANDARD,
                clocks.clock(SimulatedNode.OFFLINE_AFTER_MILLIS),
                bus,
                logs,
                new ShardMeters(METERS, clocks.nanos()),
                EarlierGrants.NONE,
                new Webhooks(Map.of(), METERS, clocks));
        platform.deploy(shard);
    }

    String name() {
        return self.name();
    }

    ReplicaStatus status() {
        return shard == null ? ReplicaStatus.NONE : shard.replica();
    }

    ReplicaGroup group() {
        return state.map().groupOf(SHARD);
    }

    boolean isHosting() {
        return shard != null && !process.isDead();
    }

    ShardVerticle shard() {
        return Objects.requireNonNull(shard);
    }

    /** Whether its disk has entries or a snapshot. */
    boolean hasCopy() {
        return storage.hasStateOfOther(new byte[0]);
    }

    @Override
    public String toString() {
        return "\n" + self.id() + (process.isDead() ? " dead " : " ") + status() + " knows " + group() + " of "
                + state.size() + " nodes; " + state.health().stopProblem();
    }
}
