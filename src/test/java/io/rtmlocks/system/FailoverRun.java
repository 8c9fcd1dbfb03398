// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rtmlocks.browser.ReverseProxy;
import io.rtmlocks.harness.NetworkLine;
import io.rtmlocks.harness.RealTime;
import io.rtmlocks.support.tls.TestCertificate;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.SocketAddress;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/** The program of {@link FailoverIT}. It runs in a {@link Sandbox}, whose end also ends the nodes, the proxies and the clients. */
final class FailoverRun {

    /** What happens to the node n0, or to its clients. One of its two links has Hazelcast's oldest member at an end. */
    enum Fault {
        UNPLUGGED(true),
        KILLED(true),
        FROZEN(true),
        CUT_OFF_FROM_PEERS(true),
        CUT_ONE_WAY(true),
        LINK_TO_N1_BROKEN(false),
        LINK_TO_N2_BROKEN(false),
        LINK_TO_N1_DROPS_LARGE_PACKETS(false),
        LINK_BROKEN_DURING_MERGE(true),
        CLIENTS_CHANGE_NETWORK(false),
        CLOCK_SET_BACK(false);

        private final boolean takesNodeOut;

        Fault(boolean takesNodeOut) {
            this.takesNodeOut = takesNodeOut;
        }
    }

    private static final int NODES = 3;
    private static final int PLACEMENT_ATTEMPTS_MAX = 60;

    /** Longer than a client trusts a grant, and than Hazelcast needs to drop a member. */
    private static final long FAULT_MILLIS = 12_000;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final int REQUESTS = 12;
    private static final int WRITE_BYTES = 2_000;

    /** Each way. Opening a WebSocket with TLS then takes longer than a client would expect from its old line. */
    private static final long MOBILE_DELAY_MILLIS = 150;

    private final NetworkNamespaces network = new NetworkNamespaces(NODES);
    private final Map<String, List<String>> urlsByRoute = new LinkedHashMap<>();
    private final ProcessCluster cluster;
    private final Contenders contenders;
    private final HttpClient http;
    private final Path data;
    private final Path clockFile;
    private final Vertx vertx = Vertx.vertx();
    private final List<NetworkLine> clientLines = new ArrayList<>();

    /** A node whose links to all leaders work, because the queries of operators take no detour. */
    private int observer;

    /** A lock whose owner and first waiter are at n0. The last waiter is at n1, and would move up if one of them lost its place. */
    private record Cell(String channel, String owner, String waiter, String last) {}

    private FailoverRun(Path logs, Path data) throws Exception {
        cluster = new ProcessCluster(
                network.addresses(),
                logs,
                Map.of(
                        "RTM_DATA_DIR",
                        data.toString(),
                        "RTM_CLUSTER_BUS_PORT",
                        String.valueOf(NetworkNamespaces.BUS_PORT),
                        "RTM_CLUSTER_SECRET",
                        ClientNetwork.SECRET,
                        "RTM_MANAGEMENT_HOST",
                        "0.0.0.0",
                        "RTM_MANAGEMENT_TOKEN",
                        ClientNetwork.SECRET,
                        "RTM_AUTH_MODE",
                        "jwt",
                        "RTM_AUTH_HMAC_SECRET",
                        ClientNetwork.SECRET));
        this.data = data;
        clockFile = Files.writeString(data.resolve("clock"), "+0");
        TestCertificate certificate = new TestCertificate(data, "localhost");
        List<String> nodes = network.addresses().stream()
                .map(each -> each.webHost() + ":" + each.webPort())
                .toList();
        urlsByRoute.put(
                "DIRECT", nodes.stream().map(each -> "ws://" + each + "/rtm").toList());
        for (ReverseProxy.Kind kind :
                List.of(ReverseProxy.Kind.NGINX, ReverseProxy.Kind.CADDY, ReverseProxy.Kind.HAPROXY)) {
            Path folder = Files.createDirectory(data.resolve(kind.name()));
            ReverseProxy proxy = new ReverseProxy(kind, nodes, cluster.managementPort(0), certificate, folder);
            urlsByRoute.put(kind.name(), List.of("wss://localhost:" + proxy.port + "/locks/rtm"));
        }
        SSLContext tls = certificate.trustingContext();
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(tls)
                .build();
        contenders = new Contenders(certificate.certificate(), tls);
    }

    /** @param arguments the faults, a directory for logs and one for data */
    public static void main(String[] arguments) {
        Sandbox.exitWithParent();
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
        Awaitility.setDefaultPollInterval(Duration.ofMillis(30));
        int status = 1;
        try {
            FailoverRun run = new FailoverRun(Path.of(arguments[1]), Path.of(arguments[2]));
            SoftAssertions findings = new SoftAssertions();
            findings.setAfterAssertionErrorCollected(error -> System.out.println(error.getMessage()));
            for (String fault : arguments[0].split(",", -1)) {
                run.survive(Fault.valueOf(fault), findings);
            }
            status = findings.errorsCollected().isEmpty() ? 0 : 1;
        } catch (Exception | Error e) {
            e.printStackTrace();
        }
        System.out.flush();
        Runtime.getRuntime().halt(status);
    }

