// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Duration;
import java.util.Optional;

/**
 * Reports that this client is about to lose a lock, or that it keeps the lock after all.
 *
 * @param grant this client's grant of the lock
 * @param left the time from the call of the listener until the service takes the lock away, or zero if that has passed;
 *     {@link Grant#validFor} reaches zero slightly earlier. Empty if the client keeps the lock
 *     because the take-over was withdrawn or the maximum hold time was changed
 * @param revocation who is taking the lock over and why, or empty if the maximum hold time is running out
 */
public record LockEnding(Grant grant, Optional<Duration> left, Optional<Revocation> revocation) {
    /** A shorter delay of the listener is ignored, so that a notice of 20 seconds is not reported as 19.999. */
    private static final long DELAY_MILLIS_MIN = 100;

    /** @param delayMillis how long ago the event arrived */
    static LockEnding of(Grant grant, Frame event, long delayMillis) {
        long leftMillis = Math.max(0, event.number("endsInMs") - (delayMillis < DELAY_MILLIS_MIN ? 0 : delayMillis));
        boolean isKept = event.text("type").equals("LOCK_KEPT");
        return new LockEnding(
                grant,
                isKept ? Optional.empty() : Optional.of(Duration.ofMillis(leftMillis)),
                Optional.ofNullable(Revocation.of(event)));
    }
}
