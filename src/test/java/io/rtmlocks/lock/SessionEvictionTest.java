// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.wire.binary.SnapshotWriter;
import org.junit.jupiter.api.Test;

/** A table evicts sessions that have ended or stayed offline. */
class SessionEvictionTest {

    private static final int SESSIONS = 1_000;
    private static final int BUSY_SESSIONS = 64;
    private static final int REQUESTS = 1_000;

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private long index;
    private long nowMillis;

    private void apply(Command command) {
        table.apply(++index, new Moment(nowMillis, nowMillis), command);
    }

    @Test
    void offlineAndLoggedOutSessions_areEvictedAfterRetention() {
        ChannelKey channel = new ChannelKey(ChannelType.MESSAGE, "c");
        for (int i = 0; i < SESSIONS; i++) {
            String session = "s" + i;
            apply(new Command.SessionOnline(session, 1, "u", "g"));
            apply(new Command.ClientRequest(
                    new Caller(session, 1, 1), Requests.acquire(channel, "l" + i % 10, true, 300)));
            apply(i % 2 == 0 ? new Command.SessionOffline(session, 1) : new Command.SessionLogout(session, 1));
            nowMillis += 10;
        }
        assertThat(table.snapshot().sessions()).hasSize(SESSIONS);
        while (table.nextDeadlineMillis() != Long.MAX_VALUE) {
            nowMillis = Math.max(nowMillis, table.nextDeadlineMillis());
            apply(new Command.Tick());
        }
        assertThat(table.snapshot().sessions()).isEmpty();
        assertThat(ScriptPlayer.contendedLocks(table, channel)).isEmpty();
    }

    /** Sessions that were busy leave no more than their names for the rest of the retention time. */
    @Test
    void aMinuteAfterManyBusySessionsLoggedOut_stateIsAsSmallAsBefore() {
        ChannelKey channel = new ChannelKey(ChannelType.MESSAGE, "c");
        apply(new Command.VersionRaised(FormatVersion.CURRENT));
        apply(new Command.SessionOnline("staying", 1, "u", "g"));
        apply(new Command.ClientRequest(new Caller("staying", 1, 1), Requests.acquire(channel, "l", true, 0)));
        int bytesBefore = stateBytes();
        for (int i = 0; i < BUSY_SESSIONS; i++) {
            String session = "s" + i;
            apply(new Command.SessionOnline(session, 1, "u", "g"));
            for (int request = 1; request <= REQUESTS; request++) {
                apply(new Command.ClientRequest(
                        new Caller(session, 1, request), Requests.acquire(channel, "l" + i, true, 0)));
            }
            apply(new Command.SessionLogout(session, 1));
        }
        assertThat(stateBytes()).isGreaterThan(bytesBefore + BUSY_SESSIONS * REQUESTS * 10);

        nowMillis += 60_000;
        apply(new Command.Tick());
        assertThat(table.snapshot().sessions())
                .filteredOn(session -> !session.cachedReplies().isEmpty())
                .extracting(Snapshot.SessionState::id)
                .containsExactly("staying");
        assertThat(stateBytes()).isLessThan(bytesBefore + BUSY_SESSIONS * 150);
        assertThat(table.forgottenReplies()).isEqualTo((long) BUSY_SESSIONS * REQUESTS);
    }

    private int stateBytes() {
        return SnapshotWriter.encode(table.snapshot(), Integer.MAX_VALUE).stream()
                .mapToInt(part -> part.bytes().length)
                .sum();
    }
}
