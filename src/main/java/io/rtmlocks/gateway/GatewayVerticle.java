// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.auth.Authenticator;
import io.rtmlocks.auth.TicketSigner;
import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.bus.ShardMap;
import io.rtmlocks.gateway.socket.ClientServer;
import io.rtmlocks.gateway.socket.ClientSocket;
import io.rtmlocks.gateway.socket.ConnectionLimits;
import io.rtmlocks.gateway.socket.SocketMeters;
import io.rtmlocks.lock.Command;
import io.rtmlocks.telemetry.Limit;
import io.rtmlocks.telemetry.Meters;
import io.rtmlocks.time.AlignedTimers;
import io.rtmlocks.time.NodeClocks;
import io.rtmlocks.time.TimerWheel;
import io.rtmlocks.wire.CloseCode;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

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
     */
    public record Counts(
            int connections,
            int httpConnections,
            int sessions,
            int onlineSessions,
            int subscriptions,
            int pendingRequests,
            int trackedRequests) {

        /** Those of two gateways together. */
        public Counts plus(Counts other) {
            return new Counts(
                    connections + other.connections,
                    httpConnections + other.httpConnections,
                    sessions + other.sessions,
                    onlineSessions + other.onlineSessions,
                    subscriptions + other.subscriptions,
                    pendingRequests + other.pendingRequests,
                    trackedRequests + other.trackedRequests);
        }
    }

    /**
     * What the gateways of a node have in common: what its limits count, and where its sessions are.
     *
     * @param clients the connections that are open for clients
     */
    private record SharedState(
            ConnectionLimits connections,
            AtomicInteger clients,
            ConcurrentMap<String, Integer> subscriptionsByUser,
            NodeSessions sessions) {}

    private static final long PROCESS_PAUSE_MILLIS = 3_000;
    private static final long SWEEP_MILLIS = 250;

    private final GatewaySettings settings;
    private final Authenticator authenticator;
    private final TicketSigner tickets;
    private final NodeBus bus;
    private final NodeClocks clocks;
    private final SharedState shared;
    private final Meters allMeters;
    private final GatewayMeters meters;
    private final SocketMeters socketMeters;
    private final Set<ClientConnection> connections = new LinkedHashSet<>();

    private TimerWheel timers;
    private SessionRegistry sessions;
    private Subscriptions subscriptions;
    private ShardSender shardSender;
    private Presence presence;
    private RequestTimeouts requestTimeouts;
    private RequestHandler requestHandler;
    private ShardMessageHandler shardMessageHandler;
    private ClientServer server;
    private RequestForwarder requestForwarder;
    private boolean isDraining;
    private PublicUrls publicUrls;
    private DemoNodes demoNodes = DemoNodes.NONE;

    /** The first gateway of a node. */
    public GatewayVerticle(
            GatewaySettings settings,
            Authenticator authenticator,
            TicketSigner tickets,
            NodeBus bus,
            NodeClocks clocks,
            Meters meters) {
        this(
                settings,
                authenticator,
                tickets,
                bus,
                clocks,
                meters,
                new SharedState(
                        new ConnectionLimits(
                                settings.config().limits(), settings.connectionsMax(), clocks.monotonicMillis()),
                        new AtomicInteger(),
                        new ConcurrentHashMap<>(),
                        new NodeSessions()));
    }

    @SuppressWarnings("NullAway.Init")
    private GatewayVerticle(
            GatewaySettings settings,
            Authenticator authenticator,
            TicketSigner tickets,
            NodeBus bus,
            NodeClocks clocks,
            Meters meters,
            SharedState shared) {
        this.shared = shared;
        this.allMeters = meters;
        this.settings = settings;
        this.authenticator = authenticator;
        this.tickets = tickets;
        this.bus = bus;
        this.meters = new GatewayMeters(meters, clocks.nanos());
        this.socketMeters = new SocketMeters(meters, clocks.nanos());
        this.clocks = clocks;
    }

    /**
     * One more gateway of the same node. It should not {@link #listen} before it reaches all shards: until then nodes of an earlier release
     * may lead them, which know one gateway a node.
     *
     * @param number from 1
     * @param ownTickets used by this gateway alone
     */
    public GatewayVerticle another(int number, TicketSigner ownTickets) {
        return new GatewayVerticle(
                settings, authenticator, ownTickets, bus.ofGateway(number), clocks, allMeters, shared);
    }

    @Override
    public Future<?> start() {
        createComponents();
        demoNodes = demoNodes.at(settings.config().openHosts());
        bus.registerGateway(context, shardMessageHandler);
        new AlignedTimers(vertx, clocks.nanos()).schedulePeriodic(SWEEP_MILLIS, this::sweep);
        return bus.open();
    }

    private void sweep() {
        long nowMillis = timers.millis();
        shardSender.onTick(nowMillis);
        requestTimeouts.check(nowMillis);
        shared.connections.forgetIdleAddresses(timers.monotonicMillis());
        requestForwarder.sweep();
        connections.forEach(ClientConnection::confirmOnlineAgain);
        if (publicUrls.refresh()) {
            sessions.all().forEach(publicUrls::sendTo);
        }
    }

    /**
     * Starts to accept clients, unless the node drains. Fails when the port is taken, or a certificate cannot be used.
     *
     * @param port see {@link ClientServer#listen}
     * @param isReady what load balancers learn; called on the context of this verticle
     */
    public Future<Void> listen(int port, BooleanSupplier isReady) {
        Promise<Void> listening = Promise.promise();
        context.runOnContext(v -> {
            if (isDraining) {
                listening.complete();
            } else {
                server.listen(
                                port,
                                bus.isFirstGateway(),
                                StaticFiles.router(vertx, demoNodes, tickets::keySet, isReady))
                        .onComplete(listening);
            }
        });
        return listening.future();
    }

    /** The number of shards without a leader that this gateway can reach. */
    public Future<Integer> unreachableShards() {
        Promise<Integer> counted = Promise.promise();
        context.runOnContext(v -> counted.complete(shardSender.unreachableCount()));
        return counted.future();
    }

    private void createComponents() {
        timers = new TimerWheel(
                vertx,
                clocks.clock(PROCESS_PAUSE_MILLIS, settings.config().session().offlineAfterMs()),
                clocks::monotonicMillis);
        sessions = new SessionRegistry(
                new SessionRegistry.ResumeTokens(settings.resumeSecrets()),
                shared.sessions,
                bus.address(),
                clocks.random());
        requestForwarder = new RequestForwarder(bus, timers, sessions::newRandomId, () -> server.httpConnections());
        server = new ClientServer(
                context,
                timers,
                settings.config(),
                shared.connections,
                socketMeters,
                requestForwarder,
                this::onConnection);
        shardSender = new ShardSender(
                bus,
                new ShardMap(settings.config().cluster().shards()),
                context,
                clocks,
                shard -> presence.announceAll(shard),
                request -> shardMessageHandler.onRefused(request));
        subscriptions = new Subscriptions(shardSender, meters, shared.subscriptionsByUser);
        presence = new Presence(sessions, subscriptions, shardSender, timers, settings);
        publicUrls = new PublicUrls(
                bus, settings.config().node().name(), settings.config().http().publicUrl());
        ReplySender replies = new ReplySender(timers, meters);
        ResumeHandler resumeHandler =
                new ResumeHandler(sessions, presence, shardSender, replies, bus, timers, settings, meters, publicUrls);
        LoginHandler loginHandler =
                new LoginHandler(authenticator, resumeHandler, presence, replies, socketMeters.refusalLog(), meters);
        requestTimeouts = new RequestTimeouts(shardSender, subscriptions, replies, settings);
        requestHandler = new RequestHandler(
                loginHandler,
                subscriptions,
                shardSender,
                requestTimeouts,
                replies,
                timers,
                settings,
                meters,
                tickets.verifier());
        shardMessageHandler = new ShardMessageHandler(
                vertx,
                sessions,
                subscriptions,
                resumeHandler,
                presence,
                shardSender,
                tickets,
                bus,
                timers,
                meters,
                publicUrls,
                requestForwarder);
    }

    /** The nodes that the demo page lists; to be called before {@link #listen}. */
    public void setDemoNodes(DemoNodes newDemoNodes) {
        demoNodes = newDemoNodes;
    }

    /** The port of the clients, once {@link #listen} has succeeded. */
    public int port() {
        return server.port();
    }

    private void onConnection(ClientSocket socket, boolean isOriginAllowed) {
        ClientConnection connection = new ClientConnection(
                socket, timers, requestHandler, presence, subscriptions, shardSender, this::onClosed);
        connections.add(connection);
        int clients = shared.clients.incrementAndGet();
        connection.open(settings.config().session().loginWithinMs());
        if (!isOriginAllowed) {
            socket.close(CloseCode.ORIGIN_REFUSED);
        } else if (isDraining) {
            socket.close(CloseCode.DRAINING);
        } else if (clients > settings.connectionsMax()) {
            socket.closeForLimit(Limit.CONNECTIONS, CloseCode.OVERLOADED);
        }
    }

    private void onClosed(ClientConnection connection) {
        if (connections.remove(connection)) {
            shared.clients.decrementAndGet();
        }
    }

    public Future<Counts> counts() {
        Promise<Counts> counted = Promise.promise();
        context.runOnContext(v -> counted.complete(new Counts(
                connections.size(),
                server.httpConnections().size(),
                sessions.size(),
                sessions.onlineCount(),
                subscriptions.size(),
                sessions.pendingRequestCount(),
                requestTimeouts.trackedCount())));
        return counted.future();
    }

    /**
     * Logs sessions out. Their clients may log in again.
     *
     * @param filter gets the user id and the session id
     * @return the number of sessions
     */
    public Future<Integer> disconnect(BiPredicate<String, String> filter) {
        Promise<Integer> ended = Promise.promise();
        context.runOnContext(v -> {
            List<ClientSession> matching = sessions.all().stream()
                    .filter(session -> !session.shards().isAwaiting() && filter.test(session.userId(), session.id()))
                    .toList();
            matching.forEach(session -> presence.disconnect(session, CloseCode.DONE));
            ended.complete(matching.size());
        });
        return ended.future();
    }

    /** Closes all connections with 1001, and new ones as well, so that clients reconnect to another node. */
    public Future<Void> drain() {
        Promise<Void> drained = Promise.promise();
        context.runOnContext(v -> {
            closeAllForDrain();
            server.httpConnections()
                    .allInformed()
                    .compose(informed -> server.shutdown())
                    .onComplete(drained);
        });
        return drained.future();
    }

    private void closeAllForDrain() {
        isDraining = true;
        boolean isPromised = shardSender.isKnownEverywhere(Command.SessionOffline.RETURN_SINCE);
        int returnMs = isPromised ? settings.config().returnMs() : 0;
        List.copyOf(connections).forEach(connection -> connection.closeForDrain(returnMs));
    }

    /** Closes the connections before Vert.x does: it would use 1000, by which clients leave on purpose. */
    @Override
    public Future<?> stop() {
        closeAllForDrain();
        return server.httpConnections().allInformed();
    }
}
