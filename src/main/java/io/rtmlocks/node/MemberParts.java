// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.ShardBootstrap.StoredBootstrap;
import io.rtmlocks.config.Config;
import io.rtmlocks.config.HeapShares;
import io.rtmlocks.shard.LocalReplicas;
import io.rtmlocks.shard.raft.RaftSettings;
import io.rtmlocks.support.time.NodeClocks;
import io.vertx.core.Vertx;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The components that {@link ClusterTasks} works with. None of them needs threads, sockets or files, so a simulation can supply them.
 *
 * @param data null for a node that keeps everything in memory
 * @param storedBootstraps the bootstraps that the node knew when it started, by shard
 */
record MemberParts(
        Vertx vertx,
        NodeClocks clocks,
        Config config,
        Member self,
        @Nullable MemberStorage data,
        Map<Integer, StoredBootstrap> storedBootstraps,
        NodeBus bus,
        LocalReplicas shards,
        RaftSettings raft) {

    static MemberParts of(NodeParts node) {
        DataFolder data = node.data();
        int snapshotEveryBytes = HeapShares.current()
                .snapshotEveryBytes(node.config().cluster().shards(), RaftSettings.STANDARD.snapshotEveryBytes());
        return new MemberParts(
                node.vertx(),
                node.clocks(),
                node.config(),
                node.self(),
                data,
                data == null ? Map.of() : data.storedBootstraps(),
                node.bus(),
                node.shards(),
                RaftSettings.standard(snapshotEveryBytes));
    }
}
