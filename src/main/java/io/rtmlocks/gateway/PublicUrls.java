// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.bus.NodeBus;
import io.rtmlocks.bus.NodeUrl;
import io.rtmlocks.wire.FrameWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The URLs of the nodes that are up, for clients that knew only nodes that are gone. A node without {@code http.publicUrl} is not among
 * them; if none has one, clients get no list. Confined to the gateway's context.
 */
final class PublicUrls {

    private final NodeBus bus;
    private final NodeUrl own;
    private final TreeMap<String, NodeUrl> byGateway = new TreeMap<>();
    private List<NodeUrl> present = List.of();

    /** @param ownUrl an empty text for none */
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
        if (bus.isFirstGateway() && !own.url().isEmpty()) {
            bus.broadcast(own);
        }
        byGateway.keySet().retainAll(bus.liveNodes().addresses());
        // Clients that leave this node spread over the others, and try this one last.
        List<NodeUrl> next =
                new ArrayList<>(byGateway.tailMap(own.gateway(), false).values());
        next.addAll(byGateway.headMap(own.gateway(), true).values());
        boolean hasChanged = !next.equals(present);
        present = next;
        return hasChanged && !next.isEmpty();
    }

    /** Sends the URLs to a session that is connected, if there are any. */
    void sendTo(ClientSession session) {
        if (!present.isEmpty()) {
            session.delivery()
                    .sendIfConnected(FrameWriter.event(out ->
                            out.text("event", "session").text("type", "NODES").list("nodes", present)));
        }
    }
}
