// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.auth.KeyPairs;
import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.harness.MetadataItems;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Login tokens: who may log in, and with which rights (protocol/tokens.md). */
class TokenLoginTest {

    private static final String SECRET = "a secret that is long enough to sign";

    /** Expired for longer than the leeway. */
    private static final int EXPIRED = -60;

    private final RunningNode node = RunningNode.withoutRateLimits("auth.mode", "jwt", "auth.hmacSecret", SECRET);

    @AfterEach
    void stop() {
        node.close();
    }

    private String token(String userId, int seconds, String... allow) {
        TokenBuilder builder = new TokenBuilder(userId, Instant.now().plusSeconds(seconds));
        return (allow.length == 0 ? builder : builder.allow(List.of(allow))).sign(TokenKey.ofSecret(SECRET));
    }

    private TestClient login(String userId, String token) {
        TestClient client = node.connect();
        client.loginReply = client.callSuccessfully("login", "userId", userId, "token", token);
        client.resumeToken = client.loginReply.getString("resumeToken");
        return client;
    }

    @Test
    void loginWithoutValidToken_isRefusedAndCloses4401() {
        Object[][] rows = {{-10005, null}, {-10005, "x"}, {-10005, token("bob", 60)}, {-10009, token("alice", EXPIRED)}
        };
        for (Object[] row : rows) {
            TestClient client = node.connect();
            JsonObject request = client.request("login", "userId", "alice");
            JsonObject reply =
                    client.callRefused((int) row[0], row[1] == null ? request : request.put("token", row[1]));
            assertThat(reply.getString("operation")).isEqualTo("RTMLoginOperation");
            assertThat(client.closeCode()).isEqualTo(4401);
        }
        login("alice", token("alice", 60)).awaitReplies();
    }

    @Test
    void tokenRenewedWithFewerRights_subscriptionsEndWithAnEvent() {
        TestClient alice = login("alice", token("alice", 60, "*=set,subscribe"));
        alice.subscribe();
        alice.callSuccessfully("subscribe", "channel", "d");
        alice.lockEvent("SNAPSHOT");

        alice.callSuccessfully("renewToken", "token", token("alice", 60, "*=set", "d=subscribe"));

        assertThat(alice.sessionEvent("SUBSCRIPTION_ENDED").getString("channel"))
                .isEqualTo("c");
        alice.callLock("setLock", "l");
        alice.awaitReplies();
        assertThat(alice.received()).as("events of the channel").isEmpty();
    }

    /** The shard or the renewal may be first. In both cases the client learns that it is not subscribed. */
    @Test
    void tokenRenewedWhileSubscribing_subscribeFailsOrEnds() {
        for (int i = 0; i < 20; i++) {
            TestClient alice = login("alice", token("alice", 60, "*=subscribe"));
            long subscribe = alice.send("subscribe", "channel", "c", "withLock", false);
            alice.callSuccessfully("renewToken", "token", token("alice", 60, "*=set"));
            if (alice.reply(subscribe).getInteger("errorCode") == 0) {
                alice.sessionEvent("SUBSCRIPTION_ENDED");
            }
            alice.awaitReplies();
            assertThat(alice.received()).isEmpty();
        }
    }

    @Test
    void tokenExpiresWithin30Seconds_clientIsWarnedAfterTheLoginReply() {
        TestClient alice = node.connect();
        alice.send("login", "userId", "alice", "token", token("alice", 20));
        assertThat(alice.nextFrame().getInteger("errorCode")).isZero();
        assertThat(alice.nextFrame().getString("type")).isEqualTo("TOKEN_WILL_EXPIRE");
    }

    @Test
    void renewedWithFewerRights_endsForbiddenWaitsAndSubscriptions() {
        TestClient bob = login("bob", token("bob", 600));
        bob.callLock("acquireLock", "l", "create", true);
        TestClient alice = login("alice", token("alice", 600));
        alice.subscribe();
        long acquireId = alice.sendLock("acquireLock", "l", "retry", true);
        alice.callSuccessfully("renewToken", "token", token("alice", 600, "*=release"));
        TestClient.assertRefused(-14010, alice.reply(acquireId));
        bob.callLock("releaseLock", "l");
        bob.callLock("removeLock", "l");
        alice.awaitReplies();
        assertThat(alice.received()).noneMatch(frame -> "REMOVED".equals(frame.getString("eventType")));
    }

    /** Held locks stay held: only revokeLock takes them away. */
    @Test
    void resumedWithFewerRights_endsForbiddenWaitsAndKeepsLocks() {
        TestClient bob = login("bob", token("bob", 600));
        bob.callLock("acquireLock", "l", "create", true);
        bob.callLock("acquireLock", "allowed", "create", true);
        TestClient alice = login("alice", token("alice", 600));
        alice.callLock("acquireLock", "hers", "create", true);
        long forbiddenId = alice.sendLock("acquireLock", "l", "retry", true);
        long allowedId = alice.sendLock("acquireLock", "allowed", "retry", true);
        bob.awaitLock("allowed", view -> view.getInteger("waiters") == 1);
        alice.disconnect();

        TestClient again = node.connect();
        again.continueRequestIdsOf(alice);
        JsonObject reply = again.callSuccessfully(
                "login",
                "userId",
                "alice",
                "token",
                token("alice", 600, "c/allowed=acquire"),
                "resumeToken",
                alice.resumeToken);

        assertThat(reply.getBoolean("resumed")).isTrue();
        assertThat(reply.getJsonArray("held").getJsonObject(0).getString("lockName"))
                .isEqualTo("hers");
        assertThat(reply.getJsonArray("waiting")).hasSize(1);
        TestClient.assertRefused(-14010, again.reply(forbiddenId));
        bob.awaitLock("l", view -> view.getInteger("waiters") == 0);
        assertThat(bob.lockView("hers").getString("owner")).isEqualTo("alice");
        bob.callLock("releaseLock", "allowed");
        assertThat(again.reply(allowedId).getInteger("errorCode")).isZero();
    }

