// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Duration;
import java.util.Optional;

/**
 * Reports that this client is about to lose a lock, or that it keeps the lock after all.
 *
 * @param grant this client's grant of the lock
 * @param left the time until the service takes the lock away; {@link Grant#validFor} reaches zero slightly earlier. Empty if the client
 *     keeps the lock because the take-over was withdrawn or the maximum hold time was changed
 * @param revocation who is taking the lock over and why, or empty if the maximum hold time is running out
 */
public record LockEnding(Grant grant, Optional<Duration> left, Optional<Revocation> revocation) {
    static LockEnding of(Grant grant, Frame event) {
        boolean isKept = event.text("type").equals("LOCK_KEPT");
        return new LockEnding(
                grant,
                isKept ? Optional.empty() : Optional.of(Duration.ofMillis(event.number("endsInMs"))),
                Optional.ofNullable(Revocation.of(event)));
    }
}
