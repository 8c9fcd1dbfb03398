// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Starts the program that users get. */
public final class PackagedJar {

    public static final Path PATH = Path.of("target/rtm-locks.jar").toAbsolutePath();

    /** That of the archive, which {@code -Pall} and {@code -Parchive} build. */
    public static final Path LAUNCHER =
            Path.of("target/rtm-locks/bin/rtm-locks").toAbsolutePath();

    public static final String JAVA = ProcessHandle.current().info().command().orElse("java");

    public static final String NO_PREVIOUS_RELEASE =
            "The previous release is missing. Fetch the whole Git history, or pass -Drtm.earlier.jar=FILE.";

    /** Lets a process see as many cores as the test, which {@code -Dtest.jvm.cores} sets. */
    public static final String SAME_CORES =
            "-XX:ActiveProcessorCount=" + Runtime.getRuntime().availableProcessors();

    /** For short runs. A node derives its limits from the heap, so that is fixed too; a later {@code -Xmx} overrides it. */
    private static final List<String> JVM_ARGUMENTS =
            List.of(SAME_CORES, "-Xmx1g", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:MetaspaceSize=256m");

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

    /** The jar that {@code -Drtm.earlier.jar} names, or else the one from the Git history. Empty if the history lacks it. */
    public static Optional<Path> findPreviousRelease() throws IOException, InterruptedException {
        String jar = System.getProperty("rtm.earlier.jar");
        return jar == null ? buildPreviousRelease() : Optional.of(Path.of(jar));
    }

    private static Optional<Path> buildPreviousRelease() throws IOException, InterruptedException {
        ProcessBuilder script = new ProcessBuilder("src/build/previous-release.sh");
        String jar = Programs.run(script.redirectError(Redirect.INHERIT)).strip();
        return jar.isEmpty() ? Optional.empty() : Optional.of(Path.of(jar));
    }

    public static Path previousRelease() throws IOException, InterruptedException {
        return findPreviousRelease().orElseThrow(() -> new AssertionError(NO_PREVIOUS_RELEASE));
    }

    /** The command that runs the jar of any release. */
    public static List<String> javaCommand(Path jar, List<String> jvmArguments) {
        List<String> command = new ArrayList<>();
        command.add(JAVA);
        command.addAll(JVM_ARGUMENTS);
        command.addAll(jvmArguments);
        command.addAll(List.of("-jar", jar.toString()));
        return command;
    }
}
