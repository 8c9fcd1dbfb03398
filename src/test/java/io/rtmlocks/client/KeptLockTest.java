// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.auth.TokenBuilder;
import io.rtmlocks.auth.TokenKey;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Stopwatch;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What a lock is worth beyond its client, and how many of them the login token of a user allows. */
class KeptLockTest {
    private static final String SECRET = "the secret of the nodes and of the app";
    /** Longer than a test may run. */
    private static final Duration TEN_MINUTES = Duration.ofMinutes(10);

    private static RunningNode node;

    @BeforeAll
    static void startNode() {
        node = RunningNode.with("auth.mode", "jwt", "auth.hmacSecret", SECRET);
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    private static LocksClient connect(String userId, String... atMost) {
        TokenBuilder token = new TokenBuilder(userId, Instant.now().plus(TEN_MINUTES));
        if (atMost.length > 0) {
            token.atMost(List.of(atMost));
        }
        return LocksClient.connect("ws://127.0.0.1:" + node.port(), userId, token.sign(TokenKey.ofSecret(SECRET)));
    }

    /** Does not wait. */
    private static Grant acquire(LocksClient client, String channel, String lock, AcquireOptions options) {
        return client.tryAcquireAsync(channel, lock, options).join();
    }

    private static void assertRefused(LocksClient client, String channel, String lock, String reason) {
        assertThatThrownBy(() -> acquire(client, channel, lock, AcquireOptions.CREATE))
                .hasCauseInstanceOf(LocksException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void lockOfAClosedClient_goesToTheNextClientOfTheUser() {
        long firstToken;
        Stopwatch stopwatch = new Stopwatch();
        try (LocksClient alice = connect("alice")) {
            Grant grant = acquire(alice, "kept", "seat", AcquireOptions.CREATE.keep(TEN_MINUTES));
            firstToken = grant.token();
            assertKeptSince(stopwatch, grant);
        }
        try (LocksClient bob = connect("bob");
                LocksClient alice = connect("alice")) {
            assertRefused(bob, "kept", "seat", "the lock is kept for 'alice'");

            Grant grant = acquire(alice, "kept", "seat", AcquireOptions.CREATE);

            assertThat(grant.token()).isGreaterThan(firstToken);
            assertKeptSince(stopwatch, grant);
            grant.close();
            acquire(bob, "kept", "seat", AcquireOptions.CREATE);
        }
    }

    @Test
    void commit_writesAndEndsAKeptLock_onlyForItsOwner() {
        try (LocksClient alice = connect("alice");
                LocksClient bob = connect("bob")) {
            Grant first = acquire(alice, "sale", "seat", AcquireOptions.CREATE.keep(TEN_MINUTES));
            first.commit(Map.of("seen", "alice"));
            Grant second = acquire(bob, "sale", "seat", AcquireOptions.CREATE);

            assertThatThrownBy(() -> first.commit(Map.of("seen", "again"))).isInstanceOf(LocksException.class);
            second.commitAndRemove(Map.of("sold", "bob"));

            assertThat(alice.storage("sale").read()).isEqualTo(Map.of("seen", "alice", "sold", "bob"));
        }
    }

    @Test
    void lockReleasedBeforeItsShortestHold_isFreeForNobody() {
        try (LocksClient alice = connect("alice");
                LocksClient bob = connect("bob")) {
            acquire(alice, "jobs", "backup", AcquireOptions.CREATE.minHold(TEN_MINUTES))
                    .close();

            assertRefused(bob, "jobs", "backup", "minimum hold time has not passed");
            assertRefused(alice, "jobs", "backup", "minimum hold time has not passed");
        }
    }

    @Test
    void loginToken_limitsTheLocksOfAllClientsOfTheUser() {
        try (LocksClient phone = connect("alice", "hall*=2", "*=3");
                LocksClient laptop = connect("alice", "hall*=2", "*=3")) {
            Grant first = acquire(phone, "hall-1", "seat-1", AcquireOptions.CREATE);
            acquire(laptop, "hall-1", "seat-2", AcquireOptions.CREATE);

            assertRefused(phone, "hall-1", "seat-3", "your login token allows 2 locks in this channel at a time");
            acquire(phone, "hall-2", "seat-3", AcquireOptions.CREATE);
            first.close();
            acquire(laptop, "hall-1", "seat-3", AcquireOptions.CREATE);
        }
    }

    /** The client deducts a margin for clock drift, and the time that has passed. */
    private static void assertKeptSince(Stopwatch stopwatch, Grant grant) {
        Duration margin = TEN_MINUTES.dividedBy(20);
        assertThat(grant.keptFor())
                .isBetween(TEN_MINUTES.minus(margin).minusMillis(stopwatch.elapsedMillis()), TEN_MINUTES);
    }
}
