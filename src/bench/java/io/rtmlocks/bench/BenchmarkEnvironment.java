// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Where all of a run happens: the servers that stay up, and the one event loop on which all clients live. */
final class BenchmarkEnvironment implements AutoCloseable {
    private static final int TASK_TIMEOUT_SECONDS = 300;
    private static final int CONCURRENT_LOGINS_MAX = 50;

    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
    final Context context = vertx.getOrCreateContext();
    final NetClient net =
            vertx.createNetClient(new NetClientOptions().setTcpNoDelay(true).setReconnectAttempts(0));
    private final Map<String, Servers> servers = new LinkedHashMap<>();
    private final Map<String, PeerDriver> peerDrivers = new LinkedHashMap<>();
    private final Map<Servers, StayingClients> stayingClients = new HashMap<>();

    /** Clients that several workloads use one after the other. */
    record StayingClients(List<LoadSession> sessions, FirstFailure failure) {}

    /** The servers of a program, started when they are first asked for. */
    Servers servers(Program program) throws IOException {
        Servers started = servers.get(program.name());
        if (started == null) {
            started = program.launch();
            servers.put(program.name(), started);
        }
        return started;
    }

    /** The driver of a peer, started when it is first asked for. */
    PeerDriver driver(String name, List<String> command) throws IOException {
        PeerDriver driver = peerDrivers.get(name);
        if (driver == null) {
            driver = new PeerDriver(command);
            peerDrivers.put(name, driver);
            System.out.println(name + ": " + driver.description.encode());
        }
        return driver;
    }

    /**
     * Does it on the event loop, and waits until what it began has ended.
     *
     * @throws IllegalStateException when that failed, with its words
     */
    <T> T runOnEventLoop(Supplier<Future<T>> task) throws Exception {
        Promise<T> done = Promise.promise();
        context.runOnContext(v -> task.get().onComplete(done));
        try {
            return done.future().toCompletionStage().toCompletableFuture().get(TASK_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause().getMessage(), e.getCause());
        }
    }

    /** At least as many clients as this, which stay logged in at the servers. New ones if one of them has failed. */
    StayingClients stayingClients(Servers servers, int count) throws Exception {
        StayingClients known = stayingClients.get(servers);
        if (known != null && known.sessions.size() >= count && !known.failure.hasOccurred()) {
            return known;
        }
        if (known != null) {
            logOut(known.sessions);
        }
        FirstFailure failure = new FirstFailure();
        StayingClients clients =
                new StayingClients(runOnEventLoop(() -> login(servers.endpoints(), count, failure)), failure);
        stayingClients.put(servers, clients);
        return clients;
    }

    void logOut(List<LoadSession> sessions) throws Exception {
        runOnEventLoop(() -> {
            sessions.forEach(LoadSession::close);
            return Future.succeededFuture();
        });
    }

    /** Lets time pass in which nothing is asked. */
    void idle(double seconds) throws Exception {
        runOnEventLoop(() -> vertx.timer((long) (seconds * 1e3), TimeUnit.MILLISECONDS));
    }

    /** Call on the event loop. */
    Future<Void> after(long millis) {
        return vertx.timer(Math.max(1, millis), TimeUnit.MILLISECONDS);
    }

    /** Begins something for each item on the event loop, for a limited number at a time, and waits until all have ended. */
    <T> void forEach(List<T> items, Function<T, Future<?>> action) throws Exception {
        Iterator<T> remaining = items.iterator();
        runOnEventLoop(() -> Future.all(IntStream.range(0, CONCURRENT_LOGINS_MAX)
                .mapToObj(lane -> {
                    Promise<Void> done = Promise.promise();
                    runNext(remaining, action, done);
                    return done.future();
                })
                .toList()));
    }

    private static <T> void runNext(Iterator<T> remaining, Function<T, Future<?>> action, Promise<Void> done) {
        if (remaining.hasNext()) {
            action.apply(remaining.next())
                    .onSuccess(any -> runNext(remaining, action, done))
                    .onFailure(done::fail);
        } else {
            done.complete();
        }
    }

    void timer(long millis, Runnable task) {
        vertx.setTimer(millis, id -> task.run());
    }

    /** Clients that are users of their own, spread over the endpoints in turn. Call on the event loop. */
    Future<List<LoadSession>> login(List<Endpoint> endpoints, int count, FirstFailure failure) {
        return login(endpoints, count, failure, new ArrayList<>());
    }

    private Future<List<LoadSession>> login(
            List<Endpoint> endpoints, int count, FirstFailure failure, List<LoadSession> sessions) {
        if (sessions.size() == count) {
            return Future.succeededFuture(sessions);
        }
        List<Future<LoadSession>> batch = new ArrayList<>();
        for (int i = sessions.size(); i < Math.min(count, sessions.size() + CONCURRENT_LOGINS_MAX); i++) {
            batch.add(LoadSession.login(net, endpoints.get(i % endpoints.size()), "u" + i, failure));
        }
        return Future.all(batch).compose(all -> {
            sessions.addAll(all.list());
            return login(endpoints, count, failure, sessions);
        });
    }

    @Override
    public void close() {
        servers.values().forEach(Servers::close);
        peerDrivers.values().forEach(PeerDriver::close);
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }
}
