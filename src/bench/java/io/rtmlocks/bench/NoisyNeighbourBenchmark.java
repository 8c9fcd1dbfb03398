// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bench;

import io.rtmlocks.RealTime;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.WebSocketClient;
import io.vertx.core.http.WebSocketClientOptions;
import io.vertx.core.http.WebSocketConnectOptions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * What users notice of somebody who presses a limit ten times as hard as is allowed: the time of their requests in quiet
 * windows against windows under each {@link NoisyNeighbour}, in turn, on a node with its default limits, which is a process of its
 * own. And what the node keeps of it all: its heap after the last of them, beyond that after the first.
 *
 * <p>All share the machine's cores, so what an offender needs of them itself counts as the node's. Of one who only connects it
 * can be told apart: there are windows as well in which it does the same to {@link RejectingServer}, a process that serves nobody, and
 * {@code elsewhere} is the time then. Pressed against quiet is what users notice; pressed against elsewhere is what the node has
 * to do with it. An offender is at work for a while before anything counts, as the code it presses is compiled in that time.
 *
 * <pre>mvn -q -DskipTests -P '!quick' package
 * java -cp target/rtm-locks.jar:target/test-classes io.rtmlocks.bench.NeighbourReading \
 *     [rounds] [seconds of a window] [offender] [jar]</pre>
 *
 * <p>What stands in the environment with {@code RTM_} goes to the node; {@code jar} is the one it is started from.
 */
public final class NoisyNeighbourBenchmark {

    private static final int USERS = 8;

    /** Each user is a little below the rate that is allowed. */
    private static final int PAIR_INTERVAL_MILLIS = 125;

    private static final int WARM_UP_SECONDS = 8;
    private static final int LOAD_WARM_UP_SECONDS = 15;
    private static final int RECOVERY_MILLIS = 300;
    private static final double MICROS_PER_MILLI = 1_000;

    private final Vertx userVertx = Vertx.vertx(new VertxOptions().setUseDaemonThread(true));
    private final Vertx neighbourVertx = Vertx.vertx(new VertxOptions().setUseDaemonThread(true));

    /** Kept here: a client that nobody refers to is closed by the collector. */
    private final WebSocketClient userSockets = userVertx.createWebSocketClient();

    private final List<WellBehavedUser> users = new ArrayList<>();
    private final Servers node;
    private final Servers rejectingServer;

    /** What was seen in windows of one kind. */
    private static final class WindowStatistics {
        private final Histogram latencies = new Histogram(3);
        private long nodeCpuMillis;
        private long requests;
        private int windows;
        private long liveHeapKib;

        long micros(double percentile) {
            return TimeUnit.NANOSECONDS.toMicros(latencies.getValueAtPercentile(percentile));
        }

        double nodeCpuMillisPerWindow() {
            return (double) nodeCpuMillis / windows;
        }
    }

