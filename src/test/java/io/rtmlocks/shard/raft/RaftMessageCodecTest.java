// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.shard.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.microraft.model.message.RaftMessage;
import io.rtmlocks.harness.Seeds;
import io.rtmlocks.lock.version.FormatVersion;
import io.rtmlocks.wire.DecoderFuzzer;
import io.rtmlocks.wire.binary.BadMessageException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Every Raft message survives encoding and decoding; invalid bytes are rejected. */
class RaftMessageCodecTest {

    private static final Seeds SEEDS = new Seeds(400, 2_000, 2_000);
    private static final int MESSAGES_PER_CHECKSUM = 200;
    private static final int KINDS = 10;

    @Test
    void anyMessage_isDecodedAsEncoded() throws BadMessageException {
        assertThat(RandomRaftMessages.kindCount()).isEqualTo(KINDS);
        SEEDS.forEach(seed -> {
            RaftMessage message = message(seed);
            byte[] bytes = RaftMessageCodec.encode(message, FormatVersion.CURRENT);
            RaftMessage decoded = RaftMessageCodec.decode(bytes);

            assertThat(decoded).isInstanceOf(message.getClass());
            assertThat(RaftMessageCodec.encode(decoded, FormatVersion.CURRENT)).isEqualTo(bytes);
        });
    }

    /** Nodes of the last release write and read these bytes. */
    @Test
    void anyMessage_hasTheBytesOfTheLastRelease() {
        List<Long> checksums = IntStream.range(0, KINDS)
                .mapToObj(RaftMessageCodecTest::checksumOf)
                .toList();

        assertThat(checksums)
                .containsExactly(
                        3830120550L,
                        2968473449L,
                        975196030L,
                        2036995893L,
                        1343256553L,
                        1491119605L,
                        3714595151L,
                        1804901171L,
                        2291086385L,
                        2412666478L);
    }

    private static long checksumOf(int kind) {
        CRC32C checksum = new CRC32C();
        for (long seed = 0; seed < MESSAGES_PER_CHECKSUM; seed++) {
            checksum.update(
                    RaftMessageCodec.encode(RandomRaftMessages.stable(seed).message(kind), FormatVersion.OLDEST));
        }
        return checksum.getValue();
    }

    private static RaftMessage message(long seed) {
        return new RandomRaftMessages(seed).message((int) Math.floorMod(seed, (long) KINDS));
    }

    @Test
    void randomDamage_isRejectedOrDecoded() {
        DecoderFuzzer.run(
                seed -> RaftMessageCodec.encode(message(seed), FormatVersion.CURRENT), RaftMessageCodec::decode);
    }
}
