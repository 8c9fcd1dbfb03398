// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.harness.RunningCluster;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.Node;
import io.rtmlocks.node.ops.Scrape;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.function.Consumer;

/** What clients and operators see when requests throw, with each kind of log; see {@link FailingCommandNodesIT}. Gets a data folder. */
public enum FailingCommandScenario implements Consumer<Path> {
    ONE_NODE_IN_MEMORY {
        @Override
        public void accept(Path folder) {
            try (RunningNode node = RunningNode.with()) {
                failRequests(node.login("alice"), node.login("bob"), node.login("carol"));
                assertFailuresCounted(node.node());
            }
        }
    },

    ONE_DURABLE_NODE {
        @Override
        public void accept(Path folder) {
            try (RunningNode node = RunningNode.with("data.dir", folder.toString())) {
                failRequests(node.login("alice"), node.login("bob"), node.login("carol"));
                assertFailuresCounted(node.node());
            }
            try (RunningNode node = RunningNode.with("data.dir", folder.toString())) {
                assertState(node.login("dave"));
            }
        }
    },

    THREE_DURABLE_NODES {
        @Override
        public void accept(Path folder) {
            try (RunningCluster cluster = RunningCluster.of(3, "data.dir", folder.toString(), "cluster.shards", "1")) {
                TestClient alice = cluster.login(0, "alice");
                // The reply has a cause once the leader has raised the version of the table.
                await().until(() ->
                        alice.call(alice.lockRequest("releaseLock", "poison")).containsKey("detail"));
                failRequests(alice, cluster.login(1, "bob"), cluster.login(2, "carol"));
                cluster.nodes().forEach(FailingCommandScenario::assertFailuresCounted);
                for (int number = 0; number < 3; number++) {
                    cluster.stop(number);
                }
                cluster.restart(0, 1, 2);
                assertState(cluster.login(1, "dave"));
            }
        }
    };

    private static void failRequests(TestClient alice, TestClient bob, TestClient carol) {
        alice.callSuccessfully("acquireLock", "channel", "c", "lockName", "l", "create", true, "ttl", 300);
        alice.callSuccessfully(write(alice, "Hamlet"));
        long waitId = bob.queueFor("l");

        assertInternalError(
                carol.callUntilDecided(carol.lockRequest("revokeLock", "l", "owner", "alice", "reason", "poison")));
        assertInternalError(carol.callUntilDecided(write(carol, "poison")));

        assertThat(carol.lockView("l").getString("owner")).isEqualTo("alice");
        alice.callLock("releaseLock", "l");
        assertThat(bob.reply(waitId).getString("owner")).isEqualTo("bob");
        assertState(carol);
    }

    private static JsonObject write(TestClient client, String title) {
        return client.request(
                "setChannelMetadata",
                "channel",
                "c",
                "data",
                JsonArray.of(JsonObject.of("key", "title", "value", title)));
    }

    private static void assertInternalError(JsonObject reply) {
        assertThat(reply.getInteger("errorCode")).as(reply.encode()).isEqualTo(-14001);
        assertThat(reply.getJsonObject("detail").getString("cause")).isEqualTo("INTERNAL_ERROR");
    }

    private static void assertState(TestClient client) {
        JsonObject storage = client.callSuccessfully("getChannelMetadata", "channel", "c");
        assertThat(storage.getJsonObject("metadata").getJsonObject("title").getString("value"))
                .isEqualTo("Hamlet");
        assertThat(client.lockView("l").getString("owner")).isEqualTo("bob");
    }

    private static void assertFailuresCounted(Node node) {
        await().until(() -> Scrape.of(node.managementPort()).value("rtm_command_failures_total") >= 2);
        assertThat(Scrape.of(node.managementPort()).valueOrZero("rtm_replica_restarts_total"))
                .isZero();
    }
}
