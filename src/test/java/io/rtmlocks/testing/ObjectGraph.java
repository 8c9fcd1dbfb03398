// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.testing;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * All that can be reached from some objects, through the fields of this project's classes and lambdas and the contents of the JDK's
 * containers. It knows no field by name, so it also finds a leak in one that is added later.
 */
final class ObjectGraph {
    /** Each object with the latest field on the way to it. */
    private final IdentityHashMap<Object, String> places = new IdentityHashMap<>();

    private final Map<String, Integer> sizes = new TreeMap<>();
    private final Deque<Object> unvisited = new ArrayDeque<>();

    /** @param roots a class stands for its static fields */
    ObjectGraph(Object... roots) {
        Stream.of(roots).forEach(root -> add(root, "root"));
        while (!unvisited.isEmpty()) {
            visit(unvisited.remove());
        }
    }

    <T> Stream<T> all(Class<T> type) {
        return places.keySet().stream().filter(type::isInstance).map(type::cast);
    }

    /** The fields that lead to a string with this text in it. */
    List<String> placesOf(String text) {
        return all(String.class)
                .filter(each -> each.contains(text))
                .map(places::get)
                .distinct()
                .toList();
    }

    /** How many references each field has, with the contents of its containers. */
    Map<String, Integer> sizes() {
        return sizes;
    }

    private void add(Object object, String place) {
        if (object != null) {
            sizes.merge(place, 1, Integer::sum);
            if (places.putIfAbsent(object, place) == null) {
                unvisited.add(object);
            }
        }
    }

    private void visit(Object object) {
        contentsOf(object).forEach(item -> add(item, places.get(object)));
        Class<?> type = object instanceof Class<?> given ? given : object.getClass();
        for (; type != null && type.getName().startsWith("io.rtmlocks."); type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!field.getType().isPrimitive()
                        && Modifier.isStatic(field.getModifiers()) == (object instanceof Class)) {
                    add(read(field, object), type.getSimpleName() + '.' + field.getName());
                }
            }
        }
    }

    private static Object read(Field field, Object object) {
        try {
            field.setAccessible(true);
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Stream<?> contentsOf(Object object) {
        if (object instanceof Map<?, ?> map) {
            return Stream.concat(map.keySet().stream(), map.values().stream());
        }
        if (object instanceof Collection<?> items) {
            return items.stream();
        }
        if (object instanceof ThreadLocal<?> local) {
            return Stream.ofNullable(local.get());
        }
        if (object instanceof CompletableFuture<?> future) {
            return Collections.nCopies(future.getNumberOfDependents(), "a dependent stage").stream();
        }
        return object instanceof Object[] array ? Stream.of(array) : Stream.empty();
    }
}
