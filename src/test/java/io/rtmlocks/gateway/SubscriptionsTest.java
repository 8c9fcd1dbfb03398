// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static io.rtmlocks.gateway.GatewayWithFakeShards.CHANNEL;
import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.TestClient;
import io.rtmlocks.lock.LockEvents;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.GrantRef;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StampedReply;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a shard hears of subscribers, and what they get of its answers. The test plays the shard. */
class SubscriptionsTest {

    private final GatewayWithFakeShards gateway = new GatewayWithFakeShards(60_000, 60_000);
    private final TestClient alice = gateway.login("alice");
    private long stream = 1;
    private long messages;
    private int takenCommands;

    @AfterEach
    void stop() {
        gateway.close();
    }

    private <T extends Command> T nextCommand(Class<T> type) {
        Awaitility.await().until(() -> gateway.receivedCommands().size() > takenCommands);
        return type.cast(gateway.receivedCommands().get(takenCommands++));
    }

    private Request nextRequest() {
        return nextCommand(Command.ClientRequest.class).request();
    }

    private void deliver(Effect effect) {
        gateway.deliver(stream, messages++, effect);
    }

    private void startStream() {
        gateway.announceLeader((int) ++stream);
        messages = 0;
    }

    private void answer(Command.ReadChannel read, long seq) {
        deliver(new Effect.ChannelRead(read, snapshot("", seq), 0, 0, false));
    }

    private void answerNextRead(long seq) {
        answer(nextCommand(Command.ReadChannel.class), seq);
    }

    private static Effect.SubscriptionStarted snapshot(String sessionId, long seq) {
        return new Effect.SubscriptionStarted("", sessionId, CHANNEL, 0, seq, List.of(), null, null, 1);
    }

    private void publish(long seq) {
        deliver(new Effect.LockEventPublished(LockEvents.event(LockEvent.Type.SET, CHANNEL, "l", 0, false, seq, 1)));
    }

    private void reply(long id, Reply reply) {
        deliver(new Effect.Replied("node.n", alice.sessionId, id, false, new StampedReply(1, reply), null));
    }

    private void confirmAlice() {
        long epoch = nextCommand(Command.SessionOnline.class).epoch();
        deliver(new Effect.Resumed("node.n", alice.sessionId, epoch, true, 0, List.of(), List.of(), false));
    }

    /** Makes the shard know Alice's session. */
    private void registerAlice() {
        long id = alice.sendLock("setLock", "l");
        confirmAlice();
        nextRequest();
        reply(id, new Reply.LockSet(CHANNEL, "l", 10));
        alice.reply(id);
    }

    private static long subscribe(TestClient client) {
        long id = client.send("subscribe", "channel", "c");
        client.awaitReplies();
        return id;
    }

    private void subscribeAt(TestClient client, long seq) {
        long id = subscribe(client);
        answerNextRead(seq);
        assertThat(client.reply(id).getLong("seq")).isEqualTo(seq);
        assertSnapshot(client, seq);
    }

    private static void assertSnapshot(TestClient client, long seq) {
        assertThat(client.lockEvent("SNAPSHOT").getLong("seq")).isEqualTo(seq);
    }

    @Test
    void watcher_isUnknownToTheShard() {
        subscribeAt(alice, 1);
        alice.callSuccessfully("unsubscribe", "channel", "c");
        subscribeAt(alice, 2);

        assertThat(gateway.receivedCommands()).allMatch(Command::isReadOnly);
    }

    /** The read under way may have been answered before a change that the later subscribers know of. */
    @Test
    void subscribersDuringARead_shareTheNextOne() {
        List<TestClient> later = List.of(gateway.login("bob"), gateway.login("carol"), gateway.login("dave"));
        subscribe(alice);
        later.forEach(SubscriptionsTest::subscribe);

        answerNextRead(1);
        publish(2);
        answerNextRead(2);

        assertSnapshot(alice, 1);
        assertThat(alice.lockEvent("SET").getLong("seq")).isEqualTo(2);
        later.forEach(client -> assertSnapshot(client, 2));
        assertThat(gateway.receivedCommands()).hasSize(2);
    }

    @Test
    void newStream_bringsOneReadForAllAndNoEventBeforeIt() {
        TestClient bob = gateway.login("bob");
        subscribeAt(alice, 1);
        subscribeAt(bob, 1);

        startStream();
        publish(2);
        answerNextRead(2);

        assertSnapshot(alice, 2);
        assertSnapshot(bob, 2);
        assertThat(alice.received()).isEmpty();
        assertThat(gateway.receivedCommands()).hasSize(3);
    }

