// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Instant;
import java.util.List;

/**
 * Reports that others are waiting for a lock that this client holds, or that nobody is waiting any more.
 *
 * @param grant this client's grant of the lock
 * @param next the user who gets the lock next, or an empty string if there is none
 * @param waiters the number of waiters
 * @param queue the first 20 waiters, in order
 */
public record LockWanted(Grant grant, String next, int waiters, List<Waiter> queue) {
    /**
     * A waiter in the queue of a lock.
     *
     * @param online whether the waiter's client is connected; offline waiters are skipped when the lock becomes free
     * @param message the waiter's message to the owner, or an empty string
     */
    public record Waiter(String userId, Instant since, boolean online, String message) {}

    static LockWanted of(Grant grant, Frame event) {
        return new LockWanted(
                grant,
                event.text("next"),
                (int) event.number("waiters"),
                event.objects("queue").stream()
                        .map(waiter -> new Waiter(
                                waiter.text("userId"),
                                Instant.ofEpochMilli(waiter.number("since")),
                                waiter.flag("online"),
                                waiter.text("message")))
                        .toList());
    }
}
