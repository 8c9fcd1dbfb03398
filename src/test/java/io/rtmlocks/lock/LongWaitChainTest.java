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
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The search for a cycle of waits visits each session once, however many waits lead to it. */
class LongWaitChainTest {

    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final int PAIRS = 40;

    private final LockTable table = new LockTable(TableLimits.STANDARD);

    /** 2^40 paths lead from the first pair to the last. */
    @Test
    void eachPairWaitsForTheNextPair_cycleIsFoundWhenItCloses() {
        apply(new Command.VersionRaised(FormatVersion.CURRENT));
        for (int session = 0; session < 2 * PAIRS; session++) {
            apply(new Command.SessionOnline("s" + session, 1, "u" + session, "g"));
            acquire(session, session);
        }
        for (int session = 2 * PAIRS - 3; session >= 0; session--) {
            int nextPair = session - session % 2 + 2;
            assertThat(acquire(session, nextPair)).noneMatch(Effect.Deadlocked.class::isInstance);
            assertThat(acquire(session, nextPair + 1)).noneMatch(Effect.Deadlocked.class::isInstance);
        }

        assertThat(acquire(2 * PAIRS - 1, 0)).anyMatch(Effect.Deadlocked.class::isInstance);
    }

    /** A search that calls itself for each step would overflow the stack. */
    @Test
    void chainOfManySessions_cycleIsFoundWhenItCloses() {
        int sessions = TableLimits.STANDARD.locksPerChannelMax();
        apply(new Command.VersionRaised(FormatVersion.CURRENT));
        for (int session = 0; session < sessions; session++) {
            apply(new Command.SessionOnline("s" + session, 1, "u" + session, "g"));
            acquire(session, session);
        }
        for (int session = 0; session < sessions - 1; session++) {
            acquire(session, session + 1);
        }

        assertThat(acquire(sessions - 1, 0))
                .filteredOn(Effect.Deadlocked.class::isInstance)
                .hasSize(sessions);
    }

    private List<Effect> acquire(int session, int lock) {
        Caller caller = new Caller("s" + session, 1, lock + 1);
        return apply(new Command.ClientRequest(caller, Requests.acquire(CHANNEL, "l" + lock, true, 0)));
    }

    private List<Effect> apply(Command command) {
        return table.apply(table.lastIndex() + 1, new Moment(1_000, 1_000), command);
    }
}
