// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.bus.LockListSync;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockView;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** A gateway's copy of a channel's locks is exactly what the table shows, and a read carries only what has changed. */
class LockListSyncTest {

    private static final ChannelKey HALL = new ChannelKey(ChannelType.MESSAGE, "hall");

    private LockTable table = newTable();
    private LockListSync.Source source = new LockListSync.Source();
    private long revision;

    private static LockTable newTable() {
        LockTable table = new LockTable(TableLimits.STANDARD);
        table.raiseVersion(FormatVersion.CURRENT);
        return table;
    }

    /** @return the locks that travelled */
    private List<LockView> read(LockListSync.Copy copy, ChannelKey channel, Moment moment) {
        Command read = new Command.ReadChannel(
                1, new Request.Subscribe(channel, true, false, false), false, true, copy.revision());
        Effect.ChannelRead whole = (Effect.ChannelRead) table.read(moment, read).get(0);
        Effect.ChannelRead sent = source.reduce(whole, ++revision);
        assertThat(copy.complete(sent)).isEqualTo(whole.snapshot());
        return sent.snapshot().locks();
    }

    @Test
    void randomCommands_leaveEveryCopyEqualToTheTable() {
        new Seeds(30, 30, 30).forEach(seed -> {
            RunConfig config = RunConfig.of(seed);
            RandomCommands commands = new RandomCommands(config);
            SplittableRandom random = new SplittableRandom(seed);
            List<LockListSync.Copy> copies =
                    List.of(new LockListSync.Copy(), new LockListSync.Copy(), new LockListSync.Copy());
            table = newTable();
            for (int i = 1; i <= 500; i++) {
                Step step = commands.next();
                commands.learnFrom(table.apply(i, step.moment(), step.command()));
                if (i == 1 || random.nextInt(100) == 0) {
                    source = new LockListSync.Source();
                }
                if (random.nextBoolean()) {
                    read(
                            copies.get(random.nextInt(copies.size())),
                            config.channels().get(0),
                            step.moment());
                }
            }
        });
    }

    @Test
    void runningCountdown_isNoChange() {
        LockListSync.Copy copy = new LockListSync.Copy();
        apply(new Command.SessionOnline("s", 1, "alice", "g"));
        apply(request(1, Requests.acquire(HALL, "a")));
        apply(request(2, Requests.acquire(HALL, "b")));
        assertThat(read(copy, HALL, new Moment(1, 1))).hasSize(2);

        apply(request(3, Requests.acquire(HALL, "c")));
        assertThat(read(copy, HALL, new Moment(1, 1)))
                .extracting(LockView::lockName)
                .containsExactly("c");

        apply(new Command.SessionOffline("s", 1));
        assertThat(read(copy, HALL, new Moment(2, 2)))
                .hasSize(3)
                .allMatch(lock -> lock.owner().expiresInMillis() > 0);
        assertThat(read(copy, HALL, new Moment(3_000, 3_000))).isEmpty();
    }

    private static Command request(long id, Request request) {
        return new Command.ClientRequest(new Caller("s", 1, id), request);
    }

    private void apply(Command command) {
        table.apply(table.lastIndex() + 1, new Moment(1, 1), command);
    }
}
