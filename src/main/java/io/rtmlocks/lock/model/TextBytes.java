// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/** Estimates the heap that a text takes in the state of a table. Replicas must agree on it, so a change needs a new format. */
public final class TextBytes {

    /** Bytes per character. This counts the string, and its copies in two snapshots, in the log, and in a snapshot being written. */
    public static final int LATIN_CHAR = 5;

    /** One character beyond Latin-1 doubles a string, and makes each of its encoded characters up to three bytes long. */
    private static final int WIDE_CHAR = 14;

    private static final char LATIN_MAX = 0xFF;

    private TextBytes() {}

    /** The characters of a text, without the object that holds them. */
    public static long of(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > LATIN_MAX) {
                return (long) WIDE_CHAR * text.length();
            }
        }
        return (long) LATIN_CHAR * text.length();
    }
}
