// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.js.NodeRuntime;
import io.rtmlocks.lock.model.Described;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A packed list decodes to the objects that it was made of. */
class PackedListTest {

    private static final List<String> TEXTS = List.of(
            "",
            "seat-1",
            "seat-12",
            "seat-",
            "\"\\\n",
            "grün",
            "grüner",
            "\uD83D\uDFE2",
            "\uD83D\uDFE3",
            "x".repeat(40),
            "x".repeat(41),
            "owner");
    private static final long[] NUMBERS = {0, 1, 30, 1_806_438_400_000_000L, (1L << 53) - 1};

    private final SplittableRandom random = new SplittableRandom(1);

    private String anyText() {
        return TEXTS.get(random.nextInt(TEXTS.size()));
    }

    private Described anyObject(int variety) {
        String owner = anyText();
        String publisher = random.nextInt(variety) == 0 ? owner : anyText();
        String note = random.nextInt(variety) == 0 ? "" : anyText();
        long number = NUMBERS[random.nextInt(NUMBERS.length)];
        boolean flag = random.nextInt(variety) == 0;
        boolean isNested = random.nextInt(variety) > 1;
        Described nested = out -> out.text("userId", owner).number("since", number);
        return out -> {
            out.text("event", "lock")
                    .text("owner", owner)
                    .text("publisher", publisher)
                    .optionalText("note", note);
            out.number("token", number).flag("online", flag);
            if (isNested) {
                out.object("detail", nested)
                        .list("holders", List.of(nested, nested))
                        .map("metadata", Map.of(owner, nested));
            }
        };
    }

    private List<List<Described>> randomLists() {
        return IntStream.range(0, 200)
                .mapToObj(i -> Stream.generate(() -> anyObject(1 + i % 4))
                        .limit(i % 50)
                        .toList())
                .toList();
    }

    private static JsonArray plain(List<Described> objects) {
        return new JsonArray(
                objects.stream().map(FrameWriter::event).map(JsonObject::new).toList());
    }

    @Test
    void randomObjects_areUnpackedAsTheyWere() {
        for (List<Described> objects : randomLists()) {
            List<String> unpacked = PackedFrames.unpack(FrameWriter.batch(objects));

            assertThat(new JsonArray(unpacked.stream().map(JsonObject::new).toList()))
                    .isEqualTo(plain(objects));
        }
    }

    @Test
    void randomObjects_areUnpackedByTheSdk(@TempDir Path directory) throws Exception {
        StringBuilder script =
                new StringBuilder("import assert from 'node:assert/strict';\nimport { unpack } from '%s';\n"
                        .formatted(Path.of("src/main/js/transport/packed.js").toUri()));
        for (List<Described> objects : randomLists()) {
            script.append("assert.deepEqual(unpack(%s), %s);\n".formatted(FrameWriter.batch(objects), plain(objects)));
        }

        Path file = Files.writeString(directory.resolve("check.mjs"), script);
        NodeRuntime.Outcome outcome = NodeRuntime.run(List.of(file.toString()));

        assertThat(outcome.exitCode()).as(outcome.output()).isZero();
    }
}
