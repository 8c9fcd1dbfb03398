// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.cluster.ClusterMap;
import io.rtmlocks.cluster.Member;
import io.rtmlocks.cluster.NodeAddresses;
import io.rtmlocks.config.Config;
import io.rtmlocks.harness.NodeShape;
import io.rtmlocks.harness.TestClient;
import io.rtmlocks.harness.TestSettings;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.node.SimulatedFolder;
import io.rtmlocks.node.SimulatedNode;
import io.rtmlocks.node.ops.Scrape;
import io.rtmlocks.shard.log.ReplicaStatus;
import io.rtmlocks.shard.raft.ReplicaRestart;
import io.rtmlocks.shard.storage.SimulatedDisk;
import io.rtmlocks.shard.webhook.WebhookEndpoint;
import io.rtmlocks.sim.Defect;
import io.rtmlocks.sim.client.Worker;
import io.rtmlocks.sim.runtime.Network;
import io.rtmlocks.sim.runtime.SimulatedCall;
import io.rtmlocks.sim.runtime.SimulatedConnection;
import io.rtmlocks.sim.runtime.SimulatedDataFolder;
import io.rtmlocks.sim.runtime.SimulatedHttpConnection;
import io.rtmlocks.sim.runtime.SimulatedLink;
import io.rtmlocks.sim.runtime.SimulatedPost;
import io.rtmlocks.sim.runtime.SimulatedProcess;
import io.rtmlocks.sim.runtime.SimulatedVertx;
import io.rtmlocks.sim.runtime.SimulatedWebSocket;
import io.rtmlocks.sim.runtime.Stub;
import io.rtmlocks.sim.runtime.VirtualScheduler;
import io.rtmlocks.support.time.NodeClocks;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.json.JsonObject;
import io.vertx.core.net.HostAndPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The nodes n0, n1 and so on of a cluster of up to three, in the thread of a test and in virtual time. There are no faults and no clients
 * but those of the test. Time passes only while the test or one of its clients waits, and nothing has to be closed.
 *
 * <p>The delays of messages come from a fixed seed; {@code -Drtm.seed} chooses another one.
 */
public final class SimulatedCluster implements SimulatedNode.Surroundings {

    /** Longer than the longest backoff of a webhook. */
    private static final long TIMEOUT_MILLIS = 120_000;

    private static final long POLL_INTERVAL_MILLIS = 100;

    /** Login tokens are verified against the machine's clock, so the virtual one starts there. */
    private final long startUtcMillis = System.currentTimeMillis();

    private final SplittableRandom random;
    private final VirtualScheduler scheduler = new VirtualScheduler();
    private final Network network;
    private final Map<String, String> settings = new HashMap<>();
    private final Map<String, WebhookEndpoint> webhooks;
    private final Map<Integer, SimulatedNode> nodes = new TreeMap<>();
    private final Map<Integer, SimulatedFolder> folders = new HashMap<>();
    private final Map<Integer, String> names = new HashMap<>();
    private final Map<String, Handler<Object>> repliers = new HashMap<>();
    private final List<SimulatedWebSocket> sockets = new ArrayList<>();
    private final Map<String, Integer> formats = new HashMap<>();
    private Function<String, NodeAddresses> addresses = node -> new NodeAddresses(List.of(), List.of());
    private int installedFormat = FormatVersion.CURRENT;
    private int createdFolders;

    /** @param settings of every node, keys and values in turn; with any {@code data.dir}, each node gets a simulated disk */
    public static SimulatedCluster of(int size, String... settings) {
        return withWebhooks(Map.of(), size, settings);
    }

    /** @param webhooks take the place of the URLs in the settings, by the name of the webhook */
    public static SimulatedCluster withWebhooks(Map<String, WebhookEndpoint> webhooks, int size, String... settings) {
        return started(Long.getLong("rtm.seed", 0), webhooks, size, settings);
    }

    static SimulatedCluster started(long seed, Map<String, WebhookEndpoint> webhooks, int size, String... settings) {
        SimulatedCluster cluster = new SimulatedCluster(seed, webhooks, size, settings);
        cluster.start(IntStream.range(0, size).toArray());
        return cluster;
    }

