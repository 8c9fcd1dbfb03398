// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.tls;

import java.nio.file.Path;

/** A PEM file cannot be used. The message contains the reason and the remedy. */
public final class UnusablePemException extends Exception {

    private static final long serialVersionUID = 1L;

    private final transient Path file;

    private final boolean isTooEarly;

    UnusablePemException(Path file, String message) {
        this(file, message, false);
    }

    UnusablePemException(Path file, String message, boolean isTooEarly) {
        super(message);
        this.file = file;
        this.isTooEarly = isTooEarly;
    }

    /** Whether the only problem is that the certificate is not valid yet, so that the file will become usable without a change. */
    public boolean isTooEarly() {
        return isTooEarly;
    }

    public Path file() {
        return file;
    }
}
