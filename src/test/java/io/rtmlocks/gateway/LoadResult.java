// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.ConfigKey;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.awaitility.Awaitility;

/**
 * What a client got that reached a limit.
 *
 * @param served the number of requests that succeeded
 * @param refusals the different refusals: an error code with its cause, an HTTP status, or the end of the connection
 * @param end how the connection ended, {@link #CONNECTED} when it did not
 */
record LoadResult(int served, Set<String> refusals, String end) {

    static final String CONNECTED = "stays";

    /** Requests that a client sends without waiting for replies. */
    static final class Burst {
        private final TestClient client;
        private final Set<Long> ids = new HashSet<>();
        private long lastId;

        Burst(TestClient client) {
            this.client = client;
        }

        TestClient client() {
            return client;
        }

        void send(JsonObject request) {
            ids.add(client.send(request));
        }

        /**
         * Sends a request whose reply comes after all refusals of the others.
         *
         * @param op an operation without limits that is decided where the others are, in the gateway or the shard
         */
        void sendLast(String op) {
            lastId = client.send(op, "channel", "c");
        }

        private boolean hasReply() {
            return client.isClosed() || client.received().stream().anyMatch(frame -> hasId(lastId, frame));
        }

        private static boolean hasId(long id, JsonObject frame) {
            return Long.valueOf(id).equals(frame.getLong("id"));
        }
    }

    /** Waits for the last reply of each burst, or the end of its connection. */
    static LoadResult awaitResult(Burst... bursts) {
        Awaitility.await().until(() -> Arrays.stream(bursts).allMatch(Burst::hasReply));
        Set<String> refusals = new TreeSet<>();
        int served = 0;
        String end = CONNECTED;
        for (Burst burst : bursts) {
            List<JsonObject> refused = burst.client.received().stream()
                    .filter(frame -> burst.ids.contains(frame.getLong("id")) && frame.getInteger("errorCode") != 0)
                    .toList();
            refused.forEach(frame -> refusals.add(describe(frame)));
            served += burst.ids.size() - refused.size();
            end = burst.client.isClosed() ? "close " + burst.client.closeCode() : end;
        }
        return new LoadResult(served, refusals, end);
    }

    private static String describe(JsonObject refusal) {
        assertThat(ConfigKey.values())
                .as("a refusal names its setting: %s", refusal)
                .anyMatch(key -> refusal.getString("reason").contains(key.path()));
        String cause = refusal.getJsonObject("detail", new JsonObject()).getString("cause", "");
        return (refusal.getInteger("errorCode") + " " + cause).strip();
    }
}
