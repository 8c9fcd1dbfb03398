// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Breaks the link between n0 and Hazelcast's oldest member twice. Hazelcast drops n0 the first time. The second time it has just begun to
 * merge n0 back, and then shuts itself down there. Its log shows the right moment.
 */
final class FailingMerge {

    /** The merge is a race, which it can win. */
    private static final int ATTEMPTS_MAX = 5;

    private static final int INTERNAL_ERROR = 70;
    private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern FIRST_MEMBER = Pattern.compile("Members \\{size:3[^M]+Member \\[([0-9.]+)]");

    private final ProcessCluster cluster;
    private final NetworkNamespaces network;
    private final int oldest;

    /** Restarts n0, so that it is the youngest member and logs what Hazelcast does. */
    FailingMerge(ProcessCluster cluster, NetworkNamespaces network, Path folder)
            throws IOException, InterruptedException {
        this.cluster = cluster;
        this.network = network;
        String logback = Files.readString(Path.of("conf/logback.xml"))
                .replace("\"com.hazelcast\" level=\"ERROR\"", "\"com.hazelcast\" level=\"INFO\"");
        cluster.drain(0);
        cluster.configure(
                0,
                "JAVA_TOOL_OPTIONS",
                "-Dlogback.configurationFile=" + Files.writeString(folder.resolve("logback.xml"), logback));
        int logLength = logLength();
        cluster.restart(0);
        cluster.awaitReady(0);
        Matcher first = FIRST_MEMBER.matcher(cluster.logText(0).substring(logLength));
        assertThat(first.find()).as("the members in the log of n0").isTrue();
        oldest = IntStream.of(1, 2)
                .filter(node -> network.addresses().get(node).clusterHost().equals(first.group(1)))
                .findAny()
                .orElseThrow();
    }

    /** Returns when the process of n0 has ended, with the link still broken. */
    void run() throws InterruptedException {
        for (int attempt = 0; attempt < ATTEMPTS_MAX && cluster.isRunning(0); attempt++) {
            int logLength = logLength();
            network.dropInboundFrom(0, oldest);
            awaitLog(logLength, "Members {size:1");
            logLength = logLength();
            network.heal(0);
            awaitLog(logLength, "is merging to");
            network.dropInboundFrom(0, oldest);
            awaitLog(logLength, "is MERGED");
        }
        assertThat(cluster.isRunning(0)).as("n0 runs after all attempts").isFalse();
        assertThat(cluster.awaitExit(0)).isEqualTo(INTERNAL_ERROR);
        assertThat(cluster.logText(0)).contains("node-failed", "Hazelcast has shut down");
    }

    private int logLength() {
        return cluster.logText(0).length();
    }

    /** Also returns when n0 has ended. */
    private void awaitLog(int from, String text) {
        await(text)
                .atMost(JOIN_TIMEOUT)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> !cluster.isRunning(0) || cluster.logText(0).indexOf(text, from) >= 0);
    }
}
