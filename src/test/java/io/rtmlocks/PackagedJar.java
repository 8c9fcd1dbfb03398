// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Starts the jar that users get. */
public final class PackagedJar {

    public static final Path PATH = Path.of("target/rtm-locks.jar").toAbsolutePath();

    private static final Path CLASS_ARCHIVE = Path.of("target/rtm-locks.jsa").toAbsolutePath();
    private static final List<String> JVM_ARGUMENTS =
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:MetaspaceSize=256m");

    private PackagedJar() {}

    /**
     * The command that runs the jar, for short runs: its classes come from an archive, which halves the time of a start.
     *
     * @param jvmArguments further arguments of the JVM
     */
    public static List<String> command(String... jvmArguments) throws IOException {
        createClassArchive();
        List<String> arguments = new ArrayList<>(List.of(jvmArguments));
        arguments.addAll(List.of("-XX:SharedArchiveFile=" + CLASS_ARCHIVE, "-Xlog:disable", "-Xlog:all=error:stderr"));
        return javaCommand(PATH, arguments);
    }

    /** The command that runs the jar of any release, without a class archive. */
    public static List<String> javaCommand(Path jar, List<String> jvmArguments) {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(JVM_ARGUMENTS);
        command.addAll(jvmArguments);
        command.addAll(List.of("-jar", jar.toString()));
        return command;
    }

    /** Starts a cluster and stops it, unless another test JVM has done so. */
    private static synchronized void createClassArchive() throws IOException {
        try (FileChannel file = FileChannel.open(
                Path.of(CLASS_ARCHIVE + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            var unused = file.lock();
            if (Files.exists(CLASS_ARCHIVE)
                    && Files.getLastModifiedTime(CLASS_ARCHIVE).compareTo(Files.getLastModifiedTime(PATH)) > 0) {
                return;
            }
            Files.deleteIfExists(CLASS_ARCHIVE);
            List<String> command =
                    javaCommand(PATH, List.of("-XX:ArchiveClassesAtExit=" + CLASS_ARCHIVE, "-Xlog:disable"));
            command.addAll(List.of("dev", "--nodes", "3", "--port", String.valueOf(FreePorts.firstForDevNodes(3))));
            ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
            builder.environment().keySet().removeIf(name -> name.startsWith("RTM_"));
            Process node = builder.start();
            String unusedReady = node.inputReader().readLine();
            node.destroy();
            node.onExit().join();
        }
    }
}
