// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import io.rtmlocks.browser.lifecycle.AppSite;
import io.rtmlocks.browser.lifecycle.BrowserUser;
import io.rtmlocks.browser.lifecycle.TripReport;
import io.rtmlocks.browser.lifecycle.WebBrowser;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.harness.RealTime;
import io.vertx.core.Vertx;
import io.vertx.core.net.SocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Owners in browsers and programs while the service restarts, or one of its nodes is cut off from the others. With one node, it restarts;
 * with three, one of them restarts or is cut off.
 */
final class ReturnRun implements AutoCloseable {

    private static final int NODES = 3;

    /** For so long the service may be away. */
    private static final long AWAY_MS_MAX = 15_000;

    private static final long AWAY_MS_MIN = 2_000;

    /** About how long the start of a node takes. */
    private static final long START_MS = 2_000;

    private static final long CUT_OFF_MS = 30_000;
    private static final long BETWEEN_FAULTS_MS_MAX = 20_000;
    private static final long ONLINE_MS_MAX = 300_000;

    private final Vertx vertx = Vertx.vertx();
    private final Random random;
    private final TripReport report;
    private final NetworkNamespaces namespaces;
    private final List<SocketAddress> addresses;
    private final ProcessCluster cluster;
    private final List<LocksClient> observers = new ArrayList<>();
    private final OwnerCrowd owners;
    private volatile String situation = "";

    private ReturnRun(int nodes, NetworkNamespaces namespaces, Random random, TripReport report, Path directory)
            throws Exception {
        this.random = random;
        this.report = report;
        this.namespaces = namespaces;
        List<NodeAddresses> all = namespaces.addresses().subList(0, nodes);
        addresses = all.stream()
                .map(node -> SocketAddress.inetSocketAddress(node.webPort(), node.webHost()))
                .toList();
        cluster = new ProcessCluster(
                all,
                directory,
                Map.of(
                        "RTM_DATA_DIR",
                        directory.resolve("data").toString(),
                        "RTM_CLUSTER_SECRET",
                        AppSite.SECRET,
                        "RTM_AUTH_MODE",
                        "jwt",
                        "RTM_AUTH_HMAC_SECRET",
                        AppSite.SECRET,
                        "RTM_HTTP_ALLOWED_ORIGINS",
                        "loopback"));
        List<String> urls = addresses.stream()
                .map(node -> "ws://" + node.host() + ":" + node.port() + "/rtm")
                .toList();
        for (String url : urls) {
            observers.add(LocksClient.builder(url, "observer")
                    .token(AppSite.loginToken("observer"))
                    .open());
        }
        AppSite site = AppSite.withOwnSdk(vertx, List.of());
        String tokenUrl = "http://127.0.0.1:" + site.port() + "/lock-token";
        owners = new OwnerCrowd(tokenUrl, urls, directory.resolve("owners.log"));
        owners.awaitAllOnline(observers.get(0), ONLINE_MS_MAX);
    }

    /**
     * The program that runs inside a {@link Sandbox}.
     *
     * @param arguments the seed, the time in seconds, and a directory for data and logs
     */
    public static void main(String[] arguments) {
        Sandbox.exitWithParent();
        int status = 2;
        try {
            Random random = new Random(Long.parseLong(arguments[0]));
            long seconds = Long.parseLong(arguments[1]) / 2;
            Path directory = Path.of(arguments[2]);
            NetworkNamespaces namespaces = new NetworkNamespaces(NODES);
            boolean isGood = true;
            for (int nodes : List.of(NODES, 1)) {
                TripReport report = new TripReport();
                Path own = Files.createDirectories(directory.resolve("nodes-" + nodes));
                try (ReturnRun run = new ReturnRun(nodes, namespaces, random, report, own)) {
                    run.runFor(seconds);
                }
                System.out.printf("%nnodes: %d%n%s%n", nodes, report);
                isGood &= report.isGood();
            }
            status = isGood ? 0 : 1;
        } catch (Exception | Error e) {
            e.printStackTrace();
        }
        System.out.flush();
        Runtime.getRuntime().halt(status);
    }

    private void runFor(long seconds) throws Exception {
        List<BrowserUser> users = new ArrayList<>();
        for (WebBrowser kind : WebBrowser.values()) {
            users.add(new BrowserUser(kind, vertx, addresses, new Random(random.nextLong()), report, () -> situation));
        }
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> runs = new ArrayList<>();
        for (BrowserUser user : users) {
            runs.add(threads.submit(() -> {
                user.run(endNanos);
                return null;
            }));
        }
        while (System.nanoTime() < endNanos) {
            RealTime.sleepMillis((long) (random.nextDouble() * BETWEEN_FAULTS_MS_MAX));
            int node = random.nextInt(addresses.size());
            if (addresses.size() > 1 && random.nextBoolean()) {
                cutOff(node);
            } else {
                restart(node);
            }
            situation = "";
        }
        for (Future<?> run : runs) {
            run.get();
        }
        threads.shutdown();
    }

    private void restart(int node) throws Exception {
        boolean isOnly = addresses.size() == 1;
        situation = isOnly ? "service away" : "a node away";
        long awayMs = AWAY_MS_MIN + (long) (random.nextDouble() * (AWAY_MS_MAX - AWAY_MS_MIN));
        long startNanos = System.nanoTime();
        if (random.nextBoolean()) {
            cluster.kill(node);
        } else {
            cluster.drain(node);
        }
        RealTime.sleepMillis(Math.max(0, awayMs - START_MS - millisSince(startNanos)));
        cluster.restart(node);
        cluster.awaitReady(node);
        long readyNanos = System.nanoTime();
        boolean isTooLong = isOnly && millisSince(startNanos) > AWAY_MS_MAX;
        String kind = isOnly ? "restart of the only node" : "restart of one of three nodes";
        int lost = owners.awaitAllOnline(observers.get((node + 1) % addresses.size()), ONLINE_MS_MAX);
        if (isTooLong) {
            report.onWait("restart that took longer than 15 s: all back", millisSince(readyNanos), 0);
        } else {
            report.onReturn(kind, OwnerCrowd.SIZE, lost);
            report.onWait(kind + ": all back", millisSince(readyNanos), 0);
        }
    }

    /** The node reaches its clients, and no other node. */
    private void cutOff(int node) throws Exception {
        situation = "a node cut off";
        String kind = "node cut off from the others";
        long startNanos = System.nanoTime();
        namespaces.partition(node);
        LocksClient observer = observers.get((node + 1) % addresses.size());
        RealTime.sleepMillis(AWAY_MS_MIN);
        int lost = owners.awaitAllOnline(observer, ONLINE_MS_MAX);
        report.onReturn(kind, OwnerCrowd.SIZE, lost);
        report.onWait(kind + ": all back", millisSince(startNanos), 0);
        RealTime.sleepMillis(Math.max(0, CUT_OFF_MS - millisSince(startNanos)));
        namespaces.heal(node);
        lost = owners.awaitAllOnline(observer, ONLINE_MS_MAX);
        report.onReturn(kind + ", then back", OwnerCrowd.SIZE, lost);
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }

    @Override
    public void close() {
        owners.close();
        observers.forEach(LocksClient::closeAsync);
        cluster.close();
        vertx.close();
    }
}
