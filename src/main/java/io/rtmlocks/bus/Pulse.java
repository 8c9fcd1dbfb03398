// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.version.Since;

/**
 * A sign that the process of a node runs, see {@link NodePulses}.
 *
 * @param node the address of the sender
 */
@Since(15)
public record Pulse(String node) implements NodeMessage {

    @Override
    public void deliver(NodeBus bus) {
        bus.pulses().onPulse(node);
    }
}
