// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client's login token stops covering a channel of a real node, and later covers it again. */
class FormerMemberTest {
    private static final String SECRET = "the secret of the nodes and of the app";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static String token(String userId, int seconds, String rights) {
        return new TokenBuilder(userId, Instant.now().plusSeconds(seconds))
                .allow(List.of(rights))
                .sign(TokenKey.ofSecret(SECRET));
    }

    @Test
    @Tag(Tags.SLOW)
    void formerMember_savesAndReleases_andHearsEventsAgainWhenItsRightReturns() throws Exception {
        AtomicReference<String> rights = new AtomicReference<>("project=*");
        List<String> heard = new CopyOnWriteArrayList<>();
        try (RunningNode node = RunningNode.with("auth.mode", "jwt", "auth.hmacSecret", SECRET);
                LocksClient bob =
                        LocksClient.connect("ws://127.0.0.1:" + node.port(), "bob", token("bob", 600, "*=*") + '\n');
                LocksClient alice = LocksClient.builder("ws://127.0.0.1:" + node.port(), "alice")
                        .tokenSupplier(() -> token("alice", 8, rights.get()))
                        .connect()) {
            Grant grant = alice.acquire("project", "plan", AcquireOptions.CREATE.ttl(Duration.ofSeconds(300)));
            alice.subscribe("project", event -> heard.add(event.text("type") + event.text("eventType")));
            CompletableFuture<Grant> next = bob.acquireAsync("project", "plan", AcquireOptions.CREATE);

            rights.set("home=*");
            await().atMost(PATIENCE).until(() -> heard.contains("SUBSCRIPTION_ENDED"));
            assertThatThrownBy(() -> alice.storage("project").write(Map.of("draft", "unguarded")))
                    .isInstanceOf(LocksException.class);
            alice.storage("project").write(Map.of("draft", "last"), grant);
            grant.close();

            assertThat(next.get(PATIENCE.toSeconds(), TimeUnit.SECONDS).token()).isGreaterThan(grant.token());
            assertThat(bob.storage("project").read()).containsEntry("draft", "last");

            heard.clear();
            rights.set("project=*");
            await().atMost(PATIENCE).until(() -> heard.contains("SNAPSHOT"));
        }
    }
}
