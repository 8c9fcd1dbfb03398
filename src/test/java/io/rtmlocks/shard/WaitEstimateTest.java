// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.LockEvents;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.LockEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitEstimateTest {

    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");

    private final List<LockEvent> events = new ArrayList<>();
    private long utcMillis = 1_000_000;
    private long token;

    private void add(LockEvent.Type type, boolean isShared) {
        events.add(LockEvents.event(type, CHANNEL, "l", token, isShared, events.size(), utcMillis));
    }

    private void acquire() {
        token++;
        add(LockEvent.Type.ACQUIRED, false);
    }

    /** Each owner holds the lock for as many seconds, then the next one acquires it. */
    private void hold(int... seconds) {
        for (int each : seconds) {
            acquire();
            utcMillis += each * 1_000L;
            add(LockEvent.Type.RELEASED, false);
        }
        acquire();
    }

    private long secondsAt(int position) {
        return WaitEstimate.of(events, utcMillis).millisAt(position) / 1_000;
    }

    @Test
    void similarHolds_waitIsTheMedianForEachOwnerBefore() {
        hold(10, 30, 20, 20, 25);
        assertThat(secondsAt(1)).isEqualTo(20);
        assertThat(secondsAt(3)).isEqualTo(60);
        utcMillis += 15_000;
        assertThat(secondsAt(1)).isEqualTo(5);
        assertThat(secondsAt(3)).isEqualTo(45);
    }

    @Test
    void ownerHoldsLongerThanUsual_nextOneIsDueAtAnyMoment() {
        hold(10, 30, 20, 20, 25);
        utcMillis += 28_000;
        assertThat(WaitEstimate.of(events, utcMillis).millisAt(1)).isEqualTo(1);
    }

    @Test
    void onlyTheLastHoldsCount() {
        hold(600, 600, 600, 600, 600, 600, 600, 600, 600, 600, 600);
        hold(20, 20, 20, 20, 20, 20, 20, 20, 20, 20);
        assertThat(secondsAt(1)).isEqualTo(20);
    }

    @Test
    void whatWouldBeAGuess_isNoEstimate() {
        assertThat(secondsAt(1)).as("never held").isZero();
        hold(20, 20);
        assertThat(secondsAt(2)).as("two holds").isZero();
        hold(20, 20);
        utcMillis += 21_000;
        assertThat(secondsAt(2)).as("longer than ever").isZero();
        hold(1, 1, 1, 100, 100, 100);
        assertThat(secondsAt(2)).as("very different holds").isZero();
    }

    @Test
    void freeOrSharedLock_hasNoEstimate() {
        hold(20, 20, 20, 20);
        add(LockEvent.Type.RELEASED, false);
        assertThat(secondsAt(1)).as("free").isZero();
        hold(20, 20, 20, 20);
        add(LockEvent.Type.ACQUIRED, true);
        assertThat(secondsAt(1)).as("shared").isZero();
    }
}
