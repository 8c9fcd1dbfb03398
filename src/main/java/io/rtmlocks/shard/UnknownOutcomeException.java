// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

/** The log has accepted the request of an operator, and its leader can no longer tell whether it is committed. */
public final class UnknownOutcomeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UnknownOutcomeException() {
        super("the leader changed, so the action may or may not have taken effect: check the lock");
    }
}
