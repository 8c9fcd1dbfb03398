// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Prints messages in their order, on another thread. A full pipe or a paused terminal then cannot keep {@code exec} from watching its lock.
 * Thread-safe.
 */
final class MessageQueue implements Consumer<String> {
    private final Output output;
    private CompletableFuture<?> printed = CompletableFuture.completedFuture(null);

    MessageQueue(Output output) {
        this.output = output;
    }

    @Override
    public synchronized void accept(String message) {
        CompletableFuture<Void> next = printed.thenRunAsync(() -> output.println(message), MessageQueue::startThread);
        // If no thread can be started, drop this message but keep printing later ones.
        printed = next.exceptionally(failure -> null);
    }

    private static void startThread(Runnable task) {
        Thread thread = new Thread(task, "message");
        thread.setDaemon(true);
        thread.start();
    }

    /** Blocks until the messages so far are printed. */
    void flush() {
        CompletableFuture<?> last;
        synchronized (this) {
            last = printed;
        }
        last.join();
    }
}
