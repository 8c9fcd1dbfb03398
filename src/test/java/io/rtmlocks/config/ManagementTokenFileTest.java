// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node keeps its token across restarts, and commands send it only to their own machine. */
class ManagementTokenFileTest {
    private static final String FIRST = "a".repeat(64);
    private static final String SECOND = "b".repeat(64);

    @TempDir
    private Path folder;

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void storedToken_isKept_andOnlyItsOwnerCanReadIt() throws IOException {
        ManagementTokenFile file = new ManagementTokenFile(folder);

        assertThat(file.readOrStore(FIRST)).isEqualTo(FIRST);
        assertThat(file.readOrStore(SECOND)).isEqualTo(FIRST);
        assertThat(permissionsOf(file)).isEqualTo("rw-------");

        Files.setPosixFilePermissions(file.path(), PosixFilePermissions.fromString("rw-rw----"));
        assertThat(file.readOrStore(SECOND)).isEqualTo(FIRST);
        assertThat(permissionsOf(file)).isEqualTo("rw-------");
    }

    private static String permissionsOf(ManagementTokenFile file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file.path()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "abc", "\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"})
    void damagedFile_isReplaced(String content) throws IOException {
        ManagementTokenFile file = new ManagementTokenFile(folder);
        Files.writeString(file.path(), content);

        assertThat(file.read()).isEmpty();
        assertThat(file.readOrStore(FIRST)).isEqualTo(FIRST);
        assertThat(file.read()).contains(FIRST);
    }

    @Test
    void command_findsTheToken_butNotForAnotherMachine() throws IOException {
        new ManagementTokenFile(folder).readOrStore(FIRST);
        Map<String, String> variables = Map.of("RTM_DATA_DIR", folder.toString(), "RTM_MANAGEMENT_HOST", "node-a");
        NodeAccess access = new NodeAccess(null, variables, false);

        assertThat(access.managementToken("localhost")).contains(FIRST);
        assertThat(access.managementToken("node-a")).contains(FIRST);
        assertThat(access.managementToken("node-b")).isEmpty();
    }

    @Test
    void command_prefersTheTokenOfTheSettingsFile() throws IOException {
        new ManagementTokenFile(folder).readOrStore(FIRST);
        Path settings = Files.writeString(folder.resolve("settings.yaml"), "management:\n  token: " + SECOND);

        assertThat(new NodeAccess(settings, Map.of("RTM_DATA_DIR", folder.toString()), true)
                        .managementToken("localhost"))
                .contains(SECOND);
    }
}
