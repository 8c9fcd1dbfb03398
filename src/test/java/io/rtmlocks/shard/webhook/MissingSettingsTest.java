// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start without the settings of the journal and its webhook deletes nothing. */
class MissingSettingsTest {

    @TempDir
    private Path folder;

    private RunningNode start(String... settings) {
        Stream<String> common = Stream.of("data.dir", folder.toString(), "cluster.shards", "1");
        return RunningNode.with(Stream.concat(common, Stream.of(settings)).toArray(String[]::new));
    }

    private RunningNode startWithWebhook(Receiver receiver) {
        return start(
                "journal.channels",
                "c",
                "webhooks.shop.url",
                receiver.url(),
                "webhooks.shop.secret",
                Receiver.secret('a'));
    }

    private static void hold(RunningNode node, String lockName) {
        TestClient client = node.login("alice");
        client.callLock("acquireLock", lockName, "create", true);
        client.callLock("releaseLock", lockName);
    }

    private static JsonObject journalOf(RunningNode node) {
        return new ApiClient(node.port(), null)
                .get("channels/c/journal")
                .expect(200)
                .json();
    }

    private static List<String> locksIn(Stream<JsonObject> events) {
        return events.filter(event -> event.getString("type").equals("hold.ended"))
                .map(event -> event.getJsonObject("data").getString("lockName"))
                .toList();
    }

    @Test
    void journalAndBacklog_outlastAStartWithoutTheirSettings() {
        try (Receiver refusing = new Receiver();
                RunningNode node = startWithWebhook(refusing)) {
            refusing.refuseBodiesWith("hold.");
            hold(node, "recorded");
        }

        try (RunningNode node = start()) {
            await("the end of the recording").until(() -> journalOf(node).containsKey("recordedUntil"));
            hold(node, "unrecorded");
            assertThat(locksIn(journalOf(node).getJsonArray("events").stream().map(JsonObject.class::cast)))
                    .containsExactly("recorded");
        }

        try (Receiver receiver = new Receiver();
                RunningNode node = startWithWebhook(receiver)) {
            await("the backlog")
                    .until(
                            () -> locksIn(receiver.requests().stream().map(Receiver.Request::event)),
                            List.of("recorded")::equals);
            assertThat(journalOf(node).containsKey("recordedUntil")).isFalse();
        }
    }
}
