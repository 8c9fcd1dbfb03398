// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bob waits for a lock with a maximum hold time of 100 s. After 60 s, Alice hands it to somebody who is behind him in the queue. */
class ReleaseToOwnUserTest {

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private final SessionCommands commands = new SessionCommands(new ScriptNames(0));
    private long nowMillis;

    @ParameterizedTest
    @CsvSource({
        "acquireLock L, acquireLock L retry",
        "acquireLock L, acquireLock L retry hold=900",
        "acquireLock L, acquireLock L retry shared",
        "acquireLock L shared, acquireLock L retry",
        "acquireLock L shared, acquireLock L retry shared",
        "acquireLock L keep=900, acquireLock L retry keep=900"
    })
    void anotherSessionOfTheUser_getsOnlyTheRemainingTime(String first, String second) {
        begin(FormatVersion.CURRENT, first);
        apply("alice/2", "online");
        apply("alice/2", second);
        apply("alice/1", "releaseLock L to=alice");

        assertThat(timeOfBobsGrantMillis()).isEqualTo(100_000);
    }

    @Test
    void leaseOfTheUser_getsOnlyTheRemainingTime() {
        begin(FormatVersion.CURRENT, "acquireLock L");
        apply("shop/1", "call lease L for=alice seconds=900 retry timeout=5m");
        apply("alice/1", "releaseLock L to=alice");

        assertThat(timeOfBobsGrantMillis()).isEqualTo(100_000);
    }

    @Test
    void anotherUser_getsTheWholeTime() {
        begin(FormatVersion.CURRENT, "acquireLock L");
        apply("carol", "online");
        apply("carol", "acquireLock L retry");
        apply("alice/1", "releaseLock L to=carol");

        assertThat(timeOfBobsGrantMillis()).isEqualTo(160_000);
    }

    /** Workers often share a user id, and each chooses a limit for its own job. */
    @Test
    void lockWithoutALimit_givesTheNextSessionTheTimeThatItAskedFor() {
        begin(FormatVersion.CURRENT, "setLock L", "acquireLock L hold=100");
        apply("alice/2", "online");
        apply("alice/2", "acquireLock L retry hold=200");
        apply("alice/1", "releaseLock L to=alice");

        assertThat(timeOfBobsGrantMillis()).isEqualTo(260_000);
    }

    /** Replicas of two releases must agree until the last node is upgraded. */
    @Test
    void inFormat17_theTimeRestarts() {
        begin(17, "acquireLock L");
        apply("alice/2", "online");
        apply("alice/2", "acquireLock L retry");
        apply("alice/1", "releaseLock L to=alice");

        assertThat(timeOfBobsGrantMillis()).isEqualTo(160_000);
    }

    private void begin(int version, String acquire) {
        begin(version, "setLock L hold=100", acquire);
    }

    private void begin(int version, String setLock, String acquire) {
        apply(new Command.VersionRaised(version));
        List.of("alice/1", "bob").forEach(session -> apply(session, "online"));
        apply("bob", setLock);
        apply("alice/1", acquire);
        apply("bob", "acquireLock L retry");
        nowMillis = 60_000;
    }

    private long timeOfBobsGrantMillis() {
        do {
            nowMillis = table.nextDeadlineMillis();
            assertThat(nowMillis).as("the next deadline").isLessThan(1_000_000);
        } while (apply(new Command.Tick()).stream().noneMatch(ReleaseToOwnUserTest::isGrantToBob));
        return nowMillis;
    }

    private static boolean isGrantToBob(Effect effect) {
        return effect instanceof Effect.LockEventPublished published
                && published.event().type() == LockEvent.Type.ACQUIRED
                && published.event().publisher().equals("bob");
    }

    private List<Effect> apply(Command command) {
        return table.apply(table.lastIndex() + 1, new Moment(nowMillis, nowMillis), command);
    }

    private void apply(String session, String line) {
        apply(commands.command(session, new ScriptLine(line)));
    }
}
