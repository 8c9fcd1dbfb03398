// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static io.rtmlocks.harness.Futures.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.NodeShape;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.harness.TestSettings;
import io.rtmlocks.node.Node;
import io.rtmlocks.node.TestNodes;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocketConnectOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster whose machine has no IPv4. Its nodes have names, and NAT translates the addresses of the names to those on which the nodes
 * listen. One of them returns with another address behind its name, as a new container does.
 */
@Tag(Tags.ROOT)
class AddressesIT {

    private static final int NODES = 3;

    @TempDir
    private Path directory;

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void nodesBehindNamesAndNat_findEachOther() throws Exception {
        Sandbox.checkAvailable();
        List<String> jvmArguments =
                List.of("-Xmx600m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dsun.net.inetaddr.ttl=1");

        Sandbox.run(AddressesIT.class, jvmArguments, List.of(directory.toString()));
    }

    /** Runs in the sandbox. */
    public static void main(String[] arguments) {
        Sandbox.exitWithParent();
        try {
            run(Path.of(arguments[0], "hosts"));
            Runtime.getRuntime().halt(0);
        } catch (Exception | Error e) {
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static void run(Path hosts) throws Exception {
        writeHosts(hosts, 1, 2, 3);
        NetworkNamespaces.run("mount --bind " + hosts + " /etc/hosts");
        NetworkNamespaces.run("ip addr del 127.0.0.1/8 dev lo");
        NetworkNamespaces.run("ip -6 route add fd00:a::/64 dev lo");
        for (int address = 1; address <= NODES + 1; address++) {
            NetworkNamespaces.run("ip addr add fd00::" + address + "/128 dev lo nodad");
            NetworkNamespaces.run(
                    "ip6tables -w -t nat -A OUTPUT -d fd00:a::" + address + " -j DNAT --to fd00::" + address);
        }
        List<Future<Node>> nodes =
                IntStream.rangeClosed(1, NODES).mapToObj(i -> start(i, i)).toList();
        List<Node> started = await(Future.all(nodes)).list();
        acquire(1, "first");

        await(started.get(2).vertx().close());
        writeHosts(hosts, 1, 2, 4);
        await(start(3, 4));
        acquire(3, "second");
    }

    /** The name of each node, with the address that others reach. */
    private static void writeHosts(Path file, int... addresses) throws IOException {
        StringBuilder lines = new StringBuilder("::1 localhost\n");
        for (int i = 0; i < addresses.length; i++) {
            lines.append("fd00:a::%s n%s.test%n".formatted(addresses[i], i + 1));
        }
        Files.writeString(file, lines);
    }

    private static Future<Node> start(int number, int address) {
        return TestNodes.start(
                NodeShape.vertxOptions(),
                TestSettings.config(Map.ofEntries(
                        Map.entry("node.name", "n" + number),
                        Map.entry("http.threads", NodeShape.THREADS),
                        Map.entry("http.host", "fd00::" + address),
                        Map.entry("management.host", "fd00::" + address),
                        Map.entry("insecure.anonymous", "true"),
                        Map.entry("cluster.host", "n" + number + ".test"),
                        Map.entry("cluster.listenHost", "fd00::" + address),
                        Map.entry("cluster.members", "n1.test:5701,n2.test:5701,n3.test:5701"),
                        Map.entry("cluster.size", String.valueOf(NODES)),
                        Map.entry("cluster.shards", "2"),
                        Map.entry("cluster.secret", "a secret of at least thirty-two bytes"))));
    }

    /** All shards serve a client of the node. */
    private static void acquire(int node, String lock) {
        Vertx vertx = Vertx.vertx();
        TestClient client = TestClient.connect(
                vertx,
                vertx.createWebSocketClient(),
                new WebSocketConnectOptions()
                        .setHost("n" + node + ".test")
                        .setPort(8080)
                        .setAllowOriginHeader(false)
                        .setURI("/rtm"));
        client.login("alice");
        for (int channel = 0; channel < 8; channel++) {
            assertThat(client.call("acquireLock", "channel", "c" + channel, "lockName", lock, "create", true)
                            .getInteger("errorCode"))
                    .isZero();
        }
    }
}
