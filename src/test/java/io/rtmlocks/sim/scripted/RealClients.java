// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import io.rtmlocks.client.ClientBuilder;
import io.rtmlocks.client.EventLoop;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.client.SeededClients;
import io.rtmlocks.client.Transport;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.runtime.SimulatedConnection;
import io.rtmlocks.sim.runtime.SimulatedWebSocket;
import java.net.URI;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToIntFunction;

/** Runs the real Java client against a {@link SimulatedCluster}, in its thread and its time. */
final class RealClients implements EventLoop {
    private static final boolean IS_TRACED = Boolean.getBoolean("rtm.trace");

    private final SimulatedCluster cluster;
    private final SplittableRandom random;
    private final Defect defect;
    private int refusingNode = -1;

    RealClients(SimulatedCluster cluster, SplittableRandom random, Defect defect) {
        this.cluster = cluster;
        this.random = random;
        this.defect = defect;
    }

    /** @param route the node that a new connection to a URL reaches */
    LocksClient open(String name, ClientBuilder builder, ToIntFunction<URI> route) {
        Transport transport = (url, listener) -> connect(name, route.applyAsInt(url), listener);
        return SeededClients.open(builder, this, transport, random.split());
    }

    /** The machine of this dead process still runs. Connections to any other dead or frozen process hang. */
    void refuseAt(int node) {
        refusingNode = node;
    }

    void trace(String line) {
        if (IS_TRACED) {
            System.out.println(nowMillis() + " " + line);
        }
    }

    private void connect(String name, int node, Transport.Listener listener) {
        String label = name + " at n" + node;
        long handshakeMillis = random.nextInt(4 * SimulatedConnection.DELAY_MILLIS_MAX);
        trace(label + " connects");
        schedule(handshakeMillis, () -> {
            if (node == refusingNode) {
                listener.onClose(SimulatedConnection.ABNORMAL_CLOSURE, "connection refused");
            } else {
                cluster.process(node).run(() -> listener.onOpen(new Link(label, node, listener)));
            }
        });
    }

    @Override
    public long nowMillis() {
        return cluster.scheduler().nowMillis();
    }

    @Override
    public void execute(Runnable task) {
        cluster.scheduler().after(0, task);
    }

    @Override
    public Executor users() {
        return this::execute;
    }

    @Override
    public Runnable schedule(long delayMillis, Runnable task) {
        AtomicBoolean isCancelled = new AtomicBoolean();
        cluster.scheduler().after(delayMillis, () -> {
            if (!isCancelled.get()) {
                task.run();
            }
        });
        return () -> isCancelled.set(true);
    }

    @Override
    public void stop() {}

    private final class Link implements Transport.Socket, SimulatedConnection.ClientHandler {
        private final String label;
        private final Transport.Listener listener;
        private final SimulatedWebSocket socket;

        Link(String label, int node, Transport.Listener listener) {
            this.label = label;
            this.listener = listener;
            this.socket = cluster.openSocket(node, this, defect);
        }

        @Override
        public void send(String text) {
            trace(label + " > " + text);
            socket.send(text);
        }

        @Override
        public void close(int code) {
            socket.close(code);
        }

        @Override
        public void onFrameSent(String text) {}

        @Override
        public void onText(String text) {
            trace(label + " < " + text);
            listener.onText(text);
        }

        @Override
        public void onClose(int code) {
            trace(label + " is closed with " + code);
            listener.onClose(code, "");
        }
    }
}
