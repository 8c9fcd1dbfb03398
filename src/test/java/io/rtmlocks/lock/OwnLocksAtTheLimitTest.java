// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Alice has the three locks that {@code limits.locksPerUser} allows: A and B are kept for her, and her first tab owns C. */
class OwnLocksAtTheLimitTest {

    private final LockTable table =
            new LockTable(ChangedLimits.of(TableLimits.STANDARD, Map.of("locksPerUserMax", "3")));
    private final SessionCommands commands = new SessionCommands(new ScriptNames(0));

    @ParameterizedTest
    @ValueSource(strings = {"acquireLock A", "acquireLock A,B", "acquireLock C takeOver own"})
    void secondTab_getsTheLocksThatItsUserAlreadyHas(String acquire) {
        begin(FormatVersion.CURRENT);

        assertThat(outcomesOf(acquire)).containsExactly("granted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"acquireLock A,B,D create", "acquireLock D create takeOver own", "acquireLock C retry"})
    void secondTab_cannotAskForAnotherGrant(String acquire) {
        begin(FormatVersion.CURRENT);

        assertThat(outcomesOf(acquire)).containsExactly("TOO_MANY_HELD");
    }

    /** Replicas of two releases must agree until the last node is upgraded. */
    @Test
    void inFormat17_onlyASingleKeptLockIsExempt() {
        begin(17);

        assertThat(outcomesOf("acquireLock A,B")).containsExactly("TOO_MANY_HELD");
        assertThat(outcomesOf("acquireLock C takeOver own")).containsExactly("TOO_MANY_HELD");
        assertThat(outcomesOf("acquireLock A")).containsExactly("granted");
    }

    private void begin(int version) {
        apply(new Command.VersionRaised(version));
        Stream.of("online", "acquireLock A,B create keep=900", "releaseLock A,B keep", "acquireLock C create")
                .forEach(line -> apply("alice/1", line));
        apply("alice/2", "online");
    }

    private List<String> outcomesOf(String acquire) {
        return apply("alice/2", acquire).stream()
                .filter(Effect.Replied.class::isInstance)
                .map(effect -> outcomeOf((Effect.Replied) effect))
                .toList();
    }

    private static String outcomeOf(Effect.Replied replied) {
        Rejection rejection = replied.stampedReply().reply().rejection();
        if (rejection == null) {
            return "granted";
        }
        Rejection.Detail detail = rejection.detail();
        return detail == null ? rejection.reason() : String.valueOf(detail.cause());
    }

    private List<Effect> apply(Command command) {
        return table.apply(table.lastIndex() + 1, new Moment(0, 0), command);
    }

    private List<Effect> apply(String session, String line) {
        return apply(commands.command(session, new ScriptLine(line)));
    }
}
