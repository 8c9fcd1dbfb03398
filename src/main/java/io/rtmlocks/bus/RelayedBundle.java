// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.lock.version.FormatVersion;
import java.util.List;

/**
 * Messages that a node passes on unread, because the link between their sender and their receiver is broken; see {@link Links}.
 *
 * @param receiver an address on the event bus
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record RelayedBundle(String receiver, byte[] body) implements NodeMessage {

    byte[] encode() {
        return NodeMessageCodec.encode(List.of(this), FormatVersion.PREVIOUS);
    }
}
