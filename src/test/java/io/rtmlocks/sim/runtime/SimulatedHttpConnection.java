// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.runtime;

import io.rtmlocks.gateway.socket.HttpConnections;
import io.rtmlocks.sim.ObservedNode;
import io.rtmlocks.sim.Simulation;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection over HTTP requests, by the rules of protocol/http-transport.md. A load balancer may send each request to another node, and a
 * proxy cuts some responses.
 */
public final class SimulatedHttpConnection implements SimulatedConnection {

    /** A proxy cuts one of so many responses. */
    private static final int RESPONSES_PER_CUT = 10;

    private static final int CUT_MILLIS_MAX = 60;
    private static final int RESEND_MILLIS = 1_500;

    private final VirtualScheduler scheduler;
    private final SimulatedVertx home;
    private final SplittableRandom random;
    private final ClientHandler client;
    private final boolean isStreamed;

    /** Chooses the node for each request. */
    private final Supplier<SimulatedVertx> balancer;

    /** The frames that the gateway may lack. */
    private final List<String> outgoing = new ArrayList<>();

    private final Queue<Runnable> unreadArrivals = new ArrayDeque<>();
    private @Nullable String connectionId;
    private long sent;
    private long received;
    private boolean isSending;
    private boolean isReading = true;
    private boolean isOver;

    /** @param home the node that gets the first request */
    public SimulatedHttpConnection(
            Simulation simulation,
            VirtualScheduler scheduler,
            ObservedNode home,
            SplittableRandom random,
            ClientHandler client) {
        this.scheduler = scheduler;
        this.home = home.platform();
        this.random = random;
        this.client = client;
        this.isStreamed = random.nextBoolean();
        boolean isBalanced = random.nextBoolean();
        this.balancer = () -> randomNode(simulation, isBalanced);
        simulation.count("connections over HTTP");
    }

    /** A connection whose requests go to the running ones of these nodes in turn. */
    public SimulatedHttpConnection(
            VirtualScheduler scheduler, List<SimulatedVertx> nodes, SplittableRandom random, ClientHandler client) {
        this.scheduler = scheduler;
        this.home = nodes.get(0);
        this.random = random;
        this.client = client;
        this.isStreamed = true;
        Queue<SimulatedVertx> turns = new ArrayDeque<>(nodes);
        this.balancer = () -> {
            turns.removeIf(node -> node.process().isDead());
            turns.add(turns.element());
            return turns.remove();
        };
    }

    @Override
    public void send(String text) {
        outgoing.add(text);
        sendNext();
    }

    private void sendNext() {
        if (isSending || isOver || outgoing.isEmpty()) {
            return;
        }
        isSending = true;
        boolean isFirst = connectionId == null;
        int count = outgoing.size();
        Exchange exchange = post(new JsonObject().put(isFirst ? "received" : "sent", sent), outgoing, isComplete -> {
            if (isComplete) {
                outgoing.subList(0, count).clear();
                sent += count;
            }
            isSending = false;
            sendNext();
            if (isFirst) {
                receive();
            }
        });
        if (!isFirst) {
            scheduler.after(RESEND_MILLIS, () -> exchange.end(false));
        }
    }

    private void receive() {
        post(new JsonObject().put("received", received).put("stream", isStreamed), List.of(), isComplete -> receive());
    }

    /** @param onEnd learns whether the whole response came */
    private Exchange post(JsonObject envelope, List<String> frames, Consumer<Boolean> onEnd) {
        Exchange exchange = new Exchange(onEnd);
        if (connectionId != null) {
            envelope.put("connectionId", connectionId);
            if (random.nextInt(RESPONSES_PER_CUT) == 0) {
                scheduler.after(random.nextInt(CUT_MILLIS_MAX), () -> exchange.end(false));
            }
        }
        String body = envelope.encode() + '\n' + String.join("\n", frames);
        SimulatedVertx node = balancer.get();
        scheduler.after(
                random.nextInt(DELAY_MILLIS_MAX),
                () -> node.process().run(() -> node.accept(SimulatedPost.of(body, exchange))));
        return exchange;
    }

    private SimulatedVertx randomNode(Simulation simulation, boolean isBalanced) {
        List<String> names = simulation.nodeNames();
        ObservedNode any = simulation.node(names.get(random.nextInt(names.size())));
        return isBalanced && connectionId != null && simulation.isRunning(any) ? any.platform() : home;
    }

    private void onLine(String text) {
        JsonObject line = new JsonObject(text);
        if (line.containsKey("connectionId")) {
            connectionId = line.getString("connectionId");
        } else if (line.containsKey("close")) {
            onClosed(line.getInteger("close"));
        } else {
            received++;
            client.onText(text);
        }
    }

    private void onClosed(int code) {
        if (!isOver) {
            isOver = true;
            client.onClose(code);
        }
    }

    @Override
    public void close(int code) {
        isOver = true;
        if (connectionId != null) {
            post(new JsonObject().put("sent", sent).put("close", code), outgoing, isComplete -> {});
        }
    }

    @Override
    public void blackhole() {
        isOver = true;
    }

    @Override
    public void disconnect() {
        onClosed(ABNORMAL_CLOSURE);
    }

    @Override
    public void setReading(boolean shouldRead) {
        isReading = shouldRead;
        readOn();
    }

    private void readOn() {
        while (isReading && !isOver && !unreadArrivals.isEmpty()) {
            unreadArrivals.remove().run();
        }
    }

    @Override
    public boolean isClientReading() {
        return isReading;
    }

    @Override
    public boolean isConnectedTo(SimulatedProcess process) {
        return home.process() == process;
    }

    /** One request and its response, whose parts arrive in order. */
    private final class Exchange implements HttpConnections.Response {
        private final Consumer<Boolean> onEnd;
        private long lastArrivalMillis;
        private boolean hasEnded;

        Exchange(Consumer<Boolean> onEnd) {
            this.onEnd = onEnd;
        }

        @Override
        public void write(String lines, boolean isLast) {
            lines.lines().forEach(client::onFrameSent);
            lastArrivalMillis = Math.max(lastArrivalMillis, scheduler.nowMillis() + random.nextInt(DELAY_MILLIS_MAX));
            scheduler.after(lastArrivalMillis - scheduler.nowMillis(), () -> {
                lines.lines().forEach(line -> arrive(() -> onLine(line)));
                if (isLast) {
                    end(true);
                }
            });
        }

        void end(boolean isComplete) {
            arrive(() -> onEnd.accept(isComplete));
            hasEnded = true;
        }

        private void arrive(Runnable arrival) {
            if (!hasEnded) {
                unreadArrivals.add(arrival);
                readOn();
            }
        }
    }
}
