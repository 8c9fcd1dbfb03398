// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.bus.NodeUrl;
import io.rtmlocks.gateway.session.ClientSession;
import io.rtmlocks.wire.FrameWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * The URLs of the running nodes, which let a client reconnect when all nodes that it knew are gone. Nodes without {@code http.publicUrl}
 * are left out, and if no node has one, clients get no list. Confined to the gateway's context.
 */
final class PublicUrls {

    /**
     * The longest pause between two announcements of the URL, in calls of {@link #refresh}. An announcement may be lost, or arrive before
     * the receiver knows the node, so it is repeated with pauses that double up to this limit.
     */
    static final int PAUSE_REFRESHES_MAX = 32;

    private final NodeBus bus;
    private final NodeUrl own;
    private final TreeMap<String, NodeUrl> byGateway = new TreeMap<>();
    private List<NodeUrl> present = List.of();
    private Set<String> informedNodes = Set.of();
    private int refreshesSinceChange;

    /** @param ownUrl this node's public URL, or an empty string if it has none */
    PublicUrls(NodeBus bus, String nodeName, String ownUrl) {
        this.bus = bus;
        this.own = new NodeUrl(bus.nodeAddress(), nodeName, ownUrl);
    }

    void onNodeUrl(NodeUrl node) {
        byGateway.put(node.gateway(), node);
    }

    /**
     * Announces this node to the others, if this is its first gateway. Called periodically.
     *
     * @return whether the list has changed, so that clients need the new one
     */
    boolean refresh() {
        if (bus.isFirstGateway() && !own.url().isEmpty() && isAnnouncementDue()) {
            bus.broadcast(own);
        }
        byGateway.keySet().retainAll(bus.liveNodes().addresses());
        List<NodeUrl> next = List.copyOf(byGateway.values());
        boolean hasChanged = !next.equals(present);
        present = next;
        return hasChanged && !next.isEmpty();
    }

    private boolean isAnnouncementDue() {
        Set<String> nodes = bus.liveNodes().addresses();
        refreshesSinceChange = nodes.equals(informedNodes) ? refreshesSinceChange + 1 : 1;
        informedNodes = nodes;
        return Integer.bitCount(refreshesSinceChange) == 1 || refreshesSinceChange % PAUSE_REFRESHES_MAX == 0;
    }

    /** Sends the URLs to a session that is connected, if there are any. */
    void sendTo(ClientSession session) {
        if (!present.isEmpty()) {
            List<NodeUrl> nodes = orderFor(session.id());
            session.delivery()
                    .sendIfConnected(FrameWriter.event(out ->
                            out.text("event", "session").text("type", "NODES").list("nodes", nodes)));
        }
    }

    /** Rotates the list for each session, so that the sessions spread over all other nodes if this one is lost. This node comes last. */
    List<NodeUrl> orderFor(String sessionId) {
        List<NodeUrl> nodes = new ArrayList<>(present);
        boolean hasOwn = nodes.remove(own);
        Collections.rotate(nodes, sessionId.hashCode());
        if (hasOwn) {
            nodes.add(own);
        }
        return nodes;
    }
}
