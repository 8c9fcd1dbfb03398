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
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs each {@link PlainScript} against the jar, on real sockets. {@code .ci/deep clients} runs it. */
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
    void script_getsTheRightOutcome(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        Map<String, String> settings =
                Map.of(ProcessCluster.JAR, PackagedJar.PATH.toString(), "RTM_INSECURE_ANONYMOUS", "true");
        try (ProcessCluster node = new ProcessCluster(1, directory, settings)) {
            new Seeds(5, 10, 15).forEach(seed -> {
                PlainScript script = PlainScript.draw(seed);

                PlainScript.Outcome outcome = script.play(new RealStage(vertx, node.webPort(0)));

                assertThat(outcome.isRight()).as("%s%n%s", script, outcome).isTrue();
            });
        }
    }
}
