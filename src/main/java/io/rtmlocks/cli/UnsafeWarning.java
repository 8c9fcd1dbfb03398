// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import java.lang.reflect.Field;

/**
 * The warning that Java 24 and later print when a library first accesses memory through {@code sun.misc.Unsafe}, as Hazelcast does.
 *
 * <p>Java writes it straight to standard error, where it would put four lines of plain text into the JSON log. The option that turns it off
 * has no equivalent in a jar's manifest, so this class marks the warning as already printed. The options {@code
 * --sun-misc-unsafe-memory-access=debug} and {@code =deny} still work.
 */
public final class UnsafeWarning {
    private UnsafeWarning() {}

    /** Must be called before Hazelcast starts. Does nothing on a Java version that does not have the warning. */
    public static void suppress() {
        try {
            Field warned = Class.forName("sun.misc.Unsafe").getDeclaredField("memoryAccessWarned");
            warned.setAccessible(true);
            warned.setBoolean(null, true);
        } catch (ReflectiveOperationException expected) {
            // Java 23 and earlier have neither the field nor the warning.
        }
    }
}
