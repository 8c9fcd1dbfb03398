// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.harness.TestClient;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code data check} says whether a node can start with a folder, and changes nothing in it. */
class DataCommandTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @TempDir
    private Path temporary;

    private int run(String... arguments) {
        return Commands.run(out, err, arguments);
    }

    private Path folder() {
        return temporary.resolve("data");
    }

    private RunningNode startNode() {
        return RunningNode.with("data.dir", folder().toString(), "cluster.shards", "2");
    }

    private void writeFolder() {
        try (RunningNode node = startNode()) {
            TestClient alice = node.login("alice");
            alice.callLock("acquireLock", "l", "create", true);
        }
    }

    private int check(Path path) {
        return run("data", "check", path.toString());
    }

    @Test
    void wholeFolder_isDescribed() {
        writeFolder();

        assertThat(check(folder())).isEqualTo(ExitStatus.OK);
        assertThat(out.toString())
                .contains(
                        "node node-1 of cluster rtm-locks",
                        "2 of a single node",
                        "shard 1   entries up to",
                        "No corruption found.");
    }

    @Test
    @Tag(Tags.SLOW)
    void backup_isDescribedWithTheTimeOfItsLastChange() {
        Instant before = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        writeFolder();
        Instant after = Instant.now();
        Path backup = temporary.resolve("backup");
        assertThat(run("data", "backup", folder().toString(), backup.toString()))
                .isEqualTo(ExitStatus.OK);

        assertThat(check(backup)).isEqualTo(ExitStatus.OK);

        String time = out.toString().replaceFirst("(?s).*\nchanged +(\\S+).*", "$1");
        assertThat(Instant.parse(time)).isBetween(before, after);
        assertThat(out.toString()).doesNotContain("format");
    }

    @Test
    @Tag(Tags.SLOW)
    void unfinishedWrite_isNamedAndNoDamage() throws IOException {
        writeFolder();
        changeByte(lastRecordEnd() + 20);

        assertThat(check(folder())).isEqualTo(ExitStatus.OK);
        assertThat(out.toString())
                .contains("segment-0000000001: at byte", "unfinished write, which will be truncated at the next start");
    }

    @Test
    void damage_isNamedWithPlaceAndRemedy() throws IOException {
        writeFolder();
        byte[] before = changeByte(positionOf("alice"));

        assertThat(check(folder())).isEqualTo(ExitStatus.FAILED);
        assertThat(out.toString()).contains("segment-0000000001 at byte", "damaged", "Restore a backup");
        assertThat(Files.readAllBytes(segment())).isEqualTo(before);
    }

    private Path segment() {
        return folder().resolve("segment-0000000001");
    }

    private byte[] changeByte(int position) throws IOException {
        byte[] bytes = Files.readAllBytes(segment());
        bytes[position]++;
        Files.write(segment(), bytes);
        return bytes;
    }

    private int positionOf(String text) throws IOException {
        return Files.readString(segment(), StandardCharsets.ISO_8859_1).indexOf(text);
    }

    private int lastRecordEnd() throws IOException {
        byte[] bytes = Files.readAllBytes(segment());
        int end = bytes.length;
        while (bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    @Test
    @Tag(Tags.SLOW)
    void restore_namesTheTakenLocksAndThePause() {
        writeFolder();

        assertThat(run(
                        "data",
                        "restore",
                        folder().toString(),
                        "--to",
                        temporary.resolve("new").toString()))
                .isEqualTo(ExitStatus.OK);
        assertThat(out.toString()).contains("stay taken until their time ends: 0", "grants no locks", "resume-grants");
    }

    @Test
    @Tag(Tags.SLOW)
    void restore_acceptsANewVolume_butNoFolderWithData() throws IOException {
        writeFolder();
        Path volume = temporary.resolve("volume");
        Files.createDirectories(volume.resolve("lost+found"));
        Files.createDirectories(volume.resolve(".snapshot"));
        String[] restore = {"data", "restore", folder().toString(), "--to", volume.toString()};

        assertThat(run(restore)).isEqualTo(ExitStatus.OK);
        assertThat(check(volume)).isEqualTo(ExitStatus.OK);
        assertThat(run(restore)).isNotEqualTo(ExitStatus.OK);
        assertThat(err.toString()).contains("is not empty");
    }

    @Test
    @Tag(Tags.SLOW)
    void restore_namesItsSourceAndTheTimeOfItsLastChange() {
        writeFolder();

        run(
                "data",
                "restore",
                folder().toString(),
                "--to",
                temporary.resolve("new").toString());

        assertThat(out.toString()).contains("From " + folder() + ": shards [0, 1], last changed at 2");
    }

    @Test
    void folderOfARestoreThatWasKilled_isRefusedByEverything() throws IOException {
        writeFolder();
        Files.createFile(folder().resolve("restoring"));

        assertThatThrownBy(this::startNode).hasMessageContaining("a restore into it has not finished");
        assertThat(check(folder())).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(backUp(temporary.resolve("copy"))).isEqualTo(ExitStatus.BAD_CONFIGURATION);
    }

    private int backUp(Path target) {
        return run("data", "backup", folder().toString(), target.toString());
    }

    @Test
    void backupsThatAnEarlierReleaseLeftInTheDataFolder_doNotStopTheNode() throws IOException {
        writeFolder();
        for (String name : List.of("backup", "today.new")) {
            Files.createFile(Files.createDirectory(folder().resolve(name)).resolve("backup"));
        }

        startNode().close();

        assertThat(folder().resolve("today.new/backup")).exists();
    }

    @Test
    @Tag(Tags.SLOW)
    void backup_deletesOnlyWhatAKilledBackupHasLeft() throws IOException {
        writeFolder();
        Path neighbour = temporary.resolve("today.new");
        backUp(neighbour);
        Path running = Files.createDirectory(temporary.resolve(".unfinished-backup-1"));
        Path killed = Files.createDirectory(temporary.resolve(".unfinished-backup-2"));
        Files.createFile(killed.resolve("segment-0000000001"));
        Files.setLastModifiedTime(killed, FileTime.fromMillis(0));

        assertThat(backUp(temporary.resolve("today"))).isEqualTo(ExitStatus.OK);

        assertThat(check(neighbour)).isEqualTo(ExitStatus.OK);
        assertThat(running).exists();
        assertThat(killed).doesNotExist();
    }

    @Test
    void killedBackupThatCannotBeDeleted_doesNotStopLaterOnes() throws IOException {
        writeFolder();
        Path killed = Files.createDirectory(temporary.resolve(".unfinished-backup-1"));
        Path foreign = Files.createFile(killed.resolve(".DS_Store"));
        Files.setLastModifiedTime(killed, FileTime.fromMillis(0));

        assertThat(backUp(temporary.resolve("today"))).isEqualTo(ExitStatus.OK);
        assertThat(foreign).exists();
    }

    @Test
    void folderInUse_isRefusedAsTemporary() {
        try (RunningNode node = startNode()) {
            assertThat(check(folder())).isEqualTo(ExitStatus.RESOURCE_IN_USE);
        }
        assertThat(err.toString()).contains("in use by another process");
    }

    @Test
    void otherPaths_areRefused() throws IOException {
        Path file = Files.writeString(temporary.resolve("notes.txt"), "hello");

        assertThat(check(temporary.resolve("missing"))).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(check(file)).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(check(temporary)).isEqualTo(ExitStatus.BAD_CONFIGURATION);
        assertThat(err.toString())
                .contains("missing is not a folder", "notes.txt is not a folder", "is not a data folder");
    }
}
