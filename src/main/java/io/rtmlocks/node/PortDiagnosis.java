// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node;

import io.rtmlocks.cluster.Membership;
import io.rtmlocks.config.Config;
import io.rtmlocks.config.ConfigKey;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks whether a node can listen on its ports, and explains why not. */
public final class PortDiagnosis {
    private PortDiagnosis() {}

    /**
     * A port that cannot be listened on.
     *
     * @param isTemporary whether a later start may succeed: another program uses the port, or the host name does not resolve yet
     * @param message the reason and the remedy, for the user
     */
    public record PortProblem(boolean isTemporary, String message) {}

    /** Tries to listen on each port. The list is empty if all ports are usable. */
    public static List<PortProblem> problems(Config config) {
        Config.HttpSettings http = config.http();
        Config.ManagementSettings management = config.management();
        Stream<Optional<PortProblem>> nodePorts = Stream.of(
                checkPort(http.host(), http.port(), ConfigKey.HTTP_HOST, ConfigKey.HTTP_PORT),
                checkPort(management.host(), management.port(), ConfigKey.MANAGEMENT_HOST, ConfigKey.MANAGEMENT_PORT));
        return Stream.concat(
                        nodePorts, config.cluster().isSingleNode() ? Stream.of() : checkClusterPorts(config.cluster()))
                .flatMap(Optional::stream)
                .toList();
    }

    private static Stream<Optional<PortProblem>> checkClusterPorts(Config.ClusterSettings cluster) {
        String host = Membership.listenHost(cluster);
        ConfigKey hostKey = cluster.listenHost().isEmpty() ? ConfigKey.CLUSTER_HOST : ConfigKey.CLUSTER_LISTEN_HOST;
        return Stream.of(
                checkPort(host, cluster.port(), hostKey, ConfigKey.CLUSTER_PORT),
                checkPort(host, cluster.busPort(), hostKey, ConfigKey.CLUSTER_BUS_PORT));
    }

    private static Optional<PortProblem> checkPort(String host, int port, ConfigKey hostKey, ConfigKey portKey) {
        InetSocketAddress address = new InetSocketAddress(host, port);
        try (ServerSocket probe = new ServerSocket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
            return Optional.empty();
        } catch (IOException e) {
            String reason = explain(String.valueOf(e.getMessage()));
            boolean isInUse = reason.contains("in use");
            String remedy = isInUse
                    ? "stop the program that uses it, or choose another port with " + settingNames(portKey)
                            + " (for dev --nodes, use --port instead)"
                    : "choose another address with " + settingNames(hostKey) + " or another port with "
                            + settingNames(portKey);
            return Optional.of(new PortProblem(
                    isInUse || address.isUnresolved(),
                    "Port " + port + " of " + host + ": " + reason + ". To continue, " + remedy + '.'));
        }
    }

    /** Translates the messages of Java that are hard to understand. */
    private static String explain(String message) {
        if (message.contains("Unresolved")) {
            return "the host name does not resolve";
        }
        return message.contains("Cannot assign") ? "this machine does not have this address" : message;
    }

    private static String settingNames(ConfigKey key) {
        return key.path() + " or " + key.environmentVariable();
    }
}
