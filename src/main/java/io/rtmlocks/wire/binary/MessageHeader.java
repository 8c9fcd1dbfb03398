// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import io.rtmlocks.lock.version.FormatVersion;

/** The header of every message between nodes: the {@link FormatVersion} in which it is written, and the kind of message. */
public final class MessageHeader {

    private MessageHeader() {}

    /**
     * @param version a version that all receivers support
     * @return a writer that contains the header of a message of this kind
     */
    public static BinaryWriter writerFor(int kind, int version) {
        return new BinaryWriter(version).number(version).number(kind);
    }

    /** @return a reader positioned after the header of a message of this kind */
    public static BinaryReader readerFor(byte[] message, int kind) throws BadMessageException {
        return readerFor(new BinaryReader(message), kind);
    }

    /** @return the reader, positioned after the header of a message of this kind */
    public static BinaryReader readerFor(BinaryReader in, int kind) throws BadMessageException {
        long version = in.number();
        if (version < FormatVersion.OLDEST || version > FormatVersion.CURRENT) {
            throw new BadMessageException(
                    "version " + version + " is outside the supported range " + FormatVersion.OLDEST + " to "
                            + FormatVersion.CURRENT + ": install the release that the other nodes run");
        }
        long actualKind = in.number();
        if (actualKind != kind) {
            throw new BadMessageException("kind " + actualKind + " instead of " + kind);
        }
        return in;
    }
}
