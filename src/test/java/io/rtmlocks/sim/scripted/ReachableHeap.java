// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.scripted;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Measures what the gateways of a simulated node keep in memory, by following their references. The real heap also has the simulator. */
final class ReachableHeap {

    /** Leaves out the bus, which leads to the shards. */
    private static final Pattern FOLLOWED =
            Pattern.compile("io[.]rtmlocks[.](gateway|auth|support[.]time|lock[.]model)[.].*");

    private static final int HEADER_BYTES = 16;
    private static final int FIELD_BYTES = 4;
    private static final int ENTRY_BYTES = 40;

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> open = new ArrayDeque<>();

    private ReachableHeap() {}

    static long bytesOf(Object root) {
        return bytesByClass(root).values().stream().mapToLong(Long::longValue).sum();
    }

    static Map<String, Long> bytesByClass(Object root) {
        ReachableHeap heap = new ReachableHeap();
        heap.follow(root);
        Map<String, Long> bytes = new TreeMap<>();
        while (!heap.open.isEmpty()) {
            Object next = heap.open.pop();
            bytes.merge(next.getClass().getName(), HEADER_BYTES + heap.visit(next), Long::sum);
        }
        return bytes;
    }

    private void follow(Object object) {
        if (object != null && seen.add(object)) {
            open.push(object);
        }
    }

    private long visit(Object object) {
        if (object instanceof String text) {
            return HEADER_BYTES + (text.chars().allMatch(c -> c < 256) ? 1L : 2L) * text.length();
        } else if (object instanceof Map<?, ?> map) {
            map.forEach((key, value) -> {
                follow(key);
                follow(value);
            });
            return (long) ENTRY_BYTES * map.size();
        } else if (object instanceof Collection<?> collection) {
            collection.forEach(this::follow);
            return (long) (collection instanceof Set ? ENTRY_BYTES : FIELD_BYTES) * collection.size();
        } else if (object instanceof Object[] array) {
            for (Object element : array) {
                follow(element);
            }
        }
        return object.getClass().isArray() ? (long) FIELD_BYTES * Array.getLength(object) : visitFields(object);
    }

    private long visitFields(Object object) {
        long bytes = 0;
        for (Class<?> type = object.getClass();
                FOLLOWED.matcher(type.getName()).matches();
                type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    bytes += field.getType() == long.class ? Long.BYTES : FIELD_BYTES;
                    field.setAccessible(true);
                    follow(field.getType().isPrimitive() ? null : assertDoesNotThrow(() -> field.get(object)));
                }
            }
        }
        return bytes;
    }
}
