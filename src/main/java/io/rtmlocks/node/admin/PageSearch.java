// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.node.admin;

import io.rtmlocks.lock.OperatorView.ListQuery;
import io.rtmlocks.lock.OperatorView.Listed;
import io.rtmlocks.lock.model.Described;
import io.rtmlocks.lock.model.LockRef;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first entries of a list in all of a node's shards together, without having each shard find a whole page. Each shard first finds
 * its share of the page. Those that may have further entries for the page then continue, with at least as many as they have found so far.
 */
final class PageSearch {

    /**
     * What a search has found in one replica.
     *
     * @param term 0 if the replica does not lead, in which case it has no entries
     */
    record Found(int shard, int term, List<Described> entries) {}

    private final ListQuery query;
    private final int pageSize;
    private final BiFunction<Integer, ListQuery, Future<Found>> searchShard;
    private final Map<Integer, Found> byShard = new TreeMap<>();

    /** The shards that may have further entries. */
    private final Set<Integer> unfinished = new HashSet<>();

    /**
     * @param query its {@code entriesMax} applies to each shard
     * @param pageSize the number of entries of all shards together
     */
    PageSearch(ListQuery query, int pageSize, BiFunction<Integer, ListQuery, Future<Found>> searchShard) {
        this.query = query;
        this.pageSize = pageSize;
        this.searchShard = searchShard;
    }

    Future<List<Found>> run(Collection<Integer> shards) {
        shards.forEach(shard -> byShard.put(shard, new Found(shard, 0, List.of())));
        unfinished.addAll(shards);
        return nextRound();
    }

    private Future<List<Found>> nextRound() {
        List<LockRef> positions = byShard.values().stream()
                .flatMap(found -> found.entries.stream())
                .map(PageSearch::positionOf)
                .sorted()
                .toList();
        LockRef end = positions.size() < pageSize ? null : positions.get(pageSize - 1);
        List<Found> behind = byShard.values().stream()
                .filter(found -> mayHaveMore(found, end))
                .toList();
        if (behind.isEmpty()) {
            return Future.succeededFuture(
                    byShard.values().stream().map(found -> upTo(end, found)).toList());
        }
        int share = Math.ceilDiv(pageSize - positions.size(), behind.size());
        List<ListQuery> parts =
                behind.stream().map(found -> nextPart(found, share)).toList();
        List<Future<Found>> searches = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            searches.add(searchShard.apply(behind.get(i).shard, parts.get(i)));
        }
        return Future.all(searches).compose(all -> {
            for (int i = 0; i < parts.size(); i++) {
                add(all.resultAt(i), parts.get(i));
            }
            return nextRound();
        });
    }

    /** @param end the last position of the page, null while the page is not full */
    private boolean mayHaveMore(Found found, @Nullable LockRef end) {
        boolean hasPassedEnd = end != null
                && !found.entries.isEmpty()
                && positionOf(found.entries.getLast()).compareTo(end) >= 0;
        return unfinished.contains(found.shard) && !hasPassedEnd;
    }

    private ListQuery nextPart(Found found, int share) {
        int count = found.entries.size();
        LockRef after = count == 0 ? query.after() : positionOf(found.entries.getLast());
        return query.forPart(after, Math.min(Math.max(share, count), query.entriesMax() - count));
    }

    /** If a replica has stopped leading, its earlier entries no longer count. */
    private void add(Found more, ListQuery part) {
        Found all = byShard.merge(more.shard, more, (earlier, _) -> {
            List<Described> entries = new ArrayList<>(more.term == 0 ? List.of() : earlier.entries);
            entries.addAll(more.entries);
            return new Found(more.shard, more.term, entries);
        });
        if (more.entries.size() < part.entriesMax() || all.entries.size() == query.entriesMax()) {
            unfinished.remove(more.shard);
        }
    }

    private static Found upTo(@Nullable LockRef end, Found found) {
        List<Described> onPage = found.entries.stream()
                .takeWhile(entry -> end == null || positionOf(entry).compareTo(end) <= 0)
                .toList();
        return new Found(found.shard, found.term, onPage);
    }

    private static LockRef positionOf(Described entry) {
        return ((Listed) entry).position();
    }
}