    @Test
    void eventAfterAGap_isReplacedByASnapshot() {
        subscribeAt(alice, 1);

        publish(3);
        answerNextRead(3);

        assertSnapshot(alice, 3);
        assertThat(alice.received()).isEmpty();
    }

    @Test
    void answerForAnEndedSubscription_isNotTakenForTheNextOne() {
        TestClient bob = gateway.login("bob");
        subscribe(bob);
        Command.ReadChannel earlier = nextCommand(Command.ReadChannel.class);
        bob.callSuccessfully("logout");
        subscribe(alice);

        answer(earlier, 1);
        answerNextRead(2);

        assertSnapshot(alice, 2);
    }

    @Test
    void laterRequests_waitForTheSnapshot() {
        subscribe(alice);
        alice.sendLock("setLock", "l");
        alice.send("unsubscribe", "channel", "c");
        alice.awaitReplies();
        Command.ReadChannel read = nextCommand(Command.ReadChannel.class);
        assertThat(gateway.receivedCommands()).hasSize(1);

        answer(read, 1);

        confirmAlice();
        assertThat(nextRequest()).isInstanceOf(Request.SetLock.class);
        assertThat(nextRequest()).isInstanceOf(Request.Unsubscribe.class);
    }

    @Test
    void requestBetweenSubscribeAndLogout_takesEffect() {
        subscribe(alice);
        alice.sendLock("setLock", "l");
        alice.send("logout");

        nextCommand(Command.ReadChannel.class);
        nextCommand(Command.SessionOnline.class);
        assertThat(nextRequest()).isInstanceOf(Request.SetLock.class);
        nextCommand(Command.SessionLogout.class);
    }

    /** The next gateway would not know that the session uses the shard. */
    @Test
    void requestHeldBackAtATransfer_isNeverSent() {
        subscribe(alice);
        alice.sendLock("acquireLock", "l", "retry", true);
        alice.awaitReplies();

        gateway.takeOver(alice.sessionId);

        answerNextRead(1);
        subscribeAt(gateway.login("bob"), 1);
        assertThat(gateway.receivedCommands()).allMatch(Command::isReadOnly);
    }

    @Test
    void owner_subscribesThroughTheLogAndGetsTheSharedSnapshot() {
        registerAlice();
        subscribeAt(alice, 1);
        deliver(new Effect.GrantChanged("node.n", alice.sessionId, new GrantRef(CHANNEL, "l", 7), true, 10));

        long id = subscribe(alice);
        assertThat(nextRequest()).isEqualTo(new Request.Subscribe(CHANNEL, false, false, false));
        reply(id, new Reply.Subscribed(CHANNEL, 1));
        answerNextRead(2);

        assertThat(alice.reply(id).getLong("seq")).isEqualTo(2);
        assertSnapshot(alice, 2);
    }

    /** The former stream may have lost a {@code LOCK_LOST}, which the shard repeats when it confirms the session. */
    @Test
    void newStream_snapshotsCountOnceTheShardHasConfirmedTheSession() {
        registerAlice();
        subscribeAt(alice, 1);
        startStream();
        long epoch = nextCommand(Command.SessionOnline.class).epoch();

        answerNextRead(7);
        deliver(new Effect.Resumed("node.n", alice.sessionId, epoch, true, 0, List.of(), List.of(), false));
        answerNextRead(8);

        assertSnapshot(alice, 8);
    }

    @Test
    void refusedSubscribe_leavesTheFormerSubscription() {
        registerAlice();
        subscribeAt(alice, 1);
        deliver(new Effect.GrantChanged("node.n", alice.sessionId, new GrantRef(CHANNEL, "l", 7), true, 10));
        long id = alice.send("subscribe", "channel", "c", "withLock", false);
        nextRequest();

        deliver(new Effect.RequestForbidden(alice.sessionId, id, null));
        answerNextRead(2);

        assertThat(alice.reply(id).getInteger("errorCode")).isNotZero();
        assertSnapshot(alice, 2);
    }

    @Test
    void tokenWithoutTheRight_refusesTheSubscribesThatWait() {
        long underWay = subscribe(alice);
        long heldBack = subscribe(alice);

        alice.callSuccessfully("renewToken", "token", "c=get");
        answerNextRead(1);

        TestClient.assertRefused(-14010, alice.reply(underWay));
        TestClient.assertRefused(-14010, alice.reply(heldBack));
        alice.awaitReplies();
        assertThat(alice.received()).isEmpty();
    }
}
