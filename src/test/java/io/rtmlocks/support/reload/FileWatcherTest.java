// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.support.reload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.config.ResolvedSettings;
import io.rtmlocks.harness.CapturedLog;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Tags;
import io.rtmlocks.node.TestNodes;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.support.tls.TestCertificate;
import io.rtmlocks.support.tls.WatchedCertificates;
import io.rtmlocks.telemetry.Meters;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changed files are used or reported, and what expires is announced. */
class FileWatcherTest {

    @AutoClose
    private final CapturedLog log = CapturedLog.of(FileWatcher.class.getPackageName());

    @TempDir
    private Path directory;

    private List<String> linesOf(String event) {
        return log.events().stream()
                .map(each -> each.getKeyValuePairs().toString())
                .filter(line -> line.contains(event))
                .toList();
    }

    /** Its timer ends with the {@link Vertx}, so only the test checks the file. */
    private static FileWatcher watcherOf(WatchedFile<?> file) {
        Vertx vertx = Vertx.vertx();
        FileWatcher watcher = new FileWatcher(vertx, Meters.unexported());
        watcher.watch(file);
        vertx.close().await();
        return watcher;
    }

    @Test
    void authorityOfTheCluster_isAnnouncedOnceADayFromAWeekBeforeItsEnd() throws Exception {
        TestCertificate node = new TestCertificate(directory, "one");
        TestCertificate authority = new TestCertificate(directory, "authority", "-1d", 11);
        FileWatcher watcher = watcherOf(
                WatchedCertificates.ofCluster(node.certificate(), node.privateKey(), authority.certificate()));
        Instant now = Instant.now();

        for (int hours = 1; hours < 5 * 24; hours += 6) {
            watcher.check(now.plus(Duration.ofHours(hours)));
        }

        assertThat(linesOf("certificate-ends")).hasSize(2).allMatch(line -> line.contains("CN=authority"));
    }

    @Test
    void authorityWithASuccessorInTheFile_isNotAnnounced() throws Exception {
        String old = Files.readString(new TestCertificate(directory, "authority", "-1d", 11).certificate());
        Path file = new TestCertificate(Files.createDirectory(directory.resolve("new")), "authority").certificate();
        Files.writeString(file, old + Files.readString(file));

        watcherOf(WatchedCertificates.ofOutboundAuthorities(file))
                .check(Instant.now().plus(Duration.ofDays(9)));

        assertThat(linesOf("certificate-ends")).isEmpty();
    }

    @Test
    @Tag(Tags.SLOW)
    void managementTokenIsReloaded_andAnotherLoginSecretIsReported() throws Exception {
        Path token = Files.writeString(directory.resolve("token"), "a".repeat(32));
        Path secret = Files.writeString(directory.resolve("secret"), "s".repeat(32));
        Map<String, String> environment = Map.of(
                "RTM_HTTP_PORT", "0",
                "RTM_MANAGEMENT_PORT", "0",
                "RTM_MANAGEMENT_TOKEN_FILE", token.toString(),
                "RTM_AUTH_MODE", "jwt",
                "RTM_AUTH_HMAC_SECRET_FILE", secret.toString());
        try (RunningNode node = RunningNode.startedBy((vertx, _) -> TestNodes.start(
                vertx, ResolvedSettings.read(null, environment, Map.of()).toConfig()))) {
            int port = node.node().managementPort();

            Files.writeString(token, "b".repeat(32) + "\n");
            Files.writeString(secret, "t".repeat(32));

            await().until(() ->
                    Scrape.of(port).value("rtm_stale_files") == 1 && statusWith("b".repeat(32), port) == 200);
            assertThat(statusWith("a".repeat(32), port)).isEqualTo(401);
            assertThat(linesOf("secret-not-in-use")).singleElement().asString().contains("auth.hmacSecret", "restart");
        }
    }

    @Test
    void managementTokenThatIsEmptyOrShort_isNotUsed() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "a".repeat(32));
        WatchedFile<String> file = managementTokenIn(token);

        for (String content : List.of("", "short", "short", "short")) {
            Files.writeString(token, content);
            file.reload();
        }
        assertThat(file.get()).isEqualTo("a".repeat(32));
        assertThat(linesOf("secret-not-in-use")).singleElement().asString().contains("at least 32 bytes");

        Files.writeString(token, "a".repeat(32));
        file.reload();
        assertThat(file.isStale()).isFalse();
    }

    /** Such a token would lock out all operators. */
    @Test
    void managementTokenThatNoHeaderCanCarry_isNotUsed() throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "a".repeat(32));
        WatchedFile<String> file = managementTokenIn(token);

        Files.writeString(token, "a".repeat(32) + "\n" + "b".repeat(32) + "\n");
        file.reload();
        file.reload();

        assertThat(file.get()).isEqualTo("a".repeat(32));
        assertThat(file.isStale()).isTrue();
        assertThat(linesOf("secret-not-in-use")).singleElement().asString().contains("line break");
    }

    private static WatchedFile<String> managementTokenIn(Path file) {
        return ResolvedSettings.read(null, Map.of("RTM_MANAGEMENT_TOKEN_FILE", file.toString()), Map.of())
                .toConfig()
                .secretFiles()
                .get(0)
                .toWatchedFile();
    }

    @Test
    void fileThatIsRewrittenWhileItIsRead_isNotUsedInPart() throws IOException {
        Path path = Files.writeString(directory.resolve("keys"), "first second");
        WatchedFile<String> file = new WatchedFile<>(WatchedFile.Kind.KEYS, List.of(path), "old", previous -> {
            try {
                // Another program begins to write the same content again.
                return Files.readString(Files.writeString(path, "first"));
            } catch (IOException e) {
                throw new IllegalArgumentException(e);
            }
        });

        file.reload();

        assertThat(file.get()).isEqualTo("old");
    }

    private static int statusWith(String token, int port) throws IOException {
        HttpURLConnection request = (HttpURLConnection) URI.create("http://127.0.0.1:" + port + "/admin/api/v1/nodes")
                .toURL()
                .openConnection();
        request.setRequestProperty("Authorization", "Bearer " + token);
        return request.getResponseCode();
    }
}
