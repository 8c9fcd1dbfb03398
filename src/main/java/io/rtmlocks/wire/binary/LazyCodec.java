// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds a codec when its first value is written or read. The method handles of a {@link ComponentCodec} are classes that Java generates
 * and cannot cache, so building those of all messages and commands would slow down the start of a node.
 *
 * <p>Safe for any thread. Two threads may both build the codec, which does no harm.
 */
final class LazyCodec<T> implements BinaryCodec<T> {

    private final Supplier<BinaryCodec<T>> factory;
    private volatile @Nullable BinaryCodec<T> built;

    LazyCodec(Supplier<BinaryCodec<T>> factory) {
        this.factory = factory;
    }

    @Override
    public void encode(BinaryWriter out, T value) {
        codec().encode(out, value);
    }

    @Override
    public T decode(BinaryReader in) throws BadMessageException {
        return codec().decode(in);
    }

    private BinaryCodec<T> codec() {
        BinaryCodec<T> codec = built;
        if (codec == null) {
            codec = factory.get();
            built = codec;
        }
        return codec;
    }
}
