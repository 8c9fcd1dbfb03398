// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The JSON of the client is that of others. */
class FrameTest {
    @Test
    void values_areReadAndWrittenAsByAnotherLibrary() {
        JsonObject object = new JsonObject()
                .put("text", "a \"b\" \\ / \b\f\n\r\t \u0000 ü 😀 \u2028")
                .put("numbers", new JsonArray(List.of(0L, -7L, 1806438400000000L, 0.5, -1.5e300)))
                .put("flags", new JsonArray(List.of(true, false)))
                .put("empty", new JsonArray().add(new JsonObject()).add(new JsonArray()));

        Map<String, Object> read = Frame.parse(object.encodePrettily()).fields();

        assertThat(new JsonObject(Frame.write(read))).isEqualTo(object);
        assertThat(Frame.parse("{\"a\":null,\"b\":[null]}").fields())
                .isEqualTo(Map.of("b", Arrays.asList((Object) null)));
        assertThat(Frame.parse("{\"v\":\"\\u00fc\\/\"}").text("v")).isEqualTo("ü/");
        assertThat(Frame.write(Map.of("v", "\ud83d"))).isEqualTo("{\"v\":\"\\uD83D\"}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                " ",
                "{",
                "[1,]",
                "[,1]",
                "{\"a\"}",
                "{\"a\":1,}",
                "{a:1}",
                "\"",
                "\"\\",
                "\"\\x\"",
                "\"\\u12\"",
                "\"\\u12xy\"",
                "tru",
                "01",
                "1.",
                "-",
                "+1",
                "1 2",
                "NaN"
            })
    void otherText_isRefused(String text) {
        assertThatThrownBy(() -> Frame.parse(text)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Frame.parse("{\"v\":" + text + "}")).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"[]", "1", "{} {}"})
    void textThatIsNoObject_isRefused(String text) {
        assertThatThrownBy(() -> Frame.parse(text)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void deepText_isRefused() {
        assertThatThrownBy(() -> Frame.parse("{\"v\":" + "[".repeat(100_000)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("nesting depth");
    }
}
