// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * The pages of the protocol list every operation, code, cause, event and field. The vocabulary comes from asyncapi.yaml, which
 * {@link AsyncApiTest} compares with the code.
 */
class ProtocolTest {
    private static final MarkdownPage PROTOCOL =
            MarkdownPage.readAll("src/docs/protocol", "src/docs/reference/errors.md", "src/docs/reference/limits.md");
    private static final AsyncApi API = AsyncApi.read();

    /** The schema of a frame that stands for several messages. {@code CrowdTest} checks real frames against it. */
    private static final String BATCH = "Batch";

    private static final Pattern EVENT_TYPE = Pattern.compile("`([A-Z_]+)`");
    private static final Pattern JSON_BLOCK = Pattern.compile("(?s)```json\n(.*?)```");

    @Test
    void operations_areListed_withTheirNameInFailures() {
        Set<String> ops = valuesOf("op");
        Set<String> failureNames = new HashSet<>(API.allowed("failure", "operation"));
        failureNames.remove("RTMOperation");

        assertThat(PROTOCOL.firstColumn("Operations")).containsExactlyInAnyOrderElementsOf(quoted(ops));
        assertThat(PROTOCOL.tableRows("Operations").stream().map(row -> row.get(row.size() - 1)))
                .containsExactlyInAnyOrderElementsOf(quoted(failureNames));
    }

    @Test
    void errorCodes_areListed_withWhetherARetryMaySucceed() {
        // A cause can rule out the retry that its code allows.
        Map<Integer, Boolean> mayRetry = API.examples("failure").stream()
                .map(AsyncApi.Example::payload)
                .collect(Collectors.toMap(
                        failure -> failure.getInteger("errorCode"),
                        failure -> failure.getBoolean("retryable"),
                        Boolean::logicalOr));
        List<String> codes = mayRetry.entrySet().stream()
                .map(code -> code.getKey() + (code.getValue() ? " yes" : " no"))
                .toList();

        assertThat(PROTOCOL.tableRows("Error codes").stream().map(row -> row.get(0) + " " + row.get(4)))
                .containsExactlyInAnyOrderElementsOf(codes);
    }

    @Test
    void causes_areListed() {
        JsonObject detail = (JsonObject) API.resolve("#/components/schemas/Detail");
        Set<String> causes = AsyncApi.listed(detail.getJsonObject("properties").getJsonObject("cause"));

        assertThat(PROTOCOL.firstColumn("Causes")).containsExactlyInAnyOrderElementsOf(quoted(causes));
    }

    @Test
    void closeCodes_areListed() {
        Set<String> codes = new TreeSet<>(API.allowed("closed", "code"));

        assertThat(PROTOCOL.firstColumn("Close codes")).containsExactlyElementsOf(codes);
    }

    @Test
    void events_areListed_withTheirTypes() {
        Set<String> events = valuesOf("event");
        events.addAll(AsyncApi.listed((JsonObject) API.resolve("#/components/schemas/" + BATCH + "/properties/event")));
        assertThat(PROTOCOL.firstColumn("Events")).containsExactlyInAnyOrderElementsOf(quoted(events));

        Set<String> types = valuesOf("eventType");
        types.addAll(valuesOf("type"));
        assertThat(PROTOCOL.tableRows("Events").stream()
                        .flatMap(row -> EVENT_TYPE.matcher(row.get(1)).results())
                        .map(type -> type.group(1))
                        .collect(Collectors.toSet()))
                .isEqualTo(types);
    }

    @Test
    void fields_areNamed() {
        Set<String> fields = API.messages().fieldNames().stream()
                .filter(message -> !message.equals("closed"))
                .flatMap(message -> API.properties(message).fieldNames().stream())
                .collect(Collectors.toSet());

        assertThat(fields).hasSizeGreaterThan(40);
        fields.removeIf(field -> Pattern.compile("[`{, ]" + field + "[`:?,]|\"" + field + "\":")
                .matcher(PROTOCOL.text())
                .find());
        assertThat(fields).as("fields that no page names").isEmpty();
    }

    @Test
    void examples_areFramesThatTheSchemasAllow() {
        List<JsonObject> frames = JSON_BLOCK
                .matcher(PROTOCOL.text())
                .results()
                .flatMap(block -> block.group(1).lines())
                .map(JsonObject::new)
                .toList();

        assertThat(frames)
                .hasSizeGreaterThan(20)
                .allSatisfy(frame -> assertThat(API.messages().fieldNames())
                        .as(frame.encode())
                        .anyMatch(message -> API.schemaErrors(message, frame).isEmpty() || API.isValid(BATCH, frame)));
    }

    /** The values that a field may have in any message. */
    private static Set<String> valuesOf(String field) {
        return API.messages().fieldNames().stream()
                .flatMap(message -> API.allowed(message, field).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<String> quoted(Set<String> words) {
        return words.stream().map(word -> "`" + word + "`").toList();
    }
}
