// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.HeapShares;
import io.rtmlocks.memory.ConnectionMemory.Priority;
import org.junit.jupiter.api.Test;

class ConnectionMemoryTest {

    private static final HeapShares SHARES = new HeapShares(512L << 20);
    private static final long PAGE_BYTES = ConnectionMemory.SOCKET_BYTES + ConnectionMemory.CLIENT_BYTES;

    private static ConnectionMemory memoryFor(int connections, long freeStateBytes) {
        ConnectionMemory memory = new ConnectionMemory(() -> new StateBudget(freeStateBytes, 40));
        memory.setShareBytes((long) connections * HeapShares.CONNECTION_BYTES);
        return memory;
    }

    private static boolean fits(long bytes, long freeStateBytes) {
        return memoryFor(SHARES.connections(), freeStateBytes).reserve(bytes, Priority.ORDINARY);
    }

    @Test
    void pagesWithTwoChannelsOfTheirOwn_reachTheConnectionLimit() {
        long channelBytes =
                ConnectionMemory.SUBSCRIPTION_BYTES + ConnectionMemory.CHANNEL_BYTES + ConnectionMemory.AUDIENCE_BYTES;

        assertThat(fits(SHARES.connections() * (PAGE_BYTES + 2 * channelBytes), SHARES.stateBytes() / 3))
                .isTrue();
    }

    @Test
    void copiesOfChannels_getAnEighthOfTheShare_andLessOnAFullNode() {
        ConnectionMemory memory = memoryFor(800, 0);

        assertThat(memory.copyBytesMax()).isEqualTo(100L * HeapShares.CONNECTION_BYTES);
        memory.add(800 * PAGE_BYTES);
        assertThat(memory.copyBytesMax()).isEqualTo(25L * HeapShares.CONNECTION_BYTES);
    }

    @Test
    void pagesOverTls_getTheRoomThatTheStateLeaves_andNoMore() {
        long bytes = PAGE_BYTES + ConnectionMemory.TLS_BYTES;

        assertThat(fits(16_000 * bytes, SHARES.stateBytes())).isTrue();
        assertThat(fits(17_000 * bytes, SHARES.stateBytes())).isFalse();
        assertThat(fits(16_000 * bytes, 0)).isFalse();
        assertThat(fits(10_000 * bytes, -SHARES.stateBytes())).isTrue();
    }

    @Test
    void whatCannotBeRefused_neitherTakesNorEnlargesTheOwnersHeadroom() {
        ConnectionMemory memory = memoryFor(800, 0);
        memory.reserve(memory.bytesMax(Priority.ORDINARY), Priority.ORDINARY);
        long headroom = memory.bytesMax(Priority.OWNER) - memory.usedBytes();

        for (long added : new long[] {10 * headroom, -headroom, -9 * headroom}) {
            memory.add(added);
            assertThat(memory.reserve(headroom, Priority.OWNER)).isTrue();
            assertThat(memory.reserve(1, Priority.OWNER)).isFalse();
            memory.release(headroom);
        }
    }

    @Test
    void eachPriority_leavesRoomForTheNext_andARefusalCountsNothing() {
        ConnectionMemory memory = memoryFor(800, 1 << 20);

        for (Priority priority : Priority.values()) {
            assertThat(memory.reserve(PAGE_BYTES, priority)).isTrue();
            assertThat(memory.reserve(memory.bytesMax(priority) - memory.usedBytes(), priority))
                    .isTrue();
            assertThat(memory.reserve(1, priority)).isFalse();
            assertThat(memory.usedBytes()).isEqualTo(memory.bytesMax(priority));
        }
    }
}
