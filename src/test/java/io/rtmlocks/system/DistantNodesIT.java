// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.NetworkLine;
import io.rtmlocks.harness.NodeShape;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.harness.TestSettings;
import io.rtmlocks.node.Node;
import io.rtmlocks.node.TestNodes;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocketConnectOptions;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that are 30 ms apart in each direction find leaders and serve. Proxies at their addresses delay the messages. */
@Tag(Tags.SLOW)
class DistantNodesIT {

    private static final int NODES = 3;
    private static final int DELAY_MILLIS = 30;
    private static final int SHARDS = 4;

    private final Vertx vertx = Vertx.vertx();
    private final List<Integer> ports = FreePorts.some(2);

    DistantNodesIT() throws IOException {}

    @Test
    void nodes30MillisecondsApart_serve() {
        List<Future<Node>> starting =
                IntStream.rangeClosed(1, NODES).mapToObj(this::start).toList();
        List<Node> nodes = Futures.await(Future.all(starting)).list();
        try {
            TestClient client = TestClient.connect(
                    vertx,
                    vertx.createWebSocketClient(),
                    new WebSocketConnectOptions()
                            .setHost("127.0.0.1")
                            .setPort(nodes.get(0).httpPort())
                            .setAllowOriginHeader(false)
                            .setURI("/rtm"));
            client.allowingElections().login("alice");
            for (int channel = 0; channel < 2 * SHARDS; channel++) {
                client.callSuccessfully("acquireLock", "channel", "c" + channel, "lockName", "l", "create", true);
            }
        } finally {
            Futures.await(
                    Future.join(nodes.stream().map(node -> node.vertx().close()).toList()));
            Futures.await(vertx.close());
        }
    }

    private static String foundAt(int node) {
        return "127.1.0." + node;
    }

    private Future<Node> start(int number) {
        String listenHost = "127.0.0.1" + number;
        for (int port : ports) {
            NetworkLine line =
                    new NetworkLine(vertx, SocketAddress.inetSocketAddress(port, listenHost), 2 * DELAY_MILLIS);
            Futures.await(line.listenAt(SocketAddress.inetSocketAddress(port, foundAt(number))));
        }
        return TestNodes.start(
                NodeShape.vertxOptions(),
                TestSettings.config(Map.ofEntries(
                        Map.entry("node.name", "n" + number),
                        Map.entry("http.threads", NodeShape.THREADS),
                        Map.entry("http.port", "0"),
                        Map.entry("management.port", "0"),
                        Map.entry("cluster.host", foundAt(number)),
                        Map.entry("cluster.listenHost", listenHost),
                        Map.entry("cluster.port", "" + ports.get(0)),
                        Map.entry("cluster.busPort", "" + ports.get(1)),
                        Map.entry("cluster.shards", "" + SHARDS),
                        Map.entry("cluster.size", "" + NODES),
                        Map.entry(
                                "cluster.members",
                                IntStream.rangeClosed(1, NODES)
                                        .mapToObj(each -> foundAt(each) + ':' + ports.get(0))
                                        .collect(Collectors.joining(","))))));
    }
}
