// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

/** A message between members of the cluster. Only they know its form. */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record MemberMessage(byte[] bytes) implements NodeMessage {

    @Override
    public void deliver(NodeBus bus) {
        bus.deliverToMember(this);
    }
}
