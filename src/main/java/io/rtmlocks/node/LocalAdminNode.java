// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.admin.AdminNode;
import io.rtmlocks.config.Config;
import io.rtmlocks.telemetry.LogEvent;
import io.vertx.core.Future;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The node of this process, as its administration API uses it. */
final class LocalAdminNode implements AdminNode {

    private static final Logger LOG = LoggerFactory.getLogger(LocalAdminNode.class);

    private final Node node;

    LocalAdminNode(Node node) {
        this.node = node;
    }

    @Override
    public Future<Status> status() {
        return node.counts()
                .map(counts -> new Status(
                        Objects.requireNonNullElse(Node.class.getPackage().getImplementationVersion(), ""),
                        node.clientsUrl(),
                        node.config().management().url(node.managementPort()),
                        node.state().isReady() ? "" : node.state().reason(),
                        counts.connections(),
                        counts.httpConnections()));
    }

    @Override
    public List<MemberState> members() {
        ClusterTasks tasks = node.clusterTasks();
        Config.NodeSettings self = node.config().node();
        return tasks == null
                ? List.of(new MemberState(
                        self.name(),
                        self.zone(),
                        false,
                        node.shards().replicas().keySet()))
                : tasks.members();
    }

    @Override
    public @Nullable String removalProblem(String name) {
        ClusterTasks tasks = node.clusterTasks();
        return tasks == null ? "it is a single node" : tasks.cluster().map().removalProblem(name);
    }

    @Override
    public void remove(String name) {
        ClusterTasks tasks = node.clusterTasks();
        if (tasks != null) {
            tasks.cluster().remove(name);
        }
    }

    @Override
    public Future<Integer> disconnect(BiPredicate<String, String> sessionFilter) {
        return node.gateways().disconnect(sessionFilter);
    }

    @Override
    public Future<Void> drain() {
        LogEvent.DRAINING.log(LOG);
        return node.drain();
    }
}
