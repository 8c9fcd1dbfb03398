// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The plain reader takes the frames that clients usually send, and never reads a text differently from the JSON parser. */
class PlainFrameReaderTest {

    private static final List<String> FRAMES = List.of(
            "{\"id\":7,\"op\":\"acquireLock\",\"channel\":\"room\",\"lockName\":\"Zürich 🔒\",\"retry\":true}",
            "{\"id\":999999999999999999,\"op\":\"releaseLock\",\"to\":\"\",\"keep\":false}",
            "{\"op\":\"heartbeat\",\"n\":0,\"nn\":10}",
            "{\"" + "n".repeat(FrameFields.NAME_LENGTH_MAX) + "\":1}");

    private static final String CHARACTERS = "{}[]\":,\\ \n\0\u007f\ud800-+.019eEnutf";
    private static final int MUTATIONS = 200_000;

    @Test
    void usualFrames_arePlain() {
        assertThat(FRAMES).allMatch(PlainFrameReaderTest::isPlainAndReadAsByParser);
    }

    @Test
    void changedFrames_areReadAsByTheParserOrLeftToIt() {
        SplittableRandom random = new SplittableRandom(1);
        int plainCount = 0;
        for (int i = 0; i < MUTATIONS; i++) {
            StringBuilder frame = new StringBuilder(FRAMES.get(i % FRAMES.size()));
            for (int changes = random.nextInt(1, 4); changes > 0; changes--) {
                int position = random.nextInt(frame.length() + 1);
                int character = random.nextInt(CHARACTERS.length());
                frame.replace(
                        position,
                        position + random.nextInt(2),
                        CHARACTERS.substring(character, character + random.nextInt(2)));
            }
            plainCount += isPlainAndReadAsByParser(frame.toString()) ? 1 : 0;
        }
        assertThat(plainCount).isBetween(MUTATIONS / 10, MUTATIONS - MUTATIONS / 10);
    }

    private static boolean isPlainAndReadAsByParser(String frame) {
        Map<String, Object> plain = new HashMap<>();
        if (!PlainFrameReader.read(frame, plain)) {
            return false;
        }
        Map<String, Object> parsed = new HashMap<>();
        assertThat(FrameReader.parse(frame, parsed)).as(frame).isNull();
        assertThat(plain).as(frame).isEqualTo(parsed);
        return true;
    }
}
