// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import com.hazelcast.cluster.InitialMembershipEvent;
import com.hazelcast.cluster.InitialMembershipListener;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.HazelcastInstanceFactory;
import io.rtmlocks.bus.FailureDetector;
import io.rtmlocks.config.Config.ClusterSettings;
import io.rtmlocks.config.HostAddress;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.support.reload.WatchedFile;
import io.rtmlocks.support.time.AlignedTimers;
import io.rtmlocks.support.time.BootClock;
import io.rtmlocks.support.time.NodeClocks;
import io.rtmlocks.support.tls.UnusablePemException;
import io.rtmlocks.telemetry.Failures;
import io.rtmlocks.telemetry.LogEvent;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.transport.Transport;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members of the cluster as the failure detector sees them. A missing member may still run on the other side of a partition, so this
 * view only decides where to send messages and when to give up.
 *
 * <p>If Hazelcast shuts itself down, the process ends. Otherwise the node would go on serving, but could never discover a node that starts
 * later.
 */
public final class Membership implements MemberSource {

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final int PING_PERIOD_MILLIS = 1_000;
    private static final int BROKEN_AFTER_MILLIS = 3_000;
    private static final int BUSY_MILLIS_MAX = 30_000;
    private static final int FREE_PORT_MIN = 10_000;
    private static final int EPHEMERAL_PORT_MIN = 32_768;
    private static final int FREE_PORT_ATTEMPTS_MAX = 100;

    private final HazelcastInstance hazelcast;
    private final JoinAuthenticator authenticator;
    private final MemberDirectory directory;
    private final AddressWatch addresses;

    /** Hazelcast's latest member list, oldest first. Cached because Hazelcast cannot be queried during shutdown. */
    private Map<Member, com.hazelcast.cluster.Member> listed = Map.of();

    private boolean hasReportedLoss;

    private Membership(
            HazelcastInstance hazelcast,
            JoinAuthenticator authenticator,
            MemberDirectory directory,
            AddressWatch addresses) {
        this.addresses = addresses;
        this.directory = directory;
        this.hazelcast = hazelcast;
        this.authenticator = authenticator;
    }

    /**
     * The {@link Vertx} of a node that has joined, and its view of the members.
     *
     * @param busContext on the event loop that reads and writes the messages between nodes
     * @param heartbeatContext on a thread that client load cannot delay
     * @param files the certificates of the bus, for the caller to watch
     */
    public record JoinedNode(
            Vertx vertx,
            Membership membership,
            Context busContext,
            Context heartbeatContext,
            List<WatchedFile<?>> files) {}

    /**
     * Joins the other nodes, or starts without them; they join later. Closing the {@link Vertx} leaves the cluster.
     *
     * @param requiredVersion see {@link #requireVersion}
     */
    public static Future<JoinedNode> join(
            Member self, ClusterSettings settings, int requiredVersion, VertxOptions options) {
        String listenHost = listenHost(settings);
        int busPort;
        BusTls tls;
        try {
            tls = new BusTls(options.getEventBusOptions(), settings);
            busPort = settings.busPort() == 0 ? freePort(listenHost) : settings.busPort();
        } catch (IOException | UnusablePemException e) {
            return Future.failedFuture(e);
        }
        LogEvent.NODE_JOINING.log(
                LOG, "members", settings.members(), "address", settings.host(), "listensOn", listenHost);
        configureBus(options, listenHost, busPort);
        JoinAuthenticator authenticator = new JoinAuthenticator(settings);
        authenticator.requireVersion(requiredVersion);
        AddressWatch addresses = new AddressWatch(
                new MemberAddresses(settings), Membership::runOnNewThread, NodeClocks.SYSTEM::monotonicMillis);
        Config config = HazelcastConfig.of(self, settings, listenHost, busPort);
        return Future.fromCompletionStage(CompletableFuture.supplyAsync(
                        () -> hazelcast(config, authenticator), Membership::runOnNewThread))
                .compose(hazelcast -> startBus(hazelcast, authenticator, addresses, options, tls));
    }

    private static Future<JoinedNode> startBus(
            HazelcastInstance hazelcast,
            JoinAuthenticator authenticator,
            AddressWatch addresses,
            VertxOptions options,
            BusTls tls) {
        MemberDirectory directory = new MemberDirectory(hazelcast);
        Membership membership = new Membership(hazelcast, authenticator, directory, addresses);
        return Vertx.builder()
                .with(options)
                .withClusterManager(directory)
                .buildClustered()
                .compose(vertx -> tls.followFiles(vertx.eventBus())
                        .map(files -> new JoinedNode(
                                vertx, membership, directory.busContext(), directory.heartbeatContext(), files)))
                .onFailure(_ -> runOnNewThread(hazelcast::shutdown));
    }

    /**
     * The address on which the node listens for other nodes: the configured one, or else {@code cluster.host}. If the machine does not have
     * that address, as behind NAT, it is the wildcard address. May block on a name lookup.
     */
    public static String listenHost(ClusterSettings settings) {
        if (!settings.listenHost().isEmpty()) {
            return settings.listenHost();
        }
        try {
            InetAddress address = InetAddress.getByName(settings.host());
            try (ServerSocket probe = new ServerSocket()) {
                probe.bind(new InetSocketAddress(address, 0));
                return settings.host();
            } catch (IOException _) {
                return address instanceof Inet6Address ? "::" : "0.0.0.0";
            }
        } catch (UnknownHostException _) {
            return settings.host();
        }
    }

