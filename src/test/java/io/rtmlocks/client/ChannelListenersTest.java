// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscription is closed while its shard does not answer. The next attempt must not undo what the client has done since. */
class ChannelListenersTest {
    private static final int UNAVAILABLE = -14009;
    private static final int OUTCOME_UNKNOWN = -14002;
    private static final long RETRIES_MILLIS = 3_000;

    private final ScriptedNode node = new ScriptedNode();
    private final LocksClient client = node.loggedIn();

    private Subscription subscribe() {
        CompletableFuture<Subscription> subscription = SeededClients.subscribe(client, "c");
        node.reply(node.expect("subscribe"), Map.of());
        return subscription.join();
    }

    @Test
    void unusedChannel_isLeftLater() {
        subscribe().close();
        node.refuse(node.expect("unsubscribe"), UNAVAILABLE);

        node.loop.advance(RETRIES_MILLIS);

        node.expect("unsubscribe");
    }

    @Test
    void renewalThatOvertakesTheEnd_isUndone() {
        Subscription subscription = subscribe();
        node.hangUp(1006);
        node.loop.advance(RETRIES_MILLIS);
        node.welcome(true);
        node.refuse(node.expect("subscribe"), UNAVAILABLE);
        subscription.close();
        node.reply(node.expect("unsubscribe"), Map.of());

        node.loop.advance(RETRIES_MILLIS);
        node.reply(node.expect("subscribe"), Map.of());

        node.expect("unsubscribe");
    }

    @Test
    void nextConnection_hasNoSubscriptionToEnd() {
        subscribe().close();
        node.expect("unsubscribe");

        node.hangUp(1006);
        node.loop.advance(RETRIES_MILLIS);
        node.welcome(true);

        node.expectNothing();
    }

    @ParameterizedTest
    @ValueSource(ints = {UNAVAILABLE, OUTCOME_UNKNOWN})
    void channelWithANewLock_isMutedInsteadOfLeft(int errorCode) {
        subscribe().close();
        node.refuse(node.expect("unsubscribe"), errorCode);
        node.acquire(client, 7, 300);

        node.loop.advance(RETRIES_MILLIS);

        assertThat(node.expect("subscribe").getBoolean("withLock")).isFalse();
        node.expectNothing();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void channelWithANewListener_isNeitherLeftNorMuted(boolean hasLock) {
        if (hasLock) {
            node.acquire(client, 7, 300);
        }
        subscribe().close();
        node.refuse(node.expect(hasLock ? "subscribe" : "unsubscribe"), UNAVAILABLE);
        subscribe();

        node.loop.advance(RETRIES_MILLIS);

        node.expectNothing();
    }
}
