// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIOException;

import io.rtmlocks.config.Config;
import io.rtmlocks.harness.Programs;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestSettings;
import io.rtmlocks.shard.storage.SystemError;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/** A node recognizes the system's errors in any language. */
class SystemLanguageTest {
    @Test
    @Tag(Tags.EXTERNAL)
    void errorsInGerman_areRecognized(@TempDir Path locales) throws Exception {
        Programs.run(
                "localedef",
                "-i",
                "de_DE",
                "-f",
                "UTF-8",
                locales.resolve("de_DE.UTF-8").toString());
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        ProcessBuilder probe = new ProcessBuilder(
                java, "-cp", System.getProperty("java.class.path"), getClass().getName());
        probe.environment().putAll(Map.of("LOCPATH", locales.toString(), "LC_ALL", "de_DE.UTF-8", "LANGUAGE", "de"));

        assertThat(Programs.run(probe)).contains("recognized");
    }

    @Test
    @EnabledIfEnvironmentVariable(named = "LOCPATH", matches = ".*/target/locales", disabledReason = "needs .ci/locale")
    void localeOfTheDeepRun_isInEffect() throws IOException {
        assertThat(String.format(Locale.getDefault(), "%S %d", "i", 1)).isEqualTo("\u0130 \u0661");
        assertThat(Charset.defaultCharset().name()).isEqualTo("ISO-8859-9");
        main(new String[0]);
    }

    public static void main(String[] args) throws IOException {
        IOException full = catchIOException(() -> Files.writeString(Path.of("/dev/full"), "x"));
        assertThat(full).as("the locale must be in effect").hasMessageContaining("Speicherplatz");
        assertThat(SystemError.values())
                .filteredOn(error -> error.isCauseOf(full))
                .containsExactly(SystemError.NO_SPACE);

        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            Config config = TestSettings.config(Map.of("http.port", "" + other.getLocalPort(), "management.port", "0"));
            assertThat(PortDiagnosis.problems(config)).singleElement().matches(PortDiagnosis.PortProblem::isTemporary);
        }
        System.out.println("recognized");
    }
}
