// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

/**
 * Writes and reads values of one type.
 *
 * <p>A value that was written is read back as an equal value. For any other bytes, reading either returns a value or throws a
 * {@link BadMessageException}.
 */
public interface BinaryCodec<T> extends BinaryWriter.Encoder<T>, BinaryReader.Decoder<T> {

    /** Whether a node that supports formats only up to this version can read the value without losing any part of it. */
    default boolean isComplete(T value, int version) {
        BinaryWriter out = new BinaryWriter(version);
        encode(out, value);
        boolean isLossy = out.isLossy();
        var _ = out.toBytes();
        return !isLossy;
    }

    /** A codec that consists of two functions. */
    record Pair<T>(BinaryWriter.Encoder<T> encoder, BinaryReader.Decoder<? extends T> decoder)
            implements BinaryCodec<T> {
        @Override
        public void encode(BinaryWriter out, T value) {
            encoder.encode(out, value);
        }

        @Override
        public T decode(BinaryReader in) throws BadMessageException {
            return decoder.decode(in);
        }
    }
}
