// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

/** A message from one node to another. Its type says which part of the receiving node gets it. */
public sealed interface NodeMessage permits GatewayMessage, ShardMessage, MemberMessage, Pulse, Probe, RelayedBundle {

    /** Delivers the message to the part of this node that gets it. */
    void deliver(NodeBus bus);
}
