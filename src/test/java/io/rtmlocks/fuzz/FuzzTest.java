// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.rtmlocks.harness.CapturedLog;
import io.rtmlocks.harness.Futures;
import io.rtmlocks.harness.RunningNode;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.harness.TestSize;
import io.rtmlocks.wire.BadFrameException;
import io.rtmlocks.wire.RequestFrame;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The decoder and a running node handle thousands of malformed frames: no exception, no blocked event loop, no memory
 * leak. A client on the same node is served and keeps its lock.
 *
 * <p>{@code -Drtm.fuzz.frames=1000000} sends that many frames. It needs an otherwise idle machine, because no event
 * loop may block for more than a second.
 *
 * <pre>
 * mvn -q test -Dtest=FuzzTest -Drtm.size=deep -Drtm.fuzz.frames=1000000
 * </pre>
 */
class FuzzTest {

    private static final int FRAMES = Integer.getInteger("rtm.fuzz.frames", TestSize.of(8_000, 40_000));
    private static final int SOCKET_FRAMES_ONE_IN = 5;
    private static final int RAW_CONNECTIONS_ONE_IN = 40;
    private static final int FRAMES_PER_CONNECTION = 500;
    private static final long RETAINED_BYTES_MAX = 24 << 20;

    @AutoClose
    private final CapturedLog warnings = CapturedLog.ofAll();

    private RunningNode node;

    @BeforeEach
    void start() {
        node = RunningNode.withoutRateLimits(
                "limits.badFramesPerMinute",
                "1000000",
                "limits.refusalsInARow",
                "100000000",
                "limits.handshakesPerSecond",
                "0",
                "session.rememberedMs",
                "1000",
                "lock.ttlMinSeconds",
                "1",
                "lock.ttlMaxSeconds",
                "1",
                "limits.handshakesPerSecondPerAddress",
                "0");
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void malformedFrames_areRejectedOrDecoded() {
        MalformedFrames frames = new MalformedFrames(Seeds.ONE.chooseFirst());
        int rejected = 0;
        for (int i = 0; i < FRAMES; i++) {
            String text = frames.text();
            try {
                RequestFrame frame = RequestFrame.read(text);
                if (frame.operation().isLock() || frame.operation().isStorage()) {
                    frame.toRequest();
                }
            } catch (BadFrameException expected) {
                rejected++;
            } catch (RuntimeException | Error e) {
                throw new AssertionError("frame " + i + ": " + text, e);
            }
        }
        assertThat(rejected).isGreaterThan(FRAMES / 2);
    }

    @Test
    void malformedFramesOverSockets_doNotAffectOtherClients() throws IOException {
        TestClient observer = node.login("witness");
        observer.callSuccessfully("acquireLock", "channel", "untouched-channel", "lockName", "mine", "create", true);
        JsonObject lockBefore = getLock(observer);
        long usedBytesBefore = usedBytes();
        MalformedFrames frames = new MalformedFrames(Seeds.ONE.chooseFirst());
        int count = FRAMES / SOCKET_FRAMES_ONE_IN;
        for (int sent = 0; sent < count; sent += FRAMES_PER_CONNECTION) {
            sendTexts(frames);
            if (sent % (RAW_CONNECTIONS_ONE_IN * FRAMES_PER_CONNECTION) == 0) {
                sendRaw(frames);
            }
            observer.callSuccessfully("ping");
            assertThat(getLock(observer)).isEqualTo(lockBefore);
        }
        for (int i = 0; i < count / RAW_CONNECTIONS_ONE_IN; i++) {
            sendRaw(frames);
        }
        assertThat(getLock(observer)).isEqualTo(lockBefore);
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> Futures.await(node.node().counts()).sessions() == 1);
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> usedBytes() - usedBytesBefore < RETAINED_BYTES_MAX);
        long retainedBytes = usedBytes() - usedBytesBefore;
        System.out.printf(
                "%,d frames over sockets, %,d connections of raw bytes, memory %+,d KiB after collection (from %,d)%n",
                count, count / RAW_CONNECTIONS_ONE_IN, retainedBytes >> 10, usedBytesBefore >> 10);
        assertThat(retainedBytes).isLessThan(RETAINED_BYTES_MAX);
        assertThat(warnings(false)).as("what the log says of it").isEmpty();
        if (System.getProperty("rtm.fuzz.frames") != null) {
            assertThat(warnings(true))
                    .as("event loops blocked for over a second")
                    .isEmpty();
        }
    }

    private List<ILoggingEvent> warnings(boolean isBlockedEventLoop) {
        return warnings.events().stream()
                .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
                .filter(event -> event.getLoggerName().endsWith("BlockedThreadChecker") == isBlockedEventLoop)
                .toList();
    }

    /** Shows that the test detects an event loop that blocks for more than a second. */
    @Test
    void blockedEventLoop_isLogged() {
        node.vertx()
                .runOnContext(v -> Awaitility.await()
                        .atMost(Duration.ofSeconds(30))
                        .until(() -> !warnings(true).isEmpty()));
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> !warnings(true).isEmpty());
    }

    /** A connection that sends malformed frames. It ends after a logout or invalid UTF-8. */
    private void sendTexts(MalformedFrames frames) {
        TestClient client = node.login("eve");
        for (int i = 0; i < FRAMES_PER_CONNECTION && !client.isClosed(); i++) {
            client.sendText(frames.text());
        }
        client.close(1000);
        node.release(client);
    }

    private void sendRaw(MalformedFrames frames) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            socket.getOutputStream()
                    .write(("GET /rtm HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                                    + "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n")
                            .getBytes(StandardCharsets.US_ASCII));
            for (int i = 0; i < 10; i++) {
                socket.getOutputStream().write(frames.bytes());
            }
        } catch (java.net.SocketException closedByServer) {
            // it had heard enough
        }
    }

    private static JsonObject getLock(TestClient observer) {
        JsonObject reply = observer.callSuccessfully("getLock", "channel", "untouched-channel", "withQueue", true);
        List.of("id", "timestamp").forEach(reply::remove);
        return reply;
    }

    private static long usedBytes() {
        System.gc();
        Runtime runtime = Runtime.getRuntime();
        return runtime.totalMemory() - runtime.freeMemory();
    }
}
