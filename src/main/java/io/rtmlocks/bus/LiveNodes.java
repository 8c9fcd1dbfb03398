// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.lock.version.FormatVersion;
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

    /** Describes a cluster in which all nodes are up and have the current format. */
    public LiveNodes(Set<String> addresses, int quorumSize) {
        this(addresses.stream().collect(Collectors.toMap(each -> each, _ -> FormatVersion.CURRENT)), quorumSize, true);
    }

    public Set<String> addresses() {
        return versions.keySet();
    }

    /** @param address of a gateway or of a node */
    public boolean isLive(String address) {
        return versions.containsKey(NodeBus.nodeOf(address));
    }

    /** Whether this is the only node of the cluster. */
    public boolean isSingleNode() {
        return isComplete && versions.size() == 1;
    }

    /** Whether the nodes that are up are a majority of the cluster. */
    public boolean hasQuorum() {
        return versions.size() >= quorumSize;
    }

    /**
     * The format for messages to the given node or gateway. If the node seems to be down, its format is unknown, so the current one is
     * used. The node drops a message that it cannot read.
     */
    public int versionFor(String address) {
        return Math.min(FormatVersion.CURRENT, versions.getOrDefault(NodeBus.nodeOf(address), FormatVersion.CURRENT));
    }

    /** The format for messages to several nodes: the highest that all live nodes support. */
    public int commonVersion() {
        return versions.values().stream().reduce(FormatVersion.CURRENT, Math::min);
    }

    /** The highest format that every node is sure to support. A node that is down may come back with the previous release. */
    public int clusterVersion() {
        return isComplete ? commonVersion() : Math.min(commonVersion(), FormatVersion.PREVIOUS);
    }
}
