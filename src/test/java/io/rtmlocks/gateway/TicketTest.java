// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The owner of a lock gets a ticket, and anybody gets the key that verifies it (protocol/tokens.md). */
class TicketTest {
    private static final int NOT_OWNER = -12008;
    private static final int NO_TICKET = -14001;

    private static HttpResponse<String> keys(RunningNode node) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + node.port() + "/.well-known/jwks.json");
        return HttpClient.newHttpClient().send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
    }

    private static JsonObject part(JsonObject reply, int index) {
        String part = reply.getString("ticket").split("\\.")[index];
        return new JsonObject(new String(Base64.getUrlDecoder().decode(part), StandardCharsets.UTF_8));
    }

    @Test
    void owner_getsATicket_withAPublishedKey() throws Exception {
        try (RunningNode node = RunningNode.with()) {
            TestClient alice = node.login("alice");
            JsonObject grant = alice.callLock("acquireLock", "l", "create", true, "ttl", 30);

            JsonObject reply = alice.callLock("getTicket", "l", "fencingToken", grant.getLong("fencingToken"));

            assertThat(part(reply, 1).getString("sub")).isEqualTo("alice");
            assertThat(part(reply, 1).getLong("fencingToken")).isEqualTo(grant.getLong("fencingToken"));
            HttpResponse<String> keys = keys(node);
            assertThat(keys.headers().firstValue("access-control-allow-origin")).hasValue("*");
            assertThat(keys.headers().firstValue("content-type")).hasValue("application/json");
            JsonObject key = new JsonObject(keys.body()).getJsonArray("keys").getJsonObject(0);
            assertThat(key.getString("kid")).isEqualTo(part(reply, 0).getString("kid"));
        }
    }

    @Test
    void requestAfterAnAcquire_waitsForItsOutcome() {
        try (RunningNode node = RunningNode.with()) {
            TestClient alice = node.login("alice");
            TestClient bob = node.login("bob");
            alice.sendLock("acquireLock", "l", "create", true);
            alice.callLock("getTicket", "l", "afterAcquire", true);

            bob.sendLock("acquireLock", "l", "retry", true);
            long cancelled = bob.sendLock("getTicket", "l", "afterAcquire", true);
            bob.callLock("cancelAcquire", "l");
            assertThat(bob.reply(cancelled).getInteger("errorCode")).isEqualTo(NOT_OWNER);

            long acquire = bob.sendLock("acquireLock", "l", "retry", true);
            long replaced = bob.sendLock("getTicket", "l", "afterAcquire", true);
            long ticket = bob.sendLock("getTicket", "l", "afterAcquire", true);
            assertThat(bob.reply(replaced).getInteger("errorCode")).isEqualTo(NOT_OWNER);
            alice.callLock("releaseLock", "l");
            assertThat(part(bob.reply(ticket), 1).getLong("fencingToken"))
                    .isEqualTo(bob.reply(acquire).getLong("fencingToken"));
        }
    }

    @Test
    void sessionThatMayLoseTheLock_getsNoTicket() {
        try (RunningNode node = RunningNode.with()) {
            TestClient alice = node.login("alice");
            long token = alice.callLock("acquireLock", "l", "create", true).getLong("fencingToken");
            TestClient otherTab = node.login("alice");

            otherTab.callRefused(NOT_OWNER, otherTab.lockRequest("getTicket", "l", "fencingToken", token));
            alice.callRefused(NOT_OWNER, alice.lockRequest("getTicket", "l", "fencingToken", token + 1));
            alice.subscribe();
            alice.callSuccessfully("unsubscribe", "channel", "c");
            alice.callRefused(NO_TICKET, alice.lockRequest("getTicket", "l"));
            alice.subscribe();
            alice.callLock("getTicket", "l");
            alice.callLock("releaseLock", "l");
            alice.callRefused(NOT_OWNER, alice.lockRequest("getTicket", "l"));
        }
    }

    @Test
    void restartedNode_hasTheSameKey(@TempDir Path folder) throws Exception {
        String before;
        try (RunningNode node = RunningNode.with("data.dir", folder.toString())) {
            before = keys(node).body();
        }
        try (RunningNode node = RunningNode.with("data.dir", folder.toString())) {
            assertThat(keys(node).body()).isEqualTo(before).contains("P-256");
        }
    }
}
