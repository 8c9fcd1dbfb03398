// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.text;

/** A file cannot be read as text. The message gives the cause, but neither the name of the file nor any of its content. */
public final class UnreadableFileException extends Exception {
    UnreadableFileException(String reason) {
        super(reason);
    }

    public String reason() {
        return String.valueOf(getMessage());
    }
}
