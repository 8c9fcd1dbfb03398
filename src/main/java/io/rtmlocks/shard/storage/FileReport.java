// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

/**
 * One result of checking a file of the log.
 *
 * @param file the name of the file within the folder
 * @param detail a sentence that says what was found, and where
 */
public record FileReport(String file, Finding finding, String detail) {

    /** The condition of a file. */
    public enum Finding {
        /** The file is intact. */
        GOOD,
        /** An unfinished write. It is harmless, and is truncated or deleted when the log is opened. */
        UNFINISHED,
        /** Bytes changed or vanished after they were written. */
        DAMAGED
    }

    @Override
    public String toString() {
        return file + ": " + detail;
    }
}
