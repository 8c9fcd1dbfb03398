// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Text that is not ASCII goes through a shell only on systems that have one. */
class NativeCommandTest {
    private static final List<String> COMMAND = List.of("report", "Zürich");
    private static final Map<String, String> VARIABLES = Map.of("CITY", "Genève");

    @Test
    void onWindows_programIsStartedDirectly() {
        ProcessBuilder builder = NativeCommand.builder(COMMAND, VARIABLES, InheritedDescriptors.NONE, "Windows 11");

        assertThat(builder.command()).isEqualTo(COMMAND);
        assertThat(builder.environment().get("CITY")).isEqualTo("Genève");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Linux", "Mac OS X"})
    void onOtherSystems_programIsStartedThroughAShell(String osName) {
        ProcessBuilder builder = NativeCommand.builder(COMMAND, VARIABLES, InheritedDescriptors.NONE, osName);

        assertThat(builder.command()).startsWith("sh", "-c");
    }
}
