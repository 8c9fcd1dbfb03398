// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.awaitility.Awaitility.await;

import io.rtmlocks.Tags;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ids need not ascend. A request that is repeated at another node never fails as not applied (protocol.md §4). */
@Tag(Tags.SLOW)
class UnorderedRequestIdsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long HIGH = 1_000_000;

    @Test
    void retryWithHigherIdThanLoginWithoutLeader_outcomeIsUnknown() {
        try (RunningCluster cluster = RunningCluster.of(3, "cluster.shards", "1")) {
            TestClient alice = cluster.login(0, "alice");
            JsonObject acquire =
                    alice.lockRequest("acquireLock", "l", "create", true).put("id", HIGH);
            alice.callSuccessfully(acquire);
            alice.disconnect();
            TestClient resumed = cluster.connect(1);
            resumed.continueRequestIdsOf(alice);
            resumed.login("alice", alice.resumeToken);
            cluster.stop(0);
            cluster.stop(2);
            AtomicLong fresh = new AtomicLong(HIGH);
            await().atMost(TIMEOUT).until(() -> {
                JsonObject get = resumed.request("getLock", "channel", "c").put("id", fresh.incrementAndGet());
                return resumed.call(get).getInteger("errorCode") == -14009;
            });

            resumed.callRefused(-14002, acquire);
        }
    }
}
