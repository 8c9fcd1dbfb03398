// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.EffectBatch;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.Requests;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.QueueView;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StampedReply;
import io.rtmlocks.lock.model.StorageEvent;
import io.rtmlocks.lock.model.TableLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A change costs one message for each node with subscribers, however many subscribers it has. */
class EffectRouterTest {
    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final int SUBSCRIBERS = 1_000;
    private static final int GATEWAYS = 3;
    private static final long STREAM = 7;
    private static final Effect LOCK_LOST = new Effect.LockLost(
            "g0", "s", new Effect.Loss(CHANNEL, "l", 1, LockEvent.Cause.REVOKED, 1, null, 0, false));
    private static final Effect STORAGE_EVENT =
            new Effect.StorageEventPublished(new StorageEvent(false, CHANNEL, 1, Map.of(), "u", 1, List.of()));

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private final List<String> sentGateways = new ArrayList<>();
    private final List<Effect> sentEffects = new ArrayList<>();
    /** Advances while the shard's clock stands still, as after a pause of the process. */
    private long monotonicMillis = 5_000;

    private final LockHistory history = new LockHistory(() -> 100_000);
    private long utcMillis = 1_700_000_000_000L;

    private final EffectRouter router =
            new EffectRouter(table, history, this::monotonicNanos, () -> utcMillis, (gateway, all, committedNanos) -> {
                sentGateways.add(gateway);
                sentEffects.addAll(all);
                return new EffectBatch(0, STREAM, sentGateways.size(), all, committedNanos);
            });
    private long index;

    @Test
    void manySubscribers_oneMessagePerNode() {
        for (int i = 0; i < SUBSCRIBERS; i++) {
            run(new Command.SessionOnline("s" + i, 1, "u" + i, "g" + i % GATEWAYS));
            run(new Command.ClientRequest(
                    new Caller("s" + i, 1, 1), new Request.Subscribe(CHANNEL, true, false, false)));
        }
        run(new Command.ClientRequest(
                new Caller("s0", 1, 2), new Request.SetLock(CHANNEL, "l", 0, false, false, 0, 0, 0, false, 0)));
        sentGateways.clear();
        sentEffects.clear();

        run(new Command.ClientRequest(new Caller("s0", 1, 3), Requests.acquire(CHANNEL, "l")));

        assertThat(sentGateways).containsExactlyInAnyOrder("g0", "g1", "g2");
        assertThat(sentEffects).as("an event for each node, and the answer").hasSize(GATEWAYS + 1);
    }

    @Test
    void lockRevoked_previousOwnerAndWaiterAreNotifiedFirst() {
        for (String each : List.of("g0", "loser", "waiter", "watcher")) {
            run(new Command.SessionOnline("s " + each, 1, "u", each));
            run(new Command.ClientRequest(
                    new Caller("s " + each, 1, 1), new Request.Subscribe(CHANNEL, true, false, false)));
        }
        run(new Command.ClientRequest(new Caller("s loser", 1, 2), Requests.acquire(CHANNEL, "l")));
        run(new Command.ClientRequest(new Caller("s waiter", 1, 2), Requests.acquire(CHANNEL, "l", true, 0)));
        sentGateways.clear();

        run(new Command.ClientRequest(new Caller("s g0", 1, 2), Requests.revoke(CHANNEL, "l")));

        assertThat(sentGateways).containsExactly("loser");
        router.onLockLostAck(new EffectBatch.LockLostAck(0, "loser", STREAM, sentGateways.size()));
        router.flush(1_000);
        assertThat(sentGateways).containsExactly("loser", "waiter", "g0", "watcher");
    }

    @Test
    void newStreamWhileALossIsUnacknowledged_getsNothingThatFollowedTheLoss() {
        for (String each : List.of("g0", "g1")) {
            run(new Command.SessionOnline("s " + each, 1, "u", each));
            run(new Command.ClientRequest(
                    new Caller("s " + each, 1, 1), new Request.Subscribe(CHANNEL, true, true, false)));
        }
        router.route("g0", List.of(LOCK_LOST));
        router.flush(1_000);
        router.route("g0", List.of(STORAGE_EVENT));
        sentGateways.clear();

        router.onStreamStarted("g0");
        monotonicMillis += 1_000;
        router.flush(1_000);

        assertThat(sentGateways).containsExactly("g1");
    }

