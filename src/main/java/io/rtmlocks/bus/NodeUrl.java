// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.lock.model.Described;

/**
 * A node announces the URL at which clients reach it. It repeats that to every node, soon after the nodes change and seldom otherwise.
 *
 * @param gateway the address of the node on the bus
 * @param name the name of the node
 */
public record NodeUrl(String gateway, String name, String url) implements GatewayMessage, Described {

    @Override
    public void describe(FieldWriter out) {
        out.text("node", name).text("url", url);
    }
}
