// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.cluster.ClusterHealth;
import io.rtmlocks.cluster.IdentityKeeper;
import io.rtmlocks.gateway.upstream.ShardHealth;
import io.rtmlocks.telemetry.FailureScope;
import io.rtmlocks.telemetry.ServiceState;
import io.rtmlocks.telemetry.ServiceState.Condition;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Owns the {@link ServiceState} of a node: observes the node several times a second, and derives the state with {@link ServiceRules}.
 * Thread-safe.
 *
 * <pre>
 * phase    | input                                                     | resulting state
 * ---------+-----------------------------------------------------------+-------------------------------
 * starting | (until the first observation)                             | STARTING
 * running  | an observation                                            | derived by ServiceRules
 * running  | no observation for ten seconds, as an event loop is stuck | UNRESPONSIVE
 * any      | the node drains                                           | DRAINING, until the node stops
 * </pre>
 */
final class ServiceMonitor {

    private static final int INTERVAL_MILLIS = 250;

    /** The polling interval while the node starts, so that it says soon when it is ready. */
    private static final int FIRST_INTERVAL_MILLIS = 25;

    /** A node that is not ready after this time waits for something else, such as other nodes. */
    private static final int START_MILLIS_MAX = 10_000;

    private static final int UNRESPONSIVE_AFTER_MILLIS = 10_000;

    private final NodeParts node;
    private final @Nullable ClusterTasks cluster;
    private final IdentityKeeper identity;
    private final ServiceRules rules;
    private final Promise<Void> served = Promise.promise();
    private @Nullable ServiceState observed;
    private int servedShards;
    private boolean isDraining;
    private boolean isObserving;

    /** The time of the start, of the last observation, or of the beginning of the drain. */
    private long changedMillis;

    /** @param cluster null for a single node */
    ServiceMonitor(NodeParts node, IdentityKeeper identity, @Nullable ClusterTasks cluster) {
        this.identity = identity;
        this.node = node;
        this.cluster = cluster;
        this.changedMillis = nowMillis();
        this.rules = new ServiceRules(changedMillis);
    }

    private long nowMillis() {
        return node.clocks().monotonicMillis();
    }

    /** @return completes when the node is ready for the first time */
    Future<Void> start() {
        node.every(INTERVAL_MILLIS, this::observe);
        observeStart(nowMillis() + START_MILLIS_MAX);
        return served.future();
    }

    private void observeStart(long untilMillis) {
        if (!served.future().isComplete() && nowMillis() < untilMillis) {
            node.vertx().setTimer(FIRST_INTERVAL_MILLIS, _ -> observeStart(untilMillis));
            if (identity.hasBegun()) {
                observe();
            }
        }
    }

    synchronized void onDrain() {
        changedMillis = isDraining ? changedMillis : nowMillis();
        isDraining = true;
    }

    synchronized ServiceState state() {
        long forMillis = nowMillis() - changedMillis;
        if (isDraining) {
            return lasting(Condition.DRAINING, "draining", forMillis);
        }
        if (observed == null) {
            return lasting(Condition.STARTING, "starting", forMillis);
        }
        return forMillis < UNRESPONSIVE_AFTER_MILLIS
                ? observed
                : lasting(Condition.UNRESPONSIVE, "an event loop is blocked", forMillis);
    }

    /** Why the service would be interrupted if the node stopped now; empty if it may stop. Completes on any context. */
    Future<String> checkStop() {
        return cluster == null
                ? Future.succeededFuture(ClusterHealth.SINGLE_NODE.stopProblem())
                : cluster.cluster().checkStop();
    }

    private ServiceState lasting(Condition condition, String reason, long forMillis) {
        ClusterHealth health =
                cluster == null ? ClusterHealth.SINGLE_NODE : cluster.cluster().health();
        return new ServiceState(
                List.of(new ServiceState.Problem(condition, reason, forMillis, 0)), false, health.stopProblem());
    }

    private synchronized boolean beginObservation() {
        boolean mayBegin = !isObserving && !isDraining;
        isObserving = true;
        return mayBegin;
    }

    private synchronized void reportToCluster() {
        if (cluster != null) {
            ServiceState state = state();
            cluster.cluster().setService(state.isReady(), state.isServing() ? servedShards : 0);
        }
    }

    /** An observation that fails is reported, and the next one is made as usual. */
    private void observe() {
        FailureScope.TASK.run(this::reportToCluster);
        if (beginObservation()) {
            Future.succeededFuture()
                    .compose(_ -> observation())
                    .onFailure(FailureScope.TASK::report)
                    .onComplete(observation -> {
                        if (endObservation(observation.result())) {
                            served.tryComplete();
                        }
                    });
        }
    }

    private Future<ServiceRules.Observation> observation() {
        Future<ShardHealth> shards = node.gateways().shardHealth();
        Future<List<Boolean>> loading =
                node.shards().callAll(shard -> shard.log().isCatchingUp());
        return Future.all(shards, loading)
                .map(_ -> observation(shards.result(), loading.result().contains(true)));
    }

    private ServiceRules.Observation observation(ShardHealth shards, boolean isLoading) {
        return new ServiceRules.Observation(
                cluster == null ? DiskState.of(node.data()) : cluster.diskState(),
                isLoading,
                node.shards().stopped(),
                node.gateways().lacksKeys(),
                shards,
                identity.pauseLeftMillis(),
                cluster == null ? ServiceRules.Peers.ofSingleNode(identity.hasBegun()) : cluster.peers());
    }

    /**
     * @param observation null if it failed
     * @return whether the node is ready
     */
    private synchronized boolean endObservation(ServiceRules.@Nullable Observation observation) {
        isObserving = false;
        if (observation == null || isDraining) {
            return false;
        }
        long nowMillis = nowMillis();
        observed = rules.evaluate(observation, nowMillis);
        changedMillis = nowMillis;
        servedShards = observation.servedShards();
        return observed.isReady();
    }
}
