// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Fan-out by a server that knows nothing of locks: one client says what a lock's event would, and all get it. */
final class Broadcast implements Workload.Work {
    private static final int CONCURRENT_CONNECTS_MAX = 50;
    private static final String EVENT =
            "{\"event\":\"lock\",\"eventType\":\"ACQUIRED\",\"channel\":\"fan\",\"channelType\":\"MESSAGE\","
                    + "\"lockName\":\"l\",\"owner\":\"u0\",\"ttl\":10,\"fencingToken\":1838747349976064,\"publisher\":\"u0\","
                    + "\"previousOwner\":\"\",\"cause\":\"RELEASED\",\"seq\":123456,\"timestamp\":1795651708987}";

    private final BenchmarkEnvironment stage;
    private final Protocol protocol;
    private final FirstFailure failure;
    private final List<Long> pids = new ArrayList<>();
    private final List<LoadSocket> sockets = new ArrayList<>();
    private int pendingReceivers;
    private Runnable onAllReceived = () -> {};

    /** How the server wants to be spoken to. */
    enum Protocol {
        /** Every frame goes to all as it came. */
        BARE {
            @Override
            String handshake() {
                return "";
            }

            @Override
            String eventFrame() {
                return EVENT;
            }
        },
        /** Socket.IO 5 over Engine.IO 4. */
        SOCKET_IO {
            @Override
            String handshake() {
                return "40";
            }

            @Override
            String eventFrame() {
                return "42[\"change\"," + EVENT + "]";
            }
        };

        /** Sent after the server's first frame, and answered by one; empty for none. */
        abstract String handshake();

        abstract String eventFrame();
    }

    private Broadcast(BenchmarkEnvironment stage, Protocol protocol, FirstFailure failure) {
        this.stage = stage;
        this.protocol = protocol;
        this.failure = failure;
    }

    /** @param server what its driver said of it: {@code url} and {@code servers} */
    static Broadcast open(BenchmarkEnvironment stage, JsonObject server, Protocol protocol, int subscribers)
            throws Exception {
        Broadcast broadcast = new Broadcast(stage, protocol, new FirstFailure());
        server.getJsonArray("servers").forEach(pid -> broadcast.pids.add(((Number) pid).longValue()));
        URI url = URI.create(server.getString("url"));
        String path = url.getRawPath() + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
        stage.runOnEventLoop(
                () -> broadcast.connect(new Endpoint(url.getHost(), url.getPort(), path), subscribers + 1));
        broadcast.failure.rethrow();
        return broadcast;
    }

    private Future<?> connect(Endpoint endpoint, int remaining) {
        if (remaining == 0) {
            return Future.succeededFuture();
        }
        int batchSize = Math.min(remaining, CONCURRENT_CONNECTS_MAX);
        List<Future<?>> batch = new ArrayList<>();
        for (int i = 0; i < batchSize; i++) {
            batch.add(new Receiver().connect(endpoint));
        }
        return Future.all(batch).compose(v -> connect(endpoint, remaining - batchSize));
    }

    /** One connection. */
    private final class Receiver {
        private final Promise<Void> whenReady = Promise.promise();
        private final List<String> earlyFrames = new ArrayList<>();
        private LoadSocket socket;

        Future<?> connect(Endpoint endpoint) {
            return LoadSocket.connect(stage.net, endpoint, this::onText, this::onEnd)
                    .compose(open -> {
                        socket = open;
                        sockets.add(open);
                        if (protocol.handshake().isEmpty()) {
                            whenReady.complete();
                        }
                        List.copyOf(earlyFrames).forEach(this::onText);
                        return whenReady.future();
                    });
        }

        private void onEnd(String reason) {
            whenReady.tryFail(reason);
            failure.accept(new IllegalStateException(reason));
        }

        private void onText(String text) {
            if (socket == null) {
                earlyFrames.add(text);
            } else if (text.equals("2")) {
                socket.send("3");
            } else if (whenReady.future().isComplete()) {
                if (--pendingReceivers == 0) {
                    onAllReceived.run();
                }
            } else if (text.startsWith(protocol.handshake())) {
                whenReady.complete();
            } else {
                socket.send(protocol.handshake());
            }
        }
    }

    @Override
    public Map<Measure, Double> measureWindow(double seconds) throws Exception {
        long serverMillis = ProcessStatistics.cpuMillis(pids);
        long clientMillis = ProcessStatistics.ownCpuMillis();
        WindowResult outcome = stage.runOnEventLoop(() -> run(seconds));
        failure.rethrow();
        return outcome.values(
                ProcessStatistics.cpuMillis(pids) - serverMillis, ProcessStatistics.ownCpuMillis() - clientMillis);
    }

    private Future<WindowResult> run(double seconds) {
        WindowResult outcome = new WindowResult();
        Promise<WindowResult> finished = Promise.promise();
        failure.onFirstFailure(finished::tryFail);
        failure.rethrow();
        sendEvent(outcome, System.nanoTime() + (long) (seconds * 1e9), finished);
        return finished.future();
    }

    private void sendEvent(WindowResult outcome, long endNanos, Promise<WindowResult> finished) {
        pendingReceivers = sockets.size();
        long startNanos = System.nanoTime();
        onAllReceived = () -> {
            outcome.countOperation(System.nanoTime() - startNanos);
            if (System.nanoTime() < endNanos) {
                sendEvent(outcome, endNanos, finished);
            } else {
                outcome.finish();
                finished.tryComplete(outcome);
            }
        };
        sockets.get(0).send(protocol.eventFrame());
    }

    @Override
    public void close() throws Exception {
        stage.runOnEventLoop(() -> {
            sockets.forEach(LoadSocket::close);
            return Future.succeededFuture();
        });
    }
}
