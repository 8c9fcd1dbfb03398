// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

/** The form of a gateway's address. The first gateway of a node has the node's address, and the others put their number before it. */
public final class GatewayAddress {
    private static final String NODE_PREFIX = "node.";

    private GatewayAddress() {}

    public static String ofNode(String id) {
        return NODE_PREFIX + id;
    }

    public static String of(int number, String node) {
        return number + "." + node;
    }

    /** The address of the node that has this gateway. */
    public static String nodeOf(String gateway) {
        return gateway.startsWith(NODE_PREFIX) ? gateway : gateway.substring(gateway.indexOf('.') + 1);
    }
}
