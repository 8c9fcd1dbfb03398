// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** The first thing that went wrong. What went wrong makes a window void. */
final class FirstFailure implements Consumer<Throwable> {
    private final AtomicReference<Throwable> firstCause = new AtomicReference<>();
    private volatile Consumer<Throwable> onFirst = cause -> {};

    @Override
    public void accept(Throwable failure) {
        if (firstCause.compareAndSet(null, failure)) {
            onFirst.accept(failure);
        }
    }

    /** @param handler called at the first failure, so that nobody waits for what will not come */
    void onFirstFailure(Consumer<Throwable> handler) {
        onFirst = handler;
    }

    boolean hasOccurred() {
        return firstCause.get() != null;
    }

    void rethrow() {
        Throwable failure = firstCause.get();
        if (failure != null) {
            throw new IllegalStateException("the window is void: " + failure.getMessage(), failure);
        }
    }
}
