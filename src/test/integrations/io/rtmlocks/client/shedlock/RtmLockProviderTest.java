// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.TestClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

/** {@link RtmLockProvider} keeps the contract of a ShedLock provider. */
class RtmLockProviderTest extends LockProviderContract {
    private static RunningNode node;
    private static LocksClient client;
    private static TestClient watcher;

    @BeforeAll
    static void start() {
        node = RunningNode.withoutRateLimits();
        watcher = node.login("watcher");
        client = LocksClient.connect("ws://127.0.0.1:" + node.port(), "scheduler", null);
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return new RtmLockProvider(client, "c");
    }

    @Override
    ExtensibleLockProvider brokenProvider() {
        LocksClient closed = LocksClient.connect("ws://127.0.0.1:" + node.port(), "scheduler", null);
        closed.close();
        return new RtmLockProvider(closed, "c");
    }

    /** Waits on the timer with which the provider ends its locks, and then for the releases that it has sent. */
    @Override
    protected void sleepFor(Duration duration) {
        new CompletableFuture<Void>()
                .completeOnTimeout(null, duration.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        client.request("getLock", Map.of("channel", "c")).join();
    }

    @Override
    protected void assertUnlocked(String lockName) {
        assertThat(watcher.lockView(lockName).getString("owner")).isEmpty();
    }

    @Override
    protected void assertLocked(String lockName) {
        assertThat(watcher.lockView(lockName).getString("owner")).isEqualTo("scheduler");
    }
}
