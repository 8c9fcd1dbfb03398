// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.time.Duration;
import java.util.Optional;

/**
 * The service takes a lock from this client soon, or does not do so any more.
 *
 * @param grant the lock
 * @param left how long the lock still belongs to this client, as the service counts; {@link Grant#validFor} ends a little earlier. Nothing
 *     when the lock stays, because nobody takes it over any more, or its longest time to hold was changed
 * @param revocation who takes the lock over, and why; nothing when its longest time to hold ends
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
