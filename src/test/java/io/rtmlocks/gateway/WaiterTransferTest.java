// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A session moves to another node while it waits. The reply comes there, also when the client does not repeat the request. */
class WaiterTransferTest {
    private static final String SECRET = "0123456789012345678901234567890123456789";

    private final SimulatedCluster cluster =
            SimulatedCluster.of(2, "auth.mode", "jwt", "auth.hmacSecret", SECRET, "cluster.shards", "2");

    @Test
    void waiterResumesElsewhere_isGrantedOrRefusedByItsNewRights() {
        TestClient alice = login(0, "alice", "*=*", null);
        for (String lock : List.of("l", "forbidden")) {
            alice.callLock("acquireLock", lock, "create", true);
        }
        TestClient bob = login(0, "bob", "*=*", null);
        long allowedId = bob.sendLock("acquireLock", "l", "retry", true);
        long forbiddenId = bob.sendLock("acquireLock", "forbidden", "retry", true);
        alice.awaitLock("forbidden", view -> view.getInteger("waiters") == 1);
        bob.disconnect();

        TestClient resumed = login(1, "bob", "c/l=acquire", bob);

        assertThat(resumed.loginReply.getBoolean("resumed")).isTrue();
        assertThat(resumed.loginReply.getJsonArray("waiting")).hasSize(1);
        TestClient.assertRefused(-14010, resumed.reply(forbiddenId));
        alice.awaitLock("forbidden", view -> view.getInteger("waiters") == 0);
        alice.callLock("releaseLock", "l");
        JsonObject grant = resumed.reply(allowedId);
        assertThat(grant.getInteger("errorCode")).isZero();
        assertThat(grant.getString("owner")).isEqualTo("bob");
    }

    /** WAITING events go on, though the second node has never seen the request. */
    @Test
    void waiterResumesElsewhereTwice_stillGetsItsPosition() {
        TestClient alice = login(0, "alice", "*=*", null);
        alice.callLock("acquireLock", "l", "create", true);
        TestClient first = login(0, "first", "*=*", null);
        first.sendLock("acquireLock", "l", "retry", true);
        alice.awaitLock("l", view -> view.getInteger("waiters") == 1);
        TestClient bob = login(0, "bob", "*=*", null);
        bob.sendLock("acquireLock", "l", "retry", true, "withPosition", true);
        assertThat(bob.sessionEvent("WAITING").getInteger("position")).isEqualTo(2);
        bob.disconnect();
        TestClient moved = login(1, "bob", "*=*", bob);
        moved.disconnect();
        TestClient again = login(1, "bob", "*=*", moved);

        first.callLock("cancelAcquire", "l");

        again.take("the first place", frame -> Integer.valueOf(1).equals(frame.getInteger("position")));
    }

    private TestClient login(int node, String user, String allow, @Nullable TestClient previous) {
        TestClient client = cluster.connect(node);
        String token = new TokenBuilder(user, Instant.now().plusSeconds(600))
                .allow(List.of(allow))
                .sign(TokenKey.ofSecret(SECRET));
        JsonObject request;
        if (previous == null) {
            request = client.request("login", "userId", user, "token", token);
        } else {
            client.continueRequestIdsOf(previous);
            request = client.request("login", "userId", user, "token", token, "resumeToken", previous.resumeToken);
        }
        client.loginReply = client.callSuccessfully(request);
        client.resumeToken = client.loginReply.getString("resumeToken");
        return client;
    }
}
