// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard;

/** An operator's request was appended to the log, but the leader that appended it can no longer tell whether it was committed. */
public final class UnknownOutcomeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UnknownOutcomeException() {
        super("the leader changed, so the action may or may not have taken effect: check the lock");
    }
}
