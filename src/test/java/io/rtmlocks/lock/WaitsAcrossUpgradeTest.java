// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Waits that began before the table recorded their order of arrival. */
class WaitsAcrossUpgradeTest {

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private final SessionCommands commands = new SessionCommands(new ScriptNames(0));

    private List<Effect> apply(Command command) {
        long index = table.lastIndex() + 1;
        return table.apply(index, new Moment(index, index), command);
    }

    private List<Effect> apply(String session, String line) {
        return apply(commands.command(session, new ScriptLine(line)));
    }

    @Test
    void demotedTakeOver_returnsToItsPlace() {
        apply(new Command.VersionRaised(FormatVersion.EXPLICIT_GRANTS - 1));
        List.of("alice", "bob", "carol").forEach(session -> apply(session, "online"));
        apply("alice", "acquireLock L create");
        apply("bob", "acquireLock L retry takeOver notice=20");
        apply("carol", "acquireLock L retry");
        apply(new Command.VersionRaised(FormatVersion.EXPLICIT_GRANTS));
        apply("bob", "changeWait L");

        List<Effect> effects = apply("alice", "releaseLock L");

        assertThat(effects)
                .filteredOn(Effect.Replied.class::isInstance)
                .extracting(effect -> ((Effect.Replied) effect).sessionId())
                .containsExactly("alice", "bob");
    }
}
