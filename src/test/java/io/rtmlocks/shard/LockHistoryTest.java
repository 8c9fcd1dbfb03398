// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.LockEvents;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A shard keeps the latest transitions of its locks, up to a limit. */
class LockHistoryTest {
    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");

    private static final long FOUR_EVENTS_BYTES = 2 * LockHistory.LOCK_BYTES + 5 * LockHistory.RECORD_BYTES - 1;

    private long seq;

    @Test
    void manyTransitions_lastOnesAreKept() {
        LockHistory history = new LockHistory(() -> 100_000);
        for (int i = 0; i < LockHistory.PER_LOCK_MAX + 10; i++) {
            addEvent(history, "l");
        }
        assertThat(history.transitionsOf(CHANNEL, "l")).hasSize(LockHistory.PER_LOCK_MAX);
        assertThat(history.transitionsOf(CHANNEL, "l").get(0).seq()).isEqualTo(11);
        assertThat(history.transitionsOf(CHANNEL, "other")).isEmpty();
    }

    @Test
    void otherLockIsBusy_historyOfQuietLockIsKept() {
        LockHistory history = new LockHistory(() -> 100_000);
        addEvent(history, "quiet");
        for (int i = 0; i < 2_500; i++) {
            addEvent(history, "busy");
        }
        addEvent(history, "quiet");
        assertThat(history.transitionsOf(CHANNEL, "quiet"))
                .extracting(LockEvent::seq)
                .containsExactly(1L, 2_502L);
        assertThat(history.transitionsOf(CHANNEL, "busy"))
                .extracting(LockEvent::seq)
                .containsExactlyElementsOf(LongStream.rangeClosed(2_502 - LockHistory.PER_LOCK_MAX, 2_501)
                        .boxed()
                        .toList());
    }

    @Test
    void historyFull_leastRecentlyChangedLockIsEvicted() {
        LockHistory history = new LockHistory(() -> FOUR_EVENTS_BYTES);
        for (String lock : List.of("a", "b", "a", "b", "a")) {
            addEvent(history, lock);
        }
        assertThat(history.transitionsOf(CHANNEL, "b")).isEmpty();
        assertThat(history.transitionsOf(CHANNEL, "a")).hasSize(3);

        history.clear();
        assertThat(history.transitionsOf(CHANNEL, "a")).isEmpty();
    }

    @Test
    void historyRead_lockIsEvictedLater() {
        LockHistory history = new LockHistory(() -> FOUR_EVENTS_BYTES);
        addEvent(history, "a");
        addEvent(history, "b");
        assertThat(history.transitionsOf(CHANNEL, "a")).hasSize(1);
        for (int i = 0; i < 3; i++) {
            addEvent(history, "c");
        }
        assertThat(history.transitionsOf(CHANNEL, "a")).hasSize(1);
        assertThat(history.transitionsOf(CHANNEL, "b")).isEmpty();
    }

    @Test
    void longNames_leaveRoomForFewerEvents() {
        LockHistory history = new LockHistory(() -> FOUR_EVENTS_BYTES);
        addEvent(history, "a".repeat(250));
        addEvent(history, "b".repeat(250));

        assertThat(history.transitionsOf(CHANNEL, "a".repeat(250))).isEmpty();
        assertThat(history.transitionsOf(CHANNEL, "b".repeat(250))).hasSize(1);
    }

    @Test
    void historyTurnsOverFast_lockThatIsKeptHasAllItsEvents() {
        LockHistory history = new LockHistory(() -> FOUR_EVENTS_BYTES);
        List.of("a", "b", "b", "c").forEach(lock -> addEvent(history, lock));

        addEvent(history, "c", LockEvent.Type.ACQUIRED);
        addEvent(history, "c", LockEvent.Type.EXPIRED);
        addEvent(history, "c", LockEvent.Type.ACQUIRED);

        assertThat(history.transitionsOf(CHANNEL, "c"))
                .extracting(LockEvent::seq)
                .containsExactly(4L, 5L, 6L, 7L);
    }

    private void addEvent(LockHistory history, String lock) {
        addEvent(history, lock, LockEvent.Type.SET);
    }

    private void addEvent(LockHistory history, String lock, LockEvent.Type type) {
        LockEvent event = LockEvents.event(type, CHANNEL, lock, 0, false, ++seq, 1_000 + seq);
        history.addPublished(List.of(new Effect.LockEventPublished(event)));
    }
}
