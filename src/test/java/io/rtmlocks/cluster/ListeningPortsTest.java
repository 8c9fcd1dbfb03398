// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static io.rtmlocks.harness.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.NodeShape;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestSettings;
import io.rtmlocks.node.Node;
import io.rtmlocks.node.TestNodes;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A node listens only on the addresses and ports in its settings. */
@Tag(Tags.SLOW)
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class ListeningPortsTest {

    private static final String CLUSTER_HOST = "127.0.0.1";
    private static final String HTTP_HOST = "127.0.0.2";
    private static final String MANAGEMENT_HOST = "127.0.0.3";

    @Test
    void clusterMember_listensOnItsFourPorts() throws Exception {
        int cluster = FreePorts.one();

        assertThat(openedBy(Map.of(
                        "http.host",
                        HTTP_HOST,
                        "management.host",
                        MANAGEMENT_HOST,
                        "cluster.host",
                        CLUSTER_HOST,
                        "cluster.port",
                        String.valueOf(cluster),
                        "cluster.busPort",
                        "0",
                        "cluster.members",
                        CLUSTER_HOST + ':' + cluster)))
                .hasSize(4)
                .contains("tcp " + CLUSTER_HOST + ':' + cluster)
                .anyMatch(each -> each.startsWith("tcp " + HTTP_HOST))
                .anyMatch(each -> each.startsWith("tcp " + MANAGEMENT_HOST))
                .filteredOn(each -> each.startsWith("tcp " + CLUSTER_HOST + ':'))
                .hasSize(2);
    }

    @Test
    void singleNode_listensOnTwoPorts() throws Exception {
        assertThat(openedBy(Map.of())).hasSize(2).allMatch(each -> each.startsWith("tcp 127.0.0.1:"));
    }

    @Test
    void unexpectedPort_isDetected() throws Exception {
        Set<String> before = ListeningSockets.ofThisProcess();
        try (ServerSocket everywhere = new ServerSocket(0);
                DatagramSocket udp = new DatagramSocket(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0))) {
            Set<String> now = ListeningSockets.ofThisProcess();
            now.removeAll(before);
            assertThat(now).hasSize(2).anyMatch(each -> each.endsWith(":" + everywhere.getLocalPort()));
            assertThat(now).contains("udp 127.0.0.1:" + udp.getLocalPort());
        }
    }

    private static Set<String> openedBy(Map<String, String> settings) throws Exception {
        Set<String> before = ListeningSockets.ofThisProcess();
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(Map.of("http.port", "0", "management.port", "0", "http.threads", NodeShape.THREADS));
        Node node = await(TestNodes.start(NodeShape.vertxOptions(), TestSettings.config(all)));
        try {
            Set<String> opened = new TreeSet<>(ListeningSockets.ofThisProcess());
            opened.removeAll(before);
            return opened;
        } finally {
            await(node.vertx().close());
        }
    }
}
