// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.auth.Rights;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.bus.ShardMap;
import io.rtmlocks.config.Config;
import io.rtmlocks.gateway.PendingRequests.PendingRequest;
import io.rtmlocks.lock.ChannelKey;
import io.rtmlocks.lock.ChannelType;
import io.rtmlocks.lock.Effect;
import io.rtmlocks.lock.LockEvent;
import io.rtmlocks.lock.LockEvents;
import io.rtmlocks.lock.Request;
import io.rtmlocks.telemetry.Meters;
import io.rtmlocks.time.NodeClocks;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A subscription lasts from the reply to subscribe until the reply to unsubscribe. A refused request changes nothing. */
class SubscriptionsTest {
    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final boolean SUCCEEDED = false;
    private static final boolean REFUSED = true;

    private final Vertx vertx = Vertx.vertx();
    private final NodeBus bus = new NodeBus(vertx, "n");
    private final ShardSender shardSender = new ShardSender(
            bus, new ShardMap(1), vertx.getOrCreateContext(), NodeClocks.SYSTEM, shard -> {}, request -> {});
    private final Subscriptions subscriptions = new Subscriptions(
            shardSender, new GatewayMeters(Meters.unexported(), System::nanoTime), new ConcurrentHashMap<>());
    private final ClientSession session = new ClientSession(
            "s", "u", new Access(Rights.ALL, Access.NEVER), Config.of(Map.of()).limits(), 0);
    private long seq;

    @AfterEach
    void stop() {
        RunningNode.await(vertx.close());
    }

    private ChannelSubscription sendSubscribe(long id) {
        Request.Subscribe request = new Request.Subscribe(CHANNEL, true, false, false);
        ChannelSubscription subscription = new ChannelSubscription(session, id, request);
        subscriptions.add(subscription);
        return subscription;
    }

    private ChannelSubscription subscribeAndConfirm(long id) {
        ChannelSubscription subscription = sendSubscribe(id);
        replyTo(subscription, SUCCEEDED);
        deliverSnapshot(id);
        return subscription;
    }

    private void replyTo(ChannelSubscription subscription, boolean isRefused) {
        subscriptions.onReply(session, new PendingRequest(1, subscription.request, false, 0), isRefused);
    }

    private void deliverSnapshot(long requestId) {
        subscriptions.onSnapshot(
                session, new Effect.SubscriptionStarted("n", "s", CHANNEL, requestId, seq, List.of(), null, null, 1));
    }

    private void replyToUnsubscribe(long unsubscribeId, boolean isRefused) {
        Request request = new Request.Unsubscribe(CHANNEL);
        subscriptions.onReply(session, new PendingRequest(unsubscribeId, request, false, 0), isRefused);
    }

    private boolean receivesNextEvent() {
        return subscriptions.onEvent(LockEvents.event(LockEvent.Type.SET, CHANNEL, "l", 0, false, ++seq, 1)) == 1;
    }

    @Test
    void twoUnsubscribesFirstRefused_secondEndsTheSubscription() {
        ChannelSubscription subscription = subscribeAndConfirm(1);
        subscription.onUnsubscribeSent(2);
        subscription.onUnsubscribeSent(3);
        assertThat(receivesNextEvent()).isTrue();

        replyToUnsubscribe(2, REFUSED);
        assertThat(receivesNextEvent()).as("the second is pending").isTrue();

        replyToUnsubscribe(3, SUCCEEDED);
        assertThat(subscriptions.size()).isZero();
    }

    @Test
    void twoUnsubscribesFirstUnanswered_secondEndsTheSubscription() {
        ChannelSubscription subscription = subscribeAndConfirm(1);
        subscription.onUnsubscribeSent(2);
        subscription.onUnsubscribeSent(3);

        replyToUnsubscribe(3, SUCCEEDED);

        assertThat(subscriptions.size()).isZero();
    }

    @Test
    void resubscribeRefused_previousSubscriptionContinues() {
        ChannelSubscription previous = subscribeAndConfirm(1);
        ChannelSubscription refused = sendSubscribe(2);
        ChannelSubscription alsoRefused = sendSubscribe(3);

        replyTo(refused, REFUSED);
        replyTo(alsoRefused, REFUSED);
        assertThat(subscriptions.get(session, CHANNEL)).isSameAs(previous);
        assertThat(receivesNextEvent()).as("the snapshot comes first").isFalse();
        deliverSnapshot(0);

        assertThat(receivesNextEvent()).isTrue();
    }

    @Test
    void resubscribeRefusedAfterUnsubscribe_unsubscribeReplyDecides() {
        ChannelSubscription subscription = subscribeAndConfirm(1);
        subscription.onUnsubscribeSent(2);
        ChannelSubscription again = sendSubscribe(3);
        replyToUnsubscribe(2, SUCCEEDED);
        replyTo(again, REFUSED);
        assertThat(subscriptions.size()).isZero();

        subscription = subscribeAndConfirm(4);
        subscription.onUnsubscribeSent(5);
        again = sendSubscribe(6);
        replyToUnsubscribe(5, REFUSED);
        replyTo(again, REFUSED);
        assertThat(subscriptions.get(session, CHANNEL)).isSameAs(subscription);
        assertThat(subscription.startRenewal())
                .as("the gateway has asked for a snapshot")
                .isFalse();
    }

    @Test
    void subscribeRefused_leavesNoSubscription() {
        ChannelSubscription refused = sendSubscribe(1);

        replyTo(refused, REFUSED);

        assertThat(subscriptions.size()).isZero();
        assertThat(subscriptions.countOf("u")).isZero();
    }
}
