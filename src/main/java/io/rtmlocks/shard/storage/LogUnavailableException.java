// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

/** The log refuses the record because it has failed, is closed, or has too many bytes queued. */
public final class LogUnavailableException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    LogUnavailableException(String message) {
        super(message);
    }
}