    private void survive(Fault fault, SoftAssertions findings) throws Exception {
        if (fault == Fault.CLOCK_SET_BACK) {
            restartWithAdjustableClock();
        }
        FailingMerge merge = fault == Fault.LINK_BROKEN_DURING_MERGE ? new FailingMerge(cluster, network, data) : null;
        await("a healthy cluster")
                .ignoreExceptions()
                .until(() -> IntStream.range(0, NODES).allMatch(node -> says(node, "stoppable")));
        observer = fault == Fault.LINK_TO_N1_BROKEN || fault == Fault.LINK_TO_N1_DROPS_LARGE_PACKETS ? 2 : 1;
        List<Cell> cells = new ArrayList<>();
        urlsByRoute.forEach((route, urls) -> {
            List<String> used = fault == Fault.CLIENTS_CHANGE_NETWORK
                    ? urls.stream().map(this::throughClientLine).toList()
                    : urls;
            Stream.of(Contenders.Kind.values())
                    .forEach(kind -> cells.add(fill(fault + "-" + route + "-" + kind, kind, used)));
        });

        System.out.println(Instant.now() + " " + fault);
        int logLength = cluster.logText(0).length();
        inject(fault, merge);
        RealTime.sleepMillis(FAULT_MILLIS);

        checkHealth(fault, findings);
        if (!fault.takesNodeOut) {
            findings.assertThat(cluster.logText(0).substring(logLength))
                    .as("%s: the log of n0", fault)
                    .doesNotContain("node-left");
        }
        urlsByRoute.forEach((route, urls) -> findings.assertThat(
                        statusesOfReadsAndWrites(urls.get(fault.takesNodeOut ? urls.size() - 1 : 0)))
                .as("%s: requests through %s", fault, route)
                .containsOnly("200"));
        cells.forEach(cell -> findings.check(() -> checkAndHandOver(cell)));
        heal(fault);
    }

    private String throughClientLine(String url) {
        URI target = URI.create(url);
        NetworkLine line =
                NetworkLine.open(vertx, SocketAddress.inetSocketAddress(target.getPort(), target.getHost()), 2);
        clientLines.add(line);
        return target.getScheme() + "://localhost:" + line.port() + target.getPath();
    }

    private void inject(Fault fault, @Nullable FailingMerge merge) throws IOException, InterruptedException {
        switch (fault) {
            case UNPLUGGED -> {
                network.partitionFromClients(0);
                network.partition(0);
            }
            case KILLED -> cluster.kill(0);
            case FROZEN -> cluster.signal(0, "STOP");
            case CUT_OFF_FROM_PEERS -> network.partition(0);
            case CUT_ONE_WAY -> network.dropOwnConnections(0);
            case LINK_TO_N1_BROKEN -> network.dropInboundFrom(0, 1);
            case LINK_TO_N2_BROKEN -> network.dropInboundFrom(0, 2);
            case LINK_TO_N1_DROPS_LARGE_PACKETS -> {
                network.dropLargePacketsFrom(0, 1);
                network.dropLargePacketsFrom(1, 0);
                // These writes meet the fault first, so they may fail.
                statusesOfReadsAndWrites(urlsByRoute.get("DIRECT").get(0));
            }
            case LINK_BROKEN_DURING_MERGE -> Objects.requireNonNull(merge).run();
            case CLIENTS_CHANGE_NETWORK -> clientLines.forEach(line -> line.changeNetwork(2 * MOBILE_DELAY_MILLIS));
            case CLOCK_SET_BACK -> Files.writeString(clockFile, "-20");
        }
    }

    private void heal(Fault fault) throws IOException, InterruptedException {
        IntStream.range(0, NODES).forEach(network::heal);
        if (fault == Fault.FROZEN) {
            cluster.signal(0, "CONT");
        } else if (fault == Fault.KILLED || fault == Fault.LINK_BROKEN_DURING_MERGE) {
            cluster.restart(0);
        }
    }

    private void restartWithAdjustableClock() throws IOException, InterruptedException {
        cluster.drain(0);
        Map.of(
                        "LD_PRELOAD",
                        "/usr/$LIB/faketime/libfaketimeMT.so.1",
                        "FAKETIME_TIMESTAMP_FILE",
                        clockFile.toString(),
                        "FAKETIME_CACHE_DURATION",
                        "1",
                        "FAKETIME_DONT_FAKE_MONOTONIC",
                        "1",
                        "FAKETIME_FORCE_MONOTONIC_FIX",
                        "0",
                        "NO_FAKE_STAT",
                        "1")
                .forEach((variable, value) -> cluster.configure(0, variable, value));
        cluster.restart(0);
        cluster.awaitReady(0);
        assertThat(cluster.logText(0)).as("this test needs libfaketime").doesNotContain("cannot be preloaded");
    }

