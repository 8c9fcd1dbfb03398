// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the archive's launcher script with a stand-in for Java that prints its environment. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
class LauncherTest {
    /** A shell exports a variable that it has inherited, even after a script has assigned another value to it. */
    @Test
    void variablesOfTheCaller_reachTheCommandOfExecUnchanged(@TempDir Path archive) throws Exception {
        Path launcher = Files.createDirectory(archive.resolve("bin")).resolve("rtm-locks");
        Files.copy(Path.of("src/main/sh/rtm-locks"), launcher);
        Path java = Files.createDirectories(archive.resolve("runtime/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\nexec env\n");
        assertThat(java.toFile().setExecutable(true)).isTrue();
        List<String> names = List.of("home", "java", "jar", "classes", "tuning");
        ProcessBuilder builder = new ProcessBuilder("sh", launcher.toString(), "exec");
        names.forEach(name -> builder.environment().put(name, "mine"));

        Process process = builder.start();

        assertThat(process.inputReader().lines().filter(line -> line.endsWith("=mine")))
                .containsExactlyInAnyOrderElementsOf(
                        names.stream().map(name -> name + "=mine").toList());
        assertThat(process.waitFor()).isZero();
    }
}
