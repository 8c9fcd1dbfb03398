// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.webhook;

import io.rtmlocks.reload.WatchedFile;
import java.util.List;
import java.util.function.Consumer;

/** The receiver of one webhook. All shards of a node share it. A simulation replaces it. */
@FunctionalInterface
public interface WebhookEndpoint {

    /**
     * Makes one attempt to deliver a message. It neither blocks nor throws.
     *
     * @param onOutcome called once, within a bounded time and on any thread
     */
    void post(WebhookMessage message, Consumer<Outcome> onOutcome);

    /** How many events the receiver takes in one request. From 2 on, it gets all of them in batches. */
    default int batchSize() {
        return 1;
    }

    /**
     * @param problem for the log; empty if the receiver has taken the message
     * @param retryAfterMillis how long the receiver wants to be left alone, 0 if it has not said so
     */
    record Outcome(String problem, long retryAfterMillis) {
        public static final Outcome DELIVERED = new Outcome("", 0);

        public boolean isDelivered() {
            return problem.isEmpty();
        }
    }

    /** The files with its secrets. */
    default List<WatchedFile<?>> secretFiles() {
        return List.of();
    }
}
