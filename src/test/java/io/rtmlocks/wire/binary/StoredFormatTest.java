// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.lock.version.FormatVersion;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every release reads what earlier ones stored, and shares a cluster with them. So a released type only gets new parts at its end, and
 * these belong to the format that has not been released yet.
 *
 * <p>If something new lacks the right {@code @Since}, this test tells you which number to use. If you have removed, moved or changed
 * something that was released, undo that, because existing data would become unreadable. Only renaming is safe, since names are not stored.
 * After renaming, change the name in {@code stored-format.txt} too. A message that is never stored needs no {@code @Since} up to
 * {@link FormatVersion#PREVIOUS}, so you may remove such a mark from both places if the order of the parts stays the same.
 */
class StoredFormatTest {

    private static final FrozenFormats FROZEN = FrozenFormats.OF_PROJECT;

    @TempDir
    private Path folder;

    @Test
    void currentFormat_isTheLastReleasedOneOrTheNext() {
        assertThat(FormatVersion.CURRENT)
                .as("FormatVersion.CURRENT is raised only once between two releases, see %s", FROZEN.releasesFile())
                .isBetween(FROZEN.last(), FROZEN.next());
    }

    @Test
    void versionOfThisBuild_namesNoOtherFormat() throws IOException {
        String version = new JsonObject(Files.readString(Path.of("package.json"))).getString("version");

        assertThat(FROZEN.releases())
                .as("a new format needs a new version, see src/docs/internals/releasing.md")
                .noneMatch(each -> each.version().equals(version) && each.format() != FormatVersion.CURRENT);
    }

    @Test
    void rollingUpgrade_startsFromTheReleaseOfThePreviousFormat() {
        assertThat(FormatVersion.PREVIOUS).isEqualTo(FormatVersion.CURRENT - 1);
        assertThat(FROZEN.releases())
                .filteredOn(release -> release.format() == FormatVersion.PREVIOUS)
                .singleElement()
                .satisfies(release -> assertThat(FormatVersion.UPGRADE_ROUTE).contains(release.version()));
    }

    @Test
    void releasedTypes_growOnlyInTheNextFormat() throws IOException {
        StoredTypes.ofService().assertCompatibleWith(FROZEN);
    }

    @Test
    void newPartOfTheNextFormat_isAccepted() throws IOException {
        assertThat(conflicts(12, "Command.SessionOffline: sessionId String, epoch long", "returnMillis long since 13"))
                .isEmpty();
    }

    @Test
    void newPartOfAReleasedFormat_isSentToTheNextOne() throws IOException {
        int last = FormatVersion.CURRENT;

        assertThat(conflicts(
                        last, "Command.SessionOffline: sessionId String, epoch long", "returnMillis long since 13"))
                .singleElement()
                .asString()
                .contains("@Since(" + (last + 1) + ")", "setting FormatVersion.CURRENT to " + (last + 1));
    }

    @Test
    void newPartWithoutSince_isSentToTheOpenFormat() throws IOException {
        assertThat(conflicts(FormatVersion.CURRENT - 1, "Moment: utcMillis long", "monotonicMillis long"))
                .singleElement()
                .asString()
                .contains("@Since(" + FormatVersion.CURRENT + ")", "format " + FormatVersion.CURRENT + " is open");
    }

    @Test
    void partThatMovedChangedOrWent_mustBeRestored() throws IOException {
        for (String released : List.of(
                "Moment: monotonicMillis long, utcMillis long",
                "Moment: utcMillis int, monotonicMillis long",
                "Moment: utcMillis long, monotonicMillis long since 13",
                "Moment: utcMillis long, monotonicMillis long, zone String",
                "Removed: name String")) {
            assertThat(conflicts(13, released, "undo the change")).as(released).hasSize(1);
        }
    }

    /** The conflicts that mention a text, if the last release had this format and only this type. */
    private List<String> conflicts(int lastFormat, String releasedType, String text) throws IOException {
        FrozenFormats frozen = new FrozenFormats(folder);
        Files.writeString(frozen.releasesFile(), lastFormat + " 1.0.0\n");
        Files.writeString(frozen.typesFile(), releasedType);
        return StoredTypes.ofService().conflictsWith(frozen).stream()
                .filter(conflict -> conflict.contains(text))
                .toList();
    }
}
