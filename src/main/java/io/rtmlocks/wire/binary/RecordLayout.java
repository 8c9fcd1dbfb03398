// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import static java.lang.invoke.MethodType.methodType;
import static java.util.Map.entry;

import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.version.FormatVersion;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The components of a record in the order in which they are written, and a constructor that takes them in this order.
 *
 * <p>Components are written in declaration order, except that those of newer versions come last. {@link TypeNumbers#ORDER} lists the
 * records that have a different order. In that list, {@code terms.isShared} names a component of the nested record {@code terms}, which is
 * written inline. A digit stands for an obsolete byte, which is always written with that value and ignored when it is read.
 */
record RecordLayout(List<Component> components, MethodHandle constructor) {

    private static final Map<Class<?>, Object> DEFAULTS = Map.ofEntries(
            entry(int.class, 0),
            entry(long.class, 0L),
            entry(boolean.class, false),
            entry(String.class, ""),
            entry(byte[].class, new byte[0]),
            entry(List.class, List.of()),
            entry(Map.class, Map.of()));

    /**
     * @param name the dotted path of the component
     * @param since the version that added it
     * @param accessor takes the record and returns the component's value
     * @param defaultValue used when older data lacks the component; null if there is no default
     */
    record Component(
            String name,
            Type type,
            boolean isNullable,
            int since,
            MethodHandle accessor,
            @Nullable Object defaultValue) {

        boolean hasDefault() {
            return isNullable || defaultValue != null;
        }

        Class<?> plainType() {
            return accessor.type().returnType();
        }

        private static Component of(RecordComponent component) throws IllegalAccessException {
            boolean isNullable = component.getAnnotatedType().isAnnotationPresent(Nullable.class);
            return new Component(
                    component.getName(),
                    component.getGenericType(),
                    isNullable,
                    FormatVersion.of(component),
                    lookupIn(component.getDeclaringRecord()).unreflect(component.getAccessor()),
                    isNullable ? null : DEFAULTS.get(component.getType()));
        }

        /** This component as seen from the enclosing record, which reaches it through {@code outer}. */
        private Component within(Component outer, Class<?> outerType) {

            return new Component(
                    outer.name + '.' + name,
                    type,
                    isNullable,
                    Math.max(since, outer.since),
                    MethodHandles.filterArguments(accessor, 0, returning(outerType, outer.accessor)),
                    defaultValue);
        }

        /** This component, marked as present in every version. */
        private Component released() {
            return new Component(name, type, isNullable, 0, accessor, defaultValue);
        }

        private static Component constant(Class<?> record, String digit) {
            if (!digit.equals("0") && !digit.equals("1")) {
                throw new IllegalArgumentException(record + " has no component " + digit);
            }
            boolean value = digit.equals("1");
            MethodHandle accessor =
                    MethodHandles.dropArguments(MethodHandles.constant(boolean.class, value), 0, record);
            return new Component(digit, boolean.class, false, 0, accessor, value);
        }
    }

    private static MethodHandles.Lookup lookupIn(Class<?> type) throws IllegalAccessException {
        return MethodHandles.privateLookupIn(type, MethodHandles.lookup());
    }

    private static MethodHandle returning(Class<?> type, MethodHandle handle) {
        return handle.asType(handle.type().changeReturnType(type));
    }

    static RecordLayout of(Class<?> type) {
        String order = TypeNumbers.ORDER.getOrDefault(type, "");
        return of(type, null).ordered(order.isEmpty() ? List.of() : List.of(order.split(" ")));
    }

    /** The layout of a {@link Command.ClientRequest} with a request of this type: the caller comes before the components of the request. */
    static RecordLayout ofRequest(Class<?> request) {
        return of(Command.ClientRequest.class, request).ordered(List.of());
    }

    /** @param request the concrete type of the record's request component; null if the record has none */
    private static RecordLayout of(Class<?> type, @Nullable Class<?> request) {
        RecordComponent[] declared = type.getRecordComponents();
        Class<?>[] types = Stream.of(declared).map(RecordComponent::getType).toArray(Class<?>[]::new);
        List<Component> components = new ArrayList<>();
        try {
            MethodHandle constructor = lookupIn(type).findConstructor(type, methodType(void.class, types));
            for (int i = declared.length - 1; i >= 0; i--) {
                Component component = Component.of(declared[i]);
                Class<?> inlined = inlinedType(type, component, request);
                if (inlined == null) {
                    components.add(0, component);
                } else {
                    RecordLayout inner = of(inlined);
                    List<Component> parts = inner.components.stream()
                            .map(each -> each.within(component, inlined))
                            .toList();
                    components.addAll(0, parts);
                    constructor =
                            MethodHandles.collectArguments(constructor, i, returning(types[i], inner.constructor));
                }
            }
            return new RecordLayout(components, constructor);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(e);
        }
    }

    /** @return null for a component that is not written inline */
    private static @Nullable Class<?> inlinedType(Class<?> type, Component component, @Nullable Class<?> request) {
        if (request != null && component.plainType().isAssignableFrom(request)) {
            return request;
        }
        boolean isInline = TypeNumbers.ORDER.getOrDefault(type, "").contains(' ' + component.name + '.');
        return isInline ? component.plainType() : null;
    }

    /** @param names the components that come first, in this order */
    private RecordLayout ordered(List<String> names) {
        Class<?> type = constructor.type().returnType();
        List<Component> present = components.stream()
                .map(each -> names.contains(each.name) ? each.released() : each)
                .toList();
        List<Component> ordered = new ArrayList<>();
        for (String name : names) {
            ordered.add(present.stream()
                    .filter(each -> each.name.equals(name))
                    .findFirst()
                    .orElseGet(() -> Component.constant(type, name)));
        }
        present.stream()
                .filter(each -> !ordered.contains(each))
                .sorted(Comparator.comparingInt(Component::since))
                .forEach(ordered::add);
        Class<?>[] types = ordered.stream().map(Component::plainType).toArray(Class<?>[]::new);
        int[] positions = present.stream().mapToInt(ordered::indexOf).toArray();
        return new RecordLayout(
                ordered, MethodHandles.permuteArguments(constructor, methodType(type, types), positions));
    }
}
