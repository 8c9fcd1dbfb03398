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
import org.junit.jupiter.api.Test;

/** Alice has acquired the locks A and B together, with a note. The lock C is free, and the state budget is used up. */
class ListsWithoutRoomTest {

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private final SessionCommands commands = new SessionCommands(new ScriptNames(0));

    @Test
    void renewal_isRefusedOnlyIfItsNoteIsLonger() {
        fill(FormatVersion.CURRENT);

        assertThat(reply("alice/1", "acquireLock A,B note=cart")).isInstanceOf(Reply.LocksGranted.class);
        assertThat(reply("alice/1", "acquireLock A,B note=checkout").rejection())
                .isEqualTo(Rejection.stateFull());
    }

    @Test
    void keptLocks_canBeReclaimed_butNotTogetherWithAnotherLock() {
        fill(FormatVersion.CURRENT);
        reply("alice/1", "releaseLock A,B keep");

        assertThat(reply("alice/2", "acquireLock A,B,C").rejection()).isEqualTo(Rejection.stateFull());
        assertThat(reply("alice/2", "acquireLock A,B,D create").rejection()).isEqualTo(Rejection.stateFull());
        assertThat(reply("alice/2", "acquireLock A,B note=cart")).isInstanceOf(Reply.LocksGranted.class);
    }

    @Test
    void lease_takesOverTheLocksOfItsUser_butNoOtherLock() {
        fill(FormatVersion.CURRENT);
        Reply withFreeLock = reply("shop/1", "call lease A,B,C seconds=60 for=alice takeOver own");
        Reply ownLocks = reply("shop/2", "call lease A,B seconds=60 for=alice takeOver own");

        assertThat(withFreeLock.rejection()).isEqualTo(Rejection.stateFull());
        assertThat(ownLocks).isInstanceOf(Lease.View.class);
    }

    /** Replicas of two releases must agree until the last node is upgraded. */
    @Test
    void inFormat17_aRenewalWithAnyNoteIsRefused() {
        fill(17);

        assertThat(reply("alice/1", "acquireLock A,B note=cart").rejection()).isEqualTo(Rejection.stateFull());
        assertThat(reply("alice/1", "acquireLock A,B")).isInstanceOf(Reply.LocksGranted.class);
    }

    private void fill(int version) {
        apply(new Command.VersionRaised(version));
        List.of("alice/1", "alice/2").forEach(session -> apply(commands.command(session, new ScriptLine("online"))));
        reply("alice/1", "acquireLock A,B create keep=900 note=cart");
        reply("alice/1", "setLock C");
        apply(new Command.QuotaChanged(
                new StateQuota(0, Long.MAX_VALUE, List.of(), Long.MAX_VALUE, Long.MAX_VALUE, 0, 0, 0, 0)));
    }

    private List<Effect> apply(Command command) {
        return table.apply(table.lastIndex() + 1, new Moment(1, 1), command);
    }

    private Reply reply(String session, String request) {
        return apply(commands.command(session, new ScriptLine(request))).stream()
                .filter(Effect.Replied.class::isInstance)
                .map(effect -> ((Effect.Replied) effect).stampedReply().reply())
                .findFirst()
                .orElseThrow();
    }
}
