// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Builds the jar of the previous release from the Git history, and keeps it in {@code target}. */
final class PreviousRelease {

    static final String COMMIT = "052db1f5";

    private static final Path JAR = Path.of("target/releases", COMMIT + ".jar").toAbsolutePath();

    private static final String BUILD = """
            set -e
            sources=$(mktemp -d)
            trap 'rm -r "$sources"' EXIT
            git archive "$0" | tar -x -C "$sources"
            cd "$sources"
            mvn -B -q -DskipTests package
            mv target/rtm-locks.jar "$1"
            """;

    private PreviousRelease() {}

    /** {@code .ci/run} starts this source file while the tests are being compiled, so it may use nothing but the JDK. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        jar();
    }

    /** @return nothing in a shallow clone or a source archive */
    static Optional<Path> jar() throws IOException, InterruptedException {
        if (!Files.exists(JAR) && succeeds("git cat-file -e $0")) {
            Files.createDirectories(JAR.getParent());
            if (!succeeds(BUILD)) {
                throw new IOException("The release " + COMMIT + " cannot be built. Maven's output is above.");
            }
        }
        return Optional.of(JAR).filter(Files::exists);
    }

    /** @param script gets the commit as {@code $0}, and the path of the jar as {@code $1} */
    private static boolean succeeds(String script) throws IOException, InterruptedException {
        Process shell = new ProcessBuilder("sh", "-c", script, COMMIT, JAR.toString())
                .redirectErrorStream(true)
                .start();
        shell.getInputStream().transferTo(System.out);
        return shell.waitFor() == 0;
    }
}
