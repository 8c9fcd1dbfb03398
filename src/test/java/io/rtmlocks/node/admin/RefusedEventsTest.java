// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.cli.Commands;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.shard.webhook.Receiver;
import io.vertx.core.json.JsonObject;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An operator finds the event that a receiver keeps refusing, skips it, and resends it once the receiver is mended. */
class RefusedEventsTest {

    private final Receiver receiver = new Receiver();
    private final RunningNode node = RunningNode.withoutRateLimits(
            "cluster.shards", "2",
            "webhooks.shop.url", receiver.url(),
            "webhooks.shop.secret", Receiver.secret('a'),
            "webhooks.shop.channels", "c",
            "webhooks.shop.events", "hold.ended");
    private final AdminClient operator = new AdminClient(node.node().managementPort());

    @AfterEach
    void close() {
        node.close();
        receiver.close();
    }

    @Test
    void refusedEvent_isListedSkippedAndResent() {
        awaitRequestWith("journal.started");
        receiver.refuseBodiesWith("broken");
        TestClient alice = node.login("alice");
        for (String seat : List.of("broken", "behind")) {
            alice.callLock("acquireLock", seat, "create", true);
            alice.callLock("releaseLock", seat);
        }
        JsonObject refused = Awaitility.await()
                .until(() -> operator.get("webhooks/refused").getJsonArray("events"), events -> !events.isEmpty())
                .getJsonObject(0);
        String id = refused.getString("id");

        assertThat(run(0, "refused").lines())
                .last()
                .asString()
                .matches("shop +" + id + " .* hold.ended +c +broken +\\d+ +1 +.*400.*");
        assertThat(run(1, "resend shop " + id)).contains("400");
        assertThat(run(0, "skip shop " + id)).contains("resend shop " + id);
        awaitRequestWith("behind");
        awaitRequestWith("journal.gap");
        assertThat(run(0, "refused")).contains("No refused events");
        assertThat(run(1, "skip shop " + id)).contains("delivered or skipped");
        assertThat(run(1, "skip shop " + id + "0")).contains("no event with this id");
        assertThat(run(1, "skip shop 17")).contains("msg_");

        receiver.refuseBodiesWith("nothing");
        assertThat(operator.post("webhooks/shop/events/" + id + "/resend", new JsonObject())
                        .getString("id"))
                .isEqualTo(id);
        assertThat(receiver.requests())
                .last()
                .extracting(Receiver.Request::event)
                .isEqualTo(refused.getJsonObject("event"));
    }

    private void awaitRequestWith(String text) {
        Awaitility.await()
                .until(() -> receiver.requests().stream()
                        .anyMatch(each -> each.body().contains(text)));
    }

    /** @return the output of a {@code webhooks} command */
    private String run(int expectedStatus, String command) {
        List<String> arguments = new ArrayList<>(List.of(("webhooks " + command).split(" ")));
        arguments.add("--url=http://127.0.0.1:" + node.node().managementPort());
        StringWriter text = new StringWriter();
        int status = Commands.run(text, text, arguments.toArray(String[]::new));
        assertThat(status).as(text.toString()).isEqualTo(expectedStatus);
        return text.toString();
    }
}
