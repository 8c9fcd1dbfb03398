// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Starts the program that users get. */
public final class PackagedJar {

    public static final Path PATH = Path.of("target/rtm-locks.jar").toAbsolutePath();

    /** That of the archive, which {@code -Pall} and {@code -Parchive} build. */
    public static final Path LAUNCHER =
            Path.of("target/rtm-locks/bin/rtm-locks").toAbsolutePath();

    /** For short runs. */
    private static final List<String> JVM_ARGUMENTS =
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:MetaspaceSize=256m");

    private PackagedJar() {}

    /**
     * The command that runs the launcher, so that each test with processes also tests the trimmed runtime.
     *
     * @param jvmArguments further arguments of the JVM, without spaces
     */
    public static List<String> command(String... jvmArguments) {
        // Java announces this variable on standard error, which tests read, so its options take another way.
        String inherited = System.getenv().getOrDefault("JDK_JAVA_OPTIONS", "");
        String options = inherited + " " + String.join(" ", JVM_ARGUMENTS) + " " + String.join(" ", jvmArguments);
        return new ArrayList<>(List.of("env", "-u", "JDK_JAVA_OPTIONS", "JAVA_OPTS=" + options, LAUNCHER.toString()));
    }

    /** The command that runs the jar of any release. */
    public static List<String> javaCommand(Path jar, List<String> jvmArguments) {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(JVM_ARGUMENTS);
        command.addAll(jvmArguments);
        command.addAll(List.of("-jar", jar.toString()));
        return command;
    }
}
