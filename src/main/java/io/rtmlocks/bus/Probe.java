// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.version.Since;

/**
 * Shows that messages get through, because it shares their connection and a {@link Pulse} does not; see {@link Links}.
 *
 * @param node the address of the sender
 * @param number counts the sender's probes
 * @param padding makes the probe fill whole packets, or is empty
 */
@Since(Probe.SINCE)
@SuppressWarnings("ArrayRecordComponent") // never read or compared
public record Probe(String node, long number, byte[] padding) implements NodeMessage {

    static final int SINCE = 18;

    /** More than a jumbo frame holds. */
    static final int PADDING_BYTES = 10_000;

    @Override
    public void deliver(NodeBus bus) {
        bus.pulses().onProbe(this);
    }
}