    private NoisyNeighbourBenchmark(String classPath) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of("RTM_HTTP_PORT", "0", "RTM_MANAGEMENT_PORT", "0"));
        System.getenv().forEach((name, value) -> {
            if (name.startsWith("RTM_")) {
                settings.put(name, value);
            }
        });
        node = Servers.start(List.of(new Program.Command(
                Program.javaCommand(List.of("-cp", classPath, "io.rtmlocks.Main", "serve")), settings)));
        rejectingServer = Servers.start(new Program.TestProgram("nobody", RejectingServer.class, List.of()).commands());
    }

    public static void main(String[] arguments) throws Exception {
        int rounds = arguments.length > 0 ? Integer.parseInt(arguments[0]) : 6;
        int seconds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 2;
        NoisyNeighbour[] neighbours = arguments.length > 2
                ? new NoisyNeighbour[] {NoisyNeighbour.valueOf(arguments[2].toUpperCase(Locale.ROOT))}
                : NoisyNeighbour.values();
        String classPath = arguments.length > 3 ? arguments[3] : System.getProperty("java.class.path");
        new NoisyNeighbourBenchmark(classPath).run(rounds, seconds, neighbours);
    }

    private void run(int rounds, int seconds, NoisyNeighbour... neighbours) throws Exception {
        try (node;
                rejectingServer) {
            connectUsers(connectOptions(node));
            RealTime.sleepMillis(TimeUnit.SECONDS.toMillis(WARM_UP_SECONDS));
            System.out.printf(
                    "%-16s %8s %8s %9s %6s %6s %8s %8s %9s %6s %6s %9s %7s %12s %12s%n",
                    "offender",
                    "p50 us",
                    "pressed",
                    "elsewhere",
                    "/quiet",
                    "/else",
                    "p99 us",
                    "pressed",
                    "elsewhere",
                    "/quiet",
                    "/else",
                    "asked",
                    "ended",
                    "node us/ask",
                    "heap +KiB");
            for (NoisyNeighbour neighbour : neighbours) {
                compare(neighbour, rounds, TimeUnit.SECONDS.toMillis(seconds));
            }
            users.forEach(WellBehavedUser::throwIfFailed);
            await(neighbourVertx.close());
            await(userVertx.close());
        }
    }

    private static WebSocketConnectOptions connectOptions(Servers servers) {
        int port = servers.endpoints().get(0).port();
        return new WebSocketConnectOptions().setHost("127.0.0.1").setPort(port).setURI("/rtm");
    }

    private void connectUsers(WebSocketConnectOptions options) throws Exception {
        for (int i = 0; i < USERS; i++) {
            WellBehavedUser user = new WellBehavedUser(await(userSockets.connect(options)), i);
            users.add(user);
            await(userVertx.timer(PAIR_INTERVAL_MILLIS / USERS, TimeUnit.MILLISECONDS));
            userVertx.setPeriodic(PAIR_INTERVAL_MILLIS, id -> user.pair());
        }
    }

    private void compare(NoisyNeighbour neighbour, int rounds, long millis) throws Exception {
        WebSocketClient webSockets =
                neighbourVertx.createWebSocketClient(new WebSocketClientOptions().setMaxConnections(Integer.MAX_VALUE));
        NoisyNeighbourLoad load = new NoisyNeighbourLoad(neighbourVertx, webSockets, connectOptions(node), neighbour);
        NoisyNeighbourLoad controlLoad =
                new NoisyNeighbourLoad(neighbourVertx, webSockets, connectOptions(rejectingServer), neighbour);
        measureUnderLoad(new WindowStatistics(), load, TimeUnit.SECONDS.toMillis(LOAD_WARM_UP_SECONDS));
        WindowStatistics quiet = new WindowStatistics();
        WindowStatistics loaded = new WindowStatistics();
        WindowStatistics controlled = new WindowStatistics();
        quiet.liveHeapKib = node.liveHeapKib();
        for (int round = 0; round < rounds; round++) {
            measure(quiet, load, millis);
            measureUnderLoad(loaded, load, millis);
            if (neighbour.isConnectOnly()) {
                measureUnderLoad(controlled, controlLoad, millis);
            }
        }
        loaded.liveHeapKib = node.liveHeapKib();
        report(neighbour, quiet, loaded, controlled, load.closedConnections());
        await(webSockets.close());
    }

    private void measureUnderLoad(WindowStatistics statistics, NoisyNeighbourLoad load, long millis) throws Exception {
        await(load.start());
        measure(statistics, load, millis);
        await(load.stop());
        RealTime.sleepMillis(RECOVERY_MILLIS);
    }

    private static void report(
            NoisyNeighbour neighbour,
            WindowStatistics quiet,
            WindowStatistics loaded,
            WindowStatistics controlled,
            long closedConnections) {
        System.out.printf(
                "%-16s %s %s %9d %7d %12.1f %,12d%n",
                neighbour.lowerCaseName(),
                latencyColumns(50, quiet, loaded, controlled),
                latencyColumns(99, quiet, loaded, controlled),
                loaded.requests,
                closedConnections,
                MICROS_PER_MILLI
                        * (loaded.nodeCpuMillisPerWindow() - quiet.nodeCpuMillisPerWindow())
                        * loaded.windows
                        / loaded.requests,
                loaded.liveHeapKib - quiet.liveHeapKib);
    }

    private static String latencyColumns(
            double percentile, WindowStatistics quiet, WindowStatistics loaded, WindowStatistics controlled) {
        double micros = loaded.micros(percentile);
        boolean hasControl = controlled.windows > 0;
        return String.format(
                "%8d %8.0f %9s %6.2f %6s",
                quiet.micros(percentile),
                micros,
                hasControl ? controlled.micros(percentile) : "-",
                micros / quiet.micros(percentile),
                hasControl ? String.format("%.2f", micros / controlled.micros(percentile)) : "-");
    }

    private void measure(WindowStatistics statistics, NoisyNeighbourLoad load, long millis) throws Exception {
        users.forEach(WellBehavedUser::resetLatencies);
        long cpuMillisBefore = ProcessStatistics.cpuMillis(node.pids());
        long requestsBefore = load.requestCount();
        RealTime.sleepMillis(millis);
        statistics.nodeCpuMillis += ProcessStatistics.cpuMillis(node.pids()) - cpuMillisBefore;
        statistics.requests += load.requestCount() - requestsBefore;
        statistics.windows++;
        users.forEach(user -> user.addLatenciesTo(statistics.latencies));
    }

    private static <T> T await(Future<T> future) throws Exception {
        return future.toCompletionStage().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}
