// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.invariant;

/** Names a broken invariant and the evidence. */
public final class InvariantViolation extends AssertionError {

    private static final long serialVersionUID = 1;
    private final String invariant;

    public InvariantViolation(String invariant, String message) {
        super(invariant + ": " + message);
        this.invariant = invariant;
    }

    public String invariant() {
        return invariant;
    }
}
