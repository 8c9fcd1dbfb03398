// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Builds the jar of the previous release from the Git history, and keeps it in {@code target}. */
final class PreviousRelease {

    static final String COMMIT = "052db1f5";

    private static final Path JAR = Path.of("target/releases", COMMIT + ".jar").toAbsolutePath();

    private PreviousRelease() {}

    /**
     * @param directory an empty folder for the build
     * @return nothing in a shallow clone or a source archive
     */
    static Optional<Path> jar(Path directory) throws IOException, InterruptedException {
        if (!Files.exists(JAR) && run(directory, "git cat-file -e " + COMMIT)) {
            boolean isBuilt = run(
                    directory,
                    "git archive " + COMMIT + " | tar -x -C \"$0\" && cd \"$0\" && mvn -B -q -DskipTests package");
            assertThat(isBuilt).as(Files.readString(logIn(directory))).isTrue();
            Files.createDirectories(JAR.getParent());
            Files.move(directory.resolve("target/rtm-locks.jar"), JAR);
        }
        return Optional.of(JAR).filter(Files::exists);
    }

    /** @param script gets the folder as {@code $0} */
    private static boolean run(Path directory, String script) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-c", script, directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(logIn(directory).toFile())
                .start();
        return shell.waitFor() == 0;
    }

    private static Path logIn(Path directory) {
        return directory.resolve("build.log");
    }
}
