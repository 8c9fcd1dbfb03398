// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.invariant;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Few seeds ask a replaced leader for a read, so the invariant for it is shown to fail here and not by a planted defect. */
class CommittedHistoryTest {

    @Test
    void readByAReplicaThatLacksACommittedCommand_isAViolation() {
        CommittedHistory history = new CommittedHistory(FormatVersion.CURRENT);
        Moment moment = new Moment(1, 1);
        Command read = new Command.FindSessions(1, List.of());
        history.onApplied("replaced", 1, moment, new Command.Tick());
        history.onApplied("leader", 1, moment, new Command.Tick());
        history.onApplied("leader", 2, moment, new Command.Tick());
        history.onReadRequested(read);

        history.onRead("leader", moment, read);

        assertThatThrownBy(() -> history.onRead("replaced", moment, read))
                .isInstanceOf(InvariantViolation.class)
                .hasMessageContaining("ReadsAreLinearizable");
    }
}