    @Test
    void requestWithoutRight_isRefusedWith14010Or12020() {
        TestClient alice = login("alice", token("alice", 60, "c/mine=acquire,release"));
        for (String op : new String[] {"setLock", "revokeLock", "removeLock"}) {
            alice.callRefused(-14010, alice.lockRequest(op, "mine"));
        }
        alice.callRefused(-14010, alice.lockRequest("acquireLock", "other"));
        alice.callRefused(-14010, "getLock", "channel", "c");
        alice.callRefused(-14010, "subscribe", "channel", "c");
        alice.callRefused(-12020, "getChannelMetadata", "channel", "c");
        for (String op : new String[] {"set", "update", "remove"}) {
            alice.callRefused(-12020, op + "ChannelMetadata", "channel", "c", "data", MetadataItems.of("k", "v"));
        }
        alice.callSuccessfully("unsubscribe", "channel", "c");
        alice.awaitReplies();
    }

    /** A client without the right cannot tell from the reply whether the lock exists. */
    @Test
    void forbiddenRequest_doesNotRevealWhetherTheLockExists() {
        TestClient bob = login("bob", token("bob", 60));
        bob.callLock("acquireLock", "held", "create", true);
        bob.callLock("setLock", "free");
        TestClient alice = login("alice", token("alice", 60, "other=*"));
        for (String op :
                new String[] {"setLock", "acquireLock", "releaseLock", "revokeLock", "removeLock", "cancelAcquire"}) {
            assertThat(Stream.of("held", "free", "missing")
                            .map(name -> withoutIdAndTime(alice.callRefused(-14010, alice.lockRequest(op, name))))
                            .distinct())
                    .as(op)
                    .hasSize(1);
        }
        assertThat(Stream.of("c", "empty")
                        .map(channel ->
                                withoutIdAndTime(alice.callRefused(-12020, "getChannelMetadata", "channel", channel)))
                        .distinct())
                .hasSize(1);
    }

    private static JsonObject withoutIdAndTime(JsonObject reply) {
        reply.remove("id");
        reply.remove("timestamp");
        return reply;
    }

    /** … other parameters → right → existence. */
    @Test
    void invalidParameterWithoutRight_isRefusedAsInvalid() {
        TestClient alice = login("alice", token("alice", 60, "c/mine=acquire"));
        alice.callRefused(-10014, alice.lockRequest("setLock", "l", "ttl", "x"));
        alice.callRefused(-14005, alice.lockRequest("setLock", "_admin"));
        alice.callRefused(-14010, alice.lockRequest("releaseLock", "missing"));
        alice.callRefused(-14008, alice.lockRequest("acquireLock", "mine"));
        alice.callRefused(-14010, alice.lockRequest("acquireLock", "mine", "create", true));
    }

    /** The node reads changed keys without a restart. Logged-in clients stay. */
    @Test
    void keyFileChanges_newKeysApply(@TempDir Path directory) throws IOException {
        KeyPair previous = KeyPairs.of("ES256");
        KeyPair next = KeyPairs.of("ES256");
        Path file = Files.writeString(directory.resolve("keys.pem"), KeyPairs.pem(previous.getPublic()));
        try (RunningNode keyed =
                RunningNode.with("auth.mode", "jwt", "auth.algorithms", "ES256", "auth.keysFile", file.toString())) {
            TestClient alice = keyed.connect();
            alice.callSuccessfully("login", "userId", "alice", "token", signedToken(previous));
            keyed.connect().callRefused(-10005, "login", "userId", "alice", "token", signedToken(next));
            Files.writeString(file, KeyPairs.pem(next.getPublic()));
            await().atMost(20, SECONDS)
                    .untilAsserted(() ->
                            keyed.connect().callSuccessfully("login", "userId", "alice", "token", signedToken(next)));
            keyed.connect().callRefused(-10005, "login", "userId", "alice", "token", signedToken(previous));
            alice.awaitReplies();
        }
    }

    private static String signedToken(KeyPair pair) {
        return new TokenBuilder("alice", Instant.now().plusSeconds(60)).sign(TokenKey.of(null, pair.getPrivate()));
    }

    @Test
    void anonymousMode_ignoresTokens() {
        try (RunningNode open = RunningNode.with()) {
            open.connect().callSuccessfully("login", "userId", "alice", "token", "anything");
            open.login("bob").callSuccessfully("renewToken", "token", "anything");
        }
    }
}
