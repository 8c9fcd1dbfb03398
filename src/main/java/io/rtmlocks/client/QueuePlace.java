// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Duration;
import java.util.Optional;

/**
 * The position of a pending acquire call in the queue of a lock.
 *
 * @param lockName the name of the lock; a call for several locks has a position in each of their queues
 * @param position the position in the queue, where 1 is next
 * @param waiters the number of waiters
 * @param expectedWait the estimated remaining wait, or empty if there is no reliable estimate
 */
public record QueuePlace(String lockName, int position, int waiters, Optional<Duration> expectedWait) {
    static QueuePlace of(Frame event) {
        return new QueuePlace(
                event.text("lockName"),
                (int) event.number("position"),
                (int) event.number("waiters"),
                Optional.of(Duration.ofMillis(event.number("expectedWaitMs"))).filter(wait -> !wait.isZero()));
    }
}
