// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.harness.Seeds;
import io.rtmlocks.lock.OperatorView.ChannelSummary;
import io.rtmlocks.lock.OperatorView.ListQuery;
import io.rtmlocks.lock.Selection;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Described;
import io.rtmlocks.lock.model.LockRef;
import io.rtmlocks.node.admin.PageSearch.Found;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A page has the first entries of all shards, and the shards find few others. */
class PageSearchTest {
    private static final int SHARDS = 16;
    private static final int PAGE_SIZE = 500;

    private final List<ChannelSummary> all = new ArrayList<>();
    private final List<List<ChannelSummary>> byShard =
            Stream.<List<ChannelSummary>>generate(ArrayList::new).limit(SHARDS).toList();
    private IntPredicate leads = _ -> true;
    private int foundCount;

    /** Each run of consecutive entries is in one shard, like the locks of a channel. */
    private void fill(int count, int runLength, SplittableRandom random) {
        all.clear();
        byShard.forEach(List::clear);
        int shard = 0;
        for (int i = 0; i < count; i++) {
            shard = i % runLength == 0 ? random.nextInt(SHARDS) : shard;
            ChannelKey key = new ChannelKey(ChannelType.MESSAGE, "c" + (100_000 + i));
            all.add(new ChannelSummary(key, 0, 0, 0, 0, 0, 0, 0, ""));
            byShard.get(shard).add(all.getLast());
        }
    }

    private Future<Found> search(int shard, ListQuery part) {
        if (!leads.test(shard)) {
            return Future.succeededFuture(new Found(shard, 0, List.of()));
        }
        LockRef after = part.after();
        List<Described> entries = byShard.get(shard).stream()
                .filter(entry -> after == null || entry.position().compareTo(after) > 0)
                .limit(part.entriesMax())
                .map(Described.class::cast)
                .toList();
        foundCount += entries.size();
        return Future.succeededFuture(new Found(shard, 1, entries));
    }

    private List<ChannelSummary> page(int shardLimit, int pageSize) {
        ListQuery query = new ListQuery(null, "", false, false, Selection.ALL, null, shardLimit);
        List<Integer> shards = IntStream.range(0, SHARDS).boxed().toList();
        return new PageSearch(query, pageSize, this::search)
                .run(shards).result().stream()
                        .flatMap(found -> found.entries().stream())
                        .map(ChannelSummary.class::cast)
                        .sorted(Comparator.comparing(ChannelSummary::position))
                        .toList();
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "10, 3", "1000, 5"})
    void shards_findFewMoreEntriesThanThePageHas(int runLength, int pagesMax) {
        fill(50_000, runLength, new SplittableRandom(1));

        assertThat(page(PAGE_SIZE, PAGE_SIZE)).isEqualTo(all.subList(0, PAGE_SIZE));
        assertThat(foundCount).isLessThan(pagesMax * PAGE_SIZE);
    }

    @Test
    void page_hasTheFirstEntries_howeverTheyAreSpread() {
        new Seeds(200, 200, 2_000).forEach(seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            fill(random.nextInt(300), 1 + random.nextInt(30), random);
            int pageSize = 1 + random.nextInt(100);

            assertThat(page(pageSize, pageSize))
                    .isEqualTo(all.stream().limit(pageSize).toList());
        });
    }

    @Test
    void withoutALimitForTheNode_eachShardFindsAPage() {
        fill(1_000, 1, new SplittableRandom(1));

        assertThat(page(5, Integer.MAX_VALUE)).hasSize(5 * SHARDS);
    }

    @Test
    void shardThatStopsLeadingMeanwhile_displacesNoEntriesOfOthers() {
        fill(5_000, 100, new SplittableRandom(1));
        int deposed = IntStream.range(0, SHARDS)
                .filter(shard -> byShard.get(shard).contains(all.getFirst()))
                .findFirst()
                .orElseThrow();
        List<Integer> asked = new ArrayList<>();
        leads = shard -> shard != deposed || (asked.isEmpty() && asked.add(shard));
        all.removeAll(byShard.get(deposed));

        assertThat(page(PAGE_SIZE, PAGE_SIZE)).isEqualTo(all.subList(0, PAGE_SIZE));
    }
}
