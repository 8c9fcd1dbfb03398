// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Starts a user's program with the standard streams of this process: as a {@link SpawnedProcess} on Linux, and by Java elsewhere. */
public final class NativeCommand {
    private static final boolean IS_LINUX = System.getProperty("os.name", "").equals("Linux");

    private NativeCommand() {}

    /** Does the slow part of {@link #start} in advance, so that it does not add to the time for which the lock is held. */
    public static void prepare() {
        if (IS_LINUX) {
            SpawnedProcess.prepare();
        }
    }

    /**
     * @param command the program and its arguments, as {@link NativeText} decodes them
     * @param added variables to add to the environment of this process
     * @param removed the names of variables to leave out
     */
    static Process start(
            List<String> command, Map<String, String> added, Set<String> removed, InheritedDescriptors descriptors)
            throws IOException {
        if (!IS_LINUX) {
            ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
            builder.environment().keySet().removeAll(removed);
            builder.environment().putAll(added);
            return builder.start();
        }
        List<String> environment = new ArrayList<>(Libc.environment());
        environment.removeIf(variable -> {
            String name = variable.split("=", 2)[0];
            return removed.contains(name) || added.containsKey(name);
        });
        added.forEach((name, value) -> environment.add(name + '=' + value));
        return SpawnedProcess.start(command, environment, descriptors);
    }
}
