// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A lease of a shared lock guards storage writes over HTTP, wherever it stands among the owners. */
class SharedLockWritesTest {

    private SimulatedCluster cluster;

    private JsonObject lease() {
        JsonObject terms = JsonObject.of("lockName", "l", "seconds", 600, "mode", "shared", "create", true);
        return cluster.resultOf(cluster.startApiCall(0, "POST", "c", "leases", terms));
    }

    private static long tokenOf(JsonObject lease) {
        return lease.getJsonArray("locks").getJsonObject(0).getLong("fencingToken");
    }

    private Future<JsonObject> write(long token) {
        JsonArray data = JsonArray.of(JsonObject.of("key", "k", "value", "" + token));
        return cluster.startApiCall(
                0, "PATCH", "c", "storage", JsonObject.of("data", data, "lockName", "l", "fencingToken", token));
    }

    private int statusOf(Future<JsonObject> call) {
        return cluster.resultOf(call).getInteger("httpStatus");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void eachOwnerMayWrite_untilItsLeaseEnds(int nodes) {
        cluster = SimulatedCluster.of(nodes, "cluster.shards", "1", "http.threads", "1");
        List<JsonObject> leases = List.of(lease(), lease(), lease());
        long ofBob = cluster.login(0, "bob")
                .callLock("acquireLock", "l", "mode", "shared")
                .getLong("fencingToken");

        assertThat(leases.stream().map(lease -> write(tokenOf(lease))).toList())
                .map(this::statusOf)
                .containsOnly(200);
        assertThat(statusOf(write(ofBob))).as("another user's grant").isEqualTo(409);

        // The end is in the log, but not applied yet, when the leader gets the write.
        Future<JsonObject> end =
                cluster.startApiCall(0, "DELETE", "c", "leases/" + leases.get(1).getString("id"), JsonObject.of());
        assertThat(statusOf(write(tokenOf(leases.get(1))))).isEqualTo(409);
        assertThat(statusOf(end)).isEqualTo(204);
    }
}
