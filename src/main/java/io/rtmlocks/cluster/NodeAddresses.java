// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cluster;

import io.rtmlocks.lock.version.Since;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a node without data tells the others about addresses, each as {@code ip:port}. New nodes that reach at most half of the addresses
 * behind a shared name must not begin a cluster, because one may be running at the others.
 *
 * @param own all addresses of the node's machine, because a name can list a node more than once
 * @param shared the addresses of the names in {@code cluster.members} that have several; empty unless one of these names stands for
 *     both this node and another
 */
@Since(21)
public record NodeAddresses(List<String> own, List<String> shared) {

    public static final NodeAddresses NONE = new NodeAddresses(List.of(), List.of());

    public NodeAddresses {
        own = List.copyOf(own);
        shared = List.copyOf(shared);
    }

    /**
     * The addresses that keep these nodes from beginning a cluster; empty if they may begin. Name servers can lag, so the nodes must be a
     * majority in the view of each of them.
     */
    static List<String> blocking(Collection<NodeAddresses> nodes) {
        Set<String> reached = nodes.stream().flatMap(node -> node.own.stream()).collect(Collectors.toSet());
        return nodes.stream()
                .filter(node -> !node.hasMajorityIn(reached))
                .flatMap(node -> node.shared.stream())
                .filter(address -> !reached.contains(address))
                .distinct()
                .sorted()
                .toList();
    }

    /** A machine may have an IPv4 and an IPv6 address without knowing both, as behind NAT. So only the more frequent kind counts. */
    private boolean hasMajorityIn(Set<String> reached) {
        Comparator<List<String>> bySize = Comparator.comparingInt(List::size);
        return shared.stream().collect(Collectors.groupingBy(address -> address.startsWith("["))).values().stream()
                .max(bySize.thenComparingLong(kind -> countOf(kind, reached)))
                .map(kind -> countOf(kind, reached) > kind.size() / 2)
                .orElse(true);
    }

    private static long countOf(List<String> addresses, Set<String> reached) {
        return addresses.stream().filter(reached::contains).count();
    }
}
