// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.rtmlocks.browser.Browsers;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive runs wherever it is unpacked, through a link, on a path without Java. */
@Tag(Tags.PROCESS)
class ArchiveIT {

    @TempDir
    private static Path directory;

    private static Path home;

    private final List<Process> processes = new ArrayList<>();

    @BeforeAll
    static void unpack() throws Exception {
        Path folder = Files.createDirectory(directory.resolve("my programs"));
        home = folder.resolve("rtm-locks");
        try (Stream<Path> files = Files.list(Path.of("target"))) {
            String archive = files.map(Path::toString)
                    .filter(name -> name.endsWith(".tar.gz"))
                    .findFirst()
                    .orElseThrow();
            Programs.run("tar", "xzf", archive, "-C", folder.toString());
        }
        Path path = Files.createDirectory(directory.resolve("path"));
        Files.createSymbolicLink(path.resolve("rtm-locks"), home.resolve("bin/rtm-locks"));
        for (String program : List.of("sh", "env", "dirname", "readlink", "echo")) {
            Files.createSymbolicLink(path.resolve(program), Browsers.required(program));
        }
    }

    @AfterEach
    void killProcesses() {
        processes.forEach(Process::destroyForcibly);
    }

    @Test
    void smallNode_startsFromTheClassArchive_andGrantsALock() throws Exception {
        String smallInstallation = Files.readString(Path.of("src/docs/operating/memory.md"))
                .replaceAll("(?s).*JAVA_OPTS=\"([^\"]+)\".*", "$1");
        Process node = start(smallInstallation + " -Xlog:class+load:file=classes.log", "dev", "--port", "0");
        String url = readyUrl(node).replace("http", "ws") + "rtm";

        Process exec = start("", "exec", "--url", url, "--user", "alice", "--create", "c/l", "--", "echo", "it works");

        assertThat(exec.inputReader().readLine()).as(ArchiveIT::log).isEqualTo("it works");
        assertThat(exec.waitFor()).isZero();
        assertThat(residentKib(node)).isLessThan(200 * 1024);
        node.destroy();
        assertThat(node.waitFor()).as(ArchiveIT::log).isZero();
        assertThat(Files.readString(directory.resolve("classes.log")))
                .contains("io.rtmlocks.lock.LockTable source: shared objects file");
    }

    @Test
    void classArchiveThatDoesNotFit_isIgnoredInSilence() throws Exception {
        Path archive = home.resolve("rtm-locks.jsa");
        Path original = Files.move(archive, directory.resolve("original.jsa"));
        try {
            Files.writeString(archive, "from another JVM");

            readyUrl(start("-XX:TieredStopAtLevel=1", "dev", "--port", "0"));

            assertThat(log()).doesNotContainIgnoringCase("archive");
        } finally {
            Files.delete(archive);
            Files.move(original, archive);
        }
    }

    @Test
    void djangoPackage_hasTheVersionOfTheService() throws IOException {
        String version = new JsonObject(Files.readString(Path.of("package.json"))).getString("version");

        assertThat(home.resolve("django/pyproject.toml")).content().contains("version = \"" + version + '"');
    }

    private Process start(String javaOptions, String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(directory.resolve("path/rtm-locks").toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectError(directory.resolve("standard-error.log").toFile());
        builder.environment().clear();
        builder.environment().put("PATH", directory.resolve("path").toString());
        builder.environment().put("JAVA_OPTS", javaOptions);
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    private static String readyUrl(Process node) throws IOException {
        String line = node.inputReader().readLine();
        assertThat(line).as(ArchiveIT::log).startsWith("ready http://");
        return line.split(" ")[1];
    }

    private static long residentKib(Process node) throws IOException {
        String status = Files.readString(Path.of("/proc", String.valueOf(node.pid()), "status"));
        return Long.parseLong(status.replaceAll("(?s).*VmRSS:\\s*(\\d+).*", "$1"));
    }

    private static String log() {
        return contentOf(directory.resolve("standard-error.log").toFile(), "UTF-8");
    }
}
