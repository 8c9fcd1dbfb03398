// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.cluster.Cluster;
import io.rtmlocks.shard.HostedShards;
import io.vertx.core.CompositeFuture;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Spreads the leadership of shards evenly over the nodes that do not drain and whose disk is neither full nor stalled. A draining node
 * transfers it to any such node. Can be called on any context.
 */
record LeaderBalancer(Vertx vertx, HostedShards shards, Cluster cluster) {

    private static final int RETRY_MILLIS = 100;

    /** Starts the transfers that are due, and returns their number. A transfer can fail, so callers repeat the call. */
    Future<Long> rebalance() {
        Map<Integer, String> transfers = cluster.map().leaderTransfers(node -> !cluster.isUnfitToLead(node));
        return Future.all(shards.callEach(
                        shard -> true, shard -> shard.transferLeadershipTo(nextLeaders(shard.shard(), transfers))))
                .map(CompositeFuture::<Boolean>list)
                .map(transfersDue ->
                        transfersDue.stream().filter(isDue -> isDue).count());
    }

    /** Marks this node as draining and transfers its shards. Fails if a transfer is still due after the timeout. */
    Future<Void> drain(long timeoutMillis) {
        cluster.drain();
        return handOver(timeoutMillis);
    }

    private Future<Void> handOver(long timeoutMillis) {
        return rebalance().compose(remaining -> {
            if (remaining == 0) {
                return Future.succeededFuture();
            }
            return timeoutMillis > 0
                    ? vertx.timer(RETRY_MILLIS, TimeUnit.MILLISECONDS)
                            .compose(v -> handOver(timeoutMillis - RETRY_MILLIS))
                    : Future.failedFuture("the node still leads " + remaining + " shards");
        });
    }

    /** The nodes that are to lead the shard instead of this one, the best first. */
    private List<String> nextLeaders(int shard, Map<Integer, String> transfers) {
        if (cluster.isSelfDraining()) {
            return cluster.map().votersByLeaders(shard).stream()
                    .filter(node -> !cluster.isUnfitToLead(node))
                    .toList();
        }
        String next = transfers.get(shard);
        return next == null ? List.of() : List.of(next);
    }
}
