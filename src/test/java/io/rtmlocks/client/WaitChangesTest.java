// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A call that waits becomes a take-over and a plain wait again, in its place where the service can do that. */
class WaitChangesTest {
    private static final JsonObject TERMS = JsonObject.of("noticeSeconds", 20, "reason", "print");

    private final ScriptedNode node = new ScriptedNode();
    private final LocksClient client = node.loggedIn();
    private final CompletableFuture<Grant> call = client.acquireAsync("c", "l", AcquireOptions.EXISTING);
    private final JsonObject wait = node.expect("acquireLock");

    private CompletableFuture<Void> promote(String lockName) {
        return client.promoteWaitAsync("c", lockName, Duration.ofSeconds(20), "print");
    }

    private void assertRefused(CompletableFuture<Void> change, String detail) {
        node.loop.run();
        assertThat(change).isDone();
        assertThatThrownBy(change::join)
                .cause()
                .isInstanceOfSatisfying(
                        LocksException.class, e -> assertThat(e.detail()).isEqualTo(detail));
    }

    /** Returns the request that replaces the cancelled one. */
    private JsonObject expectNewWait(JsonObject former) {
        JsonObject cancel = node.expect("cancelAcquire");
        assertThat(cancel.getLong("acquireId")).isEqualTo(former.getLong("id"));
        node.refuse(former, -14007, "CANCELLED");
        node.reply(cancel, Map.of("cancelled", true));
        return node.expect("acquireLock");
    }

    @Test
    void changesNameTheWait_andFollowEachOther() {
        CompletableFuture<Void> promoted = promote("l");
        CompletableFuture<Void> demoted = client.demoteWaitAsync("c", "l");
        node.refuse(node.expect("changeWait"), -14009);
        node.loop.advance(750);
        JsonObject promotion = node.expect("changeWait");
        assertThat(promotion.getJsonObject("takeOver")).isEqualTo(TERMS);
        assertThat(promotion.getLong("acquireId")).isEqualTo(wait.getLong("id"));
        node.expectNothing();
        node.reply(promotion, Map.of());
        JsonObject demotion = node.expect("changeWait");
        assertThat(demotion.containsKey("takeOver")).isFalse();
        node.reply(demotion, Map.of());
        node.expectNothing();
        assertThat(promoted).isCompleted();
        assertThat(demoted).isCompleted();
        assertThat(call).isNotDone();
    }

    @Test
    void refusedPromotion_leavesTheWait() {
        CompletableFuture<Void> promoted = promote("l");
        node.refuse(node.expect("changeWait"), -14010);
        assertRefused(promoted, "");
        node.expectNothing();
        node.grant(wait, 7, 30);
        assertThat(call).isCompleted();
    }

    @Test
    void promotionThatCrossesTheGrant_hasNoLaterEffect() {
        CompletableFuture<Void> promoted = promote("l");
        JsonObject promotion = node.expect("changeWait");
        node.grant(wait, 7, 30);
        node.refuse(promotion, -14007, "NOT_WAITING");
        assertRefused(promoted, "NOT_WAITING");
        node.expectNothing();
    }

    @Test
    void waitThatCannotTakeOver_orNone_isRefusedHere() {
        client.acquireAsync("c", "m", AcquireOptions.EXISTING.shared());
        node.expect("acquireLock");
        assertRefused(promote("m"), "OTHER_MODE");
        assertRefused(promote("n"), "NOT_WAITING");
        node.expectNothing();
    }

    @Test
    void newSession_asksWithThePresentTerms() {
        promote("l");
        node.reply(node.expect("changeWait"), Map.of());
        node.hangUp(1001);
        node.loop.advance(0);
        node.welcome(false);
        assertThat(node.expect("acquireLock").getJsonObject("takeOver")).isEqualTo(TERMS);
        node.expectNothing();
    }

    @Test
    void waitThatTheServiceDoesNotKnow_isReplaced() {
        CompletableFuture<Void> promoted = promote("l");
        node.refuse(node.expect("changeWait"), -14007, "NOT_WAITING");
        JsonObject takeOver = expectNewWait(wait);
        assertThat(takeOver.getJsonObject("takeOver")).isEqualTo(TERMS);
        assertThat(promoted).isCompleted();

        client.demoteWaitAsync("c", "l");
        node.refuse(node.expect("changeWait"), -14007, "NOT_WAITING");
        JsonObject plain = expectNewWait(takeOver);
        assertThat(plain.containsKey("takeOver")).isFalse();
        node.grant(plain, 7, 30);
        assertThat(call).isCompleted();
    }

    @Test
    void illegalTerms_doNotCostThePlace() {
        CompletableFuture<Void> promoted = promote("l");
        node.reply(node.expect("changeWait"), Map.of("errorCode", -10014, "operation", "RTMChangeWaitOperation"));
        assertRefused(promoted, "");
        node.expectNothing();
    }
}
