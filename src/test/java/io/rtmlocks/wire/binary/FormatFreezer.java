// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import static java.nio.file.StandardOpenOption.APPEND;

import io.rtmlocks.lock.RecordedCommands;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.shard.storage.FormatTest;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * Freezes the current format for a release: {@code mvn -q test -Dtest=FormatFreezer -Drtm.release=VERSION}. It writes all fixtures of the
 * format and records it as released. It changes nothing if the format is frozen already, or is not compatible with the last one.
 *
 * <p>Suppose that you have frozen the format and then need to change it. As long as nobody has received the release, you can revert the
 * commit with the files that this class wrote, make the change, and freeze again.
 *
 * <p>Nothing else writes these fixtures, which are in {@code src/test/resources}:
 *
 * <pre>
 * file                        | what is written                                    | checked by
 * ----------------------------+----------------------------------------------------+-------------------------------------
 * wire/released-formats.txt   | a line with the format and the version             | StoredFormatTest, EarlierReleaseTest
 * wire/stored-format.txt      | the new types and components                       | StoredFormatTest
 * wire/applied-by-format-N.gz | random commands, each with a checksum of the state | EarlierReleaseTest
 * storage/format-N/           | a small data folder, if the file format is new     | storage/FormatTest
 * </pre>
 *
 * <p>The file format is numbered separately. A version that is already listed is refused too. Afterwards, record the data
 * folders of the format with {@code release/FolderRecorder}.
 *
 * <p>The name of this class does not end in {@code Test}, so a build never runs it.
 */
class FormatFreezer {

    @Test
    void freezeCurrentFormat() throws Exception {
        freeze(System.getProperty("rtm.release", ""), FrozenFormats.OF_PROJECT, FormatTest.FOLDERS);
    }

    static void freeze(String version, FrozenFormats frozen, Path dataFolders) throws Exception {
        int format = FormatVersion.CURRENT;
        require(
                version.matches("\\d+\\.\\d+\\.\\d+"),
                "Give the version of the release, for example -Drtm.release=1.2.0.");
        require(
                format > frozen.last(),
                "Format %s is already frozen, and its fixtures are never written again. A release with the same format needs no freeze."
                        .formatted(format));
        require(
                format == frozen.next(),
                "Set FormatVersion.CURRENT to %s: formats have no gaps.".formatted(frozen.next()));
        require(
                frozen.releases().stream()
                        .noneMatch(release -> release.version().equals(version)),
                "Version %s has been released already. Each release has a version of its own.".formatted(version));
        StoredTypes types = StoredTypes.ofService();
        types.assertCompatibleWith(frozen);

        Files.write(frozen.commandsFile(format), RecordedCommands.ofCurrentFormat());
        FormatTest.freeze(dataFolders);
        Files.writeString(frozen.typesFile(), String.join("\n", types.lines()) + "\n");
        Files.writeString(frozen.releasesFile(), format + " " + version + "\n", APPEND);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalStateException(message);
        }
    }
}
