// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A request has one reply, and replies to the requests of one channel come in the order of the requests. */
class ReplyOrderTest {
    private static final int REQUESTS = 50;

    @Test
    void repliesOfOneChannel_comeInTheOrderOfTheRequests() {
        try (RunningNode node = RunningNode.withoutRateLimits()) {
            TestClient client = node.login("alice");
            List<Long> sent = new ArrayList<>();
            for (int i = 0; i < REQUESTS; i++) {
                sent.add(
                        i % 2 == 0
                                ? client.sendLock("acquireLock", "l" + i, "create", true)
                                : client.send("getLock", "channel", "c"));
            }
            for (long id : sent) {
                assertThat(client.nextFrame().getLong("id")).isEqualTo(id);
            }
        }
    }
}
