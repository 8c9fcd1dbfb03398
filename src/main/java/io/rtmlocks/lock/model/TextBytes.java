// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/**
 * Estimates the heap that a text takes in the state of a table. The estimate decides which requests are refused, so all replicas must
 * compute the same value. Changing it needs a new format version.
 */
public final class TextBytes {

    /** Bytes per character. This counts the string, and its copies in two snapshots, in the log, and in a snapshot being written. */
    public static final int LATIN_CHAR = 5;

    /**
     * Bytes per character for a text that is not entirely Latin-1. A single such character makes the JVM use two bytes for every character
     * of the string, and each character can take up to three bytes when it is encoded.
     */
    private static final int WIDE_CHAR = 14;

    private static final char LATIN_MAX = 0xFF;

    private TextBytes() {}

    /** The size of a text's characters, without the overhead of the string object. */
    public static long of(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > LATIN_MAX) {
                return (long) WIDE_CHAR * text.length();
            }
        }
        return (long) LATIN_CHAR * text.length();
    }
}