    private void checkHealth(Fault fault, SoftAssertions findings) {
        List<Integer> others = List.of(1, 2);
        boolean allLinksWork = fault == Fault.CLOCK_SET_BACK || fault == Fault.CLIENTS_CHANGE_NETWORK;
        findings.assertThat(others).as("%s: the others take traffic", fault).allMatch(node -> says(node, "serving"));
        findings.assertThat(others)
                .as("%s: the others may stop only if all links work", fault)
                .allMatch(node -> says(node, "stoppable") == allLinksWork);
    }

    private Cell fill(String channel, Contenders.Kind kind, List<String> urls) {
        String owner = queueAt("n0", channel, kind, urls);
        await().until(() -> contenders.eventsOf(owner).contains(Contenders.GRANTED));
        String waiter = queueAt("n0", channel, kind, urls);
        return new Cell(
                channel,
                owner,
                waiter,
                queueAt(
                        "n1",
                        channel,
                        Contenders.Kind.JAVASCRIPT,
                        urlsByRoute.get("DIRECT").subList(1, 2)));
    }

    /** Starts clients until one arrives at the node. */
    private String queueAt(String node, String channel, Contenders.Kind kind, List<String> urls) {
        for (int attempt = 0; attempt < PLACEMENT_ATTEMPTS_MAX; attempt++) {
            String user = contenders.start(kind, urls, channel);
            if (await(channel)
                    .until(() -> nodesByUser(channel).get(user), Objects::nonNull)
                    .equals(node)) {
                return user;
            }
            contenders.stop(user);
            await(channel).until(() -> !nodesByUser(channel).containsKey(user));
        }
        throw new AssertionError("no client of " + channel + " arrives at " + node);
    }

    private void checkAndHandOver(Cell cell) {
        assertThat(contenders.eventsOf(cell.owner))
                .as("the owner of " + cell.channel)
                .containsExactly(Contenders.GRANTED);
        assertThat(nodesByUser(cell.channel).keySet())
                .as("the queue of " + cell.channel)
                .containsExactly(cell.owner, cell.waiter, cell.last);

        contenders.stop(cell.owner);
        await(cell.channel)
                .until(() -> !contenders.eventsOf(cell.waiter).isEmpty()
                        || !contenders.eventsOf(cell.last).isEmpty());
        assertThat(contenders.eventsOf(cell.waiter))
                .as("the waiter of " + cell.channel)
                .containsExactly(Contenders.GRANTED);
        contenders.stop(cell.last);
        contenders.stop(cell.waiter);
    }

    /** The owner and then the waiters, as the leader of the shard has them. */
    private Map<String, String> nodesByUser(String channel) {
        String path = "admin/api/v1/locks/MESSAGE/" + channel + "/l";
        JsonObject lock = new JsonObject(manage(observer, path).body()).getJsonObject("lock", JsonObject.of());
        Map<String, String> nodes = new LinkedHashMap<>();
        Stream.concat(
                        Stream.ofNullable(lock.getJsonObject("heldBy")),
                        lock.getJsonArray("queue", JsonArray.of()).stream())
                .map(JsonObject.class::cast)
                .forEach(party -> nodes.put(party.getString("userId"), party.getString("node")));
        return nodes;
    }

    private List<String> statusesOfReadsAndWrites(String url) {
        String api = url.replaceFirst("^ws", "http").replaceFirst("rtm$", "v1/");
        JsonObject item = JsonObject.of("key", "text", "value", "x".repeat(WRITE_BYTES));
        HttpRequest.BodyPublisher write = HttpRequest.BodyPublishers.ofString(
                JsonObject.of("data", JsonArray.of(item)).encode());
        List<CompletableFuture<String>> statuses = IntStream.range(0, REQUESTS)
                .mapToObj(i -> api + "channels/c" + i)
                .flatMap(channel -> Stream.of(
                        request(channel + "/locks"),
                        request(channel + "/storage")
                                .header("Content-Type", "application/json")
                                .method("PATCH", write)))
                .map(request -> send(request, ClientNetwork.loginToken("backend"))
                        .handle((response, failure) ->
                                String.valueOf(failure == null ? response.statusCode() : failure)))
                .toList();
        return statuses.stream().map(CompletableFuture::join).toList();
    }

    private boolean says(int node, String check) {
        return manage(node, "health/" + check).statusCode() == 200;
    }

    private HttpResponse<String> manage(int node, String path) {
        NodeAddresses address = network.addresses().get(node);
        String url = "http://" + address.webHost() + ":" + address.managementPort() + "/" + path;
        return send(request(url), ClientNetwork.SECRET).join();
    }

    private static HttpRequest.Builder request(String url) {
        return HttpRequest.newBuilder(URI.create(url)).timeout(REQUEST_TIMEOUT);
    }

    private CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request, String token) {
        return http.sendAsync(
                request.header("Authorization", "Bearer " + token).build(), HttpResponse.BodyHandlers.ofString());
    }
}