    /** Starts no node. */
    SimulatedCluster(long seed, Map<String, WebhookEndpoint> webhooks, int size, String... keysAndValues) {
        this.random = new SplittableRandom(seed);
        this.network = new Network(scheduler, random.split());
        this.webhooks = webhooks;
        settings.putAll(Map.of(
                "cluster.size", "" + size, "cluster.members", "127.0.0.1:5701", "http.threads", NodeShape.THREADS));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            settings.put(keysAndValues[i], keysAndValues[i + 1]);
        }
    }

    // --- nodes

    /** Changes a setting for the nodes that start from now on. */
    void configure(String key, String value) {
        settings.put(key, value);
    }

    /** Gives a stopped node an empty disk. */
    void replaceDisk(int number) {
        folders.remove(number);
    }

    /** Gives a stopped node a disk that was prepared elsewhere. */
    void installDisk(int number, SimulatedFolder folder) {
        folders.put(number, folder);
    }

    /** The folder of a machine, which is empty until a node has run there. */
    SimulatedFolder folder(int number) {
        return folders.computeIfAbsent(
                number,
                key -> new SimulatedFolder("n" + number, nameOf(number), "f" + ++createdFolders, new SimulatedDisk()));
    }

    /** Gives the node on a machine another {@code node.name}, from its next empty folder on. */
    void setName(int number, String name) {
        names.put(number, name);
    }

    private String nameOf(int number) {
        return names.getOrDefault(number, "n" + number);
    }

    /** The clocks of a machine on which no node runs. */
    NodeClocks clocks() {
        return new NodeClocks(() -> startUtcMillis + scheduler.nowMillis(), () -> 0, new Random(random.nextLong()));
    }

    /** The nodes that start from now on have this {@link FormatVersion}. */
    void installFormat(int version) {
        installedFormat = version;
    }

    /** Changes what the nodes find when they look up their addresses, by the name of the machine. */
    void setAddresses(Function<String, NodeAddresses> byNode) {
        addresses = byNode;
    }

    /** Starts stopped nodes with their names and disks, and waits until the cluster has settled. */
    public void start(int... numbers) {
        IntStream.of(numbers).forEach(this::launch);
        settle();
    }

    /** Starts a stopped node without waiting for it to find the others. */
    public void launch(int number) {
        int starts = nodes.containsKey(number) ? nodes.get(number).process().startNumber() : 0;
        SimulatedProcess process =
                new SimulatedProcess(scheduler, "n" + number, starts + 1, random.nextInt(1_000_000), startUtcMillis);
        Map<String, String> own = new HashMap<>(settings);
        SimulatedFolder folder = folders.containsKey(number) ? folder(number).afterKill() : folder(number);
        folders.put(number, folder);
        own.put("node.name", folder.node());
        Config config = TestSettings.config(own);
        Random nodeRandom = new Random(random.nextLong());
        String start = "i" + process.startNumber();
        boolean hasFolder = !config.data().dir().isEmpty();
        SimulatedNode node = new SimulatedNode(
                this,
                process,
                hasFolder ? Member.withFolder(folder.node(), folder.id(), start) : new Member(folder.node(), start),
                config,
                hasFolder
                        ? new SimulatedDataFolder(process, folder.disk(), nodeRandom, process::kill, process::kill)
                        : null,
                nodeRandom);
        nodes.put(number, node);
        formats.put(folder.node(), installedFormat);
        node.startWhole(webhooks);
        runFor(0);
    }

    /** Waits until all running nodes vote and reach every shard, and the leaders are balanced. */
    public void settle() {
        await(
                "a settled cluster",
                () -> nodes.values().stream()
                        .filter(node -> !node.process().isDead())
                        .allMatch(this::isSettled));
    }

    private boolean isSettled(SimulatedNode node) {
        ClusterMap map = node.cluster().map();
        return map.leaders().keySet().equals(map.bootstraps().keySet())
                && map.leaderTransfers().isEmpty()
                && map.leaders().values().stream()
                        .allMatch(leader -> map.laggingVoters().containsKey(leader)
                                && map.laggingVoters().get(leader).stream().allMatch(this::isDead))
                && node.core().shards().replicas().values().stream().allMatch(ReplicaStatus::isVoter)
                && resultOf(node.core().shardHealth()).withoutLeader() == 0;
    }

    private boolean isDead(String name) {
        return nodes.values().stream()
                .anyMatch(each -> each.name().equals(name) && each.process().isDead());
    }

    public List<Integer> shardsLedBy(int number) {
        return node(number).core().shards().replicas().entrySet().stream()
                .filter(each -> each.getValue().term() > 0)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    public void drain(int number) {
        resultOf(nodes.get(number).drain());
    }

    /** Shuts a node down without draining it. */
    public void stop(int number) {
        nodes.get(number).stopVerticles();
        runFor(SimulatedConnection.DELAY_MILLIS_MAX);
        kill(number);
    }

    /** Ends a node at once. Its WebSockets break. */
    public void kill(int number) {
        SimulatedProcess process = nodes.get(number).process();
        process.kill();
        sockets.stream().filter(each -> each.isConnectedTo(process)).forEach(SimulatedWebSocket::disconnect);
    }

    /** Drops the messages between a node and the others for a while. Its clients still reach it. */
    public void isolate(int number, long millis) {
        network.partition(
                "n" + number, nodes.keySet().stream().map(each -> "n" + each).toList(), true, true, millis);
    }

    /** Drops what one node sends to another for a while. */
    void breakLink(int from, int to, long millis) {
        network.partition("n" + from, "n" + to, millis);
    }

    SimulatedNode node(int number) {
        return nodes.get(number);
    }

    /** Holds a node up until what this action sends has arrived, so that the node reads all of it in one turn. */
    void sendInOneTurn(int number, Runnable sending) {
        nodes.get(number).process().pause();
        sending.run();
        runFor(SimulatedConnection.DELAY_MILLIS_MAX);
        nodes.get(number).process().resume();
    }

    SimulatedProcess process(int number) {
        return nodes.get(number).process();
    }

    Network network() {
        return network;
    }

    VirtualScheduler scheduler() {
        return scheduler;
    }

    long syncs() {
        return folders.values().stream()
                .mapToLong(folder -> folder.disk().syncs())
                .sum();
    }

    /** The disk of a node has no more space than it uses now. */
    void fillDisk(int number) {
        folder(number).disk().setCapacity(folder(number).disk().usedBytes());
    }

    /** Makes the replicas of a shard on these nodes give up their state at the same moment. */
    public void restartReplicas(int shard, int... numbers) {
        for (int number : numbers) {
            SimulatedNode node = nodes.get(number);
            node.process().run(() -> ReplicaRestart.of(node.core().shards(), shard));
        }
    }

    // --- clients

    /** A client that is connected to a node, and not logged in. */
    public TestClient connect(int number) {
        return new TestClient(new SimulatedLink(this::runUntil, link -> openSocket(number, link, Defect.NONE)));
    }

    SimulatedWebSocket openSocket(int number, SimulatedConnection.ClientHandler client, Defect defect) {
        SimulatedNode node = nodes.get(number);
        SimulatedWebSocket socket =
                new SimulatedWebSocket(scheduler, node.process(), random.split(), client, "client", defect);
        sockets.add(socket);
        node.process().run(() -> node.platform().accept(socket.serverSocket()));
        return socket;
    }

    /** A client over HTTP whose requests go to these nodes in turn, as those behind a load balancer. */
    public TestClient connectOverHttp(int... numbers) {
        List<SimulatedVertx> turns = IntStream.of(numbers)
                .mapToObj(number -> nodes.get(number).platform())
                .toList();
        return new TestClient(new SimulatedLink(
                this::runUntil, link -> new SimulatedHttpConnection(scheduler, turns, random.split(), link)));
    }

    /** A client that is logged in at a node. */
    public TestClient login(int number, String userId) {
        TestClient client = connect(number);
        client.login(userId);
        return client;
    }

    /** A client that has resumed the session of another one, without a login token. */
    public TestClient resume(int number, TestClient previous) {
        TestClient client = connect(number);
        client.continueRequestIdsOf(previous);
        JsonObject reply = client.login(previous.loginReply.getString("userId"), previous.resumeToken);
        assertThat(reply.getBoolean("resumed")).as(reply.encode()).isTrue();
        return client;
    }

    /** Reads from the HTTP API, and expects success. */
    public JsonObject api(int number, String path, String query) {
        return call(nodes.get(number).platform()::accept, HttpMethod.GET, "/v1/" + path, query);
    }

    /**
     * Sends a request to the HTTP API without waiting.
     *
     * @param path below that of the channel
     * @return completes with the body, and the status in its field {@code httpStatus}
     */
    Future<JsonObject> startApiCall(int number, String method, String channel, String path, JsonObject body) {
        return startApiCall(
                number, new Worker.Job("", method, path, new ChannelKey(ChannelType.MESSAGE, channel), body, false));
    }

    Future<JsonObject> startApiCall(int number, Worker.Job job) {
        Promise<JsonObject> response = Promise.promise();
        SimulatedCall call =
                new SimulatedCall(job, "", (status, fields) -> response.complete(fields.put("httpStatus", status)));
        SimulatedNode node = nodes.get(number);
        node.process().run(() -> node.platform().accept(call.asRequest()));
        return response.future();
    }

    /** Calls the administration API without a body, and expects success. */
    public JsonObject admin(int number, HttpMethod method, String path) {
        return call(nodes.get(number).core().admin(), method, "/admin/api/v1/" + path, "");
    }

    /** Sends a POST to the administration API, and returns its body with the field {@code httpStatus}. */
    public JsonObject tryAdmin(int number, String path, JsonObject body) {
        return resultOf(startAdminCall(number, path, body));
    }

    /** Sends a POST to the administration API without waiting. Completes as {@link #startApiCall} does. */
    Future<JsonObject> startAdminCall(int number, String path, JsonObject body) {
        Promise<JsonObject> response = Promise.promise();
        SimulatedNode node = nodes.get(number);
        node.process()
                .run(() -> startCall(node.core().admin(), HttpMethod.POST, "/admin/api/v1/" + path, "", body.encode())
                        .onComplete(response));
        return response.future();
    }

    private JsonObject call(Handler<HttpServerRequest> server, HttpMethod method, String path, String query) {
        JsonObject response = resultOf(startCall(server, method, path, query, ""));
        assertThat(response.remove("httpStatus")).as(response.encode()).isEqualTo(200);
        return response;
    }

    private static Future<JsonObject> startCall(
            Handler<HttpServerRequest> server, HttpMethod method, String path, String query, String requestBody) {
        AtomicInteger status = new AtomicInteger();
        Promise<String> body = Promise.promise();
        HttpServerResponse response = new Stub()
                .run("putHeader", given -> {})
                .run("endHandler", given -> {})
                .run("closeHandler", given -> {})
                .run("setStatusCode", given -> status.set((Integer) given[0]))
                .answer("closed", none -> false)
                .answer("ended", none -> body.future().isComplete())
                .answer("end", given -> {
                    body.complete(given[0].toString());
                    return null;
                })
                .as(HttpServerResponse.class);
        server.handle(SimulatedPost.requestWith(requestBody, response)
                .answer("method", none -> method)
                .answer("path", none -> path)
                .answer("query", none -> query)
                .answer("params", none -> MultiMap.caseInsensitiveMultiMap())
                .answer("authority", none -> HostAndPort.authority("127.0.0.1"))
                .answer("getHeader", given -> given[0].equals("Content-Type") ? "application/json" : null)
                .run("exceptionHandler", given -> {})
                .as(HttpServerRequest.class));
        return body.future().map(text -> new JsonObject(text).put("httpStatus", status.get()));
    }

    Scrape metrics(int number) {
        return resultOf(nodes.get(number).core().metrics());
    }

    /** The sum of a metric over these nodes. */
    public double metric(String series, int... numbers) {
        return IntStream.of(numbers)
                .mapToDouble(number -> metrics(number).value(series))
                .sum();
    }

    // --- time

    public void runFor(long millis) {
        scheduler.runUntil(scheduler.nowMillis() + millis);
    }

    /** Runs until the condition holds. Fails if it does not within two minutes. */
    public void await(String what, BooleanSupplier condition) {
        assertThat(runUntil(condition, POLL_INTERVAL_MILLIS, TIMEOUT_MILLIS))
                .as(what)
                .isTrue();
    }

    /** @return whether the condition held in time */
    boolean runUntil(BooleanSupplier condition, long stepMillis, long timeoutMillis) {
        long deadlineMillis = scheduler.nowMillis() + timeoutMillis;
        runFor(0);
        while (!condition.getAsBoolean()) {
            if (scheduler.nowMillis() >= deadlineMillis) {
                return false;
            }
            runFor(stepMillis);
        }
        return true;
    }

    <T> T resultOf(Future<T> future) {
        runUntil(future::isComplete, 1, TIMEOUT_MILLIS);
        if (!future.succeeded()) {
            throw new AssertionError("the call has failed or timed out", future.cause());
        }
        return future.result();
    }

    // --- for the nodes

    @Override
    public void route(SimulatedVertx sender, String address, Class<?> type, byte[] message) {
        String from = sender.process().name();
        for (SimulatedNode node : nodes.values()) {
            String to = node.process().name();
            if (node.platform().hasConsumer(address) && !network.stalls(from, to, address, message.length)) {
                network.connect(sender, node.process());
                Runnable arrival =
                        () -> node.process().run(() -> node.platform().receive(address, message));
                network.transmit(from, to, address, message.length, () -> network.sendInOrder(from, to, arrival));
            }
        }
    }

    @Override
    public NodeAddresses addressesOf(String machine) {
        return addresses.apply(machine);
    }

    @Override
    public int versionOf(String node) {
        return formats.get(node);
    }

    @Override
    public Map<String, Handler<Object>> repliers() {
        return repliers;
    }

    @Override
    public void sendToOthers(SimulatedProcess sender, Consumer<SimulatedNode> message) {
        for (SimulatedNode node : nodes.values()) {
            if (node.process() != sender) {
                network.sendInOrder(
                        sender.name(),
                        node.process().name(),
                        () -> node.process().run(() -> message.accept(node)));
            }
        }
    }
}
