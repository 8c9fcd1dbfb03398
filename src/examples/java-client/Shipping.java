// SPDX-License-Identifier: Apache-2.0
import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.LocksClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs work under a lock without blocking. The timeout ends the wait, but work that has started keeps the lock until it is done. */
public class Shipping {
    public static CompletableFuture<Void> ship(LocksClient client, String order, Runnable work) {
        return client.withLockAsync("orders", order, AcquireOptions.CREATE, grant -> CompletableFuture.runAsync(work))
                .orTimeout(30, TimeUnit.SECONDS);
    }
}
