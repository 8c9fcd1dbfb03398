// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import io.vertx.core.Future;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Lets a test's own thread wait for Vert.x. */
public final class Futures {

    /** Long enough for a cluster to start on a busy machine. */
    private static final long TIMEOUT_SECONDS = 120;

    private Futures() {}

    /** @throws IllegalStateException if the future fails or takes too long */
    public static <T> T await(Future<T> future) {
        try {
            return future.toCompletionStage().toCompletableFuture().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | InterruptedException | TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }
}
