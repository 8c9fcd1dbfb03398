// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.js;

import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.TestSize;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The Node.js on the path, and the packages of {@code src/package.json}, which the build has installed. */
public final class NodeRuntime {
    public static final Path PACKAGES = Path.of("src/node_modules").toAbsolutePath();
    public static final String ESBUILD = PACKAGES.resolve(".bin/esbuild").toString();

    private static final Path EXECUTABLE = findExecutable();

    private NodeRuntime() {}

    /** The result of a run: the exit code, and the output of both streams. */
    public record Outcome(int exitCode, String output) {}

    public static Path executable() {
        return EXECUTABLE;
    }

    private static Path findExecutable() {
        try {
            return Path.of(Programs.run("node", "--print", "process.execPath").strip());
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("The tests need Node.js on the path.", e);
        }
    }

    /** The text of a file in {@link #PACKAGES}, such as {@code vue/dist/vue.esm-browser.js}. */
    public static String packageFile(String path) {
        try {
            return Files.readString(PACKAGES.resolve(path));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes a folder an app of ES modules with these packages. */
    public static void install(Path app, String... packages) throws IOException, InterruptedException {
        Files.writeString(app.resolve("package.json"), "{\"type\": \"module\"}");
        List<String> command =
                new ArrayList<>(List.of("npm", "install", "--silent", "--no-audit", "--no-fund", "--install-links"));
        command.addAll(List.of(packages));
        // Node.js would make inherited streams non-blocking, and Surefire talks to this JVM through them.
        Programs.run(new ProcessBuilder(command).directory(app.toFile()));
    }

    /** Runs Node in the project's directory. If the test's time limit interrupts it, the exception has the output so far. */
    public static Outcome run(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(executable().toString()));
        command.addAll(arguments);
        Path output = Files.createTempFile("node", ".out");
        try {
            ProcessBuilder builder = new ProcessBuilder(command);
            builder.environment().put("RTM_SIZE", TestSize.CURRENT.toString());
            Process node = builder.redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                return new Outcome(node.waitFor(), Files.readString(output, StandardCharsets.UTF_8));
            } catch (InterruptedException _) {
                throw new InterruptedException(command + "\n" + Files.readString(output, StandardCharsets.UTF_8));
            } finally {
                node.descendants().forEach(ProcessHandle::destroyForcibly);
                node.destroyForcibly();
            }
        } finally {
            Files.delete(output);
        }
    }
}
