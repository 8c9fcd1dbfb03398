// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.Transport;
import io.rtmlocks.client.concurrent.LeaderElection;
import io.rtmlocks.client.concurrent.RtmLock;
import io.rtmlocks.client.shedlock.RtmLockProvider;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.Test;

/** The first grant is revoked while its reply is on the way. No work may begin under it. */
class LostOnArrivalTest {
    private final TestClock clock = new TestClock();
    private final MemoryGateway gateway = new MemoryGateway(clock);
    private final LocksClient client = LocksClient.builder("ws://in-memory/rtm", "alice")
            .connect(clock.loopOfClient(), (url, listener) -> gateway.open(url, new RevokingLink(listener)));

    @Test
    void tryLock_fails() {
        assertThat(new RtmLock(client, "c", "l").tryLock()).isFalse();
    }

    @Test
    void lock_acquiresAgain() {
        RtmLock lock = new RtmLock(client, "c", "l");

        lock.lock();
        try {
            assertThat(lock.grant()).isPresent();
        } finally {
            lock.unlock();
        }
    }

    @Test
    void task_doesNotRun() {
        LockConfiguration task = new LockConfiguration(ClockProvider.now(), "l", Duration.ofMinutes(1), Duration.ZERO);

        assertThat(new RtmLockProvider(client, "c").lock(task)).isEmpty();
    }

    @Test
    void leader_beginsWithTheNextGrant() {
        CompletableFuture<Duration> validity = new CompletableFuture<>();
        LeaderElection election = LeaderElection.join(client, "c", "l", grant -> validity.complete(grant.validFor()));

        try (election) {
            assertThat(validity.join()).isPositive();
        }
    }

    private final class RevokingLink implements Transport.Listener {
        private final Transport.Listener listener;
        private boolean hasRevoked;

        RevokingLink(Transport.Listener listener) {
            this.listener = listener;
        }

        @Override
        public void onOpen(Transport.Socket socket) {
            listener.onOpen(socket);
        }

        @Override
        public void onText(String text) {
            if (!hasRevoked && text.contains("fencingToken")) {
                hasRevoked = true;
                gateway.revoke("c", "l");
            }
            listener.onText(text);
        }

        @Override
        public void onClose(int code, String reason) {
            listener.onClose(code, reason);
        }
    }
}
