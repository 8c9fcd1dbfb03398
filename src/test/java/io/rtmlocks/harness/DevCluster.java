// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import static io.rtmlocks.harness.Futures.await;

import io.rtmlocks.node.DevNodes;
import io.rtmlocks.node.Node;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The cluster of {@code dev --nodes 3}, in this process and on free ports. */
public final class DevCluster implements AutoCloseable {

    public static final int NODES = 3;

    private final int firstPort = FreePorts.firstForDevNodes(NODES);
    private final List<Node> nodes;

    /** @param environment alternating names and values, such as {@code "RTM_LOCK_TTL_MIN_SECONDS", "1"} */
    public DevCluster(String... environment) {
        Map<String, String> variables = new HashMap<>(Map.of("RTM_HTTP_THREADS", NodeShape.THREADS));
        for (int i = 0; i < environment.length; i += 2) {
            variables.put(environment[i], environment[i + 1]);
        }
        DevNodes devNodes = new DevNodes(NODES, firstPort, variables);
        List<Future<Node>> starting = new ArrayList<>();
        devNodes.configs()
                .forEach(config -> starting.add(Node.start(NodeShape.vertxOptions(), config, devNodes.demoNodes())));
        nodes = await(Future.all(starting)).list();
    }

    /** @param index 0 for {@code node-1} */
    public Node node(int index) {
        return nodes.get(index);
    }

    /** The port for clients of {@code node-1}; the other nodes use the next ports. */
    public int firstPort() {
        return firstPort;
    }

    /** The number of online clients of a node. */
    public int onlineClients(int index) {
        return await(node(index).counts()).onlineSessions();
    }

    /** Closes a node without draining it. */
    public void stop(int index) {
        await(node(index).vertx().close());
    }

    @Override
    public void close() {
        await(Future.join(nodes.stream().map(Node::vertx).map(Vertx::close).toList()));
    }
}
