// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs a task that blocks. On a small machine, such a task can occupy the only thread of the common pool, which the JDK needs too. */
public final class OwnThread {

    private OwnThread() {}

    public static <T> CompletableFuture<T> supply(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, step -> new Thread(step).start());
    }
}
