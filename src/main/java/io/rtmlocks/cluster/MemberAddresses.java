// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.config.Config.ClusterSettings;
import io.rtmlocks.config.HostAddress;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What {@code cluster.members} and {@code cluster.host} mean once their names are resolved. A name in the list stands for all its
 * addresses. Every call looks the names up again, and may block.
 *
 * @param resolver gives all addresses of a host, and none for an unknown name
 * @param machine gives the addresses of this machine's network interfaces
 */
record MemberAddresses(
        ClusterSettings cluster, Function<String, List<InetAddress>> resolver, Supplier<List<InetAddress>> machine) {
    MemberAddresses(ClusterSettings cluster) {
        this(cluster, MemberAddresses::resolve, MemberAddresses::addressesOfThisMachine);
    }

    private static List<InetAddress> resolve(String host) {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }

    private static List<InetAddress> addressesOfThisMachine() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .toList();
        } catch (SocketException e) {
            return List.of();
        }
    }

    /** A view in which a name that no longer resolves keeps the addresses that it last had. */
    MemberAddresses withLastKnownAddresses() {
        Map<String, List<InetAddress>> lastKnown = new ConcurrentHashMap<>();
        return new MemberAddresses(
                cluster,
                host -> lastKnown.merge(host, resolver.apply(host), (known, found) -> found.isEmpty() ? known : found),
                machine);
    }

    /** Where to look for other nodes, as {@code host:port}. Hazelcast itself would try only the first address of a name. */
    List<String> toTry() {
        return cluster.members().stream()
                .flatMap(member -> {
                    List<InetSocketAddress> addresses = addressesOf(member);
                    return addresses.size() <= 1
                            ? Stream.of(member)
                            : addresses.stream()
                                    .filter(each -> !isOwn(each))
                                    .map(each -> HostAddress.withPort(
                                            each.getAddress().getHostAddress(), each.getPort()));
                })
                .toList();
    }

    /**
     * The number of nodes needed to form a new cluster. It is 0 if {@code cluster.members} has a single entry, which does not resolve to
     * this node: such a node may only join, or it would form a second cluster while the others are down. If a name stands for several
     * nodes, its IPv4 and IPv6 addresses are counted separately and the higher count is used, because a machine may have one of each.
     */
    int beginSize() {
        if (cluster.size() > 1) {
            return cluster.size();
        }
        List<InetSocketAddress> listed = cluster.members().stream()
                .flatMap(member -> addressesOf(member).stream())
                .distinct()
                .toList();
        int entries = cluster.members().size();
        if (cluster.members().stream().noneMatch(this::isSharedWithOthers)) {
            return entries > 1 || listed.stream().anyMatch(this::isOwn) ? entries : 0;
        }
        int ipv4Count = (int) listed.stream()
                .filter(each -> each.getAddress() instanceof Inet4Address)
                .count();
        return Math.max(Math.max(2, entries), Math.max(ipv4Count, listed.size() - ipv4Count));
    }

    /**
     * Whether an entry of {@code cluster.members} resolves to both this node and another one. Only then is it known that a name's addresses
     * belong to different machines.
     */
    private boolean isSharedWithOthers(String member) {
        List<InetSocketAddress> addresses = addressesOf(member);
        boolean isOnlyEntry = cluster.members().size() == 1;
        if (!isOnlyEntry && member.equals(HostAddress.withPort(cluster.host(), cluster.port()))) {
            return false;
        }
        return addresses.stream().anyMatch(this::isOwn)
                && addresses.stream()
                        .filter(each -> !isOwn(each))
                        .map(InetSocketAddress::getAddress)
                        .anyMatch(each -> !isAlias(each) && (isOnlyEntry || !isOfThisMachine(each)));
    }

    NodeAddresses toReport() {
        boolean hasSharedName = cluster.members().stream().anyMatch(this::isSharedWithOthers);
        List<String> shared = cluster.members().stream()
                .map(this::addressesOf)
                .filter(addresses -> hasSharedName && addresses.size() > 1)
                .flatMap(List::stream)
                .filter(each -> isOwn(each) || !isAlias(each.getAddress()))
                .map(each -> textOf(each.getAddress(), each.getPort()))
                .distinct()
                .toList();
        List<String> own = Stream.concat(addressesOfHost(), machine.get().stream())
                .filter(each -> !each.isLinkLocalAddress())
                .map(each -> textOf(each, cluster.port()))
                .distinct()
                .toList();
        return new NodeAddresses(own, shared);
    }

    /** If {@code cluster.host} is itself the name for all nodes, only some of its addresses are this node's. */
    private Stream<InetAddress> addressesOfHost() {
        String entry = HostAddress.withPort(cluster.host(), cluster.port());
        boolean isShared = cluster.members().contains(entry) && isSharedWithOthers(entry);
        return resolver.apply(cluster.host()).stream()
                .filter(each -> !isShared || isOwn(new InetSocketAddress(each, cluster.port())));
    }

    /** Leaves out the scope of an IPv6 address, which a machine's own addresses have, and those from a name server lack. */
    private static String textOf(InetAddress address, int port) {
        return HostAddress.withPort(address.getHostAddress().replaceFirst("%.*", ""), port);
    }

    /** Whether {@code cluster.members} has a name that may later stand for more nodes. */
    boolean hasOpenName() {
        return cluster.members().stream()
                .map(member -> member.substring(0, member.lastIndexOf(':')))
                .anyMatch(host -> !HostAddress.isIpAddress(host) && !HostAddress.isLoopback(host));
    }

    /** Explains that the node listens on a loopback address although its settings suggest several machines; empty if it does not. */
    String loopbackProblem() {
        String host = cluster.listenHost().isEmpty() ? cluster.host() : cluster.listenHost();
        String setting = cluster.listenHost().isEmpty() ? "cluster.host" : "cluster.listenHost";
        List<InetAddress> addresses = resolver.apply(host);
        if (addresses.isEmpty() || !addresses.get(0).isLoopbackAddress()) {
            return "";
        }
        boolean isIntended = HostAddress.isLoopback(host)
                && cluster.members().stream()
                        .flatMap(member -> addressesOf(member).stream())
                        .allMatch(each -> each.getAddress().isLoopbackAddress());
        return isIntended
                ? ""
                : setting + " is " + host + ", so this node listens on the loopback address "
                        + addresses.get(0).getHostAddress()
                        + ", which other machines cannot reach: set it to the machine's IP address, or correct /etc/hosts";
    }

    /**
     * Whether the address is this node's. If {@code cluster.host} has several addresses, the first IPv4 and the first IPv6 address count.
     * Further ones count only if this machine has them.
     */
    private boolean isOwn(InetSocketAddress address) {
        InetAddress ip = address.getAddress();
        int position = resolver.apply(cluster.host()).stream()
                .filter(each -> each.getClass() == ip.getClass())
                .toList()
                .indexOf(ip);
        return address.getPort() == cluster.port() && (position == 0 || (position > 0 && isOfThisMachine(ip)));
    }

    /**
     * Whether the address is just another way to reach this machine: it is local, but differs from the node's addresses in IP version or in
     * being a loopback address. An example is {@code ::1} for a node at {@code 127.0.0.1}.
     */
    private boolean isAlias(InetAddress address) {
        return (address.isLoopbackAddress() || isOfThisMachine(address))
                && resolver.apply(cluster.host()).stream()
                        .noneMatch(own -> own.getClass() == address.getClass()
                                && own.isLoopbackAddress() == address.isLoopbackAddress());
    }

    private boolean isOfThisMachine(InetAddress address) {
        return machine.get().contains(address);
    }

    /** All addresses of {@code host:port}, none for an unknown name. */
    List<InetSocketAddress> addressesOf(String hostAndPort) {
        int hostEnd = hostAndPort.lastIndexOf(':');
        int port = Integer.parseInt(hostAndPort.substring(hostEnd + 1));
        return resolver.apply(hostAndPort.substring(0, hostEnd)).stream()
                .distinct()
                .map(address -> new InetSocketAddress(address, port))
                .toList();
    }
}
