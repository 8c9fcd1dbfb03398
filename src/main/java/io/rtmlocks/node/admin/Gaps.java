// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What is missing from a response of the administration API because shards or nodes did not answer. A list reports its gaps in the fields
 * {@code complete}, {@code missingShards} and {@code silentNodes}. Any other request fails if its result depends on the missing parts.
 *
 * @param isComplete whether nothing is missing. A response that needs only the leaders of shards can be complete although a node is silent
 */
public record Gaps(boolean isComplete, List<Integer> missingShards, List<String> silentNodes) {

    public static final Gaps NONE = new Gaps(true, List.of(), List.of());

    public static Gaps of(JsonObject body) {
        return new Gaps(
                body.getBoolean("complete"),
                listOf(body, "missingShards", Integer.class),
                listOf(body, "silentNodes", String.class));
    }

    private static <T> List<T> listOf(JsonObject body, String field, Class<T> type) {
        return body.getJsonArray(field).stream().map(type::cast).toList();
    }

    /** The gaps of a response that combines two responses. */
    public Gaps plus(Gaps other) {
        return new Gaps(
                isComplete && other.isComplete,
                union(missingShards, other.missingShards),
                union(silentNodes, other.silentNodes));
    }

    private static <T extends Comparable<T>> List<T> union(List<T> one, List<T> other) {
        return Stream.concat(one.stream(), other.stream()).distinct().sorted().toList();
    }

    public JsonObject addTo(JsonObject body) {
        return body.put("complete", isComplete)
                .put("missingShards", new JsonArray(missingShards))
                .put("silentNodes", new JsonArray(silentNodes));
    }

    /**
     * @param consequence what the gaps mean for the request, and what to do
     * @throws AdminException with this status unless nothing is missing
     */
    void requireNone(int status, String consequence) {
        if (!isComplete) {
            throw new AdminException(status, reason() + ", so " + consequence);
        }
    }

    /** Describes the gaps for an error message, such as {@code no answer from shards 3, 7 and node n2}. */
    public String reason() {
        StringJoiner missing = new StringJoiner(" and ");
        addNames(missing, "shard", missingShards);
        addNames(missing, "node", silentNodes);
        return "no answer from " + missing;
    }

    private static void addNames(StringJoiner text, String noun, List<?> names) {
        if (!names.isEmpty()) {
            String start = noun + (names.size() == 1 ? " " : "s ");
            text.add(names.stream().map(String::valueOf).collect(Collectors.joining(", ", start, "")));
        }
    }
}
