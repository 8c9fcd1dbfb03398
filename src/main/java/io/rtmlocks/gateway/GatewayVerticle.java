// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.api.HttpApi;
import io.rtmlocks.api.SignOutService;
import io.rtmlocks.auth.Authenticator;
import io.rtmlocks.auth.TicketSigner;
import io.rtmlocks.budget.Accounts;
import io.rtmlocks.budget.BufferBudget;
import io.rtmlocks.budget.GatewayLoad;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.bus.ShardMap;
import io.rtmlocks.config.Config;
import io.rtmlocks.gateway.fanout.ChannelFeeds;
import io.rtmlocks.gateway.fanout.SubscriptionLimits;
import io.rtmlocks.gateway.fanout.Subscriptions;
import io.rtmlocks.gateway.session.ClientSession;
import io.rtmlocks.gateway.session.GatewayMeters;
import io.rtmlocks.gateway.session.NodeSessions;
import io.rtmlocks.gateway.session.SessionRegistry;
import io.rtmlocks.gateway.socket.ClientServer;
import io.rtmlocks.gateway.socket.ClientSocket;
import io.rtmlocks.gateway.socket.NodeLimits;
import io.rtmlocks.gateway.socket.SocketMeters;
import io.rtmlocks.gateway.upstream.RequestTimeouts;
import io.rtmlocks.gateway.upstream.ShardCalls;
import io.rtmlocks.gateway.upstream.ShardHealth;
import io.rtmlocks.gateway.upstream.ShardSender;
import io.rtmlocks.gateway.web.DemoNodes;
import io.rtmlocks.gateway.web.StaticFiles;
import io.rtmlocks.telemetry.Limit;
import io.rtmlocks.telemetry.Meters;
import io.rtmlocks.telemetry.ServiceState;
import io.rtmlocks.time.AlignedTimers;
import io.rtmlocks.time.NodeClocks;
import io.rtmlocks.time.TimerWheel;
import io.rtmlocks.wire.CloseCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.buffer.Buffer;
import io.vertx.ext.web.Router;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * A gateway of a node: owns the connections and sessions of its clients. All its state belongs to the context of this verticle; public
 * methods may be called on any thread. It knows no rule of locks.
 */
public final class GatewayVerticle extends VerticleBase {

    /**
     * The present state of a gateway in numbers.
     *
     * @param connections before and after their login
     * @param httpConnections those of them over HTTP
     * @param sessions online, or offline and not forgotten
     * @param pendingRequests requests without a reply, waits included
     * @param trackedRequests requests whose timeout runs
     * @param queuedLogins logins that wait for their turn
     * @param overloaded 1 for each gateway that is
     */
    public record Counts(
            int connections,
            int httpConnections,
            int sessions,
            int onlineSessions,
            int subscriptions,
            int pendingRequests,
            int trackedRequests,
            int queuedLogins,
            int overloaded) {

        /** Those of two gateways together. */
        public Counts plus(Counts other) {
            return new Counts(
                    connections + other.connections,
                    httpConnections + other.httpConnections,
                    sessions + other.sessions,
                    onlineSessions + other.onlineSessions,
                    subscriptions + other.subscriptions,
                    pendingRequests + other.pendingRequests,
                    trackedRequests + other.trackedRequests,
                    queuedLogins + other.queuedLogins,
                    overloaded + other.overloaded);
        }
    }

    /**
     * What the gateways of a node have in common: its settings, what its limits count, and where its sessions are.
     *
     * @param clients the connections that are open for clients
     */
    private record SharedState(
            GatewaySettings settings,
            Authenticator authenticator,
            NodeClocks clocks,
            Meters meters,
            NodeLimits limits,
            AtomicInteger clients,
            NodeSessions sessions) {

        static SharedState of(GatewaySettings settings, Authenticator authenticator, NodeClocks clocks, Meters meters) {
            return new SharedState(
                    settings,
                    authenticator,
                    clocks,
                    meters,
                    NodeLimits.of(settings.config(), settings.connectionsMax(), clocks),
                    new AtomicInteger(),
                    new NodeSessions());
        }
    }

    private static final long SWEEP_MILLIS = GatewayLoad.TICK_MILLIS;

    private final SharedState shared;
    private final TicketSigner tickets;
    private final NodeBus bus;
    private final GatewayMeters meters;
    private final SocketMeters socketMeters;
    private final Set<ClientConnection> connections = new LinkedHashSet<>();

    private Gateway gateway;
    private RequestHandler requestHandler;
    private ShardMessageHandler shardMessageHandler;
    private RequestForwarder requestForwarder;
    private ClientServer server;
    private SignOutService signOutService = SignOutService.NONE;
    private boolean isDraining;
    private DemoNodes demoNodes = DemoNodes.NONE;

