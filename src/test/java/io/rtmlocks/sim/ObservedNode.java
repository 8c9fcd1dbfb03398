// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.rtmlocks.auth.TicketSigner;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.config.Config;
import io.rtmlocks.gateway.GatewaySettings;
import io.rtmlocks.gateway.GatewayUsers;
import io.rtmlocks.gateway.GatewayVerticle;
import io.rtmlocks.gateway.fanout.FanOutLimits;
import io.rtmlocks.harness.TestSettings;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.model.Times;
import io.rtmlocks.memory.StateBudget;
import io.rtmlocks.node.SimulatedNode;
import io.rtmlocks.shard.HostedShards;
import io.rtmlocks.shard.LocalReplicas;
import io.rtmlocks.shard.ShardMeters;
import io.rtmlocks.shard.log.ShardLog;
import io.rtmlocks.shard.raft.RaftSettings;
import io.rtmlocks.shard.webhook.Webhooks;
import io.rtmlocks.sim.client.ClientLogins;
import io.rtmlocks.sim.runtime.ForwardingReplicas;
import io.rtmlocks.sim.runtime.SimulatedDataFolder;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.Meters;
import io.rtmlocks.telemetry.ServiceState;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A node of {@link Simulation}: its gateways and shards have small limits, and the invariants see what its shards do. */
public final class ObservedNode extends SimulatedNode {

    /** So costly that a round to a few subscribers is followed by a long pause. */
    private static final int WRITE_NANOS = 10_000_000;

    public static final int HEARTBEAT_MILLIS = 2_000;
    public static final int OFFLINE_AFTER_MILLIS = 6_000;
    static final int SESSION_RETENTION_MILLIS = 300_000;

    private static final Meters METERS = Meters.unexported();
    private static final Config MEMBER = memberConfig(Simulation.NODES.size(), Simulation.SHARDS, "15s");
    private static final int GATEWAY_CHECK_MILLIS = 250;
    private static final int STATE_PERCENT_PER_USER = 40;
    private static final int LIMITS_VARIANTS = 3;

    /** How long the shards keep the reply to a request that may be repeated. */
    static final long REPLY_RETENTION_MILLIS = 60_000;

    private static final int SNAPSHOT_EVERY_BYTES = 5_000;
    private static final int SCARCE_BUFFER_BYTES = 2_000;
    private static final int SCARCE_BACKLOG = 3;
    private static final int UNLIMITED = 1_000_000;
    private static final Map<String, Config> CONFIGS = new ConcurrentHashMap<>();

    private final Simulation simulation;
    private final NodeBus bus;
    private final List<GatewayVerticle> gateways = new ArrayList<>();
    private final HostedShards shards;
    private final Map<Integer, ShardLog> logsByShard = new TreeMap<>();
    private final Map<Integer, ShardLog.ShardStateMachine> stateMachinesByShard = new TreeMap<>();

    /** @param folder null to keep everything in memory */
    ObservedNode(
            Simulation simulation,
            SimulatedProcess process,
            String incarnation,
            @Nullable SimulatedDataFolder folder,
            Random random) {
        super(simulation, process, new Member(process.name(), incarnation), MEMBER, folder, random);
        this.simulation = simulation;
        process.setWriteCost(WRITE_NANOS);
        String nodeId = process.name() + "-" + incarnation;
        this.bus = new NodeBus(platform().asVertx(), self.id());
        TicketSigner tickets = TicketSigner.ofSecret("", "");
        GatewayVerticle first =
                new GatewayVerticle(settings(process.name()), ClientLogins.AUTHENTICATOR, tickets, bus, clocks, METERS);
        gateways.add(first);
        for (int number = 1; number < simulation.gatewaysPerNode(); number++) {
            gateways.add(first.another(number));
        }
        TableLimits limits = limits(nodeId).withJournal(simulation.receiver().settingsOf(nodeId));
        Webhooks webhooks = new Webhooks(simulation.receiver().endpointsFor(process), METERS, clocks);
        bus.shared().setLimits(limits);
        bus.shared().setStateBudget(new StateBudget(simulation.stateBytesMax(nodeId), STATE_PERCENT_PER_USER));
        NodeClocks shardClocks =
                new NodeClocks(process::utcMillis, () -> simulation.defect().shardNanos(process.nanos()), random);
        shards = new HostedShards(
                vertx(),
                bus,
                limits,
                () -> shardClocks.clock(OFFLINE_AFTER_MILLIS),
                new ShardMeters(METERS, clocks.nanos()),
                webhooks);
    }

