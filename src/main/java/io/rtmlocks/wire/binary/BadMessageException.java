// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

/** The bytes are not a valid message, or one of another version. The receiver drops and counts them. */
public final class BadMessageException extends Exception {

    private static final long serialVersionUID = 1;

    public BadMessageException(String reason) {
        super(reason);
    }
}
