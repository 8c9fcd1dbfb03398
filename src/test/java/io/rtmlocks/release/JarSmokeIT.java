// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.FreePorts;
import io.rtmlocks.harness.PackagedJar;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The packaged jar works as a new user starts it: it serves the demo page, the SDK and metrics, grants a lock, and stops cleanly. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "stops the node with SIGTERM")
class JarSmokeIT {

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void devNode_servesPagesGrantsALockAndStops(@TempDir Path directory) throws Exception {
        String port = String.valueOf(FreePorts.firstForDevNodes(1));
        String address = "127.0.0.1:" + port;
        Path log = directory.resolve("standard-error.log");
        ProcessBuilder builder = new ProcessBuilder(
                        PackagedJar.JAVA,
                        PackagedJar.SAME_CORES,
                        "-Xmx512m",
                        "-jar",
                        PackagedJar.PATH.toString(),
                        "dev",
                        "--port",
                        port)
                .directory(directory.toFile())
                .redirectError(log.toFile());
        builder.environment().keySet().removeIf(name -> name.startsWith("RTM_"));
        Process node = builder.start();
        try {
            assertThat(node.inputReader().readLine()).as(Files.readString(log)).startsWith("ready http://" + address);

            assertThat(get("http://" + address + "/")).containsIgnoringCase("<!doctype html>");
            assertThat(get("http://" + address + "/sdk/rtm-locks.js")).contains("export");
            try (LocksClient client = LocksClient.connect("ws://" + address + "/rtm", "alice", null)) {
                assertThat(client.acquire("c", "l", AcquireOptions.CREATE).token())
                        .isPositive();
            }
            assertThat(get("http://127.0.0.1:" + (Integer.parseInt(port) + 1000) + "/metrics"))
                    .contains("rtm_command_seconds_bucket", "jvm_memory_used_bytes");

            node.destroy();
            assertThat(node.waitFor()).as(Files.readString(log)).isZero();
        } finally {
            node.destroyForcibly();
        }
    }

    private String get(String url) throws IOException, InterruptedException {
        HttpResponse<String> response =
                http.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(url).isEqualTo(200);
        return response.body();
    }
}
