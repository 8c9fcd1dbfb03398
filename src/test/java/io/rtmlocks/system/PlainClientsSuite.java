// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.NetworkLine;
import io.rtmlocks.harness.PackagedJar;
import io.rtmlocks.harness.PlainScript;
import io.rtmlocks.harness.RealTime;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.TestClient;
import io.vertx.core.Vertx;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each {@link PlainScript} against this build and against the releases 1.2.0 and 1.3.0, on real sockets, and prints what each gave it.
 * This build must get every script right, whatever the releases did. {@code .ci/deep programs} runs it. It needs the Git history.
 */
class PlainClientsSuite {

    private static final int MESSAGE_BYTES_MAX = 1 << 20;

    private final Vertx vertx = Vertx.vertx();

    private record RealStage(Vertx vertx, int port) implements PlainScript.Stage {

        @Override
        public TestClient connect(int roundTripMillis) {
            WebSocketConnectOptions options = new WebSocketConnectOptions()
                    .setHost("127.0.0.1")
                    .setPort(NetworkLine.open(vertx, port, roundTripMillis).port())
                    .setAllowOriginHeader(false)
                    .setURI("/rtm");
            WebSocketClientOptions limits = new WebSocketClientOptions()
                    .setMaxFrameSize(MESSAGE_BYTES_MAX)
                    .setMaxMessageSize(MESSAGE_BYTES_MAX);
            return TestClient.connect(vertx, vertx.createWebSocketClient(limits), options);
        }

        @Override
        public void after(long millis, Runnable task) {
            vertx.setTimer(millis, timer -> task.run());
        }

        @Override
        public void pause(long millis) throws InterruptedException {
            RealTime.sleepMillis(millis);
        }

        @Override
        public long nowMillis() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        }
    }

    @AfterEach
    void closeVertx() {
        Futures.await(vertx.close());
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void script_getsWhatTheReleasesGaveIt(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        try (ProcessCluster before = start(PackagedJar.release("dad90913"), directory);
                ProcessCluster previous = start(PackagedJar.release("60c69e81"), directory);
                ProcessCluster build = start(PackagedJar.PATH, directory)) {
            new Seeds(5, 10, 15).forEach(seed -> {
                PlainScript script = PlainScript.draw(seed);
                String releases =
                        "%s%n1.2.0: %s%n1.3.0: %s".formatted(script, tryOn(before, script), tryOn(previous, script));

                PlainScript.Outcome outcome = script.play(new RealStage(vertx, build.webPort(0)));

                System.out.printf("%s%nbuild: %s%n", releases, outcome);
                assertThat(outcome.isRight())
                        .as("%s%nbuild: %s", releases, outcome)
                        .isTrue();
            });
        }
    }

    private static ProcessCluster start(Path jar, Path directory) throws Exception {
        Map<String, String> settings = Map.of(ProcessCluster.JAR, jar.toString(), "RTM_INSECURE_ANONYMOUS", "true");
        return new ProcessCluster(1, Files.createTempDirectory(directory, "node"), settings);
    }

    private String tryOn(ProcessCluster release, PlainScript script) throws InterruptedException {
        try {
            return script.play(new RealStage(vertx, release.webPort(0))).toString();
        } catch (AssertionError missingReply) {
            return "a reply was missing or unexpected";
        }
    }
}
