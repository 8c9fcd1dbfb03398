// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.HeapShares;
import org.junit.jupiter.api.Test;

class ConnectionMemoryTest {
    private static final HeapShares SHARES = new HeapShares(512L << 20);

    @Test
    void pagesWithTwoChannelsOfTheirOwn_reachTheConnectionLimit() {
        ConnectionMemory memory = new ConnectionMemory(SHARES.connections(), false);

        memory.add(2L * SHARES.connections() * (ConnectionMemory.SUBSCRIPTION_BYTES + ConnectionMemory.CHANNEL_BYTES));

        assertThat(memory.hasRoomFor(SHARES.connections(), SHARES.stateBytes() / 3))
                .isTrue();
    }

    @Test
    void copiesOfChannels_getAnEighthOfTheShare_andLessOnAFullNode() {
        ConnectionMemory memory = new ConnectionMemory(800, false);

        assertThat(memory.copyBytesMax(0)).isEqualTo(100L * HeapShares.CONNECTION_BYTES);
        assertThat(memory.copyBytesMax(800)).isEqualTo(25L * HeapShares.CONNECTION_BYTES);
    }

    @Test
    void pagesOverTls_getTheRoomThatTheStateLeaves_andNoMore() {
        ConnectionMemory memory = new ConnectionMemory(SHARES.connections(), true);

        assertThat(memory.hasRoomFor(16_000, SHARES.stateBytes())).isTrue();
        assertThat(memory.hasRoomFor(17_000, SHARES.stateBytes())).isFalse();
        assertThat(memory.hasRoomFor(16_000, 0)).isFalse();
        assertThat(memory.hasRoomFor(10_000, -SHARES.stateBytes())).isTrue();
    }
}