    /**
     * Picks a free port in advance, because the other nodes learn it before this node binds it. The port is below the ephemeral range, so
     * no outgoing connection can take it in between.
     */
    private static int freePort(String host) throws IOException {
        InetAddress address = InetAddress.getByName(host);
        for (int attempt = 1; ; attempt++) {
            int candidate = ThreadLocalRandom.current().nextInt(FREE_PORT_MIN, EPHEMERAL_PORT_MIN);
            try (ServerSocket free = new ServerSocket(candidate, 1, address)) {
                return free.getLocalPort();
            } catch (IOException e) {
                if (attempt == FREE_PORT_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /**
     * Sets the bus's address and timeouts. A connection that a partition has broken must close soon, or TCP's backoff would delay new
     * messages after the partition heals. The kernel's TCP user timeout detects a broken connection however busy the nodes are. Pongs and
     * TLS handshakes, in contrast, are late when event loops are busy, and timing them out only adds more handshakes to the load. Pongs
     * therefore get the short timeout only where the kernel's timeout is not available.
     */
    private static void configureBus(VertxOptions options, String host, int port) {
        boolean hasKernelTimeout =
                options.getPreferNativeTransport() && Transport.EPOLL != null && Transport.EPOLL.available();
        options.getEventBusOptions()
                .setHost(host)
                .setPort(port)
                .setConnectTimeout(CONNECT_TIMEOUT_MILLIS)
                .setTcpKeepAlive(true)
                .setTcpUserTimeout(BROKEN_AFTER_MILLIS)
                .setSslHandshakeTimeout(BUSY_MILLIS_MAX)
                .setSslHandshakeTimeoutUnit(TimeUnit.MILLISECONDS)
                .setClusterPingInterval(PING_PERIOD_MILLIS)
                .setClusterPingReplyInterval(hasKernelTimeout ? BUSY_MILLIS_MAX : BROKEN_AFTER_MILLIS);
    }

    static void runOnNewThread(Runnable blocking) {
        new Thread(blocking, "cluster").start();
    }

    /** Blocks until the other members are found or the join times out. */
    private static HazelcastInstance hazelcast(Config config, JoinAuthenticator authenticator) {
        HazelcastMismatch mismatch = new HazelcastMismatch();
        try {
            return HazelcastInstanceFactory.newHazelcastInstance(
                    config,
                    HazelcastInstanceFactory.createInstanceName(config),
                    HazelcastConfig.nodeContext(authenticator, mismatch));
        } catch (IllegalStateException e) {
            mismatch.throwIfSeen();
            List<String> older = authenticator.olderPeers();
            throw older.isEmpty()
                    ? e
                    : new IllegalStateException(
                            "the nodes " + older + " are too old; " + FormatVersion.UPGRADE_ROUTE, e);
        }
    }

    @Override
    public NodeAddresses addresses() {
        return addresses.latest();
    }

    @Override
    public String addressOf(Member member) {
        return directory
                .entryOf(member)
                .map(each -> HostAddress.withPort(
                        each.getAddress().getHost(), each.getAddress().getPort()))
                .orElse("gone");
    }

    @Override
    public int versionOf(Member member) {
        return directory.entryOf(member).map(HazelcastConfig::versionOf).orElse(FormatVersion.PREVIOUS);
    }

    @Override
    public void requireVersion(int version) {
        authenticator.requireVersion(version);
    }

    @Override
    public List<String> olderPeers() {
        return authenticator.olderPeers();
    }

    @Override
    public long replyMillis() {
        return authenticator.replyMillis();
    }

    @Override
    public void listen(Context context, Predicate<Member> hasHeartbeat, Consumer<List<Member>> listener) {
        AlignedTimers timers = new AlignedTimers(context.owner(), BootClock.SYSTEM);
        context.runOnContext(
                _ -> timers.schedulePeriodic(FailureDetector.PERIOD_MILLIS, () -> update(hasHeartbeat, listener)));
        hazelcast.getCluster().addMembershipListener(new InitialMembershipListener() {
            @Override
            public void init(InitialMembershipEvent event) {
                notifyListener(event.getMembers());
            }

            @Override
            public void memberAdded(MembershipEvent event) {
                notifyListener(event.getMembers());
            }

            @Override
            public void memberRemoved(MembershipEvent event) {
                notifyListener(event.getMembers());
            }

            private void notifyListener(Set<com.hazelcast.cluster.Member> members) {
                Map<Member, com.hazelcast.cluster.Member> entries = new LinkedHashMap<>();
                members.forEach(each -> entries.put(HazelcastConfig.memberOf(each), each));
                context.runOnContext(_ -> {
                    listed = entries;
                    update(hasHeartbeat, listener);
                });
            }
        });
    }

    private void update(Predicate<Member> hasHeartbeat, Consumer<List<Member>> listener) {
        if (!hasReportedLoss && directory.isLost()) {
            hasReportedLoss = true;
            Failures.endProcess("Hazelcast has shut down, probably because it could not rejoin the cluster", null);
        }
        List<Member> present = directory.present();
        List<Member> next = PresentMembers.next(present, List.copyOf(listed.keySet()), hasHeartbeat);
        if (!next.equals(present)) {
            directory.setPresent(next.stream()
                    .map(each -> directory.entryOf(each).orElseGet(() -> listed.get(each)))
                    .toList());
            listener.accept(next);
        }
    }
}
