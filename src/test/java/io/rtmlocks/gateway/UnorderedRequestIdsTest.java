// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Ids need not ascend. A request that is repeated at another node never fails as not applied (protocol/locks.md). */
class UnorderedRequestIdsTest {
    private static final long HIGH = 1_000_000;

    @Test
    void retryWithHigherIdThanLoginWithoutLeader_outcomeIsUnknown() {
        SimulatedCluster cluster = SimulatedCluster.of(3, "cluster.shards", "1");
        TestClient alice = cluster.login(0, "alice");
        JsonObject acquire =
                alice.lockRequest("acquireLock", "l", "create", true).put("id", HIGH);
        alice.callSuccessfully(acquire);
        alice.disconnect();
        TestClient resumed = cluster.resume(1, alice);
        cluster.stop(0);
        cluster.stop(2);
        AtomicLong fresh = new AtomicLong(HIGH);
        cluster.await("a refusal of new requests", () -> {
            JsonObject get = resumed.request("getLock", "channel", "c").put("id", fresh.incrementAndGet());
            return resumed.call(get).getInteger("errorCode") == -14009;
        });

        resumed.callRefused(-14002, acquire);
    }
}
