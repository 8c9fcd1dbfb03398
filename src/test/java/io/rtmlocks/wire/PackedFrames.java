// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Decodes packed frames for the clients in tests, as protocol/channels.md describes it. */
public final class PackedFrames {

    private PackedFrames() {}

    /** @return the ordinary frames that any frame stands for */
    public static List<String> unpack(String text) {
        if (!text.contains(",\"packed\":{")) {
            return List.of(text);
        }
        JsonObject frame = new JsonObject(text);
        List<JsonObject> objects = listOf(frame.getJsonObject("packed"));
        frame.remove("packed");
        return frame.getString("event").equals("batch")
                ? objects.stream().map(JsonObject::encode).toList()
                : List.of(frame.put("snapshot", new JsonArray(objects)).encode());
    }

    private static List<JsonObject> listOf(JsonObject packed) {
        List<Iterator<JsonObject>> groups = packed.getJsonArray("groups").stream()
                .map(group -> objectsOf((JsonObject) group).iterator())
                .toList();
        List<JsonObject> objects = new ArrayList<>();
        if (packed.containsKey("order")) {
            packed.getJsonArray("order")
                    .forEach(group -> objects.add(groups.get((Integer) group).next()));
        } else {
            groups.forEach(group -> group.forEachRemaining(objects::add));
        }
        return objects;
    }

    private static List<JsonObject> objectsOf(JsonObject group) {
        List<JsonObject> objects = Stream.generate(group.getJsonObject("same")::copy)
                .limit(group.getInteger("count"))
                .toList();
        for (Map.Entry<String, Object> column : group.getJsonObject("each")) {
            if (column.getValue() instanceof String other) {
                objects.forEach(object -> object.put(column.getKey(), object.getValue(other)));
            } else {
                fill(objects, column.getKey(), (JsonArray) column.getValue());
            }
        }
        return objects;
    }

    private static void fill(List<JsonObject> objects, String field, JsonArray cells) {
        long number = 0;
        String text = "";
        for (int row = 0; row < objects.size(); row++) {
            Object value = cells.getValue(row);
            if (value instanceof Number difference) {
                number += difference.longValue();
                value = number;
            } else if (value instanceof String cell) {
                text = text.substring(0, Character.digit(cell.charAt(0), Character.MAX_RADIX)) + cell.substring(1);
                value = text;
            }
            objects.get(row).put(field, value);
        }
    }
}
