// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.MavenJars;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.RealTime;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.support.tls.TestCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The manual's upgrade with a short stop, from this build with the previous minor version of Hazelcast to this build as it is. It runs
 * alone in the deep run, because three nodes have to start on one machine within the reconnect window.
 */
@Tag(Tags.PROCESS)
class HazelcastUpgradeSuite {

    private static final String EARLIER_HAZELCAST = "5.6.0";
    private static final int NODES = 3;

    /** An operator's commands do not reach all machines at the same moment. */
    private static final long STOP_INTERVAL_MILLIS = 1_000;

    /** Longer than the reconnect window, after which a grant that was not resumed would end. */
    private static final long WATCH_MILLIS = 35_000;

    @TempDir
    private Path directory;

    private record Queue(String channel, String owner, String waiter) {}

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void rollingUpgradeIsRefused_andAShortStopKeepsEveryGrant() throws Exception {
        String earlierJar = jarWithEarlierHazelcast().toString();
        Map<String, String> settings = Map.ofEntries(
                Map.entry(ProcessCluster.JAR, earlierJar),
                Map.entry("RTM_DATA_DIR", directory.resolve("data").toString()),
                Map.entry("RTM_AUTH_MODE", "jwt"),
                Map.entry("RTM_AUTH_HMAC_SECRET", ClientNetwork.SECRET));
        Path certificate = new TestCertificate(directory, "localhost").certificate();
        try (ProcessCluster cluster = new ProcessCluster(NODES, directory, settings);
                Contenders contenders = new Contenders(certificate, SSLContext.getDefault())) {
            tryRollingUpgrade(cluster, earlierJar);
            List<Queue> queues = fillQueues(cluster, contenders);

            upgradeWithAShortStop(cluster);
            RealTime.sleepMillis(WATCH_MILLIS);

            assertThat(queues).allSatisfy(queue -> {
                assertThat(contenders.eventsOf(queue.owner)).containsExactly(Contenders.GRANTED);
                assertThat(contenders.eventsOf(queue.waiter)).isEmpty();
                contenders.stop(queue.owner);
                await().until(() -> contenders.eventsOf(queue.waiter).contains(Contenders.GRANTED));
            });
        }
    }

    private static void tryRollingUpgrade(ProcessCluster cluster, String earlierJar) throws Exception {
        cluster.drain(0);
        cluster.configure(0, ProcessCluster.JAR, "");
        cluster.restart(0);

        assertThat(cluster.awaitExit(0))
                .as("a status after which systemd tries again")
                .isEqualTo(1);
        assertThat(cluster.logText(0)).contains("this node has Hazelcast", "upgrade.md#upgrade-with-a-short-stop");
        assertThat(Path.of("src/docs/operating/upgrade.md")).content().contains("## Upgrade with a short stop\n");

        cluster.configure(0, ProcessCluster.JAR, earlierJar);
        cluster.restart(0);
        cluster.awaitReady(0);
    }

    /** An owner and a waiter of each kind at each node alone, and with the addresses of all nodes. */
    private static List<Queue> fillQueues(ProcessCluster cluster, Contenders contenders) {
        List<String> all = IntStream.range(0, NODES)
                .mapToObj(node -> "ws://127.0.0.1:" + cluster.webPort(node) + "/rtm")
                .toList();
        ApiClient backend = new ApiClient(cluster.webPort(0), ClientNetwork.loginToken("backend"));
        List<Queue> queues = new ArrayList<>();
        for (List<String> urls : List.of(all.subList(0, 1), all.subList(1, 2), all.subList(2, 3), all)) {
            for (Contenders.Kind kind : Contenders.Kind.values()) {
                String channel = kind + "-" + queues.size();
                String owner = contenders.start(kind, urls, channel);
                await().until(() -> contenders.eventsOf(owner).contains(Contenders.GRANTED));
                queues.add(new Queue(channel, owner, contenders.start(kind, urls, channel)));
                await().untilAsserted(() -> assertThat(
                                backend.get("channels/" + channel + "/locks/l").body())
                        .contains("\"waiters\":1"));
            }
        }
        return queues;
    }

    private static void upgradeWithAShortStop(ProcessCluster cluster) throws Exception {
        long startNanos = System.nanoTime();
        for (int node = 0; node < NODES; node++) {
            cluster.signal(node, "TERM");
            RealTime.sleepMillis(STOP_INTERVAL_MILLIS);
        }
        for (int node = 0; node < NODES; node++) {
            assertThat(cluster.awaitExit(node)).as(cluster.logText(node)).isZero();
        }
        long stoppedNanos = System.nanoTime();
        for (int node = 0; node < NODES; node++) {
            cluster.configure(node, ProcessCluster.JAR, "");
            cluster.restart(node);
        }
        IntStream.range(0, NODES).forEach(cluster::awaitReady);
        System.out.println("The nodes stopped in " + TimeUnit.NANOSECONDS.toMillis(stoppedNanos - startNanos)
                + " ms, and started in " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - stoppedNanos) + " ms.");
    }

    /** A jar with only a manifest, which puts that Hazelcast before this build on the class path. */
    private Path jarWithEarlierHazelcast() throws IOException, InterruptedException {
        Path jar = directory.resolve("earlier.jar");
        try (JarFile build = new JarFile(PackagedJar.PATH.toFile())) {
            Manifest manifest = build.getManifest();
            String classPath = MavenJars.of("com.hazelcast", "hazelcast", EARLIER_HAZELCAST)
                            .toUri() + " " + PackagedJar.PATH.toUri();
            manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
            new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        }
        return jar;
    }
}
