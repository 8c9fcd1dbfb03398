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
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A leader lets a retry pass the pause of grants, so a table must never take a new request for one. */
class RetryRecognitionTest {

    private final LockTable table =
            new LockTable(ChangedLimits.of(TableLimits.STANDARD, Map.of("cachedRepliesPerSessionMax", "5")));

    private static Command.ClientRequest acquire(long id) {
        ChannelKey channel = new ChannelKey(ChannelType.MESSAGE, "c");
        return new Command.ClientRequest(new Caller("s", 1, id), Requests.acquire(channel, "l" + id));
    }

    private void apply(Command command) {
        table.apply(table.lastIndex() + 1, new Moment(0, 0), command);
    }

    @Test
    void unusedIdBelowDroppedReplies_isNoRetry() {
        apply(new Command.VersionRaised(FormatVersion.CURRENT));
        apply(new Command.SessionOnline("s", 1, "u", "g"));
        for (long id = 2; id <= 10; id++) {
            apply(acquire(id));
        }

        assertThat(table.isRetry(acquire(10))).isTrue();
        assertThat(table.isRetry(acquire(1))).isFalse();
    }
}
