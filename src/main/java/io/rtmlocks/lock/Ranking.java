// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Keeps the highest-scoring entries among those that are offered to it. */
public final class Ranking<T> {

    private record Scored<T>(long score, T entry) {}

    private final int sizeMax;
    private final Comparator<Scored<T>> byScore = Comparator.comparingLong(Scored::score);
    private final Queue<Scored<T>> lowestFirst = new PriorityQueue<>(byScore);

    public Ranking(int sizeMax) {
        this.sizeMax = sizeMax;
    }

    /** @param entry called only if the score is among the highest so far */
    public void offer(long score, Supplier<T> entry) {
        if (lowestFirst.size() == sizeMax && score > lowestFirst.element().score) {
            lowestFirst.remove();
        }
        if (lowestFirst.size() < sizeMax) {
            lowestFirst.add(new Scored<>(score, entry.get()));
        }
    }

    /** The entries, with the highest score first. */
    public Stream<T> stream() {
        return lowestFirst.stream().sorted(byScore.reversed()).map(Scored::entry);
    }
}
