// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import io.rtmlocks.cluster.IdentityKeeper;
import io.rtmlocks.gateway.GatewayUsers;
import io.rtmlocks.gateway.budget.Accounts;
import io.rtmlocks.telemetry.ServiceState;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The node that operators see and administer. Called on the contexts of the administration API, so it must not block. */
public interface AdminNode {

    Future<Status> status();

    /**
     * The state of the node.
     *
     * @param release the version of the program
     * @param connections all connections of clients
     * @param httpConnections the connections over HTTP instead of a WebSocket
     */
    record Status(
            String release,
            String clientsUrl,
            String managementUrl,
            ServiceState service,
            int connections,
            int httpConnections) {}

    Future<Totals> totals();

    /**
     * The node's current connections, and the grants that it has made as a leader since it started.
     *
     * @param waits the grants that came after a wait in a queue
     * @param waitMillis the sum of those waits
     */
    record Totals(int connections, long grants, long waits, long waitMillis) {}

    /** The node's gateways, of which there is at least one. */
    List<GatewayUsers> gateways();

    IdentityKeeper identity();

    /** The work that each user has caused on this node. */
    Accounts accounts();

    /** The members of the cluster as this node knows them, including those that are down. */
    List<MemberState> members();

    /** The reason why the node cannot be removed now; null if it can. */
    @Nullable
    String removalProblem(String node);

    /** Moves all replicas away from a node. Restarting that node cancels the removal. Call this method on every node. */
    void remove(String node);

    /**
     * A node that belongs to the cluster.
     *
     * @param zone the node's failure domain, whose nodes may fail together; empty for none
     * @param isLeaving whether its replicas are moving to other nodes
     * @param shards the shards of which it has a replica
     */
    record MemberState(String name, String zone, boolean isLeaving, Set<Integer> shards) {}

    /** Transfers the leadership of its shards and disconnects the clients. The node serves no clients until it restarts. */
    Future<Void> drain();
}
