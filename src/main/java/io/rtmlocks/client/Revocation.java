// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import org.jspecify.annotations.Nullable;

/**
 * Says who is taking a lock or a place in its queue from this client, and why.
 *
 * @param revokedBy a user ID, or the name that an operator gave
 * @param reason an explanation for this client's user, or an empty string
 */
public record Revocation(String revokedBy, String reason) {
    static @Nullable Revocation of(Frame event) {
        String revokedBy = event.text("revokedBy");
        return revokedBy.isEmpty() ? null : new Revocation(revokedBy, event.text("reason"));
    }
}
