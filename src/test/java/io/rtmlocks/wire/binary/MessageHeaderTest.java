// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire.binary;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.lock.model.Command;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.wire.DecoderFuzzer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A message is decoded as it was encoded; another version, another kind and damaged bytes are rejected. */
class MessageHeaderTest {

    private static final Seeds SEEDS = new Seeds(500, 3_000, 3_000);
    private static final int KIND = 1;
    private static final BinaryCodec<Command> COMMAND = BinaryCodecs.of(Command.class);

    private static byte[] encode(List<Command> commands) {
        return MessageHeader.writerFor(KIND, FormatVersion.CURRENT)
                .list(commands, COMMAND)
                .toBytes();
    }

    private static List<Command> decode(byte[] message) throws BadMessageException {
        BinaryReader in = MessageHeader.readerFor(message, KIND);
        List<Command> commands = in.list(COMMAND);
        in.end();
        return commands;
    }

    private static List<Command> commands(long seed) {
        RandomValues random = new RandomValues(seed);
        List<Command> commands = new ArrayList<>();
        for (long i = seed & 3; i >= 0; i--) {
            commands.add(random.of(Command.class));
        }
        return commands;
    }

    @Test
    void randomCommands_surviveRoundTrip() {
        SEEDS.forEach(seed -> {
            List<Command> commands = commands(seed);

            assertThat(decode(encode(commands))).isEqualTo(commands);
        });
    }

    @Test
    void corruptedCommands_areRejectedOrDecoded() {
        DecoderFuzzer.run(seed -> encode(commands(seed)), MessageHeaderTest::decode);
    }

    @Test
    void laterVersion_isRejected() {
        byte[] message =
                MessageHeader.writerFor(KIND, FormatVersion.CURRENT + 1).toBytes();

        assertThatThrownBy(() -> decode(message))
                .isInstanceOf(BadMessageException.class)
                .hasMessageStartingWith("version " + (FormatVersion.CURRENT + 1) + " is outside the supported range ")
                .hasMessageEndingWith("install the release that the other nodes run");
    }

    @Test
    void otherKind_isRejected() {
        byte[] message = MessageHeader.writerFor(KIND + 1, FormatVersion.CURRENT)
                .list(List.of(), COMMAND)
                .toBytes();

        assertThatThrownBy(() -> decode(message))
                .isInstanceOf(BadMessageException.class)
                .hasMessage("kind 2 instead of 1");
    }

    /** A short message that announces many elements must not allocate memory for them. */
    @Test
    void lengthBeyondMessage_isRejected() {
        byte[] message = MessageHeader.writerFor(KIND, FormatVersion.CURRENT)
                .number(Integer.MAX_VALUE)
                .toBytes();

        assertThatThrownBy(() -> decode(message)).isInstanceOf(BadMessageException.class);
    }
}
