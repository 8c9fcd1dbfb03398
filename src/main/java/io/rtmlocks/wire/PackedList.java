// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.model.Described;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/**
 * Writes a list of similar objects column by column, which takes about a tenth of their usual size (protocol/channels.md, "Compact
 * events").
 *
 * <p>The encoding does not depend on the names of fields, so a new field needs no code here or in a client's decoder.
 *
 * <p>The columns are JSON rather than compressed bytes for two reasons. The HTTP transport carries only text, and the decoder must be
 * synchronous and must run where {@code DecompressionStream} is missing.
 */
final class PackedList {

    private static final int SHARED_LENGTH_RADIX = 36;
    private static final char ASCII_LAST = '~';

    private PackedList() {}

    /** The JSON of a value that is neither a string nor a number. */
    private record Verbatim(String json) {}

    /** @return a JSON object */
    static String of(List<? extends Described> objects) {
        Map<String, Group> groups = new LinkedHashMap<>();
        StringJoiner order = new StringJoiner(",", ",\"order\":[", "]");
        for (Described object : objects) {
            Row row = new Row();
            object.describe(row);
            Group group = groups.computeIfAbsent(row.shape.toString(), shape -> new Group(groups.size(), row.names));
            group.rows.add(row.values);
            order.add(Integer.toString(group.number));
        }
        StringJoiner json = new StringJoiner(",", "{\"groups\":[", "]");
        groups.values().forEach(group -> json.add(group.toJson()));
        return json + (groups.size() > 1 ? order.toString() : "") + "}";
    }

    /**
     * Objects that have the same fields, and agree on which of them are empty (see {@link Row}). They are written as one set of columns.
     */
    private static final class Group {
        private final int number;
        private final List<String> names;
        private final List<List<Object>> rows = new ArrayList<>();

        Group(int number, List<String> names) {
            this.number = number;
            this.names = names;
        }

        String toJson() {
            StringJoiner same = new StringJoiner(",", "{", "}");
            StringJoiner each = new StringJoiner(",", "{", "}");
            Map<List<Object>, String> namesByColumn = new LinkedHashMap<>();
            for (int field = 0; field < names.size(); field++) {
                String name = JsonText.quoted(names.get(field));
                List<Object> column = columnOf(field);
                Object first = column.get(0);
                if (first instanceof Verbatim verbatim && !Row.isFlag(verbatim)) {
                    // Repeat a nested object or list for each row, even if all are equal. Otherwise the decoded rows
                    // would share one mutable value.
                    each.add(name + ":" + cellsOf(column));
                } else if (column.stream().allMatch(first::equals)) {
                    same.add(name + ":" + jsonOf(first));
                } else {
                    String equalField = namesByColumn.putIfAbsent(column, name);
                    each.add(name + ":" + (equalField == null ? cellsOf(column) : equalField));
                }
            }
            return "{\"count\":" + rows.size() + ",\"same\":" + same + ",\"each\":" + each + "}";
        }

        private List<Object> columnOf(int field) {
            return rows.stream().map(row -> row.get(field)).toList();
        }
    }

    private static String jsonOf(Object value) {
        if (value instanceof String text) {
            return JsonText.quoted(text);
        }
        return value instanceof Verbatim verbatim ? verbatim.json : value.toString();
    }

    /**
     * Delta-encodes a column. A number is written as its difference from the previous number. In a string, the prefix that it shares with
     * the previous string is replaced by the length of that prefix.
     */
    private static String cellsOf(List<Object> column) {
        StringJoiner cells = new StringJoiner(",", "[", "]");
        long previousNumber = 0;
        String previousText = "";
        for (Object value : column) {
            if (value instanceof Long number) {
                cells.add(Long.toString(number - previousNumber));
                previousNumber = number;
            } else if (value instanceof String text) {
                int shared = sharedLength(previousText, text);
                cells.add(jsonOf(Character.forDigit(shared, SHARED_LENGTH_RADIX) + text.substring(shared)));
                previousText = text;
            } else {
                cells.add(jsonOf(value));
            }
        }
        return cells.toString();
    }

    /** The length of the common prefix. It counts only ASCII, so that it is the same in bytes, UTF-16 units and code points. */
    private static int sharedLength(String previous, String text) {
        int lengthMax = Math.min(SHARED_LENGTH_RADIX - 1, Math.min(previous.length(), text.length()));
        int length = 0;
        while (length < lengthMax
                && text.charAt(length) == previous.charAt(length)
                && text.charAt(length) <= ASCII_LAST) {
            length++;
        }
        return length;
    }

    /**
     * The fields of one object. Objects are grouped by their <em>shape</em>: which fields they have, and which of those are empty, 0 or
     * false. Free locks, which have many empty fields, thus form a group in which those fields are written only once.
     */
    private static final class Row implements Described.FieldWriter {
        private static final Verbatim TRUE = new Verbatim("true");
        private static final Verbatim FALSE = new Verbatim("false");

        private final List<String> names = new ArrayList<>();
        private final List<Object> values = new ArrayList<>();
        private final StringBuilder shape = new StringBuilder();

        static boolean isFlag(Verbatim value) {
            return value.equals(TRUE) || value.equals(FALSE);
        }

        private Row add(String name, Object value, boolean isEmpty) {
            names.add(name);
            values.add(value);
            shape.append(name).append(isEmpty ? '-' : '+');
            return this;
        }

        @Override
        public Row text(String name, String value) {
            return add(name, value, value.isEmpty());
        }

        @Override
        public Row number(String name, long value) {
            return add(name, value, value == 0);
        }

        @Override
        public Row flag(String name, boolean value) {
            return add(name, value ? TRUE : FALSE, !value);
        }

        @Override
        public Row object(String name, Described value) {
            return add(name, new Verbatim(JsonText.of(value)), false);
        }

        @Override
        public Row list(String name, Collection<? extends Described> list) {
            return add(name, new Verbatim(JsonText.valueOf(out -> out.list(name, list))), false);
        }

        @Override
        public Row map(String name, Map<String, ? extends Described> map) {
            return add(name, new Verbatim(JsonText.valueOf(out -> out.map(name, map))), false);
        }
    }
}
