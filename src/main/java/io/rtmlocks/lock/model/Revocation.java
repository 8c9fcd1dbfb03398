// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/**
 * Who has revoked a lock or taken it over, and why.
 *
 * @param by a user, or the name that an operator gave
 * @param reason a sentence for the former owner, or an empty text
 */
public record Revocation(String by, String reason) implements Described {

    @Override
    public void describe(FieldWriter out) {
        out.text("revokedBy", by).optionalText("reason", reason);
    }
}
