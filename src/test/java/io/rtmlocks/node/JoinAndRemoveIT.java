// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.rtmlocks.cli.Commands;
import io.rtmlocks.harness.RunningCluster;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.admin.AdminClient;
import io.rtmlocks.node.ops.Scrape;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes join and leave a running cluster, and no lock is lost. */
@Tag(Tags.SLOW)
class JoinAndRemoveIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @Test
    void nodeWithOneAddress_joinsAndLeadsItsShare() {
        try (RunningCluster cluster = RunningCluster.of(3)) {
            TestClient alice = cluster.login(0, "alice");
            long token = alice.callLock("acquireLock", "l", "create", true, "ttl", 300)
                    .getLong("fencingToken");

            cluster.join(0);

            TestClient bob = cluster.login(3, "bob");
            bob.callRefused(-14007, bob.lockRequest("acquireLock", "l"));
            await().atMost(TIMEOUT).until(() -> ledShards(cluster, 3) >= 3);
            assertThat(Scrape.of(cluster.node(0).managementPort()).value("rtm_cluster_size"))
                    .isEqualTo(4);
            alice.callLock("releaseLock", "l");
            assertThat(bob.callLock("acquireLock", "l").getLong("fencingToken")).isGreaterThan(token);
        }
    }

    @Test
    void nodeRemoved_othersGetItsReplicasAndItCanStop() {
        try (RunningCluster cluster = RunningCluster.of(3, "cluster.shards", "6")) {
            cluster.join(1);
            TestClient alice = cluster.login(1, "alice");
            alice.callLock("acquireLock", "l", "create", true, "ttl", 300);

            assertThat(run(cluster, "nodes", "remove", "nobody")).contains("The cluster has no node named nobody");
            assertThat(run(cluster, "nodes", "remove", "n0"))
                    .contains("has moved; 0 to go.", "n0 has no replicas left and can be shut down permanently.");
            assertThat(run(cluster, "nodes", "list"))
                    .containsPattern("n0 +- +- +0 +0 +\\d+ +leaving, ready")
                    .containsPattern("n1 +- +- +6 +");
            assertThat(Scrape.of(cluster.node(0).managementPort()).value("rtm_replica_restarts_total"))
                    .isZero();
            assertThat(Scrape.of(cluster.node(1).managementPort()).value("rtm_shards_hosted"))
                    .isEqualTo(6);
            await().atMost(TIMEOUT)
                    .until(() -> Scrape.of(cluster.node(0).managementPort()).value("rtm_shards_hosted") == 0);

            cluster.stop(0);
            TestClient bob = cluster.login(2, "bob");
            bob.callRefused(-14007, bob.lockRequest("acquireLock", "l"));
            await().atMost(TIMEOUT).until(() -> !run(cluster, "nodes", "list").contains("n0"));
            assertThat(run(cluster, "nodes", "remove", "n3")).contains("would be [n1, n2]", "--force");
            cluster.stop(2);
            await().atMost(TIMEOUT).until(() -> run(cluster, "nodes", "list").contains("down or unreachable"));
            assertThat(run(cluster, "nodes", "list"))
                    .containsPattern("n1 .*  ready[:\n]")
                    .contains("Do not stop n1 now");
            assertThat(run(cluster, "nodes", "remove", "--force", "n3")).contains("no majority", "[n2]");
        }
    }

    /** Runs a command against n1, and returns everything that it prints. */
    private static String run(RunningCluster cluster, String... arguments) {
        return assertTimeoutPreemptively(
                TIMEOUT,
                () -> execute(cluster, arguments),
                () -> new AdminClient(cluster.node(1).managementPort()).get("shards")
                        + execute(cluster, "nodes", "list", "--json"));
    }

    private static String execute(RunningCluster cluster, String... arguments) {
        StringWriter printed = new StringWriter();
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--url", "http://127.0.0.1:" + cluster.node(1).managementPort()));
        Commands.run(printed, printed, all.toArray(String[]::new));
        return printed.toString();
    }

    private static int ledShards(RunningCluster cluster, int node) {
        return (int) Scrape.of(cluster.node(node).managementPort()).value("rtm_shards_led");
    }
}
