// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.storage.FormatTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The freeze writes all fixtures of an open format, and refuses everything else before it writes a file. */
class FormatFreezerTest {

    private static final int FORMAT = FormatVersion.CURRENT;
    private static final String TYPES = "Moment: utcMillis long, monotonicMillis long\n";

    @TempDir
    private Path folder;

    private FrozenFormats frozen;
    private Path dataFolder;

    @BeforeEach
    void releaseThePreviousFormat() throws IOException {
        frozen = new FrozenFormats(folder);
        dataFolder = FormatTest.currentIn(folder);
        Files.writeString(frozen.releasesFile(), (FORMAT - 1) + " 1.0.0\n");
        Files.writeString(frozen.typesFile(), TYPES);
    }

    @Test
    void openFormat_getsAllItsFixtures() throws Exception {
        FormatFreezer.freeze("1.1.0", frozen, folder);

        assertThat(frozen.releases()).endsWith(new FrozenFormats.Release(FORMAT, "1.1.0"));
        assertThat(frozen.commandsFile(FORMAT)).isNotEmptyFile();
        assertThat(dataFolder).isNotEmptyDirectory();
        assertThat(frozen.typesFile()).content().contains("\nEffect: ", "\nNodeState: ", "\nNodeMessage: 1 ");
        assertThat(StoredTypes.ofService().conflictsWith(frozen)).isEmpty();
    }

    @Test
    void releasedDataFolder_isLeftAlone() throws Exception {
        Files.createDirectory(dataFolder);

        FormatFreezer.freeze("1.1.0", frozen, folder);

        assertThat(dataFolder).isEmptyDirectory();
    }

    @Test
    void frozenFormat_isRefused() throws IOException {
        Files.writeString(frozen.releasesFile(), FORMAT + " 1.0.0\n");

        assertRefused("1.1.0", "already frozen");
    }

    @Test
    void skippedFormat_isRefused() throws IOException {
        Files.writeString(frozen.releasesFile(), (FORMAT - 2) + " 1.0.0\n");

        assertRefused("1.1.0", "no gaps");
    }

    @Test
    void missingOrReusedVersion_isRefused() throws IOException {
        assertRefused("", "-Drtm.release");
        assertRefused("1.0.0", "released already");
    }

    @Test
    void incompatibleTypes_areRefused() throws IOException {
        Files.writeString(frozen.typesFile(), "Moment: utcMillis int\n");

        assertRefused("1.1.0", "undo the change");
    }

    private void assertRefused(String version, String reason) throws IOException {
        String releases = Files.readString(frozen.releasesFile());
        String types = Files.readString(frozen.typesFile());

        assertThatThrownBy(() -> FormatFreezer.freeze(version, frozen, folder)).hasMessageContaining(reason);

        assertThat(frozen.releasesFile()).hasContent(releases);
        assertThat(frozen.typesFile()).hasContent(types);
        assertThat(frozen.commandsFile(FORMAT)).doesNotExist();
    }
}
