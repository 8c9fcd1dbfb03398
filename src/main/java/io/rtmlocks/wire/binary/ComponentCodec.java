// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import static java.lang.invoke.MethodType.methodType;
import static java.util.Map.entry;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes a record as the number of its components, followed by each component in the order of its {@link RecordLayout}.
 *
 * <p>A component can be an {@code int}, {@code long}, {@code boolean}, string, {@code byte[]}, enum, record, sealed interface with
 * {@link TypeNumbers}, list, or map with string keys. It can also be {@code @Nullable}. An enum constant is written as its ordinal.
 *
 * <p><b>Stored data and nodes of other releases depend on this rule:</b> a component never changes its type and is never removed, and enum
 * constants keep their order.
 *
 * <p>If a reader knows more components than were written, it fills the missing ones with 0, {@code false}, null, or an empty string, list
 * or map. A new component of an enum or record type must therefore be {@code @Nullable}. If a reader knows fewer components, it refuses the
 * record. A writer therefore leaves out the components whose {@link io.rtmlocks.lock.version.Since} is newer than the reader's version.
 */
final class ComponentCodec<T> implements BinaryCodec<T> {

    /** The methods of {@link BinaryWriter} and {@link BinaryReader} for values that need no codec of their own. */
    private static final Map<Type, String> METHODS = Map.ofEntries(
            entry(int.class, "integer"),
            entry(long.class, "number"),
            entry(boolean.class, "flag"),
            entry(String.class, "text"),
            entry(byte[].class, "bytes"));

    private final Class<?> type;
    private final MethodHandle constructor;
    private final List<Component> components;

    /** The version that added the last component. */
    private final int version;

    private final MethodHandle writer;

    /**
     * The method handles that read a record, indexed by how many components the encoded record has. The handles for records of older
     * formats, which have fewer components, are built on demand.
     */
    private final @Nullable MethodHandle[] readers;

    /** @param codecs finds the codec of a component that needs one */
    ComponentCodec(RecordLayout layout, Function<RecordLayout.Component, BinaryCodec<?>> codecs) {
        this.constructor = layout.constructor();
        this.type = constructor.type().returnType();
        this.components = layout.components().stream()
                .map(each -> componentOf(each, codecs))
                .toList();
        this.version =
                components.stream().mapToInt(each -> each.layout.since()).max().orElse(0);
        this.writer = createWriter();
        this.readers = new MethodHandle[components.size() + 1];
        this.readers[components.size()] = createReader(components.size());
    }

    private Component componentOf(
            RecordLayout.Component component, Function<RecordLayout.Component, BinaryCodec<?>> codecs) {
        if (component.since() > 0 && !component.hasDefault()) {
            throw new IllegalArgumentException(
                    type.getSimpleName() + " can be read without " + component.name() + ": make it @Nullable");
        }
        return Component.of(component, codecs);
    }

    /** Combines the writers of all components into one method handle, which the JIT compiler can inline. */
    private MethodHandle createWriter() {
        MethodHandle all = MethodHandles.empty(methodType(void.class, BinaryWriter.class, type));
        for (int i = components.size() - 1; i >= 0; i--) {
            all = MethodHandles.foldArguments(all, components.get(i).writer);
        }
        return all.asType(methodType(void.class, BinaryWriter.class, Object.class));
    }

    /** Creates a handle that reads the first {@code count} components, and calls the constructor with them and the defaults of the rest. */
    private MethodHandle createReader(int count) {
        MethodHandle all = constructor;
        for (int i = components.size() - 1; i >= count; i--) {
            all = MethodHandles.insertArguments(all, i, components.get(i).layout.defaultValue());
        }
        for (int i = count - 1; i >= 0; i--) {
            all = MethodHandles.collectArguments(all, i, components.get(i).reader);
        }
        return MethodHandles.permuteArguments(all, methodType(type, BinaryReader.class), new int[count])
                .asType(methodType(Object.class, BinaryReader.class));
    }

    @Override
    public void encode(BinaryWriter out, T value) {
        try {
            if (version > out.version()) {
                encodeKnown(out, value);
                return;
            }
            out.number(components.size());
            writer.invokeExact(out, (Object) value);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes a record for an older reader, leaving out the components that the reader's version does not have. */
    private void encodeKnown(BinaryWriter out, T value) throws Throwable {
        int count = (int) components.stream()
                .filter(each -> each.layout.since() <= out.version())
                .count();
        out.number(count);
        for (Component component : components.subList(0, count)) {
            component.writer.invoke(out, value);
        }
        for (Component component : components.subList(count, components.size())) {
            if (!Objects.deepEquals(component.layout.accessor().invoke(value), component.layout.defaultValue())) {
                out.requireVersion(component.layout.since());
            }
        }
    }

    @Override
    @SuppressWarnings("unchecked") // the reader calls the constructor of T
    public T decode(BinaryReader in) throws BadMessageException {
        MethodHandle reader = readerOf(in.number());
        try {
            return (T) reader.invokeExact(in);
        } catch (BadMessageException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new BadMessageException(type.getSimpleName() + " cannot have these values: " + e.getMessage());
        }
    }

    private MethodHandle readerOf(long count) throws BadMessageException {
        if (count < 0 || count > components.size()) {
            throw new BadMessageException(type.getSimpleName() + " has " + count
                    + " components, but this release knows " + components.size());
        }
        MethodHandle reader = readers[(int) count];
        if (reader == null) {
            checkDefaults((int) count);
            reader = createReader((int) count);
            readers[(int) count] = reader;
        }
        return reader;
    }

    private void checkDefaults(int count) throws BadMessageException {
        for (Component missing : components.subList(count, components.size())) {
            if (!missing.layout.hasDefault()) {
                throw new BadMessageException(type.getSimpleName() + " is missing its " + missing.layout.name());
            }
        }
    }

    /**
     * @param writer a method handle that takes a {@link BinaryWriter} and the record, and writes this component
     * @param reader a method handle that takes a {@link BinaryReader}, and returns the component's value
     */
    private record Component(RecordLayout.Component layout, MethodHandle writer, MethodHandle reader) {

        static Component of(RecordLayout.Component layout, Function<RecordLayout.Component, BinaryCodec<?>> codecs) {
            Class<?> type = layout.plainType();
            String method = layout.isNullable() ? null : METHODS.get(type);
            MethodHandle writer;
            MethodHandle reader;
            if (method == null) {
                BinaryCodec<?> codec = codecs.apply(layout);
                writer = find(BinaryCodec.class, "encode", methodType(void.class, BinaryWriter.class, Object.class))
                        .bindTo(codec);
                reader = find(BinaryCodec.class, "decode", methodType(Object.class, BinaryReader.class))
                        .bindTo(codec);
            } else {
                writer = find(BinaryWriter.class, method, methodType(BinaryWriter.class, type));
                reader = find(BinaryReader.class, method, methodType(type));
            }
            return new Component(
                    layout,
                    MethodHandles.filterArguments(
                            writer.asType(methodType(void.class, BinaryWriter.class, type)), 1, layout.accessor()),
                    reader.asType(methodType(type, BinaryReader.class)));
        }

        private static MethodHandle find(Class<?> owner, String method, MethodType type) {
            try {
                return MethodHandles.lookup().findVirtual(owner, method, type);
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(e);
            }
        }
    }
}
