// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.shard.ShardVerticle;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.Test;

/** A node without a disk may delete its note of the longest ttl only if it knows of no grant, although it leads nothing after a drain. */
class StoppedInTurnTest {

    private final SimulatedCluster cluster = SimulatedCluster.of(3, "cluster.shards", "1");

    private boolean keepsItsNote(int node) {
        return cluster.resultOf(cluster.node(node).core().shards().callAll(ShardVerticle::mayHaveGrants))
                .contains(true);
    }

    private void grantLease() {
        JsonObject lease = JsonObject.of("lockName", "seat", "create", true, "seconds", 200);
        JsonObject response = cluster.resultOf(cluster.startApiCall(0, "POST", "hall", "leases", lease));
        assertThat(response.getInteger("httpStatus")).isEqualTo(201);
        cluster.runFor(1_000);
    }

    @Test
    void leaseIsRunning_eachNodeKeepsItsNote() {
        grantLease();

        for (int node = 0; node < 3; node++) {
            cluster.node(node).drain();
            cluster.runFor(5_000);
            assertThat(keepsItsNote(node)).as("n%d", node).isTrue();
            cluster.stop(node);
        }
    }

    @Test
    void replicaHasGivenUpItsTable_nodeKeepsItsNote() {
        grantLease();
        cluster.isolate(0, 10_000);

        cluster.restartReplicas(0, 0);
        cluster.runFor(1_000);

        assertThat(keepsItsNote(0)).isTrue();
    }

    @Test
    void lockWasReleased_noNodeKeepsItsNote() {
        TestClient alice = cluster.login(0, "alice");
        alice.callLock("acquireLock", "l", "create", true);
        alice.callLock("releaseLock", "l");
        cluster.runFor(1_000);

        for (int node = 0; node < 3; node++) {
            assertThat(keepsItsNote(node)).as("n%d", node).isFalse();
        }
    }
}
