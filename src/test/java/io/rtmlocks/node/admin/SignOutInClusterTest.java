// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import static io.rtmlocks.node.admin.SignOutApiTest.SECRET;
import static io.rtmlocks.node.admin.SignOutApiTest.signed;
import static io.rtmlocks.node.admin.SignOutApiTest.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.sim.scripted.SimulatedCluster;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A sign-out at one node holds at all others, also at one that starts later without any state. */
class SignOutInClusterTest {

    private static final int JOIN_MILLIS = 3_000;
    private static final int LOGIN_INTERVAL_MILLIS = 100;

    private final String oldToken =
            signed(token("mallory", 600).claim("iat", Instant.now().getEpochSecond()));
    private final SimulatedCluster cluster =
            SimulatedCluster.of(3, "auth.mode", "jwt", "auth.hmacSecret", SECRET, "cluster.shards", "2");

    @Test
    void signOut_holdsAtEveryNode() {
        TestClient mallory = cluster.connect(1);
        mallory.callSuccessfully("login", "userId", "mallory", "token", oldToken);
        mallory.callLock("acquireLock", "seat", "create", true, "keepSeconds", 900);
        JsonObject user = cluster.admin(0, HttpMethod.GET, "users/mallory").getJsonObject("user");
        assertThat(user.getMap()).containsEntry("sessions", 1).containsEntry("locks", 1);

        cluster.admin(0, HttpMethod.POST, "users/mallory/sign-out");

        assertThat(mallory.closeCode()).isEqualTo(1000);
        JsonObject seat =
                cluster.admin(0, HttpMethod.GET, "locks/MESSAGE/c/seat").getJsonObject("lock");
        assertThat(seat.getString("owner")).isEmpty();
        for (int node = 0; node < 3; node++) {
            assertThat(login(node).getString("reason")).contains("signed out");
        }
        cluster.stop(2);
        cluster.launch(2);
        List<TestClient> early = new ArrayList<>();
        for (int millis = 0; millis < JOIN_MILLIS; millis += LOGIN_INTERVAL_MILLIS) {
            TestClient client = cluster.connect(2);
            client.send("login", "userId", "mallory", "token", oldToken);
            early.add(client);
            cluster.runFor(LOGIN_INTERVAL_MILLIS);
        }
        assertThat(early)
                .allSatisfy(client -> assertThat(client.reply(1).getString("reason"))
                        .containsAnyOf("has not reached the cluster", "signed out"));
        assertThat(login(2).getString("reason")).contains("signed out");
    }

    /** A node that has just been cut off does not know yet that it has no quorum. */
    @ParameterizedTest
    @CsvSource({"0, 504, not in force", "20000, 503, nothing was changed"})
    void banWithoutAQuorum_failsAndIsNotListed(int outageMillis, int status, String error) {
        cluster.isolate(0, 60_000);
        cluster.runFor(outageMillis);

        JsonObject reply = cluster.tryAdmin(0, "users/mallory/sign-out", JsonObject.of("banSeconds", 600));

        assertThat(reply.getInteger("httpStatus")).as(reply.encode()).isEqualTo(status);
        assertThat(reply.getString("error")).contains(error);
        assertThat(cluster.admin(0, HttpMethod.GET, "blocks").getJsonArray("blocks"))
                .isEmpty();
    }

    private JsonObject login(int node) {
        return cluster.connect(node).call("login", "userId", "mallory", "token", oldToken);
    }
}
