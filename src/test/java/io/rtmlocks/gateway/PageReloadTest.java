// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Stopwatch;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.model.Times;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A page that leaves may say at its login how long the next one needs (protocol/sessions.md). */
class PageReloadTest {

    private static final int GOING_AWAY = 1001;
    private static final int PAGE_LEFT = 4001;
    private static final int MALFORMED = -10014;

    private final RunningNode node = RunningNode.withoutRateLimits("session.leaveGraceMs", "0");
    private final TestClient bob = node.login("bob");

    @AfterEach
    void stop() {
        node.close();
    }

    private TestClient owner(int reloadMs) {
        TestClient alice = node.connect();
        alice.callSuccessfully("login", "userId", "alice", "reloadMs", reloadMs);
        alice.callLock("acquireLock", "l", "create", true, "ttl", 10);
        return alice;
    }

    @Test
    void slowPageLeaves_itsLocksWaitForItLongerThanTheTtlButNotForEver() {
        Stopwatch stopwatch = new Stopwatch();
        owner(60_000).close(PAGE_LEFT);

        JsonObject lock = bob.awaitLock("l", view -> !view.getBoolean("ownerOnline"));
        assertThat(lock.getLong("expiresInMs"))
                .isBetween(Times.RELOAD_MILLIS_MAX - stopwatch.elapsedMillis(), Times.RELOAD_MILLIS_MAX + 1_000L);
    }

    @Test
    void timeOfThePageIsOver_itsLocksAreReleased() {
        TestClient alice = owner(100);
        bob.subscribe();

        alice.close(GOING_AWAY);

        assertThat(bob.lockEvent("RELEASED").getString("cause")).isEqualTo("LOGOUT");
    }

    @Test
    void illegalTime_isRefused() {
        TestClient alice = node.connect();

        alice.callRefused(MALFORMED, "login", "userId", "alice", "reloadMs", 60_001);
        alice.callRefused(MALFORMED, "login", "userId", "alice", "reloadMs", "1s");
        alice.callRefused(MALFORMED, "login", "userId", "alice", "reloadMs", -1);
        alice.callSuccessfully("login", "userId", "alice", "reloadMs", 0);
    }
}
