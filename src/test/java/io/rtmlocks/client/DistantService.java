// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import io.rtmlocks.harness.NetworkLine;
import io.rtmlocks.harness.RunningNode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A node whose replies take 150 ms, and its clients. */
public final class DistantService implements AutoCloseable {
    private static final long ROUND_TRIP_MILLIS = 150;

    private final RunningNode node = RunningNode.withoutRateLimits("lock.ttlDefaultSeconds", "300");
    private final NetworkLine line = NetworkLine.open(node.vertx(), node.port(), ROUND_TRIP_MILLIS);
    private final List<LocksClient> clients = new ArrayList<>();

    public String url() {
        return "ws://127.0.0.1:" + line.port();
    }

    public LocksClient connect() {
        LocksClient client = LocksClient.connect(url(), "app", null);
        clients.add(client);
        return client;
    }

    @Override
    public void close() {
        clients.stream().map(LocksClient::closeAsync).toList().forEach(CompletableFuture::join);
        node.close();
    }
}
