// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Random values of any type that consists of records, enums, sealed interfaces, text, numbers, lists and maps. Codec
 * tests cover a new field without a change.
 */
public final class RandomValues {

    private static final Map<Class<?>, RecordShape> SHAPES = new ConcurrentHashMap<>();
    private static final int LENGTH_MAX = 4;
    private static final int SPECIAL_ONE_IN = 8;

    private final SplittableRandom random;

    public RandomValues(long seed) {
        this.random = new SplittableRandom(seed);
    }

    public <T> T of(Class<T> type) {
        return type.cast(value(type));
    }

    private Object value(Type type) {
        return type instanceof ParameterizedType generic ? collection(generic) : nonGenericValue((Class<?>) type);
    }

    private Object collection(ParameterizedType type) {
        Type[] typeArguments = type.getActualTypeArguments();
        if (type.getRawType() == List.class) {
            List<Object> list = new ArrayList<>();
            for (int i = random.nextInt(LENGTH_MAX); i > 0; i--) {
                list.add(value(typeArguments[0]));
            }
            return list;
        }
        Map<Object, Object> map = new LinkedHashMap<>();
        for (int i = random.nextInt(LENGTH_MAX); i > 0; i--) {
            map.put(value(typeArguments[0]), value(typeArguments[1]));
        }
        return map;
    }

    private Object nonGenericValue(Class<?> type) {
        if (type.isSealed()) {
            Class<?>[] subtypes = type.getPermittedSubclasses();
            return value(subtypes[random.nextInt(subtypes.length)]);
        }
        if (type.isEnum()) {
            Object[] constants = type.getEnumConstants();
            return constants[random.nextInt(constants.length)];
        }
        if (type.isRecord()) {
            return record(type);
        }
        if (type == String.class) {
            return text();
        }
        return type == boolean.class ? (Object) random.nextBoolean() : number(type);
    }

    private Object record(Class<?> type) {
        RecordShape shape = SHAPES.computeIfAbsent(type, RecordShape::of);
        Object[] values = new Object[shape.types.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = shape.mayBeNull[i] && random.nextBoolean() ? null : value(shape.types[i]);
        }
        try {
            return shape.constructor.newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Any characters, also unpaired surrogates; mostly letters. */
    private String text() {
        char[] chars = new char[random.nextInt(LENGTH_MAX * 2)];
        for (int i = 0; i < chars.length; i++) {
            chars[i] = (char) (isSpecial() ? random.nextInt(Character.MAX_VALUE + 1) : 'a' + random.nextInt(26));
        }
        return new String(chars);
    }

    private Object number(Class<?> type) {
        long value = isSpecial()
                ? random.nextBoolean() ? Long.MAX_VALUE : Long.MIN_VALUE
                : random.nextLong() >> random.nextInt(Long.SIZE);
        if (type == int.class || type == Integer.class) {
            return (int) (value == Long.MAX_VALUE ? Integer.MAX_VALUE : value);
        }
        if (type == long.class || type == Long.class) {
            return value;
        }
        throw new IllegalArgumentException("no random " + type);
    }

    /** The component types of a record. */
    private record RecordShape(Constructor<?> constructor, Type[] types, boolean[] mayBeNull) {
        static RecordShape of(Class<?> type) {
            RecordComponent[] components = type.getRecordComponents();
            Constructor<?> constructor = Stream.of(type.getDeclaredConstructors())
                    .filter(each -> each.getParameterCount() == components.length)
                    .findFirst()
                    .orElseThrow();
            constructor.setAccessible(true);
            RecordShape shape =
                    new RecordShape(constructor, new Type[components.length], new boolean[components.length]);
            for (int i = 0; i < components.length; i++) {
                shape.types[i] = components[i].getGenericType();
                shape.mayBeNull[i] = components[i].getAnnotatedType().isAnnotationPresent(Nullable.class);
            }
            return shape;
        }
    }

    private boolean isSpecial() {
        return random.nextInt(SPECIAL_ONE_IN) == 0;
    }
}