    /** Each node starts with other limits, as during a rolling change of the settings. */
    private static TableLimits limits(String id) {
        int ttlMinSeconds = 10 + Math.floorMod(id.hashCode(), LIMITS_VARIANTS);
        return new TableLimits(
                ttlMinSeconds,
                300,
                10,
                32,
                1_000,
                2_000,
                2_000,
                250_000,
                16 * 1024,
                2_000,
                REPLY_RETENTION_MILLIS,
                300_000,
                1_000,
                null,
                0,
                0,
                null);
    }

    /** Records what each replica applies before the shard gets it. */
    private ShardLog.Factory withHistory(ShardLog.Factory logFactory) {
        return (shard, vertx, context, clock, host) -> {
            ShardLog.ShardStateMachine observedStateMachine =
                    simulation.withHistory(shard, self.incarnation() + "@" + name(), host);
            stateMachinesByShard.put(shard, host);
            ShardLog log = logFactory.open(shard, vertx, context, clock, observedStateMachine);
            logsByShard.put(shard, log);
            return withAppendObserver(shard, log);
        };
    }

    /** Reports what a leader is asked to append. */
    private ShardLog withAppendObserver(int shard, ShardLog log) {
        return (ShardLog) Proxy.newProxyInstance(
                ShardLog.class.getClassLoader(), new Class<?>[] {ShardLog.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("append")) {
                        simulation.notifyInvariants(
                                invariant -> invariant.onAppendRequested(shard, (Command) arguments[1]));
                        if (arguments[1] instanceof Command.ForgetSession) {
                            simulation.count("shards left");
                        }
                        arguments[1] = simulation.defect().appended((Command) arguments[1]);
                    }
                    if (method.getName().equals("read")) {
                        simulation.histories().get(shard).onReadRequested((Command) arguments[1]);
                    }
                    return method.invoke(log, arguments);
                });
    }

    private static RaftSettings raftSettings(Simulation simulation) {
        return new RaftSettings(
                4,
                simulation.has(Mode.OVERLOAD) ? 10 : 500,
                20,
                4_096,
                16,
                simulation.snapshotEveryEntries(),
                SNAPSHOT_EVERY_BYTES,
                2_048,
                20);
    }

    void start() {
        LocalReplicas observed = new ForwardingReplicas(shards) {
            @Override
            public Future<Void> host(IntStream numbers, ShardLog.Factory logFactory) {
                return super.host(numbers, withHistory(logFactory));
            }
        };
        fixBootstrap(Simulation.BOOTSTRAP);
        join(bus, observed, raftSettings(simulation));
        gateways.forEach(platform()::deploy);
        gateways.get(0).listen(0, () -> ServiceState.READY);
        gateways.stream().skip(1).forEach(this::listenWhenConnected);
    }

    /** As the node does with its other gateways. */
    private void listenWhenConnected(GatewayVerticle gateway) {
        process()
                .after(
                        GATEWAY_CHECK_MILLIS,
                        () -> gateway.shardHealth().onSuccess(health -> {
                            if (health.withoutLeader() == 0) {
                                simulation.count("other gateways");
                                gateway.listen(0, () -> ServiceState.READY);
                            } else {
                                listenWhenConnected(gateway);
                            }
                        }));
    }

    @Override
    public Future<Void> drain() {
        return drain(
                () -> Future.all(gateways.stream().map(GatewayVerticle::drain).toList())
                        .mapEmpty());
    }

    GatewayUsers users() {
        return gateways.get(0).users();
    }

    boolean isDraining() {
        return cluster().isSelfDraining();
    }

    /** With which it is configured. */
    public TableLimits limits() {
        return Objects.requireNonNull(bus.shared().limits());
    }

    /** The highest version that any shard uses, as far as this node knows. */
    int usedVersion() {
        return bus.shared().usedVersion();
    }

    /** The logs of the replicas on this node. */
    Map<Integer, ShardLog> logsByShard() {
        return logsByShard;
    }

    /** The state machines of the voting replicas on this node. */
    public Map<Integer, ShardLog.ShardStateMachine> votingStateMachines() {
        Map<Integer, ShardLog.ShardStateMachine> voting = new TreeMap<>(stateMachinesByShard);
        logsByShard.forEach((shard, log) -> {
            if (!log.isVoter()) {
                voting.remove(shard);
            }
        });
        return voting;
    }

    /** On every second node, a few clients make a crowd. */
    private GatewaySettings settings(String node) {
        Config.UserLimit work = simulation.workPerSecond();
        int bufferBytes = simulation.has(Mode.OVERLOAD) ? SCARCE_BUFFER_BYTES : 0;
        long stayMillis = simulation.has(Mode.BRIEF_STAYS) ? HEARTBEAT_MILLIS : REPLY_RETENTION_MILLIS;
        return new GatewaySettings(
                CONFIGS.computeIfAbsent(
                        node + work + bufferBytes + "/" + stayMillis,
                        key -> config(node, work, bufferBytes, stayMillis)),
                UNLIMITED,
                List.of("secret"),
                Times.DELIVERY_MILLIS,
                Times.REPLY_MILLIS,
                simulation.has(Mode.OVERLOAD) ? 1 : UNLIMITED,
                simulation.has(Mode.OVERLOAD) || simulation.has(Mode.SCARCE_ALLOWANCE) ? SCARCE_BACKLOG : UNLIMITED,
                node.hashCode() % 2 == 0 ? FanOutLimits.STANDARD : new FanOutLimits(2, 1, 2));
    }

    /** The rates of a session have their defaults. No settings yield an allowance that is both small and not strict. */
    private static Config config(String node, Config.UserLimit work, int bufferBytes, long stayMillis) {
        Config config = TestSettings.config(Map.ofEntries(
                Map.entry("node.name", node),
                Map.entry("data.dir", "simulated"),
                Map.entry("cluster.shards", "" + Simulation.SHARDS),
                Map.entry("session.heartbeatMs", "" + HEARTBEAT_MILLIS),
                Map.entry("session.offlineAfterMs", "" + OFFLINE_AFTER_MILLIS),
                Map.entry("session.leaveGraceMs", "1s"),
                Map.entry("session.rememberedMs", "" + SESSION_RETENTION_MILLIS),
                Map.entry("limits.requestBurst", work.value() < Simulation.DEFAULT_WORK_PER_SECOND ? "0" : "1000"),
                Map.entry("limits.subscriptionsPerUser", "" + UNLIMITED),
                Map.entry("limits.answerKeptMs", "" + stayMillis),
                Map.entry("limits.inFlightPerSession", "1000"),
                Map.entry("limits.refusalsInARow", "" + UNLIMITED),
                Map.entry("limits.queuedBytesPerConnection", "" + 160 * 1024)));
        Config.GatewayLimits limits = with(config.limits(), "workPerSecond", work);
        return with(config, "limits", bufferBytes == 0 ? limits : with(limits, "bufferBytes", bufferBytes));
    }

    /** A copy of a record in which one component has another value. */
    @SuppressWarnings("unchecked")
    private static <R extends Record> R with(R record, String name, Object value) {
        RecordComponent[] components = record.getClass().getRecordComponents();
        return assertDoesNotThrow(() -> {
            Object[] values = new Object[components.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = components[i].getName().equals(name)
                        ? value
                        : components[i].getAccessor().invoke(record);
            }
            Class<?>[] types =
                    Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
            return (R) record.getClass().getConstructor(types).newInstance(values);
        });
    }
}
