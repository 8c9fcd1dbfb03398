// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import io.rtmlocks.cluster.IdentityKeeper;
import io.rtmlocks.cluster.InitRequest;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.Membership;
import io.rtmlocks.config.Config;
import io.rtmlocks.config.ConfigKey;
import io.rtmlocks.config.SecretFile;
import io.rtmlocks.gateway.GatewayUsers;
import io.rtmlocks.gateway.GatewayVerticle;
import io.rtmlocks.gateway.budget.Accounts;
import io.rtmlocks.gateway.budget.ConnectionGuard;
import io.rtmlocks.gateway.budget.HttpRequestGate;
import io.rtmlocks.gateway.web.DemoNodes;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.version.Release;
import io.rtmlocks.node.admin.Admin;
import io.rtmlocks.node.admin.AdminNode;
import io.rtmlocks.node.ops.ManagementVerticle;
import io.rtmlocks.node.ops.ManagementVerticle.ManagedNode;
import io.rtmlocks.shard.storage.StorageException;
import io.rtmlocks.support.reload.WatchedFile;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.Failures;
import io.rtmlocks.telemetry.Label;
import io.rtmlocks.telemetry.LogEvent;
import io.rtmlocks.telemetry.Meters;
import io.rtmlocks.telemetry.Metric;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.internal.VertxInternal;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running node: the shards it hosts, the gateways for its clients, and the management port. It runs alone or as a member of a
 * cluster.
 */
public final class Node {
    private static final Logger LOG = LoggerFactory.getLogger(Node.class);
    private static final int VERSION_NOTE_INTERVAL_MILLIS = 500;

    private final NodeParts parts;
    private final IdentityKeeper identity;
    private final @Nullable ClusterTasks clusterTasks;
    private final ManagementVerticle management;
    private final Admin admin;
    private final ServiceMonitor service;

    /** @param clusterTasks null for a single node */
    private Node(NodeParts parts, @Nullable ClusterTasks clusterTasks) {
        this.parts = parts;
        this.clusterTasks = clusterTasks;
        Stream.of(vertx(), gatewayVertx()).distinct().forEach(Failures::reportUncaught);
        Config config = parts.config();
        identity = clusterTasks == null ? SingleNodeTasks.newIdentity(parts) : clusterTasks.identity();
        service = new ServiceMonitor(parts, identity, clusterTasks);
        NodeGauges gauges = new NodeGauges(parts, clusterTasks == null ? null : clusterTasks.cluster(), service::state);
        Path folder =
                config.data().dir().isEmpty() ? null : Path.of(config.data().dir());
        admin = new Admin(
                vertx(), config, new LocalAdminNode(), parts.bus(), parts.shards(), NodeClocks.SYSTEM, folder);
        parts.gateways().signOutWith(admin);
        config.secretFiles().forEach(this::watch);
        ManagedNode managed = new ManagedNode(
                eventLoops(),
                service::state,
                service::checkStop,
                gauges::refresh,
                admin,
                each -> HttpRequestGate.install(each, parts.gateways().buffers(), ConnectionGuard.NONE));
        management = new ManagementVerticle(
                config.management().host(), config.management().port(), parts.metrics(), managed);
    }

    private void watch(SecretFile secret) {
        WatchedFile<String> file = secret.toWatchedFile();
        parts.files().watch(file);
        if (secret.key() == ConfigKey.MANAGEMENT_TOKEN) {
            admin.followToken(file);
        }
    }

    /**
     * Starts a node in a {@link Vertx} of its own. The future completes when the node is ready: it waits for {@code init} and
     * for the other nodes without a limit. It fails when a port or the data folder cannot be used; the {@link Vertx} is closed then. Blocks
     * while it reads the folder.
     *
     * @param demoNodes the nodes that the demo page lists; used only by a member of a cluster
     */
    public static Future<Node> start(VertxOptions options, Config config, DemoNodes demoNodes) {
        try {
            DataFolder data = openData(config);
            if (!config.cluster().isSingleNode()) {
                return join(options, config, demoNodes, data);
            }
            Vertx vertx = Vertx.vertx(options);
            return closeOnFailure(vertx, startAlone(vertx, config, data));
        } catch (StorageException e) {
            return Future.failedFuture(e);
        }
    }

