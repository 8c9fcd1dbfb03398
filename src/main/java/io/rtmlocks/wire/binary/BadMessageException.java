// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

/** The bytes are not a valid message, or the message has an unsupported version. The receiver drops the message and counts it. */
public final class BadMessageException extends Exception {

    public BadMessageException(String reason) {
        super(reason);
    }
}
