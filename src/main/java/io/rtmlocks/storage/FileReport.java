// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.storage;

/**
 * Something that was found in a file of the log.
 *
 * @param file its name in the folder
 * @param detail where and what, in a sentence
 */
public record FileReport(String file, Finding finding, String detail) {

    /** The condition of a file. */
    public enum Finding {
        /** As it should be. */
        GOOD,
        /** Harmless: cut off or deleted when the log is opened. */
        UNFINISHED,
        /** Bytes changed or vanished after they were written. */
        DAMAGED
    }

    @Override
    public String toString() {
        return file + ": " + detail;
    }
}