    /**
     * Starts a single node that does not wait for {@code init}: the future fails if the folder is empty and nothing asks to initialize it.
     * Blocks while it reads the folder. The caller closes the {@link Vertx}, also after a failure.
     *
     * @param init what to do with an empty folder
     */
    public static Future<Node> startEmbedded(Vertx vertx, Config config, @Nullable InitRequest init)
            throws StorageException {
        return assembleAlone(vertx, config, openData(config)).compose(node -> {
            if (!node.identity.hasBegun() && init != null) {
                node.identity.begin(init);
            }
            return node.identity.hasBegun() || node.identity.initRequest() != null
                    ? node.serveAlone()
                    : Future.failedFuture(new StorageException("the folder "
                            + config.data().dir() + " has no data. If this node is new, start it once with"
                            + " initialize(Init.NEW). If its data was lost, restore a backup or use Init.AFTER_LOSS"));
        });
    }

    static @Nullable DataFolder openData(Config config) throws StorageException {
        return config.data().dir().isEmpty() ? null : DataFolder.open(config);
    }

    private static Future<Node> join(
            VertxOptions options, Config config, DemoNodes demoNodes, @Nullable DataFolder data) {
        Member self =
                data == null ? newMember(config) : data.newMember(config.node().name());
        Future<Membership.JoinedNode> joining =
                Membership.join(self, config.cluster(), data == null ? 0 : data.requiredVersion(), options);
        if (data != null) {
            joining.onFailure(_ -> data.close());
        }
        return joining.compose(joined -> {
            Future<Node> starting = deploy(joined.vertx(), data)
                    .compose(_ -> NodeThreads.ofMember(joined, options, config))
                    .map(threads -> NodeParts.of(threads, config, self, data))
                    .compose(parts -> startMember(parts, joined, demoNodes));
            return closeOnFailure(joined.vertx(), starting);
        });
    }

    /**
     * Closes the {@link Vertx} if the start fails. The returned future is not bound to any of its contexts, because a closed instance could
     * not deliver the failure.
     */
    private static Future<Node> closeOnFailure(Vertx vertx, Future<Node> starting) {
        Promise<Node> started = Promise.promise();
        starting.onSuccess(started::complete)
                .onFailure(failure -> vertx.close().onComplete(_ -> started.fail(failure)));
        return started.future();
    }

    /** After a failure, the caller closes the {@link Vertx}, and with it the parts that had started. */
    static Future<Node> startAlone(Vertx vertx, Config config, @Nullable DataFolder data) {
        return assembleAlone(vertx, config, data).compose(Node::serveAlone);
    }

    private static Future<Node> assembleAlone(Vertx vertx, Config config, @Nullable DataFolder data) {
        return deploy(vertx, data)
                .map(_ -> NodeParts.of(NodeThreads.ofSingleNode(vertx), config, newMember(config), data))
                .map(parts -> new Node(parts, null));
    }

    private static Future<Node> startMember(NodeParts parts, Membership.JoinedNode joined, DemoNodes demoNodes) {
        parts.gateways().setDemoNodes(demoNodes);
        joined.files().forEach(parts.files()::watch);
        ClusterTasks tasks = new ClusterTasks(MemberParts.of(parts), joined.membership());
        return NodeThreads.startHeartbeats(joined, parts.bus().failureDetector())
                .compose(_ -> new Node(parts, tasks).serveAsMember(tasks));
    }

    /** Deploys the data folder as a verticle, so that closing the {@link Vertx} also closes the folder. */
    private static Future<?> deploy(Vertx vertx, @Nullable DataFolder data) {
        return data == null ? Future.succeededFuture() : vertx.deployVerticle(data);
    }

    private Future<Node> serveAlone() {
        return startParts()
                .compose(_ -> new SingleNodeTasks(parts, identity).start())
                .compose(_ -> parts.gateways().listen(service::state))
                .compose(_ -> whenServing());
    }

    private Future<Node> serveAsMember(ClusterTasks tasks) {
        return startParts()
                .compose(_ -> vertx().deployVerticle(tasks.cluster()))
                .compose(_ -> parts.gateways().listen(service::state))
                .compose(_ -> {
                    tasks.start();
                    return whenServing();
                });
    }

    private Future<Node> whenServing() {
        Promise<Node> serving = Promise.promise();
        failed().onComplete(_ -> serving.tryFail("the disk failed"));
        service.start().onComplete(_ -> serving.tryComplete(this), serving::tryFail);
        return serving.future();
    }

