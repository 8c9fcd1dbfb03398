// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import io.rtmlocks.bus.NodeMessages;
import io.rtmlocks.lock.Snapshot;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.version.FormatVersion;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes every type that nodes store or send to each other, by reflection. A type consists of parts, in the order in which they are
 * written: the components of a record, the constants of an enum, or the numbered records of a sealed interface.
 */
public final class StoredTypes {

    private static final Path SOURCES = Path.of("src/main/java");
    private static final String SINCE = " since ";

    /** A comma between two parts, not one between type arguments. */
    private static final String PART_SEPARATOR = ", (?![^<]*>)";

    private final Map<String, List<String>> partsByType = new TreeMap<>();

    private StoredTypes() {}

    /** The types for which a top-level class of the service has a {@link BinaryCodec} field, and all types that they contain. */
    public static StoredTypes ofService() throws IOException {
        StoredTypes types = new StoredTypes();
        types.add(Snapshot.class);
        for (Class<?> owner : serviceClasses()) {
            for (Field field : owner.getDeclaredFields()) {
                if (field.getGenericType() instanceof ParameterizedType generic
                        && generic.getRawType() == BinaryCodec.class
                        && generic.getActualTypeArguments()[0] instanceof Class<?> encoded) {
                    types.add(encoded);
                }
            }
        }
        types.partsByType.put("NodeMessage", types.numbered(NodeMessages.types()));
        return types;
    }

    /** The content of {@code stored-format.txt}: one line for each type. */
    List<String> lines() {
        return partsByType.entrySet().stream()
                .map(type -> type.getKey() + ": " + String.join(", ", type.getValue()))
                .toList();
    }

    /** Fails with all {@link #conflictsWith conflicts}. */
    public void assertCompatibleWith(FrozenFormats frozen) throws IOException {
        List<String> conflicts = conflictsWith(frozen);
        if (!conflicts.isEmpty()) {
            throw new AssertionError(String.join("\n", conflicts));
        }
    }

    /** @return what would break the last released format, each with what to do about it; empty if these types are compatible */
    List<String> conflictsWith(FrozenFormats frozen) throws IOException {
        List<String> conflicts = new ArrayList<>();
        for (String line : Files.readAllLines(frozen.typesFile())) {
            String type = line.substring(0, line.indexOf(':'));
            String parts = line.substring(type.length() + 1).strip();
            conflicts.addAll(
                    conflicts(type, parts.isEmpty() ? List.of() : List.of(parts.split(PART_SEPARATOR)), frozen));
        }
        return conflicts;
    }

    private List<String> conflicts(String type, List<String> released, FrozenFormats frozen) {
        List<String> parts = partsByType.getOrDefault(type, List.of());
        List<String> added =
                parts.stream().filter(part -> !released.contains(part)).toList();
        List<String> unmarked = added.stream()
                .filter(part -> !part.endsWith(SINCE + frozen.next()))
                .toList();
        if (parts.containsAll(released) && !unmarked.isEmpty()) {
            return unmarked.stream()
                    .map(part -> "%s has the new part '%s': mark it with @Since(%s). %s"
                            .formatted(type, part, frozen.next(), frozen.advice()))
                    .toList();
        }
        if (parts.size() < released.size() || !parts.subList(0, released.size()).equals(released)) {
            return List.of(
                    ("%s was released as %s, but is now %s. Released parts keep their type, position and @Since, and new ones"
                                    + " come last: undo the change. If you only changed a name, change that name in %s as well.")
                            .formatted(type, released, parts, frozen.typesFile()));
        }
        return List.of();
    }

    private static List<Class<?>> serviceClasses() throws IOException {
        try (Stream<Path> files = Files.walk(SOURCES)) {
            return files.map(file -> SOURCES.relativize(file).toString().replace(File.separatorChar, '.'))
                    .filter(name -> name.endsWith(".java") && !name.endsWith("-info.java"))
                    .<Class<?>>map(name -> load(name.substring(0, name.lastIndexOf('.'))))
                    .toList();
        }
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, StoredTypes.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    private String add(Type type) {
        if (type instanceof ParameterizedType generic) {
            return Stream.of(generic.getActualTypeArguments())
                    .map(this::add)
                    .collect(Collectors.joining(", ", add(generic.getRawType()) + "<", ">"));
        }
        Class<?> plain = (Class<?>) type;
        String name =
                plain.getName().substring(plain.getName().lastIndexOf('.') + 1).replace('$', '.');
        if ((plain.isRecord() || plain.isEnum() || plain.isSealed())
                && partsByType.putIfAbsent(name, List.of()) == null) {
            partsByType.put(name, describe(plain));
        }
        return name;
    }

    private List<String> describe(Class<?> type) {
        if (type.isEnum()) {
            return Stream.of(type.getFields())
                    .filter(Field::isEnumConstant)
                    .map(each -> each.getName() + sinceMark(each))
                    .toList();
        }
        if (type.isRecord()) {
            RecordLayout layout =
                    Request.class.isAssignableFrom(type) ? RecordLayout.ofRequest(type) : RecordLayout.of(type);
            return layout.components().stream().map(this::describe).toList();
        }
        return numbered(TypeNumbers.BY_INTERFACE.getOrDefault(type, Map.of()));
    }

    private String describe(RecordLayout.Component component) {
        String name = component.name().substring(component.name().lastIndexOf('.') + 1);
        return name + " " + add(component.type()) + (component.isNullable() ? "?" : "") + sinceMark(component.since());
    }

    private List<String> numbered(Map<Integer, ? extends Class<?>> numbers) {
        return new TreeMap<>(numbers)
                .entrySet().stream()
                        .map(each -> each.getKey() + " " + add(each.getValue()) + sinceMark(each.getValue()))
                        .toList();
    }

    private static String sinceMark(AnnotatedElement element) {
        return sinceMark(FormatVersion.of(element));
    }

    private static String sinceMark(int version) {
        return version == 0 ? "" : SINCE + version;
    }
}
