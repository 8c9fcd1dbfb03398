// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.config.HeapShares;
import io.rtmlocks.memory.StateBudget;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** architecture.md has the shares that a node uses, and they fit into the heap. {@code MemoryBudgetIT} fills a real node. */
class MemoryPageTest {
    private static final Pattern HEAP = Pattern.compile("(\\d+) MiB");

    /** The table is found by its heap sizes and settings, and a row by its setting or its subject, so that both can be reworded. */
    private final List<List<String>> table = MarkdownPage.read("src/docs/internals/architecture.md").tables().stream()
            .filter(rows -> !heapColumns(rows).isEmpty() && rows.toString().contains("limits.stateBytes"))
            .findFirst()
            .orElseThrow();

    private static List<Integer> heapColumns(List<List<String>> rows) {
        List<String> head = rows.getFirst();
        return IntStream.range(0, head.size())
                .filter(column -> HEAP.matcher(head.get(column)).matches())
                .boxed()
                .toList();
    }

    @Test
    void shares_areThoseOfANodeAndAddUpToItsHeap() {
        assertThat(heapColumns(table)).hasSizeGreaterThanOrEqualTo(3).allSatisfy(this::checkColumn);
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

    private void checkColumn(int column) {
        HeapShares shares =
                new HeapShares(Long.parseLong(table.getFirst().get(column).replaceAll("\\D", "")) << 20);

        assertThat(figure("process", column) << 20).isEqualTo(HeapShares.PROCESS_BYTES);
        assertThat(figure("limits.stateBytes", column) << 20).isEqualTo(shares.stateBytes());
        assertThat(figure("limits.bufferBytes", column) << 20).isEqualTo(shares.bufferBytes());
        assertThat(figure("log", column) << 20).isEqualTo(shares.logBytes());
        assertThat(figure("history", column) << 20)
                .isEqualTo(shares.historyBytes())
                .isEqualTo(new StateBudget(shares.stateBytes(), 40).historyBytesPerShard());
        long connections = figure("limits.connections", column);
        assertThat(connections).isEqualTo(shares.connections());

        long sumOfRows =
                table.stream().skip(1).mapToLong(row -> figure(row, column)).sum();
        long sumBytes = ((sumOfRows - connections) << 20) + connections * HeapShares.CONNECTION_BYTES;
        assertThat(sumBytes).isBetween(shares.heapBytes() - HeapShares.CONNECTION_BYTES, shares.heapBytes());
    }

    private long figure(String term, int column) {
        List<List<String>> rows =
                table.stream().filter(row -> row.toString().contains(term)).toList();
        assertThat(rows).as("the rows with '%s'", term).hasSize(1);
        return figure(rows.getFirst(), column);
    }

    private static long figure(List<String> row, int column) {
        return Long.parseLong(row.get(column).replace(",", ""));
    }
}