    /** Otherwise another client could see the new owner before the former owner knows of its loss. */
    @Test
    void severalLocksLost_otherMessagesWaitForEveryAck() {
        for (String each : List.of("g0", "a", "b")) {
            run(new Command.SessionOnline("s " + each, 1, "u", each));
            run(new Command.ClientRequest(
                    new Caller("s " + each, 1, 1), new Request.Subscribe(CHANNEL, true, false, false)));
        }
        for (String each : List.of("a", "b")) {
            run(new Command.ClientRequest(new Caller("s " + each, 1, 2), Requests.acquire(CHANNEL, each)));
            run(new Command.ClientRequest(
                    new Caller("s g0", 1, each.hashCode()), Requests.acquire(CHANNEL, each, true, 0)));
        }
        sentGateways.clear();
        sentEffects.clear();
        apply(new Command.ClientRequest(new Caller("s a", 1, 3), new Request.GetLock(CHANNEL, false, "", 0)));
        for (String each : List.of("a", "b")) {
            apply(new Command.ClientRequest(
                    new Caller("s g0", 1, 2 + each.hashCode()), Requests.revoke(CHANNEL, each)));
        }

        router.flush(1_000);

        assertThat(sentGateways).containsExactly("a", "b");
        assertThat(sentEffects)
                .as("a's answer, and the two losses")
                .hasSize(3)
                .filteredOn(Effect.LockLost.class::isInstance)
                .hasSize(2);

        router.onLockLostAck(new EffectBatch.LockLostAck(0, "a", STREAM, 1));
        router.flush(1_000);
        assertThat(sentGateways).as("b has not heard yet").containsExactly("a", "b");
        router.onLockLostAck(new EffectBatch.LockLostAck(0, "b", STREAM, 2));
        router.flush(1_000);
        assertThat(sentGateways).startsWith("a", "b").hasSize(2 + 3).contains("g0");
        assertThat(sentEffects)
                .filteredOn(Effect.ChannelEvent.class::isInstance)
                .hasSize(3 * 4);
    }

