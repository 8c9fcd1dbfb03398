// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.version;

import java.util.Objects;

/** The release that this process runs. Several releases can have the same {@link FormatVersion}. */
public final class Release {

    /** The release number, such as 1.1.0; empty if the classes were not loaded from the jar. */
    public static final String VERSION =
            Objects.requireNonNullElse(Release.class.getPackage().getImplementationVersion(), "");

    /** The Java runtime, such as {@code 17.0.21.1+2 (Eclipse Adoptium)}. */
    public static final String JAVA = Runtime.version() + " (" + System.getProperty("java.vendor") + ")";

    private Release() {}
}
