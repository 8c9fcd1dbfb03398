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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client is warned before its login token expires, and is disconnected unless it renews the token (protocol/tokens.md). */
class TokenExpiryTest {
    private static final String SECRET = "a secret that is long enough to sign";

    /** Expired by the machine's clock too. */
    private static final int EXPIRED = -3_600;

    /** Expired, but within the leeway of 5 s: valid for another 3 to 4 s. */
    private static final int EXPIRED_WITHIN_LEEWAY = -1;

    private final SimulatedCluster cluster = SimulatedCluster.of(
            1, "cluster.shards", "1", "auth.mode", "jwt", "auth.hmacSecret", SECRET, "session.heartbeatMs", "100");

    /** Tokens are verified against the machine's clock, which must not overtake the virtual one. */
    @BeforeEach
    void advanceVirtualClock() {
        cluster.runFor(60_000);
    }

    private String token(String userId, int seconds, String... allow) {
        Instant now = Instant.ofEpochMilli(cluster.connect(0).call("ping").getLong("timestamp"));
        TokenBuilder builder = new TokenBuilder(userId, now.plusSeconds(seconds));
        return (allow.length == 0 ? builder : builder.allow(List.of(allow))).sign(TokenKey.ofSecret(SECRET));
    }

    private TestClient login(String userId, String token) {
        TestClient client = cluster.connect(0);
        client.loginReply = client.callSuccessfully("login", "userId", userId, "token", token);
        client.resumeToken = client.loginReply.getString("resumeToken");
        return client;
    }

    /** The session keeps its locks, and can be resumed with a new token. */
    @Test
    void tokenExpires_closes4401AndANewOneResumes() {
        TestClient alice = login("alice", token("alice", EXPIRED_WITHIN_LEEWAY));
        alice.callLock("acquireLock", "l", "create", true);
        assertThat(alice.closeCode()).isEqualTo(4401);
        TestClient unproven = cluster.connect(0);
        unproven.callRefused(-10005, "login", "userId", "alice", "resumeToken", alice.resumeToken);
        TestClient resumed = cluster.connect(0);
        JsonObject reply = resumed.callSuccessfully(
                "login", "userId", "alice", "token", token("alice", 60), "resumeToken", alice.resumeToken);
        assertThat(reply.getJsonArray("held")).hasSize(1);
    }

    @Test
    void tokenRenewed_itsExpiryAndRightsApply() {
        TestClient alice = login("alice", token("alice", EXPIRED_WITHIN_LEEWAY, "*=get"));
        alice.callRefused(-14010, alice.lockRequest("setLock", "l"));
        alice.callRefused(-10005, "renewToken");
        alice.callRefused(-10005, "renewToken", "token", token("bob", 60));
        alice.callRefused(-10009, "renewToken", "token", token("alice", EXPIRED));
        alice.callRefused(-14010, alice.lockRequest("setLock", "l"));
        alice.callSuccessfully("renewToken", "token", token("alice", 60, "*=set"));
        alice.callLock("setLock", "l");
        alice.callRefused(-14010, "getLock", "channel", "c");
        alice.awaitHeartbeat(45);
        alice.awaitReplies();
    }

    @Test
    void tokenExpiresSoon_clientIsWarned30SecondsBefore() {
        TestClient alice = login("alice", token("alice", 28));
        JsonObject event = alice.sessionEvent("TOKEN_WILL_EXPIRE");
        long leftAtLogin = event.getLong("expiresAt") - alice.loginReply.getLong("timestamp");
        long leftWhenSaid = event.getLong("expiresAt") - event.getLong("timestamp");
        assertThat(leftAtLogin).isGreaterThan(30_000);
        assertThat(leftWhenSaid).isLessThanOrEqualTo(30_000);
    }

    /** A client that answers each warning with a short token must not get the next one at once. */
    @Test
    void renewedWithShortToken_clientIsWarnedHalfway() {
        TestClient alice = login("alice", token("alice", 600));
        long renewed =
                alice.callSuccessfully("renewToken", "token", token("alice", 3)).getLong("timestamp");
        JsonObject event = alice.sessionEvent("TOKEN_WILL_EXPIRE");
        long expiresAt = event.getLong("expiresAt");
        assertThat(expiresAt - event.getLong("timestamp")).isLessThanOrEqualTo((expiresAt - renewed) / 2 + 1);
    }

    @Test
    void tokenNotRenewed_connectionClosesAndSessionIsOffline() {
        TestClient bob = login("bob", token("bob", 600));
        TestClient alice = login("alice", token("alice", EXPIRED_WITHIN_LEEWAY));
        alice.sessionEvent("TOKEN_WILL_EXPIRE");
        alice.callLock("acquireLock", "l", "create", true);
        alice.callSuccessfully("renewToken", "token", token("alice", EXPIRED_WITHIN_LEEWAY));
        assertThat(alice.closeCode()).isEqualTo(4401);
        bob.awaitLock("l", view -> !view.getBoolean("ownerOnline"));
        assertThat(bob.lockView("l").getString("owner")).as("its ttl runs").isEqualTo("alice");
    }

    @Test
    void renewalRefused_expiryStays() {
        TestClient alice = login("alice", token("alice", EXPIRED_WITHIN_LEEWAY));
        alice.callRefused(-10005, "renewToken", "token", "x");
        assertThat(alice.closeCode()).isEqualTo(4401);
    }
}
