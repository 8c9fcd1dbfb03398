// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** An owner learns who waits, and no lock is lost or kept by mistake when it is handed over. */
class OwnersAndWaitersTest {
    private final ScriptedNode node = new ScriptedNode();
    private final LocksClient client = node.loggedIn();

    private static JsonObject event(String type) {
        return ScriptedNode.LOCK.copy().put("event", "session").put("type", type);
    }

    private static JsonObject wanted(long token) {
        JsonObject waiter = new JsonObject(Map.of("userId", "bob", "since", 5, "online", true, "message", "May I?"));
        return event("LOCK_WANTED")
                .put("fencingToken", token)
                .put("next", "bob")
                .put("waiters", 1)
                .put("queue", new JsonArray().add(waiter));
    }

    /** The grant of a long wait is checked first, and others may ask for the lock meanwhile. */
    @Test
    void lockIsWanted_beforeTheCallHasIt_ownerIsToldLater() {
        List<LockWanted> events = new ArrayList<>();
        CompletableFuture<Grant> grant = client.acquireAsync("c", "l", AcquireOptions.EXISTING.onWanted(events::add));
        JsonObject request = node.expect("acquireLock");
        assertThat(request.getBoolean("withWaiters")).isTrue();
        node.loop.advance(9_000);
        node.grant(request, 7, 10);
        JsonObject question = node.expect("getLock");
        node.say(wanted(7));
        assertThat(events).isEmpty();

        node.reply(question, Map.of());

        assertThat(events).hasSize(1).first().satisfies(event -> {
            assertThat(event.grant()).isSameAs(grant.join());
            assertThat(event.next()).isEqualTo("bob");
            assertThat(event.queue()).extracting(LockWanted.Waiter::message).containsExactly("May I?");
        });
        grant.join().releaseAsync();
        node.say(wanted(7));
        assertThat(events).hasSize(1);
    }

    @Test
    void userDoesNotWait_ownerKeepsTheLock() {
        Grant grant = node.acquire(client, 7, 30);
        CompletableFuture<Void> handedOver = grant.handOverAsync("bob");
        JsonObject release = node.expect("releaseLock");
        assertThat(release.getString("to")).isEqualTo("bob");
        assertThat(grant.validFor()).as("it may be bob's by now").isZero();

        node.refuse(release, -14007);

        assertThatThrownBy(handedOver::join).hasCauseInstanceOf(LocksException.class);
        assertThat(grant.validFor()).isPositive();
        grant.releaseAsync();
        node.expect("releaseLock");
    }

    @Test
    void lockIsHandedOver_nextCallOfTheClientWaitsForIt() {
        Grant grant = node.acquire(client, 7, 30);
        List<String> losses = new ArrayList<>();
        grant.onLost(losses::add);
        client.acquireAsync("c", "l", AcquireOptions.EXISTING);
        CompletableFuture<Void> handedOver = grant.handOverAsync("bob");
        node.reply(node.expect("releaseLock"), Map.of());

        assertThat(handedOver).isCompleted();
        assertThat(losses).isEmpty();
        node.expect("acquireLock");
        grant.releaseAsync();
        CompletableFuture<Void> again = grant.handOverAsync("bob");
        node.expectNothing();
        assertThat(again).isCompletedExceptionally();
    }

    @Test
    void outcomeOfHandOverIsUnknown_lockIsReleased() {
        Grant grant = node.acquire(client, 7, 300);
        CompletableFuture<Void> handedOver = grant.handOverAsync("bob");
        node.expect("releaseLock");
        for (int i = 0; i < 4; i++) {
            node.loop.advance(10_000);
            node.say(new JsonObject(Map.of("event", "future")));
        }
        assertThat(handedOver).isCompletedExceptionally();
        assertThat(node.expect("releaseLock").containsKey("to")).isFalse();
        assertThat(grant.validFor()).isZero();
    }

    @Test
    void placeInQueue_hasAnEstimateIfTheServiceSendsOne() {
        List<QueuePlace> places = new ArrayList<>();
        client.acquireAsync("c", "l", AcquireOptions.EXISTING.onWaiting(places::add));
        long id = node.expect("acquireLock").getLong("id");
        JsonObject waiting =
                event("WAITING").put("requestId", id).put("position", 2).put("waiters", 3);
        node.say(waiting);
        node.say(waiting.copy().put("expectedWaitMs", 40_000));

        assertThat(places.get(0).expectedWait()).isEmpty();
        assertThat(places.get(1).expectedWait()).contains(Duration.ofSeconds(40));
        assertThat(places).extracting(QueuePlace::position).containsExactly(2, 2);
    }

