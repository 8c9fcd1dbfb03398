// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.json.JsonObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What owners and waiters of a lock tell each other. */
class HandOverTest {

    private final RunningNode node = RunningNode.withoutRateLimits();

    @AfterEach
    void stop() {
        node.close();
    }

    private static JsonObject awaitWanted(TestClient owner, int waiters) {
        JsonObject event = owner.sessionEvent("LOCK_WANTED");
        while (event.getInteger("waiters") != waiters) {
            event = owner.sessionEvent("LOCK_WANTED");
        }
        return event;
    }

    @Test
    void waiterAsks_ownerIsToldAndHandsTheLockOver() {
        TestClient alice = node.login("alice");
        long token = alice.callLock("acquireLock", "l", "create", true, "withWaiters", true)
                .getLong("fencingToken");
        TestClient bob = node.login("bob");
        bob.queueFor("l");
        TestClient carol = node.login("carol");
        long carolsWait = carol.queueFor("l");
        carol.callLock("askForLock", "l", "message", "may I? \u202e<b>");

        JsonObject wanted = awaitWanted(alice, 2);
        while (!wanted.encode().contains("may I?")) {
            wanted = awaitWanted(alice, 2);
        }
        assertThat(wanted.getLong("fencingToken")).isEqualTo(token);
        assertThat(wanted.getString("next")).isEqualTo("bob");
        assertThat(wanted.getJsonArray("queue").getJsonObject(1).getString("message"))
                .isEqualTo("may I? \u202e<b>");

        alice.callLock("releaseLock", "l", "to", "carol");
        assertThat(carol.reply(carolsWait).getString("owner")).isEqualTo("carol");
    }

    @Test
    void userDoesNotWait_ownerKeepsTheLock() {
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true);

        JsonObject refused =
                alice.callRefused(-14007, alice.lockRequest("releaseLock", "l").put("to", "bob"));

        assertThat(refused.getJsonObject("detail").getString("cause")).isEqualTo("NOT_WAITING");
        assertThat(alice.lockView("l").getString("owner")).isEqualTo("alice");
    }

    @Test
    void lockIsRevoked_ownerLearnsWhoAndWhy() {
        TestClient alice = node.login("alice");
        alice.callLock("acquireLock", "l", "create", true);

        node.login("bob").callLock("revokeLock", "l", "reason", "the exam is over");

        JsonObject lost = alice.sessionEvent("LOCK_LOST");
        assertThat(lost.getString("revokedBy")).isEqualTo("bob");
        assertThat(lost.getString("reason")).isEqualTo("the exam is over");
    }
}
