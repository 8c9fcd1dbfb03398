// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A table that may have missed grants names no previous token, so that no client concludes that nobody else had the lock. */
class PreviousTokenTest {

    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");

    private LockTable table = new LockTable(TableLimits.STANDARD);

    @ParameterizedTest
    @ValueSource(strings = {"lasting", "removed"})
    void afterARestoreFromABackup_itIsUnknown(String lockName) {
        apply(new Command.VersionRaised(FormatVersion.CURRENT));
        request(new Request.SetLock(CHANNEL, "lasting", 0, false, false, 0, 0, 0, false, 0));
        acquireAndRelease("lasting");
        acquireAndRelease("removed");
        request(new Request.RemoveLock(CHANNEL, "removed", false, 0, 0));

        table = table.snapshot().afterRestore(0, 0).toTable();

        assertUnknownOnce(lockName);
    }

    @Test
    void afterAnUpgrade_itIsUnknown() {
        apply(new Command.VersionRaised(FormatVersion.GRANT_HISTORY - 1));
        acquireAndRelease("l");

        apply(new Command.VersionRaised(FormatVersion.CURRENT));

        assertUnknownOnce("l");
    }

    private void assertUnknownOnce(String lockName) {
        Reply.Granted first = acquireAndRelease(lockName);
        assertThat(first.previousToken()).isZero();
        assertThat(acquireAndRelease(lockName).previousToken()).isEqualTo(first.fencingToken());
    }

    private Reply.Granted acquireAndRelease(String lockName) {
        Reply granted = request(Requests.acquire(CHANNEL, lockName));
        request(Requests.release(CHANNEL, lockName));
        return (Reply.Granted) granted;
    }

    private Reply request(Request request) {
        apply(new Command.SessionOnline("s", 1, "alice", "g"));
        return apply(new Command.ClientRequest(new Caller("s", 1, table.lastIndex()), request)).stream()
                .filter(Effect.Replied.class::isInstance)
                .map(effect -> ((Effect.Replied) effect).stampedReply().reply())
                .findFirst()
                .orElseThrow();
    }

    private List<Effect> apply(Command command) {
        return table.apply(table.lastIndex() + 1, new Moment(1_000, 1_000), command);
    }
}
