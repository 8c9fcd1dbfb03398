// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import com.hazelcast.client.impl.ClientEngine;
import com.hazelcast.client.impl.NoOpClientEngine;
import com.hazelcast.config.Config;
import com.hazelcast.config.JavaSerializationFilterConfig;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.config.SocketInterceptorConfig;
import com.hazelcast.config.TcpIpConfig;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.DefaultNodeExtension;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeExtension;
import com.hazelcast.logging.LogListener;
import com.hazelcast.nio.MemberSocketInterceptor;
import io.rtmlocks.bus.FailureDetector;
import io.rtmlocks.config.Config.ClusterSettings;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.logging.Level;

/**
 * The configuration of Hazelcast. The project uses it only for membership and failure detection, not for data.
 *
 * <p>There is no configuration file for it, because the guarantee about lost nodes depends on its timeouts. Its settings are derived from
 * {@code cluster.*}.
 */
final class HazelcastConfig {

    /** The member attribute in which Vert.x expects its node id. */
    private static final String VERTX_NODE = "__vertx.nodeId";

    private static final String NAME = "name";
    private static final String INCARNATION = "incarnation";
    private static final String BUS_PORT = "busPort";
    private static final String VERSION = "version";

    private static final Map<String, String> PROPERTIES = Map.ofEntries(
            Map.entry("hazelcast.logging.type", "slf4j"),
            Map.entry("hazelcast.phone.home.enabled", "false"),
            Map.entry("hazelcast.shutdownhook.enabled", "false"),
            Map.entry("hazelcast.socket.bind.any", "false"),
            Map.entry("hazelcast.heartbeat.interval.seconds", "1"),
            Map.entry("hazelcast.max.no.heartbeat.seconds", String.valueOf(FailureDetector.ABSENT_MILLIS / 1_000)),
            Map.entry("hazelcast.wait.seconds.before.join", "0"),
            Map.entry("hazelcast.connect.all.wait.seconds", "0"),
            Map.entry("hazelcast.max.join.seconds", "20"),
            Map.entry("hazelcast.merge.first.run.delay.seconds", "3"),
            Map.entry("hazelcast.merge.next.run.delay.seconds", "3"),
            Map.entry("hazelcast.graceful.shutdown.max.wait", "3"),
            Map.entry("hazelcast.partition.count", "31"),
            Map.entry("hazelcast.slow.operation.detector.enabled", "false"),
            Map.entry("hazelcast.health.monitoring.level", "OFF"),
            Map.entry("hazelcast.operation.thread.count", "1"),
            Map.entry("hazelcast.operation.response.thread.count", "1"),
            Map.entry("hazelcast.operation.generic.thread.count", "2"),
            Map.entry("hazelcast.io.thread.count", "1"),
            Map.entry("hazelcast.event.thread.count", "1"));

    /**
     * The property that sets Hazelcast's listen address. Its list of network interfaces is not used for that, because with the list
     * enabled, Hazelcast ignores members that are given by host name.
     */
    private static final String LOCAL_ADDRESS = "hazelcast.local.localAddress";

    private static final String CONNECT_FROM_ANY = "hazelcast.socket.client.bind.any";

    private HazelcastConfig() {}

    /**
     * @param listenHost the address to listen on
     * @param busPort the port for messages between nodes
     */
    static Config of(Member self, ClusterSettings settings, String listenHost, int busPort) {
        Config config = new Config();
        config.setClusterName(settings.name());
        PROPERTIES.forEach(config::setProperty);
        config.setProperty(LOCAL_ADDRESS, listenHost);
        // Hazelcast connects from the public address, which this machine may not have.
        config.setProperty(CONNECT_FROM_ANY, String.valueOf(!listenHost.equals(settings.host())));
        config.getJetConfig().setEnabled(false);
        config.getMetricsConfig().setEnabled(false);
        config.getCRDTReplicationConfig().setReplicationPeriodMillis(Integer.MAX_VALUE);
        config.getSerializationConfig().setJavaSerializationFilterConfig(exceptionsOnlyFilter());
        config.getMemberAttributeConfig()
                .setAttribute(VERTX_NODE, UUID.randomUUID().toString())
                .setAttribute(NAME, self.name())
                .setAttribute(INCARNATION, self.incarnation())
                .setAttribute(BUS_PORT, String.valueOf(busPort))
                .setAttribute(VERSION, String.valueOf(FormatVersion.CURRENT));
        configureNetwork(config.getNetworkConfig(), settings);
        return config;
    }

    /**
     * Allows Java deserialization only for exceptions. Vert.x and Hazelcast send everything else in their own formats. If exceptions were
     * blocked too, a member would wait minutes for the result of a failed operation.
     */
    private static JavaSerializationFilterConfig exceptionsOnlyFilter() {
        JavaSerializationFilterConfig filter = new JavaSerializationFilterConfig().setDefaultsDisabled(true);
        filter.getWhitelist()
                .addPrefixes(
                        "com.hazelcast.",
                        "java.lang.",
                        "[Ljava.lang.StackTraceElement",
                        "java.io.",
                        "java.util.concurrent.")
                .addClasses(
                        "java.util.ArrayList",
                        "java.util.Collections$EmptyList",
                        "java.util.Collections$UnmodifiableCollection",
                        "java.util.Collections$UnmodifiableList");
        return filter;
    }

    private static void configureNetwork(NetworkConfig network, ClusterSettings settings) {
        network.setPort(settings.port()).setPortAutoIncrement(false).setPublicAddress(settings.host());
        network.setSocketInterceptorConfig(new SocketInterceptorConfig().setEnabled(true));
        JoinConfig join = network.getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        TcpIpConfig search = new TcpIpConfig() {
            // Hazelcast calls this before each search for other nodes, so resolving the names here picks up DNS
            // changes.
            @Override
            public List<String> getMembers() {
                return new MemberAddresses(settings).toTry();
            }
        };
        join.setTcpIpConfig(search.setEnabled(true).setConnectionTimeoutSeconds(1));
    }

    /**
     * Installs the interceptor, because the setting for that works only in Hazelcast's enterprise edition. Also leaves out the services for
     * Hazelcast's own clients.
     *
     * @param errorListener gets the errors that Hazelcast logs, including those of the join
     */
    static DefaultNodeContext nodeContext(MemberSocketInterceptor interceptor, LogListener errorListener) {
        return new DefaultNodeContext() {
            @Override
            public NodeExtension createNodeExtension(Node node) {
                node.getLoggingService().addLogListener(Level.SEVERE, errorListener);
                return new DefaultNodeExtension(node) {
                    @Override
                    public MemberSocketInterceptor getSocketInterceptor(EndpointQualifier qualifier) {
                        return interceptor;
                    }

                    @Override
                    public ClientEngine createClientEngine() {
                        return new NoOpClientEngine();
                    }
                };
            }
        };
    }

    static Member memberOf(com.hazelcast.cluster.Member member) {
        return new Member(String.valueOf(member.getAttribute(NAME)), String.valueOf(member.getAttribute(INCARNATION)));
    }

    static String vertxNodeOf(com.hazelcast.cluster.Member member) {
        return String.valueOf(member.getAttribute(VERTX_NODE));
    }

    static int busPortOf(com.hazelcast.cluster.Member member) {
        return numberOf(member, BUS_PORT);
    }

    static int versionOf(com.hazelcast.cluster.Member member) {
        return numberOf(member, VERSION);
    }

    private static int numberOf(com.hazelcast.cluster.Member member, String attribute) {
        return Integer.parseInt(Objects.requireNonNullElse(member.getAttribute(attribute), "0"));
    }
}
