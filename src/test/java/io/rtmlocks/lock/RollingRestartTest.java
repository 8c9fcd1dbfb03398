// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.TableLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Leaders change while an owner is away. */
class RollingRestartTest {

    private static final int TTL_SECONDS = 30;
    private static final long LEADER_CHANGE_MILLIS = 8_000;
    private static final long STEP_MILLIS = 100;

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private long index;
    private long clockMillis;

    private List<Effect> apply(Command command) {
        return table.apply(++index, new Moment(clockMillis, clockMillis), command);
    }

    /** The log does not say how much time passes after its last command: up to three seconds for each leader here. */
    @Test
    void leadersChange_absenceLastsLittleLongerThanTtl() {
        apply(new Command.SessionOnline("s", 1, "u", "g"));
        Caller caller = new Caller("s", 1, 1);
        ChannelKey channel = new ChannelKey(ChannelType.MESSAGE, "c");
        apply(new Command.ClientRequest(caller, Requests.acquire(channel, "l", false, TTL_SECONDS)));
        apply(new Command.SessionOffline("s", 1));

        long absentMillis = 0;
        for (boolean isExpired = false; !isExpired; absentMillis += STEP_MILLIS) {
            clockMillis += STEP_MILLIS;
            if (absentMillis % LEADER_CHANGE_MILLIS == LEADER_CHANGE_MILLIS - STEP_MILLIS) {
                clockMillis += 1_000_000;
                apply(new Command.LeaderChanged(TableLimits.STANDARD));
            } else if (table.nextTickMillis() <= clockMillis) {
                isExpired = apply(new Command.Tick()).stream()
                        .anyMatch(effect -> effect.toString().contains("EXPIRED"));
            }
        }

        assertThat(absentMillis).isBetween(TTL_SECONDS * 1_000L, TTL_SECONDS * 1_000L + 4 * 3_000);
    }
}
