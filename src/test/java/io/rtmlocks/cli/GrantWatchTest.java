// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.testing.MemoryNode;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A grant that is about to expire is checked first, and then reported early enough to stop a command. */
class GrantWatchTest {
    /** With a ttl of 10 s: the notice is at most 5 s, the margin 0.3 s, and the first check comes 2 s before the notice. */
    @ParameterizedTest
    @CsvSource({"2000, 2300, 4300", "5000, 5300, 7300", "60000, 5300, 7300"})
    void expiringGrant_isCheckedThenReportedInAdvance(long noticeMillis, long reportedAt, long checkedAt) {
        GrantWatch.ExpiryNotice notice = new GrantWatch.ExpiryNotice(noticeMillis, 10_000);
        assertThat(notice.isDue(reportedAt + 1)).isFalse();
        assertThat(notice.isDue(reportedAt)).isTrue();
        assertThat(notice.usableMillis(reportedAt)).isEqualTo(Math.min(noticeMillis, 5_000));
        assertThat(notice.usableMillis(100)).isZero();

        assertThat(notice.beginCheckIfDue(checkedAt + 1)).isFalse();
        assertThat(notice.beginCheckIfDue(checkedAt)).isTrue();
        assertThat(notice.beginCheckIfDue(checkedAt - 99))
                .as("a second check within 100 ms")
                .isFalse();
        assertThat(notice.beginCheckIfDue(checkedAt - 100)).isTrue();
        assertThat(notice.beginCheckIfDue(9_800)).as("confirmed").isFalse();
        assertThat(notice.beginCheckIfDue(checkedAt)).isTrue();
    }

    /** The client begins to move when 4.9 s of a ttl of 10 s are left, and 19.9 s of 30 s. */
    @ParameterizedTest
    @CsvSource({"10000, 1000, 1300", "10000, 5000, 2300", "30000, 5000, 5300", "30000, 60000, 15300"})
    void silentNode_leavesTheClientTimeToMove(long ttlMillis, long noticeMillis, long reportedAt) {
        GrantWatch.ExpiryNotice notice = GrantWatch.ExpiryNotice.ofTtl(noticeMillis, ttlMillis);
        assertThat(notice.isDue(reportedAt + 1)).isFalse();
        assertThat(notice.isDue(reportedAt)).isTrue();
    }

    @Test
    void endOfAGrant_leavesItsCommandHalfOfTheTime_andIsReportedBeforeIt() {
        GrantWatch.EndNotice notice = new GrantWatch.EndNotice(5_000);
        assertThat(notice.of(60_000).isDue(60_000)).isFalse();
        assertThat(notice.of(59_950).isDue(5_300)).isTrue();

        assertThat(notice.of(3_000).isDue(3_000)).as("a take-over").isFalse();
        assertThat(notice.of(2_400).isDue(2_400)).isFalse();
        assertThat(notice.of(1_800).isDue(1_800)).isTrue();
        assertThat(notice.of(1_800).usableMillis(1_800)).isEqualTo(1_500);
    }

    @Test
    void maximumHoldTime_leavesTheWholeGracePeriod_evenIfTheTtlIsShorter() {
        try (MemoryNode node = new MemoryNode()) {
            AcquireOptions terms =
                    AcquireOptions.CREATE.ttl(Duration.ofSeconds(10)).maxHold(Duration.ofMinutes(2));
            Grant grant = node.connect("alice").acquireUninterruptibly("c", "l", terms);
            GrantWatch watch = new GrantWatch(grant, 30_000, new ServiceLink(1), 0);
            long nowMillis = 0;

            while (!watch.poll(nowMillis).isEnding()) {
                node.advance(Duration.ofMillis(100));
                nowMillis += 100;
            }

            assertThat(grant.endsIn().orElseThrow()).isBetween(Duration.ofSeconds(30), Duration.ofSeconds(31));
            assertThat(watch.poll(nowMillis).reason()).contains("maximum hold time");
        }
    }

    /** A process that has survived SIGKILL keeps the lock until the grant is gone. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void endOfTheMaximumHoldTime_countsAsGone_onlyWhileConnected(boolean isConnected) {
        try (MemoryNode node = new MemoryNode()) {
            ServiceLink link = new ServiceLink(1);
            LocksClient client = node.connect(
                    LocksClient.builder("ws://in-memory/rtm", "alice").onLinkChange(link::onLinkChange));
            AcquireOptions terms =
                    AcquireOptions.CREATE.ttl(Duration.ofSeconds(60)).maxHold(Duration.ofSeconds(20));
            Grant grant = client.acquireUninterruptibly("c", "l", terms);
            GrantWatch watch = new GrantWatch(grant, 1_000, link, 0);
            if (!isConnected) {
                node.disconnect("alice");
            }
            long nowMillis = 0;

            while (!grant.validFor().isZero()) {
                watch.poll(nowMillis);
                node.advance(Duration.ofMillis(50));
                nowMillis += 50;
            }

            assertThat(watch.poll(nowMillis).isLost(nowMillis)).isTrue();
            assertThat(watch.poll(nowMillis).isGone()).isEqualTo(isConnected);
        }
    }
}
