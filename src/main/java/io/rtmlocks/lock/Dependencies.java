// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * A directed graph in which an edge leads from a node to one that it needs. Each search takes time in proportion to the nodes and edges,
 * and uses no recursion, because clients decide how long a path is.
 */
final class Dependencies<N> {

    private final Map<N, List<N>> needs = new HashMap<>();
    private final Map<N, List<N>> neededBy = new HashMap<>();

    /** Each node after all that it needs, except around a cycle. */
    private final List<N> postOrder = new ArrayList<>();

    private record Visit<N>(N node, Iterator<N> rest) {}

    /** Collects these nodes, what they need, and so on. */
    Dependencies(Iterable<N> starts, Function<N, List<N>> needsOf) {
        Deque<Visit<N>> path = new ArrayDeque<>();
        for (N start : starts) {
            enter(start, needsOf, path);
            while (!path.isEmpty()) {
                Visit<N> visit = path.element();
                if (visit.rest.hasNext()) {
                    N needed = visit.rest.next();
                    neededBy.computeIfAbsent(needed, key -> new ArrayList<>()).add(visit.node);
                    enter(needed, needsOf, path);
                } else {
                    postOrder.add(path.pop().node);
                }
            }
        }
    }

    private void enter(N node, Function<N, List<N>> needsOf, Deque<Visit<N>> path) {
        if (!needs.containsKey(node)) {
            List<N> needed = needsOf.apply(node);
            needs.put(node, needed);
            path.push(new Visit<>(node, needed.iterator()));
        }
    }

    List<N> nodes() {
        return postOrder;
    }

    /** @return the same nodes with some of the edges */
    Dependencies<N> filter(BiPredicate<N, N> isKept) {
        return new Dependencies<>(
                postOrder,
                node -> needs.getOrDefault(node, List.of()).stream()
                        .filter(needed -> isKept.test(node, needed))
                        .toList());
    }

    /** @return tells whether two nodes need each other, directly or not: the strongly connected components, by Kosaraju's algorithm */
    BiPredicate<N, N> cycles() {
        Map<N, Integer> components = new HashMap<>();
        Deque<N> next = new ArrayDeque<>();
        for (int i = postOrder.size() - 1; i >= 0; i--) {
            for (next.add(postOrder.get(i)); !next.isEmpty(); ) {
                N node = next.remove();
                if (components.putIfAbsent(node, i) == null) {
                    next.addAll(neededBy.getOrDefault(node, List.of()));
                }
            }
        }
        return (one, other) ->
                components.containsKey(one) && components.get(one).equals(components.get(other));
    }

    /**
     * Sets aside the nodes that need nothing, then those that need only these, and so on.
     *
     * @param spareOf without how many of the nodes that it needs a node can go on
     * @return the nodes that remain
     */
    Set<N> stuck(ToLongFunction<N> spareOf) {
        Map<N, Long> lacking = new HashMap<>();
        needs.forEach((node, needed) -> lacking.put(node, needed.size() - spareOf.applyAsLong(node)));
        Set<N> stuck = new HashSet<>(postOrder);
        Deque<N> next = new ArrayDeque<>(postOrder);
        while (!next.isEmpty()) {
            N node = next.remove();
            if (lacking.getOrDefault(node, 0L) <= 0 && stuck.remove(node)) {
                for (N dependent : neededBy.getOrDefault(node, List.of())) {
                    lacking.merge(dependent, -1L, Long::sum);
                    next.add(dependent);
                }
            }
        }
        return stuck;
    }
}
