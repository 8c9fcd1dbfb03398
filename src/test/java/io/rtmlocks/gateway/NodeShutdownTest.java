// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.json.JsonArray;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A node that stops without draining sends its clients to other nodes, and their sessions keep their locks. */
class NodeShutdownTest {

    @Test
    void nodeStopsWithoutDrain_clientsGet1001AndKeepLocksAndPlaces() {
        SimulatedCluster cluster = SimulatedCluster.of(3);
        TestClient alice = cluster.login(0, "alice");
        long token =
                alice.callLock("acquireLock", "l", "create", true, "ttl", 60).getLong("fencingToken");
        TestClient bob = cluster.login(0, "bob");
        bob.queueFor("l");

        cluster.stop(0);

        assertThat(List.of(alice.closeCode(), bob.closeCode())).containsOnly(1001);
        JsonArray held = cluster.resume(1, alice).loginReply.getJsonArray("held");
        assertThat(held.getJsonObject(0).getLong("fencingToken")).isEqualTo(token);
        JsonArray waiting = cluster.resume(1, bob).loginReply.getJsonArray("waiting");
        assertThat(waiting.getJsonObject(0).getInteger("position")).isEqualTo(1);
    }
}
