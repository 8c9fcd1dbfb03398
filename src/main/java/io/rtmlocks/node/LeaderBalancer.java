// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.cluster.ClusterMap;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Spreads the leadership of shards evenly over the nodes that do not drain and whose disk is neither full nor stalled. A draining node (one
 * that is about to stop) hands each of its shards to any such node that has a voting replica. Can be called on any context.
 *
 * @param isUnfitToLead whether the node of this name should not lead; it may be this node
 * @param isDraining whether this node drains
 */
record LeaderBalancer(
        NodeParts node, Supplier<ClusterMap> map, Predicate<String> isUnfitToLead, BooleanSupplier isDraining) {

    static final int REBALANCE_INTERVAL_MILLIS = 5_000;

    private static final int TRANSFER_TIMEOUT_MILLIS = 10_000;
    private static final int CLIENT_DISCONNECT_MILLIS = 500;
    private static final int RETRY_MILLIS = 100;

    /** Starts the transfers that are due, and returns their number. A transfer can fail, so callers repeat the call. */
    Future<Long> rebalance() {
        Map<Integer, String> transfers = map.get().leaderTransfers(isUnfitToLead.negate());
        return node.shards()
                .callAll(shard -> shard.transferLeadershipTo(nextLeaders(shard.shard(), transfers)))
                .map(transfersDue ->
                        transfersDue.stream().filter(isDue -> isDue).count());
    }

    /**
     * Transfers the leadership of all shards, disconnects the clients, and then transfers any leadership that this node has gained
     * meanwhile. Fails if this node still leads a shard that another node could lead. Call it once the node is marked as
     * draining.
     */
    Future<Void> drain() {
        return transferLeadership(TRANSFER_TIMEOUT_MILLIS)
                .transform(any -> node.gateways().drain())
                .compose(v -> transferLeadershipAfter(CLIENT_DISCONNECT_MILLIS, CLIENT_DISCONNECT_MILLIS));
    }

    private Future<Void> transferLeadershipAfter(long delayMillis, long timeoutMillis) {
        return node.vertx().timer(delayMillis, TimeUnit.MILLISECONDS).compose(v -> transferLeadership(timeoutMillis));
    }

    private Future<Void> transferLeadership(long timeoutMillis) {
        return rebalance().compose(remaining -> {
            if (remaining == 0) {
                return Future.succeededFuture();
            }
            return timeoutMillis > 0
                    ? transferLeadershipAfter(RETRY_MILLIS, timeoutMillis - RETRY_MILLIS)
                    : Future.failedFuture("the node still leads " + remaining + " shards");
        });
    }

    /** The nodes that are to lead the shard instead of this one, the best first. */
    private List<String> nextLeaders(int shard, Map<Integer, String> transfers) {
        if (isDraining.getAsBoolean()) {
            return map.get().votersByLeaders(shard).stream()
                    .filter(isUnfitToLead.negate())
                    .toList();
        }
        String next = transfers.get(shard);
        return next == null ? List.of() : List.of(next);
    }
}