    private static Member newMember(Config config) {
        return new Member(config.node().name(), UUID.randomUUID().toString());
    }

    private Future<Void> startParts() {
        DataFolder data = parts.data();
        if (data != null) {
            parts.every(
                    VERSION_NOTE_INTERVAL_MILLIS,
                    () -> data.noteUsedVersion(parts.bus().shared().usedVersion()));
        }
        return vertx().deployVerticle(management)
                .compose(_ -> parts.gateways().deploy())
                .compose(_ -> admin.start());
    }

    /** The port for clients. */
    public int httpPort() {
        return parts.gateways().port();
    }

    /** The port for health, metrics and administration. */
    public int managementPort() {
        return management.port();
    }

    /** The address of this node on the event bus. */
    public String busAddress() {
        return parts.bus().address();
    }

    /** The numbers of connections, sessions and subscriptions of this node. */
    public Future<GatewayVerticle.Counts> counts() {
        return parts.gateways().counts();
    }

    /** The number of client connections. Unlike {@link #counts}, this runs no task on an event loop. */
    public int clientCount() {
        return parts.gateways().clientCount();
    }

    public Vertx vertx() {
        return parts.vertx();
    }

    /** The {@link Vertx} of the gateways. In a cluster, it is a different instance from {@link #vertx}. */
    Vertx gatewayVertx() {
        return parts.threads().gatewayVertx();
    }

    public Set<Executor> eventLoops() {
        Set<Executor> loops = new LinkedHashSet<>();
        Stream.of(vertx(), gatewayVertx())
                .forEach(each -> ((VertxInternal) each).eventLoopGroup().forEach(loops::add));
        return loops;
    }

    /** The number of nodes that are known to be running, including this one. Can be called on any thread. */
    public long runningNodes() {
        return parts.bus().liveNodes().addresses().stream()
                .filter(parts.bus().failureDetector()::isRunning)
                .count();
    }

    /** Completes when the disk has failed. The node cannot continue then, so the caller must end the process. */
    public Future<Void> failed() {
        DataFolder data = parts.data();
        return data == null ? Promise.<Void>promise().future() : data.failed();
    }

    /**
     * Transfers the leadership of all shards, disconnects the clients so that they reconnect to other nodes, and stays not ready. The
     * management port keeps answering. Fails when this node still leads a shard that another node could lead.
     */
    public Future<Void> drain() {
        service.onDrain();
        return clusterTasks == null ? parts.gateways().drain() : clusterTasks.drain(parts.gateways()::drain);
    }

    /** This node, as its administration API uses it. */
    private final class LocalAdminNode implements AdminNode {
        private final Meters meters = new Meters(parts.metrics());
        private final Counter grants = meters.counter(Metric.LOCK_EVENTS, Label.lowerCaseName(LockEvent.Type.ACQUIRED));
        private final Timer waits = meters.histogram(Metric.WAIT_SECONDS);

        @Override
        public Future<Status> status() {
            return counts().map(counts -> new Status(
                    Release.VERSION,
                    parts.gateways().url(),
                    parts.config().managementUrl(managementPort()),
                    service.state(),
                    counts.connections(),
                    counts.httpConnections()));
        }

        @Override
        public Future<Totals> totals() {
            return counts().map(counts -> new Totals(counts.connections(), (long) grants.count(), waits.count(), (long)
                    waits.totalTime(TimeUnit.MILLISECONDS)));
        }

        @Override
        public List<MemberState> members() {
            Config.NodeSettings self = parts.config().node();
            return clusterTasks == null
                    ? List.of(new MemberState(
                            self.name(),
                            self.zone(),
                            false,
                            parts.shards().replicas().keySet()))
                    : clusterTasks.members();
        }

        @Override
        public @Nullable String removalProblem(String name) {
            return clusterTasks == null
                    ? "it is a single node"
                    : clusterTasks.cluster().map().removalProblem(name);
        }

        @Override
        public void remove(String name) {
            if (clusterTasks != null) {
                clusterTasks.cluster().remove(name);
            }
        }

        @Override
        public List<GatewayUsers> gateways() {
            return parts.gateways().users();
        }

        @Override
        public IdentityKeeper identity() {
            return identity;
        }

        @Override
        public Accounts accounts() {
            return parts.gateways().accounts();
        }

        @Override
        public Future<Void> drain() {
            LogEvent.DRAINING.log(LOG);
            return Node.this.drain();
        }
    }
}
