// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

/**
 * A heartbeat between nodes, see {@link NodePulses}.
 *
 * @param node the address of the sender
 * @param isReceiverUnheard whether the pulses or the probes of the receiver fail to reach the sender directly
 * @param relay the node through which this pulse travels; empty for none
 * @param latestProbe the number of the latest {@link Probe} that the sender has written to its connections; 0 for none
 */
public record Pulse(String node, boolean isReceiverUnheard, String relay, long latestProbe) implements NodeMessage {}
