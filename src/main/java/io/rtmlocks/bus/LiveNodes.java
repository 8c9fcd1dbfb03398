// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.version.FormatVersion;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The nodes that are up, as this node's failure detector sees them.
 *
 * @param versions the {@link FormatVersion} of each node by its address on the bus, that of this node included
 * @param quorumSize how many nodes are a majority of the cluster
 * @param isComplete whether all nodes of the cluster are up
 */
public record LiveNodes(SortedMap<String, Integer> versions, int quorumSize, boolean isComplete) {

    public LiveNodes(Map<String, Integer> versions, int quorumSize, boolean isComplete) {
        this(Collections.unmodifiableSortedMap(new TreeMap<>(versions)), quorumSize, isComplete);
    }

    /** All nodes of a cluster whose nodes have the version of this one. */
    public LiveNodes(Set<String> addresses, int quorumSize) {
        this(
                addresses.stream().collect(Collectors.toMap(each -> each, each -> FormatVersion.CURRENT)),
                quorumSize,
                true);
    }

    public Set<String> addresses() {
        return versions.keySet();
    }

    /** @param gateway the address of a gateway, or of a node */
    public boolean isLive(String gateway) {
        return versions.containsKey(NodeBus.nodeOf(gateway));
    }

    /** Whether this node has no others. */
    public boolean isSingleNode() {
        return isComplete && versions.size() == 1;
    }

    /** Whether the nodes that are up are a majority of the cluster. */
    public boolean hasQuorum() {
        return versions.size() >= quorumSize;
    }

    /**
     * The version for messages to this node, or to one of its gateways. One that seems to be down gets the whole message, and refuses it if
     * it cannot read it.
     */
    public int versionFor(String address) {
        return Math.min(FormatVersion.CURRENT, versions.getOrDefault(NodeBus.nodeOf(address), FormatVersion.CURRENT));
    }

    /** The version for messages to several nodes: the highest that all nodes know that are up. */
    public int commonVersion() {
        return versions.values().stream().reduce(FormatVersion.CURRENT, Math::min);
    }

    /** The highest version that every node of the cluster knows. One that is down may come back with the previous release. */
    public int clusterVersion() {
        return isComplete ? commonVersion() : Math.min(commonVersion(), FormatVersion.PREVIOUS);
    }
}
