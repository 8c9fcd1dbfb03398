// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.lock.version.Since;

/**
 * A heartbeat between nodes, see {@link NodePulses}.
 *
 * @param node the address of the sender
 * @param isReceiverUnheard whether the pulses or the probes of the receiver fail to reach the sender directly
 * @param relay the node through which this pulse travels; empty for none
 * @param latestProbe the number of the latest {@link Probe} that the sender has written to its connections; 0 for none
 */
@Since(15)
public record Pulse(
        String node,
        @Since(17) boolean isReceiverUnheard,
        @Since(17) String relay,
        @Since(18) long latestProbe) implements NodeMessage {

    public Pulse(String node, boolean isReceiverUnheard, String relay) {
        this(node, isReceiverUnheard, relay, 0);
    }

    @Override
    public void deliver(NodeBus bus) {
        bus.pulses().onPulse(this);
    }
}
