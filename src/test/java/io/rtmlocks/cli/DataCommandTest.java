// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.gateway.RunningNode;
import io.rtmlocks.gateway.TestClient;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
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
    void restore_namesTheRiskOfTwoOwners() {
        writeFolder();

        assertThat(run(
                        "data",
                        "restore",
                        folder().toString(),
                        "--to",
                        temporary.resolve("new").toString()))
                .isEqualTo(ExitStatus.OK);
        assertThat(out.toString())
                .contains("stay taken until their time ends: 0", "the longest ttl, lease or keepSeconds");
    }

    @Test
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
