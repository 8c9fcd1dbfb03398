// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Reply;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls and leases that a table of format 15 has begun go on after the upgrade. */
class CallsAcrossUpgradeTest {

    private static final long FORMAT_15_ID = 0x1234_5678_0000_0001L;
    private static final String BEFORE = " id=" + FORMAT_15_ID;
    private static final String AFTER = " epoch=2 id=" + Call.requestIdOf(FORMAT_15_ID, 7);

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private final SessionCommands commands = new SessionCommands(new ScriptNames(0));
    private long nowMillis;

    @BeforeEach
    void start() {
        table.raiseVersion(15);
    }

    private List<Effect> apply(Command command) {
        return table.apply(table.lastIndex() + 1, new Moment(nowMillis, nowMillis), command);
    }

    private void upgrade() {
        apply(new Command.VersionRaised(FormatVersion.CURRENT));
    }

    private List<Reply> call(int key, String request) {
        return apply(commands.command("shop/" + key, new ScriptLine("call " + request))).stream()
                .filter(Effect.Replied.class::isInstance)
                .map(effect -> ((Effect.Replied) effect).stampedReply().reply())
                .toList();
    }

    @Test
    void retries_getTheOutcomesFromBeforeTheUpgrade() {
        List<Reply> lease = call(1, "lease L create seconds=60" + BEFORE);
        List<Reply> write = call(2, "setChannelMetadata k:v" + BEFORE);
        call(3, "lease L seconds=60 retry timeout=60s" + BEFORE);
        upgrade();

        assertThat(call(1, "lease L create seconds=60" + AFTER)).isEqualTo(lease);
        assertThat(call(2, "setChannelMetadata k:v" + AFTER)).isEqualTo(write);
        assertThat(call(3, "lease L seconds=60 retry timeout=60s" + AFTER)).isEmpty();
        assertThat(call(4, "commitLease shop/1.1").get(1)).isInstanceOf(Lease.View.class);
        assertThat(call(1, "lease L create seconds=60" + AFTER).get(0).rejection())
                .isEqualTo(Rejection.leaseCommitted());
        assertThat(table.snapshot().toTable().ledger.bytes()).isEqualTo(table.ledger.bytes());
    }

    @Test
    void contentsThatFormat15Confuses_differAfterTheUpgrade() {
        upgrade();
        call(1, "lease L create seconds=60" + AFTER);

        assertThat(call(1, "lease M create seconds=60 id=" + Call.requestIdOf(FORMAT_15_ID, 8))
                        .get(0)
                        .rejection())
                .isEqualTo(Rejection.keyReused());
    }

    @Test
    void leaseWithOneTimer_keepsItsEndAndCanBeGivenMoreTime() {
        call(1, "setLock S hold=100 fixed=1");
        call(2, "lease S seconds=60");
        upgrade();
        nowMillis = 50_000;
        call(3, "setLock S update hold=900");

        assertThat(endOf(call(4, "getLease shop/2.1"))).isEqualTo(60_000);
        assertThat(endOf(call(5, "extendLease shop/2.1 seconds=600"))).isEqualTo(650_000);
    }

    private static long endOf(List<Reply> replies) {
        return ((Lease.View) replies.get(0)).endUtcMillis();
    }
}
