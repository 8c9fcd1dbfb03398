// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.cluster.ClusterMap;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.config.Config;
import io.rtmlocks.gateway.GatewayUsers;
import io.rtmlocks.gateway.GatewayVerticle;
import io.rtmlocks.gateway.budget.Accounts;
import io.rtmlocks.gateway.upstream.ShardHealth;
import io.rtmlocks.node.admin.Admin;
import io.rtmlocks.node.admin.AdminNode;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.shard.HostedShards;
import io.rtmlocks.shard.log.EarlierGrants;
import io.rtmlocks.shard.webhook.WebhookEndpoint;
import io.rtmlocks.shard.webhook.Webhooks;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.Meters;
import io.rtmlocks.telemetry.ServiceState;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/** The real parts of a {@link Node} that need neither threads nor sockets, made accessible to the simulator. */
public final class NodeCore implements AdminNode {

    private final NodeParts parts;
    private final Supplier<ClusterMap> map;
    private final LeaderBalancer balancer;
    private final NodeGauges gauges;
    private final Admin admin;
    private boolean isDraining;

    /** @param endpoints by the name of the webhook */
    public NodeCore(
            Vertx vertx,
            NodeClocks clocks,
            Config config,
            Member self,
            Supplier<ClusterMap> map,
            Map<String, WebhookEndpoint> endpoints) {
        NodeThreads threads = NodeThreads.ofSingleNode(vertx);
        Function<Meters, Webhooks> webhooks = meters -> new Webhooks(endpoints, meters, clocks);
        this.parts = NodeParts.of(threads, clocks, config, self, null, EarlierGrants.NONE, webhooks);
        this.map = map;
        this.balancer = new LeaderBalancer(parts, map, this::isUnfitToLead, this::isDraining);
        this.gauges = new NodeGauges(parts, null, () -> ServiceState.READY);
        this.admin = new Admin(vertx, config, this, parts.bus(), parts.shards(), clocks);
    }

    private boolean isUnfitToLead(String node) {
        return node.equals(parts.self().name())
                ? isDraining
                : map.get().unfitNodes().contains(node);
    }

    public Future<Void> start() {
        parts.every(LeaderBalancer.REBALANCE_INTERVAL_MILLIS, balancer::rebalance);
        return parts.gateways()
                .deploy()
                .compose(id -> admin.start())
                .compose(v -> parts.gateways().listen(() -> ServiceState.READY));
    }

    public NodeBus bus() {
        return parts.bus();
    }

    public HostedShards shards() {
        return parts.shards();
    }

    public Admin admin() {
        return admin;
    }

    public Future<GatewayVerticle.Counts> counts() {
        return parts.gateways().counts();
    }

    public Future<ShardHealth> shardHealth() {
        return parts.gateways().shardHealth();
    }

    /** Reads the gauges twice, because a reading times out in real time and then keeps its last value. */
    public Future<Scrape> metrics() {
        return gauges.refresh()
                .compose(v -> gauges.refresh())
                .map(v -> Scrape.parse(parts.metrics().scrape()));
    }

    public boolean isDraining() {
        return isDraining;
    }

    @Override
    public Future<Void> drain() {
        isDraining = true;
        return balancer.drain();
    }

    @Override
    public List<GatewayUsers> gateways() {
        return parts.gateways().users();
    }

    @Override
    public Accounts accounts() {
        return parts.gateways().accounts();
    }

    @Override
    public Future<Status> status() {
        return Future.succeededFuture(new Status("", "", "", ServiceState.READY, 0, 0));
    }

    @Override
    public Future<Totals> totals() {
        return Future.succeededFuture(new Totals(0, 0, 0, 0));
    }

    @Override
    public List<MemberState> members() {
        return List.of();
    }

    @Override
    public String removalProblem(String node) {
        return "it is simulated";
    }

    @Override
    public void remove(String node) {
        throw new UnsupportedOperationException();
    }
}
