// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import static java.util.stream.Collectors.joining;

import io.rtmlocks.lock.model.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Generates the option types of the SDK and its checks of requests. */
final class ScriptFields {

    /** Leaves room for the indentation of a generated part. */
    private static final int WIDTH = 138;

    /** Where a long line of JavaScript may be broken. */
    private static final String BEFORE_INNER_CHECK = " (?=(optional|required|refuse)\\()";

    private ScriptFields() {}

    /** The members of a TypeScript interface. */
    static List<String> types(FieldSelection selection) {
        List<String> lines = new ArrayList<>();
        for (Field field : selection.options()) {
            String comment = comment(field);
            if (("/** " + comment + " */").length() <= WIDTH) {
                lines.add("/** " + comment + " */");
            } else {
                lines.add("/**");
                FieldText.wrap(comment, WIDTH - " * ".length(), "").forEach(line -> lines.add(" * " + line));
                lines.add(" */");
            }
            lines.add(field.name() + (field.isRequired() ? ": " : "?: ") + typeOf(field) + ";");
        }
        return lines;
    }

    private static String comment(Field field) {
        String limits = FieldText.limits(field.type());
        Object value = field.defaultValue();
        return FieldText.plain(field)
                + (limits.isEmpty() ? "" : " Must be " + limits + ".")
                + (value == null ? "" : " Defaults to `" + FieldText.literal(value) + "`.");
    }

    private static String typeOf(Field field) {
        FieldType type = field.type();
        if (type instanceof FieldType.Flag) {
            return "boolean";
        } else if (type instanceof FieldType.Range
                || type instanceof FieldType.FencingToken
                || type instanceof FieldType.Revision) {
            return "number";
        } else if (type instanceof FieldType.Text || type instanceof FieldType.Name) {
            return "string";
        } else if (type instanceof FieldType.Word word) {
            return word.words().stream().map(FieldText::literal).collect(joining(" | "));
        }
        throw new IllegalArgumentException("declare " + field.name() + " by hand, and list it after \"except\"");
    }

    /** The entries of {@code CHECKS}, which call the functions above it. */
    static List<String> checks() {
        List<String> lines = new ArrayList<>();
        for (Operation operation : Operation.values()) {
            List<Check> checks = RequestFields.of(operation);
            if (checks.isEmpty()) {
                lines.add(operation.op() + ": [],");
            } else {
                lines.add(operation.op() + ": [");
                for (Check check : checks) {
                    List<String> parts = List.of((call(check) + ",").split(BEFORE_INNER_CHECK));
                    FieldText.wrap(parts, WIDTH - 2, "  ").forEach(line -> lines.add("  " + line));
                }
                lines.add("],");
            }
        }
        return lines;
    }

    private static String call(Check check) {
        if (check instanceof Conditional conditional) {
            String conditions = conditional.conditions().stream()
                    .map(ScriptFields::condition)
                    .collect(joining(", "));
            return "when([" + conditions + "], " + call(conditional.check()) + ")";
        }
        if (check instanceof Check.Refusal refusal) {
            return call("refuse", refusal.reason());
        }
        Field field = (Field) check;
        String arguments = FieldText.literal(field.name()) + ", " + checkOfType(field);
        if (field.isRequired()) {
            return "required(" + arguments + ")";
        }
        return "optional(" + arguments
                + (field.defaultValue() == null ? "" : ", " + FieldText.literal(field.defaultValue())) + ")";
    }

    private static String condition(Conditional.Condition condition) {
        String path = (condition.object() == null ? "" : condition.object().name() + '.')
                + condition.field().name();
        return call(condition.isSet() ? "set" : "unset", path, condition.field().defaultValue());
    }

    private static String checkOfType(Field field) {
        FieldType type = field.type();
        if (type instanceof FieldType.Flag) {
            return "flag";
        } else if (type instanceof FieldType.Range range) {
            return range.isUnlimited() ? call("integer") : call("integer", range.min(), range.max());
        } else if (type instanceof FieldType.FencingToken token) {
            return "fencingToken(" + token.range().min() + ")";
        } else if (type instanceof FieldType.Revision) {
            return "revision";
        } else if (type instanceof FieldType.Text text) {
            return call(
                    text.isIdentifier() ? "identifier" : "text",
                    text.lengthMax() == FieldType.Text.UNLIMITED ? null : text.lengthMax());
        } else if (type instanceof FieldType.Word word) {
            return call("word", word.words().toArray());
        } else if (type instanceof FieldType.ChannelKind) {
            return "channelType";
        } else if (type instanceof FieldType.Name name) {
            return call("name", name.code().number());
        } else if (type instanceof FieldType.Names names) {
            return call("names", names.sizeMax());
        } else if (type instanceof FieldType.Group group) {
            return "group(" + FieldText.literal(group.outline()) + ", " + calls(field.members()) + ")";
        } else if (type instanceof FieldType.Items items) {
            return "items(" + items.mayBeEmpty() + ", " + calls(field.members()) + ")";
        }
        throw new IllegalArgumentException("the SDK has no check for " + type);
    }

    private static String calls(List<Field> fields) {
        return fields.stream().map(ScriptFields::call).collect(joining(", ", "[", "]"));
    }

    /** Leaves out the arguments that are null. */
    private static String call(String function, Object... arguments) {
        return Stream.of(arguments)
                .filter(each -> each != null)
                .map(FieldText::literal)
                .collect(joining(", ", function + "(", ")"));
    }
}
