// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Tags;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Systems without {@code /proc} ask the terminal whether the process is in the foreground, and get the same answer. */
@Tag(Tags.EXTERNAL)
class ProcessSignalsTest {
    @Test
    void terminal_agreesWithProc_inTheForegroundInTheBackgroundAndWithoutATerminal() throws Exception {
        String line =
                "set -m; ask() { $1 \"$JAVA\" --enable-native-access=ALL-UNNAMED '%s'; }; ask; ask & wait; ask 'setsid -w'"
                        .formatted(Program.class.getName());
        ProcessBuilder terminal = new ProcessBuilder("script", "--quiet", "--return", "--command", line, "/dev/null");
        terminal.environment().put("SHELL", "/bin/sh");
        terminal.environment().put("JAVA", PackagedJar.JAVA);
        terminal.environment().put("CLASSPATH", System.getProperty("java.class.path"));

        assertThat(Programs.run(terminal).lines().filter(each -> each.startsWith("foreground")))
                .containsExactly("foreground true true", "foreground false false", "foreground false false");
    }

    static final class Program {
        private Program() {}

        public static void main(String[] arguments) {
            System.out.println("foreground " + ProcessSignals.isInForeground() + " " + ProcessSignals.ownsTerminal());
        }
    }
}
