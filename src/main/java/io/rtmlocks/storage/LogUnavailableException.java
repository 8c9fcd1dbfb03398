// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.storage;

/** The log does not take the record: it failed, is closed, or too much waits for the disk. */
public final class LogUnavailableException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    LogUnavailableException(String message) {
        super(message);
    }
}
