// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.model.Operation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;

/**
 * The fields that a generated part lists. Its comment names them in one of these ways, and may end with {@code except} and names to omit:
 *
 * <ul>
 *   <li>{@code acquireLock}: an operation. With {@code single} or {@code list}, only its form for one lock or for several.
 *   <li>{@code TAKE_LEASE body}, {@code END_LEASE query}: a route of the HTTP API.
 *   <li>{@code acquireLock.takeOver}, {@code WRITE_STORAGE.data}: the object in a field, or each of its items.
 *   <li>{@code envelope}: the first line of a request that carries frames over HTTP.
 *   <li>{@code all}: for a generator that goes through the whole table.
 * </ul>
 *
 * @param operation null unless the fields are those of an operation
 */
record FieldSelection(Operation operation, boolean isQuery, List<Field> fields) {

    static FieldSelection parse(String text) {
        String[] parts = text.strip().split(" except ", 2);
        List<String> words = List.of(parts[0].split(" "));
        String[] path = words.get(0).split("\\.", 2);
        Operation operation = Operation.ofOp(path[0]);
        List<Field> fields = new ArrayList<>(operation == null ? fieldsOf(path[0], words) : fieldsOf(operation, words));
        if (path.length > 1) {
            fields = new ArrayList<>(Field.named(path[1], fields).members());
        }
        for (String name : parts.length > 1 ? parts[1].split(" ") : new String[0]) {
            if (!fields.remove(Field.named(name, fields))) {
                throw new IllegalArgumentException(parts[0] + " has no field " + name);
            }
        }
        return new FieldSelection(path.length > 1 ? null : operation, words.contains("query"), fields);
    }

    private static List<Field> fieldsOf(String name, List<String> words) {
        return switch (name) {
            case "all" -> List.of();
            case "envelope" -> RequestFields.OF_ENVELOPE;
            default ->
                words.contains("query")
                        ? RequestFields.Http.valueOf(name).query()
                        : RequestFields.Http.valueOf(name).body();
        };
    }

    private static List<Field> fieldsOf(Operation operation, List<String> words) {
        return RequestFields.fieldsOf(operation)
                .filter(field -> !(words.contains("single") && field.equals(RequestFields.LOCK_NAMES)))
                .filter(field -> !(words.contains("list") && isRefusedWithList(field, operation)))
                .map(field ->
                        words.contains("list") && field.equals(RequestFields.LOCK_NAMES) ? field.required() : field)
                .toList();
    }

    private static boolean isRefusedWithList(Field field, Operation operation) {
        Set<Conditional.Condition> both = Set.copyOf(Arrays.asList(
                new Conditional.Condition(null, field, true),
                new Conditional.Condition(null, RequestFields.LOCK_NAMES, true)));
        return RequestFields.of(operation).stream()
                .anyMatch(check -> check instanceof Conditional rule
                        && rule.check() instanceof Check.Refusal
                        && both.equals(Set.copyOf(rule.conditions())));
    }

    /** Without the fields that say which channel and lock a request is about. */
    List<Field> options() {
        return fields.stream()
                .filter(field -> !RequestFields.OF_CHANNEL.contains(field) && !field.equals(RequestFields.LOCK_NAME))
                .toList();
    }
}
