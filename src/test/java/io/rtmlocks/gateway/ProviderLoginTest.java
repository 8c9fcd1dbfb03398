// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.auth.FakeProvider;
import io.rtmlocks.auth.KeyPairs;
import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.gateway.api.ApiClient;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.OwnThread;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.node.ops.Scrape;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node takes the keys of {@code auth.keysUrl} while its clients wait. A fetch can time out on a busy machine, so the tests retry. */
@Tag(Tags.SLOW)
class ProviderLoginTest {
    private static final int UNAVAILABLE = -14009;
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final KeyPair PAIR = KeyPairs.of("EdDSA");

    @AutoClose
    private final FakeProvider provider;

    @AutoClose
    private final RunningNode node;

    private int keyCount;

    ProviderLoginTest() throws IOException {
        provider = new FakeProvider();
        provider.respond(200, keySet("old"));
        node = start("management.port", "0");
    }

    private RunningNode start(String setting, String value) {
        return RunningNode.withoutRateLimits(
                setting,
                value,
                "auth.mode",
                "jwt",
                "auth.algorithms",
                "EdDSA",
                "auth.keysUrl",
                provider.url().toString(),
                "auth.issuer",
                "us,partner",
                "limits.sessionsPerUser",
                "2",
                "auth.defaultAllow",
                "c=get",
                "session.loginWithinMs",
                "60000");
    }

    @Test
    void login_isToldToTryAgainWhileTheProviderIsDownAndThenWaitsForItsKey() {
        provider.respond(503, "");
        TestClient early = node.connect();
        JsonObject refusal =
                early.callRefused(UNAVAILABLE, "login", "userId", "alice", "token", token().sign(key("a")));
        assertThat(refusal.getBoolean("retryable")).isTrue();
        assertThat(early.closeCode()).isEqualTo(1013);

        provider.respond(200, keySet("a"));
        TestClient alice = login("a");

        alice.callSuccessfully("getLock", "channel", "c");
        alice.callRefused(-14010, alice.lockRequest("setLock", "l"));
    }

    @Test
    void nodeThatStartsWhileTheProviderIsDown_isNotReadyUntilItHasTheKeys() {
        provider.respond(503, "");
        String port = String.valueOf(FreePorts.some(1).get(0));
        CompletableFuture<RunningNode> starting = OwnThread.supply(() -> start("management.port", port));

        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> Scrape.of(Integer.parseInt(port)).value("rtm_condition{condition=\"no_keys\"}") == 1);
        assertThat(starting).isNotDone();

        provider.respond(200, keySet("a"));
        starting.join().close();
    }

    @Test
    void renewalThatWaitsForItsKey_holdsNothingUpAndDoesNotUndoALaterOne() {
        provider.respond(200, keySet("a"));
        TestClient alice = login("a");

        await().atMost(LIMIT).pollInSameThread().until(() -> {
            String newKey = "new " + ++keyCount;
            CompletableFuture<Boolean> gate = new CompletableFuture<>();
            provider.respondAfter(gate, 200, keySet("a", newKey));
            long waiting = alice.send("renewToken", "token", token().sign(key(newKey)));
            alice.callSuccessfully(
                    "renewToken", "token", token().allow(List.of("c=set")).sign(key("a")));
            gate.complete(true);
            return isAccepted(alice.reply(waiting));
        });

        alice.callLock("setLock", "l");
    }

    @Test
    void sameSubFromAnotherIssuer_isAnotherUser() {
        TokenBuilder ours = token().allow(List.of("*=*"));
        String partner = token().issuer("partner").allow(List.of("c=*")).sign(key("old"));
        TestClient alice = login("old");
        String lease = new ApiClient(node.port(), ours.sign(key("old")))
                .post("channels/c/leases", JsonObject.of("lockName", "l", "create", true, "seconds", 900))
                .location();

        new ApiClient(node.port(), partner).send("DELETE", lease, null).expect(403);
        alice.callRefused(-10005, "renewToken", "token", partner);
        for (String claimed : List.of("alice", "partner#alice")) {
            TestClient namesake = node.connect();
            assertThat(namesake.callSuccessfully("login", "userId", claimed, "token", partner)
                            .getString("userId"))
                    .isEqualTo("partner#alice");
            namesake.callSuccessfully("renewToken", "token", partner);
        }
        node.connect().callRefused(-10021, "login", "userId", "alice", "token", partner);
    }

    private TestClient login(String keyId) {
        TestClient[] client = new TestClient[1];
        await().atMost(LIMIT).pollInSameThread().until(() -> {
            client[0] = node.connect();
            return isAccepted(client[0].call("login", "userId", "alice", "token", token().sign(key(keyId))));
        });
        return client[0];
    }

    private static boolean isAccepted(JsonObject reply) {
        assertThat(reply.getInteger("errorCode")).as(reply.encode()).isIn(0, UNAVAILABLE);
        return reply.getInteger("errorCode") == 0;
    }

    private static TokenBuilder token() {
        return new TokenBuilder("alice", Instant.now().plusSeconds(3_600)).issuer("us");
    }

    private static TokenKey key(String keyId) {
        return TokenKey.of(keyId, PAIR.getPrivate());
    }

    private static String keySet(String... keyIds) {
        return KeyPairs.keySet(
                Stream.of(keyIds).map(id -> KeyPairs.jwk(id, PAIR.getPublic())).toArray(JsonObject[]::new));
    }
}
