// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.HeapShares;
import io.rtmlocks.memory.StateBudget;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** architecture.md has the shares that a node uses, and they fit into the heap. {@code MemoryBudgetIT} fills a real node. */
class MemoryPageTest {

    @ParameterizedTest
    @CsvSource({"256, 3", "512, 4", "4096, 5"})
    void shares_areThoseOfANodeAndAddUpToItsHeap(long heapMiB, int column) {
        HeapShares shares = new HeapShares(heapMiB << 20);
        MarkdownPage page = MarkdownPage.read("src/docs/internals/architecture.md");
        List<Long> figures = page.tableRows("Shares of the heap").stream()
                .map(row -> Long.valueOf(row.get(column).strip()))
                .toList();

        assertThat(figures)
                .containsExactly(
                        HeapShares.PROCESS_BYTES >> 20,
                        shares.stateBytes() >> 20,
                        shares.bufferBytes() >> 20,
                        shares.logBytes() >> 20,
                        shares.historyBytes() >> 20,
                        (long) shares.connections());
        assertThat(new StateBudget(shares.stateBytes(), 40).historyBytesPerShard())
                .isEqualTo(shares.historyBytes());
        long sumBytes = figures.stream().limit(5).mapToLong(mib -> mib << 20).sum()
                + figures.get(5) * HeapShares.CONNECTION_BYTES;
        assertThat(sumBytes).isBetween(shares.heapBytes() - HeapShares.CONNECTION_BYTES, shares.heapBytes());
    }

    @Test
    void withoutCompressedPointers_onlyTheConnectionsGetLess() {
        HeapShares usual = new HeapShares(40L << 30);
        HeapShares wide = new HeapShares(usual.heapBytes(), false);
        long objectBytes = HeapShares.PROCESS_BYTES
                + wide.stateBytes()
                + wide.logBytes()
                + wide.historyBytes()
                + (long) wide.connections() * HeapShares.CONNECTION_BYTES;

        assertThat(wide.stateBytes()).isEqualTo(usual.stateBytes());
        assertThat(100L * wide.connections() / usual.connections()).isEqualTo(67);
        assertThat(wide.heapBytesOf(objectBytes) + wide.bufferBytes()).isLessThanOrEqualTo(wide.heapBytes());
    }
}