    @Test
    void lockLostAckMissing_messagesAreSentAfterTimeout() {
        for (String each : List.of("g0", "loser")) {
            run(new Command.SessionOnline("s " + each, 1, "u", each));
        }
        run(new Command.ClientRequest(new Caller("s loser", 1, 2), Requests.acquire(CHANNEL, "l")));
        sentGateways.clear();
        run(new Command.ClientRequest(new Caller("s g0", 1, 2), Requests.revoke(CHANNEL, "l")));

        router.onLockLostAck(new EffectBatch.LockLostAck(0, "g0", STREAM, 9));
        router.onLockLostAck(new EffectBatch.LockLostAck(0, "loser", STREAM - 1, 9));
        router.onLockLostAck(new EffectBatch.LockLostAck(0, "loser", STREAM, 0));
        assertThat(router.nextFlushMillis(1_000)).isEqualTo(1_000 + LockLostBarrier.ACK_TIMEOUT_MILLIS);
        monotonicMillis += LockLostBarrier.ACK_TIMEOUT_MILLIS - 1;
        router.flush(1_000);
        assertThat(sentGateways).containsExactly("loser");

        monotonicMillis++;
        router.flush(1_000);
        assertThat(sentGateways).containsExactly("loser", "g0");
        assertThat(router.nextFlushMillis(1_000)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void steadyFlowOfLossesAtOneGateway_delaysOthersByOneAcknowledgementEach() {
        for (int round = 1; round <= 3; round++) {
            router.route("g0", List.of(LOCK_LOST));
            router.route("g1", List.of(new Effect.SessionsFound(round, List.of())));
            router.flush(1_000);
            router.onLockLostAck(new EffectBatch.LockLostAck(0, "g0", STREAM, sentGateways.size()));
        }

        assertThat(sentGateways).containsExactly("g0", "g1", "g0", "g1", "g0");
        assertThat(sentEffects)
                .as("each after the loss before it")
                .filteredOn(Effect.SessionsFound.class::isInstance)
                .containsExactly(new Effect.SessionsFound(1, List.of()), new Effect.SessionsFound(2, List.of()));
    }

    /** The client must not see the loss of a lock before its grant. */
    @Test
    void lockLost_isSentWithEarlierRepliesOfItsSession() {
        Effect reply =
                new Effect.Replied("g0", "s", 1, false, new StampedReply(1, new Reply.Released(CHANNEL, "l")), null);
        List<Effect> effects = new ArrayList<>(List.of(reply, STORAGE_EVENT, LOCK_LOST));

        assertThat(LockLostBarrier.takeLockLostEffects(effects)).containsExactly(reply, LOCK_LOST);
        assertThat(effects).containsExactly(STORAGE_EVENT);
    }

    /** The client must not see an event before the snapshot as one after it. */
    @Test
    void lockLostAfterSnapshot_keepsItsOrder() {
        Effect snapshot = new Effect.SubscriptionStarted("g0", "s", CHANNEL, 1, 1, List.of(), null, null, 1);
        List<Effect> effects = new ArrayList<>(List.of(STORAGE_EVENT, snapshot, LOCK_LOST));

        assertThat(LockLostBarrier.takeLockLostEffects(effects)).isEmpty();
        assertThat(effects).containsExactly(STORAGE_EVENT, snapshot, LOCK_LOST);
    }

    /** A subscriber that missed events may not know that a queue is empty. */
    @Test
    void renewedSnapshot_containsEmptyQueues() {
        run(new Command.SessionOnline("s", 1, "u", "g0"));
        run(new Command.ClientRequest(
                new Caller("s", 1, 1), new Request.SetLock(CHANNEL, "l", 0, false, false, 0, 0, 0, false, 0)));

        assertThat(snapshotQueues(2)).isEmpty();
        assertThat(snapshotQueues(0)).containsExactly(new QueueView(CHANNEL, "l", 0, List.of(), List.of()));
    }

    @Test
    void locksHeldForSimilarTimes_waiterGetsAnEstimate() {
        run(new Command.SessionOnline("s", 1, "u", "g0"));
        run(new Command.SessionOnline("waiter", 1, "w", "g0"));
        for (int id = 1; id < 8; id += 2) {
            run(new Command.ClientRequest(new Caller("s", 1, id), Requests.acquire(CHANNEL, "l")));
            utcMillis += 20_000;
            run(new Command.ClientRequest(new Caller("s", 1, id + 1), Requests.release(CHANNEL, "l")));
        }
        run(new Command.ClientRequest(new Caller("s", 1, 9), Requests.acquire(CHANNEL, "l")));
        utcMillis += 5_000;
        sentEffects.clear();

        run(new Command.ClientRequest(new Caller("waiter", 1, 1), Requests.acquire(CHANNEL, "l", true, 0)));

        assertThat(sentEstimates()).containsExactly(15_000L);

        router.flush(1_000 + QueueNotifier.INTERVAL_MILLIS);
        assertThat(router.nextFlushMillis(2_000)).isEqualTo(1_000 + 15_001);
        utcMillis += 15_001;
        router.flush(1_000 + 15_001);
        assertThat(sentEstimates())
                .as("the owner has held the lock longer than any before")
                .containsExactly(15_000L, 0L);
        assertThat(router.nextFlushMillis(20_000)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void waiterOfAModeratedLock_getsNoEstimate() {
        run(new Command.SessionOnline("s", 1, "host", "g0"));
        run(new Command.SessionOnline("waiter", 1, "bob", "g0"));
        run(new Command.SessionOnline("speaker", 1, "carol", "g0"));
        run(new Command.ClientRequest(
                new Caller("s", 1, 1), new Request.SetLock(CHANNEL, "stage", 0, false, false, 0, 0, 0, false, 1)));
        for (long id = 2; id <= 8; id += 2) {
            run(new Command.ClientRequest(new Caller("speaker", 1, id), Requests.acquire(CHANNEL, "stage", true, 0)));
            run(new Command.ClientRequest(new Caller("s", 1, id), new Request.AdmitWaiter(CHANNEL, "stage", "carol")));
            if (id < 8) {
                utcMillis += 20_000;
                run(new Command.ClientRequest(new Caller("speaker", 1, id + 1), Requests.release(CHANNEL, "stage")));
            }
        }
        assertThat(WaitEstimate.of(history.transitionsOf(CHANNEL, "stage"), utcMillis)
                        .millisAt(1))
                .as("what the history alone suggests")
                .isEqualTo(20_000);
        sentEffects.clear();

        run(new Command.ClientRequest(new Caller("waiter", 1, 1), Requests.acquire(CHANNEL, "stage", true, 0)));

        assertThat(sentEstimates()).containsExactly(0L);
    }

    private List<Long> sentEstimates() {
        return sentEffects.stream()
                .filter(Effect.PositionReported.class::isInstance)
                .map(each -> ((Effect.PositionReported) each).position().expectedWaitMillis())
                .toList();
    }

    private List<QueueView> snapshotQueues(long requestId) {
        sentEffects.clear();
        run(new Command.ClientRequest(
                new Caller("s", 1, requestId), new Request.Subscribe(CHANNEL, false, false, true)));
        return sentEffects.stream()
                .filter(Effect.SubscriptionStarted.class::isInstance)
                .flatMap(each -> ((Effect.SubscriptionStarted) each).queues().stream())
                .toList();
    }

    private long monotonicNanos() {
        return monotonicMillis * 1_000_000;
    }

    private void run(Command command) {
        apply(command);
        router.flush(1_000);
    }

    private void apply(Command command) {
        Moment moment = new Moment(utcMillis, 1_000);
        List<Effect> effects = table.apply(++index, moment, command);
        history.addPublished(effects);
        router.route("g0", effects);
    }
}
