// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

/** A request was refused or failed. Contains the HTTP status and a sentence for the operator. */
public final class AdminException extends RuntimeException {
    private final int status;
    private final boolean canForce;

    AdminException(int status, String message) {
        this(status, message, false);
    }

    private AdminException(int status, String message, boolean canForce) {
        super(message, null, false, false);
        this.status = status;
        this.canForce = canForce;
    }

    static AdminException badRequest(String message) {
        return new AdminException(400, message);
    }

    /** Refuses an action that is probably a mistake. The operator can repeat it with {@code force}. */
    static AdminException unlessForced(String message) {
        return new AdminException(409, message, true);
    }

    public int status() {
        return status;
    }

    boolean canForce() {
        return canForce;
    }
}
