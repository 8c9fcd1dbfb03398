// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client.concurrent;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.LocksException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * A number of permits for the clients of all processes. A permit is a {@link Grant}: close it to give it back.
 *
 * <pre>{@code
 * RtmSemaphore downloads = new RtmSemaphore(client, "shop", "downloads", 3);
 * try (Grant permit = downloads.acquire()) {
 *     download();
 * }
 * }</pre>
 *
 * <p>A client has one permit at most: its threads take turns. Make a client for each thread that shall have a permit of its own. Each
 * semaphore sets the number of permits at its first use; a smaller number takes no permit away. Thread-safe.
 */
public final class RtmSemaphore {
    private final LocksClient client;
    private final String channel;
    private final String name;
    private final int permits;
    private final AcquireOptions options;
    private volatile boolean isNumberSet;

    /** @param permits from 1 to 1,000,000 */
    public RtmSemaphore(LocksClient client, String channel, String name, int permits) {
        this.client = client;
        this.channel = channel;
        this.name = name;
        this.permits = permits;
        this.options = AcquireOptions.CREATE.shared().maxHolders(permits);
    }

    /**
     * Waits for a permit, also while there is no connection.
     *
     * @throws LocksException if the service refuses the request
     */
    public Grant acquire() throws InterruptedException {
        setNumber();
        return client.acquire(channel, name, options);
    }

    /**
     * Takes a permit if there is one in time.
     *
     * @param time zero not to wait
     * @return nothing if others have all permits
     * @throws LocksException if the service refuses the request, or does not reply
     */
    public Optional<Grant> tryAcquire(Duration time) throws InterruptedException {
        setNumber();
        return client.tryAcquire(channel, name, options.timeout(time));
    }

    /** A lock that exists keeps its number when it is acquired. */
    private void setNumber() throws InterruptedException {
        if (isNumberSet) {
            return;
        }
        Map<String, Object> fields =
                Map.of("channel", channel, "lockName", name, "ifExists", "update", "maxHolders", permits);
        try {
            var unused = client.request("setLock", fields).get();
            isNumberSet = true;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof LocksException refusal ? refusal : new IllegalStateException(e.getCause());
        }
    }
}
