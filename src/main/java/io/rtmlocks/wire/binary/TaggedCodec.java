// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a value that can have one of several classes. It writes the type number of the class (the tag), followed by the value. The
 * meaning of a type number must never change.
 *
 * <p>A {@link Command.ClientRequest} is written with the type number of the request that it contains.
 */
public final class TaggedCodec<T> implements BinaryCodec<T> {

    /** A cache of the variant for each class. It is filled on demand, because a value's class can be a subclass of the registered one. */
    private final Map<Class<?>, Variant<T>> byClass = new ConcurrentHashMap<>();

    private final Map<Integer, Variant<T>> byTag = new HashMap<>();

    /** @param since the format version that added the type */
    private record Variant<T>(int tag, Class<?> type, int since, BinaryCodec<T> codec) {}

    void add(int tag, Class<?> type, BinaryCodec<T> codec) {
        byTag.put(tag, new Variant<>(tag, type, FormatVersion.of(type), codec));
    }

    @SuppressWarnings("unchecked") // a variant encodes only values of its type
    public <K extends T> TaggedCodec<T> with(
            int tag, Class<K> type, BinaryWriter.Encoder<K> encoder, BinaryReader.Decoder<? extends K> decoder) {
        add(tag, type, (BinaryCodec<T>) new Pair<>(encoder, decoder));
        return this;
    }

    /** @throws IllegalArgumentException if the class of the value has no number */
    @Override
    public void encode(BinaryWriter out, T value) {
        Variant<T> variant = variantOf(value);
        out.requireVersion(variant.since);
        out.number(variant.tag);
        variant.codec.encode(out, value);
    }

    @Override
    public boolean isKnown(T value, int version) {
        return variantOf(value).since <= version;
    }

    private Variant<T> variantOf(T value) {
        Class<?> type = value instanceof Command.ClientRequest command
                ? command.request().getClass()
                : value.getClass();
        Variant<T> variant = byClass.get(type);
        return variant == null ? byClass.computeIfAbsent(type, this::findVariant) : variant;
    }

    private Variant<T> findVariant(Class<?> type) {
        return byTag.values().stream()
                .filter(variant -> variant.type.isAssignableFrom(type))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no type number is registered for " + type));
    }

    @Override
    public T decode(BinaryReader in) throws BadMessageException {
        long tag = in.number();
        @Nullable Variant<T> variant = tag == (int) tag ? byTag.get((int) tag) : null;
        if (variant == null) {
            throw new BadMessageException("unknown type number " + tag);
        }
        return variant.codec.decode(in);
    }
}
