// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.version.FormatVersion;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the codec of a type; each is built once. */
final class ValueCodecs {

    private static final Map<Type, BinaryCodec<?>> CODECS = new ConcurrentHashMap<>(Map.of(
            String.class, new Pair<>(BinaryWriter::text, BinaryReader::text),
            Integer.class, new Pair<Integer>(BinaryWriter::number, BinaryReader::integer),
            Long.class, new Pair<>(BinaryWriter::number, BinaryReader::number),
            byte[].class, new Pair<>(BinaryWriter::bytes, BinaryReader::bytes)));

    private ValueCodecs() {}

    @SuppressWarnings("unchecked") // a codec is stored under the type it is for
    static <T> BinaryCodec<T> of(Type type) {
        BinaryCodec<?> codec = CODECS.get(type);
        if (codec == null) {
            codec = create(type);
            CODECS.putIfAbsent(type, codec);
        }
        return (BinaryCodec<T>) codec;
    }

    private static BinaryCodec<?> create(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return generic.getRawType() == List.class ? list(of(arguments[0])) : map(of(arguments[1]));
        }
        Class<?> plain = (Class<?>) type;
        Map<Integer, Class<?>> numbers = TypeNumbers.BY_INTERFACE.get(plain);
        if (numbers != null) {
            return TaggedCodec.ofRecords(numbers);
        }
        if (plain.isEnum()) {
            return enumConstants((Enum<?>[]) plain.getEnumConstants());
        }
        if (plain.isRecord()) {
            return new ComponentCodec<>(RecordLayout.of(plain));
        }
        throw new IllegalArgumentException("no binary form for " + type);
    }

    /** A value that may be null. */
    @SuppressWarnings("NullAway") // does not know generic types that are nullable
    static <T> BinaryCodec<@Nullable T> nullable(BinaryCodec<T> codec) {
        return new Pair<>((out, value) -> out.optional(value, codec), in -> in.optional(codec));
    }

    private static <T> BinaryCodec<List<T>> list(BinaryCodec<T> elements) {
        return new Pair<>((out, values) -> out.list(values, elements), in -> in.list(elements));
    }

    private static <T> BinaryCodec<Map<String, T>> map(BinaryCodec<T> elements) {
        return new Pair<>(
                (out, values) -> out.list(
                        values.entrySet(),
                        (to, entry) -> to.text(entry.getKey()).value(entry.getValue(), elements)),
                in -> {
                    Map<String, T> values = new LinkedHashMap<>();
                    in.list(from -> values.put(from.text(), elements.decode(from)));
                    return Collections.unmodifiableMap(values);
                });
    }

    @SuppressWarnings("EnumOrdinal")
    private static BinaryCodec<Enum<?>> enumConstants(Enum<?>[] constants) {
        int[] versions = Stream.of(constants).mapToInt(ValueCodecs::sinceOf).toArray();
        return new Pair<>(
                (out, value) -> out.enumConstant(value).requireVersion(versions[value.ordinal()]),
                in -> in.enumConstant(constants));
    }

    private static int sinceOf(Enum<?> constant) {
        try {
            return FormatVersion.of(constant.getDeclaringClass().getField(constant.name()));
        } catch (NoSuchFieldException e) {
            throw new IllegalStateException(e);
        }
    }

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
