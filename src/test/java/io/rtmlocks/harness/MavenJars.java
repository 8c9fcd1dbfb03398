// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Jars that a test needs as files, and that must not be on the class path of all tests. */
public final class MavenJars {
    private static final Path FOLDER = Path.of("target/other-jars").toAbsolutePath();

    private MavenJars() {}

    /** Has Maven fetch the jar, unless an earlier run has, and returns its absolute path. */
    public static Path of(String group, String artifact, String version) throws IOException, InterruptedException {
        // pom.xml has the plugin leave the version out of the file name.
        Path jar = FOLDER.resolve(version).resolve(artifact + ".jar");
        if (Files.notExists(jar)) {
            String coordinates = String.join(":", group, artifact, version);
            Programs.run(
                    "mvn",
                    "-B",
                    "-q",
                    "dependency:copy",
                    "-Dartifact=" + coordinates,
                    "-DoutputDirectory=" + jar.getParent());
        }
        return jar;
    }
}
