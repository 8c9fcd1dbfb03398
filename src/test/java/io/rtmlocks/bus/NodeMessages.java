// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.bus;

import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.wire.binary.BadMessageException;
import io.rtmlocks.wire.binary.BinaryReader;
import java.util.List;
import java.util.Map;

/** Encodes and decodes messages between nodes, for tests that intercept them. */
public final class NodeMessages {

    private NodeMessages() {}

    /** @param message of any type between nodes */
    public static byte[] encode(Object message) {
        return encode(message, FormatVersion.CURRENT);
    }

    public static byte[] encode(Object message, int version) {
        return NodeMessageCodec.encode(List.of((NodeMessage) message), version);
    }

    /** The version in which a batch is written: its first number. */
    public static int versionOf(byte[] bytes) {
        try {
            return new BinaryReader(bytes).integer();
        } catch (BadMessageException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** All types of messages by their numbers. */
    public static Map<Integer, ? extends Class<?>> types() {
        return NodeMessageCodec.NUMBERS;
    }

    /** The messages in one batch. */
    public static List<?> decode(byte[] bytes) {
        try {
            return NodeMessageCodec.decode(bytes);
        } catch (BadMessageException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
