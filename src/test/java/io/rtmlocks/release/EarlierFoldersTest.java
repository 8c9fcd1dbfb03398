// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static io.rtmlocks.harness.Futures.await;
import static io.rtmlocks.release.RecordedFolders.CLUSTER;
import static io.rtmlocks.release.RecordedFolders.NODES;
import static io.rtmlocks.release.RecordedFolders.RESTORED;
import static io.rtmlocks.release.RecordedFolders.SINGLE;
import static java.util.stream.Collectors.joining;

import io.rtmlocks.config.Config;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.NodeShape;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.node.Node;
import io.rtmlocks.node.TestNodes;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * This build opens the {@link RecordedFolders} of every released format in place, and continues where the killed nodes stopped. The nodes
 * get only their settings, and no operator's command.
 */
class EarlierFoldersTest {

    private static final String FORMATS = "io.rtmlocks.release.RecordedFolders#formats";

    private final List<Future<Node>> nodes = new ArrayList<>();

    @TempDir
    private Path root;

    @AfterEach
    void stopNodes() {
        await(Future.join(nodes.stream()
                .filter(Future::succeeded)
                .map(node -> node.result().vertx().close())
                .toList()));
    }

    @ParameterizedTest(name = "format {0}")
    @MethodSource(FORMATS)
    void killedSingleNode_continues(int format) throws IOException {
        RecordedFolders recorded = new RecordedFolders(format, root);

        start(recorded.copyOf(SINGLE), Map.of());

        assertContinued(recorded.stateOf(SINGLE));
    }

    @ParameterizedTest(name = "format {0}")
    @MethodSource(FORMATS)
    void killedCluster_continues(int format) throws IOException {
        assertClusterContinues(format, CLUSTER);
    }

    @ParameterizedTest(name = "format {0}")
    @MethodSource(FORMATS)
    @Tag(Tags.SLOW)
    void killedClusterThatBeganWithARestore_continues(int format) throws IOException {
        assertClusterContinues(format, RESTORED);
    }

    private void assertClusterContinues(int format, String folder) throws IOException {
        RecordedFolders recorded = new RecordedFolders(format, root);
        Path parent = recorded.copyOf(folder);

        List<Integer> ports = FreePorts.some(NODES.size());
        String members = ports.stream().map(port -> "127.0.0.1:" + port).collect(joining(","));
        for (int i = 0; i < NODES.size(); i++) {
            Map<String, String> settings = Map.of(
                    "node.name", NODES.get(i),
                    "cluster.port", String.valueOf(ports.get(i)),
                    "cluster.size", String.valueOf(NODES.size()),
                    "cluster.members", members,
                    "cluster.secret", RecordedFolders.CLUSTER_SECRET);
            start(parent.resolve(NODES.get(i)), settings);
        }

        assertContinued(recorded.stateOf(folder));
    }

    private void start(Path folder, Map<String, String> ownSettings) {
        Map<String, String> settings = new HashMap<>(ownSettings);
        settings.put("data.dir", folder.toString());
        settings.put("cluster.shards", String.valueOf(RecordedFolders.SHARDS));
        settings.put("journal.channels", "c");
        settings.put("auth.mode", "none");
        settings.put("http.port", "0");
        settings.put("http.threads", "1");
        settings.put("management.port", "0");
        nodes.add(TestNodes.start(NodeShape.vertxOptions(), Config.of(settings)));
    }

    private void assertContinued(SampleState state) {
        await(Future.all(nodes));
        try (NodeClients clients = new NodeClients(nodes.get(0).result().httpPort())) {
            state.assertContinuedBy(clients);
        }
    }
}
