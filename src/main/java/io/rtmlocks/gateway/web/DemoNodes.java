// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.web;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * The nodes to which the demo page can connect. The page reads this list from {@code /nodes.json}.
 *
 * @param nodes that the page offers to connect to; only the {@code dev} command lists any
 */
public record DemoNodes(List<DemoNode> nodes) {

    /** @param url of the WebSocket, for a page on this machine */
    public record DemoNode(String name, String url) {}

    public static final DemoNodes NONE = new DemoNodes(List.of());

    public DemoNodes {
        nodes = List.copyOf(nodes);
    }

    /** @param hosts the addresses at which other devices can open the demo page; empty if there are none */
    public Buffer toJson(List<String> hosts) {
        JsonArray entries = new JsonArray();
        nodes.forEach(
                node -> entries.add(new JsonObject().put("name", node.name()).put("url", node.url())));
        return new JsonObject()
                .put("nodes", entries)
                .put("hosts", new JsonArray(hosts))
                .toBuffer();
    }
}
