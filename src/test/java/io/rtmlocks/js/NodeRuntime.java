// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.js;

import com.microsoft.playwright.impl.driver.Driver;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.TestSize;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The Node.js that Playwright uses, so that every test runs on a machine without Node. The build unpacks it, and names it in the
 * environment variable {@code PLAYWRIGHT_NODEJS_PATH}.
 */
public final class NodeRuntime {
    private static final Duration RUN_TIMEOUT = Duration.ofMinutes(TestSize.of(15, 15, 60));

    private NodeRuntime() {}

    /** The result of a run: the exit code, and the output of both streams. */
    public record Outcome(int exitCode, String output) {}

    public static Path executable() {
        Driver driver = Driver.ensureDriverInstalled(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1"), false);
        return Path.of(driver.createProcessBuilder().command().get(0));
    }

    /** Makes a folder an app of ES modules with these packages. Needs npm on the path. */
    public static void install(Path app, String... packages) throws IOException, InterruptedException {
        Files.writeString(app.resolve("package.json"), "{\"type\": \"module\"}");
        List<String> command =
                new ArrayList<>(List.of("npm", "install", "--silent", "--no-audit", "--no-fund", "--install-links"));
        command.addAll(List.of(packages));
        // Node.js would make inherited streams non-blocking, and Surefire talks to this JVM through them.
        Programs.run(new ProcessBuilder(command).directory(app.toFile()));
    }

    /** Runs Node in the project's directory. Throws if it takes longer than {@link #RUN_TIMEOUT}. */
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
            boolean hasExited = node.waitFor(RUN_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            node.descendants().forEach(ProcessHandle::destroyForcibly); // one for each test file
            node.destroyForcibly();
            String text = Files.readString(output, StandardCharsets.UTF_8);
            if (!hasExited) {
                throw new IllegalStateException("still running after " + RUN_TIMEOUT + ": " + command + "\n" + text);
            }
            return new Outcome(node.exitValue(), text);
        } finally {
            Files.delete(output);
        }
    }
}
