// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.webhook;

import io.rtmlocks.support.reload.WatchedFile;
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

    /** The maximum number of events in one request. If it is above 1, even a single event is sent as a batch. */
    default int batchSize() {
        return 1;
    }

    /**
     * @param problem for the log; empty if the receiver has taken the message
     * @param retryAfterMillis the delay from the receiver's Retry-After header, or 0
     */
    record Outcome(String problem, long retryAfterMillis) {
        public static final Outcome DELIVERED = new Outcome("", 0);

        public boolean isDelivered() {
            return problem.isEmpty();
        }
    }

    /** The files that hold the webhook's secrets, to be watched for changes. */
    default List<WatchedFile<?>> secretFiles() {
        return List.of();
    }
}