    /** The first gateway of a node. */
    public GatewayVerticle(
            GatewaySettings settings,
            Authenticator authenticator,
            TicketSigner tickets,
            NodeBus bus,
            NodeClocks clocks,
            Meters meters) {
        this(SharedState.of(settings, authenticator, clocks, meters), tickets, bus);
    }

    @SuppressWarnings("NullAway.Init")
    private GatewayVerticle(SharedState shared, TicketSigner tickets, NodeBus bus) {
        this.shared = shared;
        this.tickets = tickets;
        this.bus = bus;
        socketMeters = new SocketMeters(shared.meters, shared.clocks.nanos());
        meters = new GatewayMeters(shared.meters, socketMeters.limits(), shared.clocks.nanos());
    }

    /**
     * One more gateway of the same node.
     *
     * @param number from 1
     */
    public GatewayVerticle another(int number) {
        return new GatewayVerticle(shared, tickets, bus.ofGateway(number));
    }

    @Override
    public Future<?> start() {
        gateway = createParts(shared.settings.config(), shared.clocks);
        requestHandler = new RequestHandler(gateway, tickets.verifier());
        requestForwarder = new RequestForwarder(gateway, () -> server.httpConnections());
        shardMessageHandler = new ShardMessageHandler(gateway, vertx, tickets, requestForwarder);
        server = new ClientServer(
                context,
                gateway.timers(),
                gateway.config(),
                shared.limits,
                socketMeters,
                requestForwarder,
                new HttpApi(new ApiBackend(gateway, tickets.verifier(), signOutService), shared.clocks.random()),
                this::onConnection);
        bus.registerGateway(context, shardMessageHandler);
        AlignedTimers sweeps = new AlignedTimers(vertx, shared.clocks.nanos());
        sweeps.scheduleMeasured(SWEEP_MILLIS, this::sweep);
        if (bus.isFirstGateway()) {
            sweeps.schedulePeriodic(Accounts.SWEEP_MILLIS, shared.limits.accounts()::sweep);
        }
        return bus.open();
    }

    private Gateway createParts(Config config, NodeClocks clocks) {
        TimerWheel timers =
                new TimerWheel(vertx, clocks.clock(config.session().offlineAfterMs()), clocks::monotonicMillis);
        SessionRegistry sessions =
                new SessionRegistry(shared.settings.resumeSecrets(), shared.sessions, bus.address(), clocks.random());
        ShardSender shardSender = new ShardSender(
                bus,
                new ShardMap(config.cluster().shards()),
                context,
                clocks,
                this::onStreamStarted,
                request -> shardMessageHandler.onRefused(request));
        GatewayLoad load = new GatewayLoad(shared.settings.backlogMax(), clocks::monotonicMillis);
        Subscriptions subscriptions = createSubscriptions(shardSender, timers, load);
        Presence presence = new Presence(sessions, subscriptions, shardSender, timers, shared.settings);
        SignOuts signOuts = new SignOuts(shardSender, sessions, presence, timers, config.auth());
        RequestTimeouts timeouts =
                new RequestTimeouts(shardSender, shared.settings.deliveryTimeoutMs(), shared.settings.replyTimeoutMs());
        return new Gateway(
                shared.settings,
                (userId, token) ->
                        shared.authenticator.authenticate(userId, token).compose(signOuts::admit),
                shared.limits.accounts(),
                new Admission(
                        shared.settings,
                        shared.limits.accounts(),
                        load,
                        new Excuses(shardSender, timers.millis()),
                        meters.limits(),
                        shared.clients::get),
                bus,
                timers,
                meters,
                socketMeters.refusalLog(),
                sessions,
                shardSender,
                timeouts,
                new ShardCalls(shardSender, bus.address(), timeouts, timers, meters),
                subscriptions,
                presence,
                signOuts,
                new SessionLocator(bus, sessions, shardSender, presence, timers),
                new LoginQueue(context, timers, shared.settings.resumesMax()),
                new OwnerRush(timers, shared.settings.resumesMax() / 4),
                shared.limits.memory(),
                new Heartbeats(shardSender, timers, config.session().heartbeatMs(), shared.clients::get),
                new PublicUrls(bus, config.node().name(), config.http().publicUrl()));
    }

    private Subscriptions createSubscriptions(ShardSender shardSender, TimerWheel timers, GatewayLoad load) {
        ChannelFeeds feeds = new ChannelFeeds(
                shardSender,
                meters,
                timers,
                context,
                shared.settings.fanOut(),
                load,
                shared.limits.memory(),
                bus.isFirstGateway());
        SubscriptionLimits limits =
                new SubscriptionLimits(shared.settings.config().limits(), meters);
        return new Subscriptions(feeds, limits, shardSender, meters, timers);
    }

    private void onStreamStarted(int shard) {
        gateway.presence().announceAll(shard);
        gateway.calls().onStreamStarted(shard);
        gateway.subscriptions().feeds().onStreamStarted(shard);
        gateway.locator().onStreamStarted(shard);
        gateway.signOuts().onStreamStarted(shard);
    }