    @Test
    void callForSeveralLocks_hasAPlaceInEachQueue() {
        List<QueuePlace> places = new ArrayList<>();
        client.acquireAllAsync("c", List.of("l", "m"), AcquireOptions.EXISTING.onWaiting(places::add));
        long id = node.expect("acquireLock").getLong("id");
        JsonObject waiting = event("WAITING").put("requestId", id).put("position", 1);
        node.say(waiting);
        node.say(waiting.copy().put("lockName", "m"));

        assertThat(places).extracting(QueuePlace::lockName).containsExactly("l", "m");
    }

    @Test
    void lockIsTakenOver_ownerLearnsWhoWhenAndWhy_andThatItStays() {
        List<LockEnding> events = new ArrayList<>();
        CompletableFuture<Grant> grant = client.acquireAsync("c", "l", AcquireOptions.EXISTING.onEnding(events::add));
        JsonObject ending = event("LOCK_ENDING")
                .put("fencingToken", 7)
                .put("endsInMs", 20_000)
                .put("revokedBy", "bob");
        node.say(ending.copy().put("reason", "print"));
        node.grant(node.expect("acquireLock"), 7, 30);
        node.reply(node.expect("getLock"), Map.of("locks", List.of(ending)));

        Revocation byBob = new Revocation("bob", "print");
        assertThat(events)
                .containsExactly(new LockEnding(grant.join(), Optional.of(Duration.ofSeconds(20)), Optional.of(byBob)));
        node.say(event("LOCK_KEPT").put("fencingToken", 7));
        assertThat(events.get(1)).isEqualTo(new LockEnding(grant.join(), Optional.empty(), Optional.empty()));
        node.say(event("LOCK_KEPT").put("fencingToken", 6));
        assertThat(events).hasSize(2);
    }

    @Test
    void warningsBehindASlowListener_haveTheTimeThatIsLeftThen() {
        List<Duration> left = new ArrayList<>();
        Consumer<LockEnding> slowSave = ending -> {
            left.add(ending.left().orElseThrow());
            node.loop.suspend(3_000);
        };
        List<String> names = List.of("7", "8", "9");
        for (String name : names) {
            client.acquireAsync("c", name, AcquireOptions.EXISTING.onEnding(slowSave));
            node.grant(node.expect("acquireLock"), 7, 30);
        }

        node.sayAtOnce(names.stream()
                .map(name -> event("LOCK_ENDING")
                        .put("lockName", name)
                        .put("fencingToken", 7)
                        .put("endsInMs", 5_000))
                .toList());

        assertThat(left).containsExactly(Duration.ofSeconds(5), Duration.ofSeconds(2), Duration.ZERO);
    }

    @Test
    void takeOver_isSentWithNoticeAndReason() {
        client.acquireAsync("c", "l", AcquireOptions.EXISTING.takeOver(Duration.ofSeconds(20), "print"));

        assertThat(node.expect("acquireLock").getJsonObject("takeOver"))
                .isEqualTo(new JsonObject().put("noticeSeconds", 20).put("reason", "print"));
        assertThatThrownBy(() -> AcquireOptions.EXISTING.takeOver(Duration.ofSeconds(-1), ""))
                .isInstanceOf(IllegalArgumentException.class);
    }

    /** The news may come before the grant. */
    @Test
    void lockIsRevoked_ownerLearnsWhoAndWhy() {
        JsonObject lost = event("LOCK_LOST")
                .put("cause", "REVOKED")
                .put("revokedBy", "Dr. Ada")
                .put("reason", "the exam is over");
        Grant first = node.acquire(client, 7, 30);
        assertThat(first.revocation()).isEmpty();
        node.say(lost.copy().put("fencingToken", 7));
        CompletableFuture<Grant> second = client.acquireAsync("c", "l", AcquireOptions.EXISTING);
        node.say(lost.copy().put("fencingToken", 8));
        node.grant(node.expect("acquireLock"), 8, 30);

        List<String> causes = new ArrayList<>();
        for (Grant grant : List.of(first, second.join())) {
            grant.onLost(causes::add);
            assertThat(grant.revocation()).contains(new Revocation("Dr. Ada", "the exam is over"));
        }
        node.loop.run();
        assertThat(causes).containsExactly("REVOKED", "REVOKED");
    }
}
