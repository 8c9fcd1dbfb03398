// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.log;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.rtmlocks.harness.CapturedLog;
import io.rtmlocks.lock.Requests;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.GrantTerms;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.TableLimits;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.telemetry.LogEvent;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A node in memory either waits out a lease or a kept lock of 900 s after a restart, or has told its operator that it will not. */
class EarlierGrantsTest {

    private static final ChannelKey CHANNEL = new ChannelKey(ChannelType.MESSAGE, "c");
    private static final long SECONDS = 900;
    private static final long TTL_MAX_SECONDS = 300;

    @AutoClose
    private final CapturedLog log = CapturedLog.of(EarlierGrants.class);

    @TempDir
    private Path folder;

    static Stream<Request> longGrants() {
        return Stream.of(
                acquire(GrantTerms.DEFAULT.asLease(SECONDS, new Lease("id", "shop", "", 1))),
                acquire(new GrantTerms(false, 0, false, SECONDS, 0, null)),
                acquire(new GrantTerms(false, 0, false, 0, SECONDS, null)),
                new Lease.Extend(CHANNEL, "id", SECONDS));
    }

    private static Request acquire(GrantTerms terms) {
        Request.AcquireLock plain = Requests.acquire(CHANNEL, "l");
        return new Request.AcquireLock(CHANNEL, "l", List.of(), terms, plain.waiting(), plain.newLock(), null, 0);
    }

    /** @return for how long the next process grants nothing */
    private long grantAndRestart(Request request, long waitSeconds) {
        EarlierGrants grants =
                EarlierGrants.read(folder.resolve("note"), NodeClocks.SYSTEM, TTL_MAX_SECONDS, waitSeconds);
        grants.noteTtl(10);
        grants.noteTtlOf(request, TableLimits.STANDARD);
        grants.noteTtlOf(request, TableLimits.STANDARD);
        return EarlierGrants.read(folder.resolve("note"), NodeClocks.SYSTEM, TTL_MAX_SECONDS, waitSeconds)
                .trustedMillis();
    }

    @ParameterizedTest
    @MethodSource("longGrants")
    void defaultSettings_warnOnceAndWaitOnlyForTheTtl(Request request) {
        assertThat(grantAndRestart(request, 0)).isLessThanOrEqualTo(12_000);
        assertThat(log.events())
                .extracting(ILoggingEvent::getMessage)
                .containsExactly(LogEvent.LEASES_UNPROTECTED.message());
    }

    @ParameterizedTest
    @MethodSource("longGrants")
    void waitAfterLossCoversIt_nextProcessWaitsThatLong(Request request) {
        assertThat(grantAndRestart(request, SECONDS)).isGreaterThan(TTL_MAX_SECONDS * 2_000);
        assertThat(log.events()).isEmpty();
    }
}
