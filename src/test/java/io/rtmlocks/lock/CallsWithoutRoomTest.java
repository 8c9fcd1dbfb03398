// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.StateQuota;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls of a user who is at their share of the state budget. */
class CallsWithoutRoomTest {

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private final SessionCommands commands = new SessionCommands(new ScriptNames(0));

    @BeforeEach
    void fill() {
        table.raiseVersion(FormatVersion.CURRENT);
        for (int i = 0; i < StateAdmission.SESSIONS_AT_SHARE_MAX; i++) {
            call(i, "lease L" + i + " create seconds=900");
        }
        limitUsersTo(1);
    }

    private void limitUsersTo(long bytes) {
        apply(new Command.QuotaChanged(
                new StateQuota(Long.MAX_VALUE, bytes, List.of(), Long.MAX_VALUE, Long.MAX_VALUE, 0, 0, 0, 0)));
    }

    private List<Effect> apply(Command command) {
        return table.apply(table.lastIndex() + 1, new Moment(1, 1), command);
    }

    private Reply call(int key, String request) {
        return apply(commands.command("shop/" + key, new ScriptLine("call " + request))).stream()
                .filter(Effect.Replied.class::isInstance)
                .map(effect -> ((Effect.Replied) effect).stampedReply().reply())
                .findFirst()
                .orElseThrow();
    }

    @Test
    void onlyAdditionsAreRefused_andThatIsNotRemembered() {
        long bytes = table.ledger.bytes();

        assertThat(call(100, "lease M create seconds=1").rejection()).isEqualTo(Rejection.shareFull());
        assertThat(call(101, "setLock L0 update")).isInstanceOf(Reply.LockSet.class);
        assertThat(call(102, "commitLease shop/0.1 k:v").rejection()).isEqualTo(Rejection.shareFull());
        assertThat(call(103, "endLease none").rejection().kind()).isEqualTo(Rejection.Kind.NOT_OWNER);
        assertThat(call(104, "extendLease shop/0.1 seconds=1000")).isInstanceOf(Lease.View.class);

        assertThat(table.ledger.bytes()).isEqualTo(bytes);
        limitUsersTo(Long.MAX_VALUE);
        assertThat(call(100, "lease M create seconds=1")).isInstanceOf(Lease.View.class);
    }

    @Test
    void commit_works_andItsRetryGetsTheSameReply() {
        Reply reply = call(100, "commitLease shop/0.1 remove");

        assertThat(call(100, "commitLease shop/0.1 remove epoch=2"))
                .isInstanceOf(Reply.MetadataWritten.class)
                .isEqualTo(reply);
        assertThat(table.snapshot().toTable().ledger.bytes()).isEqualTo(table.ledger.bytes());
    }
}
