// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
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
import org.junit.jupiter.api.Test;

/**
 * Replicas with different settings apply the same commands with the same result: the limits of the leader count on all
 * of them.
 */
class LeaderLimitsTest {

    private static final Seeds SEEDS = new Seeds(25, 50, 100);
    private static final int COMMANDS = 500;
    private static final Moment NOW = new Moment(1_800_000_000_000L, 1_000);
    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final TableLimits NARROW =
            new TableLimits(20, 40, 30, 1, 1, 1, 1, 1, 4, 3, 1_000, 60_000, 2, null, 0, 0, null);

    @Test
    void differentLocalLimits_replicasStayEqualUnderOneLeader() {
        SEEDS.forEach(seed -> {
            RunConfig config = RunConfig.of(seed);
            RandomCommands commands = new RandomCommands(config);
            LockTable leader = new LockTable(config.limits());
            LockTable follower = new LockTable(NARROW);
            leader.raiseVersion(FormatVersion.CURRENT);
            follower.raiseVersion(FormatVersion.CURRENT);
            Step step = new Step(NOW, new Command.LeaderChanged(config.limits()));
            for (int index = 1; index <= COMMANDS; index++) {
                var effects = leader.apply(index, step.moment(), step.command());
                assertThat(follower.apply(index, step.moment(), step.command()))
                        .as("seed %d, %s", seed, step)
                        .isEqualTo(effects);
                commands.learnFrom(effects);
                step = commands.next();
            }
            assertThat(follower.snapshot()).isEqualTo(leader.snapshot());
        });
    }

    @Test
    void restoredTable_keepsLimitsUntilLeaderChanges() {
        LockTable table = new LockTable(TableLimits.STANDARD);
        table.apply(1, NOW, new Command.LeaderChanged(NARROW));
        table.apply(2, NOW, new Command.SessionOnline("s", 1, "u", "g"));
        LockTable restored = table.snapshot().toTable();

        assertThat(setLock(restored, "first")).isInstanceOf(Reply.LockSet.class);
        assertThat(setLock(restored, "second")).isInstanceOf(Reply.Rejected.class);

        restored.apply(restored.lastIndex() + 1, NOW, new Command.LeaderChanged(TableLimits.STANDARD));
        assertThat(setLock(restored, "third")).isInstanceOf(Reply.LockSet.class);
    }

    private static Reply setLock(LockTable table, String lock) {
        long index = table.lastIndex() + 1;
        Command request = new Command.ClientRequest(
                new Caller("s", 1, index), new Request.SetLock(CHANNEL, lock, 0, false, false, 0, 0, 0, false, 0));
        return table.apply(index, NOW, request).stream()
                .filter(Effect.Replied.class::isInstance)
                .map(effect -> ((Effect.Replied) effect).stampedReply().reply())
                .findFirst()
                .orElseThrow();
    }
}