    private void sweep(long lateMillis) {
        long nowMillis = gateway.timers().millis();
        gateway.admission().onTick(nowMillis, lateMillis);
        gateway.shardSender().onTick(nowMillis);
        gateway.timeouts().sweep(nowMillis);
        shared.limits.connections().forgetIdleAddresses(shared.clocks.monotonicMillis());

        requestForwarder.sweep();
        gateway.logins().sweep();
        gateway.signOuts().sweep(nowMillis);
        gateway.heartbeats().sweep();
        if (gateway.publicUrls().refresh()) {
            gateway.sessions().all().forEach(gateway.publicUrls()::sendTo);
        }
    }

    /**
     * Starts to accept clients, unless the node drains. Fails when the port is taken, or a certificate cannot be used.
     *
     * @param port see {@link ClientServer#listen}
     * @param service what load balancers learn; called on the context of this verticle
     */
    public Future<Void> listen(int port, Supplier<ServiceState> service) {
        return onContext(() -> {
            if (isDraining) {
                return Future.succeededFuture();
            }
            Buffer nodesJson = gateway.config().http().demo()
                    ? demoNodes.toJson(gateway.config().openHosts())
                    : null;
            Router files = StaticFiles.router(vertx, nodesJson, tickets::keySet, service);
            return server.listen(port, bus.isFirstGateway(), files);
        });
    }

    private <T> Future<T> onContext(Supplier<Future<T>> task) {
        Promise<T> done = Promise.promise();
        context.runOnContext(v -> task.get().onComplete(done));
        return done.future();
    }

    public Future<ShardHealth> shardHealth() {
        return onContext(() -> Future.succeededFuture(
                gateway.shardSender().health(gateway.timers().millis())));
    }

    /** To be called before the verticle starts. */
    public void setSignOutService(SignOutService service) {
        signOutService = service;
    }

    /** The nodes that the demo page lists; to be called before {@link #listen}. */
    public void setDemoNodes(DemoNodes newDemoNodes) {
        demoNodes = newDemoNodes;
    }

    /** Those of the whole node. */
    public Accounts accounts() {
        return shared.limits.accounts();
    }

    /** That of the whole node. */
    public BufferBudget buffers() {
        return shared.limits.buffers();
    }

    /** The connections of clients at the whole node. Any thread may ask. */
    public int clientCount() {
        return shared.clients.get();
    }

    /** The port of the clients, once {@link #listen} has succeeded. */
    public int port() {
        return server.port();
    }

    private void onConnection(ClientSocket socket, boolean isOriginAllowed) {
        ClientConnection connection = new ClientConnection(gateway, socket, requestHandler, this::onClosed);
        connections.add(connection);
        int clients = shared.clients.incrementAndGet();
        connection.open();
        if (!isOriginAllowed) {
            socket.close(CloseCode.ORIGIN_REFUSED);
        } else if (isDraining) {
            socket.close(CloseCode.DRAINING);
        } else if (clients > shared.settings.connectionsMax()
                || !shared.limits.memory().hasRoomFor(clients, bus.stateBudget().freeBytes())) {
            socket.closeForLimit(Limit.CONNECTIONS, CloseCode.OVERLOADED);
        }
    }

    private void onClosed(ClientConnection connection) {
        if (connections.remove(connection)) {
            shared.clients.decrementAndGet();
        }
    }

    public Future<Counts> counts() {
        return onContext(() -> Future.succeededFuture(count(gateway.sessions().all())));
    }

    private Counts count(List<ClientSession> sessions) {
        return new Counts(
                connections.size(),
                server.httpConnections().size(),
                sessions.size(),
                (int) sessions.stream().filter(ClientSession::isOnline).count(),
                gateway.subscriptions().size(),
                sessions.stream().mapToInt(session -> session.requests().size()).sum(),
                gateway.timeouts().size(),
                gateway.logins().waitingCount(),
                gateway.admission().isOverloaded() ? 1 : 0);
    }

    /** Call it once the verticle has started. */
    public GatewayUsers users() {
        return new GatewayUsers(gateway, context);
    }

    /** Closes all connections with 1001, and new ones as well, so that clients reconnect to another node. */
    public Future<Void> drain() {
        return onContext(() -> closeAll().compose(v -> server.shutdown()));
    }

    /** Completes when the clients over HTTP have got the close code as well. */
    private Future<Void> closeAll() {
        isDraining = true;
        gateway.calls().drain();
        int returnMs = gateway.config().returnMs();
        List.copyOf(connections).forEach(connection -> connection.closeForDrain(returnMs));
        return server.httpConnections().allInformed();
    }

    /** Closes the connections before Vert.x does: it would use 1000, by which clients leave on purpose. */
    @Override
    public Future<?> stop() {
        return closeAll();
    }
}
