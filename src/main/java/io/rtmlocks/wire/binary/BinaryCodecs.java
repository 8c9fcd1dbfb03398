// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.wire.binary.BinaryCodec.Pair;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the codec for a type. Codecs are built on first use and then cached. */
public final class BinaryCodecs {

    private static final Map<Type, BinaryCodec<?>> CODECS = new ConcurrentHashMap<>(Map.of(
            String.class, new Pair<>(BinaryWriter::text, BinaryReader::text),
            Integer.class, new Pair<Integer>(BinaryWriter::number, BinaryReader::integer),
            Long.class, new Pair<>(BinaryWriter::number, BinaryReader::number),
            byte[].class, new Pair<>(BinaryWriter::bytes, BinaryReader::bytes)));

    private BinaryCodecs() {}

    /**
     * The codec for a record (see {@link ComponentCodec}), or for a sealed interface that is listed in {@link TypeNumbers}.
     *
     * @throws IllegalArgumentException for a type that cannot be encoded. A record's components are checked when the codec is first used
     */
    public static <T> BinaryCodec<T> of(Class<T> type) {
        return ofType(type);
    }

    /** @param records record classes by their numbers */
    public static <T> TaggedCodec<T> ofRecords(Map<Integer, ? extends Class<?>> records) {
        TaggedCodec<T> codec = new TaggedCodec<>();
        records.forEach((tag, type) -> codec.add(
                tag,
                type,
                Request.class.isAssignableFrom(type) ? ofLayout(() -> RecordLayout.ofRequest(type)) : ofType(type)));
        return codec;
    }

    private static <T> BinaryCodec<T> ofLayout(Supplier<RecordLayout> layout) {
        return new LazyCodec<>(() -> new ComponentCodec<>(
                layout.get(), each -> each.isNullable() ? nullable(ofType(each.type())) : ofType(each.type())));
    }

    @SuppressWarnings("unchecked") // a codec is stored under the type it is for
    private static <T> BinaryCodec<T> ofType(Type type) {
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
            return generic.getRawType() == List.class ? list(ofType(arguments[0])) : map(ofType(arguments[1]));
        }
        Class<?> plain = (Class<?>) type;
        Map<Integer, Class<?>> numbers = TypeNumbers.BY_INTERFACE.get(plain);
        if (numbers != null) {
            return ofRecords(numbers);
        }
        if (plain.isEnum()) {
            return enumConstants((Enum<?>[]) plain.getEnumConstants());
        }
        if (plain.isRecord()) {
            return ofLayout(() -> RecordLayout.of(plain));
        }
        throw new IllegalArgumentException("no binary form for " + type);
    }

    /** A value that may be null. */
    @SuppressWarnings("NullAway") // NullAway does not support nullable type arguments
    private static <T> BinaryCodec<@Nullable T> nullable(BinaryCodec<T> codec) {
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
        int[] versions = Stream.of(constants).mapToInt(BinaryCodecs::sinceOf).toArray();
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
}
