// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.storage;

import java.nio.charset.StandardCharsets;

/**
 * The node that a log belongs to. Every file header records the owner, so that a node can refuse another node's folder.
 *
 * @param cluster name of the cluster, at most {@value #NAME_BYTES_MAX} bytes in UTF-8
 * @param node name of the node, which stays the same over restarts; at most {@value #NAME_BYTES_MAX} bytes
 */
public record LogOwner(String cluster, String node) {
    static final int NAME_BYTES_MAX = 255;

    public LogOwner {
        for (String name : new String[] {cluster, node}) {
            if (name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > NAME_BYTES_MAX) {
                throw new IllegalArgumentException("a name of 1 to " + NAME_BYTES_MAX + " bytes is needed: " + name);
            }
        }
    }

    @Override
    public String toString() {
        return "node " + node + " of cluster " + cluster;
    }
}
