// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

/** A request was refused or failed. Contains the HTTP status and a sentence for the operator. */
public final class AdminException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final int status;

    AdminException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    static AdminException badRequest(String message) {
        return new AdminException(400, message);
    }

    public int status() {
        return status;
    }
}
