// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.rtmlocks.lock.LockTable;
import io.rtmlocks.lock.model.Caller;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Moment;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.telemetry.Meters;
import io.rtmlocks.telemetry.Metric;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The histogram of hold times has one value for each hold. */
class ShardMetersTest {
    private static final long START_UTC_MILLIS = 1_800_000_000_000L;

    private final LockTable table = new LockTable(TableLimits.STANDARD);
    private final Meters meters = new Meters(new SimpleMeterRegistry());
    private final ShardMeters shardMeters = new ShardMeters(meters, System::nanoTime);

    @Test
    void keptLockExpiresAfterLogout_theKeptTimeIsIncluded() {
        Request acquire = new Request.AcquireLock(
                new ChannelKey(ChannelType.MESSAGE, "c"),
                "l",
                List.of(),
                new GrantTerms(false, 0, false, 30, 0, null, false, null, null),
                new Request.WaitTerms(false, 0, false),
                new Request.NewLock(true, 0, 0),
                null,
                0);
        apply(0, new Command.VersionRaised(FormatVersion.CURRENT));
        apply(0, new Command.SessionOnline("s", 1, "u", "g"));
        apply(0, new Command.ClientRequest(new Caller("s", 1, 1), acquire));
        apply(2_000, new Command.SessionLogout("s", 1));
        apply(30_000, new Command.Tick());

        Timer holdTimes = meters.histogram(Metric.HOLD_SECONDS);
        assertThat(table.counts().held()).isZero();
        assertThat(holdTimes.totalTime(TimeUnit.SECONDS)).isEqualTo(30);
        assertThat(holdTimes.count()).isEqualTo(1);
    }

    private void apply(long millis, Command command) {
        Moment moment = new Moment(START_UTC_MILLIS + millis, millis);
        shardMeters.count(moment, table.apply(table.lastIndex() + 1, moment, command));
    }
}
