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

    /** A version such as 25.0.1, with its last number as the second group. */
    private static final Pattern JDK_VERSION = Pattern.compile("\\b([2-9]\\d\\.0\\.(?:\\d+\\.)*)(\\d+)");

    @TempDir
    private Path programs;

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
        assertThat(accepts(version)).isEqualTo(isAccepted);
    }

    @Test
    void patchLevelOfTheManual_isTheOldestThatIsAccepted() throws IOException {
        String manual = Files.readString(Path.of("src/docs/operating/upgrade.md"));

        assertThat(JDK_VERSION.matcher(manual).results()).isNotEmpty().allSatisfy(level -> {
            String justBefore = level.group(1) + (Integer.parseInt(level.group(2)) - 1) + ".99";
            assertThat(accepts(level.group())).as(level.group()).isTrue();
            assertThat(accepts(justBefore)).as(justBefore).isFalse();
        });
    }

    /** The check of Python comes next, and ends the script before it changes anything. */
    private boolean accepts(String version) throws IOException {
        install("mvn", "echo 'Java version: " + version + ", vendor: Eclipse Adoptium, runtime: /opt/jdk'");
        install("git", "true");
        ProcessBuilder script = new ProcessBuilder(SCRIPT.toString());
        script.environment().put("PATH", programs + ":" + System.getenv("PATH"));
        script.environment().put("PYTHON", "false");

        String message = catchThrowable(() -> Programs.run(script)).getMessage();
        assertThat(message).containsAnyOf("lacks pip", "Maven runs on Java " + version);
        return message.contains("lacks pip");
    }

    private void install(String name, String command) throws IOException {
        Path file = Files.writeString(programs.resolve(name), "#!/bin/sh\n" + command + "\n");
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }
}
