// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import io.rtmlocks.harness.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A PostgreSQL server of its own for a test, run from the programs installed on this machine. */
public final class PostgresServer implements AutoCloseable {
    static final String USER = "postgres";
    private static final Path PACKAGES = Path.of("/usr/lib/postgresql");
    private static final long STOP_SECONDS_MAX = 30;

    private final Path programs;
    private final Path directory;
    private final int port = FreePorts.one();
    private final Process server;

    /** @param directory a new one, which other users may enter */
    public PostgresServer(Path directory) throws IOException, InterruptedException {
        this.programs = programs().orElseThrow(() -> new AssertionError("This test needs the package postgresql."));
        this.directory = directory;
        boolean isRoot = System.getProperty("user.name").equals("root");
        if (isRoot) {
            run(List.of("chown", USER, directory.toString()));
        }
        run(asUser(isRoot, "initdb", "-D", ".", "-A", "trust", "-U", USER, "-E", "UTF8", "--locale=C", "-N"));
        server = start(
                asUser(isRoot, "postgres", "-D", ".", "-h", "127.0.0.1", "-p", String.valueOf(port), "-k", "", "-F"));
        Awaitility.await().atMost(Duration.ofSeconds(60)).until(this::isReady);
    }

    private static Optional<Path> programs() throws IOException {
        if (!Files.isDirectory(PACKAGES)) {
            return Optional.empty();
        }
        try (Stream<Path> versions = Files.list(PACKAGES)) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(bin -> Files.isExecutable(bin.resolve("initdb")))
                    .findFirst();
        }
    }

    /** PostgreSQL refuses to run as root. */
    private List<String> asUser(boolean isRoot, String program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (isRoot) {
            command.addAll(List.of("setpriv", "--reuid=" + USER, "--regid=" + USER, "--clear-groups"));
        }
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        return command;
    }

    private Process start(List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    private void run(List<String> command) throws IOException, InterruptedException {
        int status = start(command).waitFor();
        if (status != 0) {
            throw new IllegalStateException(command + " ended with " + status);
        }
    }

    private boolean isReady() throws IOException, InterruptedException {
        List<String> question =
                List.of(programs.resolve("pg_isready").toString(), "-h", "127.0.0.1", "-p", String.valueOf(port));
        return start(question).waitFor() == 0;
    }

    public int port() {
        return port;
    }

    /** @param scheme such as {@code jdbc:postgresql} */
    String url(String scheme) {
        return scheme + "://127.0.0.1:" + port + "/postgres";
    }

    @Override
    public void close() throws InterruptedException {
        server.destroy();
        if (!server.waitFor(STOP_SECONDS_MAX, TimeUnit.SECONDS)) {
            server.destroyForcibly();
        }
    }
}
