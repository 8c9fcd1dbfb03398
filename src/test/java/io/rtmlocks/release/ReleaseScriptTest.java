// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A release is built only with a JDK that has the security fixes. */
@Tag(Tags.EXTERNAL)
class ReleaseScriptTest {
    private static final Path SCRIPT = Path.of("src/build/release.sh");

    @TempDir
    private Path programs;

    /** The check of Python comes next, and ends the script before it changes anything. */
    @ParameterizedTest
    @CsvSource({
        "17.0.22, false",
        "21.0.14, false",
        "25, false",
        "25.0.3, false",
        "25.0.5, false",
        "25.0.5.0.3, false",
        "25.0.5.1, true",
        "25.0.10, true",
        "26.0.1, false"
    })
    void jdk_isAcceptedFromItsPatchLevel(String version, boolean isAccepted) throws IOException {
        install("mvn", "echo 'Java version: " + version + ", vendor: Eclipse Adoptium, runtime: /opt/jdk'");
        install("git", "true");
        ProcessBuilder script = new ProcessBuilder(SCRIPT.toString());
        script.environment().put("PATH", programs + ":" + System.getenv("PATH"));
        script.environment().put("PYTHON", "false");

        assertThat(catchThrowable(() -> Programs.run(script)))
                .hasMessageContaining(isAccepted ? "lacks pip" : "Maven runs on Java " + version);
    }

    @Test
    void patchLevel_isThatOfTheManual() throws IOException {
        String manual = Files.readString(Path.of("src/docs/operating/upgrade.md"));

        assertThat(Pattern.compile("oldest=([\\d.]+)")
                        .matcher(Files.readString(SCRIPT))
                        .results())
                .hasSize(1)
                .allSatisfy(level -> assertThat(manual).contains(level.group(1)));
    }

    private void install(String name, String command) throws IOException {
        Path file = Files.writeString(programs.resolve(name), "#!/bin/sh\n" + command + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
