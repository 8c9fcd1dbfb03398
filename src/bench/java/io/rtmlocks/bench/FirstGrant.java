// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.LocksClient;
import java.util.Map;

/** From the moment at which a new node is ready until its first client has logged in and has a lock. */
record FirstGrant(String name) implements FreshServersWorkload {

    @Override
    public Map<Measure, Double> measure(BenchmarkEnvironment stage, Servers servers) throws Exception {
        String url = "ws://127.0.0.1:" + servers.endpoints().get(0).port() + "/rtm";
        long startNanos = System.nanoTime();
        try (LocksClient client = LocksClient.connect(url, "first", null)) {
            var unused = client.acquire("channel", "lock", AcquireOptions.CREATE);
            return Map.of(Measure.READY_MILLIS, (System.nanoTime() - startNanos) / 1e6);
        }
    }
}
