// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Map;

/** Work of logged-in clients over WebSockets: counts what they do, and the processor time that it costs on both sides. */
final class SocketWork implements Workload.Work {
    private final BenchmarkEnvironment stage;
    private final Servers servers;
    private final List<LoadSession> sessions;
    private final ClientScript script;
    private final FirstFailure failure;
    private final boolean isStaying;
    private int windowCount;

    /** What the clients do. Runs on the event loop. */
    interface ClientScript {

        /** Before the first window. */
        default Future<?> prepare(List<LoadSession> sessions) {
            return Future.succeededFuture();
        }

        /** Begins, and completes {@code rest} when nothing is under way any more after {@link Window#isOver}. */
        void begin(List<LoadSession> sessions, Window window);
    }

    /** A window that runs. */
    static final class Window {
        final int number;
        final WindowResult result = new WindowResult();
        private final BenchmarkEnvironment stage;
        private final Promise<Void> done = Promise.promise();
        private boolean isOver;

        private Window(BenchmarkEnvironment stage, int number) {
            this.stage = stage;
            this.number = number;
        }

        boolean isOver() {
            return isOver;
        }

        void after(long millis, Runnable task) {
            stage.timer(millis, task);
        }

        /** Nothing is under way any more. */
        void done() {
            result.finish();
            done.tryComplete();
        }
    }

    private SocketWork(
            BenchmarkEnvironment stage,
            Servers servers,
            List<LoadSession> sessions,
            ClientScript script,
            FirstFailure failure,
            boolean isStaying) {
        this.isStaying = isStaying;
        this.stage = stage;
        this.servers = servers;
        this.sessions = sessions;
        this.script = script;
        this.failure = failure;
    }

    static SocketWork open(BenchmarkEnvironment stage, Servers servers, int clients, ClientScript script)
            throws Exception {
        FirstFailure failure = new FirstFailure();
        List<LoadSession> sessions = stage.runOnEventLoop(() -> stage.login(servers.endpoints(), clients, failure));
        stage.runOnEventLoop(() -> script.prepare(sessions));
        failure.rethrow();
        return new SocketWork(stage, servers, sessions, script, failure, false);
    }

    /** The work of clients that stay logged in, as those of users do: they have been there since the servers got warm. */
    static SocketWork ofStayingClients(BenchmarkEnvironment stage, Servers servers, int clients, ClientScript script)
            throws Exception {
        BenchmarkEnvironment.StayingClients staying = stage.stayingClients(servers, clients);
        return new SocketWork(stage, servers, staying.sessions().subList(0, clients), script, staying.failure(), true);
    }

    @Override
    public Map<Measure, Double> measureWindow(double seconds) throws Exception {
        long serverMillis = ProcessStatistics.cpuMillis(servers.pids());
        long clientMillis = ProcessStatistics.ownCpuMillis();
        WindowResult outcome = stage.runOnEventLoop(() -> run(seconds));
        failure.rethrow();
        return outcome.values(
                ProcessStatistics.cpuMillis(servers.pids()) - serverMillis,
                ProcessStatistics.ownCpuMillis() - clientMillis);
    }

    private Future<WindowResult> run(double seconds) {
        Window window = new Window(stage, windowCount++);
        failure.onFirstFailure(window.done::tryFail);
        failure.rethrow();
        stage.timer((long) (seconds * 1e3), () -> window.isOver = true);
        script.begin(sessions, window);
        return window.done.future().map(window.result);
    }

    @Override
    public void close() throws Exception {
        if (!isStaying) {
            stage.logOut(sessions);
        }
    }
}
