// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.version;

import java.util.Objects;

/** The release that this process runs. Several releases can have the same {@link FormatVersion}. */
public final class Release {

    /** Such as 0.3.0; empty if the classes do not come from the jar. */
    public static final String VERSION =
            Objects.requireNonNullElse(Release.class.getPackage().getImplementationVersion(), "");

    private Release() {}
}
