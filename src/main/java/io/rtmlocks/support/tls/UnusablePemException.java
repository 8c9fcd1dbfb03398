// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.tls;

import java.nio.file.Path;

/** A PEM file cannot be used. The message names the file and the {@link #reason}. */
public final class UnusablePemException extends IllegalArgumentException {
    private final Path file;
    private final String reason;
    private final boolean isTooEarly;

    UnusablePemException(Path file, String reason) {
        this(file, reason, false);
    }

    UnusablePemException(Path file, String reason, boolean isTooEarly) {
        super(file + ": " + reason);
        this.file = file;
        this.reason = reason;
        this.isTooEarly = isTooEarly;
    }

    /** Whether the only problem is that the certificate is not valid yet, so that the file will become usable without a change. */
    public boolean isTooEarly() {
        return isTooEarly;
    }

    public Path file() {
        return file;
    }

    /** What is wrong with the file, and the remedy. */
    public String reason() {
        return reason;
    }
}
